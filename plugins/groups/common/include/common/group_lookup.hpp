// What a plugin can learn about a group that it does not hold. [shard]
#pragma once

#include <muster/sdk/shard.hpp>

#include <optional>
#include <string_view>

namespace muster::groups {

// These two return nothing if the group has no owner, or one that cannot describe it.
inline std::optional<sdk::Listed> listed_by(const std::optional<sdk::GroupOwner>& owner,
                                            std::string_view group) {
  return owner && owner->has_facet() ? owner->describe_listed(group) : std::nullopt;
}
inline std::optional<sdk::Listed> listed_here(const sdk::ShardHost& shard, std::string_view group) {
  return listed_by(shard.find_group(group), group);
}

}  // namespace muster::groups
