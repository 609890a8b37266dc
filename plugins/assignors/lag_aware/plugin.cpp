// The `lag-aware` assignor's options and entry point.
#include <muster/sdk/plugin.hpp>

#include <loads/options.hpp>
#include <racks/options.hpp>
#include <racks/view_racks.hpp>

#include <algorithm>
#include <cstdint>
#include <numeric>
#include <vector>

namespace muster::lag_aware {
namespace {

constexpr OptionNames names{
    .balance = "group.consumer.assignor.lag.aware.balance",
    .empty_stalled = "group.consumer.assignor.lag.aware.empty.stalled.members",
    .max_moves = "group.consumer.assignor.lag.aware.max.moves",
    .tolerance = "group.consumer.assignor.lag.aware.tolerance.percent",
    .lagging_tolerance = "group.consumer.assignor.lag.aware.lagging.tolerance.percent",
    .acceptable_lag = "group.consumer.assignor.lag.aware.acceptable.lag.ms",
    .catch_up = "group.consumer.assignor.lag.aware.catch.up.ms",
    .default_acceptable_lag = "7000",
    .since = "0.1.0"};

bool is_in_rack(const sdk::PartitionView& view, std::uint32_t partition, std::uint32_t member) {
  return member != MUSTER_NONE &&
         std::ranges::count(view.partition_racks(partition), view.member_racks()[member]) != 0;
}

// Each rack that has both members and replicas is a zone, and all other members are in one more.
std::vector<std::uint32_t> zones_of(const racks::ViewRacks& racks) {
  std::vector<std::uint32_t> zones;
  for (const std::uint32_t rack : racks.of_member()) zones.push_back(std::min(rack, racks.count()));
  return zones;
}

std::vector<std::uint32_t> subscription_hashes(const sdk::PartitionView& view) {
  std::vector<std::uint32_t> hashes;
  for (std::uint32_t index = 0; index < view.subscription_count(); ++index) {
    const auto topics = view.subscription(index);
    const std::uint32_t sum = std::reduce(topics.begin(), topics.end());
    hashes.push_back(2 * (sum * 0x9e3779b1U + static_cast<std::uint32_t>(topics.size())));
  }
  std::vector<std::uint32_t> by_member;
  for (const std::uint32_t index : view.member_subscription()) by_member.push_back(hashes[index]);
  return by_member;
}

class LagAwareAssignor : public Configured<names> {
 public:
  static constexpr auto options =
      options_with(racks::host_rack_aware_option, racks::rack_aware_option);

  LagAwareAssignor(const sdk::Host& host, const sdk::Options& values)
      : Configured(host, values), rack_aware_(values, racks::rack_aware_name) {}

  void assign(const sdk::PartitionView& view, sdk::PartitionSink& out) const {
    const Settings settings = settings_of(view.group_id());
    const std::vector<pools::Pool> all = pools::pools_of(view);
    Input input{view.member_count(), all, view.loads(), pools::eligible_owners(view, all)};
    input.workers = input.owners;
    input.subscriptions = subscription_hashes(view);
    input.observe(view, view.topic_first(), view.topic_names());
    if (!settings.by_rate && rack_aware_(view.group_id())) {
      if (const racks::ViewRacks racks(view); racks.matter()) {
        input.zones = zones_of(racks);
        input.effort = [&](std::uint32_t partition, std::uint32_t receiver) {
          const bool is_near = is_in_rack(view, partition, input.owners[partition]);
          if (is_in_rack(view, partition, receiver) == is_near) return Effort::cheap;
          return is_near ? Effort::dear : Effort::welcome;
        };
      }
    }
    out.assign(0, balance(input, settings));
  }

 private:
  sdk::BoolOption rack_aware_;
};

}  // namespace
}  // namespace muster::lag_aware

MUSTER_PLUGIN(MUSTER_PARTITION_ASSIGNOR(muster::lag_aware::LagAwareAssignor, "lag-aware"));
