// See producer_states.hpp.
#include "producer_states.hpp"

#include <algorithm>
#include <limits>

namespace muster::embedded {
namespace {

using protocol::Error;

bool follows(std::int32_t last, std::int32_t next) {
  if (last == std::numeric_limits<std::int32_t>::max()) return next == 0;
  return next == last + 1;
}

// The kept batch that `produced` repeats, or null.
const ProducerEntry::Batch* repeated_by(const ProducedBatch& produced, const ProducerEntry* known) {
  if (known == nullptr || known->epoch != produced.producer_epoch) return nullptr;
  for (std::size_t i = 0; i < known->count; ++i) {
    const ProducerEntry::Batch& kept = known->batches[i];
    if (kept.first_sequence == produced.batch.first_sequence &&
        kept.last_sequence == produced.batch.last_sequence) {
      return &kept;
    }
  }
  return nullptr;
}

bool is_next(const ProducedBatch& produced, const ProducerEntry& known) {
  const std::int32_t sequence = produced.batch.first_sequence;
  if (produced.producer_epoch > known.epoch || known.count == 0) return sequence == 0;
  return follows(known.batches[known.count - 1].last_sequence, sequence);
}

bool is_fenced(const ProducedBatch& produced, const ProducerEntry* known) {
  return known != nullptr && produced.producer_epoch < known->epoch;
}

bool continues_transaction(const ProducedBatch& produced, const ProducerEntry* known) {
  return known != nullptr && known->transaction_start >= 0 &&
         known->epoch == produced.producer_epoch;
}

}  // namespace

ProducerStates::ProducerStates(const std::vector<ProducerEntry>& entries) {
  for (const ProducerEntry& entry : entries) put(entry);
}

const ProducerEntry* ProducerStates::find(std::int64_t producer_id) const {
  const auto known = producers_.find(producer_id);
  return known == producers_.end() ? nullptr : &known->second;
}

ProducerStates::Verdict ProducerStates::judge(const ProducedBatch& produced) const {
  const ProducerEntry* const known = find(produced.producer_id);
  if (is_fenced(produced, known)) return std::unexpected(Error::invalid_producer_epoch);
  if (const auto* repeat = repeated_by(produced, known)) return *repeat;
  if (produced.transactional) {
    const Error error = judge_transaction(produced, known);
    if (error != Error::none) return std::unexpected(error);
  }
  if (known == nullptr ? !may_be_first(produced) : !is_next(produced, *known))
    return std::unexpected(Error::out_of_order_sequence_number);
  if (!produced.transactional && known != nullptr && known->transaction_start >= 0) {
    return std::unexpected(Error::invalid_txn_state);
  }
  return InOrder{};
}

bool ProducerStates::may_be_first(const ProducedBatch& produced) const {
  const std::int32_t sequence = produced.batch.first_sequence;
  // A partition that has never had a record cannot have forgotten the producer.
  if (produced.batch.first_offset == 0) return sequence == 0;
  // Otherwise its state may have expired, and any sequence may be the next one.
  const auto failed = failed_firsts_.find(produced.producer_id);
  return failed == failed_firsts_.end() || failed->second.epoch != produced.producer_epoch ||
         sequence <= failed->second.sequence;
}

void ProducerStates::expect_retry(const ProducedBatch& produced, std::int64_t now_ms) {
  if (find(produced.producer_id) != nullptr) return;
  failed_firsts_[produced.producer_id] = {produced.producer_epoch, produced.batch.first_sequence,
                                          now_ms};
}

Error ProducerStates::judge_transaction(const ProducedBatch& produced,
                                        const ProducerEntry* known) const {
  if (continues_transaction(produced, known)) return Error::none;
  const auto found = verifications_.find(produced.producer_id);
  if (found == verifications_.end() || found->second.guard != produced.guard) {
    return Error::invalid_txn_state;
  }
  const Verification& verification = found->second;
  const std::int32_t sequence = produced.batch.first_sequence;
  const bool overtakes =
      produced.producer_epoch == verification.epoch && sequence > verification.lowest_sequence;
  const bool starts_late = verification.bumps_epoch && known == nullptr && sequence != 0;
  return overtakes || starts_late ? Error::out_of_order_sequence_number : Error::none;
}

std::uint64_t ProducerStates::start_verification(const ProducedBatch& produced, bool bumps_epoch,
                                                 std::int64_t now_ms) {
  const ProducerEntry* const known = find(produced.producer_id);
  if (is_fenced(produced, known) || continues_transaction(produced, known) ||
      repeated_by(produced, known) != nullptr) {
    return 0;
  }
  Verification& verification = verifications_[produced.producer_id];
  const std::int32_t sequence = produced.batch.first_sequence;
  if (verification.guard == 0) verification.guard = ++last_guard_;
  if (produced.producer_epoch > verification.epoch) {
    verification.epoch = produced.producer_epoch;
    verification.lowest_sequence = sequence;
    verification.bumps_epoch = bumps_epoch;
  } else if (produced.producer_epoch == verification.epoch) {
    verification.lowest_sequence = std::min(verification.lowest_sequence, sequence);
  }
  verification.started_ms = now_ms;
  return verification.guard;
}

ProducerEntry ProducerStates::written_at(std::int64_t producer_id, std::int64_t now_ms) const {
  const ProducerEntry* const known = find(producer_id);
  ProducerEntry entry = known == nullptr ? ProducerEntry{} : *known;
  entry.producer_id = producer_id;
  entry.last_write_ms = now_ms;
  return entry;
}

ProducerEntry ProducerStates::after(const ProducedBatch& produced, std::int64_t now_ms) const {
  ProducerEntry entry = written_at(produced.producer_id, now_ms);
  entry.add_batch(produced.producer_epoch, produced.batch, produced.transactional);
  return entry;
}

std::expected<ProducerEntry, Error> ProducerStates::after_marker(const Marker& marker,
                                                                 std::int64_t now_ms) const {
  ProducerEntry entry = written_at(marker.producer_id, now_ms);
  // This repeats the marker of the previous transaction, and must not end the one that is open.
  // The highest epoch is exempt, because nothing can bump it.
  const bool stale = marker.bumps_epoch && marker.producer_epoch == entry.epoch &&
                     entry.transaction_start >= 0 &&
                     entry.epoch != std::numeric_limits<std::int16_t>::max();
  if (marker.producer_epoch < entry.epoch || stale) {
    return std::unexpected(Error::invalid_producer_epoch);
  }
  if (marker.coordinator_epoch < entry.coordinator_epoch) {
    return std::unexpected(Error::transaction_coordinator_fenced);
  }
  entry.add_marker(marker.producer_epoch, marker.coordinator_epoch, now_ms);
  return entry;
}

void ProducerStates::put(const ProducerEntry& entry) {
  ProducerEntry& kept = producers_[entry.producer_id];
  if (kept.transaction_start != entry.transaction_start) {
    transaction_starts_.erase(kept.transaction_start);
    if (entry.transaction_start >= 0) transaction_starts_.insert(entry.transaction_start);
  }
  kept = entry;
  failed_firsts_.erase(entry.producer_id);
  const auto found = verifications_.find(entry.producer_id);
  if (found == verifications_.end()) return;
  // In transaction version 2, a marker with the verified epoch ends the previous transaction.
  const bool precedes = found->second.bumps_epoch && found->second.epoch == entry.epoch &&
                        entry.marker_timestamp >= 0;
  if (!precedes) verifications_.erase(found);
}

std::int64_t ProducerStates::transaction_start(std::int64_t producer_id) const {
  const ProducerEntry* const known = find(producer_id);
  return known == nullptr ? -1 : known->transaction_start;
}

std::optional<std::int64_t> ProducerStates::oldest_transaction(std::int64_t except) const {
  for (const std::int64_t start : transaction_starts_) {
    if (start != except) return start;
  }
  return std::nullopt;
}

void ProducerStates::expire(const BrokerTime& now, std::int64_t idle_ms) {
  const auto idle_since = [&](std::int64_t& time_ms) {
    const auto age_ms = now.age_ms(time_ms);
    if (!age_ms) time_ms = now.wall_ms();
    return age_ms.value_or(0) >= idle_ms;
  };
  for (auto at = producers_.begin(); at != producers_.end();) {
    const bool idle = idle_since(at->second.last_write_ms) && at->second.transaction_start < 0;
    at = idle ? producers_.erase(at) : std::next(at);
  }
  // A verification or retry that is in flight must survive a short producer.id.expiration.ms.
  idle_ms = std::max<std::int64_t>(idle_ms, 600'000);
  for (auto at = verifications_.begin(); at != verifications_.end();) {
    at = idle_since(at->second.started_ms) ? verifications_.erase(at) : std::next(at);
  }
  for (auto at = failed_firsts_.begin(); at != failed_firsts_.end();) {
    at = idle_since(at->second.failed_ms) ? failed_firsts_.erase(at) : std::next(at);
  }
}

std::vector<ProducerEntry> ProducerStates::entries() const {
  std::vector<ProducerEntry> all;
  all.reserve(producers_.size());
  for (const auto& [id, producer] : producers_) all.push_back(producer);
  std::ranges::sort(all, {}, &ProducerEntry::producer_id);
  return all;
}

std::vector<ProducerStates::Summary> ProducerStates::summaries() const {
  std::vector<Summary> all;
  for (const ProducerEntry& producer : entries()) {
    const ProducerEntry::Batch newest =
        producer.count == 0 ? ProducerEntry::Batch{} : producer.batches[producer.count - 1];
    const std::int64_t timestamp =
        producer.marker_timestamp >= 0 ? producer.marker_timestamp : newest.timestamp;
    all.push_back({producer.producer_id, producer.epoch, newest.last_sequence, timestamp,
                   producer.coordinator_epoch, producer.transaction_start});
  }
  return all;
}

}  // namespace muster::embedded
