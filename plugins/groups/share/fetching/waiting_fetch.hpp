// A fetch whose answer is still open, and the calls that are made for it. Notes: owned by the
// shard's delivery, written by replay. Values, any thread.
#pragma once

#include <muster/protocol/errors.hpp>

#include <cstdint>
#include <string>
#include <tuple>
#include <vector>

#include "sessions/session.hpp"
#include "topic_partition.hpp"

namespace muster::share {

// What one partition is answered besides its records.
struct PartitionResult {
  TopicPartition id;
  protocol::Error error = protocol::Error::none;

  static auto fields(auto& self) { return std::tie(self.id, self.error); }
  friend bool operator==(const PartitionResult&, const PartitionResult&) = default;
};

// How much a request takes at most, and how little it waits for.
struct FetchLimits {
  std::int64_t deadline_ms = 0;  // since 1970
  std::int32_t min_bytes = 0;
  std::int32_t max_bytes = 0;
  std::int32_t max_records = 0;
  std::int32_t batch_size = 0;
  bool exact = false;  // never a record more than max_records

  static auto fields(auto& self) {
    return std::tie(self.deadline_ms, self.min_bytes, self.max_bytes, self.max_records,
                    self.batch_size, self.exact);
  }
  friend bool operator==(const FetchLimits&, const FetchLimits&) = default;
};

struct WaitingFetch {
  SessionId session;
  std::uint64_t connection = 0;
  std::int16_t version = 0;
  std::int32_t session_epoch = 0;  // that the request carried
  bool is_refused = false;         // no session was free: it only waits to hear so
  std::int64_t since_ms = 0;
  FetchLimits limits;
  std::vector<TopicPartition> partitions;  // in the order in which they are served
  std::vector<PartitionResult> failed;     // of these, or beside them
  std::vector<PartitionResult> acknowledged;
  std::string client_id{};
  std::int32_t throttle_ms = 0;  // that the upstream has imposed on its reads
  std::string principal{};       // with `client_host`, whose rights are checked again at delivery
  std::string client_host{};

  static auto fields(auto& self) {
    return std::tie(self.session, self.connection, self.version, self.session_epoch,
                    self.is_refused, self.since_ms, self.limits, self.partitions, self.failed,
                    self.acknowledged, self.client_id, self.throttle_ms, self.principal,
                    self.client_host);
  }
  friend bool operator==(const WaitingFetch&, const WaitingFetch&) = default;
};

enum class CallKind : std::int8_t {
  records = 1,       // Fetch
  start_offset = 2,  // ListOffsets: where delivery begins
  log_start = 3,     // ListOffsets: the log has lost what was to be read
  ahead = 4,         // Fetch, for ordered partitions
};

struct PartitionRead {
  TopicPartition id;
  std::int64_t offset = 0;  // that is asked for; of a Fetch only

  static auto fields(auto& self) { return std::tie(self.id, self.offset); }
  friend bool operator==(const PartitionRead&, const PartitionRead&) = default;
};

// While it is under way its partitions are read by nobody else. Only `log_start` lets the reads of
// an ordered partition go on.
struct DeliveryCall {
  CallKind kind = CallKind::records;
  std::uint64_t fetch = 0;  // the request it reads for; 0: for none
  std::vector<PartitionRead> reads;
  std::int64_t since_ms = 0;

  static auto fields(auto& self) {
    return std::tie(self.kind, self.fetch, self.reads, self.since_ms);
  }
  friend bool operator==(const DeliveryCall&, const DeliveryCall&) = default;
};

}  // namespace muster::share
