// Members of many consumer groups (KIP-848) that follow their coordinators through a failure.
//
//   failover_load [--idle] GROUPS PORT...
//
// The ports are bootstrap servers on 127.0.0.1. The tool joins 100 members to each group, and then
// runs the commands on its standard input. It prints a JSON line after the join and each command.
//   serve SECONDS   heartbeats for that long, and until every group has been served
//   kill PID        heartbeats until every member has been served, sends SIGKILL, and does so again
//   stop PID        the same with SIGSTOP
//   commit COUNT    commits the offsets of that many partitions of each group
//   topics COUNT    creates that many topics of one partition, to which nobody subscribes
// After a signal, each group commits one offset as soon as all groups have been served.
// With --idle there are no commands. Members heartbeat at the interval that the server gives them,
// and the tool prints a line every 5 s until it is killed.
// It fails if a member loses its id or its epoch. docs/performance.md describes the method.
#include <muster/protocol/messages/consumer_group_heartbeat_request.hpp>
#include <muster/protocol/messages/consumer_group_heartbeat_response.hpp>
#include <muster/protocol/messages/create_topics_request.hpp>
#include <muster/protocol/messages/create_topics_response.hpp>
#include <muster/protocol/messages/find_coordinator_request.hpp>
#include <muster/protocol/messages/find_coordinator_response.hpp>
#include <muster/protocol/messages/offset_commit_request.hpp>
#include <muster/protocol/messages/offset_commit_response.hpp>

#include <csignal>
#include <cstdio>
#include <functional>
#include <iostream>
#include <map>

#include "client/setting_up.hpp"
#include "failover/link.hpp"

namespace muster::bench {
namespace {

using namespace std::chrono_literals;
using protocol::ConsumerGroupHeartbeatRequest;
using protocol::ConsumerGroupHeartbeatResponse;

constexpr const char* loopback = "127.0.0.1";
constexpr std::int16_t heartbeat_version = 1;
constexpr std::int16_t commit_version = 9;
constexpr std::int16_t lookup_version = 6;
constexpr std::int16_t coordinator_load_in_progress = 14;
constexpr std::int16_t coordinator_not_available = 15;
constexpr std::int16_t not_coordinator = 16;

constexpr std::size_t group_size = 100;
constexpr std::size_t links_per_coordinator = 32;
// Kafka serves one request of a connection at a time, so it batches writes only across connections.
constexpr std::size_t links_while_joining = 256;
constexpr std::size_t groups_per_lookup = 1000;
// The members of a group take turns, so that each heartbeats at Kafka's default interval.
constexpr auto tick = 5000ms / static_cast<int>(group_size);
// Just over Kafka's default assignment interval.
constexpr auto reconcile_pause = 1100ms;
// How long a phase may last without progress.
constexpr auto patience = 120s;

struct Member {
  std::string id = fresh("m-");
  std::int32_t epoch = 0;
  std::vector<std::int32_t> partitions;
  bool sends_all_fields = true;  // as a client does after a change or an error
  Clock::time_point due;         // with --idle
  int failed_calls = 0;          // since its last successful heartbeat
};

struct Group;
struct Call {
  Group* group;
  Member* member;
  bool is_commit = false;
};

struct Group {
  std::string id = fresh("group-");
  std::vector<Member> members{group_size};
  Link<Call>* coordinator = nullptr;
  std::size_t in_flight = 0;
  Clock::time_point reconcile_at;
  bool stable = false;
  std::size_t turn = 0;  // the member that heartbeats next
  // These count from the start of the current phase.
  std::size_t served = 0;
  Clock::time_point last_served;
  bool interrupted = false;
  bool committed = false;
};

// What has happened since `start`.
struct Phase {
  Clock::time_point start = Clock::now();
  Clock::time_point last_progress = start;
  double cpu_at_start = cpu_seconds(::getpid());
  std::size_t heartbeats = 0;
  std::size_t groups_stable = 0;
  std::size_t groups_served = 0;
  std::size_t groups_fully_served = 0;  // each member at least once
  double all_groups_seconds = 0;
  std::int32_t partitions_to_commit = 0;
  std::size_t groups_committed = 0;
  double all_commits_seconds = 0;
  Clock::duration longest_pause{};
};

class Fleet {
 public:
  Fleet(std::size_t groups, const std::vector<std::uint16_t>& ports, bool idles)
      : control_port_(ports.front()), idles_(idles), groups_(groups) {
    KafkaConnection control(loopback, ports.front());
    create_topic(control, topic_, group_size);
    for (const std::uint16_t port : ports) bootstrap_.emplace_back(loopback, port);
  }

