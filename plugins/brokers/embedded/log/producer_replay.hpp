// Rebuilds producers and aborted ranges from snapshots and index entries. Never writes.
#pragma once

#include <functional>
#include <map>
#include <set>

#include "log/log_survey.hpp"

namespace muster::embedded {

class ProducerReplay final : public KnownProducers {
 public:
  // `has_records` is false if the replay has seen no record of the transaction.
  using OnAbort = std::function<void(const AbortedRange& range, bool has_records)>;

  // Producers that wrote nothing since `since_ms` are left out, unless a transaction is open.
  explicit ProducerReplay(std::int64_t since_ms, OnAbort on_abort = {})
      : since_ms_(since_ms), on_abort_(std::move(on_abort)) {}

  // Replaces the state with these producers.
  void load(const std::vector<ProducerEntry>& producers);
  // Replaces the state with the snapshot at `position`, if that is intact. Throws on I/O errors.
  bool load_snapshot(const std::string& folder, std::int64_t position);
  void apply(const IndexEntry& entry);
  // Replays a log without damage to its end, from `offset` or before. Throws on I/O errors.
  void replay(const std::string& folder, const LogSurvey& survey, std::int64_t offset);

  // Returns a default entry for an unknown producer.
  ProducerEntry find(std::int64_t id) const;
  // Ascending by id.
  std::vector<ProducerEntry> entries() const override;

 private:
  bool expired(const ProducerEntry& producer) const;
  void apply_segment(const std::string& folder, const LogSurvey::Segment& segment);

  const std::int64_t since_ms_;
  const OnAbort on_abort_;
  std::map<std::int64_t, ProducerEntry> producers_;
  std::set<std::int64_t> open_starts_;   // the first offsets of the open transactions
  std::set<std::int64_t> with_records_;  // the producers of those whose records were seen
};

}  // namespace muster::embedded
