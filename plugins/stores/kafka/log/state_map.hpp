// The live keys of one shard in memory, and a view of them that another thread may read.
#pragma once

#include <array>
#include <atomic>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <vector>

#include <base/hash_index.hpp>
#include <muster/protocol/types.hpp>
#include <muster/sdk/types.hpp>

namespace muster::kafka_store {

struct StateEntry {
  std::uint64_t sequence = 0;
  sdk::Bytes key{};
  std::optional<sdk::Bytes> value{};  // absent in a tombstone
};

// Only loads and trims read entries, so they are kept in compressed blocks, and found by a
// fingerprint of their key (docs/decisions/memory.md). New entries collect in a plain buffer first,
// where those that are soon replaced cost no compression. The live entries of a block that is
// mostly dead go back to that buffer.
//
// An entry keeps its position until it is deleted, so a trim can walk the positions while commits
// change the map.
class StateMap {
 public:
  // A map that is read once and then dropped gains nothing from compression.
  enum class Blocks : std::uint8_t { compressed, plain };

  explicit StateMap(Blocks form = Blocks::compressed) : form_(form) {}
  StateMap(const StateMap& other);
  StateMap& operator=(const StateMap&) = delete;

  void apply(const StateEntry& entry);

  [[nodiscard]] std::size_t size() const { return index_.size(); }
  [[nodiscard]] std::uint64_t bytes() const { return bytes_; }  // of keys and values
  [[nodiscard]] std::size_t positions() const { return cells_.size(); }
  // Returns nothing for a vacant position. The views are valid until the next `at` or `apply`.
  [[nodiscard]] std::optional<StateEntry> at(std::size_t position) const;

  // The bytes that hold keys and values in memory, with those of replaced entries.
  [[nodiscard]] std::size_t held_bytes() const;

  // True while a StateSnapshot refers to this map, which must not be changed then.
  [[nodiscard]] bool pinned() const { return pins_.load(std::memory_order_acquire) != 0; }

 private:
  friend class StateSnapshot;
  static constexpr std::uint32_t nowhere = UINT32_MAX;
  static constexpr std::uint32_t in_recent = 1U << 31;

  struct Cell {
    std::uint64_t fingerprint = 0;  // the index has 32 more bits of it
    std::uint32_t place = nowhere;  // a block's number, or `in_recent` plus an offset
    std::uint32_t size = 0;         // of the key and the value
  };
  struct Block {
    protocol::Buffer bytes;
    std::uint32_t weight = 0;  // of the entries that it was made of
    std::uint32_t live_weight = 0;
  };
  struct OpenedBlock {
    std::uint32_t number = nowhere;
    protocol::Buffer plain;
  };

  void add_recent(std::uint32_t position, const StateEntry& live);
  void release(Cell& cell);
  void compress_recent();
  [[nodiscard]] protocol::Bytes open(std::uint32_t block) const;

  Blocks form_;
  std::vector<Cell> cells_;  // by position
  std::vector<std::uint32_t> vacant_cells_;
  base::HashIndex<std::uint32_t, nowhere> index_;  // of positions
  protocol::Buffer recent_;
  std::vector<Block> blocks_;
  std::vector<std::uint32_t> vacant_blocks_;
  // A trim alternates between a few blocks, so `open` keeps some. Snapshots do not use them.
  mutable std::array<OpenedBlock, 16> opened_;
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

  // Visits every live key once, by ascending sequence. It decompresses and sorts, so call it on the
  // loading thread.
  void for_each(const std::function<void(std::uint64_t sequence, sdk::Bytes key, sdk::Bytes value)>&
                    visit) const;

 private:
  std::shared_ptr<const StateMap> map_;
};

}  // namespace muster::kafka_store
