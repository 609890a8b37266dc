// The steps of a run. Those for active tasks return each task's member.
#pragma once

#include <loads/balancer.hpp>

#include <cstdint>
#include <functional>
#include <utility>
#include <vector>

#include "layout.hpp"

namespace muster::task_balance {

struct Quota {
  std::uint32_t process;
  std::int32_t tasks;
};

// By sub-topology: its tasks for each process that gets any, or nothing if all tasks stay.
using Quotas = std::vector<std::vector<Quota>>;

// The quotas have the best balance, and then need the cheapest moves.
Quotas find_quotas(const Layout& layout);

Indexes place_by_count(const Layout& layout);
using Balance = std::function<Indexes(const lag_aware::Input&)>;
Indexes place_by_load(const Layout& layout, const Balance& balance);

// Separates a task's copies by tags, then evens the standbys out, and then keeps them in place.
void place_standbys(const Layout& layout, const Indexes& active, sdk::TaskSink& out);

}  // namespace muster::task_balance
