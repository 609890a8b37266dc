// Calls the store of a configuration, with no host around it. One thread; every call blocks.
#pragma once

#include "plugins/create.hpp"
#include "service/state/state_file.hpp"

#include <muster/abi/store.h>

#include <condition_variable>
#include <functional>
#include <map>
#include <mutex>
#include <optional>

namespace muster::host {
class DataFolder;
struct OfflineServices;
}  // namespace muster::host

namespace muster::host::state {

struct ShardId {
  std::string space;
  std::uint32_t index = 0;

  [[nodiscard]] std::string text() const { return "shard " + space + "/" + std::to_string(index); }
  friend auto operator<=>(const ShardId&, const ShardId&) = default;
};

// In the order of a state file.
[[nodiscard]] std::vector<ShardId> shards_of(const std::vector<std::string>& spaces,
                                             std::uint32_t count);
// The spaces that a host with these plugins opens.
[[nodiscard]] std::vector<std::string> spaces_of(const Registry& registry);

struct Change {
  std::string key;
  std::optional<std::string> value;  // Nothing deletes the key.
};

class OfflineStore {
 public:
  // Gets a shard's records in order. After an error it gets no more, and the read fails with it.
  using Visit = std::function<Result<>(std::string_view key, std::string_view value)>;

  // The arguments must outlive this object. The store's own directory comes from `folder`.
  OfflineStore(const HostConfig& config, const Composition& composition, DataFolder& folder,
               bool is_silent = false);
  ~OfflineStore();
  OfflineStore(const OfflineStore&) = delete;
  OfflineStore& operator=(const OfflineStore&) = delete;

  [[nodiscard]] Result<> create();
  // Takes all shards of the spaces. A shared store refuses that while hosts run.
  [[nodiscard]] Result<> open(const std::vector<std::string>& spaces);
  // Reads a shard of an open space.
  [[nodiscard]] Result<> load(const ShardId& shard, const Visit& visit);
  // Reads a shard of a shared store whose space is not open, and leaves its owner alone.
  [[nodiscard]] Result<> read_shared(const ShardId& shard, const Visit& visit);
  // Makes these records the state of a damaged shard of a shared store whose space is not open.
  [[nodiscard]] Result<> replace(const ShardId& shard, const std::vector<Change>& records);
  [[nodiscard]] Result<> can_replace() const;
  // Whether the last `open` or `read_shared` failed because of the stored data.
  [[nodiscard]] bool found_damage() const { return last_code_ == MUSTER_CORRUPT; }
  // The shard must have been loaded. Returns when the changes are durable.
  [[nodiscard]] Result<> commit(const ShardId& shard, const std::vector<Change>& changes);

 private:
  struct Position {
    std::uint64_t epoch = 0;
    std::uint64_t next_sequence = 0;
  };

  static void gained(void* self, muster_str space, std::uint32_t shard, std::uint64_t epoch);
  static void committed(void* self, muster_code code);
  std::unexpected<std::string> failure(const std::string& action, const std::string& why) const;

  const HostConfig& config_;
  const Composition& composition_;
  DataFolder& folder_;
  const muster_store_v1& table_;
  std::unique_ptr<OfflineServices> services_;
  muster_store_events events_;
  std::optional<Instance> instance_;
  std::map<ShardId, Position> loaded_;
  muster_code last_code_ = MUSTER_OK;

  std::mutex mutex_;  // Guards what the store's threads report: the members below.
  std::condition_variable changed_;
  std::map<ShardId, std::uint64_t> epochs_;
  std::optional<muster_code> commit_result_;
};

}  // namespace muster::host::state
