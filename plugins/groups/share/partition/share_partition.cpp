// What a share partition is: how it begins, what it tells, how it changes.
#include "partition/share_partition.hpp"

#include <algorithm>
#include <limits>

namespace muster::share {
void Acquisition::clear() {
  changes.clear();
  records.clear();
  record_count = 0;
}

void Outcome::clear() {
  changes.clear();
  write.batches.clear();
  write.start_offset = 0;
  write.delivery_complete_count = 0;
  dead_letters.clear();
  given_up.clear();
  acknowledged = {};
  frees = false;
}

std::optional<SharePartition> SharePartition::load(std::int64_t start_offset,
                                                   std::span<const StateBatch> batches) {
  if (start_offset < 0) return std::nullopt;
  SharePartition partition(start_offset);
  std::int64_t records = 0;
  std::int64_t next = start_offset;
  for (const StateBatch& batch : batches) {
    if (batch.first_offset < next || batch.last_offset < batch.first_offset) return std::nullopt;
    if (batch.last_offset == std::numeric_limits<std::int64_t>::max()) return std::nullopt;
    if (batch.delivery_state < DeliveryState::available ||
        batch.delivery_state > DeliveryState::archived) {
      return std::nullopt;
    }
    records += batch.last_offset - batch.first_offset + 1;
    if (records > std::numeric_limits<std::int32_t>::max()) return std::nullopt;
    if (batch.first_offset > next) {
      partition.batches_.emplace_back(next, batch.first_offset - 1, Delivery{}, true);
    }
    Delivery delivery;
    delivery.count = std::max<std::int16_t>(batch.delivery_count, 0);
    // Nobody holds anything yet.
    delivery.state = batch.delivery_state == DeliveryState::acquired ? DeliveryState::available
                                                                     : batch.delivery_state;
    partition.batches_.emplace_back(batch.first_offset, batch.last_offset, delivery, false);
    next = batch.last_offset + 1;
  }
  for (const InFlightBatch& batch : partition.batches_) partition.count(batch.run(0), 1);
  partition.move_start();
  return partition;
}

std::int64_t SharePartition::next_fetch_offset() const {
  if (batches_.empty()) return end_offset_;
  if (available_ == 0) return end_offset_ + 1;
  const std::int64_t from = std::max(available_from_, start_offset_);
  for (auto batch = find(from); batch != batches_.end(); ++batch) {
    for (std::size_t at = batch->run_at(from); at < batch->run_count(); ++at) {
      const Run run = batch->run(at);
      if (run.delivery.state != DeliveryState::available) continue;
      return std::max(run.first_offset, from);
    }
  }
  return end_offset_ + 1;
}

std::int64_t SharePartition::in_flight_records() const {
  return batches_.empty() ? 0 : end_offset_ - start_offset_ + 1;
}

Delivery SharePartition::delivery_at(std::int64_t offset) const {
  const auto batch = find(offset);
  if (batch == batches_.end() || batch->first_offset() > offset)
    return {.state = DeliveryState::archived};
  return batch->run(batch->run_at(offset)).delivery;
}

std::int32_t SharePartition::delivery_complete_count() const {
  return static_cast<std::int32_t>(
      std::min<std::int64_t>(complete_, std::numeric_limits<std::int32_t>::max()));
}

bool SharePartition::can_acquire(std::int32_t max_record_locks) const {
  return available_ > 0 || in_flight_records() < max_record_locks;
}

std::int64_t SharePartition::held_by(std::string_view member) const {
  std::int64_t held = 0;
  for (const Member& one : members_) held += one.id == member ? one.held : 0;
  return held;
}

std::optional<std::int64_t> SharePartition::next_lock_expiry_ms() const {
  return next_lock_ms_ == no_lock ? std::nullopt : std::optional(next_lock_ms_);
}

std::int32_t SharePartition::find_member(std::string_view member, std::int32_t node) const {
  const auto at = std::ranges::find_if(members_, [&](const Member& one) {
    return one.held > 0 && one.node == node && one.id == member;
  });
  return at == members_.end() ? Delivery::nobody : static_cast<std::int32_t>(at - members_.begin());
}

std::int32_t SharePartition::place_of(std::string_view member, std::int32_t node) {
  const std::int32_t known = find_member(member, node);
  if (known != Delivery::nobody) return known;
  auto free = std::ranges::find_if(members_, [](const Member& one) { return one.held == 0; });
  if (free == members_.end()) free = members_.insert(free, Member{});
  free->id = member;
  free->node = node;
  return static_cast<std::int32_t>(free - members_.begin());
}

bool SharePartition::apply(const PartitionChanges& changes) {
  std::int32_t member = Delivery::nobody;
  for (const RunChange& change : changes.runs) {
    if (change.last_offset < change.first_offset) return false;
    Delivery delivery;
    delivery.state = change.delivery_state;
    delivery.count = change.delivery_count;
    const bool is_lock = change.delivery_state == DeliveryState::acquired;
    if (is_lock && change.kind != RunChange::Kind::delay) {
      if (changes.member.empty()) return false;
      // Again each time: its place is free while it holds nothing.
      if (member == Delivery::nobody || members_[static_cast<std::size_t>(member)].held == 0) {
        member = place_of(changes.member, changes.node);
      }
      delivery.member = member;
      members_[static_cast<std::size_t>(member)].newest_lock_ms = change.locked_until_ms;
    }
    if (is_lock) {
      delivery.locked_until_ms = change.locked_until_ms;
      next_lock_ms_ = std::min(next_lock_ms_, change.locked_until_ms);
    }
    if (change.kind == RunChange::Kind::take) remember_holder(change.first_offset);
    const bool adds = change.kind == RunChange::Kind::add || change.kind == RunChange::Kind::gap;
    const bool fits = adds ? add(change, delivery) : set(change, delivery);
    if (!fits) return false;
  }
  if (changes.log_start) cut_below(*changes.log_start);
  move_start();
  if (changes.locks_checked) find_next_lock();
  if (acquired_ + delayed_ == 0) next_lock_ms_ = no_lock;
  return true;
}

bool SharePartition::add(const RunChange& change, const Delivery& delivery) {
  const auto [first, last] = std::pair(change.first_offset, change.last_offset);
  if (first < start_offset_) return false;
  auto at = find_batch(batches_, first);
  if (at != batches_.end() && at->first_offset() <= last) {
    if (!at->is_gap() || first < at->first_offset() || last > at->last_offset()) return false;
    count({first, last, at->run(0).delivery}, -1);
    const auto [gap_first, gap_last] = std::pair(at->first_offset(), at->last_offset());
    *at = InFlightBatch(first, last, delivery, false);
    if (last < gap_last) at = batches_.emplace(at + 1, last + 1, gap_last, Delivery{}, true) - 1;
    if (gap_first < first) batches_.emplace(at, gap_first, first - 1, Delivery{}, true);
  } else {
    batches_.emplace(at, first, last, delivery, change.kind == RunChange::Kind::gap);
  }
  count({first, last, delivery}, 1);
  return true;
}

bool SharePartition::set(const RunChange& change, const Delivery& delivery) {
  const auto [first, last] = std::pair(change.first_offset, change.last_offset);
  const auto batch = find_batch(batches_, first);
  if (first < start_offset_ || batch == batches_.end() || batch->is_gap()) return false;
  if (first < batch->first_offset() || last > batch->last_offset()) return false;
  for_each_run(*batch, first, last, [&](const Run& run) { count(run, -1); });
  batch->set(first, last, delivery);
  count({first, last, delivery}, 1);
  return true;
}

void SharePartition::count(const Run& run, std::int64_t sign) {
  const std::int64_t size = run.size();
  switch (run.delivery.state) {
    case DeliveryState::available:
      available_ += sign * size;
      if (sign > 0) {
        available_from_ = std::min(available_from_, run.first_offset);
      } else if (run.first_offset <= available_from_ && available_from_ <= run.last_offset) {
        available_from_ = run.last_offset + 1;
      }
      break;
    case DeliveryState::acquired:
      if (run.delivery.is_delayed()) {
        delayed_ += sign * size;
        break;
      }
      acquired_ += sign * size;
      members_[static_cast<std::size_t>(run.delivery.member)].held += sign * size;
      break;
    case DeliveryState::acknowledged:
    case DeliveryState::archived: complete_ += sign * size; break;
    case DeliveryState::archiving: break;
  }
}

// A batch that the start lies in stays whole, what is below settled: its size matters for how few
// of it are delivered when they fail again and again.
void SharePartition::cut_below(std::int64_t log_start) {
  if (log_start <= start_offset_) return;
  // Settled records below the old start are not counted any more, so only what was is taken back.
  const auto forget = [&](const InFlightBatch& batch, std::int64_t last) {
    const std::int64_t first = std::max(batch.first_offset(), start_offset_);
    for_each_run(batch, first, last, [&](const Run& run) { count(run, -1); });
  };
  while (!batches_.empty() && batches_.front().last_offset() < log_start) {
    forget(batches_.front(), batches_.front().last_offset());
    batches_.pop_front();
  }
  if (!batches_.empty() && batches_.front().first_offset() < log_start) {
    InFlightBatch& front = batches_.front();
    forget(front, log_start - 1);
    if (front.is_gap()) {
      front.begin_at(log_start);
    } else {
      front.set(front.first_offset(), log_start - 1, {.state = DeliveryState::archived});
    }
  }
  start_offset_ = log_start;
}

// What lies between two batches holds no record, so the start skips it.
void SharePartition::move_start() {
  while (!batches_.empty()) {
    const InFlightBatch& front = batches_.front();
    start_offset_ = std::max(start_offset_, front.first_offset());
    const Run run = front.run(front.run_at(start_offset_));
    if (!run.delivery.is_terminal()) break;
    complete_ -= run.last_offset - start_offset_ + 1;
    start_offset_ = run.last_offset + 1;
    if (run.last_offset == front.last_offset()) batches_.pop_front();
  }
  end_offset_ = batches_.empty() ? start_offset_ : batches_.back().last_offset();
  available_from_ = std::max(available_from_, start_offset_);
}

void SharePartition::find_next_lock() {
  next_lock_ms_ = no_lock;
  if (acquired_ + delayed_ == 0) return;
  for (const InFlightBatch& batch : batches_) {
    for_each_run(batch, [&](const Run& run) {
      if (run.delivery.state != DeliveryState::acquired) return;
      next_lock_ms_ = std::min(next_lock_ms_, run.delivery.locked_until_ms);
    });
  }
}

void SharePartition::write(protocol::Writer& out) const {
  out.write_int64(start_offset_);
  out.write_int64(end_offset_);
  out.write_int64(next_lock_ms_);
  out.write_count(batches_.size(), true);
  for (const InFlightBatch& batch : batches_) {
    out.write_int64(batch.first_offset());
    out.write_int64(batch.last_offset());
    out.write_bool(batch.is_gap());
    out.write_count(batch.run_count(), true);
    for_each_run(batch, [&](const Run& run) {
      out.write_int64(run.first_offset);
      out.write_int8(static_cast<std::int8_t>(run.delivery.state));
      out.write_int16(run.delivery.count);
      if (run.delivery.state != DeliveryState::acquired) return;
      out.write_int64(run.delivery.locked_until_ms);
      if (run.delivery.is_delayed()) return;
      const Member& holder = members_[static_cast<std::size_t>(run.delivery.member)];
      out.write_string(holder.id, true);
      out.write_int32(holder.node);
    });
  }
  for (const auto& [offset, member] : taken_) {
    out.write_int64(offset);
    out.write_string(member, true);
  }
}

}  // namespace muster::share
