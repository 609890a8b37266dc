// A group as its assignor sees it, and what the assignor's result means for the group.
#pragma once

#include "author/offline/placement.hpp"
#include "runtime/assignors/assignor_run.hpp"

#include <memory>
#include <span>

#include <base/topic_balance.hpp>

namespace muster::host::offline {

class GroupView {
 public:
  // The members must be in the order of their ids.
  explicit GroupView(Group group);
  // The same without a copy. The group must not change while the view is used.
  explicit GroupView(const Group* group);
  ~GroupView();
  GroupView(const GroupView&) = delete;
  GroupView& operator=(const GroupView&) = delete;

  [[nodiscard]] const Group& group() const { return group_; }
  // All topics of the group, for the metadata service.
  [[nodiscard]] std::span<const muster_topic> metadata() const;

  [[nodiscard]] const Numbering& numbering() const;

  // The run must not outlive this object. The loads include the progress.
  [[nodiscard]] std::unique_ptr<AssignorRun> new_run(bool with_loads) const;
  // Requires a finished run.
  [[nodiscard]] Placement placement_of(const AssignorRun& run) const;
  [[nodiscard]] Effect effect_of(const Placement& placement) const;
  [[nodiscard]] base::TopicBalances balances_of(const Effect& effect) const;
  // The argument of adopt(), with an entry only for the members whose holdings change.
  [[nodiscard]] std::vector<std::optional<Holdings>> changed_holdings(
      const Placement& placement) const;

 private:
  class Arrays;

  std::optional<Group> owned_;
  const Group& group_;
  std::unique_ptr<const Arrays> arrays_;
};

}  // namespace muster::host::offline
