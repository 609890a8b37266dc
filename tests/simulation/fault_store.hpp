// A store that does what docs/plugin-abi.md promises and no more: batches wait until the run says
// that they are durable or lost, ownership comes and goes, loads fail. Tests only; one thread.
#pragma once

#include <muster/abi/store.h>

#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace muster::simulation {

class FaultStore {
 public:
  struct Kept {
    std::uint64_t sequence;
    std::string value;
  };
  struct Log {
    std::uint64_t epoch = 0;  // of the newest owner
    std::map<std::string, Kept> kept;
  };
  // The durable state, which the stores of several hosts can share.
  struct Disk {
    std::map<std::uint32_t, Log> logs;  // by shard
    bool has_fencing = true;
  };

  // With a shared disk, `open` gains no shard.
  explicit FaultStore(std::shared_ptr<Disk> shared = nullptr);
  FaultStore(const FaultStore&) = delete;
  FaultStore& operator=(const FaultStore&) = delete;

  const muster_store_v1* table() const { return &table_; }

  std::uint32_t shards() const { return static_cast<std::uint32_t>(shards_.size()); }
  bool has_waiting(std::uint32_t shard) const {
    return !shards_[shard].waiting.empty() && !is_cut(shard);
  }
  // As far as this store knows: another host may have claimed the shard since.
  bool owns(std::uint32_t shard) const { return shards_[shard].is_owned; }
  // How often it was loaded.
  std::uint64_t loads(std::uint32_t shard) const { return shards_[shard].loads; }
  // How the oldest waiting batch of the shard ends. `landed`: it is durable although it failed.
  void acknowledge(std::uint32_t shard);
  void fail(std::uint32_t shard, bool landed);
  // Of what waits, the first `landed` batches had become durable.
  void lose(std::uint32_t shard, std::size_t landed);
  void regain(std::uint32_t shard);
  // Makes the first `count` waiting batches durable, without acknowledging them yet.
  void land_first(std::uint32_t shard, std::size_t count);

  std::function<bool()> at_once = [] { return false; };  // acknowledge before commit returns
  // No batch of such a shard ends.
  std::function<bool(std::uint32_t shard)> is_cut = [](std::uint32_t) { return false; };
  std::function<bool()> load_fails = [] { return false; };
  std::function<bool()> lost_while_loading = [] { return false; };

 private:
  struct Batch {
    std::vector<std::pair<std::string, std::optional<std::string>>> records;
    std::uint64_t sequence;
    void (*done)(void*, muster_code);
    void* owner;
    std::optional<muster_code> verdict;  // decided already, only not told
  };
  struct Place {
    bool is_owned = false;
    bool is_broken = false;
    std::uint64_t epoch = 0;
    std::uint64_t loads = 0;
    std::deque<Batch> waiting;
    Log* log = nullptr;
  };

  void open(std::uint32_t shards, const muster_store_events* events);
  muster_code load(std::uint32_t shard, std::uint64_t epoch, const muster_record_sink* out,
                   const muster_error_sink* error);
  void take(std::uint32_t shard, std::uint64_t epoch, Batch batch);
  static void land(Place& place, const Batch& batch);
  void settle(std::uint32_t shard, std::size_t landed, muster_code rest);
  muster_code verdict_now(const Place& place) const;

  bool is_shared_;
  std::shared_ptr<Disk> disk_;
  muster_store_v1 table_{};
  const muster_store_events* events_ = nullptr;
  std::vector<Place> shards_;
};

}  // namespace muster::simulation
