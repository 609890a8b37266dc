// See segments.hpp. Reading, beside appends, trims and replacements.
#include <algorithm>
#include <iterator>
#include <mutex>

#include "log/segment_index.hpp"
#include "log/segments.hpp"

namespace muster::embedded {

std::optional<Segments::Segment> Segments::segment_for(std::int64_t offset) const {
  const std::shared_lock lock(mutex_);
  const auto at = std::ranges::upper_bound(
      segments_, offset, {}, [](const Segment& segment) { return segment.offsets.end; });
  if (at == segments_.end() || at->entries == 0) return std::nullopt;
  return *at;
}

Stored<void> Segments::visit_from(std::int64_t offset, const Visit& visit) const {
  for (auto segment = segment_for(offset); segment; segment = segment_for(offset)) {
    const auto goes_on = catch_storage_error([&] { return visit(*segment, offset); });
    if (goes_on) {
      if (!*goes_on) break;
      offset = segment->offsets.end;
      continue;
    }
    if (const auto now = segment_for(offset); !now || now->name != segment->name) continue;
    // Removed with its topic.
    if (std::error_code error; !std::filesystem::exists(folder_, error) && !error) break;
    return std::unexpected(goes_on.error());
  }
  return {};
}

SegmentFilePtr Segments::open(const std::string& path) const {
  auto file = value_or_throw(files_->open(path));
  if (file == nullptr) throw std::runtime_error(path + " is missing");
  return file;
}

SegmentFilePtr Segments::open_verified_log(const Segment& segment) const {
  auto file = open(log_path(segment.name));
  value_or_throw(verify(segment));
  return file;
}

bool Segments::walk(const Segment& segment, const See& before, const See& see) const {
  const SegmentFilePtr file = open(index_path(segment.name));
  const SegmentIndex index(*file, segment.entries, [&] { (void)verify(segment); });
  return value_or_throw(index.walk(value_or_throw(index.first_not(before)), see));
}

IndexEntry Segments::entry_for(const Segment& segment, std::int64_t offset) const {
  IndexEntry found = segment.last;
  if (found.range.base_offset <= offset) return found;
  walk(
      segment, [&](const IndexEntry& entry) { return entry.range.last_offset < offset; },
      [&](const IndexEntry& entry) {
        found = entry;
        return false;
      });
  return found;
}

bool Segments::has_segment_below(std::int64_t offset) const {
  const std::shared_lock lock(mutex_);
  return !segments_.empty() && segments_.front().offsets.end <= offset;
}

std::vector<SegmentSummary> Segments::summaries() const {
  std::vector<SegmentSummary> all;
  const std::shared_lock lock(mutex_);
  for (const Segment& segment : segments_) {
    if (segment.entries == 0) continue;
    all.push_back({segment.offsets, segment.bytes(), segment.first_written_ms,
                   segment.last.written_ms, is_closed(segment)});
  }
  return all;
}

Stored<std::int64_t> Segments::bytes_from(std::int64_t offset) const {
  std::int64_t bytes = 0;
  const auto done = visit_from(offset, [&](const Segment& segment, std::int64_t from) {
    bytes += from <= segment.offsets.start ? segment.bytes()
                                           : segment.last.end() - entry_for(segment, from).position;
    return true;
  });
  return done ? Stored<std::int64_t>(bytes) : std::unexpected(done.error());
}

Stored<void> Segments::for_each(std::int64_t offset, const See& see) const {
  // `offset` follows the walk, so that a repeated visit shows no entry twice.
  return visit_from(offset, [&](const Segment& segment, std::int64_t) {
    return walk(
        segment, [&](const IndexEntry& entry) { return entry.range.last_offset < offset; },
        [&](const IndexEntry& entry) {
          offset = entry.range.last_offset + 1;
          return see(entry);
        });
  });
}

Stored<std::vector<StoredPiece>> Segments::read(const ReadLimits& limits) const {
  std::vector<StoredPiece> pieces;
  if (limits.offset >= limits.upper_bound) return pieces;
  std::int64_t left = limits.max_bytes;
  const auto done = visit_from(limits.offset, [&](const Segment& segment, std::int64_t offset) {
    const SegmentFilePtr file = open_verified_log(segment);
    std::vector<std::pair<std::int64_t, std::int64_t>> stretches;  // from and to a position
    std::int64_t room = left;
    // Takes the batches from `first` to the position `end`. Returns whether there is room for more.
    const auto take = [&](const IndexEntry& first, std::int64_t end) {
      if (pieces.empty() && stretches.empty() && first.size > room) {
        if (!limits.at_least_one) return false;
        room = first.size;
      }
      const std::int64_t size = std::min(room, end - first.position);
      if (size <= 0) return false;
      if (stretches.empty() || stretches.back().second != first.position)
        stretches.emplace_back(first.position, first.position);
      stretches.back().second += size;
      room -= size;
      return room > 0;
    };
    bool goes_on = false;
    if (limits.skip_empty && segment.may_have_empty_batch()) {
      goes_on = walk(
          segment, [&](const IndexEntry& entry) { return entry.range.last_offset < offset; },
          [&](const IndexEntry& entry) {
            if (entry.range.last_offset >= limits.upper_bound) return false;
            return limits.skips(entry.range, entry.size) || take(entry, entry.end());
          });
    } else {
      const std::int64_t end = limits.upper_bound < segment.offsets.end
                                   ? entry_for(segment, limits.upper_bound).position
                                   : segment.last.end();
      goes_on = take(entry_for(segment, offset), end);
    }
    // A visit that throws is repeated, so it must not have added anything.
    std::vector<StoredPiece> more;
    more.reserve(stretches.size());
    for (const auto& [from, to] : stretches)
      more.push_back(value_or_throw(file->read(from - segment.name.base, to - from)));
    std::ranges::move(more, std::back_inserter(pieces));
    left = room;
    return goes_on && limits.upper_bound > segment.offsets.end;
  });
  // An error in a later segment is reported when the client gets there.
  if (!done && pieces.empty()) return std::unexpected(done.error());
  return pieces;
}

// What the greatest timestamps count may be gone, so each batch's own is looked at.
Stored<std::optional<StoredBatch>> Segments::first_reaching(std::int64_t timestamp,
                                                            std::int64_t from) const {
  std::optional<StoredBatch> found;
  const auto done = visit_from(from, [&](const Segment& segment, std::int64_t offset) {
    const auto before = [&](const IndexEntry& entry) {
      return entry.range.last_offset < offset || entry.greatest_timestamp < timestamp;
    };
    return before(segment.last) || walk(segment, before, [&](const IndexEntry& entry) {
             if (entry.empty || entry.range.max_timestamp < timestamp) return true;
             found = value_or_throw(
                 open_verified_log(segment)->copy(entry.position - segment.name.base, entry.size));
             return false;
           });
  });
  if (!done) return std::unexpected(done.error());
  return found;
}

Stored<std::int64_t> Segments::end_of_epoch(std::int32_t leader_epoch, std::int64_t from,
                                            std::int64_t end) const {
  const auto before = [&](const IndexEntry& entry) { return entry.leader_epoch <= leader_epoch; };
  const auto done = visit_from(from, [&](const Segment& segment, std::int64_t) {
    return before(segment.last) || walk(segment, before, [&](const IndexEntry& entry) {
             end = std::clamp(entry.range.base_offset, from, end);
             return false;
           });
  });
  if (!done) return std::unexpected(done.error());
  return end;
}

Stored<std::optional<StoredBatch>> Segments::newest_by_timestamp(std::int64_t from,
                                                                 std::int64_t to) const {
  std::int64_t greatest = before_all_timestamps;
  auto done = visit_from(from, [&](const Segment& segment, std::int64_t offset) {
    if (offset >= to) return false;
    const IndexEntry last = entry_for(segment, std::min(to, segment.offsets.end) - 1);
    greatest = std::max(greatest, last.greatest_timestamp);
    return true;
  });
  if (!done) return std::unexpected(done.error());
  if (auto found = first_reaching(greatest, from); !found || *found) return found;
  // The batch that had it lies below `from`, or is gone.
  greatest = before_all_timestamps;
  done = for_each(from, [&](const IndexEntry& entry) {
    if (entry.range.base_offset >= to) return false;
    if (!entry.empty) greatest = std::max(greatest, entry.range.max_timestamp);
    return true;
  });
  if (!done) return std::unexpected(done.error());
  return first_reaching(greatest, from);
}

}  // namespace muster::embedded
