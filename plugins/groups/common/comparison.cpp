#include <common/comparison.hpp>

#include <base/topic_balance.hpp>

#include <algorithm>
#include <cstdint>
#include <iterator>
#include <span>
#include <string>
#include <utility>
#include <vector>

namespace muster::groups {
namespace {

using Owners = std::span<const std::uint32_t>;  // by unit

template <class View>
Comparison without_moves(const View& view, sdk::Strings topics,
                         std::span<const std::uint32_t> first_unit) {
  Comparison out{{}, {}, 0, topics.raw(), first_unit};
  out.members.reserve(view.member_count());
  for (std::uint32_t member = 0; member < view.member_count(); ++member) {
    std::string_view instance;  // A share group has no static members.
    if constexpr (requires { view.instance_id(member); })
      instance = view.instance_id(member).value_or("");
    out.members.push_back(
        {view.member_ids()[member], view.client_id(member), instance, view.client_host(member)});
  }
  return out;
}

Comparison with_moves(Comparison out, Owners before, Owners after) {
  for (std::uint32_t unit = 0; unit < after.size(); ++unit) {
    if (before[unit] != MUSTER_NONE) ++out.members[before[unit]].before;
    ++(after[unit] == MUSTER_NONE ? out.unassigned : out.members[after[unit]].after);
    if (before[unit] != after[unit]) out.moves.push_back({unit, before[unit], after[unit]});
  }
  return out;
}

std::uint32_t processes_that_run(const sdk::TaskView& view, std::uint32_t subtopology) {
  if (view.all_run_all()) return view.process_count();
  std::vector<bool> runs(view.process_count());
  for (std::uint32_t member = 0; member < view.member_count(); ++member) {
    if (view.runs(member, subtopology)) runs[view.member_processes()[member]] = true;
  }
  return static_cast<std::uint32_t>(std::count(runs.begin(), runs.end(), true));
}

Comparison with_standbys(Comparison out, const sdk::TaskAssignment& result) {
  const sdk::TaskView& view = result.input();
  std::vector<std::uint32_t> copies(view.task_count());
  for (std::uint32_t member = 0; member < view.member_count(); ++member) {
    out.members[member].standbys_before = static_cast<std::int32_t>(view.standby(member).size());
    out.members[member].standbys_after = static_cast<std::int32_t>(result.standby(member).size());
    for (const std::uint32_t task : result.standby(member)) ++copies[task];
  }
  out.standbys_missing = 0;
  for (std::uint32_t part = 0; part < view.subtopology_count(); ++part) {
    if (!view.is_stateful(part) || view.num_standby_replicas() == 0) continue;
    const std::uint32_t wanted =
        std::min(view.num_standby_replicas(), std::max(processes_that_run(view, part), 1U) - 1);
    for (std::uint32_t task = view.task_first()[part]; task < view.task_first()[part + 1]; ++task) {
      out.standbys_missing += static_cast<std::int32_t>(wanted - std::min(wanted, copies[task]));
    }
  }
  return out;
}

Comparison compare_tasks(const sdk::TaskAssignment& result) {
  const sdk::TaskView& view = result.input();
  std::vector<std::uint32_t> before(view.task_count(), MUSTER_NONE);
  for (std::uint32_t member = 0; member < view.member_count(); ++member) {
    for (const std::uint32_t task : view.active(member)) before[task] = member;
  }
  Comparison out = with_moves(without_moves(view, view.subtopology_ids(), view.task_first()),
                              before, result.active_member());
  return with_standbys(std::move(out), result);
}

// A partition can have several members. One that loses it and one that gains it make one move.
std::vector<Comparison::Move> paired_moves(std::vector<base::Holding> lost,
                                           std::vector<base::Holding> gained) {
  for (auto* list : {&lost, &gained}) {
    std::ranges::sort(*list);
    list->emplace_back(MUSTER_NONE, MUSTER_NONE);  // ends the merge
  }
  std::vector<Comparison::Move> moves;
  for (auto from = lost.begin(), to = gained.begin();;) {
    const std::uint32_t unit = std::min(from->first, to->first);
    if (unit == MUSTER_NONE) return moves;
    const auto take = [unit](auto& at) { return at->first == unit ? (at++)->second : MUSTER_NONE; };
    moves.push_back({unit, take(from), take(to)});
  }
}

Comparison compare_shares(const sdk::ShareAssignment& result) {
  const sdk::ShareView& view = result.input();
  Comparison out = without_moves(view, view.topic_names(), view.topic_first());
  std::vector<base::Holding> lost, gained;
  std::vector<bool> is_assigned(view.partition_count());
  for (std::uint32_t member = 0; member < view.member_count(); ++member) {
    const auto before = view.current(member);
    const auto after = result.of(member);
    out.members[member].before = static_cast<std::int32_t>(before.size());
    out.members[member].after = static_cast<std::int32_t>(after.size());
    for (const std::uint32_t unit : before) {
      if (!std::ranges::binary_search(after, unit)) lost.emplace_back(unit, member);
    }
    for (const std::uint32_t unit : after) {
      is_assigned[unit] = true;
      if (!std::ranges::binary_search(before, unit)) gained.emplace_back(unit, member);
    }
  }
  for (std::uint32_t unit = 0; unit < is_assigned.size(); ++unit) {
    if (view.is_assignable(unit) && !is_assigned[unit]) ++out.unassigned;
  }
  out.moves = paired_moves(std::move(lost), std::move(gained));
  return out;
}

std::vector<base::Holding> holdings_by_owner(Owners owners) {
  std::vector<base::Holding> all;
  for (std::uint32_t unit = 0; unit < owners.size(); ++unit) {
    if (owners[unit] != MUSTER_NONE) all.emplace_back(unit, owners[unit]);
  }
  return all;
}

std::vector<base::Holding> holdings_by_member(std::uint32_t members, const auto& units_of) {
  std::vector<base::Holding> all;
  for (std::uint32_t member = 0; member < members; ++member) {
    for (const std::uint32_t unit : units_of(member)) all.emplace_back(unit, member);
  }
  std::ranges::sort(all);
  return all;
}

}  // namespace

Comparison compare(const GroupType& type, const sdk::TaskResult& result) {
  if (type.assignor_interface == MUSTER_IFACE_TASK_ASSIGNOR) return compare_tasks(result.tasks());
  if (type.assignor_interface == MUSTER_IFACE_SHARE_ASSIGNOR) {
    return compare_shares(result.shares());
  }
  const auto [view, owners] = result.partitions();
  return with_moves(without_moves(view, view.topic_names(), view.topic_first()),
                    {view.table()->current_owner, owners.size()}, owners);
}

std::vector<Comparison::Move> Holdings::moves() const {
  std::vector<base::Holding> lost, gained;
  std::ranges::set_difference(before, after, std::back_inserter(lost));
  std::ranges::set_difference(after, before, std::back_inserter(gained));
  return paired_moves(std::move(lost), std::move(gained));
}

base::TopicBalances Holdings::balances(std::span<const std::string> topics) const {
  std::vector<base::TopicBalance> all;
  for (std::size_t topic = 0; topic < topics.size(); ++topic) {
    const auto size = static_cast<std::int32_t>(first_unit[topic + 1] - first_unit[topic]);
    all.push_back({topics[topic], size, subscribers[topic]});
  }
  return base::balances_of(std::move(all), loads, before, after);
}

Holdings holdings_of(const GroupType& type, const sdk::TaskResult& result) {
  const auto copy = [](auto of) { return std::vector(of.begin(), of.end()); };
  if (type.assignor_interface == MUSTER_IFACE_TASK_ASSIGNOR) {
    const sdk::TaskAssignment tasks = result.tasks();
    const sdk::TaskView& view = tasks.input();
    return {
        holdings_by_member(view.member_count(), [&](auto member) { return view.active(member); }),
        holdings_by_owner(tasks.active_member()), copy(view.loads()), copy(view.task_first()),
        base::subscriber_counts(*view.table())};
  }
  if (type.assignor_interface == MUSTER_IFACE_SHARE_ASSIGNOR) {
    const sdk::ShareAssignment shares = result.shares();
    const sdk::ShareView& view = shares.input();
    return {
        holdings_by_member(view.member_count(), [&](auto member) { return view.current(member); }),
        holdings_by_member(view.member_count(), [&](auto member) { return shares.of(member); }),
        copy(view.loads()), copy(view.topic_first()),
        base::subscriber_counts(*view.table()->group)};
  }
  const auto [view, owners] = result.partitions();
  return {holdings_by_owner(view.current_owner()), holdings_by_owner(owners), copy(view.loads()),
          copy(view.topic_first()), base::subscriber_counts(*view.table())};
}

}  // namespace muster::groups
