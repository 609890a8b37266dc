// One shard's log in a Kafka partition. docs/state-topic.md describes the format and the protocol.
//
// A ShardLog is one attempt to own the shard. It reads the log into memory, claims it and
// reports `gained`. It then commits, trims and repairs until it reports `lost`, which is final: to
// take the shard again, make another ShardLog and give it this one's copy of the state. It has no
// thread, socket or clock. Unless a comment says otherwise, calls and callbacks run on the thread
// of the Partition, and a callback may call or destroy the log.
#pragma once

#include <muster/sdk/record.hpp>

#include "log/partition.hpp"
#include "log/replay.hpp"

namespace muster::kafka_store {

// A copy of one commit's records, in the log's format.
struct EncodedCommit {
  // Any thread may call this. Record i has `sequence` + i.
  static EncodedCommit of(std::uint64_t sequence, const sdk::Records& records);

  protocol::Buffer bytes{};
  bool too_large = false;  // such a commit fails, in its turn, with MUSTER_INVALID_ARGUMENT
};

// All callbacks are optional.
struct LogEvents {
  using Duration = Partition::Clock::duration;

  // The shard is owned at `epoch`. Claiming and reading took `elapsed`.
  std::function<void(std::uint64_t epoch, Duration elapsed)> gained{};
  // The last event, also if `gained` never came. Unfinished commits and loads fail right after it.
  std::function<void(const Loss&)> lost{};
  // A commit is durable, `latency` after the call to `commit`.
  std::function<void(Duration latency)> committed{};
  // A write of this many bytes has counted.
  std::function<void(std::uint64_t bytes)> wrote{};
  // A trim has raised the floor.
  std::function<void()> trimmed{};
  // The partition grows because it cannot be trimmed, or a commit exceeds the topic's limit. It
  // must not call the log.
  std::function<void(std::string_view message)> warning{};
  // The log had no later claim at this time. It must not call the log.
  std::function<void(Partition::Clock::time_point)> unchallenged{};
  // The log no longer holds the state, which is being written again. It must not call the log.
  std::function<void(std::string_view harm)> repairing{};
  std::function<void()> repaired{};
  // Runs the task once the hosts' group has confirmed that this host is to own the shard, or never.
  // Without it, nobody is asked.
  std::function<void(std::function<void()>)> confirm{};
  // After `release`, the last commit has finished. It must not call the log.
  std::function<void()> retired{};
  // The previous owner has given its lease up, and all earlier ones end by this time. It may come
  // just before `gained`, and must not call the log.
  std::function<void(Partition::Clock::time_point)> relieved{};
};

struct LogSizes {
  std::uint64_t keys = 0;
  std::uint64_t state_bytes = 0;  // of live keys and values
  std::uint64_t log_bytes = 0;    // of the record batches since the last trim began, uncompressed
  std::int64_t last_write = -1;
};

using CommitCallback = std::move_only_function<void(muster_code)>;
using StateCallback = std::move_only_function<void(std::expected<StateSnapshot, Loss>)>;

class ShardLog {
 public:
  // Starts to take the shard. No event is reported before the constructor returns. `copy` takes
  // the log's place if the log has lost records and holds no write that the copy lacks.
  ShardLog(std::shared_ptr<Partition> partition, LogSettings settings, LogEvents events,
           std::optional<StateCopy> copy = std::nullopt);
  // Fails unfinished commits and loads with MUSTER_FENCED, and reports no event.
  ~ShardLog();
  ShardLog(const ShardLog&) = delete;
  ShardLog& operator=(const ShardLog&) = delete;

  // As muster_store_v1.commit. `done` runs exactly once, perhaps before this returns. It gets
  // MUSTER_FENCED unless the shard is owned at `epoch`. A commit that is interrupted by a loss may
  // or may not be in the log, but it is never there in part, and never without those before it.
  void commit(std::uint64_t epoch, EncodedCommit commit, CommitCallback done);

  // For muster_store_v1.load, any number of times. `done` runs exactly once, after all earlier
  // commits have finished, perhaps before this returns. Hand the snapshot to the loading thread.
  void load(std::uint64_t epoch, StateCallback done);

  // Reports the partition's latest offset. The store must call this about once a second: an idle
  // owner learns of a later claim in this way, and times out without it. A stale value is harmless.
  // It was asked for `age` ago.
  void observe_end(std::int64_t offset, LogEvents::Duration age = {});
  // Reports the partition's earliest offset, every few seconds. Deleted state is written again.
  void observe_start(std::int64_t offset);
  // Writes the state again, because of `harm` that the caller has found or suspects.
  void repair(std::string_view harm);
  // Reports `lost` with this cause, unless the log has ended.
  void interrupt(const Loss& loss);
  // Only inside `lost`. Returns the state for the next ShardLog, if it is still of use.
  [[nodiscard]] std::optional<StateCopy> take_copy();

  // Accepts no more commits, finishes those that are queued, and writes the state again if records
  // were deleted. It then reports `lost`, perhaps before this returns: with the cause `released`,
  // unless it could not check or repair the log. Destroy the log to stop waiting.
  void release();

  // The epoch between `gained` and `lost`, and otherwise 0.
  [[nodiscard]] std::uint64_t epoch() const;
  [[nodiscard]] LogSizes sizes() const;
  [[nodiscard]] bool is_repairing() const;

 private:
  class Owner;
  std::shared_ptr<Owner> owner_;
};

// For a partition whose topic replaces a lost one. Unless the log has a write, this makes it
// damaged also for readers that know of no earlier topic. `done` learns whether it is damaged.
using MarkCallback = std::move_only_function<void(std::expected<bool, Loss>)>;
void mark_if_unwritten(std::shared_ptr<Partition> partition, LogSettings settings,
                       MarkCallback done);

// Reads the state as of one moment during the call, and writes nothing. `done` runs once, after
// this returns, unless the partition drops its timers first. A log that ends before `known_write`
// is corrupt.
void read_state(std::shared_ptr<Partition> partition, LogSettings settings, StateCallback done,
                std::int64_t known_write = -1);

}  // namespace muster::kafka_store
