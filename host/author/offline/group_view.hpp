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

// A move in the numbers of a view. A member is an index, or MUSTER_NONE.
struct UnitMove {
  std::uint32_t unit = 0;
  std::uint32_t from = MUSTER_NONE;
  std::uint32_t to = MUSTER_NONE;
};

// How a view numbers its partitions or tasks.
struct Numbering {
  Names names;                          // of the topics or sub-topologies, in the view's order
  std::vector<std::uint32_t> first{0};  // the first number of each, and then the count

  // The topic or sub-topology of a number, and the number within that.
  [[nodiscard]] std::pair<const std::string&, std::int32_t> unit(std::uint32_t number) const;
  // `numbers` must ascend.
  [[nodiscard]] Units units_of(std::span<const std::uint32_t> numbers) const;
  [[nodiscard]] Holdings holdings_of(const Placement& placement, std::size_t member) const;
};

// The measures are those of `muster group rebalance`, and count only active tasks.
struct Effect {
  Placement placement;
  std::vector<std::int32_t> before;  // by member
  std::vector<std::int32_t> after;
  std::vector<UnitMove> moves;
  std::int32_t unassigned = 0;
  base::Busiest busiest;

  // The fewest and the most that a member has afterwards.
  [[nodiscard]] std::pair<std::int32_t, std::int32_t> balance() const;
};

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
