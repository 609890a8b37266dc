// Server-side assignment for groups whose members all use the classic protocol. [shard]
//
// Such a group is stored as a consumer group. It is upgraded at its leader's SyncGroup, which the
// classic plugin hands on, or by a conversion timer if it is stable when the option is set. It is
// downgraded by that timer when the option is removed, or when a member joins that may need its own
// assignor. The next leader's SyncGroup then shows whether it does. The timer also finishes any
// other downgrade that has to wait for a rebalance.
#pragma once

#include <muster/protocol/messages/describe_groups_request.hpp>

#include <string_view>

#include "classic/classic_member.hpp"
#include "classic/downgrade.hpp"
#include "context.hpp"
#include "draft.hpp"

namespace muster::consumer {

using ClassicDescribeRequest = protocol::DescribeGroupsRequest;

// Starts the conversion timer of a group whose type does not match its options. An empty id stands
// for every group of the shard.
void schedule_conversions(const Context& context, std::string_view group_id,
                          sdk::Decision& decision);
void on_conversion_timer(const Context& context, std::string_view group_id,
                         sdk::Decision& decision);
// Upgrades the classic group whose leader sent `message`, or hands the request back. Returns false,
// without deciding, if it is not such a request.
bool on_leader_sync(const Context& context, const sdk::Request& request, const SyncRequest& message,
                    sdk::Decision& decision);

// Whether an option says so, or the group's classic members have no client-side assignor in common.
bool is_server_assigned(const Context& context, std::string_view group_id, const Group& group);
// Whether the option was removed and the conversion timer has yet to downgrade the group.
bool awaits_downgrade(const Context& context, std::string_view group_id, const Group& group);
// Whether the group remains a consumer group although only classic members stay.
bool stays_server_assigned(const Draft& draft, const LeavingMembers& leaving);
// Whether an empty group remains one when a classic member with this assignor joins. As a classic
// group, it would forget which assignor it had.
bool stays_when_empty(const Context& context, std::string_view group_id, const Group& group,
                      std::string_view preferred);
// Whether those who stay, which must be classic members, all do. One that has joined beside KIP-848
// members was admitted whatever its assignor.
bool prefer_stock_assignors(const Group& group, const LeavingMembers& leaving);
bool is_preferred_by_a_member(const Group& group, std::string_view assignor);
// Whether the group must be downgraded because the joining member prefers an unknown assignor.
bool needs_client_assignor(const Draft& draft, const MemberMetadata& joining);

// Notices changed topics and asks for a due assignment, as a KIP-848 heartbeat would. The
// conversion timer retries, because a classic heartbeat cannot wait for the assignment that it
// starts.
void keep_target_current(Draft& draft);

// DescribeGroups. Hands the request on for a consumer group that Kafka would not describe either.
void describe_as_classic(const Context& context, const sdk::Request& request,
                         const ClassicDescribeRequest& message, sdk::Decision& decision);

}  // namespace muster::consumer
