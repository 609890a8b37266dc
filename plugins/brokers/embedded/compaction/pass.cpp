// See pass.hpp.
#include "compaction/pass.hpp"

#include <algorithm>
#include <limits>
#include <unordered_set>
#include <utility>

#include "compaction/batch_filter.hpp"

namespace muster::embedded {
namespace {

using protocol::RecordBatchView;

constexpr std::int64_t pass_read_bytes = std::int64_t{1} << 20;

// Adjacent batches that were read together and verified.
class VerifiedBatches {
 public:
  // Reads from the batch that holds the start of `range`.
  static Stored<VerifiedBatches> read(const PartitionLog& log, LogOffsets range) {
    auto copied = copy_batches(log, range.start, range.end, pass_read_bytes);
    if (!copied) return std::unexpected(std::move(copied.error()));
    VerifiedBatches read;
    read.stored_ = *std::move(copied);
    for (const RecordBatchView& batch : protocol::Batches(read.stored_.bytes)) {
      read.batches_.push_back(batch);
    }
    if (auto valid = read.verify(log, range.start); !valid) return std::unexpected(valid.error());
    if (std::ranges::none_of(read.batches_, &RecordBatchView::is_transactional)) return read;
    auto aborted = log.aborted(range.start, read.batches_.back().next_offset());
    if (!aborted) return std::unexpected(std::move(aborted.error()));
    read.aborted_ = *std::move(aborted);
    std::ranges::sort(read.aborted_, {}, &producer_and_end);
    return read;
  }

  [[nodiscard]] const std::vector<RecordBatchView>& batches() const { return batches_; }
  [[nodiscard]] std::int64_t bytes() const { return std::ssize(stored_.bytes); }

  [[nodiscard]] bool is_aborted(const RecordBatchView& batch) const {
    if (!batch.is_transactional() || batch.is_control()) return false;
    const auto range = std::ranges::lower_bound(
        aborted_, std::pair(batch.producer_id(), batch.base_offset()), {}, &producer_and_end);
    return range != aborted_.end() && range->producer_id == batch.producer_id() &&
           range->first_offset <= batch.base_offset();
  }

 private:
  static std::pair<std::int64_t, std::int64_t> producer_and_end(const AbortedRange& range) {
    return {range.producer_id, range.last_offset};
  }

  // Rebuilding a damaged batch would give it a valid checksum. The checksum does not cover the
  // base offset, so the index must confirm that.
  [[nodiscard]] Stored<void> verify(const PartitionLog& log, std::int64_t offset) const {
    constexpr std::string_view damaged = "is damaged; stop Muster and run 'muster data verify'";
    const auto index = log.index(offset, batches_.size());
    if (!index) return std::unexpected(index.error());
    if (batches_.empty() || index->size() != batches_.size()) return batch_error(offset, damaged);
    for (std::size_t i = 0; i < batches_.size(); ++i) {
      const std::int64_t base_offset = (*index)[i].range.base_offset;
      if (batches_[i].base_offset() != base_offset || !batches_[i].validate()) {
        return batch_error(base_offset, damaged);
      }
    }
    return {};
  }

  StoredBatch stored_;
  std::vector<RecordBatchView> batches_;
  std::vector<AbortedRange> aborted_;
};

// What becomes of one batch.
struct BatchFate {
  enum class Kind : std::uint8_t { unchanged, rebuilt, removed };

  Kind kind = Kind::unchanged;
  protocol::Buffer rebuilt{};
};

class CompactionPass {
 public:
  CompactionPass(PartitionLog& log, const PassInput& input)
      : log_(log),
        input_(input),
        hasher_(input.secret),
        map_(input.map_bytes, input.map_load_factor, input.dirty.end - input.dirty.start),
        mapped_to_(input.dirty.end) {}

  Stored<PassResult> run() {
    auto done = map_keys();
    if (done && !interrupted_) done = clean_segments();
    if (done && !interrupted_) done = log_.mark_cleaned(mapped_to_);
    if (!done) return std::unexpected(std::move(done.error()));
    return PassResult{!interrupted_, mapped_to_, removed_records_, horizon_ms_};
  }

 private:
  // Gets a batch and whether it was aborted. Returns whether to go on.
  using Visit = std::function<Stored<bool>(const RecordBatchView&, bool)>;

  // `range` ends where a segment ends.
  Stored<void> for_each_batch(LogOffsets range, const Visit& visit) {
    while (!interrupted_) {
      range.start = std::max(range.start, log_.offsets().start);
      if (range.start >= range.end) break;
      const auto read = VerifiedBatches::read(log_, range);
      if (log_.offsets().start > range.start) continue;  // A trim ran beside the read.
      if (!read) return std::unexpected(read.error());
      for (const RecordBatchView& batch : read->batches()) {
        const auto more = visit(batch, read->is_aborted(batch));
        if (!more) return std::unexpected(more.error());
        if (!*more || interrupted_) return {};
        range.start = batch.next_offset();
      }
      interrupted_ = !input_.proceed(read->bytes() + std::exchange(written_bytes_, 0));
    }
    return {};
  }

