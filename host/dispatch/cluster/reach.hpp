// What a host can reach, as it tells the other hosts (docs/decisions/partial-failures.md). [pure]
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <string>
#include <vector>

namespace muster::host {

// Hosts send each other a message every 500 ms. One that has been silent for this long is a
// suspect, and its last report no longer counts.
inline constexpr std::int64_t peer_suspicion_ms = 1'250;

struct Reach {
  struct Broker {
    std::int32_t node = 0;
    bool is_silent = false;
    std::string address{};

    [[nodiscard]] std::string name() const {
      return "broker " + std::to_string(node) + " at " + address;
    }
    bool operator==(const Broker&) const = default;
  };

  std::string address{};  // of the host's peer listener
  std::vector<Broker> brokers{};
  std::vector<std::string> silent_peers{};  // the addresses of the hosts that it misses
  bool hears_group = false;
  bool is_aside = false;

  // Both are false for a broker that the host knows nothing of.
  [[nodiscard]] bool hears(std::int32_t node) const { return has(node, false); }
  [[nodiscard]] bool misses(std::int32_t node) const { return has(node, true); }
  [[nodiscard]] bool misses_peer(const std::string& peer) const {
    return std::ranges::count(silent_peers, peer) != 0;
  }
  [[nodiscard]] bool misses_any_broker() const {
    return std::ranges::any_of(brokers, &Broker::is_silent);
  }
  bool operator==(const Reach&) const = default;

 private:
  [[nodiscard]] bool has(std::int32_t node, bool is_silent) const {
    return std::ranges::any_of(
        brokers, [&](const Broker& one) { return one.node == node && one.is_silent == is_silent; });
  }
};

// By host id. It may have hosts that the table lacks.
using Reaches = std::map<std::string, Reach>;

}  // namespace muster::host
