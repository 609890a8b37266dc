#include "share_rig.hpp"

#include <muster/protocol/codec.hpp>
#include <muster/protocol/messages/share_acknowledge_request.hpp>
#include <muster/protocol/messages/share_acknowledge_response.hpp>
#include <muster/protocol/messages/share_fetch_request.hpp>
#include <muster/protocol/messages/share_fetch_response.hpp>
#include <muster/protocol/record_batch.hpp>
#include <muster/sdk/metadata.hpp>

#include <algorithm>
#include <stdexcept>

#include "state/state_records.hpp"

namespace muster::share {
namespace {

using protocol::Buffer;
using protocol::ShareAcknowledgeRequest;
using protocol::ShareAcknowledgeResponse;
using protocol::ShareFetchRequest;
using protocol::ShareFetchResponse;

struct Name {
  std::string topic;
  std::int32_t partition;
};

Name parse_name(std::string_view text) {
  const std::size_t colon = text.find(':');
  return {std::string(text.substr(0, colon)), std::stoi(std::string(text.substr(colon + 1)))};
}

struct Ack {
  Name of;
  std::int64_t first = 0;
  std::int64_t last = 0;
  std::vector<std::int8_t> types;
};

// "a:0 0-9 1,2"
Ack parse_ack(const std::string& text) {
  Ack ack;
  const std::size_t blank = text.find(' ');
  const std::size_t second = text.find(' ', blank + 1);
  ack.of = parse_name(std::string_view(text).substr(0, blank));
  const std::string offsets = text.substr(blank + 1, second - blank - 1);
  const std::size_t dash = offsets.find('-', 1);
  ack.first = std::stoll(offsets);
  ack.last = std::stoll(offsets.substr(dash + 1));
  if (second == std::string::npos) return ack;
  std::string types = text.substr(second + 1);
  for (std::size_t at = 0; at < types.size();) {
    const std::size_t comma = std::min(types.find(',', at), types.size());
    ack.types.push_back(static_cast<std::int8_t>(std::stoi(types.substr(at, comma - at))));
    at = comma + 1;
  }
  return ack;
}

// The request's entry of a partition, made if need be.
template <class Topics>
auto& partition_of(Topics& topics, const protocol::Uuid& id, std::int32_t partition) {
  auto topic = std::ranges::find_if(topics, [&](const auto& one) { return one.topic_id == id; });
  if (topic == topics.end()) {
    topics.emplace_back().topic_id = id;
    topic = std::prev(topics.end());
  }
  auto found = std::ranges::find_if(
      topic->partitions, [&](const auto& one) { return one.partition_index == partition; });
  if (found != topic->partitions.end()) return *found;
  topic->partitions.emplace_back().partition_index = partition;
  return topic->partitions.back();
}

void append(std::string& out, const std::string& text) {
  if (!out.empty()) out += "; ";
  out += text;
}

}  // namespace

ShareRig::ShareRig(Door door, bool opened) : ProtocolRig(testing::plugin_behind(door), "share") {
  if (opened) open();
}

ShareRig::~ShareRig() = default;

void ShareRig::set(const std::string& option, const std::string& value, const std::string& group) {
  options.set(option, value, group);
}

protocol::Uuid ShareRig::id_of(std::string_view topic) const {
  auto& known = const_cast<testing::FakeMetadata&>(metadata);
  const auto found = sdk::Metadata(known.view()).by_name(topic);
  protocol::Uuid none;
  none.bytes.fill(9);
  return found ? protocol::Uuid{found->id().bytes} : none;
}

std::string ShareRig::name_of(const protocol::Uuid& id) const {
  auto& known = const_cast<testing::FakeMetadata&>(metadata);
  const auto found = sdk::Metadata(known.view()).by_id(sdk::Uuid{id.bytes});
  return found ? std::string(found->name()) : "?";
}

testing::RequestSpec ShareRig::spec(std::int16_t api_key, std::int16_t version,
                                    const std::string& group, std::uint64_t connection) {
  testing::RequestSpec spec;
  spec.api_key = api_key;
  spec.version = version;
  spec.id = next_id_++;
  spec.key = group;
  spec.connection = connection;
  spec.owner = owner_of(group) == "share" ? "" : owner_of(group);
  return spec;
}

testing::RequestSpec ShareRig::spec_of(const Fetching& what) {
  ShareFetchRequest request;
  request.group_id = what.group;
  request.member_id = what.member;
  request.share_session_epoch = what.epoch;
  request.max_wait_ms = what.max_wait_ms;
  request.min_bytes = what.min_bytes;
  request.max_bytes = what.max_bytes;
  request.max_records = what.max_records;
  request.batch_size = what.batch_size;
  request.share_acquire_mode = what.mode;
  request.is_renew_ack = what.renew;
  for (const std::string& one : what.add) {
    const Name name = parse_name(one);
    partition_of(request.topics, id_of(name.topic), name.partition);
  }
  for (const std::string& one : what.acks) {
    Ack ack = parse_ack(one);
    partition_of(request.topics, id_of(ack.of.topic), ack.of.partition)
        .acknowledgement_batches.push_back({ack.first, ack.last, ack.types});
  }
  for (const std::string& one : what.forget) {
    const Name name = parse_name(one);
    request.forgotten_topics_data.push_back({id_of(name.topic), {name.partition}});
  }
  testing::RequestSpec out =
      spec(ShareFetchRequest::api_key, what.version, what.group, what.connection);
  out.node = what.node;
  protocol::encode(request, what.version, out.body);
  return out;
}

testing::RequestSpec ShareRig::spec_of(const Acknowledging& what) {
  ShareAcknowledgeRequest request;
  request.group_id = what.group;
  request.member_id = what.member;
  request.share_session_epoch = what.epoch;
  request.is_renew_ack = what.renew;
  for (const std::string& one : what.acks) {
    Ack ack = parse_ack(one);
    partition_of(request.topics, id_of(ack.of.topic), ack.of.partition)
        .acknowledgement_batches.push_back({ack.first, ack.last, ack.types});
  }
  testing::RequestSpec out =
      spec(ShareAcknowledgeRequest::api_key, what.version, what.group, what.connection);
  out.node = what.node;
  protocol::encode(request, what.version, out.body);
  return out;
}

void ShareRig::initialize(const std::string& group, const std::string& name, std::int32_t partition,
                          std::int64_t start_offset) {
  const TopicPartition at{id_of(name), partition};
  StateHeader state;
  state.start_offset = start_offset;
  state.create_timestamp_ms = ++host.now_ms;
  testing::Buffer key;
  testing::Buffer value;
  append_key(SnapshotKey{group, at}, key);
  append_snapshot(state, {}, value);
  shard.keep(key, value);
  if (replay(false, key, value) != MUSTER_OK) throw std::logic_error("no state was initialised");
}

void ShareRig::topic(const std::string& name, std::uint32_t partitions, std::int64_t start_offset) {
  metadata.put(name, {.partitions = partitions});
  take(on_metadata());
  for (std::int32_t i = 0; i < static_cast<std::int32_t>(partitions); ++i) {
    broker.log(name, i);
    initialize("g", name, i, start_offset);
  }
}

void ShareRig::remove_topic(const std::string& name) {
  metadata.remove(name);
  take(on_metadata());
  serve();
}

void ShareRig::produce(const std::string& partition, int batches, int records_each) {
  const Name name = parse_name(partition);
  for (int i = 0; i < batches; ++i) {
    broker.produce(name.topic, name.partition, {.records = records_each});
  }
  serve();
}

void ShareRig::take(testing::Outcome outcome) {
  last = std::move(outcome);
  if (last.code != MUSTER_OK) throw std::logic_error("a slot failed: " + last.error);
  for (const testing::Call& call : last.calls) broker.take(call, host.now_ms);
  for (const testing::Park& park : last.parks) {
    parked[park.token] = park.deadline_ms == 0 ? 0 : host.now_ms + park.deadline_ms;
  }
  for (const testing::Completion& done : last.completions) {
    if (parked.erase(done.token) == 0) throw std::logic_error("nobody waited");
    answers_[done.token] = read(asked_.at(done.token), done.body);
    if (on_completion) on_completion(done);
  }
  for (const testing::Offload& task : last.offloads) {
    if (task.kind.starts_with("work/")) run_work(task);
  }
}

void ShareRig::run_work(const testing::Offload& task) {
  testing::Buffer input;
  muster_input_sink sink{};
  sink.struct_size = sizeof sink;
  sink.self = &input;
  sink.bytes = [](void* to, muster_bytes bytes) {
    static_cast<testing::Buffer*>(to)->assign(bytes.data, bytes.data + bytes.size);
  };
  testing::ByteCollector out;
  testing::ErrorText error;
  if (task_input(task, &sink) != MUSTER_OK ||
      table()->work(self(), testing::to_str(task.kind), testing::to_bytes(input), out.table(),
                    error.table()) != MUSTER_OK) {
    throw std::logic_error("an offload failed: " + error.text);
  }
  worked.emplace_back(task, std::move(out.bytes));
}

void ShareRig::reply(std::uint64_t token, std::int16_t error,
                     const std::optional<testing::Buffer>& body) {
  // What is retained may be read until it is let go: here it is gone with the slot, as the rig's
  // decision copies what it is given.
  muster_bytes part{};
  if (body) part = testing::to_bytes(*body);
  muster_reply table{};
  table.struct_size = sizeof table;
  table.kafka_error = error;
  table.parts = &part;
  table.part_count = body ? 1 : 0;
  table.self = this;
  table.retain = [](void* self) -> void* {
    ++static_cast<ShareRig*>(self)->retained;
    return self;
  };
  table.release = [](void* owner) { --static_cast<ShareRig*>(owner)->retained; };
  take(on_reply(token, table));
}

void ShareRig::serve() {
  for (;;) {
    for (testing::Outcome& outcome : advance(0)) take(std::move(outcome));
    if (!are_workers_paused && !worked.empty()) {
      for (const auto& [task, result] : std::exchange(worked, {})) {
        take(on_task(task, MUSTER_OK, testing::to_bytes(result)));
      }
      continue;
    }
    const auto answered = broker.answer(host.now_ms);
    if (!answered) return;
    reply(answered->first, 0, answered->second);
  }
}

void ShareRig::lose_call(std::int16_t kafka_error) {
  const std::uint64_t token = broker.pending.front().call.token;
  broker.pending.pop_front();
  reply(token, kafka_error, std::nullopt);
  serve();
}

std::optional<std::int64_t> ShareRig::next_due_ms() const {
  std::optional<std::int64_t> next = broker.next_due_ms();
  const auto sooner = [&](std::int64_t at) {
    if (!next || at < *next) next = at;
  };
  for (const auto& [key, at] : timers) sooner(at);
  for (const auto& [token, at] : parked) {
    if (at != 0) sooner(at);
  }
  return next;
}

void ShareRig::pass(std::int64_t ms) {
  const std::int64_t until = host.now_ms + ms;
  serve();
  for (;;) {
    const auto next = next_due_ms();
    if (!next || *next > until) break;
    host.now_ms = std::max(host.now_ms, *next);
    serve();
    for (;;) {
      const auto due = std::ranges::find_if(
          parked, [&](const auto& one) { return one.second != 0 && one.second <= host.now_ms; });
      if (due == parked.end()) break;
      const std::uint64_t token = due->first;
      take(on_expired(token));
      const auto still = parked.find(token);
      if (still != parked.end() && (still->second == 0 || still->second <= host.now_ms)) {
        throw std::logic_error("the host would refuse what was neither completed nor parked anew");
      }
      serve();
    }
  }
  host.now_ms = until;
}

void ShareRig::disconnect(std::uint64_t connection) {
  take(on_disconnect(connection));
  serve();
}

std::string ShareRig::read(const Asked& asked, const testing::Buffer& body) {
  if (asked.api_key == ShareFetchRequest::api_key) return read_fetch(asked, body);
  if (asked.api_key == ShareAcknowledgeRequest::api_key) return read_acknowledge(asked, body);
  return "answered";
}

std::string ShareRig::read_fetch(const Asked& asked, const testing::Buffer& body) {
  const auto response = protocol::decode<ShareFetchResponse>(body, asked.version);
  if (!response) throw std::logic_error("an answer that cannot be read");
  lock_timeout_ms_ = response->acquisition_lock_timeout_ms;
  throttle_ms_ = response->throttle_time_ms;
  records_.clear();
  if (response->error_code != 0) {
    if (!response->responses.empty()) throw std::logic_error("an error and partitions");
    return "error " + std::to_string(response->error_code);
  }
  std::string out;
  for (const auto& topic : response->responses) {
    for (const auto& one : topic.partitions) {
      std::string text = name_of(topic.topic_id) + ':' + std::to_string(one.partition_index);
      const std::string name = text;
      if (one.error_code != 0) text += " error " + std::to_string(one.error_code);
      if (one.acknowledge_error_code != 0) {
        text += " ack " + std::to_string(one.acknowledge_error_code);
      }
      for (const auto& acquired : one.acquired_records) {
        text += ' ' + std::to_string(acquired.first_offset) + '-' +
                std::to_string(acquired.last_offset) + 'x' +
                std::to_string(acquired.delivery_count);
      }
      append(out, text);
      std::optional<std::pair<std::int64_t, std::int64_t>> range;
      for (const auto& batch : protocol::Batches(one.records)) {
        if (!range) range.emplace(batch.base_offset(), 0);
        range->second = batch.last_offset();
      }
      if (!range) continue;
      append(records_,
             name + ' ' + std::to_string(range->first) + '-' + std::to_string(range->second));
    }
  }
  return out;
}

std::string ShareRig::read_acknowledge(const Asked& asked, const testing::Buffer& body) {
  const auto response = protocol::decode<ShareAcknowledgeResponse>(body, asked.version);
  if (!response) throw std::logic_error("an answer that cannot be read");
  lock_timeout_ms_ = response->acquisition_lock_timeout_ms;
  if (response->error_code != 0) return "error " + std::to_string(response->error_code);
  std::string out;
  for (const auto& topic : response->responses) {
    for (const auto& one : topic.partitions) {
      append(out, name_of(topic.topic_id) + ':' + std::to_string(one.partition_index) + ' ' +
                      std::to_string(one.error_code));
    }
  }
  return out;
}

std::string ShareRig::decide_and_read(const testing::RequestSpec& spec) {
  newest_ = spec.id;
  asked_[spec.id] = {spec.api_key, spec.version};
  take(decide(spec));
  if (last.response) {
    const std::string text = read(asked_.at(spec.id), *last.response);
    serve();
    return text;
  }
  if (!parked.contains(spec.id) && !answers_.contains(spec.id)) {
    throw std::logic_error("a request must be answered or parked");
  }
  serve();
  return answer(spec.id);
}

std::string ShareRig::answer(std::uint64_t token) {
  const auto found = answers_.find(token);
  return found == answers_.end() ? "waits" : found->second;
}

std::string ShareRig::fetch(const Fetching& what) { return decide_and_read(spec_of(what)); }
std::string ShareRig::acknowledge(const Acknowledging& what) {
  return decide_and_read(spec_of(what));
}

}  // namespace muster::share
