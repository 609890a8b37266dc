// Converts a streams group back to a classic group once only classic members are left. Reads only;
// what changes goes into the draft. [shard]
#pragma once

#include "draft.hpp"

namespace muster::streams {

// Replaces the group with a classic group of the members that are not `leaving`, and returns true.
// The classic plugin then starts a rebalance. Call it before the draft has any records.
//
// It changes nothing and returns false unless all those members are classic, the settings allow it,
// and no shutdown is pending. The members must also have the same epoch: it becomes the generation,
// and a member of any other generation would lose its tasks. Reconciliation brings that about, so
// each classic heartbeat tries again.
bool try_downgrade(Draft& draft, const groups::LeavingMembers& leaving);

}  // namespace muster::streams
