// See segments.hpp. Reading and appending.
#include "log/segments.hpp"

#include <algorithm>
#include <filesystem>
#include <limits>
#include <mutex>
#include <string>
#include <utility>

#include <muster/sdk/text.hpp>

#include "log/producer_snapshot.hpp"
#include "log/segment_index.hpp"
#include "log/segment_reader.hpp"

namespace muster::embedded {
namespace {

namespace fs = std::filesystem;

// So that retention gives room back soon, and a start after a loss of power has little to check.
constexpr std::int64_t segment_bytes = std::int64_t{64} << 20;

}  // namespace

std::string Segments::log_path(std::int64_t base) const {
  return segment_path(folder_, base, ".log");
}

std::string Segments::index_path(std::int64_t base) const {
  return segment_path(folder_, base, ".index");
}

std::string Segments::producers_path(std::int64_t base) const {
  return segment_path(folder_, base, ".producers");
}

std::vector<Segments::Segment> Segments::segments() const {
  const std::shared_lock lock(mutex_);
  return segments_;
}

std::optional<Segments::Segment> Segments::segment_for(std::int64_t offset) const {
  const std::shared_lock lock(mutex_);
  if (segments_.empty()) return std::nullopt;
  auto at = std::ranges::upper_bound(segments_, offset, {}, &Segment::first_offset);
  if (at != segments_.begin()) --at;
  return *at;
}

std::optional<Segments::Segment> Segments::segment_behind(std::int64_t base) const {
  const std::shared_lock lock(mutex_);
  const auto at = std::ranges::upper_bound(segments_, base, {}, &Segment::base);
  if (at == segments_.end()) return std::nullopt;
  return *at;
}

std::optional<IndexEntry> Segments::last() const {
  const std::shared_lock lock(mutex_);
  return last_;
}

Stored<SegmentFilePtr> Segments::open(const Segment& segment, const std::string& path) const {
  auto file = files_->open(path);
  if (!file || *file != nullptr) return file;
  const std::shared_lock lock(mutex_);
  std::error_code error;
  // Trimmed meanwhile, or removed with its topic.
  if (std::ranges::find(segments_, segment.base, &Segment::base) == segments_.end()) return file;
  if (!fs::exists(folder_, error)) return file;
  return std::unexpected(StorageError{sdk::text(path, " is missing")});
}

Stored<void> Segments::begin_segment(const IndexEntry& entry, const KnownProducers* known) {
  while (unsynced_.size() > 1) {
    if (auto done = sync_segment(unsynced_.front()); !done) return done;
    if (auto done = sync_folders(); !done) return done;
    unsynced_.erase(unsynced_.begin());
  }
  std::error_code error;
  fs::create_directories(folder_, error);
  if (error)
    return std::unexpected(
        StorageError{sdk::text("cannot create ", folder_, ": ", error.message())});
  const auto log = files_->create(log_path(entry.position));
  if (!log) return std::unexpected(log.error());
  const auto index = files_->create(index_path(entry.position));
  if (!index) return std::unexpected(index.error());
  if (auto done = write_producers(entry.position, known); !done) return done;
  last_log_ = *log;
  last_index_ = *index;
  unsynced_.push_back(entry.position);
  folder_unsynced_ = true;
  const std::unique_lock lock(mutex_);
  segments_.push_back({entry.position, entry.range.base_offset, 0});
  return {};
}

Stored<void> Segments::write_producers(std::int64_t base, const KnownProducers* known) {
  const auto file = files_->create(producers_path(base));
  if (!file) return std::unexpected(file.error());
  // One that did not come to an end may have left more.
  if (auto done = (*file)->cut(0); !done) return done;
  return (*file)->write(0, to_bytes(known ? known->entries() : std::vector<ProducerEntry>{}));
}

Stored<std::optional<std::vector<ProducerEntry>>> Segments::producers_before(
    std::int64_t base) const {
  const auto file = files_->open(producers_path(base));
  if (!file) return std::unexpected(file.error());
  if (*file == nullptr) return std::nullopt;
  const auto stored = (*file)->copy(0, (*file)->size());
  if (!stored) return std::unexpected(stored.error());
  return producer_snapshot(stored->bytes);
}

Stored<SegmentFilePtr> Segments::reopen(std::weak_ptr<const SegmentFile>& kept, PathOf path,
                                        std::int64_t base) const {
  if (auto open = kept.lock()) return open;
  auto file = files_->create((this->*path)(base));
  if (file) kept = *file;
  return file;
}

Stored<void> Segments::append(const IndexEntry& entry, protocol::Bytes batch,
                              const KnownProducers* known, bool synced) {
  // Nobody else changes the segments.
  if (segments_.empty() || entry.position - segments_.back().base >= segment_bytes) {
    if (auto done = begin_segment(entry, known); !done) return done;
  }
  const Segment& segment = segments_.back();
  const auto log = reopen(last_log_, &Segments::log_path, segment.base);
  if (!log) return std::unexpected(log.error());
  const auto index = reopen(last_index_, &Segments::index_path, segment.base);
  if (!index) return std::unexpected(index.error());
  if (unsynced_.empty() || unsynced_.back() != segment.base) unsynced_.push_back(segment.base);
  const auto at = segment.entries * static_cast<std::int64_t>(index_entry_size);
  auto done = (*log)->write(entry.position - segment.base, batch);
  if (done) done = (*index)->write(at, to_bytes(entry));
  if (done && synced) done = sync();
  if (!done) {
    // If cutting fails too, the next append overwrites these bytes.
    if ((*index)->cut(at)) (void)(*log)->cut(entry.position - segment.base);
    return done;
  }
  const std::unique_lock lock(mutex_);
  ++segments_.back().entries;
  last_ = entry;
  return {};
}

Stored<void> Segments::sync_segment(std::int64_t base) {
  if (sync_failed_.contains(base)) {
    if (auto done = catch_storage_error([&] { rewrite(base); }); !done) return done;
    sync_failed_.erase(base);
  }
  // The index last: what it knows is there.
  for (const std::string& path : {log_path(base), producers_path(base), index_path(base)}) {
    const auto file = files_->open(path);
    if (!file) return std::unexpected(file.error());
    if (*file == nullptr) continue;
    if (auto done = (*file)->sync(); !done) {
      sync_failed_.insert(base);
      return done;
    }
  }
  return {};
}

Stored<void> Segments::sync() {
  for (const std::int64_t base : unsynced_) {
    if (auto done = sync_segment(base); !done) return done;
  }
  unsynced_.clear();
  return sync_folders();
}

// The first append may have created the directories of the partition, its topic and all segments.
std::vector<std::string> Segments::unsynced_folders() const {
  if (!folder_unsynced_) return {};
  const fs::path topic = fs::path(folder_).parent_path();
  return {folder_, topic, topic.parent_path(), topic.parent_path().parent_path()};
}

Stored<void> Segments::sync_folders() {
  return catch_storage_error([&] {
    for (const std::string& folder : unsynced_folders()) database::File(folder).sync();
    folder_unsynced_ = false;
  });
}

std::vector<std::string> Segments::unsynced_paths() const {
  std::vector<std::string> paths = unsynced_folders();
  for (const std::int64_t base : unsynced_) {
    if (sync_failed_.contains(base)) rewrite(base);
    paths.insert(paths.end(), {log_path(base), producers_path(base), index_path(base)});
  }
  return paths;
}

bool Segments::has_segment_below(std::int64_t position) const {
  if (segments_.empty() || !last_) return false;
  return (segments_.size() > 1 ? segments_[1].base : last_->end()) <= position;
}

Stored<void> Segments::for_each(std::int64_t offset, const See& see) const {
  for (auto segment = segment_for(offset); segment; segment = segment_behind(segment->base)) {
    const auto file = open(*segment, index_path(segment->base));
    if (!file) return std::unexpected(file.error());
    if (*file == nullptr) continue;
    const SegmentIndex index(**file, segment->entries, [&] { (void)verify(*segment); });
    auto at =
        index.first_not([&](const IndexEntry& entry) { return entry.range.last_offset < offset; });
    if (!at) return std::unexpected(std::move(at.error()));
    auto went_on = index.walk(*at, see);
    if (!went_on) return std::unexpected(std::move(went_on.error()));
    if (!*went_on) return {};
  }
  return {};
}

Stored<std::vector<ProducerEntry>> Segments::for_each_backwards(const See& see) const {
  const std::vector<Segment> all = segments();
  for (auto segment = all.rbegin(); segment != all.rend(); ++segment) {
    const auto file = open(*segment, index_path(segment->base));
    if (!file) return std::unexpected(file.error());
    if (*file == nullptr) continue;
    auto went_on =
        SegmentIndex(**file, segment->entries, [&] { (void)verify(*segment); }).walk_back(see);
    if (!went_on) return std::unexpected(std::move(went_on.error()));
    if (!*went_on) return {};
    auto known = producers_before(segment->base);
    if (!known) return std::unexpected(std::move(known.error()));
    if (*known) return **std::move(known);
  }
  return {};
}

Stored<std::int64_t> Segments::none_reaching_before(std::int64_t timestamp) const {
  std::int64_t offset = 0;
  for (const Segment& segment : segments()) {
    if (segment.entries == 0) continue;  // its first append failed
    const auto file = open(segment, index_path(segment.base));
    if (!file) return std::unexpected(file.error());
    if (*file == nullptr) continue;
    const SegmentIndex index(**file, segment.entries, [&] { (void)verify(segment); });
    const auto last = index.at(segment.entries - 1);
    if (!last) return std::unexpected(last.error());
    offset = last->range.last_offset + 1;
    if (last->greatest_timestamp < timestamp) continue;
    auto at = index.first_not(
        [&](const IndexEntry& entry) { return entry.greatest_timestamp < timestamp; });
    if (!at) return std::unexpected(std::move(at.error()));
    const auto first = index.at(*at);
    if (!first) return std::unexpected(first.error());
    return first->range.base_offset;
  }
  return offset;
}

Segments::Place Segments::place_of(std::int64_t position) const {
  const std::shared_lock lock(mutex_);
  const auto next = std::ranges::upper_bound(segments_, position, {}, &Segment::base);
  if (next == segments_.begin()) return {};
  const std::int64_t room =
      next == segments_.end() ? std::numeric_limits<std::int64_t>::max() : next->base - position;
  return {*std::prev(next), position - std::prev(next)->base, room};
}

Stored<StoredPiece> Segments::read(std::int64_t position, std::int64_t size) const {
  const Place place = place_of(position);
  if (place.room == 0) return StoredPiece{};
  const auto file = open(place.segment, log_path(place.segment.base));
  if (!file) return std::unexpected(file.error());
  if (*file == nullptr) return StoredPiece{};
  if (auto intact = verify(place.segment); !intact) return std::unexpected(intact.error());
  return (*file)->read(place.offset, std::min(size, place.room));
}

Stored<StoredBatch> Segments::copy(const IndexEntry& entry) const {
  const Place place = place_of(entry.position);
  if (place.room == 0) return StoredBatch{};
  const auto file = open(place.segment, log_path(place.segment.base));
  if (!file) return std::unexpected(file.error());
  if (*file == nullptr) return StoredBatch{};
  if (auto intact = verify(place.segment); !intact) return std::unexpected(intact.error());
  return (*file)->copy(place.offset, entry.size);
}

void Segments::remove(std::int64_t base) const {
  // The index last: where it is, a segment is known.
  files_->remove(log_path(base));
  files_->remove(producers_path(base));
  files_->remove(index_path(base));
}

void Segments::remove_below(std::int64_t position) {
  std::vector<Segment> gone;
  {
    const std::unique_lock lock(mutex_);
    const std::int64_t end = last_ ? last_->end() : 0;
    auto kept = segments_.begin();
    for (; kept != segments_.end(); ++kept) {
      const auto next = std::next(kept);
      if ((next == segments_.end() ? end : next->base) > position) break;
    }
    gone.assign(segments_.begin(), kept);
    segments_.erase(segments_.begin(), kept);
  }
  for (const Segment& segment : gone) {
    std::erase(unsynced_, segment.base);
    remove(segment.base);
  }
}

}  // namespace muster::embedded
