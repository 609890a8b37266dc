// Members that go: for good, for a while, or because they were not heard of. Reads only; what
// changes goes into the draft. [shard]
#pragma once

#include <string_view>

#include "draft.hpp"

namespace muster::streams {

// Removes at least one member, and downgrades the group or bumps its epoch. An empty group's
// assignment is up to date at once, the next one may be made without waiting, and nobody's shutdown
// is asked for any more.
void remove_members(Draft& draft, const groups::LeavingMembers& leaving,
                    Cause cause = Cause::leave);

// A static member that will be back within its session: it keeps its tasks, no bump.
void leave_for_a_while(Draft& draft, std::string_view member_id);

}  // namespace muster::streams
