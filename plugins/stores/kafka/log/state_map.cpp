#include "log/state_map.hpp"

#include <algorithm>
#include <cassert>
#include <cstring>

namespace muster::kafka_store {
namespace {

struct CellHeader {
  std::uint64_t sequence;
  std::uint32_t key_size;
  std::uint32_t value_size;
};

StateEntry read_cell(const std::uint8_t* cell) {
  CellHeader header{};
  std::memcpy(&header, cell, sizeof header);
  const std::uint8_t* key = cell + sizeof header;
  return {header.sequence, sdk::Bytes{key, header.key_size},
          sdk::Bytes{key + header.key_size, header.value_size}};
}

std::size_t payload_size(const StateEntry& live) { return live.key.size() + live.value->size(); }

std::unique_ptr<std::uint8_t[]> make_cell(const StateEntry& live) {
  const CellHeader header{live.sequence, static_cast<std::uint32_t>(live.key.size()),
                          static_cast<std::uint32_t>(live.value->size())};
  auto cell = std::make_unique_for_overwrite<std::uint8_t[]>(sizeof header + payload_size(live));
  std::memcpy(cell.get(), &header, sizeof header);
  std::ranges::copy(*live.value, std::ranges::copy(live.key, cell.get() + sizeof header).out);
  return cell;
}

}  // namespace

StateMap::StateMap(const StateMap& other)
    : vacant_(other.vacant_), buckets_(other.buckets_), bytes_(other.bytes_) {
  cells_.reserve(other.cells_.size());
  for (const Cell& cell : other.cells_) {
    cells_.push_back(cell ? make_cell(read_cell(cell.get())) : nullptr);
  }
}

void StateMap::apply(const StateEntry& entry) {
  assert(!pinned());
  const auto hash =
      static_cast<std::uint32_t>(std::hash<std::string_view>{}(sdk::as_text(entry.key)));
  const std::size_t index = find(entry.key, hash);
  Bucket& bucket = buckets_[index];
  if (bucket.used()) bytes_ -= payload_size(read_cell(cells_[bucket.position].get()));
  if (!entry.value) {
    if (bucket.used()) erase(index);
    return;
  }
  if (!bucket.used()) {
    if (vacant_.empty()) {
      vacant_.push_back(static_cast<std::uint32_t>(cells_.size()));
      cells_.emplace_back();
    }
    bucket = {hash, vacant_.back()};
    vacant_.pop_back();
  }
  cells_[bucket.position] = make_cell(entry);
  bytes_ += payload_size(entry);
  if (4 * size() > 3 * buckets_.size()) grow();
}

std::optional<StateEntry> StateMap::at(std::size_t position) const {
  if (!cells_[position]) return std::nullopt;
  return read_cell(cells_[position].get());
}

// Returns the bucket that holds the key, or the unused one where it belongs.
std::size_t StateMap::find(sdk::Bytes key, std::uint32_t hash) const {
  const std::size_t mask = buckets_.size() - 1;
  for (std::size_t index = hash & mask;; index = (index + 1) & mask) {
    const Bucket& bucket = buckets_[index];
    if (!bucket.used()) return index;
    if (bucket.hash == hash &&
        sdk::as_text(read_cell(cells_[bucket.position].get()).key) == sdk::as_text(key)) {
      return index;
    }
  }
}

// Closes the hole by moving back each later bucket whose probe passed through it.
void StateMap::erase(std::size_t bucket) {
  cells_[buckets_[bucket].position].reset();
  vacant_.push_back(buckets_[bucket].position);
  const std::size_t mask = buckets_.size() - 1;
  std::size_t hole = bucket;
  for (std::size_t next = (hole + 1) & mask; buckets_[next].used(); next = (next + 1) & mask) {
    if (((next - buckets_[next].hash) & mask) >= ((next - hole) & mask)) {
      buckets_[hole] = buckets_[next];
      hole = next;
    }
  }
  buckets_[hole] = {};
}

// The buckets keep their hashes, so this reads no key.
void StateMap::grow() {
  std::vector<Bucket> larger(2 * buckets_.size());
  const std::size_t mask = larger.size() - 1;
  for (const Bucket& bucket : buckets_) {
    if (!bucket.used()) continue;
    std::size_t index = bucket.hash & mask;
    while (larger[index].used()) index = (index + 1) & mask;
    larger[index] = bucket;
  }
  buckets_ = std::move(larger);
}

StateSnapshot::StateSnapshot(std::shared_ptr<const StateMap> map) : map_(std::move(map)) {
  map_->pins_.fetch_add(1, std::memory_order_relaxed);
}

StateSnapshot::~StateSnapshot() {
  if (map_) map_->pins_.fetch_sub(1, std::memory_order_release);
}

void StateSnapshot::for_each(
    const std::function<void(std::uint64_t, sdk::Bytes, sdk::Bytes)>& visit) const {
  std::vector<std::pair<std::uint64_t, std::size_t>> order;
  order.reserve(map_->size());
  for (std::size_t position = 0; position < map_->positions(); ++position) {
    if (const auto entry = map_->at(position)) order.emplace_back(entry->sequence, position);
  }
  std::ranges::sort(order);
  for (const auto& [sequence, position] : order) {
    const StateEntry entry = read_cell(map_->cells_[position].get());
    visit(sequence, entry.key, *entry.value);
  }
}

}  // namespace muster::kafka_store
