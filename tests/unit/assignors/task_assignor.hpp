// A task assignor behind its C table, linked into the test or loaded from its library. Tests and
// benches only.
#pragma once

#include <muster/abi/plugin.h>
#include <muster/abi/task_assignor.h>

#include <memory>
#include <string>

#include "assignor.hpp"
#include "streams_group.hpp"

namespace muster::assignors {

class TaskAssignor {
 public:
  // "sticky" or "rack-aware"; as a library also "balanced" or "lag-aware".
  TaskAssignor(const std::string& name, Linked linked, const Settings& settings = {});

  // What the sink got; throws if the slot failed, or gave what a host would not take: a task that
  // somebody can run without an active member, a process with a task twice, ...
  TaskOutcome assign(const StreamsGroup& group) const;
  // Only the call, for benches: `out` is the caller's.
  muster_code assign(const muster_task_assignor_view& view, const muster_task_sink& out) const;

 private:
  TaskAssignor(const muster_export& exported, const Settings& settings);

  const muster_task_assignor_v1* table_;
  std::shared_ptr<const muster_options> options_;
  std::shared_ptr<void> instance_;
};

}  // namespace muster::assignors
