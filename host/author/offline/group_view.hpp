// A group as its assignor sees it, and what the assignor's result means for the group.
#pragma once

#include "author/offline/group.hpp"
#include "runtime/assignors/assignor_run.hpp"

#include <array>
#include <memory>
#include <span>

#include <base/busiest.hpp>
#include <base/topic_balance.hpp>

namespace muster::host::offline {

// The ascending partition or task numbers of the view, by member.
using NumberLists = std::vector<std::vector<std::uint32_t>>;
// The lists of assigned partitions or active tasks, of standby tasks and of warm-up tasks.
using Placement = std::array<NumberLists, 3>;

struct Move {
  std::string topic;  // or sub-topology
  std::int32_t partition = 0;
  std::string from;  // a member id, or empty
  std::string to;
};

// The measures are those of `muster group rebalance`, and count only active tasks.
struct Effect {
  std::vector<Holdings> holdings;  // by member, as are the counts
  std::vector<std::int32_t> before;
  std::vector<std::int32_t> after;
  std::vector<Move> moves;
  std::int32_t unassigned = 0;
  base::Busiest busiest;

  // The fewest and the most that a member has afterwards.
  [[nodiscard]] std::pair<std::int32_t, std::int32_t> balance() const;
};

class GroupView {
 public:
  // The members must be in the order of their ids.
  explicit GroupView(Group group);
  ~GroupView();
  GroupView(const GroupView&) = delete;
  GroupView& operator=(const GroupView&) = delete;

  [[nodiscard]] const Group& group() const { return group_; }
  // All topics of the group, for the metadata service.
  [[nodiscard]] std::span<const muster_topic> metadata() const;

  // The topic or sub-topology of a number of the view, and the number within that.
  [[nodiscard]] std::pair<const std::string&, std::int32_t> unit(std::uint32_t number) const;

  // The run must not outlive this object. The loads include the progress.
  [[nodiscard]] std::unique_ptr<AssignorRun> new_run(bool with_loads) const;
  // Requires a finished run.
  [[nodiscard]] Placement placement_of(const AssignorRun& run) const;
  [[nodiscard]] Effect effect_of(const Placement& placement) const;
  [[nodiscard]] base::TopicBalances balances_of(const Effect& effect) const;

 private:
  class Arrays;

  Group group_;
  std::unique_ptr<const Arrays> arrays_;
};

}  // namespace muster::host::offline
