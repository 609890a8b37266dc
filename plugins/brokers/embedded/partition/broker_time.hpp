// The time of one request or retention check, and the age of timestamps at that time. Any thread.
#pragma once

#include <muster/sdk/host.hpp>

#include <cstdint>
#include <optional>

namespace muster::embedded {

class BrokerTime {
 public:
  // The present. `host` must outlive this object.
  explicit BrokerTime(const sdk::Host& host) : host_(&host), wall_ms_(host.wall_ms()) {}
  // A given time on a clock without steps.
  BrokerTime(std::int64_t wall_ms) : wall_ms_(wall_ms) {}

  std::int64_t wall_ms() const { return wall_ms_; }

  // As sdk::Host::age_ms.
  std::optional<std::int64_t> age_ms(std::int64_t timestamp_ms) const {
    if (host_ != nullptr) return host_->age_ms(timestamp_ms);
    if (timestamp_ms > wall_ms_) return std::nullopt;
    return wall_ms_ - timestamp_ms;
  }
  // A producer may choose a time that this host's clock has not shown. It is taken at face value.
  std::int64_t record_age_ms(std::int64_t timestamp_ms) const {
    return age_ms(timestamp_ms).value_or(wall_ms_ - timestamp_ms);
  }

 private:
  const sdk::Host* host_ = nullptr;
  std::int64_t wall_ms_;
};

}  // namespace muster::embedded
