// Finds this host's groups with members that would get another instance of an assignor from a
// reload, whose assignor could start from such an instance, or whose assignor would get other input
// from the [[group]] tables. [control]
#pragma once

#include "config/group_tables.hpp"
#include "dispatch/dispatcher.hpp"
#include "runtime/assignors/assignor_set.hpp"
#include "service/displaced_groups.hpp"

#include <atomic>
#include <chrono>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

namespace muster::host {

// The configuration in force, or the one that is to replace it.
struct ReloadSide : AssignorOffer {
  explicit ReloadSide(const AssignorOffer& offer);
  [[nodiscard]] std::shared_ptr<const AssignorInstance> find(std::string_view interface_id,
                                                             std::string_view name) const;

  std::shared_ptr<AssignorSet> set = std::make_shared<AssignorSet>();
};

struct ReloadScope {
  ReloadSide before;
  ReloadSide after;
  const Options& stored;  // holds the groups' configs
  Dispatcher& dispatcher;
  const std::atomic<bool>& stopped;  // ends every wait
  bool changes_tables = *before.options.group_tables() != *after.options.group_tables();

  // Returns the group's configs from all sources, with the tables of `side`.
  [[nodiscard]] Overrides configs_of(std::string_view group, const ReloadSide& side) const;
};

struct AssignorSwap {
  std::shared_ptr<const AssignorInstance> former;  // null if it is known to fail for the group
  std::shared_ptr<const AssignorInstance> next;
};

struct AffectedGroup {
  std::string id;
  std::string type;  // whose assignors it uses
  // Never empty: that of the wanted assignor, that of the fallback in use, or both in this order.
  std::vector<AssignorSwap> swaps{};
  std::string obstacle{};   // why nothing can be tried on it, or empty
  bool is_classic = false;  // Its clients assign now, and a table would end that.
  // The new values of the configs that the group's protocol, not its assignor, reads for a run.
  Overrides inputs{};
};

struct AffectedGroups {
  std::vector<AffectedGroup> groups;
  std::size_t silent_shards = 0;  // their groups are unknown
};

[[nodiscard]] AffectedGroups find_affected_groups(const ReloadScope& scope,
                                                  std::chrono::steady_clock::time_point until);

}  // namespace muster::host
