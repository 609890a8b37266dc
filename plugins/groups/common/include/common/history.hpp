// What consumer, share and streams groups tell the host's rebalance history. [shard]
#pragma once

#include <common/comparison.hpp>
#include <common/group_settings.hpp>
#include <common/schedule.hpp>
#include <muster/sdk/history.hpp>

#include <cstdint>
#include <optional>
#include <string_view>

namespace muster::groups {

// As in the log and the history.
std::string_view name_of(Cause cause);

class GroupHistory {
 public:
  GroupHistory(const sdk::Host& host, const GroupType& type, std::string_view group)
      : history_(host), type_(type), group_(group) {}

  // `state` describes the new target, and must name its assignor. `former` made the last one.
  void add_target(const AssignmentState& state, const std::optional<Provenance>& former,
                  const Trigger& trigger, const Comparison& comparison,
                  std::int64_t elapsed_us) const;
  // The target has changed without a run of the assignor.
  void add_succession(const AssignmentState& state, const Trigger& trigger, std::size_t members,
                      std::span<const muster_move> moves) const;
  // The last member has gone, so no assignor runs.
  void add_emptied(std::int32_t epoch, const Trigger& trigger) const;

 private:
  sdk::History history_;
  const GroupType& type_;
  std::string_view group_;
};

}  // namespace muster::groups
