// See segments.hpp. Appending, syncing, replacing and removing.
#include "log/segments.hpp"

#include <algorithm>
#include <filesystem>
#include <mutex>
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

// The index last: what it knows is there.
std::vector<std::string> Segments::paths_of(std::int64_t base) const {
  return {log_path({base}), producers_path(base), index_path({base})};
}

bool Segments::is_closed(const Segment& segment) const {
  return &segment != &segments_.back() || snapshot_at_end_ || segment.name.cleaned();
}

Stored<void> Segments::begin_segment(std::int64_t offset, const KnownProducers* known) {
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
  const SegmentName name{end_position_};
  if (auto done = write_snapshot(known); !done) return done;
  const auto log = files_->create(log_path(name));
  if (!log) return std::unexpected(log.error());
  const auto index = files_->create(index_path(name));
  if (!index) return std::unexpected(index.error());
  last_log_ = *log;
  last_index_ = *index;
  unsynced_.push_back(name.base);
  folder_unsynced_ = true;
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

Stored<void> Segments::append(IndexEntry entry, const LogAppend& append) {
  const auto full = std::clamp<std::int64_t>(append.segment_bytes, 1, largest_segment_bytes);
  // Nobody else changes the segments.
  if (segments_.empty() || is_closed(segments_.back()) || segments_.back().bytes() >= full) {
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
  if (done && append.sync) done = sync();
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

Stored<void> Segments::sync_segment(std::int64_t base) {
  if (sync_failed_.contains(base)) {
    if (auto done = catch_storage_error([&] { rewrite(base); }); !done) return done;
    sync_failed_.erase(base);
  }
  for (const std::string& path : paths_of(base)) {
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
    std::ranges::move(paths_of(base), std::back_inserter(paths));
  }
  return paths;
}

void Segments::forget_unsynced(const Segment& segment) {
  std::erase(unsynced_, segment.name.base);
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
