// See memory_log.hpp.
#include "memory_log.hpp"

#include <algorithm>
#include <mutex>
#include <utility>

#include "log/batches.hpp"

namespace muster::embedded {
namespace {

std::int64_t size_of(const StoredBatch& batch) {
  return static_cast<std::int64_t>(batch.bytes.size());
}

}  // namespace

LogOffsets MemoryLog::offsets() const {
  const std::shared_lock lock(mutex_);
  return offsets_;
}

std::int64_t MemoryLog::bytes() const {
  const std::shared_lock lock(mutex_);
  return bytes_;
}

Stored<void> MemoryLog::append(LogAppend append) {
  const std::unique_lock lock(mutex_);
  const std::int64_t before = entries_.empty() ? no_timestamp : entries_.back().greatest_timestamp;
  if (!segments_.empty() &&
      segments_.back().bytes >= std::min(append.segment_bytes, largest_segment_bytes))
    segments_.back().closed = true;
  if (segments_.empty() || segments_.back().closed)
    segments_.push_back(
        {.offsets = {offsets_.end, offsets_.end}, .first_written_ms = append.written_ms});
  SegmentSummary& segment = segments_.back();
  segment.bytes += size_of(append.batch);
  segment.last_written_ms = append.written_ms;
  if (append.aborted) aborted_.push_back(*append.aborted);
  segment.offsets.end = offsets_.end = append.range.last_offset + 1;
  bytes_ += size_of(append.batch);
  entries_.push_back({std::move(append.batch), append.range,
                      std::max(before, append.range.max_timestamp), append.written_ms,
                      append.kind});
  return {};
}

Stored<void> MemoryLog::trim(std::int64_t offset, const KnownProducers*, bool) {
  const std::unique_lock lock(mutex_);
  if (offset <= offsets_.start) return {};
  offsets_.start = offset;
  while (!entries_.empty() && entries_.front().range.last_offset < offset) {
    bytes_ -= size_of(entries_.front().batch);
    entries_.pop_front();
  }
  while (!segments_.empty() && segments_.front().offsets.end <= offset) segments_.pop_front();
  while (!aborted_.empty() && aborted_.front().last_offset < offset) aborted_.pop_front();
  raise_timestamps(0, 0);
  return {};
}

// After entries went, what they had raised counts no more.
void MemoryLog::raise_timestamps(std::size_t from, std::size_t changed_to) {
  std::int64_t greatest = from == 0 ? no_timestamp : entries_[from - 1].greatest_timestamp;
  for (std::size_t at = from; at < entries_.size(); ++at) {
    Entry& entry = entries_[at];
    greatest = std::max(greatest, entry.timestamp());
    if (at >= changed_to && entry.greatest_timestamp == greatest) return;
    entry.greatest_timestamp = greatest;
  }
}

MemoryLog::Entries::const_iterator MemoryLog::holding(std::int64_t offset) const {
  return std::ranges::lower_bound(entries_, offset, {},
                                  [](const Entry& entry) { return entry.range.last_offset; });
}

Stored<std::vector<StoredPiece>> MemoryLog::read(const ReadLimits& limits) const {
  std::vector<StoredPiece> pieces;
  const std::shared_lock lock(mutex_);
  std::int64_t left = limits.max_bytes;
  for (auto at = holding(limits.offset);
       at != entries_.end() && at->range.base_offset < limits.upper_bound; ++at) {
    const std::int64_t size = size_of(at->batch);
    if (limits.skips(at->range, size)) continue;
    if (pieces.empty() && size > left) {
      if (!limits.at_least_one) break;
      left = size;
    }
    const std::int64_t given = std::min(size, left);
    if (given == 0) break;
    pieces.push_back({.owner = at->batch.owner,
                      .bytes = at->batch.bytes.first(static_cast<std::size_t>(given)),
                      .size = given});
    left -= given;
  }
  return pieces;
}

Stored<std::vector<IndexedBatch>> MemoryLog::index(std::int64_t offset, std::size_t most) const {
  std::vector<IndexedBatch> found;
  const std::shared_lock lock(mutex_);
  for (auto at = holding(offset); at != entries_.end() && found.size() < most; ++at) {
    found.push_back({at->range, size_of(at->batch), at->written_ms, at->kind});
  }
  return found;
}

Stored<std::optional<StoredBatch>> MemoryLog::first_reaching(std::int64_t timestamp,
                                                             std::int64_t from) const {
  const std::shared_lock lock(mutex_);
  auto at = std::ranges::lower_bound(entries_, timestamp, {}, &Entry::greatest_timestamp);
  if (at != entries_.end() && at->range.last_offset < from) at = holding(from);
  const auto reaches = [&](const Entry& entry) {
    return !entry.empty && entry.timestamp() >= timestamp;
  };
  at = std::find_if(at, entries_.end(), reaches);
  if (at == entries_.end()) return std::nullopt;
  return at->batch;
}

Stored<std::optional<StoredBatch>> MemoryLog::newest_by_timestamp(std::int64_t from,
                                                                  std::int64_t) const {
  const std::shared_lock lock(mutex_);
  if (entries_.empty()) return std::nullopt;
  const auto first = std::ranges::lower_bound(entries_, entries_.back().greatest_timestamp, {},
                                              &Entry::greatest_timestamp);
  if (first->range.last_offset >= from && !first->empty) return first->batch;
  const auto newest = std::max_element(
      holding(from), entries_.end(),
      [](const Entry& a, const Entry& b) { return a.timestamp() < b.timestamp(); });
  if (newest == entries_.end() || newest->empty) return std::nullopt;
  return newest->batch;
}

Stored<std::vector<AbortedRange>> MemoryLog::aborted(std::int64_t from, std::int64_t to) const {
  std::vector<AbortedRange> found;
  const std::shared_lock lock(mutex_);
  for (auto at = std::ranges::lower_bound(aborted_, from, {}, &AbortedRange::last_offset);
       at != aborted_.end(); ++at) {
    if (at->first_offset < to) found.push_back(*at);
    if (at->stable_offset >= to) break;
  }
  return found;
}

Stored<std::vector<SegmentSummary>> MemoryLog::segments() const {
  const std::shared_lock lock(mutex_);
  return std::vector<SegmentSummary>(segments_.begin(), segments_.end());
}

Stored<void> MemoryLog::close_segment(const KnownProducers*) {
  const std::unique_lock lock(mutex_);
  if (!segments_.empty()) segments_.back().closed = true;
  return {};
}

std::int64_t MemoryLog::cleaned_to() const {
  const std::shared_lock lock(mutex_);
  return cleaned_to_;
}

Stored<void> MemoryLog::mark_cleaned(std::int64_t offset) {
  const std::unique_lock lock(mutex_);
  cleaned_to_ = std::min(offset, offsets_.end);
  return {};
}

class MemoryLog::Writer final : public Replacement {
 public:
  Writer(MemoryLog& log, LogOffsets range) : log_(log), range_(range), free_(range) {}