  void join() {
    run_phase([&] { return phase_.groups_stable == groups_.size(); });
    if (idles_) return;
    joined_ = true;
    for (Group& group : groups_) group.coordinator = nullptr;
    link_by_port_and_number_.clear();
    links_.clear();
  }
  void serve(double seconds) {
    run_phase([&] {
      return phase_.groups_served == groups_.size() && seconds_since(phase_.start) >= seconds;
    });
  }
  void serve_all_members(std::int32_t partitions_to_commit = 0) {
    run_phase([&] { return phase_.groups_fully_served == groups_.size(); }, partitions_to_commit);
  }
  void commit(std::int32_t partitions) {
    run_phase([] { return true; }, partitions);
  }
  void add_topics(int count) {
    phase_ = {};
    KafkaConnection control(loopback, control_port_);
    protocol::CreateTopicsRequest request;
    std::deque<std::string> names;
    for (; count > 0; --count)
      request.topics.push_back({names.emplace_back(fresh("other-")), 1, 1, {}, {}});
    protocol::Buffer body;
    const auto response = control.ask<protocol::CreateTopicsResponse>(request, 7, body);
    for (const auto& topic : response.topics) {
      if (topic.error_code == 0) continue;
      throw std::runtime_error("CreateTopics failed with error " +
                               std::to_string(topic.error_code));
    }
  }
  void report() const;

 private:
  using Lookup = std::map<std::string_view, Group*>;

  void run_phase(const std::function<bool()>& done, std::int32_t partitions_to_commit = 0);
  void look_up_coordinators();
  void take_coordinators(const Lookup& lookup, protocol::Bytes body);
  void send_heartbeats(Group& group);
  void send_heartbeat(Group& group, Member& member);
  void take_heartbeat(Call heartbeat, protocol::Bytes body, Clock::time_point sent_at);
  void reconcile(Group& group, Member& member, const ConsumerGroupHeartbeatResponse& response);
  void send_commit(Group& group);
  void take_commit(Call call, protocol::Bytes body);
  void count_served(Group& group);
  void receive_until(Clock::time_point end);

  static void call_failed(Call call) {
    --call.group->in_flight;
    call.group->coordinator = nullptr;
    call.group->interrupted = true;
    call.member->sends_all_fields = true;
    call.member->due = {};
    ++call.member->failed_calls;
  }
  Link<Lookup>& bootstrap() { return bootstrap_[lookup_failures_ % bootstrap_.size()]; }

