// Until when the owner of a shard may confirm heartbeats. docs/decisions/leases.md has the
// argument. It has no clock: each time is one at which a request was sent whose response has
// arrived.
#pragma once

#include <algorithm>
#include <chrono>
#include <optional>

namespace muster::kafka_store {

class Lease {
 public:
  using Time = std::chrono::steady_clock::time_point;

  explicit Lease(std::chrono::milliseconds length = {}) : length_(length) {}

  // The log had no later claim at `at`. The first report is for the claim itself.
  void log_confirms(Time at) {
    if (!renewed_ || sole_from_) renewed_ = std::max(renewed_.value_or(at), at);
    checked_ = std::max(checked_, at);
  }
  // The claim was in the log by `at`.
  void claimed(Time at) { claimed_ = at; }
  // The table that arrived at `table_at`, and gives the shard to this host, was in force at `at`.
  void group_confirms(Time at, Time table_at) {
    if (!claimed_ || !renewed_) return;
    // Between the claim and this table, one that this host has missed may have named another owner.
    if (at >= *claimed_ && !sole_from_) sole_from_ = std::max(*claimed_, table_at);
    if (sole_from_ && checked_ >= table_at) renewed_ = std::max(*renewed_, at);
  }

  // No lease of an earlier owner lasts beyond `at`.
  void relieved(Time at) { relieved_ = std::min(relieved_, at); }
  // For this owner's release: how much longer earlier leases may last. An owner that the group has
  // not confirmed cannot know that.
  [[nodiscard]] std::optional<std::chrono::milliseconds> rest_of_earlier_leases(Time now) const {
    if (!sole_from_) return std::nullopt;
    return std::chrono::ceil<std::chrono::milliseconds>(std::max(now, end_of_earlier_leases()) -
                                                        now);
  }

  // These two require `claimed`.
  [[nodiscard]] Time end() const { return renewed_.value_or(Time{}) + length_; }
  [[nodiscard]] Time end_of_earlier_leases() const {
    return std::min(relieved_, sole_from_.value_or(claimed_.value_or(Time{})) + length_);
  }

 private:
  std::chrono::milliseconds length_;
  std::optional<Time> renewed_;
  std::optional<Time> claimed_;
  Time relieved_ = Time::max();
  Time checked_{};
  // No earlier owner has a later renewal. It is known once the group has confirmed the claim.
  std::optional<Time> sole_from_;
};

}  // namespace muster::kafka_store
