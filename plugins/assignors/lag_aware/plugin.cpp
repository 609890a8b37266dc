// The `lag-aware` assignor's options and entry point.
#include <muster/sdk/plugin.hpp>

#include <pools/options.hpp>

#include <cstdint>
#include <string_view>

#include "balancer.hpp"

namespace muster::lag_aware {
namespace {

using pools::group_override;

constexpr muster_option moves_option =
    sdk::int_option("group.consumer.assignor.lag.aware.max.moves")
        .by_default("10")
        .range("0", "100000")
        .doc(
            "The most partitions that one run of lag-aware moves, apart from those for members "
            "that join or leave.")
        .since("0.1.0");
constexpr muster_option tolerance_option =
    sdk::int_option("group.consumer.assignor.lag.aware.tolerance.percent")
        .by_default("33")
        .range("0", "100")
        .doc(
            "How far below a member's load the receiver must stay for a partition to move. At 100, "
            "only lagging members give up partitions.")
        .since("0.1.0");
constexpr muster_option lagging_tolerance_option =
    sdk::int_option("group.consumer.assignor.lag.aware.lagging.tolerance.percent")
        .by_default("10")
        .range("0", "100")
        .doc("The tolerance for a lagging member, if it is lower than the general one.")
        .since("0.1.0");
constexpr muster_option acceptable_lag_option =
    sdk::int_option("group.consumer.assignor.lag.aware.acceptable.lag.ms")
        .by_default("7000")
        .range("0", "86400000")
        .doc(
            "The lag that is ignored, as time at the produce rate. Keep it above the consumers' "
            "commit interval.")
        .since("0.1.0");
constexpr muster_option catch_up_option =
    sdk::int_option("group.consumer.assignor.lag.aware.catch.up.ms")
        .by_default("60000")
        .range("1", "86400000")
        .doc(
            "The time in which a backlog should be consumed. A lower value gives lag more weight "
            "against the produce rate.")
        .since("0.1.0");

class LagAwareAssignor {
 public:
  static constexpr std::uint32_t assignor_flags = MUSTER_ASSIGNOR_WANTS_LOADS;
  static constexpr muster_option options[] = {moves_option,
                                              group_override(moves_option),
                                              tolerance_option,
                                              group_override(tolerance_option),
                                              lagging_tolerance_option,
                                              group_override(lagging_tolerance_option),
                                              acceptable_lag_option,
                                              group_override(acceptable_lag_option),
                                              catch_up_option,
                                              group_override(catch_up_option)};

  LagAwareAssignor(const sdk::Host& /*host*/, const sdk::Options& values)
      : moves_(values, group_override(moves_option).name),
        tolerance_(values, group_override(tolerance_option).name),
        lagging_tolerance_(values, group_override(lagging_tolerance_option).name),
        acceptable_lag_(values, group_override(acceptable_lag_option).name),
        catch_up_(values, group_override(catch_up_option).name) {}

  void assign(const sdk::PartitionView& view, sdk::PartitionSink& out) const {
    const std::string_view group = view.group_id();
    const Settings settings{.max_moves = moves_(group),
                            .tolerance_percent = tolerance_(group),
                            .lagging_tolerance_percent = lagging_tolerance_(group),
                            .acceptable_lag_ms = acceptable_lag_(group),
                            .catch_up_ms = catch_up_(group)};
    out.assign(0, balance(view, settings));
  }

 private:
  sdk::Int64Option moves_;
  sdk::Int64Option tolerance_;
  sdk::Int64Option lagging_tolerance_;
  sdk::Int64Option acceptable_lag_;
  sdk::Int64Option catch_up_;
};

}  // namespace
}  // namespace muster::lag_aware

MUSTER_PLUGIN(MUSTER_PARTITION_ASSIGNOR(muster::lag_aware::LagAwareAssignor, "lag-aware"));
