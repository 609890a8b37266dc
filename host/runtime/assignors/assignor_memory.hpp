// What the host remembers for assignors between a group's runs: offset histories and memos. None of
// it is stored. See docs/decisions/running-assignors.md.
//
// A shard's incarnation owns its groups' memories, so they end with it. A run holds the memory that
// its group had when it started, so it cannot write to a group that was recreated since.
#pragma once

#include <base/log_throttle.hpp>

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "runtime/assignors/loads.hpp"
#include "runtime/assignors/run_output.hpp"

namespace muster::host {

class AssignorMemory;

// An amount that all groups of a host share. Any thread.
class Quota {
 public:
  explicit Quota(std::size_t limit) : limit_(limit) {}

  // Changes a holder's share to `wanted`. If that does not fit, it becomes 0, and this is false.
  bool resize(std::size_t& share, std::size_t wanted);
  [[nodiscard]] std::size_t used() const { return used_; }

 private:
  const std::size_t limit_;
  std::atomic<std::size_t> used_{0};
};

// The limits of one host, and the memories that count against them. Any thread.
class MemoryPool {
 public:
  static constexpr std::size_t max_partitions = 1'000'000;
  static constexpr std::size_t max_memo_bytes = std::size_t{256} << 20;
  // A memo is dropped after this long without a run, and histories without a run that reads them.
  static constexpr std::int64_t retention_ms = 3'600'000;

  explicit MemoryPool(std::size_t partition_limit = max_partitions,
                      std::size_t memo_limit = max_memo_bytes)
      : partitions(partition_limit), memo_bytes(memo_limit) {}

  void add(std::weak_ptr<AssignorMemory> memory);
  // Frees what idle groups hold, at most once a minute.
  void sweep(std::int64_t monotonic_ms);

  Quota partitions;
  Quota memo_bytes;
  base::LogThrottle full_log{1, 60'000};

 private:
  std::mutex mutex_;  // Guards the members below.
  std::vector<std::weak_ptr<AssignorMemory>> memories_;
  std::int64_t next_sweep_ms_ = 0;
};

// The memory of a group's assignor, or that of its shadow. Any thread.
class AssignorMemory : public std::enable_shared_from_this<AssignorMemory> {
 public:
  // What a run starts with.
  struct Recalled {
    Memos memos;
    bool base_wants_progress = false;
  };
  struct Snapshot {
    std::string assignor;  // whose memo it is
    Memos memos;
    std::map<std::string, std::vector<muster_progress>> progress;  // by topic, as of the last run
  };

  explicit AssignorMemory(std::shared_ptr<MemoryPool> pool) : pool_(std::move(pool)) {}
  ~AssignorMemory();
  AssignorMemory(const AssignorMemory&) = delete;
  AssignorMemory& operator=(const AssignorMemory&) = delete;

  // Returns the number of a run that starts now. A preview does not call it.
  std::uint64_t start_run(std::int64_t monotonic_ms);
  // It is empty unless this very code has left it.
  [[nodiscard]] Recalled recall(const Assignor& assignor, std::int64_t monotonic_ms);
  // Replaces the memos, unless a later run has. Returns false if the host has no room for them.
  bool keep(std::uint64_t run, const Assignor& assignor, Memos memos);
  void note_base_wants_progress(const Assignor& assignor);

  // As view_loads with this memory's meter. Returns nothing if the host has no room for it.
  [[nodiscard]] std::optional<ViewLoads> sample(const OffsetSample& offsets, ProduceRates& rates);
  [[nodiscard]] GroupMeter copy_meter(std::int64_t monotonic_ms);
  // Fetches what follows the offsets that stand still, so that later samples take no transaction
  // marker or aborted record for work.
  void search_standstills(Caller& caller);

  [[nodiscard]] Snapshot snapshot(std::int64_t monotonic_ms);
  // Drops what has outlasted MemoryPool::retention_ms.
  void expire(std::int64_t monotonic_ms);
  // Whether it has never held anything.
  [[nodiscard]] bool is_unused() const { return !is_in_pool_; }

 private:
  // What tells one assignor's code from another's. The options are not part of it.
  struct Code {
    std::string name;
    std::uint64_t build = 0;

    [[nodiscard]] bool is(const Assignor& assignor) const {
      return name == assignor.name && build == assignor.build;
    }
  };

  void join_pool();
  void expire_memos(std::int64_t monotonic_ms);      // requires memo_mutex_
  void expire_histories(std::int64_t monotonic_ms);  // requires history_mutex_

  const std::shared_ptr<MemoryPool> pool_;
  std::atomic<bool> is_in_pool_{false};

  std::mutex memo_mutex_;  // Guards the members up to the next mutex.
  Code author_;
  Memos memos_;
  std::size_t memo_share_ = 0;
  Code base_wants_progress_;
  std::uint64_t last_run_ = 0;
  std::uint64_t kept_run_ = 0;
  std::int64_t started_ms_ = 0;

  // Guards the members below. A worker holds it for a whole sample, which a run's start in the
  // shard's turn must not wait for.
  std::mutex history_mutex_;
  GroupMeter meter_;
  std::size_t history_share_ = 0;
  std::int64_t sampled_ms_ = 0;
};

// The memories of one shard's groups. In the shard's turn only.
class GroupMemories {
 public:
  enum class Role : std::uint8_t { real, shadow };

  // Returns null if there is none.
  [[nodiscard]] std::shared_ptr<AssignorMemory> find(std::string_view group, Role role) const;
  [[nodiscard]] std::shared_ptr<AssignorMemory> open(std::string_view group, Role role,
                                                     std::shared_ptr<MemoryPool> pool);
  // Call it after giving up what open() has returned. An unused memory goes with its last run.
  void close(std::string_view group, Role role);
  void forget(std::string_view group);

 private:
  std::map<std::pair<std::string, Role>, std::shared_ptr<AssignorMemory>> memories_;
};

}  // namespace muster::host
