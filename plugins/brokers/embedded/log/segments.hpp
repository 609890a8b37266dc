// The batches of one log, back to back in files of some 64 MiB, and beside each file an index: an
// entry for each batch. A batch is written before its entry, and an index can be rebuilt from its
// batches. A third file has the producers that were known when the previous segment was closed.
// A replacement gives its files new names (see segment_name.hpp), so a reader never mixes old and
// new files: if one is gone, it looks the offset up again.
// Threads: the calls that are not const are serial, and so is unsynced_paths(). Everything else,
// including run_sync(), runs beside them.
#pragma once

#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <set>
#include <shared_mutex>
#include <string>
#include <vector>

#include "log/index_entry.hpp"
#include "log/segment_file.hpp"
#include "log/segment_reader.hpp"

namespace muster::embedded {

struct LogSurvey;

class Segments {
 public:
  // True: go on.
  using See = std::function<bool(const IndexEntry&)>;

  // One sync, in three steps, so that appends need not wait for the disk.
  struct Sync {
    std::vector<std::int64_t> bases;  // of the segments that it covers
    std::vector<std::string> files, folders;
    std::int64_t newest = -1;    // the base of the newest segment at its beginning
    std::uint64_t failures = 0;  // before its beginning
  };

  Segments(std::shared_ptr<SegmentFiles> files, std::string folder)
      : files_(std::move(files)), folder_(std::move(folder)) {}

  // Applies a survey that found no damage. Call it before anything else. Throws on I/O errors.
  void restore(const LogSurvey& survey);

  // Places the entry. Of `append` it uses the batch, `known`, `sync` and `segment_bytes`.
  Stored<void> append(IndexEntry entry, const LogAppend& append);
  // Makes the next append begin a segment.
  Stored<void> close(const KnownProducers* known);
  // Covers every batch so far. Usually that is one file, the newest `.log`: a segment's snapshot
  // and name are synced once, and its index, which can be rebuilt, after the next one has begun.
  Stored<Sync> begin_sync() { return plan_sync(unsynced_.size()); }
  Stored<void> run_sync(const Sync& sync) const;
  // Takes the result of run_sync(). It also fails if another sync has failed meanwhile, because the
  // kernel may have told only that one.
  Stored<void> end_sync(const Sync& sync, Stored<void> result);
  // All that is not synced, for a caller that syncs it later. Throws on I/O errors.
  std::vector<std::string> unsynced_paths() const;
  // Deletes the segments that end at or below `offset`.
  void remove_below(std::int64_t offset);

  // The name for a replacement of `range`, or nothing if that is no run of closed segments.
  std::optional<SegmentName> name_replacement(LogOffsets range) const;
  // Puts a committed replacement in the place of its segments, and returns their files.
  std::vector<std::string> install(const SegmentName& name, const SegmentReader::Run& run);

  // The first offset of the newest segment, which must exist. Serial.
  std::int64_t newest_first_offset() const { return segments_.back().offsets.start; }
  // Whether remove_below would delete files.
  bool has_segment_below(std::int64_t offset) const;
  std::vector<SegmentSummary> summaries() const;

  // The size of the batches that reach to `offset` or beyond.
  Stored<std::int64_t> bytes_from(std::int64_t offset) const;
  // From the one that holds the offset, or the first behind it.
  Stored<void> for_each(std::int64_t offset, const See& see) const;
  // These are as in PartitionLog. `end` is the result if no batch has a higher epoch.
  Stored<std::int64_t> end_of_epoch(std::int32_t leader_epoch, std::int64_t from,
                                    std::int64_t end) const;
  Stored<std::vector<StoredPiece>> read(const ReadLimits& limits) const;
  Stored<std::optional<StoredBatch>> first_reaching(std::int64_t timestamp,
                                                    std::int64_t from) const;
  Stored<std::optional<StoredBatch>> newest_by_timestamp(std::int64_t from, std::int64_t to) const;

