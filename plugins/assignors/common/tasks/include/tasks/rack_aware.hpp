// A task assignor that spreads the standbys of a task over the values of the client tags named by
// streams.rack.aware.assignment.tags. Active tasks are where the sticky assignor has them, and so
// is everything where no tag tells processes apart. Stateless; any thread, concurrently.
#pragma once

#include <muster/sdk/host.hpp>
#include <muster/sdk/options.hpp>
#include <muster/sdk/task_assignor.hpp>

namespace muster::rack_aware {

void assign_tasks(const sdk::TaskView& view, sdk::TaskSink& out);

class RackAwareTaskAssignor {
 public:
  RackAwareTaskAssignor(const sdk::Host& /*host*/, const sdk::Options& /*values*/) {}

  void assign(const sdk::TaskView& view, sdk::TaskSink& out) const { assign_tasks(view, out); }
};

}  // namespace muster::rack_aware
