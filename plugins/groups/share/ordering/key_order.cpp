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

std::optional<std::int64_t> KeyOrder::excess_from() const {
  if (split_run != 0 || !cache_.must_shrink()) return std::nullopt;
  if (batches_.size() > 1) return protocol::RecordBatchView::first(batches_.front())->next_offset();
  std::int64_t left = cache_.part() + least_split_memory;
  if (memory() - batch_bytes_ <= left) return std::nullopt;
  for (auto at = records_.lower_bound(start_); at != records_.end() && at->first < split_to_;
       ++at) {
    if (left <= 0) return at->first;
    left -= at->second.memory();
  }
  return std::nullopt;
}

bool KeyOrder::is_held(std::int64_t offset) const {
  return partition_.delivery_at(offset).member != Delivery::nobody;
}

void KeyOrder::count_batch(std::int64_t bytes) {
  batch_bytes_ += bytes;
  cache_.grow(bytes);
}

void KeyOrder::add_batches(const std::vector<protocol::Bytes>& batches, ReadPosition next) {
  assert(next.offset >= position_.offset);
  for (const protocol::Bytes batch : batches) {
    batches_.emplace_back(batch.begin(), batch.end());
    count_batch(std::ssize(batch));
  }
  position_ = std::move(next);
  advance_split(split_to_);
}

// The first batch stays if `from` lies after it.
void KeyOrder::read_again(ReadPosition from) {
  while (batches_.size() > (from.offset > split_to_ ? 1U : 0U)) {
    count_batch(-std::ssize(batches_.back()));
    batches_.pop_back();
  }
  split_to_ = std::min(split_to_, from.offset);
  admitted_to_ = std::min(admitted_to_, from.offset);
  position_ = std::move(from);
}

void KeyOrder::advance_split(std::int64_t to) {
  while (!batches_.empty() &&
         protocol::RecordBatchView::first(batches_.front())->last_offset() < to) {
    count_batch(-std::ssize(batches_.front()));
    batches_.pop_front();
  }
  if (batches_.empty()) to = position_.offset;
  if (std::exchange(split_to_, to) < to) split_problem_.clear();
}

void KeyOrder::add_records(SplitRecords split, std::int64_t retry_at_ms) {
  assert(split.first_offset == split_to_ && split.next_offset <= position_.offset);
  split_run = 0;
  for (KeyedRecord& record : split.records) {
    const std::int64_t offset = record.offset;
    const bool is_read_again = offset < ever_admitted_to_;
    if (is_read_again && records_.contains(offset)) continue;
    cache_.grow(record.memory());
    const auto at = records_.emplace_hint(records_.end(), offset, std::move(record));
    if (is_read_again) set_state(at, partition_.delivery_at(offset).state);
  }
  advance_split(split.next_offset);
  if (split.problem.empty()) return;
  split_problem_ = std::move(split.problem);
  read_again({split_to_, retry_at_ms});
}

void KeyOrder::admit(std::int64_t up_to) {
  assert(up_to <= split_to_);
  for (auto at = records_.lower_bound(ever_admitted_to_);
       at != records_.end() && at->first < up_to;) {
    at = set_state(at, partition_.delivery_at(at->first).state);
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
  start_at(partition_.start_offset());
}

void KeyOrder::start_at(std::int64_t offset) {
  start_ = std::max(start_, offset);
  for (auto at = records_.begin(); at != records_.end() && at->first < start_;) {
    if (is_held(at->first)) {
      ++at;
      continue;
    }
    // Admitting its offset again archives it.
    admitted_to_ = std::min(admitted_to_, at->first);
    at = set_state(at, DeliveryState::archived);
  }
  if (start_ <= split_to_) return;
  if (start_ > position_.offset) position_ = {start_};
  split_run = 0;
  advance_split(start_);
}

void KeyOrder::trim(std::int64_t offset) {
  // The log may lose a record that a member works on, and its key must stay blocked even then.
  const auto blocks_key = [&](const KeyedRecord& record) {
    const auto queue = queues_.find(record.key);
    return queue != queues_.end() && queue->second.begin()->first == record.offset &&
           is_held(record.offset);
  };
  for (auto at = records_.end(); at != records_.begin() && (--at)->first >= offset;) {
    if (!blocks_key(at->second)) at = set_state(at, DeliveryState::archived);
  }
  read_again({offset, position_.not_before_ms});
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
  cache_.grow(-record->second.memory());
  return records_.erase(record);
}

void KeyOrder::write(protocol::Writer& out) const {
  const auto write_all = [&](const auto&... parts) {
    (groups::note_codec::write(out, parts), ...);
  };
  write_all(is_read_committed, split_run, log_checked_ms, start_, position_, split_to_,
            admitted_to_, split_problem_, batches_, records_, deliverable_);
}

}  // namespace muster::share
