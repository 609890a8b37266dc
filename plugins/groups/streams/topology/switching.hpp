// A group runs one topology at a time, and switches when another one has more processes. See
// docs/decisions/topology-changes.md. [shard]
//
// 1. The group is marked as not ready, which revokes all tasks. A load or the loss of the lead
//    undoes that with the next heartbeat.
// 2. The members are removed, and wait in their turn.
// 3. The instances of the leading topology are told to join again, and the first one stores it.
#pragma once

#include <cstdint>
#include <string_view>

#include "draft.hpp"

namespace muster::streams {

inline constexpr std::uint32_t switch_review_ms = 250;

// Whether the group's config lets an instance of this version wait.
bool may_wait(const Draft& draft, const TopologyVersion& version);

// The version with the most processes. `joining` takes the place of what is known of `member_id`.
TopologyVersion leading_version(const Draft& draft, std::string_view member_id = {},
                                const WaitingInstance* joining = nullptr);

// Takes the next step, if any. Timer::topology repeats it as long as instances wait.
void review_switch(Draft& draft);

// Tells the log and the history that the group's topology is replaced with `next`.
void record_change(const Draft& draft, const Topology& next, std::string_view client_id);

}  // namespace muster::streams
