#include "log/log_salvage.hpp"

#include <algorithm>
#include <limits>

#include <muster/protocol/crc32c.hpp>
#include <muster/protocol/writer.hpp>

#include "log/segments.hpp"
#include "partition/partition.hpp"

namespace muster::embedded {
namespace {

constexpr std::int64_t widest_batch = std::numeric_limits<std::int32_t>::max();

protocol::Buffer batch_without_records(std::int64_t first, std::int64_t count) {
  protocol::Buffer checked, batch;
  {
    protocol::Writer out(checked);
    out.write_int16(0);  // attributes
    out.write_int32(static_cast<std::int32_t>(count - 1));
    out.write_int64(-1);  // base timestamp
    out.write_int64(-1);  // maximum timestamp
    out.write_int64(-1);  // producer id
    out.write_int16(-1);  // producer epoch
    out.write_int32(-1);  // base sequence
    out.write_int32(0);   // record count
  }
  {
    protocol::Writer out(batch);
    out.write_int64(first);
    out.write_int32(protocol::batch_header_size - sizeof(std::int64_t) - sizeof(std::int32_t));
    out.write_int32(Partition::leader_epoch);
    out.write_int8(2);  // magic
    out.write_uint32(protocol::crc32c(checked));
  }
  batch.insert(batch.end(), checked.begin(), checked.end());
  return batch;
}

class LogSalvager {
 public:
  LogSalvager(const LogSalvage& job, const sdk::Findings& out)
      : job_(job),
        out_(out),
        copy_(std::make_shared<SegmentFiles>(4), job.to),
        next_(job.record.start),
        end_(job.record.end) {}

  void run() {
    for (const std::int64_t base : segment_bases(job_.from)) copy_segment(base);
    give_up_to(end_);
    value_or_throw(copy_.sync());
  }

 private:
  void copy_segment(std::int64_t base) {
    SegmentReader reader(job_.from, base);
    if (const auto last = reader.last_valid_entry())
      end_ = std::max(end_, last->range.last_offset + 1);
    std::int64_t number = 0;
    std::optional<IndexEntry> ahead;  // the first valid entry at or after `byte`
    for (std::int64_t byte = 0; byte < reader.log_bytes();) {
      while ((!ahead || ahead->position < base + byte) && number < reader.index_entries())
        ahead = reader.entry(number++);
      const bool indexed = ahead && ahead->position == base + byte;
      const auto batch = reader.batch_at(byte);
      // No checksum covers the base offset, so the index or the preceding batch must confirm it.
      const auto expected = indexed                     ? ahead->range.base_offset
                            : base + byte == copied_to_ ? next_
                                                        : -1;
      if (!batch || (expected >= 0 && batch->base_offset() != expected)) {
        byte += indexed ? ahead->size : 1;
        continue;
      }
      byte += static_cast<std::int64_t>(batch->size());
      // The log may start inside its first batch.
      if ((copy_.last() ? batch->base_offset() : batch->last_offset()) < next_) continue;
      if (expected < 0 && batch->base_offset() - next_ > widest_batch) continue;
      give_up_to(batch->base_offset());
      append(indexed ? *ahead : reader.derive_entry(*batch, 0, {}), batch->bytes());
      copied_to_ = base + byte;
    }
  }

  void give_up_to(std::int64_t offset) {
    if (next_ < offset)
      out_.loss(sdk::text("offsets ", next_, " to ", offset - 1, " of ", job_.name));
    while (next_ < offset) {
      const std::int64_t count = std::min(offset - next_, widest_batch);
      const std::int64_t written_ms = copy_.last() ? copy_.last()->written_ms : 0;
      append({.range = {next_, next_ + count - 1, -1}, .written_ms = written_ms},
             batch_without_records(next_, count));
    }
  }

  void append(IndexEntry entry, protocol::Bytes batch) {
    const auto last = copy_.last();
    entry.position = last ? last->end() : 0;
    entry.size = static_cast<std::int32_t>(batch.size());
    entry.greatest_timestamp =
        std::max(last ? last->greatest_timestamp : -1, entry.range.max_timestamp);
    value_or_throw(copy_.append(entry, batch, nullptr, false));
    next_ = entry.range.last_offset + 1;
  }

  const LogSalvage& job_;
  const sdk::Findings& out_;
  Segments copy_;
  std::int64_t next_;            // the offset at which the copy ends
  std::int64_t end_;             // the highest end offset known
  std::int64_t copied_to_ = -1;  // the original's position after the last copied batch
};

}  // namespace

void salvage_log(const LogSalvage& job, const sdk::Findings& out) { LogSalvager(job, out).run(); }

}  // namespace muster::embedded
