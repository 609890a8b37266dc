// What is kept of one idempotent producer in one partition, in memory and on disk alike.
#pragma once

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <vector>

namespace muster::embedded {

// `commit` and `abort` are the markers that end a transaction. The values are stored.
enum class BatchKind : std::uint8_t { plain, transactional, commit, abort };

constexpr bool is_marker(BatchKind kind) {
  return kind == BatchKind::commit || kind == BatchKind::abort;
}

struct ProducerEntry {
  struct Batch {
    std::int32_t first_sequence = -1;
    std::int32_t last_sequence = -1;
    std::int64_t first_offset = 0;
    std::int64_t timestamp = -1;

    friend bool operator==(const Batch&, const Batch&) = default;
  };
  // Clients have at most five requests in flight, so a repeat is one of the last five.
  static constexpr std::size_t kept = 5;

  std::int64_t producer_id = -1;
  std::int16_t epoch = -1;
  std::int64_t last_write_ms = 0;
  std::size_t count = 0;  // of batches that are kept, all of this epoch; the newest is the last
  std::array<Batch, kept> batches{};    // none if only a marker has this epoch
  std::int64_t transaction_start = -1;  // the first offset of its open transaction, or -1
  std::int32_t coordinator_epoch = -1;  // of its last marker
  std::int64_t marker_timestamp = -1;   // -1 unless its last write was a marker

  // The broker calls these two for an append, and the log calls them to rebuild the entry.
  void add_batch(std::int16_t batch_epoch, const Batch& batch, bool transactional) {
    enter_epoch(batch_epoch);
    if (count == kept) {
      std::ranges::rotate(batches, batches.begin() + 1);
      --count;
    }
    batches[count++] = batch;
    marker_timestamp = -1;
    if (transactional && transaction_start < 0) transaction_start = batch.first_offset;
  }
  void add_marker(std::int16_t marker_epoch, std::int32_t coordinator, std::int64_t timestamp) {
    enter_epoch(marker_epoch);
    transaction_start = -1;
    coordinator_epoch = coordinator;
    marker_timestamp = timestamp;
  }
  void enter_epoch(std::int16_t next) {
    if (next == epoch) return;
    epoch = next;
    count = 0;
    batches = {};
  }

  friend bool operator==(const ProducerEntry&, const ProducerEntry&) = default;
};

// All that one partition remembers, for whoever has to keep it.
class KnownProducers {
 public:
  virtual std::vector<ProducerEntry> entries() const = 0;

 protected:
  ~KnownProducers() = default;
};

}  // namespace muster::embedded
