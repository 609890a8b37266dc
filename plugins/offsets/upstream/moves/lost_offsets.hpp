// A move to Muster empties the upstream's group for a moment. If the upstream's periodic check
// finds a KIP-848 or streams group empty, it deletes each offset that is older than its retention,
// as that of an idle partition may be. The placeholder then commits those again. [pure]
#pragma once

#include <optional>
#include <string_view>

#include "start_offsets.hpp"

namespace muster::upstream_offsets {

// Commits the offsets that `before` has and `after` lacks. Returns nothing if there are none.
std::optional<SideCall> lost_offsets_call(std::string_view group, const FetchedOffsets& before,
                                          const FetchedOffsets& after,
                                          const Membership& placeholder);

}  // namespace muster::upstream_offsets
