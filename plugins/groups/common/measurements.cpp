#include <common/measurements.hpp>

#include <common/comparison.hpp>

#include <algorithm>
#include <cstdint>
#include <string>
#include <string_view>

namespace muster::groups {
namespace {

std::int32_t spread_of(const Comparison& comparison) {
  if (comparison.members.empty()) return 0;
  const auto [fewest, most] =
      std::ranges::minmax_element(comparison.members, {}, &Comparison::Member::after);
  return most->after - fewest->after;
}

}  // namespace

void Measurements::take(const CallbackContext& context, const GroupSettings& settings,
                        const sdk::Task& task, const sdk::TaskResult& result) {
  const OffloadKey key = parse_offload_key(task.key);
  if (settings.shadow_assignor(key.group).empty()) return forget(key.group);
  const GroupType& type = settings.type();
  const std::string_view assignor = assignor_of(task.kind);
  const bool is_shadow = key.offload == Offload::shadow;
  const std::string_view role = is_shadow ? "shadow" : "used";
  const std::string labels = sdk::text(sdk::label("assignor", assignor), ",role=", role);
  const auto count = [&](std::string_view suffix, std::string_view help, std::int64_t by) {
    context.host.counter(sdk::text("muster_", type.name, "_assignments", suffix), help, labels)
        .add(static_cast<double>(by));
  };
  std::optional<Run>& run = last_[std::string(key.group)][is_shadow ? 1 : 0];
  run = Run{std::string(assignor), task.epoch, !result.ok()};
  count("", "Assignor runs for groups that have a shadow assignor.", 1);
  if (!result.ok()) {
    return count("_failed", "Failed assignor runs for groups that have a shadow assignor.", 1);
  }
  const Comparison comparison = compare(type, result);
  const std::int64_t moved = std::ranges::count_if(
      comparison.moves, [](const auto& move) { return move.from != MUSTER_NONE; });
  const std::int32_t spread = spread_of(comparison);
  const bool has_tasks = type.assignor_interface == MUSTER_IFACE_TASK_ASSIGNOR;
  const std::string_view units = has_tasks ? "tasks" : "partitions";
  std::int64_t ms = has_tasks ? result.tasks().elapsed_ms() : 0;
  if (const auto* outcome = context.shard.assignor_outcome()) ms = outcome->elapsed_us / 1000;
  count(sdk::text("_moved_", units), "Moves between members in the measured assignments.", moved);
  count("_spread",
        "Difference between the most and the fewest partitions or active tasks per member, summed "
        "over the measured assignments.",
        spread);
  count("_ms", "Total time spent computing the measured assignments.", ms);
  run = Run{std::string(assignor), task.epoch, false, units, moved, spread, ms};
  context.host.info("group ", key.group, ": epoch ", task.epoch, " by '", assignor, "' (", role,
                    "): moves ", moved, ' ', units, ", spread ", spread, ", ", ms, " ms");
}

void Measurements::write(std::string_view group, sdk::JsonWriter& json) const {
  const auto found = last_.find(group);
  if (found == last_.end()) return;
  const auto add = [&](std::string_view role, const std::optional<Run>& run) {
    if (!run) return;
    json.key(role).begin_object().field("name", run->assignor).field("epoch", run->epoch);
    json.field("failed", run->has_failed);
    if (!run->has_failed) {
      json.field(sdk::text("moved_", run->units), run->moved);
      json.field("spread", run->spread).field("ms", run->ms);
    }
    json.end_object();
  };
  json.key("assignors").begin_object();
  add("used", found->second[0]);
  add("shadow", found->second[1]);
  json.end_object();
}

}  // namespace muster::groups
