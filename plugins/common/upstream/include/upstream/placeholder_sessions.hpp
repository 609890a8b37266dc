// The session timeouts that placeholder members try, and that the gateway checks the brokers for.
#pragma once

#include <algorithm>
#include <vector>

#include <muster/sdk/options.hpp>

namespace muster::upstream {

inline constexpr sdk::DeclaredOption placeholder_session_option =
    sdk::int_option("upstream.offsets.session.timeout.ms")
        .by_default("300000")
        .range("6000", "2147483647")
        .doc(
            "Session timeout of placeholder members. If the upstream refuses it, Muster tries "
            "shorter and then longer ones.");

// In the order of the attempts. The steps find any range whose upper limit is a third above its
// lower one.
inline std::vector<std::int64_t> placeholder_sessions_ms(std::int64_t configured_ms) {
  std::vector candidates{configured_ms};
  constexpr std::int64_t shortest_ms = 6'000;  // Kafka's default limits
  constexpr std::int64_t longest_ms = 1'800'000;
  for (std::int64_t ms = configured_ms; ms > shortest_ms;) {
    candidates.push_back(ms = std::max(ms * 3 / 4, shortest_ms));
  }
  for (std::int64_t ms = configured_ms; ms < longest_ms;) {
    candidates.push_back(ms = std::min(ms * 4 / 3, longest_ms));
  }
  return candidates;
}

}  // namespace muster::upstream
