// Asks a running group whether it takes the assignor, and the options of it, that a change of its
// configs would give it. It does not if that splits pairs of partitions that its members rely on.
#pragma once

#include "dispatch/dispatcher.hpp"
#include "dispatch/option_validation.hpp"
#include "runtime/ports.hpp"

#include <string_view>

namespace muster::host {

// [any] The change passes if the group cannot tell in time, as during a rebalance of classic
// members. Its protocol also checks each result before it applies it.
[[nodiscard]] Validation check_swap(Dispatcher& dispatcher, Executor& executor,
                                    const Options& stored, std::string_view group,
                                    const Overrides& before, const Overrides& after);

}  // namespace muster::host
