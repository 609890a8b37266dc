// The options as the host, the manifest and DescribeConfigs see them: Kafka's names and defaults.
// Constant data.
#pragma once

#include <common/member_timing.hpp>
#include <common/server_assignment.hpp>
#include <muster/sdk/options.hpp>

namespace muster::classic {

inline constexpr muster_option declared_options[] = {
    sdk::int_option("group.min.session.timeout.ms")
        .by_default("6000")
        .range("0", "2147483647")
        .doc("Minimum session timeout that a classic group member may request."),
    sdk::int_option("group.max.session.timeout.ms")
        .by_default("1800000")
        .range("0", "2147483647")
        .doc("Maximum session timeout that a classic group member may request."),
    sdk::int_option("group.initial.rebalance.delay.ms")
        .by_default("3000")
        .range("0", "2147483647")
        .doc("How long an empty classic group waits for more members before it first rebalances."),
    sdk::int_option("group.max.size")
        .by_default("2147483647")
        .range("1", "2147483647")
        .doc("Maximum number of members in a classic group."),
    groups::timing_option,
    groups::classic_disconnect_default,
    groups::classic_disconnect_option,
    groups::assignor_classic_enable,
    groups::consumer_assignor_name,
    groups::consumer_assignor_shadow,
};

}  // namespace muster::classic
