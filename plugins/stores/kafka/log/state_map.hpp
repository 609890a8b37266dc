// The live keys of one shard in memory, and a view of them that another thread may read.
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <vector>

#include <muster/sdk/types.hpp>

namespace muster::kafka_store {

struct StateEntry {
  std::uint64_t sequence = 0;
  sdk::Bytes key{};
  std::optional<sdk::Bytes> value{};  // absent in a tombstone
};

// An entry costs one allocation and about 60 bytes beside its key and value. It keeps its position
// until it is deleted, so a trim can walk the positions while commits change the map.
class StateMap {
 public:
  StateMap() = default;
  StateMap(const StateMap& other);
  StateMap& operator=(const StateMap&) = delete;

  void apply(const StateEntry& entry);

  [[nodiscard]] std::size_t size() const { return cells_.size() - vacant_.size(); }
  [[nodiscard]] std::uint64_t bytes() const { return bytes_; }  // of keys and values
  [[nodiscard]] std::size_t positions() const { return cells_.size(); }
  // Returns nothing for a vacant position. The views are valid until the next `apply`.
  [[nodiscard]] std::optional<StateEntry> at(std::size_t position) const;

  // True while a StateSnapshot refers to this map, which must not be changed then.
  [[nodiscard]] bool pinned() const { return pins_.load(std::memory_order_acquire) != 0; }

 private:
  friend class StateSnapshot;
  using Cell = std::unique_ptr<std::uint8_t[]>;  // a header, the key and the value
  struct Bucket {
    std::uint32_t hash = 0;
    std::uint32_t position = UINT32_MAX;

    [[nodiscard]] bool used() const { return position != UINT32_MAX; }
  };

  [[nodiscard]] std::size_t find(sdk::Bytes key, std::uint32_t hash) const;
  void erase(std::size_t bucket);
  void grow();

  std::vector<Cell> cells_;
  std::vector<std::uint32_t> vacant_;
  // A hash table with linear probing. Its size is a power of two.
  std::vector<Bucket> buckets_ = std::vector<Bucket>(16);
  std::uint64_t bytes_ = 0;
  mutable std::atomic<std::uint32_t> pins_{0};
};

// A shard's state at one moment. Any thread may read and destroy it, also after the log is gone.
// Drop it soon: a commit that completes while it exists has to copy the map.
class StateSnapshot {
 public:
  explicit StateSnapshot(std::shared_ptr<const StateMap> map);
  StateSnapshot(StateSnapshot&&) noexcept = default;
  StateSnapshot& operator=(StateSnapshot&& other) noexcept {
    map_.swap(other.map_);
    return *this;
  }
  ~StateSnapshot();

  // Visits every live key once, by ascending sequence. It sorts, so call it on the loading thread.
  void for_each(const std::function<void(std::uint64_t sequence, sdk::Bytes key, sdk::Bytes value)>&
                    visit) const;

 private:
  std::shared_ptr<const StateMap> map_;
};

}  // namespace muster::kafka_store
