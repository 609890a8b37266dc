// What a shard's log needs from its Kafka partition. The store implements it over its connections,
// and tests implement it in memory.
#pragma once

#include <chrono>
#include <cstdint>
#include <expected>
#include <functional>
#include <memory>
#include <string>

#include <muster/protocol/types.hpp>

namespace muster::kafka_store {

struct PartitionError {
  enum class Kind : std::uint8_t {
    retriable,     // no response, no leader, too few replicas; an append may still take effect
    out_of_range,  // OFFSET_OUT_OF_RANGE
    refused,       // the same request would fail again: not authorized, too large, another topic id
  };
  Kind kind = Kind::retriable;
  std::string message{};
};

// The topic that a partition is part of.
struct Origin {
  protocol::Uuid topic{};
  // An earlier topic of its name had the state, so a log without a write is damaged, not empty.
  bool is_replacement = false;
};

// All calls and callbacks run on one thread. A callback runs at most once, and never inside the
// call that received it. Each call is one attempt at the partition's leader, with a timeout of a
// few seconds; the log pauses and retries.
class Partition {
 public:
  using Clock = std::chrono::steady_clock;
  template <class Value>
  using Done = std::move_only_function<void(std::expected<Value, PartitionError>)>;
  enum class Edge : std::uint8_t { start, end };

  virtual ~Partition() = default;

  // Produce with acks=all. `batch` is one complete record batch. The result is its base offset.
  virtual void append(std::shared_ptr<const protocol::Buffer> batch, Done<std::int64_t> done) = 0;
  // Fetch with READ_UNCOMMITTED and a limit of about 1 MiB, which Kafka exceeds for a larger first
  // batch. The result is the response's `records`, borrowed until `done` returns. It may be empty.
  virtual void fetch(std::int64_t offset, Done<protocol::Bytes> done) = 0;
  // ListOffsets with READ_UNCOMMITTED, for the earliest or the latest offset.
  virtual void list_offset(Edge edge, Done<std::int64_t> done) = 0;
  // DeleteRecords for everything below `offset`.
  virtual void delete_records(std::int64_t offset, Done<void> done) = 0;

  // The largest record batch that `append` takes now, at most max_record_batch_bytes.
  [[nodiscard]] virtual std::uint64_t max_write_bytes() const = 0;
  [[nodiscard]] virtual Origin origin() const = 0;
  [[nodiscard]] virtual Clock::time_point now() const = 0;
  virtual void after(std::chrono::milliseconds delay, std::move_only_function<void()> task) = 0;
};

}  // namespace muster::kafka_store
