// Refuses the requests that the upstream would accept although they silently lose offsets.
#pragma once

#include <cstdint>
#include <optional>

#include <base/log_throttle.hpp>
#include <muster/protocol/types.hpp>
#include <muster/sdk/broker.hpp>

namespace muster::gateway {

// Any thread.
class OffsetsGuard {
 public:
  explicit OffsetsGuard(const sdk::Host& host) : host_(host) {}

  // The response that refuses `request`, or nothing if it may go upstream.
  [[nodiscard]] std::optional<protocol::Buffer> refusal(const sdk::Request& request);

 private:
  std::optional<protocol::Buffer> refuse_local_offsets(const sdk::Request& request);

  const sdk::Host host_;
  base::LogThrottle refusal_log_{1, 30'000};
};

}  // namespace muster::gateway
