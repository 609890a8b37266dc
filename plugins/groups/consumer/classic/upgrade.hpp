// A classic group that becomes a consumer group because a member of the new protocol joins it,
// or for server-side assignment. Reads only. [shard]
#pragma once

#include <muster/protocol/messages/sync_group_request.hpp>

#include <expected>
#include <memory>
#include <string>
#include <string_view>

#include "context.hpp"
#include "refusal.hpp"

namespace muster::consumer {

// The group as it would be, with nobody but its classic members; not part of any state.
struct Upgraded {
  explicit Upgraded(std::string_view id) : group(id, &index) {}

  GroupsByTopic index;
  Group group;
};

// Makes Kafka's checks, and also refuses an assignor that may need user data but has sent none yet.
// The refusal is retriable if the current rebalance will decide that.
std::expected<std::unique_ptr<Upgraded>, Refusal> upgrade(const Context& context,
                                                          std::string_view group_id,
                                                          const sdk::GroupOwner& owner,
                                                          const sdk::Listed& listed);

// Converts a classic group as it is, or with the rebalance that `leader_sync` would complete. The
// error says why the group needs its client-side assignor.
std::expected<std::unique_ptr<Upgraded>, std::string> upgrade_for_server_assignment(
    const Context& context, std::string_view group_id,
    const protocol::SyncGroupRequest* leader_sync);

// Copies a stable classic group for a preview, even if it needs its client-side assignor.
std::expected<std::unique_ptr<Upgraded>, std::string> copy_classic_group(const Context& context,
                                                                         std::string_view group_id);

}  // namespace muster::consumer
