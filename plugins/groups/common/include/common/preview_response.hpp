// Writes the result of an assignor's run into a RebalanceGroup response. [pure]
#pragma once

#include <base/topic_balance.hpp>
#include <common/comparison.hpp>
#include <common/draft_core.hpp>
#include <muster/protocol/messages/rebalance_group_response.hpp>

#include <span>
#include <string>

namespace muster::groups {

protocol::RebalanceGroupResponse to_response(const Comparison& comparison, const FirstStep& first);
// `out` lists the first moves of `comparison`.
void add_reasons(const muster_assignor_outcome& outcome, const Comparison& comparison,
                 protocol::RebalanceGroupResponse& out);
// `out` then views `balances`.
void add_balances(const base::TopicBalances& balances, protocol::RebalanceGroupResponse& out);
// Returns a warning if a run has failed, or leaves more unread than the result in `out`.
std::string add_outlook(const GroupType& type, std::span<const muster_outlook> outlook,
                        protocol::RebalanceGroupResponse& out);
// As "3 of 12 partitions unread".
std::string unread_text(const GroupType& type, const Comparison& comparison);

}  // namespace muster::groups
