#include <common/history.hpp>

#include <base/clauses.hpp>

#include <algorithm>
#include <iterator>
#include <string>
#include <vector>

namespace muster::groups {
namespace {

constexpr std::string_view cause_names[] = {
    "other",    "join",      "leave",           "timeout",    "member-change", "metadata",
    "config",   "warmup",    "assignor-change", "fallback",   "recovery",      "load",
    "periodic", "user-data", "operator",        "disconnect", "topology"};
static_assert(std::size(cause_names) == static_cast<std::size_t>(Cause::topology) + 1);

std::string_view timeout_detail(const Trigger& trigger) {
  if (trigger.cause == Cause::disconnect) return disconnect_detail;
  if (trigger.cause != Cause::timeout) return {};
  switch (trigger.expired) {
    case Timer::rebalance: return "it did not revoke in time";
    case Timer::join: return "it did not rejoin in time";
    case Timer::sync: return "it did not fetch its assignment in time";
    default: return "its session expired";
  }
}

// Says why a fallback made the target.
std::string fault_detail(const FallbackState& fallback) {
  const auto failed =
      std::ranges::find(fallback.failed, fallback.wanted, &FailedAssignor::assignor);
  if (failed == fallback.failed.end()) return {};
  return sdk::text("'", failed->assignor.name, "' failed: ", failed->fault);
}

std::string detail_of(const Trigger& trigger, std::string_view client_id) {
  std::string detail(timeout_detail(trigger));
  if (!client_id.empty()) base::add_clause(detail, sdk::text("client ", client_id));
  return detail;
}

std::vector<muster_move> first_moves(const Comparison& comparison, std::size_t most) {
  const auto member_id = [&](std::uint32_t member) {
    return member == MUSTER_NONE ? muster_str{} : sdk::to_str(comparison.members[member].id);
  };
  std::vector<muster_move> moves;
  std::size_t topic = 0;
  for (const auto& [unit, from, to] : comparison.moves) {
    if (moves.size() == most) break;
    while (comparison.first_unit[topic + 1] <= unit) ++topic;
    moves.push_back({comparison.topics[topic], member_id(from), member_id(to),
                     static_cast<std::int32_t>(unit - comparison.first_unit[topic])});
  }
  return moves;
}

}  // namespace

std::string_view name_of(Cause cause) { return cause_names[static_cast<std::size_t>(cause)]; }

void GroupHistory::add_target(const AssignmentState& state, const std::optional<Provenance>& former,
                              const Trigger& trigger, const Comparison& comparison,
                              std::int64_t elapsed_us) const {
  if (!history_.is_kept()) return;
  const auto member =
      std::ranges::find(comparison.members, trigger.member, &Comparison::Member::id);
  std::string detail = detail_of(
      trigger, member == comparison.members.end() ? trigger.client_id : member->client_id);
  const Provenance& assignor = *state.made_by;
  if (former && (former->name != assignor.name || former->build != assignor.build))
    base::add_clause(detail, sdk::text("from ", former->label(), " to ", assignor.label()));
  base::add_clause(detail, fault_detail(state.schedule.fallback));
  const std::int32_t epoch = state.assignment_epoch;
  const std::size_t members = comparison.members.size();
  history_.started(group_,
                   {type_.name, epoch, members, name_of(trigger.cause), trigger.member, detail});
  const std::vector<muster_move> moves = first_moves(comparison, history_.max_moves());
  const bool has_tasks = type_.assignor_interface == MUSTER_IFACE_TASK_ASSIGNOR;
  history_.assigned(group_, {.epoch = epoch,
                             .member_count = members,
                             .assignor = assignor.name,
                             .elapsed_us = elapsed_us,
                             .move_count = static_cast<std::int32_t>(comparison.moves.size()),
                             .moves = moves,
                             .flags = has_tasks ? MUSTER_MOVES_TASKS : 0U,
                             .build = assignor.build_text()});
}

void GroupHistory::add_succession(const AssignmentState& state, const Trigger& trigger,
                                  std::size_t members, std::span<const muster_move> moves) const {
  if (!history_.is_kept()) return;
  std::string detail = detail_of(trigger, trigger.client_id);
  if (!moves.empty()) base::add_clause(detail, "a successor inherits its partitions");
  const std::int32_t epoch = state.assignment_epoch;
  history_.started(group_,
                   {type_.name, epoch, members, name_of(trigger.cause), trigger.member, detail});
  history_.assigned(
      group_, {.epoch = epoch,
               .member_count = members,
               .move_count = static_cast<std::int32_t>(moves.size()),
               .moves = moves.first(std::min<std::size_t>(moves.size(), history_.max_moves()))});
}

void GroupHistory::add_emptied(std::int32_t epoch, const Trigger& trigger) const {
  history_.started(group_, {type_.name, epoch, 0, name_of(trigger.cause), trigger.member,
                            detail_of(trigger, trigger.client_id)});
  history_.assigned(group_, {.epoch = epoch, .move_count = 0});
  history_.settled(group_, epoch);
}

}  // namespace muster::groups
