// What a plugin can learn about a group that it does not hold. [shard]
#pragma once

#include <common/refusal.hpp>
#include <muster/sdk/restore.hpp>
#include <muster/sdk/shard.hpp>
#include <muster/sdk/text.hpp>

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

// For a heartbeat to a missing group. If a restore may have lost the group, a member that had
// joined it gets the error after which it joins again.
template <class Context, class Heartbeat>
std::optional<Refusal> refusal_after_restore(const Context& context, const Heartbeat& message) {
  if (message.member_epoch <= 0 || !sdk::was_restored(context.host, context.shard))
    return std::nullopt;
  return Refusal{protocol::Error::unknown_member_id,
                 sdk::text("Group ", message.group_id, " was restored from a backup.")};
}

}  // namespace muster::groups
