// Keeps an ordered group from delivering cached records that the log has deleted. Owner: one step.
// [shard]
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "fetching/deliver.hpp"
#include "fetching/delivery_step.hpp"

namespace muster::share {

class PurgeCheck {
 public:
  explicit PurgeCheck(DeliveryStep& step) : step_(step) {
    for (const auto& [token, call] : step.group.calls) {
      if (call.kind == CallKind::log_start && !asked_ms_) asked_ms_ = call.since_ms;
    }
  }

  // Returns false while the partition's records must wait for its log start offset.
  bool allows(const TopicPartition& id, const KeyOrder& order) {
    if (order.records().empty()) return true;
    const std::int64_t now_ms = step_.context.monotonic_ms();
    const std::int64_t age_ms = now_ms - order.log_checked_ms;
    // A purge can also free a key, by deleting its delayed record.
    const std::int64_t interval_ms = order.deliverable().empty() ? 2 * valid_ms : valid_ms / 2;
    if (age_ms >= interval_ms / 2) ids_.push_back(id);  // so that partitions share a request
    is_due_ = is_due_ || age_ms >= interval_ms;
    const std::int64_t wait_until_ms = asked_ms_.value_or(now_ms) + longest_wait_ms;
    if (age_ms <= valid_ms || order.deliverable().empty() || now_ms >= wait_until_ms) return true;
    step_.wake_at(wait_until_ms);
    return false;
  }

  void ask_if_due() {
    if (is_due_ && !asked_ms_) ask_for_log_start(step_, ids_, step_.client_id);
  }

 private:
  static constexpr std::int64_t valid_ms = 500;
  // One silent broker must not stop the partitions of the others.
  static constexpr std::int64_t longest_wait_ms = 1000;

  DeliveryStep& step_;
  std::optional<std::int64_t> asked_ms_;  // of the request in flight
  std::vector<TopicPartition> ids_;
  bool is_due_ = false;
};

}  // namespace muster::share
