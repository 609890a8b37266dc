#include "runtime/assignors/joined_topics.hpp"

#include <algorithm>
#include <map>
#include <utility>

#include "runtime/assignors/load_sum.hpp"
#include "runtime/assignors/progress.hpp"
#include "runtime/bytes.hpp"

namespace muster::host {
namespace {

// By topic: the one that stands for it.
std::vector<std::uint32_t> leading_topics(const muster_partition_assignor_view& view) {
  std::vector<Selected> subscriptions(view.topic_count);
  for (std::uint32_t s = 0; s < view.subscription_count; ++s) {
    for (auto i = view.subscription_first[s]; i < view.subscription_first[s + 1]; ++i)
      subscriptions[view.subscription_topics[i]].push_back(s);
  }
  std::vector<std::uint32_t> order = first_indexes(view.topic_count);
  std::ranges::sort(order, {}, [&](std::uint32_t t) {
    return std::pair(std::int64_t{view.topic_first[t]} - view.topic_first[t + 1],
                     from_abi(view.topic_names[t]));
  });
  std::map<Selected, std::uint32_t> first;
  std::vector<std::uint32_t> leaders(view.topic_count);
  for (const std::uint32_t t : order)
    leaders[t] = first.try_emplace(std::move(subscriptions[t]), t).first->second;
  return leaders;
}

// A partition without a commit, such as one of a changelog, adds no backlog to the others'.
muster_load joined_load(muster_load a, muster_load b) {
  if (a.committed_offset < 0 && b.committed_offset >= 0) a.committed_offset = a.end_offset;
  if (b.committed_offset < 0 && a.committed_offset >= 0) b.committed_offset = b.end_offset;
  return sum_of_loads(a, b);
}

}  // namespace

muster_partition_assignor_view JoinedTopics::of(const muster_partition_assignor_view& whole) {
  members = first_indexes(whole.member_count);
  for (std::uint32_t t = 0; const std::uint32_t leader : leading_topics(whole)) {
    for (auto p = whole.topic_first[t]; p < whole.topic_first[t + 1]; ++p) {
      if (leader == t) units.push_back(p);
      unit_of_.push_back(p - whole.topic_first[t] + whole.topic_first[leader]);
    }
    ++t;
  }
  muster_partition_assignor_view view = ViewPart::of(whole);
  std::vector<std::uint32_t> owners(view.current_owner, view.current_owner + units.size());
  std::vector<muster_load> loads;
  if (view.loads != nullptr) loads.assign(view.loads, view.loads + units.size());
  std::vector<muster_progress> progress;
  if (view.progress != nullptr) progress.assign(view.progress, view.progress + units.size());
  for (std::uint32_t p = 0; p < unit_of_.size(); ++p) {
    const std::uint32_t unit = unit_of_[p] = index_in(units, unit_of_[p]);
    if (unit == MUSTER_NONE || units[unit] == p) continue;
    if (owners[unit] == MUSTER_NONE) owners[unit] = whole.current_owner[p];
    if (!loads.empty()) loads[unit] = joined_load(loads[unit], whole.loads[p]);
    if (!progress.empty()) progress[unit] = joined_progress(progress[unit], whole.progress[p]);
  }
  view.current_owner = keep(std::move(owners));
  if (!loads.empty()) view.loads = keep(std::move(loads));
  if (!progress.empty()) view.progress = keep(std::move(progress));
  return view;
}

std::vector<std::uint32_t> JoinedTopics::expand(const std::vector<std::uint32_t>& owners) const {
  std::vector<std::uint32_t> all = unit_of_;
  for (std::uint32_t& one : all) {
    if (one != MUSTER_NONE) one = owners[one];
  }
  return all;
}

}  // namespace muster::host
