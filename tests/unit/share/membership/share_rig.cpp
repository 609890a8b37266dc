// The host run by hand.
#include "share_rig.hpp"

#include <muster/protocol/codec.hpp>
#include <muster/protocol/messages/share_group_heartbeat_request.hpp>
#include <muster/protocol/messages/share_group_heartbeat_response.hpp>
#include <muster/protocol/records/share_group_state_partition_metadata_value.hpp>

#include <algorithm>
#include <stdexcept>

namespace muster::share {
namespace {

using Request = protocol::ShareGroupHeartbeatRequest;
using Response = protocol::ShareGroupHeartbeatResponse;
using StateValue = protocol::ShareGroupStatePartitionMetadataValue;

template <class Id>
std::string key_of(const Id& id) {
  return {id.begin(), id.end()};
}

template <class Numbers>
std::string to_text(std::string_view name, const Numbers& partitions) {
  std::string out(name);
  char before = ':';
  for (const auto partition : partitions) {
    out += before + std::to_string(partition);
    before = ',';
  }
  return out;
}

std::string joined(std::vector<std::string> words) {
  std::ranges::sort(words);
  std::string out;
  for (const std::string& word : words) out += (out.empty() ? "" : " ") + word;
  return out;
}

std::string to_text(const std::vector<StateValue::TopicPartitionsInfo>& topics) {
  std::vector<std::string> words;
  for (const auto& topic : topics) words.push_back(to_text(topic.topic_name, topic.partitions));
  return joined(std::move(words));
}

std::string to_text(const StateValue& value) {
  std::string out;
  const auto add = [&](std::string_view what, const std::string& topics) {
    if (!topics.empty()) out += (out.empty() ? "" : " / ") + std::string(what) + ' ' + topics;
  };
  add("initializing", to_text(value.initializing_topics));
  add("initialized", to_text(value.initialized_topics));
  std::vector<std::string> deleting;
  for (const auto& topic : value.deleting_topics) deleting.emplace_back(topic.topic_name);
  add("deleting", joined(std::move(deleting)));
  return out;
}

struct InputSink {
  std::deque<AssignorRun>* runs;
  testing::Offload task;

