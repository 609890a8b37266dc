// The host run by hand.
#include "streams_rig.hpp"

#include <muster/protocol/codec.hpp>
#include <muster/protocol/errors.hpp>
#include <muster/protocol/messages/create_partitions_response.hpp>
#include <muster/protocol/messages/create_topics_response.hpp>
#include <muster/protocol/messages/list_offsets_request.hpp>
#include <muster/protocol/messages/list_offsets_response.hpp>
#include <muster/protocol/messages/streams_group_heartbeat_request.hpp>
#include <muster/protocol/messages/streams_group_heartbeat_response.hpp>
#include <muster/testing/task_result.hpp>

#include <algorithm>
#include <stdexcept>

#include "notation.hpp"
#include "shapes.hpp"

namespace muster::streams {
namespace {

using Request = protocol::StreamsGroupHeartbeatRequest;
using Response = protocol::StreamsGroupHeartbeatResponse;
using protocol::CreateTopicsRequest;
using protocol::CreateTopicsResponse;

std::vector<Request::TaskOffset> to_offsets(
    const std::vector<std::pair<std::string, std::int64_t>>& from) {
  std::vector<Request::TaskOffset> out;
  for (const auto& [name, offset] : from) {
    const std::size_t colon = name.find(':');
    out.push_back(
        {std::string_view(name).substr(0, colon), std::stoi(name.substr(colon + 1)), offset});
  }
  return out;
}

protocol::Buffer body_of(const Beat& beat) {
  Request request;
  request.group_id = beat.group;
  request.member_id = beat.member;
  request.member_epoch = beat.epoch;
  request.endpoint_information_epoch = beat.endpoint_epoch;
  request.instance_id = beat.instance;
  request.rack_id = beat.rack;
  request.rebalance_timeout_ms = beat.rebalance_timeout_ms;
  request.shutdown_application = beat.shutdown;
  request.process_id = beat.process;
  if (beat.topology) request.topology = as_sent(*beat.topology);
  TasksByRole owned;
  if (beat.owned) {
    owned = tasks(*beat.owned);
    request.active_tasks = to_grouped<Request::TaskIds>(owned.active);
    request.standby_tasks = to_grouped<Request::TaskIds>(owned.standby);
    request.warmup_tasks = to_grouped<Request::TaskIds>(owned.warmup);
  }
  if (beat.endpoint) {
    auto& endpoint = request.user_endpoint.emplace();
    endpoint.host = beat.endpoint->first;
    endpoint.port = beat.endpoint->second;
  }
  if (beat.tags) {
    auto& tags = request.client_tags.emplace();
    for (const auto& [key, value] : *beat.tags) tags.push_back({key, value});
  }
  if (beat.offsets) request.task_offsets = to_offsets(*beat.offsets);
  if (beat.end_offsets) request.task_end_offsets = to_offsets(*beat.end_offsets);
  protocol::Buffer body;
  protocol::encode(request, beat.version, body);
  return body;
}

std::string to_text(const std::vector<Response::TopicPartition>& topics) {
  std::string out;
  for (const auto& topic : topics) {
    if (!out.empty()) out += ' ';
    out += std::string(topic.topic) + ':';
    for (const std::int32_t p : topic.partitions) out += std::to_string(p) + ',';
    out.pop_back();
  }
  return out;
}

std::string to_text(const std::vector<Response::EndpointToPartitions>& endpoints) {
  std::string out;
  for (const auto& of : endpoints) {
    if (!out.empty()) out += "; ";
    out += std::string(of.user_endpoint.host) + ':' + std::to_string(of.user_endpoint.port);
    out += ' ' + to_text(of.active_partitions) + " / " + to_text(of.standby_partitions);
  }
  return out;
}

struct InputSink {
  std::deque<TaskRun>* runs;
  testing::Offload task;

