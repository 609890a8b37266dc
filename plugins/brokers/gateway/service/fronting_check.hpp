// What only `muster check` finds out about fronted brokers, because it takes connections to both of
// their addresses. It blocks, and changes nothing upstream.
#pragma once

#include "service/broker_trials.hpp"

namespace muster::gateway {

void check_fronting(const sdk::Host& host, const TrialSetup& setup, const Trial& trial,
                    const sdk::Findings& findings);

}  // namespace muster::gateway
