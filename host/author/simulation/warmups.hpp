// Lets a stateful task wait where its state is while its next owner warms up. It follows the rules
// of plugins/groups/streams/assignment/warmups.cpp.
#pragma once

#include "author/simulation/clients.hpp"

namespace muster::host::simulation {

struct HeldBack {
  std::uint32_t task;
  std::uint32_t to;  // the member that the assignor has chosen
};

// Turns an assignor's result into the next targets, and returns the moves that have to wait.
[[nodiscard]] std::vector<HeldBack> hold_back(std::map<std::uint32_t, Roles>& result,
                                              const Clients& clients, const Traffic& traffic,
                                              std::uint32_t most_warmups, std::int64_t now_ms);

}  // namespace muster::host::simulation
