// The last step of a heartbeat: the member moves to its target and is answered. Taken at once, or
// later if the heartbeat waited for an assignor. Reads only; what changes goes into the draft.
// [shard]
#pragma once

#include <string_view>

#include "draft.hpp"
#include "membership/target.hpp"

namespace muster::share {

struct Advance {
  std::string_view member_id;
  const MemberMetadata& metadata;
  const CurrentAssignment& current;
  std::int32_t target_epoch;
  const groups::Partitions& target;
  bool group_changed;  // the heartbeat has bumped the group's epoch
};

// What the member has from now on: its target at once, since partitions may have several members.
CurrentAssignment advance(Draft& draft, const Advance& step);

// Completes a parked heartbeat with the draft's target.
void answer_waiting(Draft& draft, std::uint64_t token);

}  // namespace muster::share
