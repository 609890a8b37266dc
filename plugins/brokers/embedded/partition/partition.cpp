// See partition.hpp.
#include "partition.hpp"

#include <algorithm>
#include <cassert>
#include <optional>
#include <utility>

namespace muster::embedded {
namespace {

using protocol::Error;

constexpr std::int64_t expiry_interval_ms = 600'000;

ProducedBatch to_produced(const protocol::RecordBatchView& batch, std::int64_t first_offset) {
  return {batch.producer_id(),
          batch.producer_epoch(),
          {batch.base_sequence(), batch.last_sequence(), first_offset, batch.max_timestamp()},
          batch.is_transactional()};
}

CheckedBatch control_batch(const Marker& marker, std::int64_t timestamp) {
  const auto bytes = std::make_shared<protocol::Buffer>();
  protocol::append_marker(
      *bytes, {marker.commit ? protocol::ControlType::commit : protocol::ControlType::abort,
               marker.producer_id, marker.producer_epoch, marker.coordinator_epoch, timestamp});
  return {std::shared_ptr<std::uint8_t[]>(bytes, bytes->data()), bytes->size()};
}

class CopiedProducers final : public KnownProducers {
 public:
  explicit CopiedProducers(std::vector<ProducerEntry> entries) : entries_(std::move(entries)) {}
  std::vector<ProducerEntry> entries() const override { return entries_; }