  // Lowers `mapped_to_` to the first record that does not fit, which may be inside a batch.
  Stored<void> map_keys() {
    return for_each_batch(input_.dirty, [&](const RecordBatchView& batch, bool aborted) {
      if (aborted || batch.is_control()) return Stored<bool>(true);
      const auto scanned = scan_keys(batch, hasher_, [&](const KeyedRecord& record) {
        if (!record.key || record.offset < input_.dirty.start || record.offset >= mapped_to_)
          return;
        if (!map_.put(*record.key, record.offset)) mapped_to_ = record.offset;
      });
      if (!scanned) return Stored<bool>(std::unexpect, scanned.error());
      return Stored<bool>(mapped_to_ == input_.dirty.end);
    });
  }

  // Neighbours are merged while they fit into one segment, so that small ones do not accumulate.
  Stored<void> clean_segments() {
    auto segments = log_.segments();
    if (!segments) return std::unexpected(std::move(segments.error()));
    std::erase_if(*segments, [&](const SegmentSummary& segment) {
      return segment.offsets.start >= mapped_to_;
    });
    const std::int64_t most_bytes = std::min(input_.segment_bytes, largest_segment_bytes);
    for (auto first = segments->begin(); first != segments->end() && !interrupted_;) {
      auto end = first + 1;
      for (std::int64_t bytes = first->bytes; end != segments->end(); ++end) {
        bytes += end->bytes;
        if (bytes > most_bytes) break;
      }
      const LogOffsets range{first->offsets.start, (end - 1)->offsets.end};
      if (auto done = clean_range(range, end - first > 1); !done) return done;
      first = end;
    }
    return {};
  }

  // Unless segments are merged, nothing is written before the first batch that changes.
  Stored<void> clean_range(LogOffsets range, bool merge) {
    std::unique_ptr<Replacement> replacement;
    auto done =
        for_each_batch(range, [&](const RecordBatchView& batch, bool aborted) -> Stored<bool> {
          const auto fate = fate_of(batch, aborted, range);
          if (!fate) return std::unexpected(fate.error());
          if (!replacement) {
            if (fate->kind == BatchFate::Kind::unchanged && !merge) return true;
            auto begun = begin_replacement(range, batch.base_offset());
            if (!begun) return std::unexpected(std::move(begun.error()));
            if (interrupted_) return false;
            replacement = *std::move(begun);
          }
          if (fate->kind == BatchFate::Kind::removed) return true;
          return write(*replacement,
                       fate->kind == BatchFate::Kind::rebuilt ? fate->rebuilt : batch.bytes());
        });
    const std::int64_t removed = std::exchange(removing_records_, 0);
    if (!done || interrupted_ || !replacement) return done;
    const auto committed = replacement->commit();
    if (!committed) return std::unexpected(committed.error());
    interrupted_ = !*committed;
    if (*committed) removed_records_ += removed;
    return {};
  }

  // Returns a replacement that already has the batches before `first_change`.
  Stored<std::unique_ptr<Replacement>> begin_replacement(LogOffsets range,
                                                         std::int64_t first_change) {
    auto replacement = log_.replace(range);
    if (!replacement) return replacement;
    interrupted_ = *replacement == nullptr;
    const auto copied = for_each_batch(range, [&](const RecordBatchView& batch, bool /*aborted*/) {
      return batch.base_offset() < first_change ? write(**replacement, batch.bytes()) : false;
    });
    if (!copied) return std::unexpected(copied.error());
    return replacement;
  }

  Stored<bool> write(Replacement& replacement, protocol::Bytes batch) {
    written_bytes_ += std::ssize(batch);
    if (auto added = replacement.add(batch); !added)
      return std::unexpected(std::move(added.error()));
    return true;
  }

  Stored<BatchFate> fate_of(const RecordBatchView& batch, bool aborted, LogOffsets range) {
    if (batch.base_offset() >= mapped_to_) return BatchFate{};
    if (batch.is_control()) return fate_of_marker(batch);
    auto fate = fate_of_data(batch, aborted, range);
    if (fate && fate->kind != BatchFate::Kind::removed && batch.is_transactional()) {
      with_retained_batches_.insert(batch.producer_id());
    }
    return fate;
  }

