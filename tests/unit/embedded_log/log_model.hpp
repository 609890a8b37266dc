// What a log should hold after appends, trims and replacements, and a comparison with a real one.
#pragma once

#include <gtest/gtest.h>

#include <algorithm>
#include <map>

#include "log/batches.hpp"

namespace muster::embedded::test {

struct ModelBatch {
  protocol::Buffer bytes;
  std::int64_t written_ms = 0;

  protocol::RecordBatchView view() const { return *protocol::RecordBatchView::first(bytes); }
};

struct LogModel final : KnownProducers {
  LogOffsets offsets;
  std::map<std::int64_t, ModelBatch> batches;  // by last offset
  std::vector<AbortedRange> aborted;
  std::map<std::int64_t, ProducerEntry> producers;
  std::int64_t cleaned_to = 0;

  std::vector<ProducerEntry> entries() const override {
    std::vector<ProducerEntry> all;
    all.reserve(producers.size());
    for (const auto& [id, producer] : producers) all.push_back(producer);
    return all;
  }

  std::int64_t stable_offset() const {
    std::int64_t stable = offsets.end;
    for (const auto& [id, producer] : producers) {
      if (producer.transaction_start >= 0) stable = std::min(stable, producer.transaction_start);
    }
    return stable;
  }

  // Appends two records or a marker to both logs. Producer -1 is none.
  Stored<void> append(PartitionLog& log, BatchKind kind, std::int64_t id, std::int64_t timestamp,
                      std::int64_t segment_bytes = largest_segment_bytes) {
    const std::int64_t at = offsets.end;
    LogModel next = *this;
    ProducerEntry producer = producers.contains(id) ? producers.at(id) : ProducerEntry{id, 0};
    const std::int64_t first = producer.transaction_start;
    const auto bytes = std::make_shared<protocol::Buffer>();
    if (is_marker(kind)) {
      const auto type =
          kind == BatchKind::abort ? protocol::ControlType::abort : protocol::ControlType::commit;
      const auto epoch = static_cast<std::int16_t>(producer.epoch + at % 2);
      protocol::append_marker(*bytes, {type, id, epoch, 7, timestamp, at, 0});
      producer.add_marker(epoch, 7, timestamp);
    } else {
      const auto sequence = static_cast<std::int32_t>(at);
      protocol::BatchBuilder builder(
          {at, 0, id, producer.epoch, sequence, kind == BatchKind::transactional});
      for (int i = 0; i < 2; ++i) builder.add({.timestamp = timestamp, .value = value});
      builder.finish(*bytes);
      producer.add_batch(producer.epoch, {sequence, sequence + 1, at, timestamp},
                         kind == BatchKind::transactional);
    }
    producer.last_write_ms = at;
    if (id >= 0) next.producers[id] = producer;
    const std::int64_t last = is_marker(kind) ? at : at + 1;
    next.offsets.end = last + 1;
    next.batches[last] = {*bytes, at};
    LogAppend append{{bytes, *bytes}, {at, last, timestamp}, id >= 0 ? &producer : nullptr};
    append.written_ms = at;
    append.known = this;
    append.kind = kind;
    append.segment_bytes = segment_bytes;
    if (kind == BatchKind::abort && first >= 0)
      append.aborted = next.aborted.emplace_back(AbortedRange{id, first, at, next.stable_offset()});
    auto done = log.append(std::move(append));
    if (done) *this = std::move(next);
    return done;
  }

  void trim(std::int64_t offset) {
    offsets.start = std::max(offsets.start, offset);
    batches.erase(batches.begin(), batches.lower_bound(offset));
    std::erase_if(aborted, [&](const AbortedRange& range) { return range.last_offset < offset; });
  }

  bool has_records(const AbortedRange& range) const {
    return std::any_of(batches.lower_bound(range.first_offset),
                       batches.lower_bound(range.last_offset), [&](const auto& batch) {
                         const auto view = batch.second.view();
                         return view.producer_id() == range.producer_id && view.record_count() > 0;
                       });
  }

