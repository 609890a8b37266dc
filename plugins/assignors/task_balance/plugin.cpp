// The task assignors `balanced` and `lag-aware`. See docs/decisions/task-balance.md.
#include <muster/sdk/plugin.hpp>

#include <loads/options.hpp>
#include <tasks/rack_aware.hpp>

#include "steps.hpp"

namespace muster::task_balance {
namespace {

// Its acceptable lag covers Kafka Streams' commit interval of 30 s.
constexpr lag_aware::OptionNames names{
    .balance = "group.streams.assignor.lag.aware.balance",
    .empty_stalled = "group.streams.assignor.lag.aware.empty.stalled.members",
    .max_moves = "group.streams.assignor.lag.aware.max.moves",
    .tolerance = "group.streams.assignor.lag.aware.tolerance.percent",
    .lagging_tolerance = "group.streams.assignor.lag.aware.lagging.tolerance.percent",
    .acceptable_lag = "group.streams.assignor.lag.aware.acceptable.lag.ms",
    .catch_up = "group.streams.assignor.lag.aware.catch.up.ms",
    .default_acceptable_lag = "35000",
    .since = "0.3.0"};

void assign_tasks(const sdk::TaskView& view, sdk::TaskSink& out, const auto& place_actives) {
  if (view.member_count() == 0 || view.task_count() == 0) return;
  // Equal shares mean nothing while members of two topology epochs run different tasks.
  if (!view.all_run_all()) return rack_aware::assign_tasks(view, out);
  const Layout layout(view);
  const Indexes active = place_actives(layout);
  out.active(0, active);
  place_standbys(layout, active, out);
}

class Balanced {
 public:
  Balanced(const sdk::Host& /*host*/, const sdk::Options& /*values*/) {}

  static void assign(const sdk::TaskView& view, sdk::TaskSink& out) {
    assign_tasks(view, out, place_by_count);
  }
};

class LagAware : public lag_aware::Configured<names> {
 public:
  static constexpr auto options = options_with();

  using Configured::Configured;

  void assign(const sdk::TaskView& view, sdk::TaskSink& out) const {
    assign_tasks(view, out, [&](const Layout& layout) {
      return place_by_load(layout, [&](const lag_aware::Input& input) {
        return balance(input, settings_of(view.group_id()));
      });
    });
  }
};

}  // namespace
}  // namespace muster::task_balance

MUSTER_PLUGIN(MUSTER_TASK_ASSIGNOR(muster::task_balance::Balanced, "balanced"),
              MUSTER_TASK_ASSIGNOR(muster::task_balance::LagAware, "lag-aware"));
