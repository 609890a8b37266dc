// The host run by hand.
#include "consumer_rig.hpp"

#include <muster/protocol/messages/consumer_group_heartbeat_response.hpp>

#include <algorithm>
#include <stdexcept>

namespace muster::consumer {
namespace {

using Request = protocol::ConsumerGroupHeartbeatRequest;
using Response = protocol::ConsumerGroupHeartbeatResponse;

protocol::Buffer body_of(const Beat& beat, const Topics& topics) {
  Request request;
  request.group_id = beat.group;
  request.member_id = beat.member;
  request.member_epoch = beat.epoch;
  request.instance_id = beat.instance;
  request.rack_id = beat.rack;
  request.rebalance_timeout_ms = beat.rebalance_timeout_ms;
  if (beat.topics) {
    request.subscribed_topic_names.emplace(beat.topics->begin(), beat.topics->end());
  }
  request.subscribed_topic_regex = beat.regex;
  request.server_assignor = beat.assignor;
  if (beat.owned) request.topic_partitions = topics.parse<Request::TopicPartitions>(*beat.owned);
  protocol::Buffer body;
  protocol::encode(request, beat.version, body);
  return body;
}

struct InputSink {
  std::optional<Run>* run;
  testing::Buffer* bytes;
  testing::Offload task;

