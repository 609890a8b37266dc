// The slots of a shard: requests, timers, tasks, metadata. [shard]
#include "shard.hpp"

#include <algorithm>
#include <common/group_lookup.hpp>
#include <common/parse.hpp>
#include <common/scheduler.hpp>
#include <set>

#include "assignment/advance.hpp"
#include "classic/classic_join.hpp"
#include "classic/classic_member.hpp"
#include "classic/co_partitioning.hpp"
#include "classic/server_assignment.hpp"
#include "consumer_groups.hpp"
#include "draft.hpp"
#include "expressions/regex.hpp"
#include "membership/describe.hpp"
#include "membership/leave.hpp"

namespace muster::consumer {

Shard::Shard(ConsumerGroups& plugin, sdk::ShardHost host)
    : settings_(plugin.settings()),
      host_(plugin.host()),
      rebalances_(plugin.rebalances()),
      shard_(host) {}

void Shard::replay(const sdk::Replayed& replayed, sdk::Directory& directory) {
  state_.replay(replayed, directory);
}

void Shard::arm_timers(std::string_view id, const Group& group, sdk::Decision& decision) const {
  const Context context = this->context();
  Draft draft(context, id, group);
  const std::uint32_t timeout_ms = settings_.session_timeout_ms(id);
  for (const auto& [member_id, member] : group.members()) {
    const auto& classic = member.metadata.classic;
    decision.timer(group.session_key(member_id),
                   classic ? to_timeout(classic->session_timeout_ms) : timeout_ms);
    if (member.current.state == MemberState::unrevoked_partitions && !classic) {
      draft.start_revocation(member_id, member.metadata.rebalance_timeout_ms, true);
    }
  }
  draft.emit(decision);
}

void Shard::on_loaded(sdk::Decision& decision) const {
  ShardBase::on_loaded(decision);
  for (const auto& [id, group] : state_.groups()) arm_timers(id, *group, decision);
  schedule_conversions(context(), {}, decision);
  ClassicPreviews::start_shadow_periods(context(), decision);
}

void Shard::on_reconfigured(std::string_view group, sdk::Decision& decision) const {
  ShardBase::on_reconfigured(group, decision);
  schedule_conversions(context(), group, decision);
  if (group.empty()) return ClassicPreviews::start_shadow_periods(context(), decision);
  classic_previews_.start_shadow(context(), group, decision);
  if (settings_.successor_wait_ms(group) == 0 || settings_.assigns_classic_members(group)) return;
  const auto listed = groups::listed_here(shard_, group);
  if (listed && listed->type == "classic") {
    host_.warn("group ", group, ": ", base::successor_wait_config,
               " has no effect while its clients assign; set consumer.assignor.name too");
  }
}

void Shard::on_timer(std::string_view text, sdk::Decision& decision) const {
  const TimerKey key = groups::parse_timer_key(text);
  if (key.timer == Timer::convert) return on_conversion_timer(context(), key.group, decision);
  if (key.timer == Timer::shadow && state_.find(key.group) == nullptr)
    return classic_previews_.on_shadow_period(context(), key.group, decision);
  ShardBase::on_timer(text, decision);
}

void Shard::on_owner(std::string_view group, bool mine, sdk::Decision& decision) const {
  if (!mine) return previews.measurements.forget(group);
  arm_timers(group, existing(group), decision);
  edit(group, decision, [](Draft& draft) { groups::Scheduler(draft).on_converted(); });
}

void Shard::decide(const sdk::Request& request, sdk::Decision& decision) const {
  const Context context = this->context();
  if (groups::is_assignor_request(request)) {
    if (classic_previews_.decide(context, request, decision)) return;
    return decide_assignor_request(request, decision);
  }
  switch (request.api_key()) {
    case HeartbeatRequest::api_key: {
      const auto message = groups::parse<HeartbeatRequest>(request);
      return Heartbeat(context, request, message, body_).decide(decision);
    }
    case groups::SteerRequest::api_key: return steer(request, decision);
    case DescribeRequest::api_key:
      return describe(context, request, groups::parse<DescribeRequest>(request), decision);
    case ClassicDescribeRequest::api_key:
      return describe_as_classic(context, request, groups::parse<ClassicDescribeRequest>(request),
                                 decision);
    case JoinRequest::api_key: {
      const auto message = groups::parse<JoinRequest>(request);
      return ClassicJoin(context, request, message).decide(decision);
    }
    case SyncRequest::api_key:
      return sync(context, request, groups::parse<SyncRequest>(request), decision);
    case BeatRequest::api_key:
      return beat(context, request, groups::parse<BeatRequest>(request), decision);
    case LeaveRequest::api_key:
      return leave(context, request, groups::parse<LeaveRequest>(request), decision);
    default:
      throw sdk::Failure(MUSTER_INVALID_ARGUMENT, "this protocol does not handle this API key");
  }
}

namespace {

// Timers may fire late. What a classic member was to do in time it need not do as another one.
bool is_still_due(const Group& group, const TimerKey& key, const Member& member) {
  const bool is_classic = member.metadata.classic.has_value();
  switch (key.timer) {
    case Timer::rebalance:
      return !is_classic && member.current.state == MemberState::unrevoked_partitions &&
             member.current.epoch != static_leave_epoch && !member.revocation().released_since_ms;
    case Timer::join: return is_classic && group.asked_to_rejoin().contains(key.member);
    case Timer::sync: return is_classic;
    default: break;
  }
  return true;
}

std::string_view reason(Timer timer) {
  switch (timer) {
    case Timer::rebalance: return "it did not revoke its partitions in time";
    case Timer::join: return "it did not rejoin in time";
    case Timer::sync: return "it did not fetch its assignment in time";
    default: break;
  }
  return "its session expired";
}

}  // namespace

void Shard::on_group_timer(Draft& draft, const TimerKey& key, sdk::Decision&) {
  if (key.timer == Timer::successor) return draft.end_successor_wait(key.member);
  const Member* member = draft.group.find_member(key.member);
  if (member == nullptr || !is_still_due(draft.group, key, *member)) return;
  if (draft.times_out(key, reason(key.timer))) remove_members(draft, {key.member});
}

void Shard::task_input(const sdk::Task& task, sdk::InputSink& out) const {
  const groups::OffloadKey key = groups::parse_offload_key(task.key);
  if (const Group* copy = classic_previews_.group_of(task)) return write_input(key, *copy, out);
  if (key.offload != Offload::regex) return ShardBase::task_input(task, out);
  out.bytes(regex_input(context(), key.group, existing(key.group)));
}

// It shows whether a new assignor will separate the partitions that `range` keeps together.
bool Shard::needs_outlook(const Group& group) {
  const groups::FallbackState& fallback = group.schedule.fallback;
  return may_rely_on_range(group) && group.subscribed_topics().counts().size() > 1 &&
         group.made_by != fallback.wanted && !is_range(fallback.wanted) &&
         !fallback.has_split_pairs();
}

void Shard::write_view(const groups::OffloadKey& key, const Group& group,
                       sdk::InputSink& out) const {
  consumer::write_view(context(), key.group, group, previews.options_of(key), out);
}

void Shard::on_task(const sdk::Task& task, const sdk::TaskResult& result,
                    sdk::Decision& decision) const {
  const groups::OffloadKey key = groups::parse_offload_key(task.key);
  if (classic_previews_.on_task(context(), task, result, decision)) return;
  if (key.offload != Offload::regex) return ShardBase::on_task(task, result, decision);
  edit(key.group, decision, [&](Draft& draft) { on_matches(result, draft); });
}

void Shard::on_matches(const sdk::TaskResult& result, Draft& draft) const {
  draft.notes.regex_run.reset();
  if (result.ok()) return apply_matches(draft, result.bytes());
  host_.warn("group ", draft.group_id, ": cannot resolve its regular expression subscriptions");
}

void Shard::on_metadata(const sdk::Metadata& metadata, sdk::TopicChanges changes,
                        sdk::Decision& decision) const {
  const auto is_new = [](const sdk::TopicChange& one) { return one.what == sdk::Change::created; };
  if (std::any_of(changes.begin(), changes.end(), is_new)) {
    const NewTopicsNote note{static_cast<std::int64_t>(metadata.version())};
    groups::emit(decision, Notes::encode({}, note));
  }
  review_steering(changes, decision);
  for (const std::string_view id : groups_reading(changes)) {
    edit(id, decision, [](Draft& draft) { draft.notes.refresh_wanted = true; });
  }
}

}  // namespace muster::consumer