 private:
  // For a segment whose batches were not verified at startup.
  struct DeferredCheck {
    explicit DeferredCheck(std::int64_t size) : bytes(size) {}
    const std::int64_t bytes;
    std::mutex mutex;  // guards the rest, which never changes once intact_bytes is set
    std::optional<std::int64_t> intact_bytes;
    bool has_empty_batch = false;
  };
  struct Segment {
    SegmentName name;
    LogOffsets offsets;
    std::int64_t entries = 0;  // only the newest can have none, if its first append failed
    std::int64_t first_written_ms = 0;
    IndexEntry last{};
    std::shared_ptr<DeferredCheck> check{};
    bool has_empty_batch = false;  // as far as startup has found: a repair writes them too

    // Requires that verify() has succeeded.
    bool may_have_empty_batch() const {
      return name.cleaned() || has_empty_batch || (check && check->has_empty_batch);
    }
    std::int64_t bytes() const { return entries == 0 ? 0 : last.end() - name.base; }
    std::int64_t end_position() const {
      return name.cleaned() ? name.end_position : name.base + bytes();
    }
  };
  // Returns whether to go on with the next segment. Throws on errors.
  using Visit = std::function<bool(const Segment&, std::int64_t offset)>;

  std::string log_path(const SegmentName& name) const;
  std::string index_path(const SegmentName& name) const;
  std::string producers_path(std::int64_t position) const;
  // The files of an uncleaned segment.
  std::vector<std::string> paths_of(std::int64_t base) const;
  void rebuild_index(const SegmentName& name, std::int64_t bytes) const;
  // Runs the deferred check once. It also rebuilds a damaged index.
  Stored<void> verify(const Segment& segment) const;
  void rewrite(std::int64_t base) const;
  std::vector<std::string> unsynced_folders() const;
  // Of the oldest `count` segments that are not synced.
  Stored<Sync> plan_sync(std::size_t count);
  // Writes the segments in sync_failed_ again.
  Stored<void> rewrite_failed();
  bool needs_new_segment(const LogAppend& append) const;
  Stored<void> begin_segment(std::int64_t offset, const KnownProducers* known);
  Stored<void> write_snapshot(const KnownProducers* known);
  void forget_unsynced(const Segment& segment);
  using PathOf = std::string (Segments::*)(const SegmentName& name) const;
  // Named only where it was closed meanwhile: that costs more than looking.
  Stored<SegmentFilePtr> reopen(std::weak_ptr<const SegmentFile>& kept, PathOf path,
                                const SegmentName& name) const;
  // Requires mutex_, or a serial call.
  bool is_closed(const Segment& segment) const;

  // The first segment with a batch at or after `offset`.
  std::optional<Segment> segment_for(std::int64_t offset) const;
  // Visits the segments from `offset`. If a visit fails because its segment was trimmed or replaced
  // meanwhile, it is repeated with the segment that has the offset now.
  Stored<void> visit_from(std::int64_t offset, const Visit& visit) const;
  // These throw on errors.
  SegmentFilePtr open(const std::string& path) const;
  SegmentFilePtr open_verified_log(const Segment& segment) const;
  // Walks from the first entry that is not `before`. Returns false if `see` did.
  bool walk(const Segment& segment, const See& before, const See& see) const;
  // The first entry that reaches to `offset`, which is below the segment's end.
  IndexEntry entry_for(const Segment& segment, std::int64_t offset) const;

  const std::shared_ptr<SegmentFiles> files_;
  const std::string folder_;
  mutable std::shared_mutex mutex_;
  std::vector<Segment> segments_;  // ascending; guarded by mutex_
  bool snapshot_at_end_ = false;   // closes the newest segment; guarded by mutex_
  // Of the serial calls alone.
  std::int64_t end_position_ = 0;
  std::vector<std::int64_t> unsynced_;  // segments that hold what is not synced
  std::int64_t named_base_ = -1;        // up to this segment, the names and snapshots are synced
  std::uint64_t sync_failures_ = 0;
  std::set<std::int64_t> sync_failed_;  // segments to rewrite before their next sync
  std::weak_ptr<const SegmentFile> last_log_, last_index_;
};

}  // namespace muster::embedded
