// What the share plugin and the upstream-offsets plugin agree on, to keep a share group's start
// offsets on the upstream. See docs/decisions/share-offsets-upstream.md. Any thread.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include <muster/sdk/request.hpp>

namespace muster::upstream {

// If the upstream cannot have a share group of some id, the start offsets are the committed offsets
// of a substitute group. This follows the id, so that an ACL on a prefix covers both.
inline constexpr std::string_view substitute_suffix = ".muster-share";

inline std::string substitute_group(std::string_view group) {
  return std::string(group.substr(0, INT16_MAX - substitute_suffix.size()))
      .append(substitute_suffix);
}

// Whether a plugin of this host has sent the request, which then has a meaning of its own:
// - AlterShareGroupOffsets is answered when the upstream's share group has the group's offsets.
// - DeleteShareGroupOffsets is answered when the upstream's copy of the group is deleted.
inline bool concerns_upstream_copy(const sdk::Request& request, const auto& message) {
  return request.from_host() && request.connection() == 0 && message.topics.empty();
}

}  // namespace muster::upstream
