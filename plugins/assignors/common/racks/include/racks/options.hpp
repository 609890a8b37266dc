// The options that uniform, range and spread share. Constant data.
#pragma once

#include <muster/sdk/options.hpp>

namespace muster::racks {

inline constexpr const char* rack_aware_name = "consumer.assignor.rack.aware";
inline constexpr const char* host_rack_aware_name = "group.consumer.assignor.rack.aware";
inline constexpr const char* rack_aware_doc =
    "Whether the uniform, range, spread and lag-aware assignors prefer members in the same rack "
    "as a partition's replicas.";

inline constexpr muster_option host_rack_aware_option =
    sdk::bool_option(host_rack_aware_name).by_default("false").doc(rack_aware_doc).since("0.1.0");
inline constexpr muster_option rack_aware_option = sdk::bool_option(rack_aware_name)
                                                       .per_group()
                                                       .default_of(host_rack_aware_name)
                                                       .doc(rack_aware_doc)
                                                       .since("0.1.0");

}  // namespace muster::racks
