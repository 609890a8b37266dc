#include <common/measurements.hpp>

#include <base/topic_balance.hpp>
#include <common/comparison.hpp>

#include <algorithm>
#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <utility>

namespace muster::groups {
namespace {

// A failing shadow may hang or crash, so it is tried as rarely as a failing assignor in use.
constexpr std::int64_t failed_shadow_pause_ms = 30'000;
// Between two lines about a periodic shadow in one epoch.
constexpr std::int64_t shadow_log_pause_ms = 60'000;

std::size_t shape_of(const Comparison& comparison) {
  std::string text;
  for (const Comparison::Member& member : comparison.members) text.append(member.id) += '\n';
  for (std::size_t topic = 0; topic < comparison.topics.size(); ++topic) {
    text += sdk::text(sdk::to_view(comparison.topics[topic]), ' ', comparison.first_unit[topic + 1],
                      ' ');
  }
  return std::hash<std::string>{}(text);
}

}  // namespace

std::uint32_t shadow_period_ms(const CallbackContext& context, const GroupSettings& settings,
                               std::string_view group) {
  const std::string_view shadow = settings.shadow_assignor(group);
  if (shadow.empty() || !context.shard.describes_assignors()) return 0;
  const auto* info = context.shard.find_assignor(settings.type().kind_of(shadow), group);
  constexpr std::uint32_t periodic = MUSTER_ASSIGNOR_PERIODIC | MUSTER_ASSIGNOR_WANTS_LOADS;
  if (info == nullptr || (info->flags & periodic) == 0) return 0;
  return static_cast<std::uint32_t>(
      std::min<std::int64_t>(settings.assignor_period_ms(group), INT32_MAX));
}

std::int64_t shadow_pause_ms(const CallbackContext& context, const sdk::TaskResult& result) {
  const muster_assignor_outcome* outcome = context.shard.assignor_outcome();
  const bool has_failed = !result.ok() && outcome != nullptr && outcome->fault.size != 0;
  return has_failed ? failed_shadow_pause_ms : 0;
}

void Measurements::measure(const Comparison& comparison, Run& run) {
  run.moved = static_cast<std::int32_t>(std::ranges::count_if(
      comparison.moves, [](const auto& move) { return move.from != MUSTER_NONE; }));
  run.moves = run.moved;
  run.unassigned = comparison.unassigned;
  run.standbys_missing = comparison.standbys_missing;
  for (const Comparison::Member& member : comparison.members) run.standbys += member.standbys_after;
  if (comparison.members.empty()) return;
  const auto [fewest, most] =
      std::ranges::minmax_element(comparison.members, {}, &Comparison::Member::after);
  run.spread = most->after - fewest->after;
}

void Measurements::log(const CallbackContext& context, std::string_view group,
                       std::string_view role, const Run& run) {
  std::string text;
  if (run.unassigned > 0) text += sdk::text(", ", run.unassigned, " unassigned");
  if (run.standbys_missing > 0) text += sdk::text(", ", run.standbys_missing, " standbys missing");
  if (run.held_back > 0) text += sdk::text(", ", run.held_back, " moves wait for warm-ups");
  if (run.busiest.is_known())
    text += "; busiest member: " + base::busiest_text(run.busiest, std::ssize(run.topics));
  if (!run.warning.empty()) text += "; " + run.warning;
  context.host.info("group ", group, ": epoch ", run.epoch, " by '", run.assignor, "' (", role,
                    "): moves ", run.moves, ' ', run.units, ", spread ", run.spread, ", ", run.ms,
                    " ms", text);
}

void Measurements::take(const CallbackContext& context, const GroupSettings& settings,
                        const DraftCore& draft, const sdk::Task& task,
                        const sdk::TaskResult& result) {
  const OffloadKey key = parse_offload_key(task.key);
  if (settings.shadow_assignor(key.group).empty()) return forget(key.group);
  const muster_assignor_outcome* outcome = context.shard.assignor_outcome();
  const std::string_view fault =
      outcome == nullptr ? "unknown cause" : sdk::to_view(outcome->fault);
  if (!result.ok() && fault.empty()) return;  // the run was withdrawn
  const GroupType& type = settings.type();
  const std::string_view assignor = assignor_of(task.kind);
  const bool is_shadow = key.offload == Offload::shadow;
  const std::string_view role = is_shadow ? "shadow" : "used";
  const std::string labels = sdk::text(sdk::label("assignor", assignor), ",role=", role);
  const auto count = [&](std::string_view suffix, std::string_view help, std::int64_t by) {
    // The host keeps the series while the assignor is loaded.
    sdk::OwnedMetric(
        context.host.counter(sdk::text("muster_", type.name, "_assignments", suffix), help, labels))
        .add(static_cast<double>(by));
  };
  Runs& runs = last_[std::string(key.group)];
  if (is_shadow) runs.pending.reset();
  Run run{std::string(assignor), static_cast<std::uint32_t>(task.epoch),
          std::string(draft.wanted_assignor())};
  // A shadow's result is a comparison with the group's assignor, so a swap ends it.
  if (!is_shadow && runs.shadow &&
      (runs.shadow->wanted != run.wanted || runs.shadow->assignor == assignor)) {
    runs.shadow.reset();
  }
  count("", "Assignor runs for groups that have a shadow assignor.", 1);
  if (!result.ok()) {
    run.fault = fault;
    (is_shadow ? runs.shadow : runs.used) = std::move(run);
    return count("_failed", "Failed assignor runs for groups that have a shadow assignor.", 1);
  }
  const Comparison comparison = compare(type, result);
  measure(comparison, run);
  FirstStep first = draft.first_step(result);
  run.held_back = first.held_back;
  const bool has_tasks = type.assignor_interface == MUSTER_IFACE_TASK_ASSIGNOR;
  run.units = has_tasks ? "tasks" : "partitions";
  if (has_tasks) run.ms = result.tasks().elapsed_ms();
  if (outcome != nullptr) run.ms = outcome->elapsed_us / 1000;
  count(sdk::text("_moved_", run.units), "Moves between members in the measured assignments.",
        run.moved);
  count("_spread",
        "Difference between the most and the fewest partitions or active tasks per member, summed "
        "over the measured assignments.",
        run.spread);
  count("_ms", "Total time spent computing the measured assignments.", run.ms);
  if (!is_shadow) return log(context, key.group, role, runs.used.emplace(std::move(run)));
  for (const muster_str topic : comparison.topics) run.topics.emplace_back(sdk::to_view(topic));
  run.is_periodic = shadow_period_ms(context, settings, key.group) != 0;
  runs.pending = Pending{std::move(run), shape_of(comparison), holdings_of(type, result),
                         std::move(first.waiting)};
}

void Measurements::keep_target(const GroupType& type, const sdk::Task& task,
                               const sdk::TaskResult& result) {
  const OffloadKey key = parse_offload_key(task.key);
  const auto found = last_.find(key.group);
  if (found == last_.end() || !result.ok()) return;
  found->second.target =
      Target{static_cast<std::uint32_t>(task.epoch), key.offload == Offload::trial,
             shape_of(compare(type, result)), holdings_of(type, result).after};
}

void Measurements::settle(const CallbackContext& context, const DraftCore& draft) {
  const auto found = last_.find(draft.group_id);
  if (found == last_.end() || !found->second.pending) return;
  std::optional<Pending>& pending = found->second.pending;
  const std::optional<Target>& target = found->second.target;
  const std::uint64_t epoch = pending->run.epoch;
  // The probe of a failed assignor has no shadow run, and may hang.
  const RunInFlight& trial = draft.next_schedule().trial;
  if (std::cmp_equal(trial.epoch, epoch) && trial.trigger.cause != Cause::recovery) return;
  const bool is_overtaken = target && target->epoch > epoch && !target->is_of_trial;
  if (is_overtaken) return pending.reset();  // That assignment has a shadow run of its own.
  if (target && target->epoch >= epoch && target->shape == pending->shape) {
    pending->holdings.before = target->holdings;
  } else if (draft.assignment_epoch() < draft.epoch()) {
    return;
  }
  publish_shadow(context, draft.group_id);
}

void Measurements::publish_shadow(const CallbackContext& context, std::string_view group) {
  const auto found = last_.find(group);
  if (found == last_.end() || !found->second.pending) return;
  Pending& pending = *found->second.pending;
  Run& run = found->second.shadow.emplace(std::move(pending.run));
  const std::vector<Comparison::Move> moves = pending.holdings.moves();
  run.moves = static_cast<std::int32_t>(moves.size());
  run.held_back = static_cast<std::int32_t>(std::ranges::count_if(pending.waiting, [&](auto task) {
    return std::ranges::binary_search(moves, task, {}, &Comparison::Move::unit);
  }));
  run.busiest = pending.holdings.busiest();
  run.warning = base::piling_warning(pending.holdings.balances(run.topics), run.units == "tasks");
  found->second.pending.reset();
  Logged now{sdk::text(run.epoch, ' ', run.assignor), run.moves, context.monotonic_ms()};
  Logged& last = found->second.logged;
  if (run.is_periodic && now.run == last.run &&
      (now.moves == last.moves || now.at_ms - last.at_ms < shadow_log_pause_ms)) {
    return;
  }
  last = std::move(now);
  log(context, group, "shadow", run);
}

std::span<const std::string> Measurements::shadow_topics(std::string_view group) const {
  const auto found = last_.find(group);
  if (found == last_.end() || !found->second.shadow) return {};
  return found->second.shadow->topics;
}

void Measurements::describe_shadow(std::string_view group,
                                   protocol::DescribeAssignorResponse::ShadowRun& out) const {
  const auto found = last_.find(group);
  if (found == last_.end()) return;
  const std::optional<Run>& run = found->second.shadow;
  if (!run || run->assignor != out.name) return;
  out.epoch = static_cast<std::int32_t>(run->epoch);
  out.fault = run->fault;
  out.moves = run->moves;
  out.spread = run->spread;
  out.unassigned = run->unassigned;
  out.standbys = run->standbys;
  out.standbys_missing = run->standbys_missing;
  out.held_back = run->held_back;
  out.elapsed_ms = run->ms;
  out.topic_count = static_cast<std::int32_t>(run->topics.size());
  out.warning = run->warning;
  base::copy_peak(run->busiest.lag, out.busiest_lag);
  base::copy_peak(run->busiest.rate, out.busiest_rate);
}

void Measurements::write(std::string_view group, sdk::JsonWriter& json) const {
  const auto found = last_.find(group);
  if (found == last_.end()) return;
  const auto add = [&](std::string_view role, const std::optional<Run>& run) {
    if (!run) return;
    json.key(role).begin_object().field("name", run->assignor).field("epoch", run->epoch);
    json.field("failed", !run->fault.empty());
    if (run->fault.empty()) {
      json.field(sdk::text("moved_", run->units), run->moved);
      json.field("spread", run->spread).field("ms", run->ms).field("unassigned", run->unassigned);
    }
    if (run->standbys_missing >= 0) {
      json.field("standbys", run->standbys).field("standbys_missing", run->standbys_missing);
      json.field("held_back", run->held_back);
    }
    json.end_object();
  };
  json.key("assignors").begin_object();
  add("used", found->second.used);
  add("shadow", found->second.shadow);
  json.end_object();
}

}  // namespace muster::groups
