// The slots of a shard: requests, timers, tasks, replies, metadata. [shard]
#include "shard.hpp"

#include <algorithm>
#include <common/parse.hpp>
#include <set>

#include "assignment/advance.hpp"
#include "assignment/task_view.hpp"
#include "membership/describe.hpp"
#include "membership/heartbeat.hpp"
#include "membership/leave.hpp"
#include "streams_groups.hpp"
#include "topology/description.hpp"
#include "topology/internal_topics.hpp"

namespace muster::streams {

Shard::Shard(StreamsGroups& plugin, sdk::ShardHost host)
    : settings_(plugin.settings()),
      host_(plugin.host()),
      rebalances_(plugin.rebalances()),
      shard_(host),
      configured_(settings_.topology_updates()) {}

void Shard::replay(const sdk::Replayed& replayed, sdk::Directory& directory) {
  state_.replay(replayed, directory);
}

const Group& Shard::existing(std::string_view group) const {
  const Group* found = state_.find(group);
  if (found == nullptr)
    throw sdk::Failure(MUSTER_UNAVAILABLE, sdk::text("unknown streams group ", group));
  return *found;
}

void Shard::arm_timers(std::string_view id, const Group& group, sdk::Decision& decision) const {
  const Context context = this->context();
  Draft draft(context, id, group);
  for (const auto& [member_id, member] : group.members()) {
    draft.start_session(member_id);
    if (member.current.state != MemberState::unrevoked_tasks || !member.metadata) continue;
    draft.start_timer(
        Timer::rebalance, member_id,
        static_cast<std::uint32_t>(std::max(member.metadata->rebalance_timeout_ms, 0)));
  }
  draft.emit(decision);
}

void Shard::on_loaded(sdk::Decision& decision) const {
  for (const auto& [id, group] : state_.groups()) arm_timers(id, *group, decision);
}

void Shard::on_owner(std::string_view group, bool mine, sdk::Decision& decision) const {
  if (mine) {
    arm_timers(group, existing(group), decision);
  } else {
    configured_.forget(group);
    measurements_.forget(group);
  }
}

void Shard::decide(const sdk::Request& request, sdk::Decision& decision) const {
  const Context context = this->context();
  switch (request.api_key()) {
    case HeartbeatRequest::api_key: {
      const auto message = groups::parse<HeartbeatRequest>(request);
      return Heartbeat(context, request, message, body_).decide(decision);
    }
    case DescribeRequest::api_key:
      return describe(context, request, groups::parse<DescribeRequest>(request), decision);
    case DescriptionUpdate::api_key:
      return update_description(context, request, groups::parse<DescriptionUpdate>(request),
                                decision);
    default:
      throw sdk::Failure(MUSTER_INVALID_ARGUMENT, "this protocol does not handle this API key");
  }
}

namespace {

// Its newest heartbeat waits for the assignor.
bool is_waiting(const Group& group, std::string_view member_id) {
  return std::ranges::any_of(group.waiting, [&](const auto& entry) {
    const WaitingHeartbeat& waiting = entry.second;
    return waiting.member_id == member_id && waiting.member_epoch != overtaken_epoch;
  });
}

// Timers may fire late.
bool is_still_due(Timer timer, const Member& member) {
  if (timer == Timer::session) return true;
  return member.current.state == MemberState::unrevoked_tasks &&
         member.current.epoch != static_leave_epoch;
}

std::string_view reason(Timer timer) {
  return timer == Timer::rebalance ? "it did not revoke its tasks in time" : "its session expired";
}

}  // namespace

void Shard::on_timer(std::string_view text, sdk::Decision& decision) const {
  const auto key = parse_timer_key(text);
  if (!key) throw sdk::Failure(MUSTER_INVALID_ARGUMENT, "unknown timer key");
  const Group* group = state_.find(key->group);
  if (group == nullptr) return;
  if (key->timer == Timer::delay) return on_delay(key->group, *group, decision);
  const Member* member = group->find_member(key->member);
  if (member == nullptr || !is_still_due(key->timer, *member)) return;
  if (key->timer == Timer::rebalance && is_waiting(*group, key->member)) {
    // What it has given up may be said in there and is looked at once the wait is over.
    return decision.timer(text, std::max(settings_.assignor_wait_ms(), 1U));
  }
  host_.info("group ", key->group, ": member ", key->member, " is removed: ", reason(key->timer));
  const Context context = this->context();
  Draft draft(context, key->group, *group);
  remove_member(draft, key->member);
  draft.emit(decision);
}

// The first assignment has waited long enough, for whoever has come and is still there.
void Shard::on_delay(std::string_view id, const Group& group, sdk::Decision& decision) const {
  if (!group.notes.is_delayed) return;
  const Context context = this->context();
  Draft draft(context, id, group);
  draft.notes.is_delayed = false;
  // As in Kafka nothing is assigned that only the heartbeat has seen that made the group.
  if (!group.members().empty() && group.topology && group.configured_with) {
    const auto& configured = configured_.of(id, group.topology, context.metadata());
    if (configured) assign_after_delay(draft, *configured);
  }
  draft.emit(decision);
}

void Shard::on_expired(std::uint64_t token, sdk::Decision& decision) const {
  const std::string* id = state_.waiting_at(token);
  if (id == nullptr) return;  // its group is gone; the host refuses it
  const Context context = this->context();
  Draft draft(context, *id, existing(*id));
  answer_waiting(draft, token, nullptr);
  draft.emit(decision);
}

void Shard::task_input(const sdk::Task& task, sdk::InputSink& out) const {
  const auto key = parse_offload_key(task.key);
  if (!key) throw sdk::Failure(MUSTER_INVALID_ARGUMENT, "unknown task key");
  const std::string_view id = key->group;
  const Group& group = existing(id);
  const Context context = this->context();
  if (!group.topology) throw sdk::Failure(MUSTER_UNAVAILABLE, "the group has no topology");
  const auto& configured = configured_.of(id, group.topology, context.metadata());
  if (!configured || !configured->is_ready()) {
    throw sdk::Failure(MUSTER_UNAVAILABLE, "the group's topology is no longer ready");
  }
  out.tasks(GroupTaskView({id, group, *configured, settings_}).table());
}

void Shard::on_task(const sdk::Task& task, const sdk::TaskResult& result,
                    sdk::Decision& decision) const {
  const auto key = parse_offload_key(task.key);
  if (!key) throw sdk::Failure(MUSTER_INVALID_ARGUMENT, "unknown task key");
  const Group* group = state_.find(key->group);
  if (group == nullptr) return;  // gone meanwhile
  if (settings_.shadow_assignor(key->group).empty()) {
    measurements_.forget(key->group);
  } else {
    measurements_.take(host_, *key, task, result);
  }
  if (key->offload == Offload::shadow) return;
  const Context context = this->context();
  Draft draft(context, key->group, *group);
  on_assignment(task, result, draft);
  draft.emit(decision);
}

// A result is used if it is newer than the target the group has, even if the group has moved on
// since. The group keeps its last good assignment where an assignor fails.
void Shard::on_assignment(const sdk::Task& task, const sdk::TaskResult& result,
                          Draft& draft) const {
  const auto epoch = static_cast<std::int32_t>(task.epoch);
  if (draft.notes.asked_epoch == 0 || epoch > draft.notes.asked_epoch) return;
  if (result.ok() && is_of_former_group(draft.group, epoch, result.tasks())) return;
  const bool is_last = epoch == draft.notes.asked_epoch;
  const bool is_of_no_use = result.ok() && is_of_former_topology(draft.group, result.tasks());
  if (is_last) draft.notes.asked_epoch = 0;
  NewTargets targets;
  std::optional<NewAssignment> assignment;
  if (!result.ok()) {
    draft.notes.assignor_failed_at_ms = draft.context.monotonic_ms();
    host_.error("group ", draft.group_id, ": no assignment was computed for epoch ", epoch, " by '",
                task.kind, "'; keeping the previous assignment");
  } else if (!is_of_no_use && epoch > draft.group.assignment_epoch) {
    draft.notes.assignor_failed_at_ms = 0;
    targets = apply_assignment(draft, epoch, result.tasks());
    assignment.emplace(NewAssignment{epoch, targets});
  }
  for (const auto& [token, waiting] : draft.group.waiting) {
    const bool waits_for_more = waiting.wanted_epoch > epoch && !is_last;
    if (!waits_for_more) answer_waiting(draft, token, assignment ? &*assignment : nullptr);
  }
}

void Shard::on_reply(std::uint64_t token, const sdk::Reply& reply, sdk::Decision& decision) const {
  const auto found = std::ranges::find_if(
      state_.groups(), [&](const auto& entry) { return waits_for(*entry.second, token); });
  if (found == state_.groups().end()) return;  // gone meanwhile
  const Context context = this->context();
  Draft draft(context, found->first, *found->second);
  note_created(draft, token, reply);
  draft.emit(decision);
}

void Shard::on_metadata(const sdk::Metadata&, sdk::TopicChanges changes,
                        sdk::Decision& decision) const {
  std::set<std::string_view> stale;
  for (const sdk::TopicChange& change : changes) {
    if (const auto* groups = state_.groups_of(change.name)) {
      stale.insert(groups->begin(), groups->end());
    }
  }
  const Context context = this->context();
  for (const std::string_view id : stale) {
    Draft draft(context, id, existing(id));
    draft.notes.refresh_wanted = true;
    draft.emit(decision);
  }
}

}  // namespace muster::streams
