// The options of the host: Kafka's names, defaults and bounds, and one of Muster's own. Constant
// data.
#pragma once

#include <muster/abi/share_assignor.h>
#include <common/group_settings.hpp>
#include <muster/sdk/options.hpp>

namespace muster::share {

inline constexpr const char* since_first = "0.1.0";
inline constexpr const char* int_max = "2147483647";

inline constexpr muster_option host_options[] = {
    groups::session_timeout_option("group.share.session.timeout.ms")
        .by_default("45000")
        .above("group.share.heartbeat.interval.ms"),
    groups::min_session_timeout_option("group.share.min.session.timeout.ms").by_default("45000"),
    groups::max_session_timeout_option("group.share.max.session.timeout.ms").by_default("60000"),
    groups::heartbeat_interval_option("group.share.heartbeat.interval.ms").by_default("5000"),
    groups::min_heartbeat_interval_option("group.share.min.heartbeat.interval.ms")
        .by_default("5000"),
    groups::max_heartbeat_interval_option("group.share.max.heartbeat.interval.ms")
        .by_default("15000"),
    groups::assignment_interval_option("group.share.assignment.interval.ms").by_default("1000"),
    groups::min_assignment_interval_option("group.share.min.assignment.interval.ms")
        .by_default("0"),
    groups::max_assignment_interval_option("group.share.max.assignment.interval.ms")
        .by_default("15000"),
    sdk::int_option("group.share.max.size")
        .by_default("200")
        .range("1", "1000")
        .doc("Maximum number of members in a share group.")
        .since(since_first),
    sdk::int_option("group.share.max.share.sessions")
        .by_default("2000")
        .range("1", int_max)
        .doc("Maximum number of open share sessions across all groups.")
        .since(since_first),
    sdk::list_option("group.share.assignors")
        .by_default("simple")
        .names(MUSTER_IFACE_SHARE_ASSIGNOR)
        .doc("Assignors for share groups; the first is the default and the others are fallbacks.")
        .since(since_first),
    groups::period_option("group.share.assignor.period.ms"),
    groups::on_failure_option("group.share.assignor.on.failure"),
    groups::member_tags_option("group.share.member.tags"),
    groups::timing_option,
    groups::disconnect_option("group.share.disconnect.timeout.ms"),
    groups::assignor_offload_option("group.share.assignor.offload.enable").by_default("true"),
    sdk::int_option("group.share.initialize.retry.interval.ms")
        .internal()
        .by_default("30000")
        .range("1", int_max)
        .doc("Time after which the initialization of a share partition is retried.")
        .since(since_first),
    sdk::int_option("group.share.record.lock.duration.ms")
        .by_default("30000")
        .range("1000", "3600000")
        .doc("How long a delivered record is locked for its consumer.")
        .since(since_first),
    sdk::int_option("group.share.min.record.lock.duration.ms")
        .by_default("15000")
        .range("1000", "30000")
        .doc("Minimum lock duration that a group config may set.")
        .since(since_first),
    sdk::int_option("group.share.max.record.lock.duration.ms")
        .by_default("60000")
        .range("30000", "3600000")
        .doc("Maximum lock duration that a group config may set.")
        .since(since_first),
    sdk::int_option("group.share.delivery.count.limit")
        .by_default("5")
        .range("2", "10")
        .doc("Maximum number of delivery attempts before a record is archived.")
        .since(since_first),
    sdk::int_option("group.share.min.delivery.count.limit")
        .by_default("2")
        .range("2", "5")
        .doc("Minimum delivery count limit that a group config may set.")
        .since(since_first),
    sdk::int_option("group.share.max.delivery.count.limit")
        .by_default("10")
        .range("5", "25")
        .doc("Maximum delivery count limit that a group config may set.")
        .since(since_first),
    sdk::int_option("group.share.partition.max.record.locks")
        .by_default("2000")
        .range("100", "10000")
        .doc("Maximum number of in-flight records per partition for a group.")
        .since(since_first),
    sdk::int_option("group.share.min.partition.max.record.locks")
        .by_default("100")
        .range("100", "2000")
        .doc("Minimum in-flight record limit that a group config may set.")
        .since(since_first),
    sdk::int_option("group.share.max.partition.max.record.locks")
        .by_default("4000")
        .range("2000", "10000")
        .doc("Maximum in-flight record limit that a group config may set.")
        .since(since_first),
    sdk::long_option("group.share.ordering.cache.bytes")
        .by_default("268435456")
        .range("1048576", nullptr)
        .doc("Memory of each host for the records that share groups with order by key read ahead."),
    sdk::int_option("share.fetch.purgatory.purge.interval.requests")
        .by_default("1000")
        .doc("Accepted for Kafka compatibility; Muster has no fetch purgatory to purge.")
        .since(since_first),
    sdk::string_option("errors.deadletterqueue.topic.name.prefix")
        .by_default("dlq.")
        .doc("Required prefix of dead-letter topic names; empty allows any name.")
        .since(since_first),
    sdk::bool_option("errors.deadletterqueue.auto.create.topics.enable")
        .by_default("false")
        .doc("Whether missing dead-letter topics are created automatically.")
        .since(since_first),
    sdk::int_option("share.coordinator.state.topic.num.partitions")
        .by_default("50")
        .range("1", int_max)
        .doc("Number of partitions of the internal topic that mirrors share partition state.")
        .since(since_first),
    sdk::int_option("share.coordinator.state.topic.replication.factor")
        .by_default("3")
        .range("1", "32767")
        .doc("Accepted for Kafka compatibility; the broker determines this setting of the topic.")
        .since(since_first),
    sdk::int_option("share.coordinator.state.topic.min.isr")
        .by_default("2")
        .range("1", "32767")
        .doc("Accepted for Kafka compatibility; the broker determines this setting of the topic.")
        .since(since_first),
    sdk::int_option("share.coordinator.state.topic.segment.bytes")
        .by_default("104857600")
        .range("1", int_max)
        .doc("Accepted for Kafka compatibility; the broker determines this setting of the topic.")
        .since(since_first),
    sdk::int_option("share.coordinator.state.topic.compression.codec")
        .by_default("0")
        .doc("Accepted for Kafka compatibility; share state is not stored in the topic.")
        .since(since_first),
    sdk::int_option("share.coordinator.threads")
        .by_default("1")
        .range("1", int_max)
        .doc("Accepted for Kafka compatibility; share state is stored in the group's shard.")
        .since(since_first),
    sdk::int_option("share.coordinator.write.timeout.ms")
        .by_default("5000")
        .range("1", int_max)
        .doc("Accepted for Kafka compatibility; share state is stored in the group's shard.")
        .since(since_first),
    sdk::int_option("share.coordinator.load.buffer.size")
        .by_default("5242880")
        .range("1", int_max)
        .doc("Accepted for Kafka compatibility; share state is stored in the group's shard.")
        .since(since_first),
    sdk::int_option("share.coordinator.append.linger.ms")
        .by_default("-1")
        .range("-1", int_max)
        .doc("Accepted for Kafka compatibility; share state is stored in the group's shard.")
        .since(since_first),
    sdk::int_option("share.coordinator.cached.buffer.max.bytes")
        .by_default("1048588")
        .range("524288", int_max)
        .doc("Accepted for Kafka compatibility; share state is stored in the group's shard.")
        .since(since_first),
    sdk::int_option("share.coordinator.snapshot.update.records.per.snapshot")
        .by_default("500")
        .range("0", "500")
        .doc("Number of updates between two snapshots of a share partition's state.")
        .since(since_first),
    sdk::int_option("share.coordinator.state.topic.prune.interval.ms")
        .internal()
        .by_default("300000")
        .range("1", int_max)
        .doc("Accepted for Kafka compatibility; the store does not retain superseded state.")
        .since(since_first),
    sdk::int_option("share.coordinator.cold.partition.snapshot.interval.ms")
        .internal()
        .by_default("300000")
        .range("1", int_max)
        .doc("Accepted for Kafka compatibility; the store does not retain superseded state.")
        .since(since_first),
    sdk::int_option("share.version")
        .internal()
        .by_default("2")
        .range("0", "2")
        .doc("The host's level of the share.version feature.")
        .since(since_first),
    groups::assignor_wait_option,

};

}  // namespace muster::share
