// Who holds which partitions or tasks, in the numbers of a view, and how two placements differ.
#pragma once

#include "author/offline/group.hpp"

#include <array>
#include <span>

#include <muster/abi/types.h>
#include <base/busiest.hpp>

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

[[nodiscard]] std::vector<base::Holding> holdings_in(const NumberLists& lists);
// One member that loses a partition and one that gains it make one move.
[[nodiscard]] std::vector<UnitMove> moves_between(const NumberLists& before,
                                                  const NumberLists& after);

}  // namespace muster::host::offline
