#include "dead_letters/source_records.hpp"

#include <algorithm>
#include <codecs/codec.hpp>
#include <utility>

namespace muster::share {
namespace {

using protocol::Bytes;
using protocol::RecordBatchView;

// One Fetch unpacks about this many times what the dead-letter topic takes in a batch.
constexpr std::size_t unpack_factor = 8;

}  // namespace

SourceRecords::SourceRecords(Bytes batches, std::span<const DeadLetters> wanted,
                             std::size_t max_bytes)
    : wanted_(wanted), max_bytes_(max_bytes), known_to_(wanted.front().first_offset - 1) {
  const DeadLetters first = wanted.front();
  const std::int64_t last = wanted.back().last_offset;
  for (const RecordBatchView& batch : protocol::Batches(batches)) {
    const bool is_spent =
        unpacked_bytes_ > unpack_factor * max_bytes_ && known_to_ >= first.first_offset;
    if (known_to_ >= last || is_spent || !collect(batch)) break;
    known_to_ = std::max(known_to_, batch.last_offset());
  }
  // The log does not have them, or does not say.
  if (known_to_ < first.first_offset) known_to_ = first.last_offset;
  known_to_ = std::min(known_to_, last);
}

const RecordContent* SourceRecords::find(std::int64_t offset) const {
  const auto found = records_.find(offset);
  return found == records_.end() ? nullptr : &found->second;
}

bool SourceRecords::is_wanted(std::int64_t offset) {
  while (!wanted_.empty() && wanted_.front().last_offset < offset) wanted_ = wanted_.subspan(1);
  return !wanted_.empty() && wanted_.front().first_offset <= offset;
}

bool SourceRecords::collect(const RecordBatchView& batch) {
  Bytes block = batch.records();
  if (batch.compression() != protocol::Compression::none) {
    auto unpacked = codecs::unpack(batch, max_bytes_);
    unpacked_bytes_ += unpacked ? unpacked->size() : max_bytes_;
    if (!unpacked) return true;
    block = unpacked_.emplace_back(*std::move(unpacked));
  }
  protocol::RecordReader in(block, batch.record_count());
  for (protocol::Record record; in.next(record);) {
    if (!collect(batch, record)) return false;
  }
  return true;
}

bool SourceRecords::collect(const RecordBatchView& batch, const protocol::Record& record) {
  const std::int64_t offset = batch.offset_of(record);
  if (!is_wanted(offset)) return true;
  const std::size_t size = codecs::content_size(record);
  if (size > max_bytes_) return true;
  if (bytes_ + size > max_bytes_) {
    known_to_ = std::max(known_to_, offset - 1);
    return false;
  }
  bytes_ += size;
  records_.emplace(offset, RecordContent{record.key, record.value});
  return true;
}

}  // namespace muster::share
