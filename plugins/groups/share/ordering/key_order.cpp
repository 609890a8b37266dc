#include "ordering/key_order.hpp"

#include <common/note_codec.hpp>
#include <muster/protocol/record_batch.hpp>

#include <algorithm>
#include <cassert>
#include <iterator>

namespace muster::share {

KeyOrder::Queue KeyOrder::longest_queue() const {
  if (by_length_.empty()) return {};
  const auto& queue = queues_.at(by_length_.rbegin()->second);
  return {std::ssize(queue), queue.begin()->first};
}

void KeyOrder::grow(std::int64_t bytes) {
  budget_.resize(memory_, memory_ + bytes);
  memory_ += bytes;
}

void KeyOrder::add_batches(const std::vector<protocol::Bytes>& batches, ReadPosition next) {
  assert(next.offset >= position_.offset);
  for (const protocol::Bytes batch : batches) {
    batches_.emplace_back(batch.begin(), batch.end());
    batch_bytes_ += std::ssize(batch);
    grow(std::ssize(batch));
  }
  position_ = std::move(next);
  advance_split(split_to_);
}

void KeyOrder::drop_first_batch() {
  batch_bytes_ -= std::ssize(batches_.front());
  grow(-std::ssize(batches_.front()));
  batches_.pop_front();
}

void KeyOrder::advance_split(std::int64_t to) {
  while (!batches_.empty() &&
         protocol::RecordBatchView::first(batches_.front())->last_offset() < to) {
    drop_first_batch();
  }
  if (batches_.empty()) to = position_.offset;
  if (std::exchange(split_to_, to) < to) split_problem_.clear();
}

void KeyOrder::add_records(SplitRecords split, std::int64_t retry_at_ms) {
  assert(split.first_offset == split_to_ && split.next_offset <= position_.offset);
  split_run = 0;
  for (KeyedRecord& record : split.records) {
    grow(record.memory());
    const std::int64_t offset = record.offset;
    records_.emplace_hint(records_.end(), offset, std::move(record));
  }
  advance_split(split.next_offset);
  if (split.problem.empty()) return;
  split_problem_ = std::move(split.problem);
  while (!batches_.empty()) drop_first_batch();
  position_ = {split_to_, retry_at_ms};
}

void KeyOrder::admit(std::int64_t up_to, const SharePartition& partition) {
  assert(up_to <= split_to_);
  for (auto at = records_.lower_bound(admitted_to_); at != records_.end() && at->first < up_to;) {
    at = set_state(at, partition.delivery_at(at->first).state);
  }
  admitted_to_ = up_to;
  ever_admitted_to_ = std::max(ever_admitted_to_, up_to);
}

void KeyOrder::follow(const PartitionChanges& changes) {
  for (const RunChange& run : changes.runs) {
    const std::int64_t end = std::min(run.last_offset + 1, ever_admitted_to_);
    std::int64_t unknown = end - run.first_offset;
    for (auto at = records_.lower_bound(run.first_offset); at != records_.end() && at->first < end;
         --unknown) {
      at = set_state(at, run.delivery_state);
    }
    // A lock from before the order began can cover a marker or a compacted record. Admitting its
    // offset again archives it.
    if (unknown > 0 && run.delivery_state == DeliveryState::available) {
      admitted_to_ = std::min(admitted_to_, run.first_offset);
    }
  }
}

// Returns the next record.
KeyOrder::Record KeyOrder::set_state(Record record, DeliveryState state) {
  const std::int64_t offset = record->first;
  const std::uint64_t key = record->second.key;
  const bool is_available = state == DeliveryState::available;
  const bool is_settled = !is_available && state != DeliveryState::acquired;
  deliverable_.erase(offset);
  if (key != null_key) {
    auto& queue = queues_[key];
    by_length_.erase({queue.size(), key});
    queued_ -= std::ssize(queue);
    queue[offset] = is_available;
    if (is_settled) queue.erase(offset);
    queued_ += std::ssize(queue);
    if (queue.empty()) {
      queues_.erase(key);
    } else {
      by_length_.emplace(queue.size(), key);
      if (queue.begin()->second) deliverable_.insert(queue.begin()->first);
    }
  } else if (is_available) {
    deliverable_.insert(offset);
  }
  if (!is_settled) return std::next(record);
  grow(-record->second.memory());
  return records_.erase(record);
}

void KeyOrder::write(protocol::Writer& out) const {
  const auto write_all = [&](const auto&... parts) {
    (groups::note_codec::write(out, parts), ...);
  };
  write_all(is_read_committed, split_run, position_, split_to_, admitted_to_, split_problem_,
            batches_, records_, deliverable_);
}

}  // namespace muster::share
