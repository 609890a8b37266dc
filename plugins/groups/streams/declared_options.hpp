// The options as the host, the manifest and DescribeConfigs see them: Kafka's names, defaults and
// bounds, and a few of Muster's own. Constant data.
#pragma once

#include <muster/abi/task_assignor.h>
#include <common/group_settings.hpp>
#include <common/migration_settings.hpp>
#include <muster/sdk/options.hpp>

namespace muster::streams {

inline constexpr const char* since_first = "0.1.0";
inline constexpr const char* int_max = "2147483647";
inline constexpr const char* long_max = "9223372036854775807";

constexpr muster_option without_repetition(muster_option list) {
  list.flags |= MUSTER_OPTION_DISTINCT;
  return list;
}

constexpr sdk::DeclaredOption replace_option(const char* name) {
  return sdk::string_option(name)
      .one_of("never,empty,rolling")
      .doc(
          "When another topology of the same epoch replaces a group's: never, while the group is "
          "empty, or also once most instances have it.")
      .since(since_first);
}

inline constexpr muster_option declared_options[] = {
    groups::session_timeout_option("group.streams.session.timeout.ms")
        .by_default("45000")
        .above("group.streams.heartbeat.interval.ms"),
    groups::min_session_timeout_option("group.streams.min.session.timeout.ms").by_default("45000"),
    groups::max_session_timeout_option("group.streams.max.session.timeout.ms").by_default("60000"),
    groups::heartbeat_interval_option("group.streams.heartbeat.interval.ms").by_default("5000"),
    groups::min_heartbeat_interval_option("group.streams.min.heartbeat.interval.ms")
        .by_default("5000"),
    groups::max_heartbeat_interval_option("group.streams.max.heartbeat.interval.ms")
        .by_default("15000"),
    sdk::int_option("group.streams.max.size")
        .by_default(int_max)
        .range("1", int_max)
        .doc("Maximum number of members in a streams group.")
        .since(since_first),
    sdk::int_option("group.streams.num.standby.replicas")
        .by_default("0")
        .range("0", int_max)
        .doc("Number of standby replicas for each stateful task.")
        .since(since_first),
    sdk::int_option("group.streams.max.standby.replicas")
        .by_default("2")
        .range("0", int_max)
        .doc("Maximum number of standby replicas that a group config may set.")
        .since(since_first),
    sdk::int_option("group.streams.initial.rebalance.delay.ms")
        .by_default("3000")
        .range("0", int_max)
        .doc("How long an empty group waits for more members before its first assignment.")
        .since(since_first),
    groups::assignment_interval_option("group.streams.assignment.interval.ms").by_default("1000"),
    groups::min_assignment_interval_option("group.streams.min.assignment.interval.ms")
        .by_default("0"),
    groups::max_assignment_interval_option("group.streams.max.assignment.interval.ms")
        .by_default("15000"),
    sdk::list_option("group.streams.assignors")
        .by_default("sticky")
        .names(MUSTER_IFACE_TASK_ASSIGNOR)
        .doc("The first is the default assignor. If this is set, groups may choose only these.")
        .since(since_first),
    sdk::list_option("group.streams.rack.aware.assignment.tags")
        .by_default("")
        .doc("Client tags used to spread standby tasks for rack awareness.")
        .since(since_first),
    sdk::int_option("group.streams.num.warmup.replicas")
        .by_default("2")
        .range("0", int_max)
        .doc("Maximum number of concurrent warm-up tasks in a group.")
        .since(since_first),
    sdk::int_option("group.streams.max.warmup.replicas")
        .by_default("20")
        .range("0", int_max)
        .doc("Maximum number of warm-up replicas that a group config may set.")
        .since(since_first),
    sdk::long_option("group.streams.acceptable.recovery.lag")
        .by_default("10000")
        .range("0", long_max)
        .doc("Maximum lag at which a task's state counts as caught up, so that the task can become "
             "active.")
        .since(since_first),
    sdk::int_option("group.streams.task.offset.interval.ms")
        .internal()
        .by_default("60000")
        .range("1", int_max)
        .doc("How often members are asked to report the offsets of their tasks.")
        .since(since_first),
    sdk::int_option("group.streams.min.task.offset.interval.ms")
        .internal()
        .by_default("15000")
        .range("1", int_max)
        .doc("Minimum task offset interval that a group config may set.")
        .since(since_first),
    groups::period_option("group.streams.assignor.period.ms"),
    groups::on_failure_option("group.streams.assignor.on.failure"),
    groups::member_tags_option("group.streams.member.tags"),
    groups::timing_option,
    groups::disconnect_option("group.streams.disconnect.timeout.ms"),
    groups::assignor_offload_option("group.streams.assignor.offload.enable").by_default("true"),
    groups::migration_policy_option("group.streams.migration.policy")
        .doc("Directions in which a non-empty group may migrate between the classic and streams "
             "protocols.")
        .since(since_first),
    groups::classic_max_size_option,
    groups::classic_min_session_option,
    groups::classic_max_session_option,
    groups::protocols_option,
    sdk::int_option("streams.version")
        .internal()
        .by_default("1")
        .range("0", "1")
        .doc("The host's level of the streams.version feature.")
        .since(since_first),
    sdk::string_option("streams.topology.updates")
        .by_default("kip")
        .one_of("kip,kafka")
        .doc("Whether a newer topology replaces the group's topology, as in KIP-1071, or is "
             "rejected.")
        .since(since_first),
    replace_option("group.streams.topology.replace").by_default("empty"),
    sdk::string_option("streams.topology.descriptions")
        .by_default("keep")
        .one_of("keep,none")
        .doc("Whether topology descriptions are requested from members and stored.")
        .since(since_first),
    groups::assignor_wait_option,

    groups::session_timeout_option("streams.session.timeout.ms")
        .per_group()
        .default_of("group.streams.session.timeout.ms")
        .bounds_of("group.streams.min.session.timeout.ms", "group.streams.max.session.timeout.ms")
        .above("streams.heartbeat.interval.ms"),
    groups::heartbeat_interval_option("streams.heartbeat.interval.ms")
        .per_group()
        .default_of("group.streams.heartbeat.interval.ms")
        .bounds_of("group.streams.min.heartbeat.interval.ms",
                   "group.streams.max.heartbeat.interval.ms"),
    sdk::int_option("streams.num.standby.replicas")
        .per_group()
        .default_of("group.streams.num.standby.replicas")
        .bounds_of(nullptr, "group.streams.max.standby.replicas")
        .range("0", int_max)
        .doc("Number of standby replicas for each stateful task.")
        .since(since_first),
    sdk::int_option("streams.initial.rebalance.delay.ms")
        .per_group()
        .default_of("group.streams.initial.rebalance.delay.ms")
        .range("0", int_max)
        .doc("How long the empty group waits for more members before its first assignment.")
        .since(since_first),
    groups::group_assignment_interval_option("streams.assignment.interval.ms")
        .per_group()
        .default_of("group.streams.assignment.interval.ms")
        .bounds_of("group.streams.min.assignment.interval.ms",
                   "group.streams.max.assignment.interval.ms"),
    without_repetition(sdk::list_option("streams.rack.aware.assignment.tags")
                           .per_group()
                           .default_of("group.streams.rack.aware.assignment.tags")
                           .doc("Client tags used to spread standby tasks for rack awareness.")
                           .since(since_first)),
    sdk::string_option("streams.assignor.name")
        .per_group()
        .default_of("group.streams.assignors")
        .names(MUSTER_IFACE_TASK_ASSIGNOR)
        .doc("Assignor for the group; defaults to the first entry of group.streams.assignors.")
        .since(since_first),
    groups::shadow_option("streams.assignor.shadow", MUSTER_IFACE_TASK_ASSIGNOR),
    groups::period_option("streams.assignor.period.ms")
        .per_group()
        .default_of("group.streams.assignor.period.ms"),
    groups::on_failure_option("streams.assignor.on.failure")
        .per_group()
        .default_of("group.streams.assignor.on.failure"),
    groups::disconnect_option("streams.disconnect.timeout.ms")
        .per_group()
        .default_of("group.streams.disconnect.timeout.ms"),
    groups::member_tags_option("streams.member.tags")
        .per_group()
        .default_of("group.streams.member.tags"),
    sdk::int_option("streams.num.warmup.replicas")
        .per_group()
        .default_of("group.streams.num.warmup.replicas")
        .bounds_of(nullptr, "group.streams.max.warmup.replicas")
        .range("0", int_max)
        .doc("Maximum number of concurrent warm-up tasks in the group.")
        .since(since_first),
    sdk::long_option("streams.acceptable.recovery.lag")
        .per_group()
        .default_of("group.streams.acceptable.recovery.lag")
        .range("0", long_max)
        .doc("Maximum lag at which a task's state counts as caught up, so that the task can become "
             "active.")
        .since(since_first),
    replace_option("streams.topology.replace")
        .per_group()
        .default_of("group.streams.topology.replace"),
    sdk::list_option("streams.topology.approved")
        .per_group()
        .by_default("")
        .doc("Fingerprints of topologies that may replace the group's although they seem to lose "
             "state or to belong to another application.")
        .since(since_first),
    sdk::int_option("streams.task.offset.interval.ms")
        .per_group()
        .internal()
        .default_of("group.streams.task.offset.interval.ms")
        .bounds_of("group.streams.min.task.offset.interval.ms", nullptr)
        .range("1", int_max)
        .doc("How often members are asked to report the offsets of their tasks.")
        .since(since_first),
    groups::assignor_offload_option("streams.assignor.offload.enable")
        .per_group()
        .default_of("group.streams.assignor.offload.enable"),
};

}  // namespace muster::streams
