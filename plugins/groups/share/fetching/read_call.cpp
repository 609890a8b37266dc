#include "fetching/read_call.hpp"

#include <muster/protocol/codec.hpp>

#include <algorithm>
#include <utility>

namespace muster::share {
namespace {

using protocol::Error;
using protocol::FetchRequest;
using protocol::FetchResponse;

class MaxBytes {
 public:
  MaxBytes(std::int32_t all, std::size_t partitions)
      : all_(static_cast<std::uint32_t>(std::max(all, 0))), partitions_(partitions) {}

  [[nodiscard]] std::int32_t of(std::size_t place) const {
    const std::size_t each = all_ / partitions_;
    if (each == 0) return place < all_ ? 1 : 0;
    return static_cast<std::int32_t>(place == 0 ? each + all_ % partitions_ : each);
  }

 private:
  std::size_t all_;
  std::size_t partitions_;
};

// An upstream before Kafka 4.0 may still hold message sets, which have no batch headers.
bool has_legacy_format(protocol::Bytes records) {
  constexpr std::size_t magic_position = 16;
  return records.size() > magic_position && records[magic_position] < 2;
}

}  // namespace

std::int32_t useful_bytes(const FetchLimits& limits, std::int32_t record_bytes) {
  constexpr std::int64_t guessed_record_bytes = 2048;
  // Brokers leave out a batch that does not fit: room for a usual one, and for a large one where
  // going without it would mean waiting for bytes that are there.
  const std::int64_t last_batch = limits.min_bytes > 1 ? 2 << 20 : 32 << 10;
  const std::int64_t records =
      limits.max_records * (record_bytes > 0 ? record_bytes : guessed_record_bytes);
  const std::int64_t wanted = std::max<std::int64_t>(records + records / 4, limits.min_bytes);
  return static_cast<std::int32_t>(std::min<std::int64_t>(wanted + last_batch, limits.max_bytes));
}

protocol::Buffer fetch_body(std::span<const PartitionRead> reads, const ReadLimits& limits) {
  FetchRequest request;
  request.max_wait_ms = limits.max_wait_ms;
  request.min_bytes = limits.min_bytes;
  request.max_bytes = std::min(limits.max_bytes, limits.useful_bytes);
  request.isolation_level = limits.read_committed ? 1 : 0;
  const MaxBytes max_bytes(limits.max_bytes, reads.size());
  for (std::size_t i = 0; i < reads.size(); ++i) {
    const TopicPartition& id = reads[i].id;
    if (request.topics.empty() || request.topics.back().topic_id != id.topic_id) {
      request.topics.emplace_back().topic_id = id.topic_id;
    }
    auto& partition = request.topics.back().partitions.emplace_back();
    partition.partition = id.partition;
    partition.fetch_offset = reads[i].offset;
    partition.partition_max_bytes = max_bytes.of(i);
  }
  return encode_message(request, fetch_version);
}

FetchReply::FetchReply(const sdk::Reply& reply) {
  failed_.error = Error::kafka_storage_error;
  const sdk::Parts parts = reply.parts();
  if (reply.kafka_error() != 0 || parts.empty()) return;
  protocol::Bytes body(parts[0]);
  if (parts.size() > 1) {
    auto joined = std::make_shared<protocol::Buffer>();
    for (const sdk::Bytes part : parts) joined->insert(joined->end(), part.begin(), part.end());
    body = *joined;
    joined_ = std::move(joined);
  }
  auto response = protocol::decode<FetchResponse>(body, fetch_version);
  if (!response) return;
  throttle_ms_ = std::max(response->throttle_time_ms, 0);
  if (response->error_code != 0) failed_.error = static_cast<Error>(response->error_code);
  for (auto& topic : response->responses) {
    for (auto& partition : topic.partitions) {
      ReadResult& result = results_[{topic.topic_id, partition.partition_index}];
      result.error = static_cast<Error>(partition.error_code);
      result.log_start = partition.log_start_offset;
      if (partition.records) result.records = *partition.records;
      if (has_legacy_format(result.records)) result = {Error::corrupt_message, {}, {}};
      if (partition.aborted_transactions) {
        result.aborted = *std::move(partition.aborted_transactions);
      }
    }
  }
}

const ReadResult& FetchReply::of(const TopicPartition& id) const {
  const auto found = results_.find(id);
  return found == results_.end() ? failed_ : found->second;
}

}  // namespace muster::share
