#include "fake_broker.hpp"

#include <muster/protocol/codec.hpp>
#include <muster/protocol/messages/list_offsets_request.hpp>
#include <muster/protocol/messages/list_offsets_response.hpp>
#include <muster/protocol/messages/metadata_request.hpp>
#include <muster/protocol/messages/metadata_response.hpp>
#include <muster/protocol/record_batch.hpp>
#include <muster/sdk/metadata.hpp>

#include <algorithm>
#include <stdexcept>

namespace muster::share {
namespace {

using protocol::Buffer;
using protocol::FetchRequest;
using protocol::FetchResponse;
using protocol::ListOffsetsRequest;
using protocol::ListOffsetsResponse;

constexpr std::int16_t offset_out_of_range = 1;
constexpr std::int16_t unknown_topic_or_partition = 3;
constexpr std::int16_t unknown_topic_id = 100;

template <class Message>
Message decoded(const testing::Call& call) {
  auto message = protocol::decode<Message>(call.body, call.version);
  if (!message) throw std::logic_error("a call that cannot be read");
  return *message;
}

// The records of one partition as the broker reads them: whole batches, at least the first.
Buffer read(const FakeLog& log, std::int64_t offset, std::int64_t end, std::int32_t max_bytes,
            bool& any) {
  Buffer out;
  for (const FakeLog::Batch& batch : log.batches) {
    if (batch.last_offset < offset || batch.base_offset >= end) continue;
    const std::size_t size = out.size() + batch.bytes.size();
    if (size > static_cast<std::size_t>(std::max(max_bytes, 0)) && (any || !out.empty())) break;
    out.insert(out.end(), batch.bytes.begin(), batch.bytes.end());
  }
  any |= !out.empty();
  return out;
}

}  // namespace

std::int64_t FakeBroker::produce(std::string_view topic, std::int32_t partition,
                                 const Produced& what) {
  FakeLog& to = log(topic, partition);
  protocol::BatchBuilder builder(
      {.base_offset = to.end, .producer_id = what.producer, .transactional = what.producer >= 0});
  const Buffer value(10, 'x');
  for (int i = 0; i < what.records; ++i) {
    builder.add({.timestamp = what.timestamp, .key = {}, .value = value});
  }
  FakeLog::Batch batch{to.end, to.end + what.records - 1, what.timestamp, {}};
  builder.finish(batch.bytes);
  to.batches.push_back(std::move(batch));
  to.end += what.records;
  return to.end - what.records;
}

void FakeBroker::mark(std::string_view topic, std::int32_t partition, std::int64_t producer,
                      bool commit) {
  FakeLog& to = log(topic, partition);
  FakeLog::Batch batch{to.end, to.end, 1, {}};
  protocol::append_marker(
      batch.bytes, {.type = commit ? protocol::ControlType::commit : protocol::ControlType::abort,
                    .producer_id = producer,
                    .base_offset = to.end});
  to.batches.push_back(std::move(batch));
  ++to.end;
}

void FakeBroker::compact(std::string_view topic, std::int32_t partition, std::int64_t offset) {
  std::erase_if(log(topic, partition).batches, [&](const FakeLog::Batch& batch) {
    return batch.base_offset <= offset && offset <= batch.last_offset;
  });
}

std::string FakeBroker::name_of(const protocol::Uuid& id) const {
  const auto topic = sdk::Metadata(metadata_.view()).by_id(sdk::Uuid{id.bytes});
  return topic ? std::string(topic->name()) : std::string();
}

void FakeBroker::take(const testing::Call& call, std::int64_t now_ms) {
  client_ids.push_back(call.client_id);
  std::int64_t due = now_ms;
  if (call.api_key == FetchRequest::api_key) {
    ++fetches;
    due += std::min(decoded<FetchRequest>(call).max_wait_ms, longest_poll_ms);
  }
  pending.push_back({call, due});
}

std::optional<std::int64_t> FakeBroker::next_due_ms() const {
  if (is_paused) return std::nullopt;
  std::optional<std::int64_t> next;
  for (const Pending& one : pending) {
    if (!next || one.due_ms < *next) next = one.due_ms;
  }
  return next;
}

std::optional<Buffer> FakeBroker::fetch(const Pending& waiting, std::int64_t now_ms) {
  const auto request = decoded<FetchRequest>(waiting.call);
  FetchResponse response;
  if (throttle_ms.contains(waiting.call.client_id)) {
    response.throttle_time_ms = throttle_ms.at(waiting.call.client_id);
  }
  const bool is_throttled = response.throttle_time_ms > 0;
  std::deque<Buffer> records;
  std::size_t bytes = 0;
  bool failed = false;
  bool any = false;
  for (const auto& topic : request.topics) {
    auto& answered = response.responses.emplace_back();
    answered.topic_id = topic.topic_id;
    const std::string name = name_of(topic.topic_id);
    for (const auto& asked : topic.partitions) {
      auto& out = answered.partitions.emplace_back();
      out.partition_index = asked.partition;
      if (name.empty()) {
        out.error_code = unknown_topic_id;
      } else if (!is_throttled) {
        const FakeLog& from = log(name, asked.partition);
        out.error_code = from.error;
        const bool lost = asked.fetch_offset < from.start || asked.fetch_offset > from.end;
        if (from.error == 0 && lost) out.error_code = offset_out_of_range;
        if (request.isolation_level == 1) out.aborted_transactions = from.aborted;
        if (out.error_code == 0) {
          const std::int32_t room = std::min(asked.partition_max_bytes,
                                             request.max_bytes - static_cast<std::int32_t>(bytes));
          const std::int64_t end = request.isolation_level == 1 ? from.open_from : INT64_MAX;
          records.push_back(read(from, asked.fetch_offset, end, room, any));
          out.records = records.back();
          out.log_start_offset = from.start;
          bytes += records.back().size();
        }
      }
      failed |= out.error_code != 0;
    }
  }
  const bool enough = static_cast<std::int64_t>(bytes) >= request.min_bytes;
  if (!enough && !failed && !is_throttled && waiting.due_ms > now_ms) return std::nullopt;
  fetched_bytes = bytes;
  Buffer body;
  protocol::encode(response, waiting.call.version, body);
  return body;
}

Buffer FakeBroker::list_offsets(const testing::Call& call) {
  const auto request = decoded<ListOffsetsRequest>(call);
  ListOffsetsResponse response;
  for (const auto& topic : request.topics) {
    auto& answered = response.topics.emplace_back();
    answered.name = topic.name;
    for (const auto& asked : topic.partitions) {
      auto& out = answered.partitions.emplace_back();
      out.partition_index = asked.partition_index;
      const auto found = logs_.find({std::string(topic.name), asked.partition_index});
      if (found == logs_.end()) {
        out.error_code = unknown_topic_or_partition;
        continue;
      }
      const FakeLog& from = found->second;
      out.error_code = from.offsets_error;
      if (asked.timestamp == -1) out.offset = from.end;
      if (asked.timestamp == -2) out.offset = from.start;
      if (asked.timestamp < 0) continue;
      const auto batch = std::ranges::find_if(from.batches, [&](const FakeLog::Batch& one) {
        return one.timestamp >= asked.timestamp;
      });
      if (batch != from.batches.end()) out.offset = batch->base_offset;
    }
  }
  Buffer body;
  protocol::encode(response, call.version, body);
  return body;
}

Buffer FakeBroker::describe_topics(const testing::Call& call) {
  const auto request = decoded<protocol::MetadataRequest>(call);
  protocol::MetadataResponse response;
  for (const auto& asked : request.topics.value()) {
    auto& topic = response.topics.emplace_back();
    topic.topic_id = asked.topic_id;
    if (name_of(asked.topic_id).empty()) topic.error_code = missing_topic_error;
  }
  Buffer body;
  protocol::encode(response, call.version, body);
  return body;
}

std::optional<std::pair<std::uint64_t, Buffer>> FakeBroker::answer(std::int64_t now_ms) {
  if (is_paused) return std::nullopt;
  for (auto at = pending.begin(); at != pending.end(); ++at) {
    std::optional<Buffer> body = letters.answer(at->call);
    if (at->call.api_key == FetchRequest::api_key) body = fetch(*at, now_ms);
    if (at->call.api_key == ListOffsetsRequest::api_key) body = list_offsets(at->call);
    if (at->call.api_key == protocol::MetadataRequest::api_key) body = describe_topics(at->call);
    if (!body) continue;
    const std::uint64_t token = at->call.token;
    pending.erase(at);
    return std::pair{token, *std::move(body)};
  }
  return std::nullopt;
}

std::string FakeBroker::reading() const {
  std::string out;
  for (const Pending& one : pending) {
    if (one.call.api_key != FetchRequest::api_key) continue;
    for (const auto& topic : decoded<FetchRequest>(one.call).topics) {
      for (const auto& asked : topic.partitions) {
        if (!out.empty()) out += ' ';
        out += name_of(topic.topic_id) + ':' + std::to_string(asked.partition) + '@' +
               std::to_string(asked.fetch_offset);
      }
    }
  }
  return out;
}

}  // namespace muster::share
