// One streams group. [shard]
#include "membership/group.hpp"

#include <algorithm>
#include <utility>

namespace muster::streams {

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

void Group::count(std::string_view member_id, const MemberMetadata& of, std::ptrdiff_t by) {
  const auto add = [by](auto& counts, const auto& key) {
    if ((counts[key] += by) == 0) counts.erase(key);
  };
  if (of.classic) classic_members_ += static_cast<std::size_t>(by);
  if (of.user_endpoint) endpoints_ += by;
  add(topology_epochs_, of.topology_epoch);
  for (const auto& [key, value] : of.client_tags) add(tag_keys_, key);
  std::set<std::string>& threads = processes_[of.process_id];
  if (by > 0) threads.emplace(member_id);
  if (by < 0) threads.erase(std::string(member_id));
  if (threads.empty()) processes_.erase(of.process_id);
}

const std::set<std::string>& Group::members_of(std::string_view process_id) const {
  static const std::set<std::string> none;
  const auto found = processes_.find(process_id);
  return process_id.empty() || found == processes_.end() ? none : found->second;
}

std::optional<std::int32_t> Group::oldest_topology_epoch() const {
  if (topology_epochs_.empty()) return std::nullopt;
  return topology_epochs_.begin()->first;
}

bool Group::all_have_tag(std::string_view key) const {
  const auto found = tag_keys_.find(key);
  return (found == tag_keys_.end() ? 0 : found->second) == std::ssize(members());
}

void Group::index_topology() {
  readers = topology ? index_by_source(*topology) : SubtopologyIndex{};
  inputs.clear();
  for (const auto& [topic, reader] : readers) inputs.emplace(reader->id, topic);
}

void Group::put_metadata(std::string_view member_id, MemberMetadata next) {
  endpoint_table.outdate(member_id);
  Member& of = member(member_id);
  disown(of);
  change_instance(member_id, of.metadata ? of.metadata->instance_id : std::nullopt,
                  next.instance_id);
  if (of.metadata) count(member_id, *of.metadata, -1);
  count(member_id, next, 1);
  of.metadata = std::move(next);
  own(of);
}

void Group::put_current(std::string_view member_id, CurrentAssignment current) {
  endpoint_table.outdate(member_id);
  Member& of = member(member_id);
  disown(of);
  of.current = std::move(current);
  own(of);
}

void Group::drop_current(std::string_view member_id) {
  if (find_member(member_id) == nullptr) return;
  Member& of = member(member_id);
  CurrentAssignment gone;
  gone.epoch = leave_epoch;
  gone.previous_epoch = leave_epoch;
  gone.state = of.current.state;
  put_current(member_id, std::move(gone));
}

void Group::drop_member(std::string_view member_id) {
  if (find_member(member_id) == nullptr) return;
  Member& of = member(member_id);
  disown(of);
  if (of.metadata) change_instance(member_id, of.metadata->instance_id, std::nullopt);
  if (of.metadata) count(member_id, *of.metadata, -1);
  endpoint_table.outdate(member_id);
  erase_member(member_id);
}

void Group::put_offsets(std::string_view member_id, TaskOffsets offsets) {
  if (Member* of = member_to_note(member_id)) of->offsets = std::move(offsets);
}

void Group::put_progress(std::string_view member_id, ClassicProgress progress) {
  if (Member* of = member_to_note(member_id)) of->progress = progress;
}

void Group::put_silence(std::string_view member_id, std::optional<std::int64_t> since_ms) {
  if (Member* of = member_to_note(member_id)) of->silent_since_ms = since_ms;
}

void Group::put_revocation(std::string_view member_id, const groups::Revocation& revocation) {
  if (Member* of = member_to_note(member_id)) of->revocation = revocation;
}

GroupState state_of(const Group& group) {
  if (group.members().empty()) return GroupState::empty;
  if (!group.topology || group.topology->epoch != group.metadata.validated_topology_epoch) {
    return GroupState::not_ready;
  }
  if (group.metadata.epoch > group.assignment_epoch) return GroupState::assigning;
  return group.is_reconciled() ? GroupState::stable : GroupState::reconciling;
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
