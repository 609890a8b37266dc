// See disk_log.hpp.
#include "log/disk_log.hpp"

#include <algorithm>
#include <mutex>
#include <utility>

#include <database/faults.hpp>

#include "log/producer_replay.hpp"
#include "log/producer_snapshot.hpp"

namespace muster::embedded {
namespace {

IndexEntry to_entry(const LogAppend& append) {
  IndexEntry entry{.range = append.range,
                   .written_ms = append.written_ms,
                   .kind = append.kind,
                   .leader_epoch = append.leader_epoch};
  if (append.producer == nullptr) return entry;
  const ProducerEntry& producer = *append.producer;
  entry.producer_id = producer.producer_id;
  entry.producer_epoch = producer.epoch;
  entry.first_sequence = is_marker(append.kind)
                             ? producer.coordinator_epoch
                             : producer.batches[producer.count - 1].first_sequence;
  return entry;
}

}  // namespace

Stored<OpenedLog> DiskLog::open(Parts parts, const LogSurvey& survey,
                                std::int64_t producers_since_ms) {
  if (!survey.damage.empty())
    return std::unexpected(StorageError{database::describe_damage(survey.damage, parts.folder)});
  return catch_storage_error([&] {
    const std::shared_ptr<DiskLog> log(new DiskLog(std::move(parts), survey));
    auto producers = log->restore_producers(survey, producers_since_ms);
    log->restore_cleaned_mark();
    // Only now may a clean stop record the end, which also says that the aborted ranges are stored.
    log->restored_ = true;
    return OpenedLog{log, std::move(producers), log->parts_.leader_epoch};
  });
}

DiskLog::DiskLog(Parts parts, const LogSurvey& survey)
    : parts_(std::move(parts)),
      synced_end_(survey.record.synced_end),
      record_(survey.record),
      segments_(parts_.files, parts_.folder),
      aborted_(*parts_.database, parts_.keys, survey.end()) {
  for (const std::string& note : survey.notes) parts_.database->log(MUSTER_LOG_WARN, note);
  segments_.restore(survey);
  // What a trim left behind.
  segments_.remove_below(record_.start);
  state_ = {{record_.start, survey.end()}, value_or_throw(segments_.bytes_from(record_.start))};
}

DiskLog::~DiskLog() {
  if (!restored_) return;
  const auto done = catch_storage_error([&] {
    record_.end = state_.offsets.end;
    if (record_.end <= record_.synced_end || !std::filesystem::exists(parts_.folder)) return;
    parts_.volume->closed({parts_.keys, record_, segments_.unsynced_paths()});
  });
  if (done) return;
  parts_.volume->closed_unsynced();
  parts_.database->log(MUSTER_LOG_WARN, done.error().what);
}

// A power failure can take the tail of the database or of the log, so either may be ahead.
std::vector<ProducerEntry> DiskLog::restore_producers(const LogSurvey& survey,
                                                      std::int64_t since_ms) {
  const LogOffsets offsets = state_.offsets;
  aborted_.drop({0, offsets.start}, false);
  aborted_.drop({offsets.end, plausible_below}, true);
  const std::int64_t from = std::max(record_.aborts_end, offsets.start);
  ProducerReplay replay(since_ms, [&](const AbortedRange& range, bool) {
    if (range.last_offset >= from && !aborted_.has_marker_at(range.last_offset))
      aborted_.add(range);
  });
  if (survey.segments.empty()) replay.load(producers_of_emptied_log());
  replay.replay(parts_.folder, survey, from);
  if (record_.aborts_end > offsets.end) value_or_throw(record_end(offsets.end, true));
  return replay.entries();
}

std::vector<ProducerEntry> DiskLog::producers_of_emptied_log() const {
  const auto stored = value_or_throw(parts_.database->get(parts_.keys.producers()));
  const std::string end = to_value(state_.offsets.end);
  // With another end offset, they are those of an earlier trim.
  if (!stored || !stored->starts_with(end)) return {};
  auto producers = producer_snapshot(protocol::as_bytes(*stored).subspan(end.size()));
  if (!producers) throw std::runtime_error(parts_.database->unreadable("invalid producers").what);
  return *std::move(producers);
}

void DiskLog::restore_cleaned_mark() {
  const auto stored = value_or_throw(parts_.database->get(parts_.keys.cleaned()));
  const std::int64_t mark = stored ? number_value(*stored).value_or(0) : 0;
  state_.cleaned_to = std::min(mark, state_.offsets.end);
  if (mark > state_.cleaned_to)
    value_or_throw(parts_.database->put(parts_.keys.cleaned(), to_value(state_.cleaned_to), true));
}

DiskLog::State DiskLog::state() const {
  const std::shared_lock lock(mutex_);
  return state_;
}

LogOffsets DiskLog::offsets() const { return state().offsets; }

std::int64_t DiskLog::bytes() const { return state().bytes; }

std::int64_t DiskLog::cleaned_to() const { return state().cleaned_to; }

Stored<std::vector<StoredPiece>> DiskLog::read(const ReadLimits& limits) const {
  const LogOffsets now = offsets();
  return segments_.read({std::max(limits.offset, now.start), std::min(limits.upper_bound, now.end),
                         limits.max_bytes, limits.at_least_one, limits.skip_empty});
}

Stored<std::vector<IndexedBatch>> DiskLog::index(std::int64_t offset, std::size_t most) const {
  std::vector<IndexedBatch> batches;
  if (most == 0) return batches;
  const std::int64_t from = std::max(offset, offsets().start);
  auto looked = segments_.for_each(from, [&](const IndexEntry& entry) {
    batches.push_back({entry.range, entry.size, entry.written_ms, entry.kind});
    return batches.size() < most;
  });
  if (!looked) return std::unexpected(std::move(looked.error()));
  return batches;
}

Stored<std::vector<AbortedRange>> DiskLog::aborted(std::int64_t from, std::int64_t to) const {
  return catch_storage_error([&] { return aborted_.overlapping(from, to, offsets().end); });
}

Stored<std::optional<StoredBatch>> DiskLog::first_reaching(std::int64_t timestamp,
                                                           std::int64_t from) const {
  return segments_.first_reaching(timestamp, std::max(from, offsets().start));
}

Stored<std::optional<StoredBatch>> DiskLog::newest_by_timestamp(std::int64_t from,
                                                                std::int64_t to) const {
  return segments_.newest_by_timestamp(std::max(from, offsets().start), to);
}

Stored<std::int64_t> DiskLog::end_of_epoch(std::int32_t leader_epoch) const {
  const LogOffsets now = offsets();
  return segments_.end_of_epoch(leader_epoch, now.start, now.end);
}

Stored<std::vector<SegmentSummary>> DiskLog::segments() const { return segments_.summaries(); }

Stored<void> DiskLog::record_end(std::int64_t end, bool sync_database) {
  const LogRecord record{record_.start, synced_end_, end, true};
  rocksdb::WriteBatch batch;
  put_log_ends(batch, parts_.keys, record, parts_.boot_id);
  // The database has logged its failure.
  if (!parts_.database->write(batch, sync_database)) return std::unexpected(StorageError{});
  record_ = record;
  return {};
}

// The range is stored before its marker, so that no reader sees the marker without it.
Stored<void> DiskLog::record_abort(const std::optional<AbortedRange>& range, std::int64_t end) {
  const auto done = catch_storage_error([&] {
    if (stray_abort_) aborted_.drop({end, plausible_below}, true);
    stray_abort_ = range.has_value();
    if (range) aborted_.add(*range);
  });
  // The database has logged its failure.
  if (!done) return std::unexpected(StorageError{});
  return {};
}

Stored<void> DiskLog::append(LogAppend append) {
  const std::lock_guard writing(write_mutex_);
  const std::int64_t end = offsets().end;
  const std::int64_t size = std::ssize(append.batch.bytes);
  if (!record_.same_boot) {
    if (auto done = record_end(end); !done) return done;
  }
  if (auto done = record_abort(append.aborted, end); !done) return done;
  if (auto done = segments_.append(to_entry(append), append); !done)
    return std::unexpected(parts_.volume->failed(std::move(done.error()), parts_.folder, size));
  stray_abort_ = false;
  // Once per segment, so that its loss is noticed after a kill, and again when it has been synced,
  // for a power failure. The next append retries a failure.
  const std::int64_t first = segments_.newest_first_offset();
  if (record_.end <= first || (record_.synced_end <= first && synced_end_ > first))
    (void)record_end(append.range.last_offset + 1);
  const std::unique_lock lock(mutex_);
  state_.offsets.end = append.range.last_offset + 1;
  state_.bytes += size;
  return {};
}

Stored<void> DiskLog::sync() {
  const std::lock_guard syncing(sync_mutex_);
  std::unique_lock writing(write_mutex_);
  const std::int64_t end = offsets().end;
  const auto planned = segments_.begin_sync();
  if (!planned) return std::unexpected(planned.error());
  writing.unlock();
  Stored<void> done = segments_.run_sync(*planned);
  writing.lock();
  done = segments_.end_sync(*planned, std::move(done));
  if (done) synced_end_ = end;
  return done;
}

Stored<void> DiskLog::trim(std::int64_t offset, const KnownProducers* known, bool sync) {
  const LogOffsets before = offsets();
  if (offset <= before.start) {
    if (!sync || start_synced_) return {};
    auto done = parts_.database->put(parts_.keys.bounds(), to_value(before), true);
    start_synced_ = done.has_value();
    return done;
  }
  // Without a durable start offset, a deleted segment would look lost after a power failure.
  sync = sync || segments_.has_segment_below(offset);
  // The batches and the snapshot that stay are all that will tell of the producers.
  if (sync && offset < before.end) {
    if (auto done = this->sync(); !done) return done;
  }
  rocksdb::WriteBatch batch;
  batch.Put(parts_.keys.bounds(), to_value(LogOffsets{offset, before.end})).PermitUncheckedError();
  // No segment will be left to have a snapshot.
  if (offset == before.end && known != nullptr) {
    const protocol::Buffer snapshot = to_bytes(known->entries());
    batch.Put(parts_.keys.producers(), to_value(offset).append(protocol::as_text(snapshot)))
        .PermitUncheckedError();
  }
  if (auto done = parts_.database->write(batch, sync); !done) return done;
  start_synced_ = sync;
  std::unique_lock writing(write_mutex_);
  const auto bytes = segments_.bytes_from(offset);
  if (!bytes) return std::unexpected(bytes.error());
  {
    const std::unique_lock lock(mutex_);
    state_.offsets.start = offset;
    state_.bytes = *bytes;
  }
  segments_.remove_below(offset);
  writing.unlock();
  // The trim has happened. If this fails, the database logs it and the next start drops them.
  (void)catch_storage_error([&] { aborted_.drop({before.start, offset}, false); });
  return {};
}

Stored<void> DiskLog::close_segment(const KnownProducers* known) {
  const std::lock_guard writing(write_mutex_);
  return segments_.close(known);
}

Stored<void> DiskLog::mark_cleaned(std::int64_t offset) {
  offset = std::min(offset, offsets().end);
  // A deleted topic must get no new key.
  if (std::error_code error; std::filesystem::exists(parts_.folder, error)) {
    if (auto done = parts_.database->put(parts_.keys.cleaned(), to_value(offset), false); !done)
      return done;
  }
  const std::unique_lock lock(mutex_);
  state_.cleaned_to = offset;
  return {};
}

}  // namespace muster::embedded