  Stored<void> add(protocol::Bytes batch) override {
    const auto entry = describe_replacing(batch, free_);
    if (!entry) return std::unexpected(entry.error());
    free_.start = entry->range.last_offset + 1;
    const std::shared_lock lock(log_.mutex_);
    const auto old = log_.holding(entry->range.last_offset);
    const bool known = old != log_.entries_.end();
    StoredBatch stored;
    if (known && std::ranges::equal(old->batch.bytes, batch)) {
      stored = old->batch;
    } else {
      const auto copy = std::make_shared<const protocol::Buffer>(batch.begin(), batch.end());
      stored = {copy, *copy};
    }
    entries_.push_back({std::move(stored), entry->range, no_timestamp, known ? old->written_ms : 0,
                        entry->kind, entry->empty});
    return {};
  }

  Stored<bool> commit() override {
    if (free_.start < free_.end) {
      if (auto done = add(batch_without_records(free_.end - 1, 1)); !done)
        return std::unexpected(done.error());
    }
    return log_.install(range_, std::move(entries_));
  }

 private:
  MemoryLog& log_;
  const LogOffsets range_;
  LogOffsets free_;
  Entries entries_;
};

std::ranges::subrange<MemoryLog::Summaries::iterator> MemoryLog::closed_segments(LogOffsets range) {
  const auto first = std::ranges::find(segments_, range.start,
                                       [](const SegmentSummary& one) { return one.offsets.start; });
  const auto last = std::ranges::find(first, segments_.end(), range.end,
                                      [](const SegmentSummary& one) { return one.offsets.end; });
  if (last == segments_.end() || !last->closed) return {first, first};
  return {first, std::next(last)};
}

Stored<std::unique_ptr<Replacement>> MemoryLog::replace(LogOffsets range) {
  const std::shared_lock lock(mutex_);
  if (closed_segments(range).empty()) return nullptr;
  return std::make_unique<Writer>(*this, range);
}

bool MemoryLog::install(LogOffsets range, Entries entries) {
  const std::unique_lock lock(mutex_);
  const auto replaced = closed_segments(range);
  if (replaced.empty()) return false;
  SegmentSummary summary{range, 0, entries.front().written_ms, entries.back().written_ms, true};
  for (const Entry& entry : entries) summary.bytes += size_of(entry.batch);
  replaced.front() = summary;
  segments_.erase(std::next(replaced.begin()), replaced.end());

  while (entries.front().range.last_offset < offsets_.start) entries.pop_front();
  const auto first = holding(range.start);
  const auto end = holding(range.end);
  for (auto at = first; at != end; ++at) bytes_ -= size_of(at->batch);
  for (const Entry& entry : entries) bytes_ += size_of(entry.batch);
  const auto from = static_cast<std::size_t>(first - entries_.cbegin());
  entries_.insert(entries_.erase(first, end), entries.begin(), entries.end());
  raise_timestamps(from, from + entries.size());

  std::erase_if(aborted_, [&](const AbortedRange& one) {
    if (one.last_offset < range.start || one.last_offset >= range.end) return false;
    const Entry& marker = *holding(one.last_offset);
    return marker.range.last_offset != one.last_offset || marker.kind != BatchKind::abort;
  });
  return true;
}

Stored<OpenedLog> MemoryLogs::open(const protocol::Uuid&, std::int32_t, std::int64_t) {
  return OpenedLog{std::make_shared<MemoryLog>(), {}};
}

}  // namespace muster::embedded
