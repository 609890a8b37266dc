// Group commit: what shards commit while one write is under way goes to disk together in the next.
// Owned by the store; `add` from any thread, writing and the answers on a thread of its own.
#pragma once

#include <rocksdb/db.h>
#include <rocksdb/write_batch.h>

#include <atomic>
#include <condition_variable>
#include <cstdint>
#include <mutex>
#include <string>
#include <thread>
#include <vector>

#include <database/database.hpp>
#include <muster/sdk/store.hpp>

namespace muster::rocks_store {

// Of one shard. All but the prefix is guarded by the queue's lock.
struct CommitState {
  std::string prefix;  // of the shard's keys
  std::uint64_t epoch = 0;
  std::uint64_t next_sequence = 0;
  std::uint32_t under_way = 0;  // batches that are not answered yet
  bool failed = false;          // until the next load
};

struct CommitSettings {
  bool sync = true;
  std::uint64_t max_batch_bytes = 0;
};

class CommitQueue {
 public:
  CommitQueue(database::Database& database, const CommitSettings& settings);

  void add(CommitState& state, const sdk::Batch& batch, sdk::CommitDone done);
  // A new owner; whoever commits with an older epoch is fenced from now on.
  void start_life(CommitState& state, std::uint64_t epoch);
  // Waits until nothing of the shard is under way; until end_load nothing is taken. The code is
  // MUSTER_FENCED where the life is over, MUSTER_INVALID_ARGUMENT where it never began.
  muster_code begin_load(CommitState& state, std::uint64_t epoch);
  void end_load(CommitState& state, std::uint64_t epoch, std::uint64_t next_sequence);

 private:
  struct Waiter {
    CommitState* state;
    sdk::CommitDone done;
  };
  // What is written at once.
  struct Group {
    rocksdb::WriteBatch batch;
    std::vector<Waiter> waiters;
  };

  muster_code check(CommitState& state, const sdk::Batch& batch) const;
  muster_code append(CommitState& state, const sdk::Batch& batch, sdk::CommitDone& done);
  void run(const std::stop_token& stop);
  void write(Group& group);
  // Keeps the database's log short.
  void flush_beyond(std::size_t bytes);
  void fail(Group& group, const rocksdb::Status& status);
  void answer(Group& group, muster_code code);

  database::Database& database_;
  const bool sync_;
  const std::uint64_t max_batch_bytes_;
  std::mutex mutex_;
  std::condition_variable_any more_;
  std::condition_variable idle_;
  std::atomic<std::size_t> logged_bytes_{0};  // since the last flush
  Group filling_;
  std::jthread thread_;  // Before it ends, it writes and answers all that was added.
};

}  // namespace muster::rocks_store