  Stored<BatchFate> fate_of_data(const RecordBatchView& batch, bool aborted, LogOffsets range) {
    RecordSelection selection;
    bool has_tombstone = false;
    if (!aborted) {
      const auto scanned = scan_keys(batch, hasher_, [&](const KeyedRecord& record) {
        const bool stay = stays(record, batch);
        has_tombstone |= stay && record.tombstone;
        selection.add(stay, record.timestamp);
      });
      if (!scanned) return std::unexpected(scanned.error());
    }
    removing_records_ += batch.record_count() - selection.count;
    if (selection.count > 0) {
      // Earlier values of a tombstone's key may remain until the tombstone has been mapped.
      return retain(batch, selection, has_tombstone && batch.last_offset() < mapped_to_);
    }
    if (is_last_of_producer(batch)) {
      if (batch.record_count() == 0) return BatchFate{};
      return BatchFate{BatchFate::Kind::rebuilt, emptied_batch(batch)};
    }
    // The log ends every segment with a batch, and would only add this one again.
    const bool pads_segment =
        batch.record_count() == 0 && !batch.has_producer_id() && batch.next_offset() == range.end;
    return BatchFate{pads_segment ? BatchFate::Kind::unchanged : BatchFate::Kind::removed};
  }

  // A marker gets its delete horizon once no batch of its transaction is left.
  Stored<BatchFate> fate_of_marker(const RecordBatchView& batch) {
    if (with_retained_batches_.erase(batch.producer_id()) > 0) return BatchFate{};
    if (batch.record_count() == 0 || horizon_passed(batch)) {
      if (is_last_of_producer(batch)) return BatchFate{};
      removing_records_ += batch.record_count();
      return BatchFate{BatchFate::Kind::removed};
    }
    RecordSelection selection;
    for (std::int32_t i = 0; i < batch.record_count(); ++i)
      selection.add(true, batch.max_timestamp());
    return retain(batch, selection, true);
  }

  // `expires` says that the batch has records that go at a delete horizon.
  Stored<BatchFate> retain(const RecordBatchView& batch, const RecordSelection& selection,
                           bool expires) {
    std::optional<std::int64_t> new_horizon_ms;
    if (expires) {
      const std::int64_t room = std::numeric_limits<std::int64_t>::max() - input_.now_ms;
      if (!batch.has_delete_horizon()) {
        new_horizon_ms = input_.now_ms + std::min(input_.delete_retention_ms, room);
      }
      horizon_ms_ =
          std::max(horizon_ms_.value_or(0), new_horizon_ms.value_or(batch.base_timestamp()));
    }
    if (!new_horizon_ms && selection.count == batch.record_count()) return BatchFate{};
    auto rebuilt = rebuild_batch(batch, selection, new_horizon_ms);
    if (!rebuilt) return std::unexpected(std::move(rebuilt.error()));
    return BatchFate{BatchFate::Kind::rebuilt, *std::move(rebuilt)};
  }

  [[nodiscard]] bool stays(const KeyedRecord& record, const RecordBatchView& batch) const {
    if (record.offset >= mapped_to_) return true;
    if (!record.key || map_.latest(*record.key) > record.offset) return false;
    return !record.tombstone || !horizon_passed(batch);
  }

  [[nodiscard]] bool horizon_passed(const RecordBatchView& batch) const {
    return batch.has_delete_horizon() && input_.now_ms >= batch.base_timestamp();
  }

  // Such a batch records the producer's sequence. If the producer has written no data in its
  // epoch, the markers record the epoch.
  [[nodiscard]] bool is_last_of_producer(const RecordBatchView& batch) const {
    const auto producer = std::ranges::lower_bound(input_.producers, batch.producer_id(), {},
                                                   &ProducerEntry::producer_id);
    if (producer == input_.producers.end() || producer->producer_id != batch.producer_id())
      return false;
    if (producer->count == 0)
      return batch.is_control() && batch.producer_epoch() == producer->epoch;
    return producer->batches[producer->count - 1].first_offset == batch.base_offset();
  }

  PartitionLog& log_;
  const PassInput& input_;
  KeyHasher hasher_;
  KeyMap map_;
  std::int64_t mapped_to_;  // records from here on are left alone
  bool interrupted_ = false;
  // The producers whose current transaction has a batch that stays.
  std::unordered_set<std::int64_t> with_retained_batches_;
  std::int64_t written_bytes_ = 0;     // since `proceed` was last called
  std::int64_t removing_records_ = 0;  // in the replacement that is being written
  std::int64_t removed_records_ = 0;
  std::optional<std::int64_t> horizon_ms_;
};

}  // namespace

Stored<PassResult> run_pass(PartitionLog& log, const PassInput& input) {
  return CompactionPass(log, input).run();
}

}  // namespace muster::embedded
