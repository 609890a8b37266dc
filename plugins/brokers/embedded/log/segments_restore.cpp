// See segments.hpp. What a process finds of the one before it.
#include <algorithm>
#include <mutex>

#include <database/faults.hpp>
#include <muster/sdk/text.hpp>

#include "log/log_survey.hpp"
#include "log/segments.hpp"

namespace muster::embedded {

// In place: intact entries keep their bytes, so readers, appends and a crash do no harm.
void Segments::rebuild_index(const SegmentName& name, std::int64_t bytes) const {
  protocol::Buffer entries;
  SegmentReader(folder_, name).scan(bytes, {}, [&](const IndexEntry& entry) {
    const IndexBytes encoded = to_bytes(entry);
    entries.insert(entries.end(), encoded.begin(), encoded.end());
  });
  const database::File index(index_path(name), database::File::Mode::write);
  index.write(0, entries);
  index.sync();
}

void Segments::restore(const LogSurvey& survey) {
  if (!survey.obsolete.empty()) {
    // A replacement must be durable before what it supersedes is deleted.
    database::File(folder_).sync();
    for (const std::string& path : survey.obsolete) files_->remove(path);
    database::File(folder_).sync();
  }
  snapshot_at_end_ = survey.closed;
  for (const LogSurvey::Segment& found : survey.segments) {
    const auto& [name, run, verified, mend] = found;
    if (mend) {
      database::File(index_path(name), database::File::Mode::write)
          .truncate(run.entries * std::int64_t{index_entry_size});
      rebuild_index(name, run.bytes);
      const database::File log(log_path(name), database::File::Mode::write);
      log.truncate(run.bytes);
      log.sync();
    }
    segments_.push_back({name, found.offsets(), run.entries, run.first->written_ms, *run.last});
    segments_.back().has_empty_batch = run.has_empty_batch;
    if (!verified) segments_.back().check = std::make_shared<DeferredCheck>(run.bytes);
    end_position_ = found.end_position();
    if (!name.cleaned() && found.offsets().end > survey.record.synced_end)
      unsynced_.push_back(name.base);
    // A process before this one may have left two.
    if (unsynced_.size() > 2) unsynced_.erase(unsynced_.begin());
  }
}

Stored<void> Segments::verify(const Segment& segment) const {
  if (!segment.check) return {};
  DeferredCheck& check = *segment.check;
  const std::lock_guard lock(check.mutex);
  if (!check.intact_bytes) {
    const auto run = catch_storage_error([&] {
      const auto found = SegmentReader(folder_, segment.name).scan(check.bytes, {});
      if (!found.index_matches && std::filesystem::exists(log_path(segment.name)))
        rebuild_index(segment.name, found.bytes);
      return found;
    });
    if (!run) return std::unexpected(run.error());
    check.intact_bytes = run->bytes;
    check.has_empty_batch = run->has_empty_batch;
  }
  if (*check.intact_bytes == check.bytes) return {};
  const std::string path = log_path(segment.name);
  return std::unexpected(StorageError{database::describe_damage(
      sdk::text(path, " is corrupt at byte ", *check.intact_bytes), folder_)});
}

// After a failed sync, the kernel may drop the pages or mark them clean without writing them.
void Segments::rewrite(std::int64_t base) const {
  const SegmentName name{base};
  const auto segment = std::ranges::find(segments_, name, &Segment::name);
  const std::int64_t bytes = segment == segments_.end() ? 0 : segment->bytes();
  if (SegmentReader(folder_, name).scan(bytes, {}).bytes != bytes) {
    throw std::runtime_error(
        database::describe_damage(log_path(name) + " lost data in a failed sync", folder_));
  }
  for (const std::string& path : paths_of(base)) {
    const database::File file(path, database::File::Mode::write);
    file.write(0, file.read_all());
  }
}

}  // namespace muster::embedded