  // Large enough that a few batches are sent from the file.
  protocol::Buffer value = protocol::Buffer(2000, 'v');
};

inline protocol::Buffer read_from(const PartitionLog& log, std::int64_t offset,
                                  std::int64_t bound) {
  const auto read = copy_batches(log, offset, bound, 1 << 30);
  if (!read) throw std::runtime_error(read.error().what);
  return {read->bytes.begin(), read->bytes.end()};
}

inline protocol::Buffer read_as_consumer(const PartitionLog& log, std::int64_t offset,
                                         std::int64_t bound) {
  const auto read = copy_pieces(log.read({offset, bound, 1 << 30, true, true}).value()).value();
  return {read.bytes.begin(), read.bytes.end()};
}

inline int empty_batches_in(const protocol::Buffer& bytes) {
  int count = 0;
  for (const auto& batch : protocol::Batches(bytes)) count += batch.record_count() == 0 ? 1 : 0;
  return count;
}

inline std::int64_t last_offset_of(const Stored<std::optional<StoredBatch>>& found) {
  if (!found) throw std::runtime_error(found.error().what);
  return *found ? protocol::RecordBatchView::first((*found)->bytes)->last_offset() : -1;
}

// Compares what both say about the offsets from `from`, and about those below `to`.
inline void expect_same(const PartitionLog& log, const LogModel& model, std::int64_t from,
                        std::int64_t to, std::int64_t timestamp) {
  ASSERT_EQ(log.offsets(), model.offsets);
  protocol::Buffer below, for_consumer;
  std::vector<std::int64_t> lasts;
  std::int64_t bytes = 0, reaching = -1, newest = -1, greatest = -1;
  for (const auto& [last, batch] : model.batches) {
    bytes += std::ssize(batch.bytes);
    if (last < from) continue;
    if (last < to) below.insert(below.end(), batch.bytes.begin(), batch.bytes.end());
    if (last + 1 == to || (last < to && batch.view().record_count() > 0))
      for_consumer.insert(for_consumer.end(), batch.bytes.begin(), batch.bytes.end());
    lasts.push_back(last);
    if (batch.view().record_count() == 0) continue;
    const std::int64_t own = batch.view().max_timestamp();
    if (reaching < 0 && own >= timestamp) reaching = last;
    if (own > greatest) newest = last;
    greatest = std::max(greatest, own);
  }
  EXPECT_EQ(log.bytes(), bytes);
  EXPECT_TRUE(read_from(log, from, to) == below) << from << " to " << to;
  EXPECT_TRUE(read_as_consumer(log, from, to) == for_consumer) << from << " to " << to;
  EXPECT_EQ(last_offset_of(log.first_reaching(timestamp, from)), reaching);
  EXPECT_EQ(last_offset_of(log.newest_by_timestamp(from)), newest);
  const auto index = log.index(from, lasts.size() + 1).value();
  ASSERT_EQ(index.size(), lasts.size());
  for (std::size_t i = 0; i < lasts.size(); ++i) {
    const ModelBatch& batch = model.batches.at(lasts[i]);
    const IndexEntry entry = describe_batch(batch.view());
    EXPECT_EQ(index[i], (IndexedBatch{entry.range, entry.size, batch.written_ms, entry.kind}));
  }
  // A range must be there while it has records, and must not outlive its marker.
  auto found = log.aborted(from, to).value();
  for (const AbortedRange& range : model.aborted) {
    if (range.last_offset < from || range.first_offset >= to) continue;
    EXPECT_TRUE(std::erase(found, range) == 1 || !model.has_records(range)) << range.last_offset;
  }
  EXPECT_TRUE(found.empty());
}

inline void expect_same(const PartitionLog& log, const LogModel& model) {
  expect_same(log, model, model.offsets.start, model.offsets.end, 0);
}

}  // namespace muster::embedded::test