  static void take_bytes(void*, muster_bytes) { throw std::logic_error("bytes are no group"); }
  static void take_view(void* self, const muster_share_assignor_view* view) {
    auto& sink = *static_cast<InputSink*>(self);
    sink.runs->emplace_back(sink.task, *view);
  }
};

}  // namespace

AssignorRun::AssignorRun(testing::Offload of, const muster_share_assignor_view& view)
    : task(std::move(of)),
      group_(*view.group),
      table_(view),
      copy_([this](auto& visit) { host::each_array(table_, group_, visit); }) {}

std::string AssignorRun::to_text(const std::vector<std::uint32_t>& partitions) const {
  std::vector<std::string> words;
  for (std::uint32_t topic = 0; topic < group_.topic_count; ++topic) {
    std::vector<std::uint32_t> numbers;
    for (const std::uint32_t partition : partitions) {
      if (partition >= group_.topic_first[topic] && partition < group_.topic_first[topic + 1]) {
        numbers.push_back(partition - group_.topic_first[topic]);
      }
    }
    if (!numbers.empty())
      words.push_back(share::to_text(testing::copy_of(group_.topic_names[topic]), numbers));
  }
  return joined(std::move(words));
}

std::string AssignorRun::assignable() const {
  std::vector<std::uint32_t> partitions;
  for (std::uint32_t i = 0; i < group_.topic_first[group_.topic_count]; ++i) {
    if (table_.assignable[i] != 0) partitions.push_back(i);
  }
  return to_text(partitions);
}

std::string AssignorRun::current(std::string_view member) const {
  for (std::uint32_t i = 0; i < group_.member_count; ++i) {
    if (testing::copy_of(group_.member_ids[i]) != member) continue;
    return to_text({table_.current.partitions + table_.current.first[i],
                    table_.current.partitions + table_.current.first[i + 1]});
  }
  return "nobody";
}

ShareRig::ShareRig(Door door, bool opened) : GroupFixture(testing::plugin_behind(door), "share") {
  set("group.share.assignment.interval.ms", "0");
  if (opened) open();
}

ShareRig::~ShareRig() = default;

void ShareRig::topic(std::string_view name, std::uint32_t partitions) {
  const muster_uuid id = metadata.put(std::string(name), {.partitions = partitions});
  names_[{std::begin(id.bytes), std::end(id.bytes)}] = name;
  take(on_metadata());
}

void ShareRig::collect() {
  for (const testing::Write& write : last.records()) {
    if (testing::type_of(write.key) != 15) continue;
    state_partitions_.clear();
    if (write.value) {
      state_partitions_ = to_text(protocol::decode_value<StateValue>(*write.value).value());
    }
  }
  for (const testing::Offload& task : last.offloads) {
    InputSink sink{&runs, task};
    muster_input_sink table_of{};
    table_of.struct_size = sizeof table_of;
    table_of.self = &sink;
    table_of.bytes = &InputSink::take_bytes;
    table_of.shares = &InputSink::take_view;
    if (task_input(task, &table_of) != MUSTER_OK) throw std::logic_error("no input");
  }
}

Answer ShareRig::parse(const testing::Buffer& body, std::int16_t version) const {
  const auto response = protocol::decode<Response>(body, version);
  if (!response) throw std::logic_error("an answer that cannot be read");
  Answer answer;
  answer.error = response->error_code;
  if (response->error_message) answer.message = std::string(*response->error_message);
  if (response->member_id) answer.member = *response->member_id;
  answer.epoch = response->member_epoch;
  answer.interval_ms = response->heartbeat_interval_ms;
  if (response->assignment) {
    std::vector<std::string> words;
    for (const auto& topic : response->assignment->topic_partitions) {
      words.push_back(to_text(names_.at(key_of(topic.topic_id.bytes)), topic.partitions));
    }
    answer.assignment = joined(std::move(words));
  }
  return answer;
}

testing::RequestSpec ShareRig::spec_of(const Beat& beat) {
  Request request;
  request.group_id = beat.group;
  request.member_id = beat.member;
  request.member_epoch = beat.epoch;
  request.rack_id = beat.rack;
  if (beat.topics) {
    request.subscribed_topic_names.emplace(beat.topics->begin(), beat.topics->end());
  }
  testing::RequestSpec spec;
  spec.api_key = Request::api_key;
  spec.version = 1;
  protocol::encode(request, spec.version, spec.body);
  spec.id = next_id_++;
  spec.client_id = beat.client_id;
  spec.client_host = beat.client_host;
  spec.key = beat.group;
  spec.owner = beat.owner;
  return spec;
}

Answer ShareRig::beat(const Beat& beat) {
  std::optional<Answer> answer = send(beat);
  if (!answer) {
    const auto answers = finish();
    if (answers.empty()) throw std::logic_error("the heartbeat got no answer");
    answer = answers.back();
  }
  const testing::Outcome of_heartbeat = last;
  pass(0);
  last = of_heartbeat;
  return *answer;
}

Answers ShareRig::finish() {
  const muster_share_assignor_view& view = oldest_run().view();
  const muster_partition_assignor_view& group = *view.group;
  testing::SharesAssigned assigned;
  assigned.members.resize(group.topic_first[group.topic_count]);
  const auto subscribes = [&](std::uint32_t member, std::uint32_t topic) {
    const std::uint32_t of = group.member_subscription[member];
    return std::find(group.subscription_topics + group.subscription_first[of],
                     group.subscription_topics + group.subscription_first[of + 1],
                     topic) != group.subscription_topics + group.subscription_first[of + 1];
  };
  std::uint32_t turn = 0;
  for (std::uint32_t topic = 0; topic < group.topic_count; ++topic) {
    for (auto p = group.topic_first[topic]; p < group.topic_first[topic + 1]; ++p) {
      for (std::uint32_t i = 0; view.assignable[p] != 0 && i < group.member_count; ++i) {
        const std::uint32_t member = turn++ % group.member_count;
        if (!subscribes(member, topic)) continue;
        assigned.members[p].insert(member);
        break;
      }
    }
  }
  testing::ShareResultBytes result(view, assigned);
  return end_run(MUSTER_OK, result.bytes());
}

std::string ShareRig::stored() const {
  std::string out;
  for (const testing::Write& write : last.records()) {
    if (!out.empty()) out += ' ';
    out += (write.value ? "" : "-") + std::to_string(testing::type_of(write.key).value_or(-1));
  }
  return out;
}

std::string ShareRig::state_partitions() const { return state_partitions_; }

std::int16_t ShareRig::remove_group(std::string_view group) {
  std::int16_t error = 0;
  take(on_remove(group, error));
  return error;
}

}  // namespace muster::share

template class muster::testing::GroupFixture<muster::share::Beat, muster::share::Answer,
                                             muster::share::AssignorRun>;
