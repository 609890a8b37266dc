// One streams group. [shard]
#include "membership/group.hpp"

#include <algorithm>
#include <utility>

#include "keys.hpp"

namespace muster::streams {

const Member* Group::find_member(std::string_view id) const {
  const auto found = by_id_.find(id);
  return found == by_id_.end() ? nullptr : found->second;
}

const std::string* Group::static_member(std::string_view instance_id) const {
  const auto found = static_members_.find(instance_id);
  return found == static_members_.end() ? nullptr : &found->second;
}

const TasksByRole& Group::target_of(std::string_view member_id) const {
  static const TasksByRole none;
  const auto found = targets_.find(member_id);
  return found == targets_.end() ? none : found->second;
}

Member& Group::member(std::string_view id) {
  const auto found = members_.find(id);
  if (found != members_.end()) return found->second;
  auto& [key, added] = *members_.try_emplace(std::string(id)).first;
  append_key(added.session_key, {Timer::session, id_, key});
  by_id_.emplace(key, &added);
  return added;
}

void Group::forget_instance(const Member& of, std::string_view member_id) {
  if (!of.metadata || !of.metadata->instance_id) return;
  const auto found = static_members_.find(*of.metadata->instance_id);
  if (found != static_members_.end() && found->second == member_id) static_members_.erase(found);
}

// Whose process is not known yet owns nothing that counts.
void Group::own(const Member& of) {
  if (!of.metadata) return;
  owners_.add(of.current.assigned, of.metadata->process_id);
  owners_.add(of.current.pending_revocation, of.metadata->process_id);
}

void Group::disown(const Member& of) {
  if (!of.metadata) return;
  owners_.remove(of.current.assigned, of.metadata->process_id);
  owners_.remove(of.current.pending_revocation, of.metadata->process_id);
}

void Group::put_metadata(std::string_view member_id, MemberMetadata next) {
  Member& of = member(member_id);
  disown(of);
  forget_instance(of, member_id);
  of.metadata = std::move(next);
  if (of.metadata->instance_id) static_members_[*of.metadata->instance_id] = member_id;
  own(of);
}

void Group::put_current(std::string_view member_id, CurrentAssignment current) {
  Member& of = member(member_id);
  disown(of);
  of.current = std::move(current);
  own(of);
}

void Group::drop_current(std::string_view member_id) {
  const auto found = members_.find(member_id);
  if (found == members_.end()) return;
  CurrentAssignment gone;
  gone.epoch = leave_epoch;
  gone.previous_epoch = leave_epoch;
  gone.state = found->second.current.state;
  put_current(member_id, std::move(gone));
}

void Group::drop_member(std::string_view member_id) {
  const auto found = members_.find(member_id);
  if (found == members_.end()) return;
  disown(found->second);
  forget_instance(found->second, member_id);
  by_id_.erase(found->first);
  members_.erase(found);
}

void Group::put_target(std::string_view member_id, TasksByRole target) {
  const auto found = targets_.find(member_id);
  if (found != targets_.end()) {
    found->second = std::move(target);
  } else {
    targets_.try_emplace(std::string(member_id), std::move(target));
  }
}

void Group::drop_target(std::string_view member_id) {
  const auto found = targets_.find(member_id);
  if (found != targets_.end()) targets_.erase(found);
}

void Group::put_offsets(std::string_view member_id, TaskOffsets offsets) {
  const auto found = members_.find(member_id);
  if (found != members_.end()) found->second.offsets = std::move(offsets);
}

GroupState state_of(const Group& group) {
  if (group.members().empty()) return GroupState::empty;
  if (!group.topology || group.topology->epoch != group.metadata.validated_topology_epoch) {
    return GroupState::not_ready;
  }
  if (group.metadata.epoch > group.assignment_epoch) return GroupState::assigning;
  const bool all_there = std::ranges::all_of(group.members(), [&](const auto& member) {
    return member.second.current.is_reconciled_to(group.assignment_epoch);
  });
  return all_there ? GroupState::stable : GroupState::reconciling;
}

std::string_view to_text(GroupState state) {
  switch (state) {
    case GroupState::empty: return "Empty";
    case GroupState::not_ready: return "NotReady";
    case GroupState::assigning: return "Assigning";
    case GroupState::reconciling: return "Reconciling";
    case GroupState::stable: return "Stable";
  }
  return "Dead";
}

}  // namespace muster::streams
