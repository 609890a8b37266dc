#include "log/log_survey.hpp"

#include <algorithm>

#include <muster/sdk/text.hpp>

namespace muster::embedded {
namespace {

class LogSurveyor {
 public:
  LogSurveyor(const std::string& folder, const LogRecord& record, std::int64_t& budget_bytes)
      : folder_(folder),
        record_(record),
        budget_bytes_(budget_bytes),
        listing_(list_segments(folder)) {
    survey_.obsolete = listing_.leftovers;
    survey_.record = record;
  }

  LogSurvey run() && {
    std::size_t next = 0;
    for (bool goes_on = true; goes_on && next < names_.size();) goes_on = add_segment(next++);
    for (; next < names_.size(); ++next) {
      drop(names_[next]);
      survey_.notes.push_back(log_path(names_[next]) + " follows the unsynced tail and is deleted");
    }
    if (survey_.damage.empty()) check_range();
    if (end_offset() <= record_.start) drop_all();
    sort_out_snapshots();
    return std::move(survey_);
  }

 private:
  std::string log_path(const SegmentName& name) const {
    return segment_path(folder_, name, ".log");
  }
  std::int64_t end_offset() const { return last_ ? last_->range.last_offset + 1 : 0; }

  // The index goes last, as in Segments::remove.
  void drop(const SegmentName& name) {
    for (const char* extension : {".log", ".index"})
      survey_.obsolete.push_back(segment_path(folder_, name, extension));
  }

  void sort_out_snapshots() {
    const auto& kept = survey_.segments;
    const std::int64_t end = kept.empty() ? -1 : kept.back().end_position();
    const auto base_of = [](const LogSurvey::Segment& segment) { return segment.name.base; };
    for (const std::int64_t position : listing_.snapshots) {
      if (position == end && read_snapshot(folder_, position)) {
        survey_.closed = true;
      } else if (!std::ranges::binary_search(kept, position, {}, base_of)) {
        survey_.obsolete.push_back(segment_path(folder_, position, ".producers"));
      }
    }
    if (!kept.empty() && kept.back().name.cleaned() && !survey_.closed) note_lost_snapshot(end);
  }

  void note_lost_snapshot(std::int64_t position) {
    survey_.notes.push_back(segment_path(folder_, position, ".producers") +
                            " is missing or corrupt; producers are taken from the indexes");
  }

  void drop_all() {
    for (const auto& segment : survey_.segments) drop(segment.name);
    survey_.segments.clear();
    last_.reset();
  }

  // Returns false if the log ends with this segment.
  bool add_segment(std::size_t number) {
    const SegmentName& name = names_[number];
    const std::int64_t base = name.base;
    const bool newest = number + 1 == names_.size();
    SegmentReader reader(folder_, name);
    const auto indexed = reader.last_valid_entry();
    if (!newest && starts_the_log(names_[number + 1])) return drop_through(name);
    if (!reader.has_log() && indexed && indexed->range.last_offset < record_.start)
      return drop_through(name);
    // A segment is synced before the second one after it starts, and before any replacement.
    const bool unsynced = !record_.same_boot && number + 2 >= names_.size() && !name.cleaned() &&
                          !names_.back().cleaned();
    const std::int64_t room =
        newest || name.cleaned() ? reader.log_bytes() : names_[number + 1].base - base;
    LogSurvey::Segment segment = measure(reader, name, room, unsynced);
    const std::int64_t bytes = segment.run.bytes;
    const auto& last = segment.run.last;
    // A batch is written before its index entry, so a killed process leaves no entry without one.
    const bool lacks_batches =
        name.cleaned()
            ? !last || last->range.last_offset + 1 != name.offsets.end
            : (indexed && indexed->end() > base + bytes) || (!reader.has_index() && bytes < room);
    const bool incomplete =
        lacks_batches || (!newest && segment.end_position() != names_[number + 1].base);
    if (!reader.has_log()) {
      suspect_ = log_path(name) + " is missing";
    } else if (lacks_batches || bytes < reader.log_bytes() || bytes == 0) {
      suspect_ = sdk::text(log_path(name), " is corrupt or truncated at byte ", bytes);
    } else if (name.cleaned()) {
      suspect_ = "the segment after " + log_path(name) + " is missing";
    } else {
      suspect_ =
          sdk::text(log_path({base + bytes}), " is missing, or ", log_path(name), " is truncated");
    }
    if (incomplete && !unsynced) {
      survey_.damage = suspect_;
      return false;
    }
    if (incomplete || bytes < reader.log_bytes()) {
      survey_.notes.push_back(sdk::text("the unsynced tail of ", log_path(name),
                                        " is incomplete and is cut at byte ", bytes));
    }
    keep(segment, reader);
    return !incomplete;
  }

