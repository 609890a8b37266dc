// The groups that `muster plugin check` runs. A seed gives the same groups in every build.
#pragma once

#include "author/offline/group.hpp"

#include <span>

namespace muster::host::offline {

// Small groups with any feature that a view can have, the smallest first.
[[nodiscard]] std::vector<Group> varied_groups(GroupType type, std::uint64_t seed);

// Groups of equal members that start without an assignment, and then see joins and leaves. They
// give balance and stickiness a meaning.
[[nodiscard]] std::vector<Group> regular_groups(GroupType type, std::uint64_t seed);

inline constexpr int large_group_members = 200;
inline constexpr int large_group_units = 5000;
// A regular group of that size, with one join.
[[nodiscard]] Group large_group(GroupType type);

// Gives the members of `groups`, also those that join, the ids, addresses, tags and user data of
// random `models`, of which there is at least one. If a group needs more members than that, the
// further ones are copies with digits after their member and instance ids.
void take_identities(std::span<Group> groups, std::span<const Member> models, std::uint64_t seed);

}  // namespace muster::host::offline
