// The options of a group: Kafka's names, defaults and bounds. Constant data.
#pragma once

#include <muster/sdk/options.hpp>

#include "host_options.hpp"

namespace muster::share {

inline constexpr muster_option group_options[] = {
    groups::session_timeout_option("share.session.timeout.ms")
        .per_group()
        .default_of("group.share.session.timeout.ms")
        .bounds_of("group.share.min.session.timeout.ms", "group.share.max.session.timeout.ms")
        .above("share.heartbeat.interval.ms"),
    groups::heartbeat_interval_option("share.heartbeat.interval.ms")
        .per_group()
        .default_of("group.share.heartbeat.interval.ms")
        .bounds_of("group.share.min.heartbeat.interval.ms",
                   "group.share.max.heartbeat.interval.ms"),
    groups::group_assignment_interval_option("share.assignment.interval.ms")
        .per_group()
        .default_of("group.share.assignment.interval.ms")
        .bounds_of("group.share.min.assignment.interval.ms",
                   "group.share.max.assignment.interval.ms"),
    sdk::string_option("share.assignor.name")
        .per_group()
        .names(MUSTER_IFACE_SHARE_ASSIGNOR)
        .doc("Assignor for the group; defaults to the first entry of group.share.assignors.")
        .since(since_first),
    groups::shadow_option("share.assignor.shadow", MUSTER_IFACE_SHARE_ASSIGNOR),
    groups::period_option("share.assignor.period.ms")
        .per_group()
        .default_of("group.share.assignor.period.ms"),
    groups::on_failure_option("share.assignor.on.failure")
        .per_group()
        .default_of("group.share.assignor.on.failure"),
    groups::disconnect_option("share.disconnect.timeout.ms")
        .per_group()
        .default_of("group.share.disconnect.timeout.ms"),
    groups::member_tags_option("share.member.tags")
        .per_group()
        .default_of("group.share.member.tags"),
    groups::assignor_offload_option("share.assignor.offload.enable")
        .per_group()
        .default_of("group.share.assignor.offload.enable"),
    sdk::int_option("share.record.lock.duration.ms")
        .per_group()
        .default_of("group.share.record.lock.duration.ms")
        .bounds_of("group.share.min.record.lock.duration.ms",
                   "group.share.max.record.lock.duration.ms")
        .range("1000", int_max)
        .doc("How long a delivered record is locked for its consumer.")
        .since(since_first),
    sdk::int_option("share.delivery.count.limit")
        .per_group()
        .default_of("group.share.delivery.count.limit")
        .bounds_of("group.share.min.delivery.count.limit", "group.share.max.delivery.count.limit")
        .range("2", int_max)
        .doc("Maximum number of delivery attempts before a record is archived.")
        .since(since_first),
    sdk::int_option("share.partition.max.record.locks")
        .per_group()
        .default_of("group.share.partition.max.record.locks")
        .bounds_of("group.share.min.partition.max.record.locks",
                   "group.share.max.partition.max.record.locks")
        .range("100", int_max)
        .doc("Maximum number of in-flight records per partition for the group.")
        .since(since_first),
    sdk::string_option("share.auto.offset.reset")
        .per_group()
        .by_default("latest")
        .one_of("earliest,latest,by_duration:<duration>")
        .doc("Where delivery begins in a partition that the group has not read yet.")
        .since(since_first),
    sdk::string_option("share.isolation.level")
        .per_group()
        .by_default("read_uncommitted")
        .one_of("read_committed,read_uncommitted")
        .doc("Whether records from aborted transactions are delivered.")
        .since(since_first),
    sdk::bool_option("share.renew.acknowledge.enable")
        .per_group()
        .by_default("true")
        .doc("Whether consumers may renew the locks of their records.")
        .since(since_first),
    sdk::string_option("share.release.backoff.mode")
        .per_group()
        .by_default("off")
        .one_of("off,fixed,exponential")
        .doc("Whether a released record waits before its next delivery; an exponential delay "
             "doubles with each delivery."),
    sdk::int_option("share.release.backoff.ms")
        .per_group()
        .by_default("1000")
        .range("0", int_max)
        .doc("The fixed delay of a released record, or the first exponential one."),
    sdk::int_option("share.release.backoff.max.ms")
        .per_group()
        .by_default("60000")
        .range("0", int_max)
        .doc("The longest exponential delay of a released record."),
    sdk::string_option("share.ordering")
        .per_group()
        .by_default("none")
        .one_of("none,key")
        .doc("With key, a record is delivered only when all earlier records of its key in the "
             "partition are settled."),
    sdk::string_option("errors.deadletterqueue.topic.name")
        .per_group()
        .by_default("")
        .doc("Dead-letter topic for records that are rejected or reach the delivery count limit; "
             "empty disables it.")
        .since(since_first),
    sdk::bool_option("errors.deadletterqueue.copy.record.enable")
        .per_group()
        .by_default("false")
        .doc("Whether dead-letter records include the key and value of the original record.")
        .since(since_first),
};

}  // namespace muster::share
