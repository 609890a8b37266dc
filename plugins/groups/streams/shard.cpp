// The slots of a shard: requests, timers, tasks, replies, metadata. [shard]
#include "shard.hpp"

#include <algorithm>
#include <array>
#include <bit>
#include <common/parse.hpp>
#include <common/pauses.hpp>
#include <set>

#include "assignment/advance.hpp"
#include "assignment/changelogs.hpp"
#include "assignment/task_view.hpp"
#include "classic/classic_member.hpp"
#include "membership/describe.hpp"
#include "membership/heartbeat.hpp"
#include "membership/leave.hpp"
#include "streams_groups.hpp"
#include "topology/description.hpp"
#include "topology/internal_topics.hpp"
#include "topology/switching.hpp"

namespace muster::streams {

Shard::Shard(StreamsGroups& plugin, sdk::ShardHost host)
    : settings_(plugin.settings()),
      host_(plugin.host()),
      rebalances_(plugin.rebalances()),
      shard_(host),
      configured_(settings_.topology_updates()) {}

void Shard::replay(const sdk::Replayed& replayed, sdk::Directory& directory) {
  state_.replay(replayed, directory);
  if (const auto removed = std::exchange(state_.removed, std::nullopt)) forget(*removed);
}

void Shard::forget(std::string_view group) const {
  configured_.forget(group);
  memory_.waiting_gauges.erase(std::string(group));
  previews.measurements.forget(group);
  previews.restorations.erase(std::string(group));
}

void Shard::arm_timers(std::string_view id, const Group& group, sdk::Decision& decision) const {
  const Context context = this->context();
  Draft draft(context, id, group);
  for (const auto& [member_id, member] : group.members()) {
    if (classic_of(member) != nullptr) {
      draft.start_session(member_id, *member.metadata);
      continue;
    }
    draft.start_session(member_id);
    if (member.current.state != MemberState::unrevoked_tasks || !member.metadata) continue;
    draft.start_revocation(member_id, member.metadata->rebalance_timeout_ms,
                           settings_.topology_updates() == TopologyUpdates::kip);
  }
  draft.emit(decision);
}

void Shard::on_loaded(sdk::Decision& decision) const {
  ShardBase::on_loaded(decision);
  for (const auto& [id, group] : state_.groups()) {
    arm_timers(id, *group, decision);
    memory_.sessions_restarted_ms = context().monotonic_ms();
    if (!group->has_endpoints() || settings_.imitates_kafka()) continue;
    // Counting from 0 or from the clock could reach the number under which a member has older
    // endpoints.
    edit(id, decision, [](Draft& draft) {
      std::array<std::uint8_t, sizeof(std::int32_t)> random{};
      draft.context.host.fill_random(random);
      draft.notes.endpoint_epoch = std::bit_cast<std::int32_t>(random) & 0x3fffffff;
    });
  }
}

void Shard::on_owner(std::string_view group, bool mine, sdk::Decision& decision) const {
  if (mine) {
    arm_timers(group, existing(group), decision);
  } else {
    forget(group);
  }
}

void Shard::decide(const sdk::Request& request, sdk::Decision& decision) const {
  if (groups::is_assignor_request(request)) return decide_assignor_request(request, decision);
  const Context context = this->context();
  if (groups::is_classic_request(request)) return decide_classic(context, request, decision);
  switch (request.api_key()) {
    case HeartbeatRequest::api_key: {
      const auto message = groups::parse<HeartbeatRequest>(request);
      return Heartbeat(context, request, message, body_).decide(decision);
    }
    case groups::SteerRequest::api_key: return decide_steering(request, decision);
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

// The first assignment has waited long enough, for whoever has come and is still there.
void end_delay(Draft& draft) {
  const Group& group = draft.group;
  if (!group.notes.is_delayed) return;
  draft.notes.is_delayed = false;
  // As in Kafka nothing is assigned that only the heartbeat has seen that made the group.
  if (group.members().empty() || !group.topology || !group.configured_with) return;
  const auto& configured =
      draft.context.configured.of(draft.group_id, group.topology, draft.context.metadata());
  if (configured) assign_after_delay(draft, *configured);
}

// Timers may fire late.
bool is_still_due(Timer timer, const Member& member) {
  if (timer == Timer::session) return true;
  if (classic_of(member) != nullptr) {
    return timer == Timer::sync || (timer == Timer::join && member.progress.is_asked_to_rejoin);
  }
  return timer == Timer::rebalance && member.current.state == MemberState::unrevoked_tasks &&
         member.current.epoch != static_leave_epoch && !member.revocation.released_since_ms;
}

std::string_view reason(Timer timer) {
  if (timer == Timer::join) return "it did not rejoin in time";
  if (timer == Timer::sync) return "it did not fetch its assignment in time";
  return timer == Timer::rebalance ? "it did not revoke its tasks in time" : "its session expired";
}

}  // namespace

void Shard::on_group_timer(Draft& draft, const TimerKey& key, sdk::Decision&) {
  if (key.timer == Timer::delay) return end_delay(draft);
  if (key.timer == Timer::topology) return review_switch(draft);
  const Member* member = draft.group.find_member(key.member);
  if (member == nullptr || !is_still_due(key.timer, *member)) return;
  if (draft.times_out(key, reason(key.timer))) remove_members(draft, {key.member});
}

void Shard::write_view(const groups::OffloadKey& key, const Group& group,
                       sdk::InputSink& out) const {
  const Context context = this->context();
  if (!group.topology) throw sdk::Failure(MUSTER_UNAVAILABLE, "the group has no topology");
  const auto& configured = configured_.of(key.group, group.topology, context.metadata());
  if (!configured || !configured->is_ready()) {
    throw sdk::Failure(MUSTER_UNAVAILABLE, "the group's topology is no longer ready");
  }
  const Draft draft(context, key.group, group);
  const groups::Steering& steering = draft.steering();
  // Nobody runs a withheld task, so only the target knows its owner.
  const bool withholds = has_pause(steering) || has_reset(steering) || steering.drains_all ||
                         !steering.unowned.empty();
  const groups::DryRunOptions& options = previews.options_of(key);
  const bool keeps_owners =
      options.keeps_owners != 0 || groups::keeps_owners(key, group.schedule) != 0;
  const GroupTaskView view({key.group, group, *configured, settings_, context.now_ms(),
                            withholds || keeps_owners, options.drained(draft).omitted,
                            options.tags(settings_, key.group)});
  muster_task_assignor_view table = view.table();
  if (const auto replicas = options.standby_replicas) {
    table.num_standby_replicas = *replicas;
  }
  const auto pauses = groups::report_pauses(steering, table);
  out.tasks(table);
}

void Shard::on_reply(std::uint64_t token, const sdk::Reply& reply, sdk::Decision& decision) const {
  if (on_steering_reply(token, reply, decision)) return;
  if (const auto lookup = memory_.lookups.extract(token)) {
    return edit(lookup.mapped().group, decision,
                [&](Draft& draft) { note_changelogs(draft, lookup.mapped(), reply); });
  }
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
  review_steering(changes, decision);
  for (const std::string_view id : groups_reading(changes)) {
    edit(id, decision, [](Draft& draft) { draft.notes.refresh_wanted = true; });
  }
}

}  // namespace muster::streams
