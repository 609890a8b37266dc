// Decides whether the hosts agree on their assignors (docs/decisions/swapping-assignors.md).
//
// A host that leaves the table may be restarting, so it still counts until a new host takes its
// place or its time is up. The class has no clock or thread. [pure]
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace muster::host {

class AssignorAgreement {
 public:
  static constexpr std::int64_t absence_ms = 120'000;

  using Hash = std::optional<std::int64_t>;  // of a host's assignors
  struct Other {
    std::string id;
    std::string address;
    Hash assignors;
    std::int64_t left_at_ms = 0;
  };
  enum class State : std::uint8_t { agreed, differing, awaiting_return };

  // `others` is the new table, without this host.
  void set_others(std::vector<Other> others, std::int64_t now_ms) {
    std::erase_if(absent_, [&](const Other& host) { return !is_awaited(host, now_ms); });
    for (const Other& host : present_) {
      if (std::ranges::count(others, host.id, &Other::id) != 0) continue;
      absent_.emplace_back(host).left_at_ms = now_ms;
    }
    for (const Other& host : others) {
      if (absent_.empty() || std::ranges::count(present_, host.id, &Other::id) != 0) continue;
      // Each start has a new id, and a pod may also have a new address.
      absent_.erase(std::ranges::max_element(absent_, {}, [&](const Other& former) {
        return std::pair(former.address == host.address, former.assignors == host.assignors);
      }));
    }
    present_ = std::move(others);
  }

  // A change is an operator's wish, which does not wait for hosts that are down.
  void set_own(Hash assignors) {
    if (std::exchange(own_, assignors) != assignors) absent_.clear();
  }

  [[nodiscard]] State state(std::int64_t now_ms) const {
    const auto differs = [this](const Other& host) { return host.assignors != own_; };
    if (std::ranges::any_of(present_, differs)) return State::differing;
    const bool waits = std::ranges::any_of(
        absent_, [&](const Other& host) { return differs(host) && is_awaited(host, now_ms); });
    return waits ? State::awaiting_return : State::agreed;
  }

 private:
  static bool is_awaited(const Other& host, std::int64_t now_ms) {
    return now_ms < host.left_at_ms + absence_ms;
  }

  Hash own_;
  std::vector<Other> present_;
  std::vector<Other> absent_;  // in the order in which they left
};

}  // namespace muster::host