  static void take_bytes(void*, muster_bytes) { throw std::logic_error("bytes are no tasks"); }
  static void take_view(void* self, const muster_task_assignor_view* view) {
    auto& sink = *static_cast<InputSink*>(self);
    sink.runs->emplace_back(sink.task, *view);
  }
};

}  // namespace

StreamsRig::StreamsRig(Door door, bool opened)
    : GroupFixture(testing::plugin_behind(door), "streams") {
  set("group.streams.initial.rebalance.delay.ms", "0");
  set("group.streams.assignment.interval.ms", "0");
  set("streams.topology.descriptions", "none");
  if (opened) open();
}

StreamsRig::~StreamsRig() = default;

void StreamsRig::topic(std::string_view name, std::uint32_t partitions) {
  metadata.put(std::string(name), {.partitions = partitions});
  take(on_metadata());
}

void StreamsRig::collect() {
  for (const testing::Call& call : last.calls) {
    (call.api_key == CreateTopicsRequest::api_key ? calls : lookups).push_back(call);
  }
  for (const testing::Offload& task : last.offloads) {
    InputSink sink{&runs, task};
    const muster_input_sink table_of{
        sizeof table_of, &sink,  &InputSink::take_bytes, nullptr, &InputSink::take_view,
        nullptr,         nullptr};
    const std::size_t before = runs.size();
    if (task_input(task, &table_of) != MUSTER_OK || runs.size() != before + 1) {
      throw std::logic_error("no input for an assignor");
    }
  }
}

Answer StreamsRig::parse(const testing::Buffer& body, std::int16_t version) const {
  const auto response = protocol::decode<Response>(body, version);
  if (!response) throw std::logic_error("an answer that cannot be read");
  Answer answer;
  answer.error = response->error_code;
  if (response->error_message) answer.message = std::string(*response->error_message);
  answer.member = response->member_id;
  answer.epoch = response->member_epoch;
  answer.interval_ms = response->heartbeat_interval_ms;
  answer.task_offset_interval_ms = response->task_offset_interval_ms;
  answer.legacy_lag = response->acceptable_recovery_lag_legacy;
  answer.recovery_lag = response->acceptable_recovery_lag;
  answer.wants_description = response->topology_description_required;
  answer.endpoint_epoch = response->endpoint_information_epoch;
  if (!response->status) throw std::logic_error("statuses are never null");
  for (const auto& status : *response->status) {
    answer.statuses.push_back(std::to_string(status.status_code) + ' ' +
                              std::string(status.status_detail));
  }
  const bool all = response->active_tasks && response->standby_tasks && response->warmup_tasks;
  const bool any = response->active_tasks || response->standby_tasks || response->warmup_tasks;
  if (all != any) throw std::logic_error("three lists or none");
  if (all) {
    answer.tasks = streams::to_text(TasksByRole{to_tasks(*response->active_tasks),
                                                to_tasks(*response->standby_tasks),
                                                to_tasks(*response->warmup_tasks)});
  }
  if (response->partitions_by_user_endpoint) {
    answer.endpoints = to_text(*response->partitions_by_user_endpoint);
  }
  return answer;
}

testing::RequestSpec StreamsRig::spec_of(const Beat& beat) {
  testing::RequestSpec spec;
  spec.api_key = Request::api_key;
  spec.version = beat.version;
  spec.body = body_of(beat);
  spec.id = next_id_++;
  spec.connection = beat.connection;
  spec.client_id = beat.client_id;
  spec.client_host = beat.client_host;
  spec.key = beat.group;
  spec.owner = beat.owner;
  return spec;
}

Answer StreamsRig::beat(const Beat& beat) {
  if (auto answer = send(beat)) return *answer;
  const auto answers = finish();
  if (answers.empty()) throw std::logic_error("the heartbeat got no answer");
  return answers.back();
}

Answers StreamsRig::finish(const AssignTasks& assign) {
  const TaskRun& run = oldest_run();
  testing::TasksAssigned assigned = assign(run.view());
  testing::TaskResultBytes result(run.view(), assigned);
  return end_run(MUSTER_OK, result.bytes());
}

std::string StreamsRig::wanted_topics() const {
  if (calls.empty()) return "none";
  const auto request =
      protocol::decode<CreateTopicsRequest>(calls.front().body, calls.front().version);
  std::string out;
  for (const auto& topic : request->topics) {
    if (!out.empty()) out += ' ';
    out += std::string(topic.name) + '=' + std::to_string(topic.num_partitions);
  }
  return out;
}

void StreamsRig::create_topics() {
  const auto request =
      protocol::decode<CreateTopicsRequest>(calls.front().body, calls.front().version);
  CreateTopicsResponse response;
  for (const auto& topic : request->topics) {
    metadata.put(std::string(topic.name),
                 {.partitions = static_cast<std::uint32_t>(topic.num_partitions)});
    response.topics.emplace_back().name = topic.name;
  }
  testing::Buffer body;
  protocol::encode(response, calls.front().version, body);
  reply(0, body);
  take(on_metadata());
}

void StreamsRig::fail_topics(std::int16_t error, std::string_view message) {
  const auto request =
      protocol::decode<CreateTopicsRequest>(calls.front().body, calls.front().version);
  CreateTopicsResponse response;
  for (const auto& topic : request->topics) {
    auto& result = response.topics.emplace_back();
    result.name = topic.name;
    result.error_code = error;
    result.error_message = message;
  }
  testing::Buffer body;
  protocol::encode(response, calls.front().version, body);
  reply(0, body);
}

void StreamsRig::fail_growth(std::string_view topic, std::int16_t error) {
  calls.push_front(lookups.front());
  lookups.pop_front();
  protocol::CreatePartitionsResponse response;
  auto& result = response.results.emplace_back();
  result.name = topic;
  result.error_code = error;
  testing::Buffer body;
  protocol::encode(response, calls.front().version, body);
  reply(0, body);
}

void StreamsRig::lose_call(std::int16_t kafka_error) { reply(kafka_error, {}); }

void StreamsRig::list_offsets(
    const std::map<std::string_view, std::pair<std::int64_t, std::int64_t>>& logs) {
  while (!lookups.empty()) {
    const testing::Call& call = calls.emplace_front(std::move(lookups.front()));
    lookups.pop_front();
    const auto request = protocol::decode<protocol::ListOffsetsRequest>(call.body, call.version);
    protocol::ListOffsetsResponse response;
    for (const auto& topic : request.value().topics) {
      response.topics.emplace_back().name = topic.name;
      for (const auto& one : topic.partitions) {
        auto& partition = response.topics.back().partitions.emplace_back();
        partition.partition_index = one.partition_index;
        if (const auto log = logs.find(topic.name); log != logs.end()) {
          partition.offset = one.timestamp == -1 ? log->second.second : log->second.first;
        } else {
          partition.error_code = protocol::code(protocol::Error::not_leader_or_follower);
        }
      }
    }
    reply(0, protocol::encode_message(response, call.version));
  }
}

void StreamsRig::reply(std::int16_t kafka_error, const testing::Buffer& body) {
  const std::uint64_t token = calls.front().token;
  const muster_bytes part = testing::to_bytes(body);
  calls.pop_front();
  muster_reply table_of{};
  table_of.struct_size = sizeof table_of;
  table_of.kafka_error = kafka_error;
  table_of.parts = kafka_error == 0 ? &part : nullptr;
  table_of.part_count = kafka_error == 0 ? 1 : 0;
  take(on_reply(token, table_of));
}

std::string StreamsRig::stored() const {
  std::string out;
  for (const testing::Write& write : last.records()) {
    if (!out.empty()) out += ' ';
    out += (write.value ? "" : "-") + std::to_string(testing::type_of(write.key).value_or(-1));
  }
  return out;
}

std::int16_t StreamsRig::commit(std::string_view member, std::int32_t epoch, std::string_view topic,
                                std::int32_t partition) {
  const muster_topic_partition at{{}, testing::to_str(topic), partition};
  const muster_commit table_of{
      sizeof table_of, 8,   9, testing::to_str("g"), testing::to_str(member), {nullptr, 0},
      epoch,           &at, 1};
  std::int16_t error = 99;
  testing::Outcome outcome;
  testing::FakeDecision decision("streams", &outcome);
  const auto check = table()->facet->check_commit;
  if (check(shard_object(), &table_of, &error, decision.table()) != MUSTER_OK) {
    throw std::logic_error("a commit was not checked");
  }
  return error;
}

std::int16_t StreamsRig::remove_group(std::string_view group) {
  std::int16_t error = 0;
  last = on_remove(group, error);
  return error;
}

std::string StreamsRig::report(std::string_view group) {
  testing::ByteCollector out;
  EXPECT_EQ(table()->facet->report(shard_object(), testing::to_str(group), out.table()), MUSTER_OK);
  return {out.bytes.begin(), out.bytes.end()};
}

}  // namespace muster::streams

template class muster::testing::GroupFixture<muster::streams::Beat, muster::streams::Answer,
                                             muster::streams::TaskRun>;
