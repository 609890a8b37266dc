// Reduces the groups on which an assignor fails to what the failure needs.
#pragma once

#include "author/offline/group.hpp"

namespace muster::host::offline {

using StillFails = std::function<bool(const std::vector<Group>&)>;
// Whether members may lose their instance and client ids, addresses, tags and user data. An
// assignor that relies on those would then fail for another reason.
enum class Identities : std::uint8_t { shrink, keep };

// Requires that `groups` fail. `fails` gets only what was read back from the file format, so that
// the written result fails as well. It is called a bounded number of times, and the last call that
// returned true was for the result.
[[nodiscard]] std::vector<Group> shrink(std::vector<Group> groups, Identities identities,
                                        const StillFails& fails);

}  // namespace muster::host::offline
