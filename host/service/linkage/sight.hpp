// What a host knows of all hosts at one tick. [pure]
#pragma once

#include "dispatch/cluster/router.hpp"

#include <span>

namespace muster::host {

struct Sight {
  std::span<const PeerStatus> hosts;  // the table, ordered by id
  const PeerStatus& own;              // one of them
  const Reach& own_reach;
  const Reaches& reaches;  // of the others
  std::int64_t elapsed_ms;

  // Null if the host is silent, or of a release that sends none.
  [[nodiscard]] const Reach* reach_of(const PeerStatus& host) const {
    if (host.is_self) return &own_reach;
    const auto found = reaches.find(host.id);
    return found == reaches.end() ? nullptr : &found->second;
  }
};

}  // namespace muster::host
