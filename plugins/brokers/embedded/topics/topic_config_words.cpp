// See topic_config_words.hpp.
#include "topic_config_words.hpp"

#include <algorithm>
#include <iterator>

namespace muster::embedded {
namespace {

// Ascending by name.
constexpr ConfigWords words[] = {
    {"cleanup.policy", "log.cleanup.policy",
     "Cleanup policy for old records: 'delete' removes them by age and size; 'compact' keeps the "
     "latest record for each key"},
    {"compression.gzip.level", "compression.gzip.level",
     "Compression level for batches recompressed with gzip"},
    {"compression.lz4.level", "compression.lz4.level",
     "Compression level for batches recompressed with lz4"},
    {"compression.type", "compression.type",
     "Compression codec for stored batches; 'producer' keeps the producer's codec"},
    {"compression.zstd.level", "compression.zstd.level",
     "Compression level for batches recompressed with zstd"},
    {"delete.retention.ms", "log.cleaner.delete.retention.ms",
     "How long a compacted topic retains tombstones"},
    {"errors.deadletterqueue.group.enable", "",
     "Whether share groups may use this topic as a dead-letter topic"},
    {"file.delete.delay.ms", "log.segment.delete.delay.ms",
     "How long a deleted file stays on disk"},
    {"flush.messages", "log.flush.interval.messages",
     "Number of records written before the log is synced to disk"},
    {"flush.ms", "log.flush.interval.ms", "Maximum time before the log is synced to disk", false},
    {"follower.replication.throttled.replicas", "",
     "Replicas throttled on the follower side: PARTITION:BROKER,... or *"},
    {"index.interval.bytes", "log.index.interval.bytes",
     "Bytes of log between two entries of the offset index"},
    {"internal.segment.bytes", "",
     "Segment size in bytes; may be below the minimum of segment.bytes"},
    {"leader.replication.throttled.replicas", "",
     "Replicas throttled on the leader side: PARTITION:BROKER,... or *"},
    {"local.retention.bytes", "log.local.retention.bytes",
     "Bytes per partition retained locally with tiered storage; -2 uses retention.bytes"},
    {"local.retention.ms", "log.local.retention.ms",
     "How long records are retained locally with tiered storage; -2 uses retention.ms"},
    {"max.compaction.lag.ms", "log.cleaner.max.compaction.lag.ms",
     "Maximum time before a record becomes eligible for compaction"},
    {"max.decompressed.message.bytes", "max.decompressed.message.bytes",
     "Maximum size of a decompressed record"},
    {"max.message.bytes", "message.max.bytes",
     "Maximum record batch size in bytes, after compression"},
    {"message.timestamp.after.max.ms", "log.message.timestamp.after.max.ms",
     "How far a record's timestamp may be ahead of the broker's clock"},
    {"message.timestamp.before.max.ms", "log.message.timestamp.before.max.ms",
     "How far a record's timestamp may be behind the broker's clock"},
    {"message.timestamp.type", "log.message.timestamp.type",
     "Whether record timestamps are set by the producer (CreateTime) or the broker "
     "(LogAppendTime)"},
    {"min.cleanable.dirty.ratio", "log.cleaner.min.cleanable.ratio",
     "Fraction of the log that must be uncompacted before compaction starts"},
    {"min.compaction.lag.ms", "log.cleaner.min.compaction.lag.ms",
     "Minimum time before a record becomes eligible for compaction"},
    {"min.insync.replicas", "min.insync.replicas",
     "Minimum number of replicas that must store a batch for an acks=all write to succeed"},
    {"preallocate", "log.preallocate", "Whether new segment files are preallocated"},
    {"remote.copy.lag.bytes", "log.remote.copy.lag.bytes",
     "Distance in bytes from the log end at which a segment is copied to tiered storage"},
    {"remote.copy.lag.ms", "log.remote.copy.lag.ms",
     "Age at which a segment is copied to tiered storage"},
    {"remote.log.copy.disable", "", "Whether copying this topic to tiered storage is disabled"},
    {"remote.log.delete.on.disable", "",
     "Whether this topic's remote data is deleted when tiered storage is disabled"},
    {"remote.storage.enable", "", "Whether tiered storage is used"},
    {"retention.bytes", "log.retention.bytes",
     "Partition size in bytes above which the oldest records are deleted, or -1 for no limit"},
    {"retention.ms", "log.retention.ms", "How long records are retained, or -1 for no limit",
     false},
    {"segment.bytes", "log.segment.bytes", "Size of one segment of the log"},
    {"segment.index.bytes", "log.index.size.max.bytes",
     "Maximum size of a segment's index in bytes"},
    {"segment.jitter.ms", "log.roll.jitter.ms", "Maximum random jitter subtracted from segment.ms",
     false},
    {"segment.ms", "log.roll.ms", "Time after which a segment is rolled even if it is not full",
     false},
    {"unclean.leader.election.enable", "unclean.leader.election.enable",
     "Whether an out-of-sync replica may become leader if no in-sync replica is available"},
};

}  // namespace

ConfigWords words_of(std::string_view config) {
  const auto* at = std::ranges::lower_bound(words, config, {}, &ConfigWords::name);
  return at == std::end(words) || at->name != config ? ConfigWords{} : *at;
}

}  // namespace muster::embedded
