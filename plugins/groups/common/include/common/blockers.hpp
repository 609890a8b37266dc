// Finds the members that keep a consumer or streams group from reaching its target, and those that
// wait for them. All names are views, valid for one callback. [shard]
#pragma once

#include <muster/sdk/report.hpp>
#include <muster/sdk/shard.hpp>

#include <cstdint>
#include <string_view>
#include <unordered_set>
#include <vector>

namespace muster::groups {

// A partition or task in one role.
struct Placement {
  sdk::Blocker::Held what;
  // Only one member of the group may have it. Otherwise only one member of each process may.
  bool is_exclusive = true;
};

// A member that has not reached its target.
struct Unreconciled {
  std::string_view id;
  std::string_view client_id;
  std::string_view process;  // empty in a consumer group
  bool is_classic = false;
  bool has_left = false;     // a static member that may come back
  bool is_behind = false;    // it has not reached the assignment epoch
  bool is_revoking = false;  // it was told what to give up
  bool is_parked = false;    // its request waits for the assignor
  std::vector<Placement> surplus;
  std::vector<Placement> missing;
};

// A member that keeps its future task with the present owner until it has restored the state.
struct WarmingUp {
  std::string_view id;
  std::string_view client_id;
  sdk::Blocker::Held task;
};

// Returns the group's unreconciled members by id. For each, fill(member, target, Unreconciled&)
// sets what depends on the group's type.
template <class Group, class Fill>
std::vector<Unreconciled> find_unreconciled(const Group& group, const Fill& fill) {
  std::vector<Unreconciled> out;
  if (group.is_reconciled()) return out;
  std::unordered_set<std::string_view> parked;
  for (const auto& [token, waiting] : group.waiting) {
    if (waiting.is_newest_of(waiting.member_id)) parked.insert(waiting.member_id);
  }
  const typename Group::Target none;
  auto target = group.targets().begin();
  const auto end = group.targets().end();
  for (const auto& [id, member] : group.members()) {
    if (group.has_reached_target(member)) continue;
    while (target != end && target->first < id) ++target;
    Unreconciled& one = out.emplace_back();
    one.id = id;
    one.is_classic = classic_of(member) != nullptr;
    one.has_left = member.current.epoch < 0;
    one.is_behind = member.current.epoch != group.assignment_epoch;
    one.is_parked = parked.contains(id);
    fill(member, target != end && target->first == id ? target->second : none, one);
  }
  return out;
}

// Lists first the blockers for which others wait, then those that hold anything, then the rest.
void report_blockers(sdk::Report& report, const sdk::ShardHost& shard, std::string_view group_id,
                     const std::vector<Unreconciled>& members,
                     const std::vector<WarmingUp>& warming_up = {});

}  // namespace muster::groups
