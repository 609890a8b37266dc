#include "classic/downgrade.hpp"

#include <common/classic_records.hpp>

#include <utility>
#include <vector>

#include "classic/translation.hpp"
#include "membership/answer.hpp"

namespace muster::streams {
namespace {

// The record lists what members may still run, so that nobody else gets it if the group is upgraded
// again before its rebalance ends.
HeldTasks still_running(const CurrentAssignment& current) {
  HeldTasks tasks = current.assigned;
  const ActiveTasks& revoking = current.pending_revocation.active;
  tasks.active.insert(tasks.active.end(), revoking.begin(), revoking.end());
  normalise(tasks.active);
  extract(tasks.standby, revoking);
  return tasks;
}

void write_classic_group(Draft& draft, const groups::ClassicGroup& classic) {
  const Group& group = draft.group;
  const sdk::Metadata topics = draft.context.metadata();
  const auto& configured = draft.context.configured.of(draft.group_id, group.topology, topics);
  const AssignmentWriter writer(configured ? &*configured : nullptr, counts_of(topics));
  draft.records.remove_whole_group(group);
  draft.records.add(groups::classic_record(
      draft.group_id, classic, [&](std::size_t index, protocol::Bytes subscription) {
        const Member& member = *group.find_member(classic.members[index].id);
        return writer.write(still_running(member.current), subscription, nullptr);
      }));
}

}  // namespace

bool try_downgrade(Draft& draft, const groups::LeavingMembers& leaving) {
  const Group& group = draft.group;
  const std::size_t staying = group.members().size() - leaving.size();
  if (staying == 0 || staying > group.classic_members() || !group.topology ||
      !draft.notes.shutdown_requested_by.empty() || is_steered(draft.steering()) ||
      !draft.context.settings.may_become_classic(staying)) {
    return false;
  }
  groups::ClassicGroup classic;
  for (const auto& [id, member] : group.members()) {
    if (leaving.contains(id)) continue;
    if (classic.members.empty()) classic.generation = member.current.epoch;
    if (classic_of(member) == nullptr || member.current.epoch != classic.generation) return false;
    classic.members.emplace_back(id, *member.metadata);
  }
  write_classic_group(draft, classic);
  for (const auto& [id, member] : group.members()) draft.cancel_timers(id);
  if (group.notes.is_delayed) draft.cancel_timer(Timer::delay, {});
  // Only streams members wait for an assignor, and they are all gone.
  for (const auto& [token, waiting] : group.waiting) {
    protocol::Buffer body;
    encode(Refusal{protocol::Error::unknown_member_id, std::nullopt}, waiting.version, body);
    draft.complete(token, std::move(body));
  }
  draft.context.host.info("group ", draft.group_id, " is downgraded to a classic group");
  return true;
}

}  // namespace muster::streams