 private:
  std::vector<ProducerEntry> entries_;
};

}  // namespace

Partition::Partition(OpenedLog opened, std::int64_t producer_expiration_ms)
    : log_(std::move(opened.log)),
      producer_expiration_ms_(producer_expiration_ms),
      leader_epoch_(opened.leader_epoch),
      producers_(opened.producers) {
  const std::int64_t end = log_->offsets().end;
  confirmed_ = appended_ = {end, producers_.oldest_transaction().value_or(end)};
}

Error Partition::leader_epoch_fault(std::int32_t current_leader_epoch) const {
  if (current_leader_epoch == -1 || current_leader_epoch == leader_epoch_) return Error::none;
  return current_leader_epoch < leader_epoch_ ? Error::fenced_leader_epoch
                                              : Error::unknown_leader_epoch;
}

Stored<std::int64_t> Partition::end_of_epoch(std::int32_t leader_epoch) const {
  const PartitionOffsets now = offsets();
  if (leader_epoch >= leader_epoch_) return now.end;
  // An epoch before the first one ended where that began.
  if (leader_epoch < 0) return now.start;
  const auto end = log_->end_of_epoch(leader_epoch);
  return end ? std::min(*end, now.end) : end;
}

template <class Write>
Appended Partition::write_and_announce(const AppendTerms& terms, Write write) {
  std::unique_lock lock(append_mutex_);
  if (closed()) return {.error = Error::unknown_topic_or_partition};
  Appended outcome = write();
  if (unflushed_ >= terms.flush_messages && log_->is_durable()) {
    unflushed_ = 0;
    ++syncs_needed_;
  }
  // A repeat waits too, and so does a refusal: a marker that is refused as stale counts as written.
  outcome.awaits_sync = syncs_done_ < syncs_needed_;
  if (outcome.awaits_sync || !outcome.stored) return outcome;
  const Arrival arrival = confirm(appended_);
  lock.unlock();
  outcome.wakeups = arrivals_.announce(arrival);
  return outcome;
}

Arrival Partition::confirm(const Extent& extent) {
  const std::lock_guard lock(confirmed_mutex_);
  const Extent before = std::exchange(confirmed_, extent);
  assert(before.end <= extent.end && before.stable <= extent.stable);
  Arrival arrival{extent.bytes - before.bytes};
  if (extent.stable == before.stable) {
    arrival.stable = Arrival::Stable::none;
  } else if (before.stable < before.end || extent.stable < extent.end) {
    arrival.stable = Arrival::Stable::earlier;
  }
  return arrival;
}

Stored<Wakeups> Partition::sync() {
  std::unique_lock lock(append_mutex_);
  const std::uint64_t needed = syncs_needed_;
  if (needed == syncs_done_) return {};
  const Extent covered = appended_;
  lock.unlock();
  auto done = log_->sync();
  lock.lock();
  sync_failed_ = !done;
  if (!done) return std::unexpected(std::move(done.error()));
  syncs_done_ = needed;
  // What came meanwhile and needs no sync has only waited for its turn.
  const Arrival arrival = confirm(needed == syncs_needed_ ? appended_ : covered);
  lock.unlock();
  return arrivals_.announce(arrival);
}

Appended Partition::append(const CheckedBatch& batch, const AppendTerms& terms) {
  return write_and_announce(terms, [&] { return append_locked(batch, terms); });
}

Appended Partition::append_marker(const Marker& marker, const AppendTerms& terms) {
  const CheckedBatch batch = control_batch(marker, terms.now.wall_ms());
  return write_and_announce(terms, [&] { return append_marker_locked(marker, batch, terms); });
}

std::uint64_t Partition::start_verification(const CheckedBatch& batch, bool bumps_epoch,
                                            const BrokerTime& now) {
  const std::lock_guard lock(append_mutex_);
  expire_producers(now);
  return producers_.start_verification(to_produced(batch.view(), -1), bumps_epoch, now.wall_ms());
}

Appended Partition::append_locked(const CheckedBatch& batch, const AppendTerms& terms) {
  const LogOffsets offsets = log_->offsets();
  const auto view = batch.view();
  if (!view.has_producer_id()) return store(batch, {}, offsets, terms);

  expire_producers(terms.now);
  ProducedBatch produced = to_produced(view, offsets.end);
  produced.guard = terms.guard;
  const auto verdict = producers_.judge(produced);
  if (!verdict) return {.error = verdict.error(), .log_start_offset = offsets.start};
  if (const auto* repeat = std::get_if<ProducerEntry::Batch>(&*verdict)) {
    return {.base_offset = repeat->first_offset,
            .append_time_ms = repeat->timestamp,
            .log_start_offset = offsets.start};
  }
  const ProducerEntry producer = producers_.after(produced, terms.now.wall_ms());
  LogAppend append;
  append.producer = &producer;
  if (produced.transactional) append.kind = BatchKind::transactional;
  Appended outcome = store(batch, std::move(append), offsets, terms);
  if (!outcome.stored) producers_.expect_retry(produced, terms.now.wall_ms());
  return outcome;
}

Appended Partition::append_marker_locked(const Marker& marker, const CheckedBatch& batch,
                                         const AppendTerms& terms) {
  expire_producers(terms.now);
  const auto producer = producers_.after_marker(marker, terms.now.wall_ms());
  if (!producer) return {.error = producer.error()};
  const LogOffsets offsets = log_->offsets();
  LogAppend append;
  append.producer = &*producer;
  append.kind = marker.commit ? BatchKind::commit : BatchKind::abort;
  const std::int64_t start = producers_.transaction_start(marker.producer_id);
  if (!marker.commit && start >= 0) {
    append.aborted = AbortedRange{marker.producer_id, start, offsets.end,
                                  producers_.oldest_transaction(start).value_or(offsets.end + 1)};
  }
  return store(batch, std::move(append), offsets, terms);
}

Appended Partition::store(const CheckedBatch& batch, LogAppend append, const LogOffsets& offsets,
                          const AppendTerms& terms) {
  // Each retry of a producer without an id would add another copy.
  if (sync_failed_) return {.error = Error::kafka_storage_error};
  const auto view = batch.view();
  protocol::stamp({batch.bytes.get(), batch.size}, offsets.end, leader_epoch_);
  const ProducerEntry* const producer = append.producer;
  const std::int64_t unflushed = unflushed_ + view.record_count();
  append.batch = {batch.bytes, view.bytes()};
  append.range = {offsets.end, offsets.end + view.last_offset_delta(), view.max_timestamp()};
  const std::int64_t end = append.range.last_offset + 1;
  append.sync = unflushed >= terms.flush_messages;
  append.leader_epoch = leader_epoch_;
  append.written_ms = terms.now.wall_ms();
  append.known = &producers_;
  append.segment_bytes = terms.segment_bytes;
  if (auto done = log_->append(std::move(append)); !done) {
    return {.error = Error::kafka_storage_error, .fault = std::move(done.error().what)};
  }
  unflushed_ = unflushed;
  if (producer != nullptr) producers_.put(*producer);
  appended_ = {end, producers_.oldest_transaction().value_or(end),
               appended_.bytes + static_cast<std::int64_t>(batch.size)};
  return {.base_offset = offsets.end,
          .append_time_ms = batch.append_time_ms,
          .log_start_offset = offsets.start,
          .stored = true};
}

PartitionOffsets Partition::offsets() const {
  // The start first, because it never passes the confirmed end.
  const std::int64_t start = log_->offsets().start;
  const std::lock_guard lock(confirmed_mutex_);
  return {start, confirmed_.end, std::max(confirmed_.stable, start)};
}

std::vector<ProducerStates::Summary> Partition::producers(const BrokerTime& now) {
  const std::lock_guard lock(append_mutex_);
  producers_.expire(now, producer_expiration_ms_);
  return producers_.summaries();
}

std::vector<ProducerEntry> Partition::producer_entries(const BrokerTime& now) {
  const std::lock_guard lock(append_mutex_);
  expire_producers(now);
  return producers_.entries();
}

Stored<void> Partition::close_segment() {
  const std::lock_guard lock(append_mutex_);
  if (closed()) return {};
  return log_->close_segment(&producers_);
}

void Partition::expire_producers(const BrokerTime& now) {
  if (now.age_ms(expiry_checked_ms_).value_or(expiry_interval_ms) < expiry_interval_ms) return;
  expiry_checked_ms_ = now.wall_ms();
  producers_.expire(now, producer_expiration_ms_);
}

Trimmed Partition::trim(std::int64_t offset, bool sync) {
  const std::lock_guard trimming(trim_mutex_);
  std::unique_lock lock(append_mutex_);
  if (closed()) return {.error = Error::unknown_topic_or_partition};
  const LogOffsets offsets = log_->offsets();
  if (offset > confirmed_.end) return {.error = Error::offset_out_of_range};
  // Only a log that becomes empty needs them. Appends go on while the trim waits for the disk.
  const CopiedProducers known(offset == offsets.end ? producers_.entries()
                                                    : std::vector<ProducerEntry>());
  lock.unlock();
  if (auto done = log_->trim(offset, &known, sync); !done) {
    return {.error = Error::kafka_storage_error, .fault = std::move(done.error().what)};
  }
  return {.start = std::max(offset, offsets.start)};
}

void Partition::close() {
  const std::lock_guard trimming(trim_mutex_);
  const std::lock_guard lock(append_mutex_);
  closed_.store(true, std::memory_order_release);
}

void Partition::reopen() { closed_.store(false, std::memory_order_release); }

}  // namespace muster::embedded