  const std::uint16_t control_port_;
  const bool idles_;
  const std::string topic_ = fresh("bench-");
  protocol::Uuid topic_id_{};
  std::vector<Group> groups_;
  std::deque<Link<Lookup>> bootstrap_;
  std::size_t lookup_failures_ = 0;
  std::deque<Link<Call>> links_;
  std::map<std::pair<std::int32_t, std::size_t>, Link<Call>*> link_by_port_and_number_;
  Phase phase_;
  bool joined_ = false;
};

void Fleet::run_phase(const std::function<bool()>& done, std::int32_t partitions_to_commit) {
  phase_ = {};
  phase_.partitions_to_commit = partitions_to_commit;
  for (Group& group : groups_) {
    group.served = 0;
    group.last_served = phase_.start;
    group.interrupted = group.committed = false;
  }
  while (!done() || (partitions_to_commit > 0 && phase_.groups_committed < groups_.size())) {
    const auto now = Clock::now();
    if (now - phase_.last_progress > patience) {
      throw std::runtime_error("no progress for two minutes; " +
                               std::to_string(phase_.groups_stable + phase_.groups_served) +
                               " of " + std::to_string(groups_.size()) + " groups were served");
    }
    for (Group& group : groups_) send_heartbeats(group);
    for (auto& link : links_) link.flush(call_failed);
    look_up_coordinators();
    receive_until(now + tick);
  }
}

void Fleet::look_up_coordinators() {
  Link<Lookup>& link = bootstrap();
  if (link.in_flight() == 0) {
    protocol::FindCoordinatorRequest request;
    Lookup lookup;
    for (Group& group : groups_) {
      if (group.coordinator != nullptr || lookup.size() == groups_per_lookup) continue;
      request.coordinator_keys.push_back(group.id);
      lookup.emplace(group.id, &group);
    }
    if (lookup.empty()) return;
    if (!link.add(request, lookup_version, std::move(lookup))) ++lookup_failures_;
  }
  link.flush([&](const Lookup&) { ++lookup_failures_; });
}

void Fleet::take_coordinators(const Lookup& lookup, protocol::Bytes body) {
  const auto response = read_answer<protocol::FindCoordinatorResponse>(body, lookup_version);
  for (const auto& found : response.coordinators) {
    if (found.error_code != 0) continue;
    Group* group = lookup.at(found.key);
    const auto number = static_cast<std::size_t>(group - groups_.data()) %
                        (joined_ ? links_per_coordinator : links_while_joining);
    auto& link = link_by_port_and_number_[{found.port, number}];
    if (link == nullptr) {
      link = &links_.emplace_back(loopback, static_cast<std::uint16_t>(found.port));
    }
    group->coordinator = link;
  }
}

// A stable group has one heartbeat in flight. The members of any other group send theirs together.
void Fleet::send_heartbeats(Group& group) {
  if (group.coordinator == nullptr || group.in_flight != 0) return;
  if (group.stable && idles_) {
    const auto now = Clock::now();
    for (Member& member : group.members) {
      if (member.due <= now && group.coordinator != nullptr) send_heartbeat(group, member);
    }
  } else if (group.stable) {
    const bool commits = phase_.partitions_to_commit > 0 && phase_.groups_served == groups_.size();
    if (commits && !group.committed) return send_commit(group);
    if (joined_) send_heartbeat(group, group.members[group.turn]);
  } else if (group.coordinator->in_flight() < group_size && Clock::now() >= group.reconcile_at) {
    for (Member& member : group.members) {
      if (group.coordinator != nullptr) send_heartbeat(group, member);
    }
  }
}

void Fleet::send_heartbeat(Group& group, Member& member) {
  ConsumerGroupHeartbeatRequest request;
  request.group_id = group.id;
  request.member_id = member.id;
  request.member_epoch = member.epoch;
  if (member.sends_all_fields) {
    request.rebalance_timeout_ms = 300000;
    request.subscribed_topic_names = {{topic_}};
    request.topic_partitions.emplace();
    if (!member.partitions.empty()) {
      request.topic_partitions->push_back({topic_id_, member.partitions});
    }
  }
  ++group.in_flight;
  const Call heartbeat{&group, &member};
  if (!group.coordinator->add(request, heartbeat_version, heartbeat)) call_failed(heartbeat);
}

void Fleet::send_commit(Group& group) {
  Member& member = group.members[group.turn];
  protocol::OffsetCommitRequest request;
  request.group_id = group.id;
  request.member_id = member.id;
  request.generation_id_or_member_epoch = member.epoch;
  auto& topic = request.topics.emplace_back();
  topic.name = topic_;
  for (std::int32_t index = 0; index < phase_.partitions_to_commit; ++index) {
    topic.partitions.emplace_back().partition_index = index;
  }
  ++group.in_flight;
  const Call call{&group, &member, true};
  if (!group.coordinator->add(request, commit_version, call)) call_failed(call);
}

void Fleet::take_commit(Call call, protocol::Bytes body) {
  const auto response = read_answer<protocol::OffsetCommitResponse>(body, commit_version);
  for (const auto& partition : response.topics.at(0).partitions) {
    const std::int16_t error = partition.error_code;
    if (error == 0) continue;
    if (coordinator_load_in_progress <= error && error <= not_coordinator) return call_failed(call);
    throw std::runtime_error("a commit of " + call.group->id + " got error " +
                             std::to_string(error));
  }
  --call.group->in_flight;
  call.group->committed = true;
  ++phase_.groups_committed;
  phase_.all_commits_seconds = seconds_since(phase_.start);
}

void Fleet::take_heartbeat(Call heartbeat, protocol::Bytes body, Clock::time_point sent_at) {
  Group& group = *heartbeat.group;
  Member& member = *heartbeat.member;
  const auto response = read_answer<ConsumerGroupHeartbeatResponse>(body, heartbeat_version);
  const std::int16_t error = response.error_code;
  if (error == coordinator_not_available || error == not_coordinator) {
    return call_failed(heartbeat);
  }
  --group.in_flight;
  member.sends_all_fields = error != 0;
  if (error == coordinator_load_in_progress) {
    group.interrupted = true;
    return;
  }
  if (error != 0 || (group.stable && response.member_epoch != member.epoch)) {
    throw std::runtime_error("member " + member.id + " of " + group.id + " with epoch " +
                             std::to_string(member.epoch) + " got error " + std::to_string(error) +
                             " and epoch " + std::to_string(response.member_epoch) + " after " +
                             std::to_string(member.failed_calls) +
                             " failed calls: " + std::string(response.error_message.value_or("")));
  }
  member.failed_calls = 0;
  ++phase_.heartbeats;
  member.due = sent_at + std::chrono::milliseconds(response.heartbeat_interval_ms);
  if (!group.stable) return reconcile(group, member, response);
  // The server may have responded to an earlier heartbeat before it got the signal.
  if (sent_at >= phase_.start) count_served(group);
}

void Fleet::reconcile(Group& group, Member& member,
                      const ConsumerGroupHeartbeatResponse& response) {
  if (member.epoch != response.member_epoch) phase_.last_progress = Clock::now();
  member.epoch = response.member_epoch;
  if (response.assignment) {
    member.sends_all_fields = true;
    member.partitions.clear();
    for (const auto& topic : response.assignment->topic_partitions) {
      topic_id_ = topic.topic_id;
      member.partitions.assign(topic.partitions.begin(), topic.partitions.end());
    }
  }
  if (group.in_flight != 0) return;
  group.reconcile_at = Clock::now() + reconcile_pause;
  group.stable = std::ranges::all_of(group.members, [&](const Member& other) {
    return other.epoch == member.epoch && other.partitions.size() == 1;
  });
  if (!group.stable) return;
  ++phase_.groups_stable;
  // They have joined together, but real members do not heartbeat in step.
  auto due = Clock::now();
  for (Member& other : group.members) other.due = due += tick;
}

void Fleet::count_served(Group& group) {
  const auto now = Clock::now();
  phase_.longest_pause = std::max(phase_.longest_pause, now - group.last_served);
  group.last_served = now;
  group.turn = (group.turn + 1) % group_size;
  if (++group.served <= group_size) phase_.last_progress = now;
  if (group.served == group_size) ++phase_.groups_fully_served;
  if (group.served == 1 && ++phase_.groups_served == groups_.size()) {
    phase_.all_groups_seconds = seconds_since(phase_.start);
  }
}

void Fleet::receive_until(Clock::time_point end) {
  std::vector<pollfd> entries;
  do {
    entries.clear();
    for (auto& link : links_) entries.push_back(link.poll_entry());
    entries.push_back(bootstrap().poll_entry());
    const auto left = std::chrono::ceil<std::chrono::milliseconds>(end - Clock::now());
    ::poll(entries.data(), entries.size(), static_cast<int>(std::max(left, 0ms).count()));
    for (std::size_t i = 0; i + 1 < entries.size(); ++i) {
      if (entries[i].revents == 0) continue;
      links_[i].receive(
          [&](Call call, protocol::Bytes body, Clock::time_point sent_at) {
            call.is_commit ? take_commit(call, body) : take_heartbeat(call, body, sent_at);
          },
          call_failed);
    }
    if (entries.back().revents == 0) continue;
    bootstrap().receive([&](const Lookup& lookup, protocol::Bytes body,
                            Clock::time_point) { take_coordinators(lookup, body); },
                        [&](const Lookup&) { ++lookup_failures_; });
  } while (Clock::now() < end);
}

void Fleet::report() const {
  const double seconds = seconds_since(phase_.start);
  std::printf(
      "{\"members\":%zu,\"seconds\":%.2f,\"all_groups_seconds\":%.3f,"
      "\"longest_pause_seconds\":%.3f,\"groups_interrupted\":%td,\"heartbeats_per_second\":%.0f,"
      "\"all_commits_seconds\":%.3f,\"client_cpu_percent\":%.0f}\n",
      groups_.size() * group_size, seconds, phase_.all_groups_seconds,
      std::chrono::duration<double>(phase_.longest_pause).count(),
      std::ranges::count_if(groups_, &Group::interrupted),
      static_cast<double>(phase_.heartbeats) / seconds, phase_.all_commits_seconds,
      (cpu_seconds(::getpid()) - phase_.cpu_at_start) / seconds * 100);
  std::fflush(stdout);
}

[[noreturn]] void idle(Fleet& fleet) {
  for (;;) {
    fleet.serve(5);
    fleet.report();
  }
}

void run_commands(Fleet& fleet) {
  std::string command;
  int number = 0;
  while (std::cin >> command) {
    const bool signals = command == "kill" || command == "stop";
    const bool is_positive = signals || command == "commit" || command == "topics";
    if (!(std::cin >> number) || (is_positive ? number <= 0 : command != "serve")) {
      throw std::runtime_error(
          "the commands are serve SECONDS, kill PID, stop PID, commit COUNT and topics COUNT");
    }
    if (signals) {
      fleet.serve_all_members();
      if (::kill(number, command == "kill" ? SIGKILL : SIGSTOP) != 0) {
        throw std::runtime_error("cannot signal process " + std::to_string(number));
      }
      fleet.serve_all_members(1);
    } else if (command == "commit") {
      fleet.commit(number);
    } else if (command == "topics") {
      fleet.add_topics(number);
    } else {
      fleet.serve(number);
    }
    fleet.report();
  }
}

}  // namespace
}  // namespace muster::bench

int main(int argc, char** argv) {
  const bool idles = argc > 1 && std::string_view(argv[1]) == "--idle";
  const int first = idles ? 2 : 1;
  if (argc < first + 2) {
    std::cerr << "usage: failover_load [--idle] GROUPS PORT...\n";
    return 2;
  }
  try {
    std::vector<std::uint16_t> ports;
    ports.reserve(static_cast<std::size_t>(argc));
    for (int i = first + 1; i < argc; ++i)
      ports.push_back(static_cast<std::uint16_t>(std::stoi(argv[i])));
    muster::bench::Fleet fleet(std::stoul(argv[first]), ports, idles);
    fleet.join();
    fleet.report();
    idles ? muster::bench::idle(fleet) : muster::bench::run_commands(fleet);
  } catch (const std::exception& error) {
    std::cerr << "failover_load: " << error.what() << "\n";
    return 1;
  }
  return 0;
}
