// The `lag-aware` assignor's options and entry point.
#include <muster/sdk/plugin.hpp>

#include <loads/options.hpp>

#include <vector>

namespace muster::lag_aware {
namespace {

constexpr OptionNames names{
    .max_moves = "group.consumer.assignor.lag.aware.max.moves",
    .tolerance = "group.consumer.assignor.lag.aware.tolerance.percent",
    .lagging_tolerance = "group.consumer.assignor.lag.aware.lagging.tolerance.percent",
    .acceptable_lag = "group.consumer.assignor.lag.aware.acceptable.lag.ms",
    .catch_up = "group.consumer.assignor.lag.aware.catch.up.ms",
    .default_acceptable_lag = "7000",
    .since = "0.1.0"};

class LagAwareAssignor : public Configured<names> {
 public:
  using Configured::Configured;

  void assign(const sdk::PartitionView& view, sdk::PartitionSink& out) const {
    const std::vector<pools::Pool> all = pools::pools_of(view);
    out.assign(0,
               balance({view.member_count(), all, view.loads(), pools::eligible_owners(view, all)},
                       settings_of(view.group_id())));
  }
};

}  // namespace
}  // namespace muster::lag_aware

MUSTER_PLUGIN(MUSTER_PARTITION_ASSIGNOR(muster::lag_aware::LagAwareAssignor, "lag-aware"));
