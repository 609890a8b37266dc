// See segments.hpp. Appending, syncing, replacing and removing.
#include "log/segments.hpp"

#include <algorithm>
#include <cassert>
#include <filesystem>
#include <mutex>
#include <span>
#include <string>
#include <utility>

#include <muster/sdk/text.hpp>

#include "log/producer_snapshot.hpp"

namespace muster::embedded {

namespace fs = std::filesystem;

std::string Segments::log_path(const SegmentName& name) const {
  return segment_path(folder_, name, ".log");
}

std::string Segments::index_path(const SegmentName& name) const {
  return segment_path(folder_, name, ".index");
}

std::string Segments::producers_path(std::int64_t position) const {
  return segment_path(folder_, position, ".producers");
}

std::vector<std::string> Segments::paths_of(std::int64_t base) const {
  return {log_path({base}), producers_path(base), index_path({base})};
}

bool Segments::is_closed(const Segment& segment) const {
  return &segment != &segments_.back() || snapshot_at_end_ || segment.name.cleaned();
}

Stored<void> Segments::begin_segment(std::int64_t offset, const KnownProducers* known) {
  // Recovery takes only the newest two segments for unsynced.
  if (unsynced_.size() > 1) {
    const auto sync = plan_sync(unsynced_.size() - 1);
    if (!sync) return std::unexpected(sync.error());
    if (auto done = end_sync(*sync, run_sync(*sync)); !done) return done;
  }
  std::error_code error;
  fs::create_directories(folder_, error);
  if (error)
    return std::unexpected(
        StorageError{sdk::text("cannot create ", folder_, ": ", error.message())});
  const SegmentName name{end_position_};
  if (auto done = write_snapshot(known); !done) return done;
  const auto log = files_->create(log_path(name));
  if (!log) return std::unexpected(log.error());
  const auto index = files_->create(index_path(name));
  if (!index) return std::unexpected(index.error());
  last_log_ = *log;
  last_index_ = *index;
  unsynced_.push_back(name.base);
  const std::unique_lock lock(mutex_);
  segments_.push_back({name, {offset, offset}});
  snapshot_at_end_ = false;
  return {};
}

Stored<void> Segments::write_snapshot(const KnownProducers* known) {
  // It is never written twice, because it may be all that is left of compacted producers.
  if (snapshot_at_end_) return {};
  const auto file = files_->create(producers_path(end_position_));
  if (!file) return std::unexpected(file.error());
  // One that did not come to an end may have left more.
  if (auto done = (*file)->cut(0); !done) return done;
  auto done = (*file)->write(0, to_bytes(known ? known->entries() : std::vector<ProducerEntry>{}));
  if (!done) return done;
  const std::unique_lock lock(mutex_);
  snapshot_at_end_ = true;
  return {};
}

Stored<void> Segments::close(const KnownProducers* known) {
  if (segments_.empty() || segments_.back().entries == 0) return {};
  return write_snapshot(known);
}

Stored<SegmentFilePtr> Segments::reopen(std::weak_ptr<const SegmentFile>& kept, PathOf path,
                                        const SegmentName& name) const {
  if (auto open = kept.lock()) return open;
  auto file = files_->create((this->*path)(name));
  if (file) kept = *file;
  return file;
}

bool Segments::needs_new_segment(const LogAppend& append) const {
  if (segments_.empty() || is_closed(segments_.back())) return true;
  // A full segment grows until the sync that is due has ended, so that no append waits for a disk.
  if (append.sync && unsynced_.size() > 1) return false;
  return segments_.back().bytes() >=
         std::clamp<std::int64_t>(append.segment_bytes, 1, largest_segment_bytes);
}

Stored<void> Segments::append(IndexEntry entry, const LogAppend& append) {
  // Nobody else changes the segments.
  if (needs_new_segment(append)) {
    if (auto done = begin_segment(entry.range.base_offset, append.known); !done) return done;
  }
  Segment& segment = segments_.back();
  const std::int64_t base = segment.name.base;
  const auto log = reopen(last_log_, &Segments::log_path, segment.name);
  if (!log) return std::unexpected(log.error());
  const auto index = reopen(last_index_, &Segments::index_path, segment.name);
  if (!index) return std::unexpected(index.error());
  if (unsynced_.empty() || unsynced_.back() != base) unsynced_.push_back(base);
  entry.size = static_cast<std::int32_t>(append.batch.bytes.size());
  place_entry(entry, base, segment.entries == 0 ? nullptr : &segment.last);
  const auto at = segment.entries * static_cast<std::int64_t>(index_entry_size);
  auto done = (*log)->write(segment.bytes(), append.batch.bytes);
  if (done) done = (*index)->write(at, to_bytes(entry));
  if (!done) {
    // If cutting fails too, the next append overwrites these bytes.
    if ((*index)->cut(at)) (void)(*log)->cut(segment.bytes());
    return done;
  }
  end_position_ = entry.end();
  const std::unique_lock lock(mutex_);
  if (segment.entries++ == 0) segment.first_written_ms = entry.written_ms;
  segment.last = entry;
  segment.offsets.end = entry.range.last_offset + 1;
  return {};
}

Stored<void> Segments::rewrite_failed() {
  return catch_storage_error([&] {
    for (; !sync_failed_.empty(); sync_failed_.erase(sync_failed_.begin()))
      rewrite(*sync_failed_.begin());
  });
}

Stored<Segments::Sync> Segments::plan_sync(std::size_t count) {
  assert(count <= unsynced_.size());
  if (auto done = rewrite_failed(); !done) return std::unexpected(std::move(done.error()));
  Sync sync;
  sync.failures = sync_failures_;
  if (count == 0) return sync;
  sync.newest = segments_.back().name.base;
  for (const std::int64_t base : std::span(unsynced_).first(count)) {
    sync.bases.push_back(base);
    sync.files.push_back(log_path({base}));
    if (base > named_base_) sync.files.push_back(producers_path(base));
    if (base != sync.newest) sync.files.push_back(index_path({base}));
  }
  if (sync.bases.back() > named_base_) sync.folders = unsynced_folders();
  return sync;
}

Stored<void> Segments::run_sync(const Sync& sync) const {
  return catch_storage_error([&] {
    for (const std::string& path : sync.files) {
      // A trim or a replacement may have deleted it.
      if (const auto file = value_or_throw(files_->open(path))) value_or_throw(file->sync());
    }
    for (const std::string& folder : sync.folders) database::File(folder).sync();
  });
}

Stored<void> Segments::end_sync(const Sync& sync, Stored<void> result) {
  if (result && sync.failures != sync_failures_)
    result =
        std::unexpected(StorageError{"a segment in " + folder_ + " could not be synced to disk"});
  if (result) {
    for (const std::int64_t base : sync.bases) {
      named_base_ = std::max(named_base_, base);
      if (base != sync.newest) std::erase(unsynced_, base);
    }
    return result;
  }
  ++sync_failures_;
  named_base_ = -1;
  // Another sync may have passed because this one took the error.
  for (const std::int64_t base : sync.bases) {
    if (std::ranges::count(segments_, SegmentName{base}, &Segment::name) == 0) continue;
    const auto at = std::ranges::lower_bound(unsynced_, base);
    if (at == unsynced_.end() || *at != base) unsynced_.insert(at, base);
    sync_failed_.insert(base);
  }
  // At once, so that the next process syncs them if this one is killed. plan_sync tries again.
  (void)rewrite_failed();
  return result;
}

// The first append may have created the directories of the partition, its topic and all segments.
std::vector<std::string> Segments::unsynced_folders() const {
  if (unsynced_.empty() || unsynced_.back() <= named_base_) return {};
  if (named_base_ >= 0) return {folder_};
  const fs::path topic = fs::path(folder_).parent_path();
  return {folder_, topic, topic.parent_path(), topic.parent_path().parent_path()};
}

std::vector<std::string> Segments::unsynced_paths() const {
  std::vector<std::string> paths = unsynced_folders();
  for (const std::int64_t base : unsynced_) {
    if (sync_failed_.contains(base)) rewrite(base);
    std::ranges::move(paths_of(base), std::back_inserter(paths));
  }
  return paths;
}

void Segments::forget_unsynced(const Segment& segment) {
  std::erase(unsynced_, segment.name.base);
  // The next segment gets the base of one that is empty.
  if (segment.entries == 0) named_base_ = -1;
  sync_failed_.erase(segment.name.base);
}

void Segments::remove_below(std::int64_t offset) {
  std::vector<Segment> gone;
  {
    const std::unique_lock lock(mutex_);
    const auto kept = std::ranges::find_if(
        segments_, [&](const Segment& segment) { return segment.offsets.end > offset; });
    gone.assign(segments_.begin(), kept);
    segments_.erase(segments_.begin(), kept);
  }
  for (const Segment& segment : gone) {
    forget_unsynced(segment);
    // The index last: where it is, a segment is known.
    files_->remove(log_path(segment.name));
    files_->remove(producers_path(segment.name.base));
    files_->remove(index_path(segment.name));
  }
}

std::optional<SegmentName> Segments::name_replacement(LogOffsets range) const {
  const std::shared_lock lock(mutex_);
  auto at = std::ranges::lower_bound(segments_, range.start, {},
                                     [](const Segment& segment) { return segment.offsets.start; });
  if (at == segments_.end() || at->offsets.start != range.start) return std::nullopt;
  SegmentName name{.base = at->name.base, .offsets = range};
  for (; at != segments_.end() && is_closed(*at) && at->offsets.end <= range.end; ++at) {
    name.generation = std::max(name.generation, at->name.generation + 1);
    name.end_position = at->end_position();
    if (at->offsets.end == range.end) return name;
  }
  return std::nullopt;
}

std::vector<std::string> Segments::install(const SegmentName& name, const SegmentReader::Run& run) {
  const auto base_of = [](const Segment& segment) { return segment.name.base; };
  const auto first = std::ranges::lower_bound(segments_, name.base, {}, base_of);
  const auto end = std::ranges::lower_bound(segments_, name.end_position, {}, base_of);
  std::vector<std::string> replaced;
  for (auto at = first; at != end; ++at) {
    forget_unsynced(*at);
    replaced.insert(replaced.end(), {log_path(at->name), index_path(at->name)});
    if (at != first) replaced.push_back(producers_path(at->name.base));
  }
  const std::unique_lock lock(mutex_);
  *first = {name, name.offsets, run.entries, run.first->written_ms, *run.last};
  segments_.erase(std::next(first), end);
  return replaced;
}

}  // namespace muster::embedded
