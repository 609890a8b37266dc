// What is known of one batch: an entry of fixed size in the index beside its segment. Pure.
#pragma once

#include <array>
#include <cstdint>
#include <limits>
#include <optional>
#include <span>

#include "log/log.hpp"

namespace muster::embedded {

struct IndexEntry {
  BatchRange range;
  // Of the records in its segment up to and with this batch, or more: format 3 counted earlier
  // segments too. It never falls within a segment, so it can be searched.
  std::int64_t greatest_timestamp = 0;
  std::int64_t position = 0;  // the base of its segment, plus the bytes before it there
  std::int32_t size = 0;
  std::int64_t written_ms = -1;
  // Of its idempotent producer; -1: it has none.
  std::int64_t producer_id = -1;
  std::int16_t producer_epoch = -1;
  std::int32_t first_sequence = -1;  // a marker has its coordinator epoch here
  // These two use bits that were zero in format 3.
  BatchKind kind = BatchKind::plain;
  bool empty = false;  // it has no records
  // Its bits were zero in format 4. No checksum covers the batch's own field.
  std::int32_t leader_epoch = 0;

  std::int64_t end() const { return position + size; }

  friend bool operator==(const IndexEntry&, const IndexEntry&) = default;
};

inline constexpr std::size_t index_entry_size = 72;
using IndexBytes = std::array<std::uint8_t, index_entry_size>;

inline constexpr std::int64_t before_all_timestamps = std::numeric_limits<std::int64_t>::min();

// Sets the position and the greatest timestamp of an entry in the segment at `base`. `previous` is
// the entry before it in that segment, or null.
void place_entry(IndexEntry& entry, std::int64_t base, const IndexEntry* previous);

// They wrap after the largest one.
std::int32_t last_sequence(const IndexEntry& entry);

IndexBytes to_bytes(const IndexEntry& entry);
// Nothing where its checksum is wrong, or it makes no sense.
std::optional<IndexEntry> index_entry(std::span<const std::uint8_t, index_entry_size> bytes);

}  // namespace muster::embedded
