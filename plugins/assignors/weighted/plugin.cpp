// The `weighted` assignor gives members partitions in proportion to their configured capacity.
#include <base/ascii.hpp>
#include <muster/sdk/plugin.hpp>

#include <pools/member_patterns.hpp>
#include <pools/options.hpp>
#include <pools/pools.hpp>

#include <algorithm>
#include <charconv>
#include <cmath>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>
#include <system_error>
#include <vector>

namespace muster::weighted {
namespace {

constexpr muster_option host_weights =
    sdk::list_option("group.consumer.assignor.weighted.weights")
        .by_default("")
        .doc(
            "Capacities for the weighted assignor, as PATTERN=WEIGHT by instance id, client id or "
            "host. Other members have weight 1.")
        .since("0.1.0");
constexpr muster_option group_weights = pools::group_override(host_weights);

// Weights are kept in thousandths, so that equal ratios compare equal.
constexpr std::uint32_t unit_weight = 1000;

std::optional<std::uint32_t> parse_weight(std::string_view text) {
  double weight = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), weight);
  const bool in_range = weight == 0 || (weight >= 0.001 && weight <= 1e6);
  if (error != std::errc() || end != text.data() + text.size() || !in_range) return std::nullopt;
  return static_cast<std::uint32_t>(std::lround(weight * unit_weight));
}

class WeightTable {
 public:
  // Throws sdk::Failure for a malformed entry.
  explicit WeightTable(sdk::Strings entries) {
    for (const std::string_view entry : entries) {
      const std::size_t separator = entry.find_last_of("=:");
      if (separator == 0 || separator == std::string_view::npos) {
        patterns_.refuse(entry, "must have the form PATTERN=WEIGHT");
      }
      const auto weight = parse_weight(base::trim(entry.substr(separator + 1), " "));
      if (!weight) patterns_.refuse(entry, "needs a weight of 0, or from 0.001 to 1000000");
      const std::string_view pattern = base::trim(entry.substr(0, separator), " ");
      if (pattern.contains('='))
        patterns_.refuse(entry, "has two weights; separate entries with commas");
      patterns_.add(pattern);
      weights_.push_back(*weight);
    }
  }

  std::vector<std::uint32_t> by_member(const sdk::PartitionView& view) const {
    std::vector<std::uint32_t> weights(view.member_count());
    for (std::uint32_t member = 0; member < weights.size(); ++member) {
      const std::uint32_t entry = patterns_.find(view, member);
      weights[member] = entry == MUSTER_NONE ? unit_weight : weights_[entry];
    }
    return weights;
  }

 private:
  pools::MemberPatterns patterns_{group_weights.name};
  std::vector<std::uint32_t> weights_;  // by pattern
};

class WeightedAssignor {
 public:
  static constexpr muster_option options[] = {host_weights, group_weights};

  WeightedAssignor(const sdk::Host& /*host*/, const sdk::Options& values)
      : entries_(values, group_weights.name) {}

  void validate_options(std::string_view group) const { (void)WeightTable(entries_(group)); }

  void assign(const sdk::PartitionView& view, sdk::PartitionSink& out) const {
    auto weights = WeightTable(entries_(view.group_id())).by_member(view);
    auto all = pools::pools_of(view);
    // Members of weight 0 get only the topics that nobody else subscribes to, in equal shares.
    const auto drained = [&](std::uint32_t member) { return weights[member] == 0; };
    for (pools::Pool& pool : all) {
      if (!std::ranges::all_of(pool.members, drained)) std::erase_if(pool.members, drained);
    }
    std::ranges::replace(weights, 0U, unit_weight);
    out.assign(0, pools::apportion(view, all, weights));
  }

 private:
  sdk::ListOption entries_;
};

}  // namespace
}  // namespace muster::weighted

MUSTER_PLUGIN(MUSTER_PARTITION_ASSIGNOR(muster::weighted::WeightedAssignor, "weighted"));
