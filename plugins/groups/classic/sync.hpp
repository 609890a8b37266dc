// SyncGroup: the leader's brings the assignment and ends the rebalance, the others fetch theirs.
// [shard]
#pragma once

#include <muster/protocol/messages/sync_group_request.hpp>

#include <optional>

#include "draft.hpp"

namespace muster::classic {

// What can be told without the group. Nothing: go on.
std::optional<protocol::Buffer> check_sync(const protocol::SyncGroupRequest& message,
                                           const sdk::Request& request, const sdk::Host& host);

// The host's default assignor for consumers, or "" if it is one of Kafka's.
std::string_view given_assignor(const Context& context);

// Logs, once for each group and load, that the group's clients assign instead of `assignor`.
void announce_client_assignment(const Context& context, std::string_view id, const Group& group,
                                std::string_view assignor);

void sync_group(const Context& context, const sdk::Request& request,
                const protocol::SyncGroupRequest& message, sdk::Decision& decision);

}  // namespace muster::classic
