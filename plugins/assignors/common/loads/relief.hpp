// Moves partitions from members that are behind to members that have room.
#pragma once

#include <loads/balancer.hpp>

#include "diagnosis.hpp"
#include "memo.hpp"

namespace muster::lag_aware {

// Every partition must have an owner in `owners`. Each move gets its reason in `output`, and
// `memo` gets what is needed to check whether it has helped.
void relieve(const Input& input, const Settings& settings, Memo& memo, const Diagnosis& state,
             const sdk::RunOutput& output, pools::Owners& owners);

}  // namespace muster::lag_aware
