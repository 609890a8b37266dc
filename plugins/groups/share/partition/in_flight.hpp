// The records in flight of a share partition, as compact as they are alike: batches as they were
// acquired, each one run until its records differ. Owner: its share partition. [shard]
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <memory>
#include <vector>

#include "state/state_batch.hpp"

namespace muster::share {

// Of one record, or of many that are alike.
struct Delivery {
  static constexpr std::int32_t nobody = -1;

  std::int64_t locked_until_ms = 0;  // acquired ones only
  std::int32_t member = nobody;      // its place among the partition's members; acquired ones only
  std::int16_t count = 0;
  DeliveryState state = DeliveryState::available;

  // A retry delay is a lock without an owner. It is stored as available.
  [[nodiscard]] bool is_delayed() const {
    return state == DeliveryState::acquired && member == nobody;
  }
  [[nodiscard]] bool is_terminal() const {
    return state == DeliveryState::acknowledged || state == DeliveryState::archived;
  }
  friend bool operator==(const Delivery&, const Delivery&) = default;
};

struct Run {
  std::int64_t first_offset = 0;
  std::int64_t last_offset = 0;
  Delivery delivery;

  [[nodiscard]] bool empty() const { return first_offset > last_offset; }
  [[nodiscard]] std::int64_t size() const { return last_offset - first_offset + 1; }
  // What of it lies from first to last.
  [[nodiscard]] Run cut(std::int64_t first, std::int64_t last) const {
    return {std::max(first_offset, first), std::min(last_offset, last), delivery};
  }
};

class InFlightBatch {
 public:
  InFlightBatch(std::int64_t first_offset, std::int64_t last_offset, const Delivery& delivery,
                bool is_gap)
      : first_offset_(first_offset), last_offset_(last_offset), whole_(delivery), is_gap_(is_gap) {}
  InFlightBatch(const InFlightBatch& other)
      : first_offset_(other.first_offset_),
        last_offset_(other.last_offset_),
        whole_(other.whole_),
        is_gap_(other.is_gap_),
        runs_(other.runs_ ? std::make_unique<std::vector<Part>>(*other.runs_) : nullptr) {}
  InFlightBatch& operator=(const InFlightBatch& other) { return *this = InFlightBatch(other); }
  InFlightBatch(InFlightBatch&&) = default;
  InFlightBatch& operator=(InFlightBatch&&) = default;
  ~InFlightBatch() = default;

  [[nodiscard]] std::int64_t first_offset() const { return first_offset_; }
  [[nodiscard]] std::int64_t last_offset() const { return last_offset_; }
  [[nodiscard]] std::int64_t size() const { return last_offset_ - first_offset_ + 1; }
  // A hole in the state that was loaded: never acquired as far as that knows, available, one run.
  [[nodiscard]] bool is_gap() const { return is_gap_; }

  [[nodiscard]] std::size_t run_count() const { return runs_ ? runs_->size() : 1; }
  [[nodiscard]] Run run(std::size_t at) const;
  // Where the offset lies, or the first run for one below.
  [[nodiscard]] std::size_t run_at(std::int64_t offset) const;

  // From first to last, both inside. Joins neighbours that are alike.
  void set(std::int64_t first_offset, std::int64_t last_offset, const Delivery& delivery);

  // Of a gap only.
  void begin_at(std::int64_t offset) { first_offset_ = offset; }

 private:
  struct Part {
    std::int64_t first_offset;
    Delivery delivery;
  };

  std::int64_t first_offset_;
  std::int64_t last_offset_;
  Delivery whole_;  // while there is one run
  bool is_gap_;
  std::unique_ptr<std::vector<Part>> runs_;  // else; ascending, the first at first_offset_
};

// What of its runs lies from first to last, ascending.
template <class Visit>
void for_each_run(const InFlightBatch& batch, std::int64_t first, std::int64_t last,
                  const Visit& visit) {
  for (std::size_t at = batch.run_at(first); at < batch.run_count(); ++at) {
    const Run run = batch.run(at).cut(first, last);
    if (run.first_offset > last) return;
    if (!run.empty()) visit(run);
  }
}
template <class Visit>
void for_each_run(const InFlightBatch& batch, const Visit& visit) {
  for_each_run(batch, batch.first_offset(), batch.last_offset(), visit);
}

// Ascending, disjoint. Offsets between two of them hold no record.
using InFlight = std::deque<InFlightBatch>;

// The first batch that ends at or behind the offset.
InFlight::const_iterator find_batch(const InFlight& batches, std::int64_t offset);
InFlight::iterator find_batch(InFlight& batches, std::int64_t offset);

}  // namespace muster::share
