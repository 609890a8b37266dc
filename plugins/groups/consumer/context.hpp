// What every decision of a shard reads. Borrowed; good for one slot. [shard]
#pragma once

#include <common/assignor_choice.hpp>
#include <common/draft_core.hpp>
#include <muster/sdk/group_protocol.hpp>

#include "settings.hpp"
#include "state.hpp"

namespace muster::consumer {

using groups::Cause;
using groups::Offload;
using groups::Timer;
using groups::TimerKey;

struct Context : groups::CallbackContext {
  const State& state;
  const Settings& settings;

  // A group that was taken over stays so until its unowned partitions are released or paused.
  [[nodiscard]] bool is_steered(std::string_view group) const {
    const groups::Steering& steering = state.steering().of(group);
    return steering.was_classic ? may_withhold(steering) : protocol::is_steered(steering);
  }
  [[nodiscard]] bool is_replaying(std::string_view id) const {
    const Group* group = state.find(id);
    return group != nullptr && groups::is_replaying(state.steering().of(id), group->epoch);
  }
  // Whether the group is frozen because this host lacks its assignor.
  [[nodiscard]] bool misses_assignor(std::string_view id) const {
    const Group* group = state.find(id);
    return group != nullptr &&
           groups::misses_assignor(*this, settings, id, group->made_by, group->schedule.fallback);
  }
  // Whether an option has the server assign for the group's classic members. The host hides one
  // that names an assignor which it lacks.
  [[nodiscard]] bool has_assignment_option(std::string_view group) const {
    return settings.assigns_classic_members(group) || misses_assignor(group);
  }
  // Whether the server assigns for the group's classic members, by an option or because it was
  // taken over for steering. Its own assignor would not withhold an unowned partition.
  [[nodiscard]] bool assigns_classic_members(std::string_view group) const {
    return has_assignment_option(group) || may_withhold(state.steering().of(group)) ||
           is_replaying(group);
  }
  // The part of a target that its member may have.
  [[nodiscard]] const Partitions& steered(std::string_view group, const Partitions& target,
                                          Partitions& room) const {
    return groups::steered_target(state.steering().of(group), metadata(), target, room);
  }
};

}  // namespace muster::consumer
