#include "run.hpp"

#include <muster/protocol/messages/delete_groups_request.hpp>
#include <muster/protocol/messages/delete_groups_response.hpp>
#include <muster/protocol/messages/offset_commit_request.hpp>
#include <muster/protocol/messages/offset_commit_response.hpp>
#include <muster/protocol/messages/streams_group_describe_request.hpp>

#include <algorithm>

#include "topologies.hpp"

namespace muster::differential {
namespace {

constexpr std::int8_t missing_internal_topics = 3;
constexpr int settling_rounds = 20;

bool misses_internal_topics(const protocol::StreamsGroupHeartbeatResponse& answer) {
  return answer.status && std::ranges::any_of(*answer.status, [](const auto& one) {
           return one.status_code == missing_internal_topics;
         });
}

}  // namespace

Run::Run(const Script& script, Server& server, std::function<void(const Entry&)> tell)
    : script_(script),
      server_(server),
      tell_(std::move(tell)),
      renaming_(script.prefix, script.group) {
  for (const MemberSpec& spec : script.members) clients_.emplace_back(spec);
}

void Run::go() {
  server_.begin(script_);
  take(CreateTopics{script_.topics});
  for (const Step& step : script_.steps) {
    ++step_;
    question_ = 0;
    std::visit([this](const auto& one) { take(one); }, step);
  }
  end();
  server_.end(script_);
}

void Run::end() {
  ++step_;
  question_ = 0;
  for (std::size_t i = 0; i < clients_.size(); ++i) {
    if (known_.contains(clients_[i].spec().id)) take(Leave{i});
  }
  take(Describe{});
  take(DeleteGroup{});
  take(Describe{});
}

void Run::tell(const std::string& asked, std::vector<Field> fields) {
  const std::string step = std::to_string(step_) + "." + std::to_string(++question_);
  tell_({std::to_string(script_.seed), step, asked, std::move(fields)});
}

void Run::tell_code(const std::string& asked, std::int16_t code) {
  tell(asked, {{"error_code", std::to_string(code)}});
}

Run::Outcome Run::heartbeat(ModelClient& client, const HeartbeatRequest& request, bool is_lie) {
  renaming_.appear("member", client.spec().id);
  renaming_.appear("process", client.spec().process_id);
  const std::int16_t version = client.spec().version;
  protocol::Buffer bytes;
  const auto answer = server_.ask<HeartbeatResponse>(request, version, bytes);
  tell("v" + std::to_string(version) + " " + words_of(request, renaming_),
       fields_of(answer, version, renaming_));
  Outcome outcome{answer.error_code != 0, false};
  if (request.member_epoch == -1 || request.member_epoch == -2) {
    if (!outcome.is_error) client.left();
    if (!outcome.is_error) instance_holders_.erase(client.spec().id);
    if (!outcome.is_error && request.member_epoch == -1) known_.erase(client.spec().id);
    return outcome;
  }
  if (!outcome.is_error) known_.insert(client.spec().id);
  if (!outcome.is_error && request.instance_id) instance_holders_.insert(client.spec().id);
  if (!outcome.is_error && request.active_tasks) client.told_held();
  const auto epoch = client.epoch();
  if (!is_lie || !outcome.is_error) client.follow(answer);
  outcome.has_changed = !outcome.is_error && (client.epoch() != epoch || client.tells_held());
  if (!outcome.is_error && misses_internal_topics(answer)) {
    await_internal_topics(client);
    outcome.has_changed = true;
  }
  return outcome;
}

void Run::await_internal_topics(const ModelClient& client) {
  constexpr int patience = 200;
  constexpr int looks_between_reminders = 40;
  constexpr std::chrono::milliseconds pause{25};
  const auto names = internal_topics(script_.topologies[topology()]);
  const auto is_there = [&](const std::string& name) {
    return server_.partitions_of(name).has_value();
  };
  for (int look = 1; look <= patience && !std::ranges::all_of(names, is_there); ++look) {
    server_.wait(pause);
    // A server that was just making one of that name may have let the wish fall.
    if (look % looks_between_reminders != 0) continue;
    Held none;
    protocol::Buffer bytes;
    server_.ask<HeartbeatResponse>(
        beat_request({script_, script_.topologies[topology()], client}, {}, none), 1, bytes);
  }
  server_.reach_group(script_);
  std::vector<Field> fields;
  for (const std::string& name : names) {
    const auto partitions = server_.partitions_of(name);
    fields.push_back({renaming_(name), partitions ? std::to_string(*partitions) : "missing"});
  }
  tell("internal topics", std::move(fields));
}

void Run::take(const Join& step) {
  ModelClient& client = clients_[step.member];
  const bool is_sound = step.topology < script_.sound_topologies;
  const bool is_wrong = step.flaw != JoinFlaw::none || !is_sound;
  if (is_sound) newest_topology_ = step.topology;
  // Kafka rejects this join and Muster accepts it, so the rest of the script would diverge.
  if (step.flaw == JoinFlaw::none && instance_holders_.contains(client.spec().id)) {
    return tell("v" + std::to_string(client.spec().version) + " " +
                    words_of(join_request(script_, client, step), renaming_),
                {{"not_sent", "repeated static join"}});
  }
  // Which one the group would have is known before its topics are waited for.
  const auto stored_before = stored_topology_;
  if (!stored_topology_) stored_topology_ = step.topology;
  const Outcome outcome = heartbeat(client, join_request(script_, client, step), is_wrong);
  if (outcome.is_error) stored_topology_ = stored_before;
}

void Run::take(const Beat& step) {
  ModelClient& client = clients_[step.member];
  // A client that was fenced, or has not come in, joins.
  if (!client.is_in() && !is_lie(step)) return take(Join{step.member, topology()});
  Held told;
  if (step.change != Change::nothing) change(client.spec(), step.change, ++changes_);
  HeartbeatRequest request =
      beat_request({script_, script_.topologies[topology()], client}, step, told);
  if (step.change == Change::process) renaming_.appear("process", client.spec().process_id);
  tell_changed(request, client.spec(), step.change);
  heartbeat(client, request, is_lie(step));
}

void Run::take(const Leave& step) {
  ModelClient& client = clients_[step.member];
  heartbeat(client, leave_request(script_, client, step), true);
}

void Run::take(const Settle&) {
  bool has_changed = true;
  for (int round = 0; round < settling_rounds && has_changed; ++round) {
    has_changed = false;
    for (ModelClient& client : clients_) {
      if (!client.is_in()) continue;
      Held told;
      const auto request =
          beat_request({script_, script_.topologies[topology()], client}, {}, told);
      if (heartbeat(client, request, false).has_changed) has_changed = true;
    }
  }
  if (has_changed) tell("settle", {{"settled", "false"}});
  take(Describe{});
}

void Run::take(const Describe& step) {
  protocol::StreamsGroupDescribeRequest request;
  request.group_ids.emplace_back(script_.group);
  protocol::Buffer bytes;
  const auto answer =
      server_.ask<protocol::StreamsGroupDescribeResponse>(request, step.version, bytes);
  std::vector<Field> fields;
  for (const auto& group : answer.groups) {
    fields = fields_of(group, step.version, renaming_);
    const Shape before = std::exchange(shape_, shape_of(group));
    const auto shape = fields_of(shape_, before);
    fields.insert(fields.end(), shape.begin(), shape.end());
  }
  tell("v" + std::to_string(step.version) + " describe", std::move(fields));
}

void Run::take(const SetOptions& step) {
  std::string asked = "options";
  for (const auto& [name, value] : step.options) asked += " " + name + "=" + value.value_or("null");
  tell_code(asked, server_.set_options(script_.group, step));
  server_.reach_group(script_);
}

void Run::take(const CreateTopics& step) {
  std::string asked = "create";
  for (const TopicSpec& topic : step.topics) {
    asked += " " + renaming_(topic.name) + "/" + std::to_string(topic.partitions);
  }
  std::vector<Field> fields;
  for (const std::int16_t code : server_.create_topics(step.topics)) {
    fields.push_back({"error_code", std::to_string(code)});
  }
  tell(asked, std::move(fields));
  server_.reach_group(script_);
}

void Run::take(const DeleteTopic& step) {
  tell_code("delete " + renaming_(step.topic), server_.delete_topic(step.topic));
  server_.reach_group(script_);
}

void Run::take(const GrowTopic& step) {
  tell_code("grow " + renaming_(step.topic) + "/" + std::to_string(step.partitions),
            server_.grow_topic(step.topic, step.partitions));
  server_.reach_group(script_);
}

std::pair<std::string, std::int32_t> Run::partition_of(const ModelClient& client,
                                                       CommitOf what) const {
  const Tasks& held = client.held().active;
  for (const SubtopologySpec& sub : script_.topologies[topology()].subtopologies) {
    const std::string& topic =
        sub.sources.empty() ? sub.repartition_sources.front().name : sub.sources.front();
    const auto mine = held.find(sub.id);
    if (what == CommitOf::owned && mine != held.end()) return {topic, *mine->second.begin()};
    if (what == CommitOf::not_owned && mine == held.end()) return {topic, 0};
  }
  return {script_.topics.front().name, 0};
}

void Run::take(const Commit& step) {
  const ModelClient& client = clients_[step.member];
  constexpr std::int16_t version = 9;
  const auto [topic, partition] = partition_of(client, step.what);
  protocol::OffsetCommitRequest request;
  request.group_id = script_.group;
  request.member_id = client.spec().id;
  request.group_instance_id = client.spec().instance_id;
  request.generation_id_or_member_epoch = client.epoch(step.epoch);
  auto& one = request.topics.emplace_back();
  one.name = topic;
  one.partitions.emplace_back().partition_index = partition;
  protocol::Buffer bytes;
  const auto answer = server_.ask<protocol::OffsetCommitResponse>(request, version, bytes);
  std::vector<Field> fields;
  for (const auto& answered : answer.topics) {
    for (const auto& committed : answered.partitions) {
      fields.push_back({"error_code", std::to_string(committed.error_code)});
    }
  }
  tell("commit " + renaming_(client.spec().id) + " epoch " +
           std::to_string(request.generation_id_or_member_epoch) + " of " + renaming_(topic) + "-" +
           std::to_string(partition),
       std::move(fields));
}

void Run::take(const DeleteGroup&) {
  protocol::DeleteGroupsRequest request;
  request.groups_names.emplace_back(script_.group);
  protocol::Buffer bytes;
  const auto answer = server_.ask<protocol::DeleteGroupsResponse>(request, 2, bytes);
  const std::int16_t code = answer.results.at(0).error_code;
  tell_code("delete group", code);
  if (code == 0) stored_topology_.reset();
}

void Run::take(const Wait& step) { server_.wait(step.time); }

}  // namespace muster::differential
