// A consumer group that becomes a classic group. Reads only; what changes goes into the draft.
// [shard]
#pragma once

#include <optional>
#include <string_view>

#include "draft.hpp"

namespace muster::consumer {

using groups::LeavingMembers;

// Whether the classic members that stay have a client-side assignor in common.
bool share_protocol(const Group& group, const LeavingMembers& leaving);
// Whether those who stay are classic members with a common assignor, the policy allows it, and they
// are not too many.
bool may_downgrade(const Context& context, const Group& group, const LeavingMembers& leaving);
// The same if a classic member takes the place of this static one.
bool may_downgrade_replacing(const Context& context, const Group& group, const Member& replaced);

// The epoch that all who stay have, unless one is in the middle of a join. A classic group has one
// generation, so a downgrade without it fences a member. One that has yet to fetch its assignment
// would not claim it in the next rebalance.
std::optional<std::int32_t> common_generation(const Draft& draft, const LeavingMembers& leaving);

// A member that joins with the downgrade, and takes the place and the partitions of `leaving`.
struct Joining {
  std::string_view id;
  const MemberMetadata& metadata;
};
struct Downgraded {
  std::int32_t generation;
  std::string_view protocol;
};

// Replaces the group with the classic protocol's record of those who stay. The new owner always
// starts a rebalance, because only that tells a member that it leads.
Downgraded downgrade(Draft& draft, const LeavingMembers& leaving, const Joining* joining = nullptr);

}  // namespace muster::consumer
