// Keeps plugins from joining an upstream transaction with offsets that they store in Muster. The
// upstream writes its markers to its own __consumer_offsets, so those offsets would stay pending
// forever, although the producer's commit succeeds.
#pragma once

#include <atomic>
#include <cstdint>
#include <optional>

#include <muster/protocol/types.hpp>
#include <muster/sdk/broker.hpp>

namespace muster::gateway {

// Any thread.
class LocalTransactions {
 public:
  explicit LocalTransactions(const sdk::Host& host) : host_(host) {}

  // The response that refuses `request`, or nothing if it is not such a call.
  [[nodiscard]] std::optional<protocol::Buffer> refusal(const sdk::Request& request);

 private:
  const sdk::Host host_;
  std::atomic<std::int64_t> next_log_us_{INT64_MIN};
};

}  // namespace muster::gateway
