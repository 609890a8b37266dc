#include "admin/api/group_view.hpp"

#include "admin/operations/group_inspection.hpp"
#include "admin/operations/group_lag.hpp"
#include "admin/operations/group_reading.hpp"
#include "admin/operations/plugin_report.hpp"

#include <muster/protocol/messages/metadata_request.hpp>
#include <muster/protocol/messages/metadata_response.hpp>

#include <algorithm>
#include <numeric>
#include <set>

namespace muster::host {
namespace group_view {
namespace {

using Unit = GroupView::Unit;

std::set<Unit> units_of(const PartitionsByTopic& all) {
  std::set<Unit> units;
  for (const auto& [name, numbers] : all) {
    for (const std::int32_t number : numbers) units.emplace(name, number);
  }
  return units;
}

// The report is older than the members, so what it names may have a new owner by now.
void add_revocations(const std::string& report, std::vector<MemberRow>& members) {
  const auto revocations = parse_fields(report).revoking;
  if (revocations.empty()) return;
  std::set<Unit> owned;
  for (const MemberRow& member : members) owned.merge(units_of(member.active()));
  for (MemberRow& member : members) {
    const auto held = revocations.find(member.id);
    if (held == revocations.end()) continue;
    for (const Unit& unit : units_of(held->second)) {
      if (!owned.contains(unit)) member.revoking[unit.first].push_back(unit.second);
    }
  }
}

// A sub-topology has as many tasks as its largest input has partitions.
void count_tasks(Client& client, GroupView& view) {
  std::map<std::string, std::int32_t, std::less<>> sizes;
  for (const auto& [id, subtopology] : view.description.subtopologies) {
    for (const std::string& topic : subtopology.inputs()) sizes[topic] = 0;
  }
  if (sizes.empty()) return;
  protocol::MetadataRequest request;
  request.allow_auto_topic_creation = false;
  for (const auto& [name, size] : sizes) request.topics->emplace_back().name = name;
  const auto reply = client.ask<protocol::MetadataResponse>(request);
  if (!reply) return;
  for (const auto& topic : reply->message.topics) {
    const auto size = sizes.find(topic.name.value_or(""));
    if (size != sizes.end()) size->second = static_cast<std::int32_t>(topic.partitions.size());
  }
  for (const auto& [id, subtopology] : view.description.subtopologies) {
    std::set<std::int32_t> counts;
    for (const std::string& topic : subtopology.inputs()) counts.insert(sizes[topic]);
    if (!counts.empty() && !counts.contains(0)) view.task_counts[id] = *counts.rbegin();
  }
}

std::string why_lag_is_missing(const GroupDescription& description) {
  if (!description.offsets_unknown.empty()) return description.offsets_unknown;
  if (!description.ends_unknown.empty()) return description.ends_unknown;
  bool has_offsets = false;
  for (const OffsetRow& row : description.offsets) {
    if (!row.committed && !row.lag()) continue;
    has_offsets = true;
    if (row.lag()) continue;
    return "the end offset of partition " + std::to_string(row.partition) + " of topic '" +
           row.topic + "' is unknown: " + row.end.error().what;
  }
  return has_offsets ? description.lag_times_unknown : "the group has no offsets";
}

void sum_lags(GroupView& view) {
  const GroupDescription& description = view.description;
  std::map<std::string, std::vector<std::string>> readers;  // the sub-topologies of each topic
  for (const auto& [id, subtopology] : description.subtopologies) {
    for (const std::string& topic : subtopology.inputs()) readers[topic].push_back(id);
  }
  const bool has_tasks = description.group.type == "streams";
  for (const OffsetRow& row : description.offsets) {
    if (row.is_unwatched || (!row.committed && !row.lag())) continue;
    add_known_lag(view.lag, row.lag());
    const GroupView::Delay delay{row.lag_ms, row.stuck_ms ? 1 : 0};
    view.delay.add(delay);
    for (const std::string& name : has_tasks ? readers[row.topic] : std::vector{row.topic}) {
      add_known_lag(view.unit_lags[{name, row.partition}], row.lag());
      view.unit_delays[{name, row.partition}].add(delay);
    }
  }
  for (const auto& [unit, lag] : view.unit_lags) view.max_lag = std::max(view.max_lag, lag);
  for (const MemberRow& member : description.members) {
    add_known_lag(view.member_lags.emplace_back(view.lag_of(member.active())),
                  view.lag_of(member.revoking));
  }
  view.lag_unknown = why_lag_is_missing(description);
}

void find_unowned(GroupView& view) {
  std::set<Unit> placed;
  for (const MemberRow& member : view.description.members) {
    for (const auto* units : {&member.active(), &member.revoking, member.active_target()}) {
      if (units != nullptr) placed.merge(units_of(*units));
    }
  }
  for (const auto& [unit, lag] : view.unit_lags) {
    if (!placed.contains(unit)) view.unowned.push_back(unit);
  }
}

// An unknown lag comes last.
std::vector<std::size_t> order_by_lag(const std::vector<std::optional<std::int64_t>>& lags) {
  std::vector<std::size_t> order(lags.size());
  std::iota(order.begin(), order.end(), 0);
  std::ranges::sort(order, [&](std::size_t a, std::size_t b) {
    return lags[a] != lags[b] ? lags[a] > lags[b] : a < b;
  });
  return order;
}

// A share group does not report targets, but its members reach them without a revocation.
std::set<Unit> target_of(const GroupView& view, const std::string& id) {
  const auto& members = view.description.members;
  const auto at = std::ranges::lower_bound(members, id, {}, &MemberRow::id);
  if (at == members.end() || at->id != id) return {};
  return units_of(at->active_target() != nullptr ? *at->active_target() : at->active());
}

std::optional<std::int64_t> lag_of_target(const GroupView& view, const std::set<Unit>& target,
                                          std::int32_t reported_size) {
  if (!view.lag || std::ssize(target) != reported_size) return std::nullopt;
  std::optional<std::int64_t> sum;
  for (const Unit& unit : target) add_known_lag(sum, view.lag_of(unit));
  return target.empty() ? 0 : sum;
}

}  // namespace
}  // namespace group_view

void add_known_lag(std::optional<std::int64_t>& sum, std::optional<std::int64_t> lag) {
  if (lag) sum = sum.value_or(0) + *lag;
}

std::optional<std::int64_t> GroupView::lag_of(const Unit& unit) const {
  const auto at = unit_lags.find(unit);
  return at == unit_lags.end() ? std::nullopt : at->second;
}

std::optional<std::int64_t> GroupView::lag_of(const PartitionsByTopic& units) const {
  std::optional<std::int64_t> sum;
  for (const auto& [name, numbers] : units) {
    for (const std::int32_t number : numbers) add_known_lag(sum, lag_of(Unit{name, number}));
  }
  return sum;
}

Outcome<GroupView> read_group_view(Client& client, RecordTimes& times, const std::string& id,
                                   std::int64_t now_ms) {
  const auto found = inspect_group(client, id, {.report = true});
  if (!found) return std::unexpected(found.error());
  GroupView view;
  view.read_ms = now_ms;
  GroupDescription& description = view.description;
  description.group = {id, found->type, found->protocol_type, found->state};
  read_members(client, description);
  group_view::add_revocations(found->report, description.members);
  read_offsets(client, description);
  read_lag_times(client, times, description, now_ms);
  group_view::count_tasks(client, view);
  group_view::sum_lags(view);
  group_view::find_unowned(view);
  view.members_by_lag = group_view::order_by_lag(view.member_lags);
  std::vector<std::optional<std::int64_t>> row_lags;
  row_lags.reserve(description.offsets.size());
  for (const OffsetRow& row : description.offsets) row_lags.push_back(row.lag());
  view.offsets_by_lag = group_view::order_by_lag(row_lags);
  return view;
}

std::vector<LagShift> lag_shifts(const GroupView& view, const GroupView& lags,
                                 const RebalanceReport& report) {
  std::map<std::string, std::set<GroupView::Unit>> targets;
  std::vector<LagShift> shifts;
  for (const auto& member : report.members) {
    const auto& target = targets[member.id] = group_view::target_of(view, member.id);
    shifts.push_back({group_view::lag_of_target(lags, target, member.before), std::nullopt});
  }
  if (std::ssize(report.moves) != report.move_count) return shifts;
  for (const auto& move : report.moves) {
    targets[move.from].erase({move.topic, move.partition});
    targets[move.to].emplace(move.topic, move.partition);
  }
  for (std::size_t i = 0; i < shifts.size(); ++i) {
    const auto& member = report.members[i];
    shifts[i].after = group_view::lag_of_target(lags, targets[member.id], member.after);
  }
  return shifts;
}

}  // namespace muster::host
