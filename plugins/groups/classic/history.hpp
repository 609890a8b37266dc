// What a classic group tells the host's rebalance history. An entry starts with the join phase, so
// that a rebalance that is stuck or broken off shows too. [shard]
#pragma once

#include <string>
#include <string_view>

#include "draft.hpp"

namespace muster::classic {

// Why a rebalance starts.
struct Trigger {
  std::string_view cause;
  std::string log_text;
  std::string member = {};
  std::string_view detail = {};
};

void record_start(const Draft& draft, const Trigger& trigger);
// Call it while the members still have their previous assignments.
void record_assignment(const Draft& draft, const Assignments& assignments);
// Does nothing while a member has yet to sync.
void record_if_settled(const Draft& draft);
void record_emptied(const Draft& draft);

}  // namespace muster::classic
