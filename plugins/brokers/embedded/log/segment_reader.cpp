#include "log/segment_reader.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include <muster/protocol/reader.hpp>

#include "log/batches.hpp"
#include "log/producer_snapshot.hpp"

namespace muster::embedded {

std::optional<std::vector<ProducerEntry>> read_snapshot(const std::string& folder,
                                                        std::int64_t position) {
  const std::string path = segment_path(folder, position, ".producers");
  if (!std::filesystem::exists(path)) return std::nullopt;
  return producer_snapshot(database::File(path).read_all());
}

SegmentReader::BufferedFile::BufferedFile(const std::string& path, std::int64_t read_ahead)
    : read_ahead_(read_ahead) {
  if (std::filesystem::exists(path)) size_ = file_.emplace(path).size();
}

protocol::Bytes SegmentReader::BufferedFile::read(std::int64_t at, std::int64_t count) {
  if (at < 0 || count <= 0 || count > size_ - at) return {};
  if (at < buffered_at_ || at + count > buffered_at_ + std::ssize(buffer_)) {
    buffer_.resize(static_cast<std::size_t>(std::clamp(read_ahead_, count, size_ - at)));
    file_->read(at, buffer_);
    buffered_at_ = at;
  }
  return protocol::Bytes(buffer_).subspan(static_cast<std::size_t>(at - buffered_at_),
                                          static_cast<std::size_t>(count));
}

SegmentReader::SegmentReader(const std::string& folder, const SegmentName& name)
    : name_(name),
      log_(segment_path(folder, name, ".log"), 256 << 10),
      index_(segment_path(folder, name, ".index"), 16 << 10) {
  if (!has_log()) return;
  const auto modified = std::chrono::file_clock::to_sys(
      std::filesystem::last_write_time(segment_path(folder, name, ".log")));
  modified_ms_ = modified.time_since_epoch() / std::chrono::milliseconds(1);
}

std::optional<IndexEntry> SegmentReader::entry(std::int64_t number) {
  const auto bytes = index_.read(number * std::int64_t{index_entry_size}, index_entry_size);
  if (bytes.empty()) return std::nullopt;
  const auto found = index_entry(bytes.first<index_entry_size>());
  if (!found || std::max(found->position, found->range.last_offset) >= plausible_below)
    return std::nullopt;
  return found;
}

std::optional<IndexEntry> SegmentReader::last_valid_entry() {
  for (std::int64_t number = index_entries(); number-- > 0;) {
    if (const auto found = entry(number)) return found;
  }
  return std::nullopt;
}

std::optional<protocol::RecordBatchView> SegmentReader::batch_at(std::int64_t byte) {
  constexpr std::int64_t uncounted_bytes = 12;  // the base offset and the length itself
  constexpr std::int8_t magic = 2;
  const protocol::Bytes bytes = log_.read(byte, protocol::batch_header_size);
  if (bytes.empty()) return std::nullopt;
  // The batch's checksum does not cover these fields.
  protocol::Reader header(bytes);
  const std::int64_t base_offset = header.read_int64();
  const std::int64_t size = header.read_int32() + uncounted_bytes;
  const std::int32_t epoch = header.read_int32();
  if (epoch < 0 || epoch > largest_leader_epoch || header.read_int8() != magic || base_offset < 0 ||
      base_offset >= plausible_below)
    return std::nullopt;
  const auto batch = protocol::RecordBatchView::first(log_.read(byte, size));
  if (!batch || !batch->validate()) return std::nullopt;
  return *batch;
}

IndexEntry SegmentReader::derive_entry(const protocol::RecordBatchView& batch) const {
  IndexEntry entry = describe_batch(batch);
  entry.written_ms = modified_ms_;
  return entry;
}

std::optional<SegmentReader::Run> SegmentReader::skim() {
  const Run run{log_bytes(), index_entries(), entry(0), entry(index_entries() - 1)};
  const bool fits = run.first && run.last && run.first->position == name_.base &&
                    run.last->end() == name_.base + run.bytes;
  return fits ? std::optional(run) : std::nullopt;
}

SegmentReader::Run SegmentReader::scan(std::int64_t limit, std::optional<IndexEntry> previous,
                                       const std::function<void(const IndexEntry&)>& visit) {
  Run run;
  while (run.bytes < limit) {
    const auto batch = batch_at(run.bytes);
    if (!batch) break;
    if (name_.cleaned()) {
      const std::int64_t next = run.last ? run.last->range.last_offset + 1 : name_.offsets.start;
      if (batch->base_offset() < next || batch->last_offset() >= name_.offsets.end) break;
    } else if (previous && batch->base_offset() != previous->range.last_offset + 1) {
      break;
    }
    auto indexed = entry(run.entries);
    if (!indexed || indexed->position != name_.base + run.bytes ||
        std::cmp_not_equal(indexed->size, batch->size())) {
      indexed = derive_entry(*batch);
      place_entry(*indexed, name_.base, run.last ? &*run.last : nullptr);
      run.index_matches = false;
    }
    if (indexed->range.base_offset != batch->base_offset() ||
        indexed->leader_epoch != batch->partition_leader_epoch())
      break;
    if (visit) visit(*indexed);
    if (!run.first) run.first = indexed;
    previous = run.last = indexed;
    run.has_empty_batch |= is_empty_batch(indexed->size);
    run.bytes += indexed->size;
    ++run.entries;
  }
  return run;
}

}  // namespace muster::embedded
