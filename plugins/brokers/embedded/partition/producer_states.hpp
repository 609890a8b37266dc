// What one partition remembers of the idempotent and transactional producers that wrote to it, and
// what it lets them write next. Guarded by the partition's append lock.
#pragma once

#include <cstdint>
#include <expected>
#include <optional>
#include <set>
#include <unordered_map>
#include <variant>
#include <vector>

#include <muster/protocol/errors.hpp>

#include "log/producer_entry.hpp"
#include "partition/broker_time.hpp"

namespace muster::embedded {

// Of a batch that a producer with an id sends; the offsets are those it would get.
struct ProducedBatch {
  std::int64_t producer_id = -1;
  std::int16_t producer_epoch = -1;
  ProducerEntry::Batch batch;
  bool transactional = false;
  std::uint64_t guard = 0;  // from start_verification, if the coordinator has agreed since
};

// The end of a producer's transaction.
struct Marker {
  std::int64_t producer_id = -1;
  std::int16_t producer_epoch = -1;
  std::int32_t coordinator_epoch = -1;
  bool commit = false;
  bool bumps_epoch = false;  // transaction version 2: its epoch is above that of the records
};

class ProducerStates final : public KnownProducers {
 public:
  ProducerStates() = default;
  // As they were stored.
  explicit ProducerStates(const std::vector<ProducerEntry>& entries);

  struct InOrder {};
  // A batch that was appended before is given as it was answered then.
  using Verdict = std::expected<std::variant<InOrder, ProducerEntry::Batch>, protocol::Error>;

  Verdict judge(const ProducedBatch& batch) const;
  // What its producer would be after this batch, which is in order.
  ProducerEntry after(const ProducedBatch& batch, std::int64_t now_ms) const;
  // The same for a marker, or why the marker is refused.
  std::expected<ProducerEntry, protocol::Error> after_marker(const Marker& marker,
                                                             std::int64_t now_ms) const;
  // Once that is in the log.
  void put(const ProducerEntry& entry);
  // For a batch that was in order but could not be stored. Later ones must not overtake its retry.
  void expect_retry(const ProducedBatch& batch, std::int64_t now_ms);
  // Forgets those that have not written for `idle_ms` and have no open transaction. A write time in
  // the future becomes `now`.
  void expire(const BrokerTime& now, std::int64_t idle_ms);

  // The first batch of a transaction needs the coordinator's consent. Returns the guard to append
  // `batch` with after that consent, or 0 if judge() can decide without it. A marker that arrives
  // meanwhile voids the guard, so that a late batch cannot open a transaction that nobody will end.
  std::uint64_t start_verification(const ProducedBatch& batch, bool bumps_epoch,
                                   std::int64_t now_ms);

  // The first offset of the producer's open transaction, or -1.
  std::int64_t transaction_start(std::int64_t producer_id) const;
  // The first offset of the oldest open transaction, not counting one that starts at `except`.
  std::optional<std::int64_t> oldest_transaction(std::int64_t except = -1) const;

  std::size_t size() const { return producers_.size(); }
  // Ascending by id, as the summaries.
  std::vector<ProducerEntry> entries() const override;

  struct Summary {
    std::int64_t producer_id = -1;
    std::int16_t epoch = -1;
    std::int32_t last_sequence = -1;
    std::int64_t last_timestamp = -1;
    std::int32_t coordinator_epoch = -1;
    std::int64_t transaction_start = -1;
  };
  std::vector<Summary> summaries() const;

 private:
  // It lasts until a batch is appended, so that a later batch cannot overtake one that is retried.
  struct Verification {
    std::uint64_t guard = 0;
    std::int16_t epoch = -1;
    std::int32_t lowest_sequence = 0;
    bool bumps_epoch = false;
    std::int64_t started_ms = 0;
  };

  // The batch with which an unknown producer has tried to begin.
  struct FailedFirst {
    std::int16_t epoch = -1;
    std::int32_t sequence = 0;
    std::int64_t failed_ms = 0;
  };

  const ProducerEntry* find(std::int64_t producer_id) const;
  // Whether an unknown producer may begin with this batch.
  bool may_be_first(const ProducedBatch& batch) const;
  ProducerEntry written_at(std::int64_t producer_id, std::int64_t now_ms) const;
  protocol::Error judge_transaction(const ProducedBatch& batch, const ProducerEntry* known) const;

  std::unordered_map<std::int64_t, ProducerEntry> producers_;
  std::set<std::int64_t> transaction_starts_;                     // of the open transactions
  std::unordered_map<std::int64_t, Verification> verifications_;  // by producer id
  std::unordered_map<std::int64_t, FailedFirst> failed_firsts_;   // by producer id
  std::uint64_t last_guard_ = 0;
};

}  // namespace muster::embedded
