// The options that turn on or preview server-side assignment for classic members. The classic and
// consumer plugins both declare them. Any thread.
#pragma once

#include <muster/abi/partition_assignor.h>
#include <common/group_settings.hpp>
#include <muster/sdk/options.hpp>

#include <string_view>

namespace muster::groups {

inline constexpr muster_option consumer_assignor_name =
    sdk::string_option("consumer.assignor.name")
        .per_group()
        .names(MUSTER_IFACE_PARTITION_ASSIGNOR)
        .doc("Assignor of the group, whatever its members prefer; applies to classic members too.");

inline constexpr muster_option consumer_assignor_shadow =
    shadow_option("consumer.assignor.shadow", MUSTER_IFACE_PARTITION_ASSIGNOR);

// The host declares it too, and applies it.
inline constexpr muster_option co_partitioned_config =
    sdk::bool_option("consumer.assignor.co.partitioned")
        .per_group()
        .by_default("false")
        .doc("Gives one member the partitions that have the same number, whatever the assignor.")
        .since("0.3.0");

inline constexpr muster_option assignor_classic_enable =
    sdk::bool_option("group.consumer.assignor.classic.enable")
        .by_default("false")
        .doc("Use server-side assignors for all classic consumer groups that can follow one.");

class ServerAssignmentOption {
 public:
  explicit ServerAssignmentOption(const sdk::Options& options)
      : for_all_(sdk::BoolOption(options, assignor_classic_enable.name)()),
        assignor_(options, consumer_assignor_name.name) {}

  [[nodiscard]] bool is_for_all() const { return for_all_; }
  [[nodiscard]] bool operator()(std::string_view group) const {
    return for_all_ || !assignor_(group).empty();
  }

 private:
  bool for_all_;
  sdk::StringOption assignor_;
};

}  // namespace muster::groups
