#include <common/measurements.hpp>

#include <common/comparison.hpp>

#include <algorithm>
#include <cstdint>
#include <string>
#include <string_view>

namespace muster::groups {

void Measurements::measure(const Comparison& comparison, Run& run) {
  run.moved = static_cast<std::int32_t>(std::ranges::count_if(
      comparison.moves, [](const auto& move) { return move.from != MUSTER_NONE; }));
  run.unassigned = comparison.unassigned;
  run.standbys_missing = comparison.standbys_missing;
  for (const Comparison::Member& member : comparison.members) run.standbys += member.standbys_after;
  if (comparison.members.empty()) return;
  const auto [fewest, most] =
      std::ranges::minmax_element(comparison.members, {}, &Comparison::Member::after);
  run.spread = most->after - fewest->after;
}

std::string Measurements::shortfalls_text(const Run& run) {
  std::string text;
  if (run.unassigned > 0) text += sdk::text(", ", run.unassigned, " unassigned");
  if (run.standbys_missing > 0) text += sdk::text(", ", run.standbys_missing, " standbys missing");
  if (run.held_back > 0) text += sdk::text(", ", run.held_back, " moves wait for warm-ups");
  return text;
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
    context.host.counter(sdk::text("muster_", type.name, "_assignments", suffix), help, labels)
        .add(static_cast<double>(by));
  };
  Run& run = last_[std::string(key.group)][is_shadow ? 1 : 0].emplace(
      Run{std::string(assignor), task.epoch});
  count("", "Assignor runs for groups that have a shadow assignor.", 1);
  if (!result.ok()) {
    run.fault = fault;
    return count("_failed", "Failed assignor runs for groups that have a shadow assignor.", 1);
  }
  measure(compare(type, result), run);
  run.held_back = draft.first_step(result).held_back;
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
  context.host.info("group ", key.group, ": epoch ", task.epoch, " by '", assignor, "' (", role,
                    "): moves ", run.moved, ' ', run.units, ", spread ", run.spread, ", ", run.ms,
                    " ms", shortfalls_text(run));
}

void Measurements::describe_shadow(std::string_view group,
                                   protocol::DescribeAssignorResponse::ShadowRun& out) const {
  const auto found = last_.find(group);
  if (found == last_.end()) return;
  const std::optional<Run>& run = found->second[1];
  if (!run || run->assignor != out.name) return;
  out.epoch = static_cast<std::int32_t>(run->epoch);
  out.fault = run->fault;
  out.moves = run->moved;
  out.spread = run->spread;
  out.unassigned = run->unassigned;
  out.standbys = run->standbys;
  out.standbys_missing = run->standbys_missing;
  out.held_back = run->held_back;
  out.elapsed_ms = run->ms;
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
  add("used", found->second[0]);
  add("shadow", found->second[1]);
  json.end_object();
}

}  // namespace muster::groups
