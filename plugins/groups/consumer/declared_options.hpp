// The options as the host, the manifest and DescribeConfigs see them: Kafka's names, defaults and
// bounds, and a few of Muster's own. Constant data.
#pragma once

#include <muster/abi/partition_assignor.h>
#include <base/successors.hpp>
#include <common/group_settings.hpp>
#include <common/migration_settings.hpp>
#include <common/server_assignment.hpp>
#include <muster/sdk/options.hpp>

namespace muster::consumer {

inline constexpr const char* since_first = "0.1.0";
inline constexpr const char* int_max = "2147483647";

inline constexpr muster_option declared_options[] = {
    groups::session_timeout_option("group.consumer.session.timeout.ms")
        .by_default("45000")
        .above("group.consumer.heartbeat.interval.ms"),
    groups::min_session_timeout_option("group.consumer.min.session.timeout.ms").by_default("45000"),
    groups::max_session_timeout_option("group.consumer.max.session.timeout.ms").by_default("60000"),
    groups::heartbeat_interval_option("group.consumer.heartbeat.interval.ms").by_default("5000"),
    groups::min_heartbeat_interval_option("group.consumer.min.heartbeat.interval.ms")
        .by_default("5000"),
    groups::max_heartbeat_interval_option("group.consumer.max.heartbeat.interval.ms")
        .by_default("15000"),
    groups::assignment_interval_option("group.consumer.assignment.interval.ms").by_default("1000"),
    groups::min_assignment_interval_option("group.consumer.min.assignment.interval.ms")
        .by_default("0"),
    groups::max_assignment_interval_option("group.consumer.max.assignment.interval.ms")
        .by_default("15000"),
    sdk::int_option("group.consumer.max.size")
        .by_default(int_max)
        .range("1", int_max)
        .doc("Maximum number of members in a consumer group.")
        .since(since_first),
    sdk::list_option("group.consumer.assignors")
        .by_default("uniform,range")
        .names(MUSTER_IFACE_PARTITION_ASSIGNOR)
        .doc("Assignors that members may choose; the first is the default.")
        .since(since_first),
    groups::migration_policy_option("group.consumer.migration.policy")
        .doc("Directions in which a non-empty group may migrate between the classic and consumer "
             "protocols.")
        .since(since_first),
    groups::assignor_classic_enable,
    groups::classic_max_size_option,
    groups::classic_min_session_option,
    groups::classic_max_session_option,
    sdk::int_option("group.consumer.regex.refresh.interval.ms")
        .internal()
        .by_default("600000")
        .range("10000", int_max)
        .doc("How often regular expression subscriptions are resolved again.")
        .since(since_first),
    groups::period_option("group.consumer.assignor.period.ms"),
    groups::on_failure_option("group.consumer.assignor.on.failure"),
    groups::member_tags_option("group.consumer.member.tags"),
    groups::timing_option,
    groups::disconnect_option("group.consumer.disconnect.timeout.ms"),
    groups::classic_disconnect_default,
    groups::classic_disconnect_option,
    groups::assignor_offload_option("group.consumer.assignor.offload.enable").by_default("true"),
    groups::protocols_option,
    sdk::int_option("group.version")
        .internal()
        .by_default("1")
        .range("0", "1")
        .doc("The host's level of the group.version feature.")
        .since(since_first),
    groups::assignor_wait_option,

    groups::session_timeout_option("consumer.session.timeout.ms")
        .per_group()
        .default_of("group.consumer.session.timeout.ms")
        .bounds_of("group.consumer.min.session.timeout.ms", "group.consumer.max.session.timeout.ms")
        .above("consumer.heartbeat.interval.ms"),
    groups::heartbeat_interval_option("consumer.heartbeat.interval.ms")
        .per_group()
        .default_of("group.consumer.heartbeat.interval.ms")
        .bounds_of("group.consumer.min.heartbeat.interval.ms",
                   "group.consumer.max.heartbeat.interval.ms"),
    groups::group_assignment_interval_option("consumer.assignment.interval.ms")
        .per_group()
        .default_of("group.consumer.assignment.interval.ms")
        .bounds_of("group.consumer.min.assignment.interval.ms",
                   "group.consumer.max.assignment.interval.ms"),
    groups::consumer_assignor_shadow,
    groups::period_option("consumer.assignor.period.ms")
        .per_group()
        .default_of("group.consumer.assignor.period.ms"),
    groups::on_failure_option("consumer.assignor.on.failure")
        .per_group()
        .default_of("group.consumer.assignor.on.failure"),
    groups::disconnect_option("consumer.disconnect.timeout.ms")
        .per_group()
        .default_of("group.consumer.disconnect.timeout.ms"),
    groups::member_tags_option("consumer.member.tags")
        .per_group()
        .default_of("group.consumer.member.tags"),
    groups::assignor_offload_option("consumer.assignor.offload.enable")
        .per_group()
        .default_of("group.consumer.assignor.offload.enable"),
    groups::consumer_assignor_name,
    groups::co_partitioned_config,
    sdk::int_option(base::successor_wait_config)
        .per_group()
        .by_default("0")
        .range("0", "600000")
        .doc("Longest time for which a new member in a rolling deploy waits to inherit the "
             "partitions of one that leaves; 0 disables this.")
        .since("0.5.0"),
};

}  // namespace muster::consumer
