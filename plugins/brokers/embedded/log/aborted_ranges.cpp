#include "log/aborted_ranges.hpp"

#include <algorithm>

#include "log/segment_reader.hpp"

namespace muster::embedded {

AbortedRanges::AbortedRanges(RocksDatabase& database, PartitionKeys keys, std::int64_t end)
    : database_(database), keys_(std::move(keys)) {
  for_each({0, end}, [&](const AbortedRange&) {
    none_from_ = end;
    return false;
  });
}

void AbortedRanges::add(const AbortedRange& range) {
  value_or_throw(database_.put(keys_.aborted(range.last_offset), to_value(range), false));
  none_from_ = std::max(none_from_.load(), range.last_offset + 1);
}

bool AbortedRanges::has_marker_at(std::int64_t offset) const {
  return value_or_throw(database_.get(keys_.aborted(offset))).has_value();
}

std::vector<AbortedRange> AbortedRanges::overlapping(std::int64_t from, std::int64_t to,
                                                     std::int64_t end) const {
  std::vector<AbortedRange> found;
  for_each({from, std::min(end, none_from_.load())}, [&](const AbortedRange& range) {
    if (range.first_offset < to) found.push_back(range);
    return range.stable_offset < to;
  });
  return found;
}

void AbortedRanges::for_each(LogOffsets markers, const Test& see) const {
  markers.start = std::max<std::int64_t>(markers.start, 0);
  if (markers.start >= markers.end) return;
  value_or_throw(database_.scan_while(keys_.aborted(markers.start), keys_.aborted(markers.end),
                                      [&](std::string_view, std::string_view value) {
                                        const auto range = aborted_value(value);
                                        if (!range)
                                          throw std::runtime_error(
                                              database_.unreadable("invalid aborted range").what);
                                        return see(*range);
                                      }));
}

void AbortedRanges::drop(LogOffsets markers, bool sync, const Test& keep) {
  constexpr std::uint32_t keys_per_write = 10'000;
  for (bool more = true; more;) {
    rocksdb::WriteBatch batch;
    for_each(markers, [&](const AbortedRange& range) {
      markers.start = range.last_offset + 1;
      if (!keep || !keep(range))
        batch.Delete(keys_.aborted(range.last_offset)).PermitUncheckedError();
      return batch.Count() < keys_per_write;
    });
    more = batch.Count() == keys_per_write;
    if (batch.Count() > 0) value_or_throw(database_.write(batch, sync));
  }
}

void AbortedRanges::assign(std::span<const AbortedRange> ranges) {
  rocksdb::WriteBatch batch;
  value_or_throw(database_.scan(
      keys_.aborted(0), keys_.aborted(plausible_below),
      [&](std::string_view key, std::string_view) { batch.Delete(key).PermitUncheckedError(); }));
  for (const AbortedRange& range : ranges)
    batch.Put(keys_.aborted(range.last_offset), to_value(range)).PermitUncheckedError();
  if (batch.Count() > 0) value_or_throw(database_.write(batch, true));
  none_from_ = ranges.empty() ? 0 : ranges.back().last_offset + 1;
}

}  // namespace muster::embedded
