#include <common/preview_response.hpp>

#include <base/busiest.hpp>
#include <base/clauses.hpp>

#include <algorithm>
#include <cstdint>

namespace muster::groups {

using protocol::RebalanceGroupResponse;

RebalanceGroupResponse to_response(const Comparison& comparison, const FirstStep& first) {
  constexpr std::size_t max_listed_moves = 10'000;
  RebalanceGroupResponse out;
  out.unassigned = comparison.unassigned;
  out.move_count = static_cast<std::int32_t>(comparison.moves.size());
  out.standbys_missing = comparison.standbys_missing;
  out.held_back = first.held_back;
  out.warmups = first.warmups;
  for (const Comparison::Member& one : comparison.members) {
    const std::int32_t meanwhile = first.held_back == 0 ? 0 : first.active[out.members.size()];
    out.members.push_back({one.id, one.client_id, one.before, one.after, one.standbys_before,
                           one.standbys_after, meanwhile, one.instance_id, one.client_host});
  }
  std::size_t topic = 0;
  for (const auto& [unit, from, to] : comparison.moves) {
    if (out.moves.size() == max_listed_moves) break;
    while (comparison.first_unit[topic + 1] <= unit) ++topic;
    out.moves.push_back({sdk::to_view(comparison.topics[topic]),
                         static_cast<std::int32_t>(unit - comparison.first_unit[topic]),
                         static_cast<std::int32_t>(from),
                         static_cast<std::int32_t>(to),
                         {}});
  }
  return out;
}

void add_reasons(const muster_assignor_outcome& outcome, const Comparison& comparison,
                 RebalanceGroupResponse& out) {
  const auto listed = std::span(comparison.moves).first(out.moves.size());
  for (const muster_reason& reason : std::span(outcome.reasons, outcome.reason_count)) {
    const auto moves = std::ranges::equal_range(listed, reason.unit, {}, &Comparison::Move::unit);
    for (auto move = moves.begin(); move != moves.end(); ++move) {
      out.moves[static_cast<std::size_t>(move - listed.begin())].reason = sdk::to_view(reason.text);
    }
  }
}

void add_balances(const base::TopicBalances& balances, RebalanceGroupResponse& out) {
  out.topic_count = balances.count;
  out.piled_count = balances.piled;
  for (const base::TopicBalance& topic : balances.worst) {
    auto& row = out.topics.emplace_back();
    row.name = topic.name;
    row.partitions = topic.partitions;
    row.subscribers = topic.subscribers;
    row.least_before = topic.before.least;
    row.most_before = topic.before.most;
    row.least_after = topic.after.least;
    row.most_after = topic.after.most;
    base::copy_peak(topic.rate_percent, row.rate_percent);
    row.piled = topic.is_piled;
  }
}

std::string unread_text(const GroupType& type, const Comparison& comparison) {
  return sdk::text(comparison.unassigned, " of ", comparison.first_unit.back(),
                   type.assignor_interface == MUSTER_IFACE_TASK_ASSIGNOR ? " tasks" : " partitions",
                   " unread");
}

std::string add_outlook(const GroupType& type, std::span<const muster_outlook> outlook,
                        RebalanceGroupResponse& out) {
  std::string warning;
  std::string unread;
  for (const auto& [change, fault, result] : outlook) {
    auto& row = out.outlook.emplace_back();
    row.change = sdk::to_view(change);
    row.fault = sdk::to_view(fault);
    if (warning.empty() && !row.fault.empty())
      warning = sdk::text("the assignor fails ", row.change, ": ", row.fault);
    if (result.size == 0) continue;
    const Comparison comparison = compare(type, {MUSTER_OK, result});
    const auto [least, most] =
        std::ranges::minmax(comparison.members, {}, &Comparison::Member::after);
    row.move_count = static_cast<std::int32_t>(comparison.moves.size());
    row.least = least.after;
    row.most = most.after;
    row.unassigned = comparison.unassigned;
    if (unread.empty() && row.unassigned > out.unassigned)
      unread = sdk::text(row.change, ", the assignor leaves ", unread_text(type, comparison));
  }
  base::add_clause(warning, unread);
  return warning;
}

}  // namespace muster::groups
