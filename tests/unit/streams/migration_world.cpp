#include "migration_world.hpp"

#include <dlfcn.h>

#include <common/classic_requests.hpp>
#include <common/embedded_protocol.hpp>
#include <muster/protocol/errors.hpp>
#include <muster/protocol/messages/heartbeat_response.hpp>
#include <muster/protocol/messages/sync_group_response.hpp>

#include <algorithm>
#include <set>
#include <sstream>
#include <stdexcept>

#include "notation.hpp"
#include "shapes.hpp"
#include "support/paths.hpp"

namespace muster::streams {
namespace migration_world {

using protocol::Error;
using Phase = AppThread::Phase;

constexpr std::int16_t join_version = 9;
constexpr std::int16_t other_version = 4;  // of SyncGroup, Heartbeat and LeaveGroup
constexpr std::int32_t task_count = 6;

const muster_plugin& classic_plugin() {
  static void* const library = dlopen(testing::plugin_path("classic").c_str(), RTLD_NOW);
  if (library == nullptr) throw std::runtime_error("the classic plugin cannot be loaded");
  const auto entry =
      reinterpret_cast<muster_plugin_entry_fn>(dlsym(library, MUSTER_PLUGIN_ENTRY_NAME));
  return *entry(MUSTER_ABI_MAJOR);
}

ClassicTask to_classic(const TaskId& task) { return {std::stoi(task.subtopology), task.partition}; }
TaskId from_classic(const ClassicTask& task) {
  return {std::to_string(task.subtopology), task.partition};
}

PartitionsByTopic inputs_of(const ClassicTask& task) {
  if (task.subtopology == 1) return {{"repartition", {task.partition}}};
  if (task.partition == 2) return {{"words", {2}}};
  return {{"extra", {task.partition}}, {"words", {task.partition}}};
}

void add_host(const std::string& host, const PartitionsByTopic& partitions,
              std::map<std::string, std::string>& into) {
  for (const auto& [topic, numbers] : partitions) {
    for (const std::int32_t number : numbers) into[topic + ':' + std::to_string(number)] = host;
  }
}

// Reads Answer::endpoints.
std::map<std::string, std::string> hosts_in(const std::string& text) {
  std::map<std::string, std::string> out;
  std::istringstream entries(text);
  for (std::string entry; std::getline(entries, entry, ';');) {
    std::istringstream words(entry);
    std::string host;
    words >> host;
    for (std::string word; words >> word && word != "/";) {
      std::istringstream numbers(word.substr(word.find(':') + 1));
      for (std::string number; std::getline(numbers, number, ',');) {
        out[word.substr(0, word.find(':') + 1) + number] = host.substr(0, host.find(':'));
      }
    }
  }
  return out;
}

// Deals the tasks round robin, and withholds those that another member still owns.
std::map<std::string, protocol::Buffer> lead(const protocol::JoinGroupResponse& joined) {
  const std::size_t count = joined.members.size();
  std::map<ClassicTask, std::size_t> owners;
  std::vector<HostInfo> hosts;
  for (const auto& member : joined.members) {
    const auto subscription = groups::read_subscription(member.metadata).value();
    for (const auto& of : subscription.owned_partitions) {
      for (const std::int32_t number : of.partitions)
        owners[{of.topic == "repartition" ? 1 : 0, number}] = hosts.size();
    }
    const auto info = SubscriptionInfo::decode(subscription.user_data.value());
    hosts.push_back(info ? HostInfo::parse(info->endpoint).value_or(HostInfo{}) : HostInfo{});
  }
  std::vector<std::map<ClassicTask, PartitionsByTopic>> active(count);
  std::vector<std::map<ClassicTask, PartitionsByTopic>> standby(count);
  AssignmentInfo shared;
  for (std::int32_t i = 0; i < task_count; ++i) {
    const ClassicTask task{i / 3, i % 3};
    const std::size_t to = static_cast<std::size_t>(i) % count;
    if (!owners.contains(task) || owners[task] == to) active[to][task] = inputs_of(task);
    if (task.subtopology == 1 && count > 1) standby[(to + 1) % count][task] = inputs_of(task);
    for (const auto& [topic, numbers] : inputs_of(task))
      shared.partitions_by_host[hosts[to]][topic].insert(task.partition);
  }
  std::map<std::string, protocol::Buffer> out;
  for (std::size_t i = 0; i < count; ++i) {
    AssignmentInfo info = shared;
    info.standby_tasks = standby[i];
    const PartitionsByTopic partitions = info.assign_active(active[i]);
    const protocol::Buffer user_data = info.encode();
    protocol::ConsumerProtocolAssignment assignment;
    for (const auto& [topic, numbers] : partitions)
      assignment.assigned_partitions.push_back({topic, {numbers.begin(), numbers.end()}});
    assignment.user_data = protocol::Bytes(user_data);
    out[std::string(joined.members[i].member_id)] =
        groups::encode_assignment(assignment, joined.members[i].metadata);
  }
  return out;
}

// Makes the checks of the real client's onAssignment.
void on_assignment(AppThread& thread, protocol::Bytes bytes) {
  const auto assignment = groups::read_assignment(bytes).value();
  const auto info = AssignmentInfo::decode(assignment.user_data.value()).value();
  std::set<std::pair<std::string, std::int32_t>> sorted;
  for (const auto& of : assignment.assigned_partitions) {
    for (const std::int32_t number : of.partitions) sorted.emplace(of.topic, number);
  }
  ASSERT_EQ(sorted.size(), info.active_tasks.size());
  std::map<ClassicTask, PartitionsByTopic> active;
  auto task = info.active_tasks.begin();
  for (const auto& [topic, number] : sorted) active[*task++][topic].insert(number);
  TasksByRole next;
  for (const auto& [id, inputs] : active) {
    EXPECT_EQ(inputs, inputs_of(id));
    EXPECT_FALSE(info.standby_tasks.contains(id));
    next.active.push_back(from_classic(id));
  }
  for (const auto& [id, inputs] : info.standby_tasks) {
    EXPECT_EQ(inputs, inputs_of(id));
    next.standby.push_back(from_classic(id));
  }
  thread.hosts.clear();
  for (const auto& [host, partitions] : info.partitions_by_host)
    add_host(host.host, partitions, thread.hosts);
  thread.was_shut_down = info.error == AssignorError::shutdown_requested;
  thread.phase =
      std::ranges::includes(next.active, thread.tasks.active) ? Phase::stable : Phase::must_join;
  thread.tasks = std::move(next);
  thread.commit_epoch = thread.epoch;
}

void drop_tasks(AppThread& thread) {
  // As in Kafka, lost responses can get a streams member fenced.
  if (thread.is_classic && !thread.tasks.active.empty()) ++thread.losses;
  thread.tasks = {};
  thread.epoch = 0;
}

// Returns whether the response has no error.
bool accept(AppThread& thread, std::int16_t code) {
  thread.error = code;
  const auto error = static_cast<Error>(code);
  if (error == Error::none) return true;
  if (error == Error::unknown_member_id || error == Error::illegal_generation) drop_tasks(thread);
  if (error == Error::unknown_member_id) thread.member_id.clear();
  thread.phase = Phase::must_join;
  return false;
}

template <class Request>
Request request_of(const AppThread& thread) {
  Request request;
  request.group_id = "g";
  request.member_id = thread.member_id;
  if (thread.is_static) request.group_instance_id = thread.name;
  if constexpr (requires { request.generation_id; }) request.generation_id = thread.epoch;
  return request;
}

}  // namespace migration_world

namespace model = migration_world;

const Topology& migrating_topology() {
  static const Topology topology{0,
                                 {Shape("0").reads({"words", "extra"}).writes("repartition"),
                                  Shape("1").reads_repartition("repartition").keeps("log")}};
  return topology;
}

MigrationWorld::MigrationWorld(const std::string& policy)
    : streams(Door::built, false), classic_(model::classic_plugin(), "classic") {
  streams.set("group.streams.migration.policy", policy);
  streams.set("streams.num.standby.replicas", "1", "g");
  streams.open();
  for (const char* topic : {"words", "repartition", "log"}) streams.topic(topic, 3);
  streams.topic("extra", 2);
  classic_.options.set("group.initial.rebalance.delay.ms", "0");
  classic_.open();
}

AppThread& MigrationWorld::start_classic(const std::string& name, bool is_static) {
  AppThread& thread = threads.emplace_back();
  thread.name = name;
  thread.is_static = is_static;
  thread.info.process_id.bytes[0] = static_cast<std::uint8_t>(name.front());
  thread.info.endpoint = name + ":80";
  return thread;
}

AppThread& MigrationWorld::start_streams(const std::string& name, bool is_static) {
  AppThread& thread = start_classic(name, is_static);
  thread.is_classic = false;
  thread.member_id = name + std::to_string(++started_);
  return thread;
}

void MigrationWorld::stop(const AppThread& thread, bool leaves) {
  if (leaves && thread.is_classic) {
    groups::LeaveRequest request;
    request.group_id = "g";
    request.members.push_back({thread.member_id, {}, {}});
    send(request, model::other_version);
  } else if (leaves) {
    heartbeat(thread.is_static ? beats(thread.member_id, -2).with_instance(thread.name)
                               : beats(thread.member_id, -1));
  }
  threads.remove_if([&](const AppThread& one) { return &one == &thread; });
}

// Does what the host does after a decision: replays it in the other plugin, and announces owners.
void MigrationWorld::carry(const testing::Outcome& outcome, bool from_streams) {
  ASSERT_EQ(outcome.code, MUSTER_OK) << outcome.error;
  for (const auto& done : outcome.completions) responses_[done.token] = done.body;
  testing::ProtocolRig& other = from_streams ? classic_ : streams;
  const std::string name = from_streams ? "classic" : "streams";
  if (other.owner_of("g") != name) other.shard.owners.clear();
  for (const testing::Write& write : outcome.writes) {
    constexpr std::int16_t departure_type = 0x3070;
    const bool is_classic = write.is_note ? write.emitter == "classic"
                                          : testing::type_of(write.key) == 2 ||
                                                testing::type_of(write.key) == departure_type;
    if (is_classic != from_streams) continue;
    if (!write.is_note) other.shard.keep(write.key, write.value);
    ASSERT_EQ(other.replay(write.is_note, write.key, write.value), MUSTER_OK);
  }
  const bool is_streams = streams.owner_of("g") == "streams";
  if (!is_streams && classic_.owner_of("g") != "classic") return;
  (is_streams ? classic_ : streams).shard.owners["g"] =
      (is_streams ? streams : classic_).shard.self;
  const std::string before = std::exchange(owner_, is_streams ? "streams" : "classic");
  if (before == owner_ || before.empty()) return;
  carry(streams.on_owner("g", is_streams), true);
  carry(classic_.on_owner("g", !is_streams), false);
}

template <class Request>
std::uint64_t MigrationWorld::send(const Request& request, std::int16_t version) {
  testing::RequestSpec spec = streams.spec_of_request(request, version, "g");
  testing::Outcome outcome;
  if (owner_ == "streams") {
    streams.ask(spec);
    outcome = streams.last;
    spec.owner = owner_;
  }
  const bool is_for_classic = owner_ != "streams" || outcome.handed_on;
  if (is_for_classic) outcome = classic_.decide(spec);
  if (outcome.response) responses_[spec.id] = *outcome.response;
  carry(outcome, !is_for_classic);
  return spec.id;
}

template <class Response>
Response MigrationWorld::take(std::uint64_t token, std::int16_t version) {
  return protocol::decode<Response>(responses_.at(token), version).value();
}

Answer MigrationWorld::heartbeat(const Beat& beat) {
  Beat routed = beat;
  if (owner_ == "classic") routed.owner = owner_;
  std::optional<Answer> answer = streams.send(routed);
  carry(streams.last, true);
  while (!answer) {
    if (const Answers answers = streams.finish(); !answers.empty()) answer = answers.back();
  }
  return *answer;
}

void MigrationWorld::step_streams(AppThread& thread, bool loses_response) {
  Beat beat = thread.epoch == 0 ? joins(thread.member_id, migrating_topology())
                                : beats(thread.member_id, thread.epoch);
  beat = beat.owns(to_text(thread.tasks))
             .on(thread.info.process_id_text())
             .with_endpoint(thread.name, 80);
  if (thread.is_static) beat.instance = thread.name;
  const Answer answer = heartbeat(beat.knowing_endpoints(thread.endpoint_epoch));
  if (loses_response) return;
  thread.error = answer.error;
  thread.message = answer.message.value_or("");
  if (answer.error != 0) return model::drop_tasks(thread);
  thread.epoch = thread.commit_epoch = answer.epoch;
  thread.endpoint_epoch = answer.endpoint_epoch;
  if (answer.tasks) thread.tasks = tasks(*answer.tasks);
  if (answer.endpoints) thread.hosts = model::hosts_in(*answer.endpoints);
}

void MigrationWorld::send_join(AppThread& thread) {
  ++thread.info.unique_field;
  protocol::Buffer user_data = thread.info.encode();
  if (thread.alter_user_data) thread.alter_user_data(user_data);
  std::map<ClassicTask, PartitionsByTopic> active;
  for (const TaskId& task : thread.tasks.active)
    active[model::to_classic(task)] = model::inputs_of(model::to_classic(task));
  const PartitionsByTopic owned = AssignmentInfo().assign_active(active);
  protocol::ConsumerProtocolSubscription subscription;
  subscription.topics.assign(thread.topics.begin(), thread.topics.end());
  subscription.user_data = protocol::Bytes(user_data);
  subscription.generation_id = thread.epoch == 0 ? -1 : thread.epoch;
  for (const auto& [topic, numbers] : owned)
    subscription.owned_partitions.push_back({topic, {numbers.begin(), numbers.end()}});
  const protocol::Buffer metadata = groups::encode_subscription(subscription, 3);
  auto request = model::request_of<groups::JoinRequest>(thread);
  request.session_timeout_ms = 10'000;
  request.rebalance_timeout_ms = 30'000;
  request.protocol_type = "consumer";
  request.protocols.push_back({"stream", metadata});
  thread.awaited = send(request, model::join_version);
  thread.phase = model::Phase::joining;
}

void MigrationWorld::take_join(AppThread& thread) {
  const auto joined = take<protocol::JoinGroupResponse>(thread.awaited, model::join_version);
  if (joined.error_code == 0 ||
      joined.error_code == protocol::code(protocol::Error::member_id_required))
    thread.member_id = joined.member_id;
  if (!model::accept(thread, joined.error_code)) return;
  EXPECT_EQ(joined.protocol_name, "stream");
  thread.epoch = joined.generation_id;
  thread.proposed.clear();
  if (joined.leader == thread.member_id) {
    ASSERT_FALSE(joined.members.empty()) << "a leader without members";
    thread.proposed = model::lead(joined);
  }
  thread.phase = model::Phase::must_sync;
}

void MigrationWorld::send_sync(AppThread& thread) {
  auto request = model::request_of<groups::SyncRequest>(thread);
  for (const auto& [id, assignment] : thread.proposed)
    request.assignments.push_back({id, assignment});
  thread.awaited = send(request, model::other_version);
  thread.phase = model::Phase::syncing;
}

void MigrationWorld::take_sync(AppThread& thread) {
  const auto synced = take<protocol::SyncGroupResponse>(thread.awaited, model::other_version);
  if (model::accept(thread, synced.error_code)) model::on_assignment(thread, synced.assignment);
}

void MigrationWorld::step_classic(AppThread& thread, bool loses_response) {
  using enum AppThread::Phase;
  if (thread.phase == must_join) return send_join(thread);
  if (thread.phase == must_sync) return send_sync(thread);
  if (thread.phase == stable) {
    const auto token = send(model::request_of<groups::BeatRequest>(thread), model::other_version);
    const auto response = take<protocol::HeartbeatResponse>(token, model::other_version);
    if (!loses_response) model::accept(thread, response.error_code);
  } else if (loses_response) {
    thread.phase = must_join;
  } else if (responses_.contains(thread.awaited)) {
    thread.phase == joining ? take_join(thread) : take_sync(thread);
  }
}

void MigrationWorld::step(AppThread& thread, bool loses_response) {
  thread.is_classic ? step_classic(thread, loses_response) : step_streams(thread, loses_response);
  for (const AppThread& other : threads) {
    ASSERT_TRUE(&other == &thread || !intersects(thread.tasks.active, other.tasks.active))
        << thread.name << " runs " << to_text(thread.tasks) << " and " << other.name << " runs "
        << to_text(other.tasks);
  }
}

void MigrationWorld::run_assignors() {
  do {
    while (!streams.runs.empty()) streams.finish();
    measure_changelog(0);
  } while (!streams.runs.empty());
}

void MigrationWorld::measure_changelog(std::int64_t records) {
  const Subtopology& stateful = migrating_topology().subtopologies.at(1);
  streams.list_offsets({{stateful.state_changelog_topics.at(0).name, {0, records}}});
}

void MigrationWorld::settle() {
  // Every thread must have had two quiet heartbeats in a row.
  for (int round = 0, quiet = 0; round < 60 && quiet < 2; ++round) {
    const std::uint64_t stored = streams.shard.sequence;
    run_assignors();
    for (const auto& outcome : classic_.advance(0)) carry(outcome, false);
    for (AppThread& thread : threads) step(thread);
    const bool is_quiet = stored == streams.shard.sequence &&
                          std::ranges::all_of(threads, [&](const AppThread& thread) {
                            const bool waits = thread.phase == model::Phase::joining ||
                                               thread.phase == model::Phase::syncing;
                            return !thread.is_classic || thread.phase == model::Phase::stable ||
                                   (waits && !responses_.contains(thread.awaited));
                          });
    quiet = is_quiet ? quiet + 1 : 0;
  }
}

void MigrationWorld::pass_seconds(int seconds) {
  constexpr int seconds_per_round = 4;
  for (int passed = 0; passed < seconds; passed += seconds_per_round) {
    settle();
    for (const auto& outcome : classic_.advance(seconds_per_round * 1000L)) carry(outcome, false);
    for (const auto& outcome : streams.advance(seconds_per_round * 1000L)) carry(outcome, true);
  }
  settle();
}

// The rig throws if the durable state differs afterwards.
void MigrationWorld::reload() {
  streams.runs.clear();
  streams.reload();
  if (owner_ == "streams") classic_.shard.owners["g"] = streams.shard.self;
}

std::string MigrationWorld::type() const { return owner_; }

bool MigrationWorld::has_logged(std::string_view part) const {
  return std::ranges::any_of(streams.host.log_lines,
                             [&](const auto& line) { return line.second.contains(part); });
}

std::int16_t MigrationWorld::commit(const AppThread& thread, std::int32_t partition,
                                    bool in_transaction) {
  const muster_topic_partition at{{}, testing::to_str("words"), partition};
  muster_commit commit{sizeof commit,
                       8,
                       8,
                       testing::to_str("g"),
                       testing::to_str(thread.member_id),
                       {nullptr, 0},
                       thread.commit_epoch,
                       &at,
                       1};
  if (in_transaction) {
    commit.api_key = 28;
    commit.version = 6;
  }
  testing::Outcome outcome;
  testing::FakeDecision decision(owner_, &outcome);
  const testing::ProtocolRig& rig = owner_ == "streams" ? streams : classic_;
  std::int16_t error = -1;
  EXPECT_EQ(rig.table()->facet->check_commit(rig.shard_object(), &commit, &error, decision.table()),
            MUSTER_OK);
  return error;
}

void MigrationWorld::expect_converged() const {
  std::map<std::string, std::string> hosts;
  std::size_t running = 0;
  for (const AppThread& thread : threads) {
    running += thread.tasks.active.size();
    for (const TaskId& task : thread.tasks.active)
      model::add_host(thread.name, model::inputs_of(model::to_classic(task)), hosts);
  }
  EXPECT_EQ(running, static_cast<std::size_t>(model::task_count));
  for (const AppThread& thread : threads) {
    EXPECT_EQ(thread.error, 0) << thread.name;
    EXPECT_EQ(thread.losses, 0) << thread.name;
    // The fixture's assignor leaves a fourth member idle if three have two tasks each.
    EXPECT_TRUE(!thread.tasks.active.empty() || threads.size() > 3) << thread.name;
    EXPECT_EQ(thread.hosts, hosts) << thread.name;
  }
}

}  // namespace muster::streams
