// The broker's options: declared under Kafka's names, read once when the broker is made.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include <acls/authorizer.hpp>
#include <muster/sdk/options.hpp>

#include "topics/topic_config.hpp"

namespace muster::embedded {

inline constexpr muster_option declared_options[] = {
    sdk::bool_option("auto.create.topics.enable")
        .by_default("true")
        .doc("Whether a Metadata request may create missing topics automatically"),
    sdk::bool_option("delete.topic.enable").by_default("true").doc("Whether topics can be deleted"),
    sdk::int_option("num.partitions")
        .by_default("1")
        .range("1", "2147483647")
        .doc("Default number of partitions for a new topic"),
    sdk::int_option("max.partitions")
        .by_default("500000")
        .range("1", "2147483647")
        .doc(
            "Maximum number of partitions of all topics; applies when a topic is created or grown"),
    sdk::int_option("max.partitions.per.topic")
        .by_default("200000")
        .range("1", "16777216")
        .doc("Maximum number of partitions of one topic; applies when it is created or grown"),
    sdk::int_option("default.replication.factor")
        .by_default("1")
        .range("1", "32767")
        .doc("Default replication factor for a new topic; this broker stores a single replica"),
    sdk::int_option("message.max.bytes")
        .by_default("1048588")
        .range("0", "2147483647")
        .doc("Maximum record batch size in bytes; the topic config max.message.bytes overrides it"),
    sdk::int_option("fetch.max.bytes")
        .by_default("57671680")
        .range("1024", "2147483647")
        .doc("Maximum size of a Fetch response in bytes"),
    sdk::int_option("max.incremental.fetch.session.cache.slots")
        .by_default("1000")
        .range("0", "2147483647")
        .doc("Maximum number of fetch sessions; a client without a session must send full Fetch "
             "requests"),
    sdk::string_option("log.message.timestamp.type")
        .by_default("CreateTime")
        .one_of("CreateTime,LogAppendTime")
        .doc("Whether record timestamps are set by the producer (CreateTime) or the broker "
             "(LogAppendTime)"),
    sdk::long_option("log.message.timestamp.before.max.ms")
        .by_default("9223372036854775807")
        .range("0", nullptr)
        .doc("How far a record's timestamp may be behind the broker's clock"),
    sdk::long_option("log.message.timestamp.after.max.ms")
        .by_default("3600000")
        .range("0", nullptr)
        .doc("How far a record's timestamp may be ahead of the broker's clock"),
    sdk::int_option("producer.id.expiration.ms")
        .by_default("86400000")
        .range("1", "2147483647")
        .doc("How long an idempotent producer's sequence is remembered after its last write"),
    sdk::string_option("log.storage")
        .by_default("disk")
        .one_of("disk,memory")
        .doc("Where topics and records are stored: 'disk' uses log.dir; 'memory' loses them when "
             "the process exits"),
    sdk::string_option("log.dir").doc("Directory for topics and records; if empty, 'log' in the "
                                      "plugin's directory under host.data_dir"),
    sdk::long_option("log.flush.interval.messages")
        .by_default("1")
        .range("1", nullptr)
        .doc("Number of records after which a partition is synced to disk; at 1, no record is "
             "acknowledged or readable before that; above 1, a power failure can lose acknowledged "
             "records; the topic config flush.messages overrides it"),
    sdk::list_option("log.cleanup.policy")
        .by_default("delete")
        .one_of("compact,delete")
        .doc(
            "Default cleanup policy for old records; the topic config cleanup.policy overrides it"),
    sdk::int_option("log.segment.bytes")
        .by_default("1073741824")
        .range("1048576", "2147483647")
        .doc("Size in bytes, up to 64 MiB, at which a compacted topic's segment closes; it also "
             "limits "
             "the batch size; the topic config segment.bytes overrides it"),
    sdk::long_option("log.roll.ms")
        .range("1", nullptr)
        .doc("Age at which a compacted topic's segment closes, so that it can be compacted; the "
             "topic config "
             "segment.ms overrides it"),
    sdk::int_option("log.roll.hours")
        .by_default("168")
        .range("1", "2147483647")
        .doc("The same age in hours, used if log.roll.ms is not set"),
    sdk::bool_option("log.cleaner.enable")
        .by_default("true")
        .doc("Whether topics whose cleanup.policy includes 'compact' are compacted"),
    sdk::long_option("log.cleaner.backoff.ms")
        .by_default("15000")
        .range("0", nullptr)
        .doc("How long the cleaner waits when no log needs compaction, or "
             "log.retention.check.interval.ms if that is shorter"),
    sdk::long_option("log.cleaner.dedupe.buffer.size")
        .by_default("134217728")
        .range("1024", "68719476736")
        .doc(
            "Maximum size in bytes of the cleaner's key map, at 20 bytes per slot; a log with more "
            "new keys than fit takes several passes"),
    sdk::double_option("log.cleaner.io.buffer.load.factor")
        .by_default("0.9")
        .range("0.1", "0.99")
        .doc("Fraction of the key map's slots that may be used"),
    sdk::double_option("log.cleaner.io.max.bytes.per.second")
        .range("1", nullptr)
        .doc("Limit on the bytes that the cleaner reads and writes per second; unlimited if not "
             "set"),
    sdk::double_option("log.cleaner.min.cleanable.ratio")
        .by_default("0.5")
        .range("0", "1")
        .doc("Fraction of a log that must be uncompacted before it is compacted; the topic config "
             "min.cleanable.dirty.ratio overrides it"),
    sdk::long_option("log.cleaner.delete.retention.ms")
        .by_default("86400000")
        .range("0", nullptr)
        .doc("How long compaction retains tombstones and transaction markers; the topic config "
             "delete.retention.ms overrides it"),
    sdk::long_option("log.cleaner.min.compaction.lag.ms")
        .by_default("0")
        .range("0", nullptr)
        .doc("Minimum age of a record before it is compacted; the topic config "
             "min.compaction.lag.ms overrides it"),
    sdk::long_option("log.cleaner.max.compaction.lag.ms")
        .by_default("9223372036854775807")
        .range("1", nullptr)
        .doc("Age of a record at which its log is compacted regardless of the dirty ratio; the "
             "topic "
             "config max.compaction.lag.ms overrides it"),
    sdk::int_option("max.decompressed.message.bytes")
        .by_default("2147483639")
        .range("1", "2147483639")
        .doc("Maximum size of a decompressed record; a topic config can override it"),
    sdk::long_option("log.retention.ms")
        .range("-1", nullptr)
        .doc("How long records are retained, or -1 for no limit; the topic config retention.ms "
             "overrides it"),
    sdk::int_option("log.retention.minutes")
        .range("-1", "2147483647")
        .doc("Retention time in minutes, used if log.retention.ms is not set"),
    sdk::int_option("log.retention.hours")
        .by_default("168")
        .range("-1", "2147483647")
        .doc("Retention time in hours, used if neither log.retention.ms nor log.retention.minutes "
             "is set"),
    sdk::long_option("log.retention.bytes")
        .by_default("-1")
        .doc("Partition size in bytes above which the oldest records are deleted, or -1 for no "
             "limit; the topic config retention.bytes overrides it"),
    sdk::long_option("log.retention.check.interval.ms")
        .by_default("300000")
        .range("1", nullptr)
        .doc("How often each topic's retention.ms and retention.bytes are enforced"),
    sdk::int_option("max.request.partition.size.limit")
        .by_default("2000")
        .range("1", "2147483647")
        .doc("Maximum number of partitions in a DescribeTopicPartitions response"),
    sdk::string_option("broker.rack").doc("Rack ID that this broker advertises"),
    sdk::list_option("sasl.enabled.mechanisms")
        .by_default("PLAIN,SCRAM-SHA-256,SCRAM-SHA-512")
        .doc(
            "Mechanisms that SASL listeners accept: any of PLAIN, SCRAM-SHA-256 and SCRAM-SHA-512"),
    sdk::string_option("sasl.users.file")
        .doc("File with one NAME=PASSWORD per line, for every mechanism; read again on SIGHUP"),
    sdk::long_option("connections.max.reauth.ms")
        .by_default("0")
        .doc("How long a SASL login lasts before the client must log in again, or 0 for no limit"),
    sdk::string_option("authorizer.class.name")
        .doc("'standard' or org.apache.kafka.metadata.authorizer.StandardAuthorizer enforces ACLs; "
             "if empty or 'none', everything is allowed, but only 'none' starts with stored ACLs"),
    acls::super_users_option,
    acls::allow_everyone_option,
};

struct CleanerSettings {
  bool enabled = true;
  std::int64_t backoff_ms = 0;
  std::size_t map_bytes = 0;
  double map_load_factor = 0;
  double bytes_per_second = 0;  // 0: unlimited
};

struct Settings {
  explicit Settings(const sdk::Options& options);

  bool auto_create_topics;
  bool delete_topics;
  std::int32_t num_partitions;
  std::int32_t max_partitions;
  std::int32_t max_topic_partitions;
  std::int16_t replication_factor;
  std::int64_t fetch_max_bytes;
  std::size_t fetch_session_slots;
  std::int64_t producer_expiration_ms;
  std::int32_t max_described_partitions;
  std::string rack;  // empty: none
  bool durable;
  std::string log_folder;  // empty: the host's
  std::int64_t retention_check_interval_ms;
  CleanerSettings cleaner;
  TopicDefaults topic_defaults;
  std::vector<std::string> sasl_mechanisms;
  std::string users_file;                  // empty: none
  std::int64_t session_lifetime_ms;        // 0: unlimited
  std::optional<acls::Policy> acl_policy;  // nothing: authorization is off
  bool ignore_acls;                        // it is off on purpose, even if ACLs are stored
};

}  // namespace muster::embedded