  static void take_bytes(void* self, muster_bytes input) {
    *static_cast<InputSink*>(self)->bytes = testing::copy_of(input);
  }
  static void take_view(void* self, const muster_partition_assignor_view* view) {
    auto& sink = *static_cast<InputSink*>(self);
    sink.run->emplace(sink.task, *view);
  }
};

bool is_match(const testing::Offload& task) { return task.kind == "work/regex"; }

}  // namespace

std::vector<std::uint32_t> evenly(const muster_partition_assignor_view& view) {
  const std::uint32_t partitions = view.topic_first[view.topic_count];
  std::vector<std::uint32_t> owner(partitions, MUSTER_NONE);
  std::vector<std::uint32_t> load(view.member_count);
  const auto subscribes = [&](std::uint32_t member, std::uint32_t topic) {
    const std::uint32_t s = view.member_subscription[member];
    return std::binary_search(view.subscription_topics + view.subscription_first[s],
                              view.subscription_topics + view.subscription_first[s + 1], topic);
  };
  const std::uint32_t quota =
      view.member_count == 0 ? 0 : (partitions + view.member_count - 1) / view.member_count;
  for (const bool keep : {true, false}) {
    for (std::uint32_t t = 0; t < view.topic_count; ++t) {
      for (std::uint32_t p = view.topic_first[t]; p < view.topic_first[t + 1]; ++p) {
        std::uint32_t best = MUSTER_NONE;
        for (std::uint32_t m = 0; m < view.member_count; ++m) {
          if (!subscribes(m, t)) continue;
          if (keep ? view.current_owner[p] == m && load[m] < quota
                   : best == MUSTER_NONE || load[m] < load[best]) {
            best = m;
          }
        }
        if (owner[p] != MUSTER_NONE || best == MUSTER_NONE) continue;
        owner[p] = best;
        ++load[best];
      }
    }
  }
  return owner;
}

Run::Run(testing::Offload of, const muster_partition_assignor_view& view)
    : task(std::move(of)),
      view_(view),
      copy_([this](auto& visit) { host::each_array(view_, visit); }) {}

ConsumerRig::ConsumerRig(Door door, bool opened)
    : GroupFixture(testing::plugin_behind(door), "consumer") {
  if (opened) open();
}

ConsumerRig::~ConsumerRig() = default;

void ConsumerRig::open() { ProtocolRig::open(); }

void ConsumerRig::reload() { ProtocolRig::reload(); }

testing::Outcome ConsumerRig::decide(const testing::RequestSpec& spec) {
  return ProtocolRig::decide(spec);
}

testing::Buffer ConsumerRig::answer(const testing::RequestSpec& spec) {
  return ProtocolRig::answer(spec);
}

testing::Outcome ConsumerRig::on_timer(const std::string& key) {
  return ProtocolRig::on_timer(key);
}

void ConsumerRig::topic(std::string_view name, std::uint32_t partitions) {
  topic(name, {.partitions = partitions});
}

void ConsumerRig::topic(std::string_view name, testing::FakeTopic spec) {
  topics.put(std::string(name), std::move(spec));
  take(on_metadata());
}

void ConsumerRig::collect() {
  for (const testing::Offload& task : last.offloads) {
    std::optional<Run> run;
    testing::Buffer input;
    InputSink sink{&run, &input, task};
    const muster_input_sink table_of{
        sizeof table_of, &sink,  &InputSink::take_bytes, &InputSink::take_view, nullptr,
        nullptr,         nullptr};
    if (task_input(task, &table_of) != MUSTER_OK || run.has_value() == is_match(task)) {
      throw std::logic_error("the wrong input, or none");
    }
    if (run) runs.push_back(std::move(*run));
    if (!run) matches.push_back({task, std::move(input)});
  }
}

Answer ConsumerRig::parse(const testing::Buffer& body, std::int16_t version) const {
  const auto response = protocol::decode<Response>(body, version);
  if (!response) throw std::logic_error("an answer that cannot be read");
  Answer answer;
  answer.error = response->error_code;
  if (response->error_message) answer.message = std::string(*response->error_message);
  if (response->member_id) answer.member = std::string(*response->member_id);
  answer.epoch = response->member_epoch;
  answer.interval_ms = response->heartbeat_interval_ms;
  if (response->assignment)
    answer.assignment = topics.text_of(response->assignment->topic_partitions);
  return answer;
}

testing::RequestSpec ConsumerRig::spec_of(const Beat& beat) {
  testing::RequestSpec spec;
  spec.api_key = Request::api_key;
  spec.version = beat.version;
  spec.body = body_of(beat, topics);
  spec.id = next_id_++;
  spec.connection = beat.connection;
  spec.client_id = beat.client_id;
  spec.client_host = beat.client_host;
  spec.principal = beat.principal;
  spec.key = beat.group;
  spec.owner = beat.owner;
  return spec;
}

Answer ConsumerRig::beat(const Beat& beat) {
  if (auto answer = send(beat)) return *answer;
  const auto answers = finish();
  if (answers.empty()) throw std::logic_error("the heartbeat got no answer");
  return answers.back();
}

Answers ConsumerRig::finish(const Assign& assign) {
  const Run& run = oldest_run();
  const std::vector<std::uint32_t> owner = assign(run.view());
  const muster_partition_assignment result{sizeof result, &run.view(), owner.data()};
  return end_run(MUSTER_OK, {reinterpret_cast<const std::uint8_t*>(&result), sizeof result});
}

void ConsumerRig::match() {
  if (matches.empty()) throw std::logic_error("no match was asked for");
  const auto [task, input] = matches.front();
  matches.pop_front();
  testing::ByteCollector result;
  testing::ErrorText error;
  if (table()->work(self(), testing::to_str(task.kind), testing::to_bytes(input), result.table(),
                    error.table()) != MUSTER_OK) {
    throw std::logic_error("work failed: " + error.text);
  }
  take(on_task(task, MUSTER_OK, testing::to_bytes(result.bytes)));
}

void ConsumerRig::fail_match() {
  const testing::Offload task = matches.front().task;
  matches.pop_front();
  take(on_task(task, MUSTER_UNAVAILABLE, {nullptr, 0}));
}

void ConsumerRig::reload_changed() {
  close();
  open();
}

testing::Outcome ConsumerRig::remove_group(std::string_view group) {
  std::int16_t error = 0;
  testing::Outcome outcome = on_remove(group, error);
  if (error != 0) throw std::logic_error("error " + std::to_string(error));
  return outcome;
}

Lines ConsumerRig::stored() const { return text_.of(last); }

Lines ConsumerRig::stored(const testing::Outcome& outcome) const { return text_.of(outcome); }

Lines ConsumerRig::all_stored() {
  Lines lines;
  for (const auto& [key, kept] : shard.stored) {
    lines.push_back(text_.of(testing::Write{"consumer", false, key, kept.second}));
  }
  return lines;
}

}  // namespace muster::consumer

template class muster::testing::GroupFixture<muster::consumer::Beat, muster::consumer::Answer,
                                             muster::consumer::Run>;
