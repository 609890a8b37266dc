// The next step of a member from the tasks it has towards those it is meant to have. Pure
// functions, any thread.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include "assignment/task_owners.hpp"
#include "membership/member.hpp"

namespace muster::streams {

struct ReconcileInput {
  const CurrentAssignment& current;
  std::string_view process_id;  // of the member
  std::int32_t target_epoch;
  const TasksByRole& target;
  const TasksByRole* owned;  // what the member says it owns; NULL: it did not say
  const TaskOwners& owners;
  bool has_revoked = false;  // what was pending, whatever `owned` says
};

// Nothing: the member must be fenced, since its state comes from a newer version and cannot be
// continued while it may still own tasks.
std::optional<CurrentAssignment> reconcile(const ReconcileInput& input);

}  // namespace muster::streams
