// The body of a ShareFetch answer. Batches of records are not copied into it: they go out of the
// reply that brought them. [shard]
#pragma once

#include <muster/protocol/errors.hpp>
#include <muster/protocol/messages/share_fetch_response.hpp>
#include <muster/sdk/group_protocol.hpp>

#include <cstdint>
#include <memory>
#include <optional>
#include <vector>

#include "topic_partition.hpp"

namespace muster::share {

using ShareFetchResponse = protocol::ShareFetchResponse;

struct PartitionAnswer {
  TopicPartition id;
  protocol::Error error = protocol::Error::none;
  protocol::Error acknowledge_error = protocol::Error::none;
  protocol::Bytes records = {};
  std::vector<ShareFetchResponse::AcquiredRecords> acquired = {};
};

struct FetchAnswer {
  std::int16_t version = 0;
  protocol::Error error = protocol::Error::none;  // of the whole request: nothing else is said
  std::int32_t lock_duration_ms = 0;
  std::vector<PartitionAnswer> partitions = {};
  std::int32_t throttle_ms = 0;
};

// Framing and records as they alternate. Pieces point into itself and into the records' memory.
struct FetchBody {
  protocol::Buffer framing;
  std::vector<muster_bytes> pieces;
};

std::unique_ptr<FetchBody> to_body(const FetchAnswer& answer);

// The body that says no.
protocol::Buffer refuse_fetch(std::int16_t version, protocol::Error error);

// Nothing in it comes from a reply. Without a token: of the request that is being decided.
void send(const FetchAnswer& answer, std::optional<std::uint64_t> token, sdk::Decision& decision);
// Whose memory the records in an answer are; NULL: the reply's alone.
struct RecordsOwner {
  const sdk::Reply& reply;
  std::shared_ptr<const protocol::Buffer> memory;
};
void send(const FetchAnswer& answer, std::uint64_t token, const RecordsOwner& owner,
          sdk::Decision& decision);

// The records lie in `memory`.
void send(const FetchAnswer& answer, std::uint64_t token, std::vector<protocol::Buffer> memory,
          sdk::Decision& decision);

}  // namespace muster::share
