// What a function that decides may look at: services, options, the shard's clock and directory, and
// the offsets, none of it writable. [shard]
#pragma once

#include <cstdint>
#include <string_view>

#include <muster/protocol/errors.hpp>
#include <muster/protocol/types.hpp>
#include <muster/sdk/decision.hpp>
#include <muster/sdk/host.hpp>
#include <muster/sdk/request.hpp>
#include <muster/sdk/shard.hpp>

#include "checks.hpp"
#include "committed_offsets.hpp"
#include "offsets_protocol.hpp"
#include "records.hpp"
#include "steering_notices.hpp"
#include "transactions/state_records.hpp"

namespace muster::offsets {

struct ShardView {
  const OffsetsProtocol& protocol;
  const sdk::ShardHost& shard;
  const CommittedOffsets& offsets;
  SteeringNotices& notices;

  [[nodiscard]] Caller caller(const sdk::Request& request) const {
    return {protocol.host,
            shard,
            {request.principal(), request.client_host()},
            request.api_key(),
            request.version()};
  }
};

// Removes a pending offset and returns the bytes emitted. A group that consists of nothing else
// stays known, as an empty group.
inline std::size_t discard_pending(const ShardView& view, const PendingKey& key,
                                   sdk::Decision& out) {
  if (view.offsets.find_group(key.group) == nullptr && !view.shard.find_group(key.group)) {
    note_emptied(key.group, true, out);
  }
  return emit_pending(key, nullptr, out);
}

// One function an API; each answers. `message` is theirs to take apart.
void commit_offsets(const ShardView& view, const sdk::Request& request,
                    protocol::OffsetCommitRequest& message, sdk::Decision& out);
void fetch_offsets(const ShardView& view, const sdk::Request& request,
                   protocol::OffsetFetchRequest& message, sdk::Decision& out);
void delete_offsets(const ShardView& view, const sdk::Request& request,
                    protocol::OffsetDeleteRequest& message, sdk::Decision& out);
void list_groups(const ShardView& view, const sdk::Request& request,
                 protocol::ListGroupsRequest& message, sdk::Decision& out);
void describe_groups(const ShardView& view, const sdk::Request& request,
                     protocol::DescribeGroupsRequest& message, sdk::Decision& out);
void delete_groups(const ShardView& view, const sdk::Request& request,
                   protocol::DeleteGroupsRequest& message, sdk::Decision& out);

}  // namespace muster::offsets
