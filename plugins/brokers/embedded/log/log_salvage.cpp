#include "log/log_salvage.hpp"

#include <algorithm>
#include <limits>

#include "log/batches.hpp"
#include "log/producer_replay.hpp"
#include "log/segments.hpp"

namespace muster::embedded {
namespace {

constexpr std::int64_t widest_batch = std::numeric_limits<std::int32_t>::max();

class LogSalvager {
 public:
  LogSalvager(const LogSalvage& job, const sdk::Findings& out)
      : job_(job),
        out_(out),
        copy_(std::make_shared<SegmentFiles>(4), job.to),
        next_(job.record.start),
        end_(job.record.end) {}

  void run() {
    bool cleaned = false;
    for (const SegmentName& name : list_segments(job_.from).segments) {
      // A loss comes first, while the transactions that it ends are still open.
      const auto first = SegmentReader(job_.from, name).entry(0);
      if (name.cleaned() || first)
        give_up_to(name.cleaned() ? name.offsets.start : first->range.base_offset);
      producers_.load_snapshot(job_.from, name.base);
      copy_segment(name);
      if (!name.cleaned()) continue;
      cleaned = true;
      give_up_to(name.offsets.end);
      producers_.load_snapshot(job_.from, name.end_position);
    }
    give_up_to(end_);
    // The batches of a compacted log no longer tell all about its producers.
    if (cleaned) value_or_throw(copy_.close(&producers_));
    for (const auto& path : database::list(job_.to)) database::File(path).sync();
    database::File(job_.to).sync();
  }

 private:
  void copy_segment(const SegmentName& name) {
    SegmentReader reader(job_.from, name);
    const std::int64_t base = name.base;
    if (const auto last = reader.last_valid_entry())
      end_ = std::max(end_, last->range.last_offset + 1);
    end_ = std::max(end_, name.offsets.end);
    if (name.cleaned()) copied_to_ = base;
    std::int64_t number = 0;
    std::optional<IndexEntry> ahead;  // the first valid entry at or after `byte`
    for (std::int64_t byte = 0; byte < reader.log_bytes();) {
      while ((!ahead || ahead->position < base + byte) && number < reader.index_entries())
        ahead = reader.entry(number++);
      const bool indexed = ahead && ahead->position == base + byte;
      const bool follows = base + byte == copied_to_;
      const auto batch = reader.batch_at(byte);
      // No checksum covers the base offset, so the index or the preceding batch must confirm it.
      const auto expected = indexed                      ? ahead->range.base_offset
                            : follows && !name.cleaned() ? next_
                                                         : -1;
      if (!batch || (expected >= 0 && batch->base_offset() != expected) ||
          (indexed && batch->partition_leader_epoch() != ahead->leader_epoch) ||
          (name.cleaned() && batch->last_offset() >= name.offsets.end)) {
        if (indexed) restore_marker(*ahead, follows && name.cleaned());
        byte += indexed ? ahead->size : 1;
        continue;
      }
      byte += static_cast<std::int64_t>(batch->size());
      // The log may start inside its first batch.
      if ((started_ ? batch->base_offset() : batch->last_offset()) < next_) {
        if (follows && !started_) copied_to_ = base + byte;
        continue;
      }
      if (expected < 0 && !name.cleaned() && batch->base_offset() - next_ > widest_batch) continue;
      if (follows && name.cleaned()) fill_to(batch->base_offset());
      give_up_to(batch->base_offset());
      append(indexed ? *ahead : reader.derive_entry(*batch), batch->bytes());
      copied_to_ = base + byte;
    }
    // The index may know markers beyond the end of a truncated log.
    for (; ahead || number < reader.index_entries(); ahead = reader.entry(number++)) {
      if (ahead) restore_marker(*ahead, false);
    }
    if (name.cleaned()) copied_to_ = next_ == name.offsets.end ? name.end_position : -1;
  }

  void restore_marker(const IndexEntry& entry, bool after_gap) {
    if (!is_marker(entry.kind) || entry.range.base_offset < next_) return;
    if (after_gap) fill_to(entry.range.base_offset);
    give_up_to(entry.range.base_offset);
    append_marker(entry);
    copied_to_ = entry.end();
  }

  void append_marker(const IndexEntry& entry) {
    using protocol::ControlType;
    protocol::Buffer batch;
    protocol::append_marker(
        batch, {entry.kind == BatchKind::abort ? ControlType::abort : ControlType::commit,
                entry.producer_id, entry.producer_epoch, entry.first_sequence,
                entry.range.max_timestamp, entry.range.base_offset, entry.leader_epoch});
    append(entry, batch);
  }

  void give_up_to(std::int64_t offset) {
    if (next_ >= offset) return;
    out_.loss(sdk::text("offsets ", next_, " to ", offset - 1, " of ", job_.name));
    // Without its marker, an aborted transaction would share the outcome of the next one.
    job_.aborted.for_each({next_, offset}, [&](const AbortedRange& range) {
      const ProducerEntry producer = producers_.find(range.producer_id);
      if (producer.transaction_start < 0) return true;
      fill_to(range.last_offset);
      append_marker({.range = {range.last_offset, range.last_offset, -1},
                     .written_ms = written_ms_,
                     .producer_id = producer.producer_id,
                     .producer_epoch = producer.epoch,
                     .first_sequence = producer.coordinator_epoch,
                     .kind = BatchKind::abort,
                     .leader_epoch = leader_epoch_});
      return true;
    });
    fill_to(offset);
  }

  void fill_to(std::int64_t offset) {
    while (next_ < offset) {
      const std::int64_t count = std::min(offset - next_, widest_batch);
      append({.range = {next_, next_ + count - 1, -1},
              .written_ms = written_ms_,
              .empty = true,
              .leader_epoch = leader_epoch_},
             batch_without_records(next_, count, leader_epoch_));
    }
  }

  void append(const IndexEntry& entry, protocol::Bytes batch) {
    value_or_throw(
        copy_.append(entry, {.batch = {{}, batch}, .range = entry.range, .known = &producers_}));
    producers_.apply(entry);
    next_ = entry.range.last_offset + 1;
    written_ms_ = entry.written_ms;
    leader_epoch_ = entry.leader_epoch;
    started_ = true;
  }

  const LogSalvage& job_;
  const sdk::Findings& out_;
  Segments copy_;
  ProducerReplay producers_{std::numeric_limits<std::int64_t>::min()};
  bool started_ = false;
  std::int64_t written_ms_ = 0;    // of the last batch in the copy
  std::int32_t leader_epoch_ = 0;  // likewise
  std::int64_t next_;              // the offset at which the copy ends
  std::int64_t end_;               // the highest end offset known
  std::int64_t copied_to_ = -1;    // the original's position after the last copied batch
};

}  // namespace

void salvage_log(const LogSalvage& job, const sdk::Findings& out) { LogSalvager(job, out).run(); }

}  // namespace muster::embedded
