#include "log/log_survey.hpp"

#include <algorithm>

#include <muster/sdk/text.hpp>

#include "log/producer_snapshot.hpp"

namespace muster::embedded {
namespace {

class LogSurveyor {
 public:
  LogSurveyor(const std::string& folder, const LogRecord& record, std::int64_t& budget_bytes)
      : folder_(folder),
        record_(record),
        budget_bytes_(budget_bytes),
        bases_(segment_bases(folder)) {
    survey_.record = record;
  }

  LogSurvey run() && {
    std::size_t next = 0;
    for (bool goes_on = true; goes_on && next < bases_.size();) goes_on = add_segment(next++);
    for (; next < bases_.size(); ++next) {
      survey_.obsolete.push_back(bases_[next]);
      survey_.notes.push_back(log_path(bases_[next]) + " follows the unsynced tail and is deleted");
    }
    if (survey_.damage.empty()) check_range();
    if (end_offset() <= record_.start) drop_all();
    return std::move(survey_);
  }

 private:
  std::string log_path(std::int64_t base) const { return segment_path(folder_, base, ".log"); }
  std::int64_t end_offset() const { return last_ ? last_->range.last_offset + 1 : 0; }

  void drop_all() {
    for (const auto& segment : survey_.segments) survey_.obsolete.push_back(segment.base);
    survey_.segments.clear();
    last_.reset();
  }

  // Returns false if the log ends with this segment.
  bool add_segment(std::size_t number) {
    const std::int64_t base = bases_[number];
    const bool newest = number + 1 == bases_.size();
    SegmentReader reader(folder_, base);
    const auto indexed = reader.last_valid_entry();
    if (!newest && starts_the_log(bases_[number + 1])) return drop_through(base);
    if (!reader.has_log() && indexed && indexed->range.last_offset < record_.start)
      return drop_through(base);
    // A segment is synced before the second one after it starts.
    const bool unsynced = !record_.same_boot && number + 2 >= bases_.size();
    const std::int64_t room = newest ? reader.log_bytes() : bases_[number + 1] - base;
    LogSurvey::Segment segment = measure(reader, base, room, unsynced);
    const std::int64_t bytes = segment.run.bytes;
    // A batch is written before its index entry, so a killed process leaves no entry without one.
    const bool lacks_batches =
        (indexed && indexed->end() > base + bytes) || (!reader.has_index() && bytes < room);
    const bool incomplete = lacks_batches || (!newest && bytes != room);
    if (!reader.has_log()) {
      suspect_ = log_path(base) + " is missing";
    } else if (lacks_batches || bytes < reader.log_bytes() || bytes == 0) {
      suspect_ = sdk::text(log_path(base), " is corrupt or truncated at byte ", bytes);
    } else {
      suspect_ =
          sdk::text(log_path(base + bytes), " is missing, or ", log_path(base), " is truncated");
    }
    if (incomplete && !unsynced) {
      survey_.damage = suspect_;
      return false;
    }
    if (incomplete || bytes < reader.log_bytes()) {
      survey_.notes.push_back(sdk::text("the unsynced tail of ", log_path(base),
                                        " is incomplete and is cut at byte ", bytes));
    }
    keep(segment, reader);
    return !incomplete;
  }

  bool starts_the_log(std::int64_t base) const {
    if (end_offset() > record_.start) return false;
    const auto first = SegmentReader(folder_, base).entry(0);
    return first && first->range.base_offset <= record_.start;
  }

  // For what an interrupted trim has left before the log start offset.
  bool drop_through(std::int64_t base) {
    drop_all();
    survey_.obsolete.push_back(base);
    return true;
  }

  LogSurvey::Segment measure(SegmentReader& reader, std::int64_t base, std::int64_t room,
                             bool unsynced) {
    if (room <= budget_bytes_) {
      budget_bytes_ -= room;
    } else if (const auto run = reader.skim()) {
      if (!unsynced || run->last->range.last_offset < record_.synced_end) return {base, *run};
    }
    return {base, reader.scan(room, last_), true};
  }

  void keep(LogSurvey::Segment& segment, const SegmentReader& reader) {
    const SegmentReader::Run& run = segment.run;
    if (run.entries == 0) return survey_.obsolete.push_back(segment.base);
    if (!run.index_matches) {
      survey_.notes.push_back(segment_path(folder_, segment.base, ".index") +
                              " is missing or incomplete and is rebuilt from the log");
    }
    const std::string producers = segment_path(folder_, segment.base, ".producers");
    if (segment.verified && (!std::filesystem::exists(producers) ||
                             !producer_snapshot(database::File(producers).read_all()))) {
      survey_.notes.push_back(producers +
                              " is missing or corrupt; producers are taken from the indexes");
    }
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
    if (record_.end_unknown && record_.start == 0 && bases_.empty()) {
      survey_.notes.push_back(suspect_ + ", unless the partition's first append failed");
    }
    if (survey_.segments.empty()) return;
    const LogSurvey::Segment& oldest = survey_.segments.front();
    lost("the segment before " + log_path(oldest.base) + " is missing", record_.start,
         oldest.run.first->range.base_offset);
  }

  const std::string& folder_;
  const LogRecord& record_;
  std::int64_t& budget_bytes_;
  const std::vector<std::int64_t> bases_;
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
  return {offsets_at(keys.bounds()).start, synced_end, same_boot ? written_end : synced_end,
          same_boot, boot && !value_or_throw(database.get(keys.ends()))};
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