  bool starts_the_log(const SegmentName& name) const {
    if (end_offset() > record_.start) return false;
    if (name.cleaned()) return name.offsets.start <= record_.start;
    const auto first = SegmentReader(folder_, name).entry(0);
    return first && first->range.base_offset <= record_.start;
  }

  // For what an interrupted trim has left before the log start offset.
  bool drop_through(const SegmentName& name) {
    drop_all();
    drop(name);
    return true;
  }

  LogSurvey::Segment measure(SegmentReader& reader, const SegmentName& name, std::int64_t room,
                             bool unsynced) {
    if (room <= budget_bytes_) {
      budget_bytes_ -= room;
    } else if (const auto run = reader.skim()) {
      if (!unsynced || run->last->range.last_offset < record_.synced_end) return {name, *run};
    }
    return {name, reader.scan(room, last_), true};
  }

  void keep(LogSurvey::Segment& segment, const SegmentReader& reader) {
    const SegmentReader::Run& run = segment.run;
    if (run.entries == 0) return drop(segment.name);
    if (!run.index_matches) {
      survey_.notes.push_back(segment_path(folder_, segment.name, ".index") +
                              " is missing or incomplete and is rebuilt from the log");
    }
    if (segment.verified && !read_snapshot(folder_, segment.name.base))
      note_lost_snapshot(segment.name.base);
    segment.mend = !run.index_matches || run.bytes != reader.log_bytes() ||
                   run.entries * std::int64_t{index_entry_size} != reader.index_bytes();
    survey_.segments.push_back(segment);
    last_ = run.last;
  }

  void check_range() {
    const auto lost = [&](const std::string& what, std::int64_t from, std::int64_t to) {
      if (from < to)
        survey_.damage = sdk::text(what, ", so offsets ", from, " to ", to - 1, " are unreadable");
    };
    lost(suspect_, std::max(end_offset(), record_.start), record_.end);
    if (record_.end_unknown && record_.start == 0 && names_.empty()) {
      survey_.notes.push_back(suspect_ + ", unless the partition's first append failed");
    }
    if (survey_.segments.empty()) return;
    const LogSurvey::Segment& oldest = survey_.segments.front();
    lost("the segment before " + log_path(oldest.name) + " is missing", record_.start,
         oldest.offsets().start);
  }

  const std::string& folder_;
  const LogRecord& record_;
  std::int64_t& budget_bytes_;
  const SegmentListing listing_;
  const std::vector<SegmentName>& names_ = listing_.segments;
  // The explanation if the log turns out to end too early.
  std::string suspect_ = folder_ + " or its segments are missing";
  std::optional<IndexEntry> last_;
  LogSurvey survey_;
};

}  // namespace

LogRecord read_log_record(RocksDatabase& database, const PartitionKeys& keys,
                          const std::string& boot_id) {
  const auto offsets_at = [&](const std::string& key) {
    const auto value = value_or_throw(database.get(key));
    const auto offsets = value ? bounds_value(*value) : LogOffsets{};
    if (!offsets) throw std::runtime_error(database.unreadable("invalid log offsets").what);
    return *offsets;
  };
  const auto [synced_end, written_end] = offsets_at(keys.ends());
  const auto boot = value_or_throw(database.get(keys.boot()));
  const bool same_boot = !boot_id.empty() && boot == boot_id;
  return {offsets_at(keys.bounds()).start,
          synced_end,
          same_boot ? written_end : synced_end,
          same_boot,
          boot && !value_or_throw(database.get(keys.ends())),
          written_end};
}

void put_log_ends(rocksdb::WriteBatch& batch, const PartitionKeys& keys, const LogRecord& record,
                  const std::string& boot_id) {
  batch.Put(keys.ends(), to_value(LogOffsets{record.synced_end, record.end}))
      .PermitUncheckedError();
  batch.Put(keys.boot(), boot_id).PermitUncheckedError();
}

LogSurvey survey_log(const std::string& folder, const LogRecord& record,
                     std::int64_t& budget_bytes) {
  return LogSurveyor(folder, record, budget_bytes).run();
}

}  // namespace muster::embedded
