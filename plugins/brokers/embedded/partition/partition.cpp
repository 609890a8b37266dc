// See partition.hpp.
#include "partition.hpp"

#include <algorithm>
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

}  // namespace

template <class Write>
Appended Partition::write_and_announce(std::size_t size, Write write) {
  Appended outcome;
  Arrival arrival{static_cast<std::int64_t>(size)};
  {
    const std::lock_guard lock(append_mutex_);
    if (closed()) return {.error = Error::unknown_topic_or_partition};
    const std::int64_t before = oldest_transaction_;
    outcome = write();
    if (oldest_transaction_ > before) {
      arrival.stable = Arrival::Stable::earlier;
    } else if (oldest_transaction_ != no_transaction) {
      arrival.stable = Arrival::Stable::none;
    }
  }
  if (outcome.stored) outcome.wakeups = arrivals_.announce(arrival);
  return outcome;
}

Appended Partition::append(const CheckedBatch& batch, const AppendTerms& terms) {
  return write_and_announce(batch.size, [&] { return append_locked(batch, terms); });
}

Appended Partition::append_marker(const Marker& marker, const AppendTerms& terms) {
  const CheckedBatch batch = control_batch(marker, terms.now.wall_ms());
  return write_and_announce(batch.size, [&] { return append_marker_locked(marker, batch, terms); });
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
  if (produced.transactional) {
    append.kind = BatchKind::transactional;
    if (oldest_transaction_ == no_transaction) oldest_transaction_ = offsets.end;
  }
  Appended outcome = store(batch, std::move(append), offsets, terms);
  if (!outcome.stored) {
    producers_.expect_retry(produced, terms.now.wall_ms());
    publish_oldest_transaction();
  }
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
  Appended outcome = store(batch, std::move(append), offsets, terms);
  publish_oldest_transaction();
  return outcome;
}

Appended Partition::store(const CheckedBatch& batch, LogAppend append, const LogOffsets& offsets,
                          const AppendTerms& terms) {
  const auto view = batch.view();
  protocol::stamp({batch.bytes.get(), batch.size}, offsets.end, leader_epoch);
  const ProducerEntry* const producer = append.producer;
  const std::int64_t unflushed = unflushed_ + view.record_count();
  const bool sync = unflushed >= terms.flush_messages;
  append.batch = {batch.bytes, view.bytes()};
  append.range = {offsets.end, offsets.end + view.last_offset_delta(), view.max_timestamp()};
  append.sync = sync;
  append.written_ms = terms.now.wall_ms();
  append.known = &producers_;
  append.segment_bytes = terms.segment_bytes;
  if (auto done = log_->append(std::move(append)); !done) {
    return {.error = Error::kafka_storage_error, .fault = std::move(done.error().what)};
  }
  unflushed_ = sync ? 0 : unflushed;
  if (producer != nullptr) producers_.put(*producer);
  return {.base_offset = offsets.end,
          .append_time_ms = batch.append_time_ms,
          .log_start_offset = offsets.start,
          .stored = true};
}

PartitionOffsets Partition::offsets() const {
  // In this order: see oldest_transaction_.
  const LogOffsets log = log_->offsets();
  return {log.start, log.end, std::clamp(oldest_transaction_.load(), log.start, log.end)};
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

Trimmed Partition::trim(std::int64_t offset) {
  const std::lock_guard lock(append_mutex_);
  if (closed()) return {.error = Error::unknown_topic_or_partition};
  const LogOffsets offsets = log_->offsets();
  if (offset > offsets.end) return {.error = Error::offset_out_of_range};
  if (auto done = log_->trim(offset, &producers_); !done) {
    return {.error = Error::kafka_storage_error, .fault = std::move(done.error().what)};
  }
  return {.start = std::max(offset, offsets.start)};
}

void Partition::close() {
  const std::lock_guard lock(append_mutex_);
  closed_.store(true, std::memory_order_release);
}

void Partition::reopen() { closed_.store(false, std::memory_order_release); }

}  // namespace muster::embedded
