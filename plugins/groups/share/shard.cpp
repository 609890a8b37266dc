// The slots of a shard: requests, timers, tasks, metadata. [shard]
#include "shard.hpp"

#include <common/parse.hpp>
#include <muster/sdk/keys.hpp>
#include <muster/sdk/text.hpp>

#include <optional>
#include <set>
#include <vector>

#include "acknowledging/share_acknowledge.hpp"
#include "call_tokens.hpp"
#include "dead_letters/courier.hpp"
#include "fetching/deliver.hpp"
#include "fetching/fetch_plan.hpp"
#include "fetching/leader_changes.hpp"
#include "fetching/share_fetch.hpp"
#include "fetching/topics_gone.hpp"
#include "membership/advance.hpp"
#include "membership/describe.hpp"
#include "membership/heartbeat.hpp"
#include "membership/initialising.hpp"
#include "membership/leave.hpp"
#include "membership/target.hpp"
#include "ordering/ordered_delivery.hpp"
#include "ordering/read_ahead.hpp"
#include "sessions/close_session.hpp"
#include "share_groups.hpp"
#include "state/requests.hpp"
#include "state/topic_deletion.hpp"
#include "upstream/keeper.hpp"

namespace muster::share {

Shard::Shard(ShareGroups& plugin, sdk::ShardHost host)
    : settings_(plugin.settings()),
      host_(plugin.host()),
      rebalances_(plugin.rebalances()),
      sessions_(plugin.sessions()),
      shard_(host),
      state_(plugin.host(), plugin.sessions(), plugin.cache()) {}

DeliveryContext Shard::delivery() const {
  return {state_.delivery(),
          state_.stored(),
          settings_,
          host_,
          shard_,
          sessions_,
          topic_metrics_,
          scratch_,
          state_.outboxes(),
          state_.steering(),
          state_};
}

void Shard::replay(const sdk::Replayed& replayed, sdk::Directory& directory) {
  state_.replay(replayed, directory);
}

// Sessions start anew, and what was to get its state when the shard was lost gets it now.
void Shard::on_loaded(sdk::Decision& decision) const {
  ShardBase::on_loaded(decision);
  const Context context = this->context();
  for (const auto& [id, group] : state_.groups()) {
    Draft draft(context, id, *group);
    for (const auto& [member_id, member] : group->members()) draft.start_session(member_id);
    if (group->state_partitions() && !group->state_partitions()->initializing.empty()) {
      draft.start_timer(Timer::initialize, {}, 0);
    }
    draft.emit(decision);
    review_copy(state_, id, decision);
    if (settings_.is_ordered(id)) {
      const DeliveryContext delivering = delivery();
      DeliveryStep step(delivering, id, decision);
      await_members(step);
    }
  }
  MissingTopics::watch(topics_with_state(), context.metadata(), decision);
  resume_letters(state_.stored(), decision);
}

std::set<protocol::Uuid> Shard::topics_with_state() const {
  std::set<protocol::Uuid> topics;
  state_.stored().each([&](std::string_view, const TopicPartition& at, const StoredState&) {
    topics.insert(at.topic_id);
  });
  const auto add = [&](const auto& named) {
    for (const auto& entry : named) topics.insert(entry.first.template as<protocol::Uuid>());
  };
  for (const auto& [id, group] : state_.groups()) {
    if (!group->state_partitions()) continue;
    add(group->state_partitions()->initializing);
    add(group->state_partitions()->initialized);
    add(group->state_partitions()->deleting);
  }
  return topics;
}

void Shard::decide(const sdk::Request& request, sdk::Decision& decision) const {
  if (groups::is_assignor_request(request)) return decide_assignor_request(request, decision);
  const Context context = this->context();
  if (is_state_request(request.api_key())) return decide_state_request(context, request, decision);
  switch (request.api_key()) {
    case HeartbeatRequest::api_key: {
      const auto message = groups::parse<HeartbeatRequest>(request);
      return Heartbeat(context, request, message, body_).decide(decision);
    }
    case groups::SteerRequest::api_key: return decide_steering(request, decision);
    case DescribeRequest::api_key:
      return describe(context, request, groups::parse<DescribeRequest>(request), decision);
    case ShareFetchRequest::api_key:
      return share_fetch(delivery(), request, groups::parse<ShareFetchRequest>(request), decision);
    case ShareAcknowledgeRequest::api_key:
      return share_acknowledge(delivery(), request, groups::parse<ShareAcknowledgeRequest>(request),
                               decision);
    default:
      throw sdk::Failure(MUSTER_INVALID_ARGUMENT, "this protocol does not handle this API key");
  }
}

void Shard::on_timer(std::string_view text, sdk::Decision& decision) const {
  if (const auto timer = parse_delivery_timer(text)) {
    return on_delivery_timer(delivery(), *timer, decision);
  }
  if (const auto timer = parse_letters_timer(text)) {
    return on_letter_timer(delivery(), *timer, decision);
  }
  if (sdk::take_prefix(text, copy_timer)) return on_copy_timer(context(), text, decision);
  if (text == MissingTopics::timer_key) return state_.missing_topics().on_timer(decision);
  ShardBase::on_timer(text, decision);
}

void Shard::on_group_timer(Draft& draft, const TimerKey& key, sdk::Decision& decision) {
  if (key.timer == Timer::initialize) return give_state(draft, decision);
  if (draft.group.find_member(key.member) == nullptr) return;
  if (!draft.times_out(key, "its session expired")) return;
  remove_member(draft, key.member);
  if (draft.context.settings.is_ordered(draft.group_id))
    draft.release_work_of(key.member, decision);
}

void Shard::on_expired(std::uint64_t token, sdk::Decision& decision) const {
  if (state_.waiting_at(token) == nullptr) return expire_fetch(delivery(), token, decision);
  ShardBase::on_expired(token, decision);
}

void Shard::on_reconfigured(std::string_view id, sdk::Decision& decision) const {
  ShardBase::on_reconfigured(id, decision);
  const DeliveryContext context = delivery();
  const auto follow_configs = [&](std::string_view group) {
    DeliveryStep step(context, group, decision);
    end_long_delays(step);
    retry_letters(step);
    review_ordering(step);
    step.finish();
  };
  if (!id.empty()) return follow_configs(id);
  // A reload may have changed the configs of any group.
  for (const auto& entry : state_.groups()) follow_configs(entry.first);
}

void Shard::task_input(const sdk::Task& task, sdk::InputSink& out) const {
  if (task.kind != split_work) return ShardBase::task_input(task, out);
  out.bytes(split_input(delivery(), task));
}

void Shard::on_task(const sdk::Task& task, const sdk::TaskResult& result,
                    sdk::Decision& decision) const {
  if (task.kind != split_work) return ShardBase::on_task(task, result, decision);
  take_split(delivery(), task, result, decision);
}

void Shard::on_disconnect(std::uint64_t connection, sdk::Decision& decision) const {
  close_sessions_of(delivery(), connection, decision);
}

void Shard::write_view(const groups::OffloadKey& key, const Group& group,
                       sdk::InputSink& out) const {
  share::write_view(context(), key.group, group, previews.options_of(key), out);
}

void Shard::on_reply(std::uint64_t token, const sdk::Reply& reply, sdk::Decision& decision) const {
  if (on_steering_reply(token, reply, decision)) return;
  if (is_delivery_call(token)) return on_delivery_reply(delivery(), token, reply, decision);
  if (is_letter_call(token)) return on_letter_reply(delivery(), token, reply, decision);
  if (is_copy_call(token)) return on_copy_reply(context(), token, reply, decision);
  if (token == missing_topics_token) {
    const auto deleted = state_.missing_topics().on_reply(reply, shard_.metadata(),
                                                          context().monotonic_ms(), decision);
    return refresh({}, deleted, decision);
  }
  if ((token & description_token) != 0) answer_description(context(), token, reply, decision);
}

void Shard::on_metadata(const sdk::Metadata&, sdk::TopicChanges changes,
                        sdk::Decision& decision) const {
  std::vector<groups::TopicId> deleted;
  for (const sdk::TopicChange& change : changes) {
    if (change.what == sdk::Change::deleted) deleted.push_back(groups::TopicId::of(change.id));
  }
  review_steering(changes, decision);
  refresh(groups_reading(changes), deleted, decision);
}

void Shard::refresh(std::set<std::string_view> stale, std::span<const groups::TopicId> deleted,
                    sdk::Decision& decision) const {
  for (const groups::TopicId& topic : deleted) {
    const auto id = topic.as<protocol::Uuid>();
    const auto& groups = state_.groups_by_state_topic().of(id);
    stale.insert(groups.begin(), groups.end());
  }
  drop_gone_topics(delivery(), deleted, decision);
  const Context context = this->context();
  for (const std::string_view id : stale) {
    Draft draft(context, id, existing(id));
    draft.notes.refresh_wanted = true;
    forget_topics(draft, deleted);
    draft.emit(decision);
  }
  if (!deleted.empty()) delete_topics(context.stored(), deleted, decision);
}

}  // namespace muster::share
