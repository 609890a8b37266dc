// Finds the places of processes. Any thread.
#include <tasks/places.hpp>

#include <algorithm>
#include <map>

namespace muster::rack_aware {
namespace {

// By tag, by process.
std::vector<std::vector<std::uint32_t>> read_values(const sdk::TaskView& view) {
  std::vector<std::uint32_t> first_member(view.process_count());
  const auto process_of = view.member_processes();
  for (std::uint32_t m = view.member_count(); m-- > 0;) first_member[process_of[m]] = m;
  std::vector<std::vector<std::uint32_t>> values;
  for (const std::uint32_t tag : view.rack_aware_tags()) {
    std::vector<std::uint32_t> mine;
    for (const std::uint32_t member : first_member) mine.push_back(view.tag_value(member, tag));
    if (std::ranges::adjacent_find(mine, std::ranges::not_equal_to{}) != mine.end()) {
      values.push_back(std::move(mine));
    }
  }
  return values;
}

}  // namespace

Places::Places(const sdk::TaskView& view) {
  const auto by_process = read_values(view);
  values_.resize(by_process.size());
  std::map<std::vector<std::uint32_t>, std::uint32_t> known;
  for (std::uint32_t process = 0; process < view.process_count(); ++process) {
    std::vector<std::uint32_t> mine;
    for (const auto& values : by_process) mine.push_back(values[process]);
    const auto [place, is_new] = known.emplace(mine, count());
    if (is_new) {
      processes_.emplace_back();
      for (std::size_t tag = 0; tag < mine.size(); ++tag) values_[tag].push_back(mine[tag]);
    }
    place_of_.push_back(place->second);
    processes_[place->second].push_back(process);
  }
}

}  // namespace muster::rack_aware
