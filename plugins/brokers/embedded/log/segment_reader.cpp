#include "log/segment_reader.hpp"

#include <algorithm>
#include <charconv>
#include <chrono>

#include <muster/protocol/reader.hpp>

#include "partition/partition.hpp"

namespace muster::embedded {
namespace {

constexpr std::size_t name_digits = 20;
// Far beyond any real offset or position, and safe to add to.
constexpr std::int64_t plausible_below = std::int64_t{1} << 62;

}  // namespace

std::string segment_path(const std::string& folder, std::int64_t base, const char* extension) {
  const std::string digits = std::to_string(base);
  return folder + '/' + std::string(name_digits - digits.size(), '0') + digits + extension;
}

std::vector<std::int64_t> segment_bases(const std::string& folder) {
  std::vector<std::int64_t> bases;
  for (const auto& path : database::list(folder)) {
    if (path.extension() != ".log" && path.extension() != ".index") continue;
    const std::string name = path.stem().string();
    std::int64_t base = -1;
    const char* const rest = std::from_chars(name.data(), name.data() + name.size(), base).ptr;
    if (name.size() != name_digits || *rest != '\0' || base < 0 || base >= plausible_below)
      continue;
    if (bases.empty() || bases.back() != base) bases.push_back(base);
  }
  return bases;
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

SegmentReader::SegmentReader(const std::string& folder, std::int64_t base)
    : base_(base),
      log_(segment_path(folder, base, ".log"), 256 << 10),
      index_(segment_path(folder, base, ".index"), 16 << 10) {
  if (!has_log()) return;
  const auto modified = std::chrono::file_clock::to_sys(
      std::filesystem::last_write_time(segment_path(folder, base, ".log")));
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
  if (header.read_int32() != Partition::leader_epoch || header.read_int8() != magic ||
      base_offset < 0 || base_offset >= plausible_below)
    return std::nullopt;
  const auto batch = protocol::RecordBatchView::first(log_.read(byte, size));
  if (!batch || !batch->validate()) return std::nullopt;
  return *batch;
}

IndexEntry SegmentReader::derive_entry(const protocol::RecordBatchView& batch,
                                       std::int64_t position,
                                       const std::optional<IndexEntry>& previous) const {
  const std::int64_t timestamp = batch.max_timestamp();
  return {.range = {batch.base_offset(), batch.last_offset(), timestamp},
          .greatest_timestamp =
              previous ? std::max(previous->greatest_timestamp, timestamp) : timestamp,
          .position = position,
          .size = static_cast<std::int32_t>(batch.size()),
          .written_ms = modified_ms_,
          .producer_id = batch.producer_id(),
          .producer_epoch = batch.producer_epoch(),
          .first_sequence = batch.base_sequence()};
}

std::optional<SegmentReader::Run> SegmentReader::skim() {
  const Run run{log_bytes(), index_entries(), entry(0), entry(index_entries() - 1)};
  const bool fits =
      run.first && run.last && run.first->position == base_ && run.last->end() == base_ + run.bytes;
  return fits ? std::optional(run) : std::nullopt;
}

SegmentReader::Run SegmentReader::scan(std::int64_t limit, std::optional<IndexEntry> previous,
                                       const std::function<void(const IndexEntry&)>& visit) {
  Run run;
  while (run.bytes < limit) {
    const auto batch = batch_at(run.bytes);
    if (!batch || (previous && batch->base_offset() != previous->range.last_offset + 1)) break;
    auto indexed = entry(run.entries);
    if (!indexed || indexed->position != base_ + run.bytes ||
        std::cmp_not_equal(indexed->size, batch->size())) {
      indexed = derive_entry(*batch, base_ + run.bytes, previous);
      run.index_matches = false;
    }
    if (indexed->range.base_offset != batch->base_offset()) break;
    if (visit) visit(*indexed);
    if (!run.first) run.first = indexed;
    previous = run.last = indexed;
    run.bytes += indexed->size;
    ++run.entries;
  }
  return run;
}

}  // namespace muster::embedded
