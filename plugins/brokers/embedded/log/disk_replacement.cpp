// See disk_log.hpp. A replacement writes a pending log and its index beside the old segments, and
// commits with one rename. Whatever a crash leaves, list_segments() finds either all of the old
// segments or the new one.
#include <deque>

#include "log/batches.hpp"
#include "log/disk_log.hpp"

namespace muster::embedded {
namespace {

class AppendedFile {
 public:
  explicit AppendedFile(const std::string& path) : file_(path, database::File::Mode::write) {
    file_.truncate(0);
  }

  void append(protocol::Bytes bytes) {
    constexpr std::size_t buffered_bytes = 256 << 10;
    buffer_.insert(buffer_.end(), bytes.begin(), bytes.end());
    if (buffer_.size() >= buffered_bytes) flush();
  }
  void sync() {
    flush();
    file_.sync();
  }

 private:
  void flush() {
    file_.write(written_, buffer_);
    written_ += std::ssize(buffer_);
    buffer_.clear();
  }

  const database::File file_;
  protocol::Buffer buffer_;
  std::int64_t written_ = 0;
};

}  // namespace

class DiskLog::Writer final : public Replacement {
 public:
  Writer(DiskLog& log, const SegmentName& name) : log_(log), name_(name), free_(name.offsets) {}
  ~Writer() override {
    if (committed_) return;
    // The index first: without the pending file it could pass for a segment that lost its log.
    log_.parts_.files->remove(path(".index"));
    log_.parts_.files->remove(path(".pending"));
  }
  Writer(const Writer&) = delete;
  Writer& operator=(const Writer&) = delete;

  Stored<void> add(protocol::Bytes batch) override {
    return catch_storage_error([&] { write(batch); });
  }

  Stored<bool> commit() override {
    return catch_storage_error([&] {
      if (const std::int64_t last = free_.end - 1; free_.start <= last)
        write(batch_without_records(last, 1, old_entry_at(last).leader_epoch));
      batches_->sync();
      index_->sync();
      sync_log();
      drop_aborted_ranges();
      return swap();
    });
  }

 private:
  std::string path(const char* extension) const {
    return segment_path(log_.parts_.folder, name_, extension);
  }

  void write(protocol::Bytes batch) {
    IndexEntry entry = value_or_throw(describe_replacing(batch, free_));
    entry.written_ms = old_entry_at(entry.range.last_offset).written_ms;
    place_entry(entry, name_.base, run_.last ? &*run_.last : nullptr);
    if (!run_.first) {
      batches_.emplace(path(".pending"));
      index_.emplace(path(".index"));
      run_.first = entry;
    }
    batches_->append(batch);
    index_->append(to_bytes(entry));
    run_.last = entry;
    ++run_.entries;
    free_.start = entry.range.last_offset + 1;
  }

  IndexEntry old_entry_at(std::int64_t offset) {
    constexpr std::size_t read_ahead = 1000;
    while (!old_.empty() && old_.front().range.last_offset < offset) old_.pop_front();
    if (old_.empty()) {
      value_or_throw(log_.segments_.for_each(offset, [&](const IndexEntry& entry) {
        old_.push_back(entry);
        return old_.size() < read_ahead && entry.range.last_offset + 1 < free_.end;
      }));
    }
    return old_.empty() ? IndexEntry{} : old_.front();
  }

  // The records and the snapshot that make the old ones obsolete must be durable first. Appends go
  // on meanwhile.
  void sync_log() {
    value_or_throw(log_.sync());
    const std::string folder = log_.parts_.folder;
    for (const std::string& unsynced :
         {segment_path(folder, name_.end_position, ".producers"), folder}) {
      const auto done = catch_storage_error([&] { database::File(unsynced).sync(); });
      // A trim may have deleted it.
      if (!done && std::filesystem::exists(unsynced)) throw std::runtime_error(done.error().what);
    }
  }

  // Before the swap, because a range without its marker would hide the producer's next commit.
  void drop_aborted_ranges() {
    SegmentReader reader(log_.parts_.folder, name_);
    std::int64_t number = 0;
    log_.aborted_.drop(name_.offsets, true, [&](const AbortedRange& range) {
      for (;; ++number) {
        const auto entry = reader.entry(number);
        if (!entry) throw std::runtime_error(path(".index") + " is damaged");
        if (entry->range.last_offset < range.last_offset) continue;
        return entry->range.last_offset == range.last_offset && entry->kind == BatchKind::abort;
      }
    });
  }

  bool swap() {
    std::unique_lock writing(log_.write_mutex_);
    if (log_.segments_.name_replacement(name_.offsets) != name_) return false;
    std::filesystem::rename(path(".pending"), path(".log"));
    committed_ = true;
    const std::vector<std::string> replaced = log_.segments_.install(name_, run_);
    const std::int64_t bytes = value_or_throw(log_.segments_.bytes_from(log_.offsets().start));
    {
      const std::unique_lock lock(log_.mutex_);
      log_.state_.bytes = bytes;
    }
    writing.unlock();
    // If this fails, the old files stay until the next start.
    database::File(log_.parts_.folder).sync();
    for (const std::string& file : replaced) log_.parts_.files->remove(file);
    return true;
  }

  DiskLog& log_;
  const SegmentName name_;
  LogOffsets free_;  // what is left of the range
  std::optional<AppendedFile> batches_, index_;
  SegmentReader::Run run_;
  std::deque<IndexEntry> old_;  // the next entries of the old segments
  bool committed_ = false;
};

Stored<std::unique_ptr<Replacement>> DiskLog::replace(LogOffsets range) {
  const auto name = segments_.name_replacement(range);
  if (!name) return nullptr;
  return std::make_unique<Writer>(*this, *name);
}

}  // namespace muster::embedded
