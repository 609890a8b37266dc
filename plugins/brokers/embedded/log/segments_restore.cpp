// See segments.hpp. What a process finds of the one before it.
#include <algorithm>
#include <mutex>

#include <database/faults.hpp>
#include <muster/sdk/text.hpp>

#include "log/log_survey.hpp"
#include "log/segments.hpp"

namespace muster::embedded {

// In place: intact entries keep their bytes, so readers, appends and a crash do no harm.
void Segments::rebuild_index(std::int64_t base, std::int64_t bytes,
                             const std::optional<IndexEntry>& previous) const {
  protocol::Buffer entries;
  SegmentReader(folder_, base).scan(bytes, previous, [&](const IndexEntry& entry) {
    const IndexBytes encoded = to_bytes(entry);
    entries.insert(entries.end(), encoded.begin(), encoded.end());
  });
  const database::File index(index_path(base), database::File::Mode::write);
  index.write(0, entries);
  index.sync();
}

void Segments::restore(const LogSurvey& survey) {
  for (const std::int64_t base : survey.obsolete) remove(base);
  if (!survey.obsolete.empty()) database::File(folder_).sync();
  for (const auto& [base, run, verified, mend] : survey.segments) {
    if (mend) {
      database::File(index_path(base), database::File::Mode::write)
          .truncate(run.entries * std::int64_t{index_entry_size});
      rebuild_index(base, run.bytes, last_);
      const database::File log(log_path(base), database::File::Mode::write);
      log.truncate(run.bytes);
      log.sync();
    }
    segments_.push_back({base, run.first->range.base_offset, run.entries});
    if (!verified) segments_.back().check = std::make_shared<DeferredCheck>(run.bytes);
    last_ = run.last;
    if (last_->range.last_offset >= survey.record.synced_end) unsynced_.push_back(base);
    // A process before this one may have left two.
    if (unsynced_.size() > 2) unsynced_.erase(unsynced_.begin());
  }
  folder_unsynced_ = !unsynced_.empty();
}

Stored<void> Segments::verify(const Segment& segment) const {
  if (!segment.check) return {};
  DeferredCheck& check = *segment.check;
  const std::lock_guard lock(check.mutex);
  if (!check.intact_bytes) {
    const auto run = catch_storage_error([&] {
      const auto found = SegmentReader(folder_, segment.base).scan(check.bytes, {});
      if (!found.index_matches && std::filesystem::exists(log_path(segment.base)))
        rebuild_index(segment.base, found.bytes, {});
      return found;
    });
    if (!run) return std::unexpected(run.error());
    check.intact_bytes = run->bytes;
  }
  if (*check.intact_bytes == check.bytes) return {};
  const std::string path = log_path(segment.base);
  // Trimmed meanwhile.
  if (std::error_code error; !std::filesystem::exists(path, error))
    return std::unexpected(StorageError{});
  return std::unexpected(StorageError{database::describe_damage(
      sdk::text(path, " is corrupt at byte ", *check.intact_bytes), folder_)});
}

// After a failed sync, the kernel may drop the pages or mark them clean without writing them.
void Segments::rewrite(std::int64_t base) const {
  const auto next = segment_behind(base);
  const std::int64_t bytes = (next ? next->base : last_ ? last_->end() : base) - base;
  if (SegmentReader(folder_, base).scan(bytes, {}).bytes != bytes) {
    throw std::runtime_error(
        database::describe_damage(log_path(base) + " lost data in a failed sync", folder_));
  }
  for (const std::string& path : {log_path(base), producers_path(base), index_path(base)}) {
    const database::File file(path, database::File::Mode::write);
    file.write(0, file.read_all());
  }
}

}  // namespace muster::embedded
