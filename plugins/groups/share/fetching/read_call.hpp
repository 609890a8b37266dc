// A Fetch through the host, in its name: what is asked and what comes back. Records stay where they
// are; what is not whole counts as not there. [shard]
#pragma once

#include <muster/protocol/errors.hpp>
#include <muster/protocol/messages/fetch_request.hpp>
#include <muster/protocol/messages/fetch_response.hpp>
#include <muster/sdk/group_protocol.hpp>

#include <cstdint>
#include <map>
#include <memory>
#include <span>
#include <vector>

#include "fetching/waiting_fetch.hpp"

namespace muster::share {

// The first version that names topics by their ids.
inline constexpr std::int16_t fetch_version = 13;
// Less than the host gives a call. A fetch that may wait longer reads again.
inline constexpr std::int64_t longest_read_ms = 25'000;
// At an upstream node's port a failure is reported after this pause, because share clients fetch
// again without one.
inline constexpr std::int64_t retry_pause_ms = 250;
// A read of the upstream that returns nothing sooner than this has not waited for records.
inline constexpr std::int64_t shortest_poll_ms = 100;

struct ReadLimits {
  std::int32_t max_wait_ms = 0;
  std::int32_t min_bytes = 0;
  std::int32_t max_bytes = 0;
  bool read_committed = false;
  std::int32_t useful_bytes = INT32_MAX;  // of all partitions together: no more is read
};

// How much of the logs is worth reading for one fetch. Clients allow 50 MB and take 500 records;
// what is read beyond those is copied in vain. record_bytes: as seen lately; 0: none was seen.
std::int32_t useful_bytes(const FetchLimits& limits, std::int32_t record_bytes);

// As Kafka each partition gets its share of the bytes, the first one what is left over; where there
// are fewer bytes than partitions, the last ones get none.
protocol::Buffer fetch_body(std::span<const PartitionRead> reads, const ReadLimits& limits);

// One partition's part of the answer. Views into the reply.
struct ReadResult {
  protocol::Error error = protocol::Error::none;
  protocol::Bytes records;
  std::vector<protocol::FetchResponse::AbortedTransaction> aborted;
  std::int64_t log_start = -1;
};

class FetchReply {
 public:
  // A call without an answer, or with one that cannot be read, failed for all its partitions.
  explicit FetchReply(const sdk::Reply& reply);

  // What was not answered failed.
  [[nodiscard]] const ReadResult& of(const TopicPartition& id) const;
  // A read that the upstream throttles has no records, and no error either.
  [[nodiscard]] std::int32_t throttle_ms() const { return throttle_ms_; }
  // Where records lie beside the reply: whoever keeps them keeps this too. NULL: nowhere.
  [[nodiscard]] const std::shared_ptr<const protocol::Buffer>& memory() const { return joined_; }

 private:
  std::shared_ptr<const protocol::Buffer> joined_;
  ReadResult failed_;
  std::int32_t throttle_ms_ = 0;
  std::map<TopicPartition, ReadResult> results_;
};

}  // namespace muster::share
