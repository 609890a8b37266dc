// The story of a shard, step by step.
#include "streams_story.hpp"

#include <muster/protocol/codec.hpp>
#include <muster/protocol/messages/create_topics_request.hpp>
#include <muster/protocol/messages/create_topics_response.hpp>
#include <muster/protocol/messages/streams_group_describe_request.hpp>
#include <muster/testing/task_result.hpp>

#include <stdexcept>

namespace muster::streams {
namespace {

using protocol::CreateTopicsRequest;
using protocol::CreateTopicsResponse;

constexpr std::string_view groups[] = {"g", "h"};
constexpr std::string_view members[] = {"m0", "m1", "m2", ""};
constexpr std::string_view instances[] = {"i0", "i1", ""};
constexpr std::string_view processes[] = {"p0", "p1"};
constexpr std::string_view subtopologies[] = {"0", "1", "10", ""};
constexpr std::string_view topics[] = {"a", "b", "g-log", "g-repartition", "g-store", "", "__x"};
constexpr std::string_view numbers[] = {"0", "1", "2", "5000"};

template <std::size_t Size>
std::string_view any(Choices& choices, const std::string_view (&of)[Size]) {
  return of[choices.below(Size)];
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

void put(testing::Buffer& out, const testing::Buffer& bytes) {
  out.push_back(static_cast<std::uint8_t>(bytes.size()));
  out.insert(out.end(), bytes.begin(), bytes.end());
}

}  // namespace

StreamsStory::StreamsStory(Choices choices)
    : choices_(choices), rig_(*muster_plugin_entry(MUSTER_ABI_MAJOR), "streams") {
  const std::uint8_t how = choices_.byte();
  if ((how & 1) == 0) rig_.options.set("group.streams.initial.rebalance.delay.ms", "0");
  if ((how & 2) == 0) rig_.options.set("group.streams.assignment.interval.ms", "0");
  if ((how & 4) != 0) rig_.options.set("streams.topology.updates", "kafka");
  if ((how & 8) != 0) rig_.options.set("assignor.wait.ms", "0");
  if ((how & 16) == 0) rig_.metadata.put("a", {.partitions = 2});
  rig_.metadata.take_changes();
}

bool StreamsStory::load() {
  for (std::uint8_t count = choices_.byte(); count > 0 && !choices_.empty(); --count) {
    const testing::Buffer key = choices_.buffer();
    rig_.store(key, choices_.buffer());
  }
  return rig_.try_open() == MUSTER_OK;
}

testing::Buffer StreamsStory::kept() const {
  testing::Buffer out{0, 0};
  for (const auto& [key, kept] : rig_.shard.stored) {
    if (kept.second.size() > UINT8_MAX || out[1] == UINT8_MAX) continue;
    put(out, key);
    put(out, kept.second);
    ++out[1];
  }
  return out;
}

void StreamsStory::tell() {
  while (!choices_.empty()) step();
  reload();
}

void StreamsStory::step() {
  switch (choices_.below(14)) {
    case 0: return send_raw();
    case 1: return describe();
    case 2: return change_topic();
    case 3: return change_option();
    case 4: return end_call();
    case 5: return expire();
    case 6:
      for (testing::Outcome& outcome : rig_.advance(choices_.byte() * 100))
        take(std::move(outcome));
      return;
    case 7: return reload();
    case 8:
    case 9: return end_run();
    default: return beat();
  }
}

void StreamsStory::ask(const testing::RequestSpec& spec) { take(rig_.decide(spec), true); }

// As the host: inputs are built once the records are replayed.
void StreamsStory::take(testing::Outcome outcome, bool may_fail) {
  if (outcome.code != MUSTER_OK && !may_fail) {
    throw std::logic_error("a slot failed: " + outcome.error);
  }
  for (const testing::Park& park : outcome.parks) parked_.insert(park.token);
  for (const testing::Completion& done : outcome.completions) {
    if (parked_.erase(done.token) == 0) throw std::logic_error("nobody waited");
  }
  for (const testing::Call& call : outcome.calls) calls_.push_back(call);
  for (const testing::Offload& task : outcome.offloads) {
    InputSink sink{&runs_, task};
    const muster_input_sink table_of{
        sizeof table_of, &sink,  &InputSink::take_bytes, nullptr, &InputSink::take_view,
        nullptr,         nullptr};
    if (rig_.task_input(task, &table_of) != MUSTER_OK) throw std::logic_error("no input");
  }
}

// A body of any bytes: routed, refused and decided, as far as the host would take it.
void StreamsStory::send_raw() {
  constexpr std::int16_t apis[] = {88, 89, 93};
  testing::RequestSpec spec;
  spec.api_key = apis[choices_.below(3)];
  spec.version = spec.api_key == 93 ? std::int16_t{0} : choices_.below(2);
  spec.body = choices_.buffer();
  spec.id = ++last_id_;
  rig_.try_refuse(spec, 16);
  const testing::Routed routed = rig_.route(spec);
  for (const testing::RoutedPart& part : routed.parts) {
    testing::RequestSpec one = spec;
    one.body = part.body;
    one.key = part.key;
    one.id = ++last_id_;
    ask(one);
  }
}

void StreamsStory::describe() {
  protocol::StreamsGroupDescribeRequest request;
  const std::string_view group = any(choices_, groups);
  request.group_ids = {group};
  request.include_topology_description = true;
  testing::RequestSpec spec;
  spec.api_key = request.api_key;
  spec.version = 1;
  spec.key = group;
  protocol::encode(request, spec.version, spec.body);
  ask(spec);
}

void StreamsStory::change_topic() {
  const std::string name(any_topic());
  const std::uint8_t partitions = choices_.below(5);
  if (partitions == 0) {
    rig_.metadata.remove(name);
  } else {
    rig_.metadata.put(name, {.partitions = partitions});
  }
  take(rig_.on_metadata());
}

void StreamsStory::change_option() {
  const std::string group(any(choices_, groups));
  const testing::Buffer bytes = choices_.buffer();
  const std::string text(bytes.begin(), bytes.end());
  const auto number = [this] { return std::string(any(choices_, numbers)); };
  switch (choices_.below(7)) {
    case 0: return rig_.options.set("streams.assignor.name", text, group);
    case 1: return rig_.options.set("streams.assignor.shadow", text, group);
    case 2: return rig_.options.set("streams.rack.aware.assignment.tags", text, group);
    case 3: return rig_.options.set("streams.num.standby.replicas", number(), group);
    case 4: return rig_.options.set("streams.num.warmup.replicas", number(), group);
    case 5: return rig_.options.set("streams.acceptable.recovery.lag", number(), group);
    default: return rig_.options.set("streams.assignment.interval.ms", number(), group);
  }
}

void StreamsStory::end_run() {
  if (runs_.empty()) return;
  const TaskRun run = std::move(runs_.front());
  runs_.pop_front();
  if (choices_.below(8) == 0) return take(rig_.on_task(run.task, MUSTER_INTERNAL, {nullptr, 0}));
  const testing::TasksAssigned assigned = evenly(run.view());
  const testing::TaskResultBytes result(run.view(), assigned);
  take(rig_.on_task(run.task, MUSTER_OK, result.bytes()));
}

void StreamsStory::end_call() {
  if (calls_.empty()) return;
  const testing::Call call = std::move(calls_.front());
  calls_.pop_front();
  const std::uint8_t how = choices_.below(4);
  // A lookup of changelogs gets the response to no topics, which is an empty one of its own too.
  const auto request = call.api_key == CreateTopicsRequest::api_key
                           ? protocol::decode<CreateTopicsRequest>(call.body, call.version)
                           : CreateTopicsRequest{};
  if (!request) throw std::logic_error("topics are asked for in an unreadable way");
  CreateTopicsResponse response;
  for (const auto& topic : request->topics) {
    auto& result = response.topics.emplace_back();
    result.name = topic.name;
    result.error_code = how == 1 ? std::int16_t{38} : std::int16_t{0};
    if (how == 2) result.name = "another";
    if (how != 0) continue;
    rig_.metadata.put(std::string(topic.name),
                      {.partitions = static_cast<std::uint32_t>(topic.num_partitions)});
  }
  testing::Buffer body;
  protocol::encode(response, call.version, body);
  const muster_bytes part = testing::to_bytes(body);
  muster_reply reply{};
  reply.struct_size = sizeof reply;
  reply.kafka_error = how == 3 ? std::int16_t{7} : std::int16_t{0};
  reply.parts = how == 3 ? nullptr : &part;
  reply.part_count = how == 3 ? 0 : 1;
  take(rig_.on_reply(call.token, reply));
  take(rig_.on_metadata());
}

void StreamsStory::expire() {
  if (!parked_.empty()) take(rig_.on_expired(*parked_.begin()));
}

void StreamsStory::reload() {
  runs_.clear();
  calls_.clear();
  parked_.clear();
  rig_.reload();
}

std::string_view StreamsStory::any_topic() { return any(choices_, topics); }

std::vector<StreamsStory::Request::TaskIds> StreamsStory::tasks() {
  std::vector<Request::TaskIds> out;
  for (std::uint8_t count = choices_.below(3); count > 0; --count) {
    auto& of = out.emplace_back();
    of.subtopology_id = any(choices_, subtopologies);
    for (std::uint8_t more = choices_.below(4); more > 0; --more) {
      of.partitions.push_back(static_cast<std::int8_t>(choices_.byte()) % 5);
    }
  }
  return out;
}

std::vector<StreamsStory::Request::TaskOffset> StreamsStory::offsets() {
  std::vector<Request::TaskOffset> out;
  for (std::uint8_t count = choices_.below(4); count > 0; --count) {
    const std::string_view of = any(choices_, subtopologies);
    const std::int32_t partition = choices_.below(4);
    const std::int64_t offset = choices_.below(8) == 0 ? INT64_MAX : choices_.byte() * 200;
    out.push_back({of, partition, offset});
  }
  return out;
}

StreamsStory::Request::Topology StreamsStory::topology() {
  Request::Topology out;
  out.epoch = static_cast<std::int8_t>(choices_.below(5)) - 1;
  for (std::uint8_t count = choices_.below(4); count > 0; --count) {
    auto& of = out.subtopologies.emplace_back();
    of.subtopology_id = any(choices_, subtopologies);
    const std::uint8_t parts = choices_.byte();
    if ((parts & 1) != 0) of.source_topics.push_back(any_topic());
    if ((parts & 2) != 0) of.source_topics.push_back(any_topic());
    if ((parts & 4) != 0) of.repartition_sink_topics.push_back(any_topic());
    if ((parts & 8) != 0) of.repartition_source_topics.emplace_back().name = any_topic();
    if ((parts & 16) != 0) of.state_changelog_topics.emplace_back().name = any_topic();
    if ((parts & 32) != 0) {
      of.copartition_groups.emplace_back().source_topics = {0, choices_.below(3)};
    }
    if ((parts & 64) != 0 && (parts & 8) != 0) {
      of.repartition_source_topics[0].partitions = choices_.below(4);
      of.copartition_groups.emplace_back().repartition_source_topics = {0};
    }
  }
  return out;
}

StreamsStory::Request StreamsStory::heartbeat() {
  Request message;
  message.group_id = any(choices_, groups);
  message.member_id = any(choices_, members);
  message.member_epoch = static_cast<std::int8_t>(choices_.below(12)) - 2;
  const std::uint8_t what = choices_.byte();
  const bool joins = message.member_epoch == 0;
  if ((what & 1) != 0) message.instance_id = any(choices_, instances);
  if (joins || (what & 2) != 0) {
    message.active_tasks = joins ? std::vector<Request::TaskIds>() : tasks();
    message.standby_tasks = joins ? std::vector<Request::TaskIds>() : tasks();
    message.warmup_tasks = joins ? std::vector<Request::TaskIds>() : tasks();
  }
  if (joins || (what & 4) != 0) message.process_id = any(choices_, processes);
  if ((what & 8) != 0) message.task_offsets = offsets();
  if ((what & 16) != 0) message.task_end_offsets = offsets();
  if ((what & 32) != 0) {
    auto& endpoint = message.user_endpoint.emplace();
    endpoint.host = any(choices_, processes);
    endpoint.port = choices_.byte();
  }
  if ((what & 64) != 0) message.client_tags = {{{"zone", any(choices_, processes)}}};
  message.shutdown_application = what == 255;
  if (joins) message.topology = topology();
  if (joins) message.rebalance_timeout_ms = choices_.byte() * 100;
  return message;
}

void StreamsStory::beat() {
  testing::RequestSpec spec;
  const Request message = heartbeat();
  spec.api_key = Request::api_key;
  spec.version = choices_.below(2);
  spec.key = message.group_id;
  spec.id = ++last_id_;
  protocol::encode(message, spec.version, spec.body);
  ask(spec);
}

}  // namespace muster::streams
