#include "author/offline/placement.hpp"

#include <algorithm>
#include <iterator>
#include <numeric>

namespace muster::host::offline {
namespace {

// What the members have in `lists` and not in `others`, in the order of the numbers.
std::vector<base::Holding> holdings_beyond(const NumberLists& lists, const NumberLists& others) {
  std::vector<base::Holding> all;
  std::vector<std::uint32_t> extra;
  for (std::uint32_t member = 0; member < lists.size(); ++member) {
    extra.clear();
    std::ranges::set_difference(lists[member], others[member], std::back_inserter(extra));
    for (const std::uint32_t unit : extra) all.emplace_back(unit, member);
  }
  std::ranges::sort(all);
  return all;
}

}  // namespace

std::vector<base::Holding> holdings_in(const NumberLists& lists) {
  std::vector<base::Holding> all;
  all.reserve(std::transform_reduce(lists.begin(), lists.end(), std::size_t{0}, std::plus(),
                                    std::ranges::size));
  for (std::uint32_t member = 0; member < lists.size(); ++member) {
    for (const std::uint32_t unit : lists[member]) all.emplace_back(unit, member);
  }
  return all;
}

std::vector<UnitMove> moves_between(const NumberLists& before, const NumberLists& after) {
  const auto lost = holdings_beyond(before, after);
  const auto gained = holdings_beyond(after, before);
  std::vector<UnitMove> moves;
  for (auto from = lost.begin(), to = gained.begin(); from != lost.end() || to != gained.end();) {
    const std::uint32_t lost_unit = from == lost.end() ? MUSTER_NONE : from->first;
    const std::uint32_t gained_unit = to == gained.end() ? MUSTER_NONE : to->first;
    UnitMove move{std::min(lost_unit, gained_unit)};
    if (lost_unit == move.unit) move.from = (from++)->second;
    if (gained_unit == move.unit) move.to = (to++)->second;
    moves.push_back(move);
  }
  return moves;
}

std::pair<const std::string&, std::int32_t> Numbering::unit(std::uint32_t number) const {
  const auto at = std::ranges::upper_bound(first, number) - 1;
  return {names[static_cast<std::size_t>(at - first.begin())], number - *at};
}

Units Numbering::units_of(std::span<const std::uint32_t> numbers) const {
  Units units;
  for (const std::uint32_t number : numbers) {
    const auto [topic, partition] = unit(number);
    units[topic].push_back(partition);
  }
  return units;
}

Holdings Numbering::holdings_of(const Placement& placement, std::size_t member) const {
  return {units_of(placement[0][member]), units_of(placement[1][member]),
          units_of(placement[2][member])};
}

std::pair<std::int32_t, std::int32_t> Effect::balance() const {
  if (after.empty()) return {0, 0};
  const auto [fewest, most] = std::ranges::minmax(after);
  return {fewest, most};
}

}  // namespace muster::host::offline
