#include "log/state_map.hpp"

#define XXH_INLINE_ALL
#include <xxhash.h>
#include <zstd.h>

#include <algorithm>
#include <array>
#include <cassert>
#include <cstring>
#include <random>
#include <stdexcept>
#include <utility>

namespace muster::kafka_store {
namespace {

constexpr std::size_t recent_limit = 120 << 10;
constexpr std::size_t block_limit = 32 << 10;

// An entry in memory is this header, its key and its value.
struct [[gnu::packed]] HeldHeader {
  std::uint32_t position;
  std::uint64_t sequence;
  std::uint32_t key_size;
  std::uint32_t value_size;
};

struct HeldEntry {
  explicit HeldEntry(const std::uint8_t* bytes) : start(bytes) {
    std::memcpy(&header, bytes, sizeof header);
  }
  [[nodiscard]] std::uint32_t weight() const {
    return std::uint32_t{sizeof header} + header.key_size + header.value_size;
  }
  [[nodiscard]] sdk::Bytes key() const { return {start + sizeof header, header.key_size}; }
  [[nodiscard]] sdk::Bytes value() const {
    return {start + sizeof header + header.key_size, header.value_size};
  }
  [[nodiscard]] StateEntry entry() const { return {header.sequence, key(), value()}; }

  const std::uint8_t* start;
  HeldHeader header{};
};

// Calls `visit` with each entry and its offset.
template <class Visit>
void each_held(protocol::Bytes plain, const Visit& visit) {
  for (std::uint32_t offset = 0; offset < plain.size();) {
    const HeldEntry held(plain.data() + offset);
    visit(held, offset);
    offset += held.weight();
  }
}

protocol::Buffer compress_block(ZSTD_CCtx& context, protocol::Bytes plain) {
  const std::size_t room = ZSTD_compressBound(plain.size());
  const auto block = std::make_unique_for_overwrite<std::uint8_t[]>(room);
  const std::size_t used =
      ZSTD_compressCCtx(&context, block.get(), room, plain.data(), plain.size(), 1);
  if (ZSTD_isError(used) != 0) throw std::runtime_error(ZSTD_getErrorName(used));
  return {block.get(), block.get() + used};
}

void decompress_block(protocol::Bytes compressed, std::span<std::uint8_t> plain) {
  const std::size_t size =
      ZSTD_decompress(plain.data(), plain.size(), compressed.data(), compressed.size());
  if (size != plain.size())
    throw std::runtime_error("cannot decompress a block of state in memory");
}

template <class Item>
std::uint32_t take_vacant(std::vector<Item>& items, std::vector<std::uint32_t>& vacant) {
  if (vacant.empty()) {
    items.emplace_back();
    return static_cast<std::uint32_t>(items.size() - 1);
  }
  const std::uint32_t taken = vacant.back();
  vacant.pop_back();
  return taken;
}

// Clients choose parts of keys. The secret keeps them from choosing two with one fingerprint.
XXH128_hash_t fingerprint_of(sdk::Bytes key) {
  static const auto secret = [] {
    std::random_device random;
    std::array<std::uint32_t, 48> words{};
    std::ranges::generate(words, std::ref(random));
    return words;
  }();
  return XXH3_128bits_withSecret(key.data(), key.size(), secret.data(), sizeof secret);
}

}  // namespace

StateMap::StateMap(const StateMap& other)
    : form_(other.form_),
      cells_(other.cells_),
      vacant_cells_(other.vacant_cells_),
      index_(other.index_),
      recent_(other.recent_),
      blocks_(other.blocks_),
      vacant_blocks_(other.vacant_blocks_),
      bytes_(other.bytes_) {}

void StateMap::apply(const StateEntry& entry) {
  assert(!pinned());
  const XXH128_hash_t fingerprint = fingerprint_of(entry.key);
  const auto hash = static_cast<std::uint32_t>(fingerprint.low64);
  std::uint32_t position = index_.find(
      hash, [&](std::uint32_t at) { return cells_[at].fingerprint == fingerprint.high64; });
  if (position != nowhere) {
    release(cells_[position]);
  } else if (entry.value) {
    position = take_vacant(cells_, vacant_cells_);
    cells_[position].fingerprint = fingerprint.high64;
    index_.insert(hash, position);
  } else {
    return;
  }
  if (entry.value) {
    add_recent(position, entry);
    bytes_ += cells_[position].size;
  } else {
    index_.erase(hash, position);
    vacant_cells_.push_back(position);
  }
  if (recent_.size() > recent_limit) compress_recent();
}

std::optional<StateEntry> StateMap::at(std::size_t position) const {
  const std::uint32_t place = cells_[position].place;
  if (place == nowhere) return std::nullopt;
  if (place >= in_recent) return HeldEntry(&recent_[place - in_recent]).entry();
  HeldEntry held(open(place).data());
  while (held.header.position != position) held = HeldEntry(held.start + held.weight());
  return held.entry();
}

std::size_t StateMap::held_bytes() const {
  std::size_t held = recent_.capacity();
  for (const OpenedBlock& opened : opened_) held += opened.plain.capacity();
  for (const Block& block : blocks_) held += block.bytes.capacity();
  return held;
}

void StateMap::add_recent(std::uint32_t position, const StateEntry& live) {
  const sdk::Bytes value = live.value.value_or(sdk::Bytes{});
  const HeldHeader header{position, live.sequence, static_cast<std::uint32_t>(live.key.size()),
                          static_cast<std::uint32_t>(value.size())};
  cells_[position].place = in_recent + static_cast<std::uint32_t>(recent_.size());
  cells_[position].size = header.key_size + header.value_size;
  for (const sdk::Bytes part :
       {sdk::Bytes{reinterpret_cast<const std::uint8_t*>(&header), sizeof header}, live.key,
        value}) {
    recent_.insert(recent_.end(), part.data(), part.data() + part.size());
  }
}

void StateMap::release(Cell& cell) {
  bytes_ -= cell.size;
  const std::uint32_t place = std::exchange(cell.place, nowhere);
  if (place >= in_recent) return;
  Block& block = blocks_[place];
  block.live_weight -= std::uint32_t{sizeof(HeldHeader)} + cell.size;
  if (block.live_weight > block.weight / 3) return;
  if (block.live_weight != 0) {
    each_held(open(place), [&](const HeldEntry& held, std::uint32_t) {
      if (cells_[held.header.position].place == place)
        add_recent(held.header.position, held.entry());
    });
  }
  block = {};
  vacant_blocks_.push_back(place);
  opened_[place % opened_.size()] = {};
}

// The live entries move to the front of the buffer, one block at a time. Those that fill no
// block stay there.
void StateMap::compress_recent() {
  // The blocks share a context, because a new one has to clear its tables.
  const std::unique_ptr<ZSTD_CCtx, decltype(&ZSTD_freeCCtx)> context(ZSTD_createCCtx(),
                                                                     &ZSTD_freeCCtx);
  if (!context) throw std::bad_alloc();
  std::uint32_t weight = 0;
  const auto finish_block = [&] {
    if (weight == 0) return;
    const protocol::Bytes plain{recent_.data(), weight};
    const std::uint32_t place = take_vacant(blocks_, vacant_blocks_);
    blocks_[place] = {form_ == Blocks::plain ? protocol::Buffer(plain.begin(), plain.end())
                                             : compress_block(*context, plain),
                      weight, weight};
    each_held(plain, [&](const HeldEntry& held, std::uint32_t) {
      cells_[held.header.position].place = place;
    });
    weight = 0;
  };
  each_held(recent_, [&](const HeldEntry& held, std::uint32_t offset) {
    Cell& cell = cells_[held.header.position];
    if (cell.place != in_recent + offset) return;
    if (weight + held.weight() > block_limit) finish_block();
    cell.place = in_recent + weight;
    std::memmove(&recent_[weight], held.start, held.weight());
    weight += held.weight();
  });
  if (weight > block_limit) finish_block();
  opened_ = {};
  recent_.resize(weight);
  if (recent_.capacity() > 2 * recent_limit) recent_.shrink_to_fit();
}

protocol::Bytes StateMap::open(std::uint32_t block) const {
  if (form_ == Blocks::plain) return blocks_[block].bytes;
  OpenedBlock& opened = opened_[block % opened_.size()];
  if (opened.number != block) {
    opened.plain.resize(blocks_[block].weight);
    decompress_block(blocks_[block].bytes, opened.plain);
    opened.number = block;
  }
  return opened.plain;
}

StateSnapshot::StateSnapshot(std::shared_ptr<const StateMap> map) : map_(std::move(map)) {
  map_->pins_.fetch_add(1, std::memory_order_relaxed);
}

StateSnapshot::~StateSnapshot() {
  if (map_) map_->pins_.fetch_sub(1, std::memory_order_release);
}

void StateSnapshot::for_each(
    const std::function<void(std::uint64_t, sdk::Bytes, sdk::Bytes)>& visit) const {
  const StateMap& map = *map_;
  std::vector<std::pair<std::uint64_t, const std::uint8_t*>> order;
  order.reserve(map.size());
  const auto add_if_at = [&](const HeldEntry& held, std::uint32_t place) {
    if (map.cells_[held.header.position].place != place) return;
    order.emplace_back(std::uint64_t{held.header.sequence}, held.start);
  };
  std::vector<std::unique_ptr<std::uint8_t[]>> plain_blocks(map.blocks_.size());
  for (std::uint32_t place = 0; place < map.blocks_.size(); ++place) {
    const StateMap::Block& block = map.blocks_[place];
    if (block.weight == 0) continue;
    protocol::Bytes plain = block.bytes;
    if (map.form_ == StateMap::Blocks::compressed) {
      plain_blocks[place] = std::make_unique_for_overwrite<std::uint8_t[]>(block.weight);
      decompress_block(block.bytes, {plain_blocks[place].get(), block.weight});
      plain = {plain_blocks[place].get(), block.weight};
    }
    each_held(plain, [&](const HeldEntry& held, std::uint32_t) { add_if_at(held, place); });
  }
  each_held(map.recent_, [&](const HeldEntry& held, std::uint32_t offset) {
    add_if_at(held, StateMap::in_recent + offset);
  });
  // Merging is quick for entries that are mostly in order.
  std::ranges::stable_sort(order, {}, [](const auto& entry) { return entry.first; });
  for (const auto& [sequence, start] : order) {
    const HeldEntry held(start);
    visit(sequence, held.key(), held.value());
  }
}

}  // namespace muster::kafka_store
