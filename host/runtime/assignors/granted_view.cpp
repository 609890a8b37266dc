#include "runtime/assignors/granted_view.hpp"

#include <algorithm>
#include <set>
#include <string_view>
#include <tuple>
#include <unordered_map>
#include <utility>

#include "runtime/assignors/member_lists.hpp"
#include "runtime/bytes.hpp"

namespace muster::host {

GrantedView::GrantedView(const AssignorRun& whole) {
  members = first_indexes(whole.member_count());
  units = first_indexes(whole.unit_count());
}

std::vector<Grant> GrantedView::kept(Grant::Role role) const {
  std::vector<Grant> all;
  for (const Grant& old : grants) {
    if (old.role != role) continue;
    const Grant grant{role, index_in(units, old.unit), index_in(members, old.member)};
    if (grant.unit != MUSTER_NONE && grant.member != MUSTER_NONE) all.push_back(grant);
  }
  return all;
}

template <class Lists>
Lists GrantedView::lists_of(Grant::Role role) {
  MemberLists lists(static_cast<std::uint32_t>(members.size()), kept(role), &Grant::unit);
  return {keep(std::move(lists.first)), keep(std::move(lists.given))};
}

muster_partition_assignor_view GrantedView::of(const muster_partition_assignor_view& whole) {
  muster_partition_assignor_view view = ViewPart::of(whole);
  std::vector<std::uint32_t> owners(units.size(), MUSTER_NONE);
  for (const Grant& grant : kept(Grant::Role::active)) owners[grant.unit] = grant.member;
  view.current_owner = keep(std::move(owners));
  return view;
}

muster_share_assignor_view GrantedView::of(const muster_share_assignor_view& whole) {
  muster_share_assignor_view view = ViewPart::of(whole);
  view.current = lists_of<muster_member_partitions>(Grant::Role::active);
  return view;
}

muster_task_assignor_view GrantedView::of(const muster_task_assignor_view& whole) {
  muster_task_assignor_view view = ViewPart::of(whole);
  view.active = lists_of<muster_member_tasks>(Grant::Role::active);
  view.standby = lists_of<muster_member_tasks>(Grant::Role::standby);
  view.warmup = lists_of<muster_member_tasks>(Grant::Role::warmup);
  return view;
}

std::vector<Grant> GrantedView::whole_result(const AssignorRun& done) const {
  std::vector<Grant> all = done.grants();
  for (Grant& grant : all) grant = {grant.role, units[grant.unit], members[grant.member]};
  return all;
}

std::vector<Holding> copy_of(std::span<const muster_holding> holdings) {
  std::vector<Holding> all;
  all.reserve(holdings.size());
  for (const auto& [member, source, number, is_standby] : holdings) {
    all.push_back(
        {std::string(from_abi(member)), std::string(from_abi(source)), number, is_standby != 0});
  }
  return all;
}

void FormerView::look_up(std::span<const muster_str> member_ids,
                         std::span<const muster_str> sources, const std::uint32_t* first) {
  const auto indexes_of = [](std::span<const muster_str> names) {
    std::unordered_map<std::string_view, std::uint32_t> indexes;
    for (std::uint32_t i = 0; i < names.size(); ++i) indexes.emplace(from_abi(names[i]), i);
    return indexes;
  };
  const auto member_at = indexes_of(member_ids);
  const auto source_at = indexes_of(sources);
  grants.clear();
  for (const Holding& one : former_) {
    const auto member = member_at.find(one.member);
    const auto source = source_at.find(one.source);
    if (member == member_at.end() || source == source_at.end() ||
        one.number >= first[source->second + 1] - first[source->second]) {
      continue;
    }
    grants.push_back({one.is_standby ? Grant::Role::standby : Grant::Role::active,
                      first[source->second] + one.number, member->second});
  }
  const auto key = [](const Grant& one) { return std::tuple(one.role, one.unit, one.member); };
  std::ranges::sort(grants, {}, key);
  grants.erase(std::ranges::unique(grants, {}, key).begin(), grants.end());
}

muster_partition_assignor_view FormerView::of(const muster_partition_assignor_view& whole) {
  look_up({whole.member_ids, whole.member_count}, {whole.topic_names, whole.topic_count},
          whole.topic_first);
  return GrantedView::of(whole);
}

muster_task_assignor_view FormerView::of(const muster_task_assignor_view& whole) {
  look_up({whole.member_ids, whole.member_count}, {whole.subtopology_ids, whole.subtopology_count},
          whole.task_first);
  const std::span ends(whole.task_first + 1, whole.subtopology_count);
  std::vector<bool> is_active(whole.task_first[whole.subtopology_count]);
  std::set<std::pair<std::uint32_t, std::uint32_t>> taken;  // task and process
  for (const Grant& grant : std::exchange(grants, {})) {
    const bool is_standby = grant.role == Grant::Role::standby;
    const auto subtopology = std::ranges::upper_bound(ends, grant.unit) - ends.begin();
    if (is_standby ? whole.stateful[subtopology] == 0 : is_active[grant.unit]) continue;
    if (!taken.emplace(grant.unit, whole.member_processes[grant.member]).second) continue;
    is_active[grant.unit] = true;
    grants.push_back(grant);
  }
  return GrantedView::of(whole);
}

}  // namespace muster::host
