#include "dead_letters/source_records.hpp"

#include <algorithm>
#include <codecs/codec.hpp>
#include <muster/protocol/error_name.hpp>
#include <muster/sdk/text.hpp>
#include <utility>

#include "ordering/keyed_records.hpp"

namespace muster::share {
namespace {

using protocol::Bytes;
using protocol::RecordBatchView;

// One Fetch unpacks about this many times what the dead-letter topic takes in a batch.
constexpr std::size_t unpack_factor = 8;

}  // namespace

SourceRecords::SourceRecords(Bytes batches, std::span<const DeadLetters> wanted,
                             std::size_t max_bytes, protocol::Error read_error)
    : wanted_(wanted),
      max_bytes_(max_bytes),
      known_to_(wanted.front().first_offset - 1),
      read_error_(read_error) {
  const DeadLetters first = wanted.front();
  const std::int64_t last = wanted.back().last_offset;
  for (const RecordBatchView& batch : protocol::Batches(batches)) {
    const bool is_spent =
        unpacked_bytes_ > unpack_factor * max_bytes_ && known_to_ >= first.first_offset;
    if (known_to_ >= last || is_spent || !collect(batch)) break;
    known_to_ = std::max(known_to_, batch.last_offset());
  }
  // The log does not have them, or does not say.
  if (known_to_ < first.first_offset) {
    const bool may_have_the_rest = read_error == protocol::Error::offset_out_of_range;
    known_to_ = may_have_the_rest ? first.first_offset : first.last_offset;
  }
  known_to_ = std::min(known_to_, last);
}

const RecordContent* SourceRecords::find(std::int64_t offset) const {
  const auto found = records_.find(offset);
  return found == records_.end() ? nullptr : &found->second;
}

std::string SourceRecords::why_missing(std::int64_t offset) const {
  if (read_error_ != protocol::Error::none && read_error_ != protocol::Error::offset_out_of_range)
    return sdk::text("the record cannot be read: ",
                     protocol::error_name(protocol::code(read_error_)));
  const bool is_undecoded = std::ranges::any_of(undecoded_, [&](const RecordBatchView& batch) {
    return batch.base_offset() <= offset && offset <= batch.last_offset();
  });
  if (!is_undecoded) return "the record is no longer in the log";
  return sdk::text("the record's batch is damaged or expands beyond ",
                   max_unpacked_batch_bytes >> 20, " MiB");
}

bool SourceRecords::is_wanted(std::int64_t offset) {
  while (!wanted_.empty() && wanted_.front().last_offset < offset) wanted_ = wanted_.subspan(1);
  return !wanted_.empty() && wanted_.front().first_offset <= offset;
}

bool SourceRecords::collect(const RecordBatchView& batch) {
  Bytes block = batch.records();
  if (batch.compression() != protocol::Compression::none) {
    auto unpacked = codecs::unpack(batch, max_unpacked_batch_bytes);
    unpacked_bytes_ += unpacked ? unpacked->size() : max_unpacked_batch_bytes;
    block = unpacked_.emplace_back(std::move(unpacked).value_or(protocol::Buffer{}));
  }
  protocol::RecordReader in(block, batch.record_count());
  for (protocol::Record record; in.next(record);) {
    if (!collect(batch, record)) return false;
  }
  if (!in.ok()) undecoded_.push_back(batch);
  return true;
}

bool SourceRecords::collect(const RecordBatchView& batch, const protocol::Record& record) {
  const std::int64_t offset = batch.offset_of(record);
  if (!is_wanted(offset)) return true;
  std::size_t size = record.key.value_or(Bytes{}).size() + record.value.value_or(Bytes{}).size();
  if (size > max_bytes_) size = 0;  // its letter will have no copy
  if (bytes_ + size > max_bytes_) {
    known_to_ = std::max(known_to_, offset - 1);
    return false;
  }
  bytes_ += size;
  records_.emplace(offset, RecordContent{record.key, record.value});
  return true;
}

}  // namespace muster::share
