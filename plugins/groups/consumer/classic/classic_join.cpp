// JoinGroup of a classic member in a consumer group: it becomes a member like any other, is
// assigned by the server, and learns its partitions from SyncGroup. [shard]
#include "classic/classic_join.hpp"

#include <algorithm>

#include "assignment/advance.hpp"
#include "classic/downgrade.hpp"
#include "classic/embedded_protocol.hpp"
#include "classic/server_assignment.hpp"
#include "classic/sparing.hpp"
#include "membership/member_update.hpp"

namespace muster::consumer {
namespace {

using protocol::Error;

// One of its protocols must be known to every classic member there is.
bool is_supported(const Group& group, const JoinRequest& join) {
  if (join.protocol_type != consumer_protocol_type) return false;
  const auto members = static_cast<std::int32_t>(group.classic_members());
  return std::ranges::any_of(join.protocols, [&](const auto& protocol) {
    const auto found = group.classic_protocols().find(protocol.name);
    return (found == group.classic_protocols().end() ? 0 : found->second) == members;
  });
}

bool claims_partitions(const protocol::JoinGroupRequest& join) {
  const auto subscription = read_subscription(join.protocols.front().metadata);
  return subscription && !subscription->owned_partitions.empty();
}

JoinRefusal to_join_refusal(const Refusal& refusal) { return {refusal.error, {}}; }

}  // namespace

void ClassicJoin::respond(sdk::Decision& decision, const JoinAnswer& answer) const {
  groups::respond(decision, request_, answer);
}

void ClassicJoin::respond(sdk::Decision& decision, const JoinRefusal& refusal) const {
  groups::respond(decision, request_, refusal);
}

void ClassicJoin::decide(sdk::Decision& decision) const {
  if (const auto refusal =
          groups::check_join(message_, request_, context_.host, context_.settings)) {
    return respond(decision, *refusal);
  }
  const Group* group = context_.state.find(message_.group_id);
  if (group == nullptr) {
    // Asked in place of a classic protocol that is not loaded.
    return respond(decision, JoinRefusal{Error::inconsistent_group_protocol, {}});
  }
  // Without members it is anybody's: the classic protocol may take it over.
  if (group->members().empty() && !context_.is_steered(message_.group_id) &&
      (message_.protocol_type != consumer_protocol_type || message_.protocols.empty() ||
       !stays_when_empty(context_, message_.group_id, *group, message_.protocols.front().name))) {
    return decision.hand_on();
  }

  const std::string member_id = message_.member_id.empty() ? groups::new_member_id(context_.host)
                                                           : std::string(message_.member_id);
  JoinRefusal refusal = check(*group);
  // kafka-python still lists the partitions that it has lost. It is admitted at once, because its
  // second join would look like that of a removed member.
  if (refusal.error == Error::none && groups::needs_member_id(message_, request_.version()) &&
      !claims_partitions(message_)) {
    refusal = {Error::member_id_required, member_id};
  }
  if (refusal.error != Error::none) return respond(decision, refusal);
  if (const auto refused = join(*group, member_id, decision)) respond(decision, *refused);
}

JoinRefusal ClassicJoin::check(const Group& group) const {
  if (!context_.settings.classic_members_allowed()) {
    return {Error::inconsistent_group_protocol, {}};
  }
  if (const auto full =
          check_size(context_, group, message_.member_id, message_.group_instance_id)) {
    return to_join_refusal(*full);
  }
  if (!is_supported(group, message_) && !needs_no_common_protocol(group)) {
    return {Error::inconsistent_group_protocol, {}};
  }
  if (is_lost(group)) return {Error::unknown_member_id, message_.member_id};
  return {};
}

// Only client-side assignors must agree. A custom one may have to run, so it still must.
bool ClassicJoin::needs_no_common_protocol(const Group& group) const {
  if (message_.protocol_type != consumer_protocol_type || message_.protocols.empty() ||
      !is_server_assigned(context_, message_.group_id, group)) {
    return false;
  }
  const std::string_view preferred = message_.protocols.front().name;
  return is_stock_assignor(preferred) || is_preferred_by_a_member(group, preferred);
}

// Removed, and does not know it yet: what it owns may be another's by now, and it gives that up
// only if it is told that it is nobody. Kafka makes a member of it again.
bool ClassicJoin::is_lost(const Group& group) const {
  if (message_.member_id.empty() || message_.group_instance_id) return false;
  if (group.find_member(message_.member_id) != nullptr) return false;
  return claims_partitions(message_);
}

std::optional<MemberMetadata> ClassicJoin::updated(const MemberMetadata& before) const {
  const protocol::Bytes bytes = message_.protocols.front().metadata;
  // A member that was admitted leniently may still rejoin after the option is removed.
  const bool is_lenient =
      context_.assigns_classic_members(message_.group_id) ||
      (before.classic && !read_subscription(before.classic->first_protocol().metadata));
  const auto subscription =
      is_lenient ? read_subscription_leniently(bytes) : read_subscription(bytes);
  if (!subscription) return std::nullopt;
  MemberMetadata after = before;
  if (message_.group_instance_id) after.instance_id = std::string(*message_.group_instance_id);
  if (subscription->rack_id && !subscription->rack_id->empty()) {
    after.rack_id = std::string(*subscription->rack_id);
  }
  const std::int32_t timeout_ms = groups::rebalance_timeout_of(message_, request_.version());
  if (timeout_ms != -1) after.rebalance_timeout_ms = timeout_ms;
  after.topic_names = std::make_shared<const TopicNames>(to_topic_names(subscription->topics));
  after.topic_regex = "";  // classic members have none
  after.client_id = request_.client_id();
  after.client_host = request_.client_host();
  after.classic = ClassicMemberMetadata::of(message_.session_timeout_ms, message_.protocols);
  return after;
}

// An eager member lists none: it has revoked all of them.
Partitions ClassicJoin::owned() const {
  const auto subscription = read_subscription_leniently(message_.protocols.front().metadata);
  return to_partitions(subscription->owned_partitions, context_.metadata());
}

std::optional<JoinRefusal> ClassicJoin::join(const Group& group, std::string member_id,
                                             sdk::Decision& decision) const {
  const bool is_new = message_.member_id.empty();
  auto subject = find_subject(group, message_, std::move(member_id), is_new);
  if (!subject) return to_join_refusal(subject.error());
  auto after = updated(subject->member.metadata);
  if (!after) return JoinRefusal{Error::inconsistent_group_protocol, {}};
  if (subject->is_new_to(group)) after->joined_ms = context_.now_ms();
  subject->compare_tags(context_, message_.group_id, *after);
  const std::string* holder =
      message_.group_instance_id ? group.static_member(*message_.group_instance_id) : nullptr;
  // The classic size limit still applies to a group that must be able to become classic again.
  if (holder == nullptr && group.find_member(subject->id) == nullptr &&
      group.has_only_classic_members() &&
      static_cast<std::int64_t>(group.classic_members()) >= context_.settings.classic_max_size() &&
      context_.assigns_classic_members(message_.group_id)) {
    return JoinRefusal{Error::group_max_size_reached, {}};
  }
  LeavingMembers replaced;
  if (holder != nullptr) {
    replaced.insert(*holder);
  } else if (!subject->is_new_to(group)) {
    replaced.insert(subject->id);
  }
  Draft draft(context_, message_.group_id, group);
  if (!ends_conversion(draft, *subject, replaced) && !needs_client_assignor(draft, *after)) {
    return stay(draft, *subject, *after, decision);
  }
  // Its own assignor would end the pause or drain, so it retries until that is over.
  if (context_.is_steered(message_.group_id))
    return JoinRefusal{Error::coordinator_load_in_progress, {}};
  if (end_sparing(draft, replaced)) {
    draft.emit(decision);
    return JoinRefusal{Error::coordinator_load_in_progress, {}};
  }
  // The member is admitted, so that the classic group's rebalance waits for it.
  const Joining joining{subject->id, *after};
  const Downgraded classic = downgrade(draft, replaced, &joining);
  draft.emit(decision);
  respond(decision, JoinAnswer{subject->id, classic.generation, classic.protocol});
  return std::nullopt;
}

std::optional<JoinRefusal> ClassicJoin::stay(Draft& draft, const Subject& subject,
                                             const MemberMetadata& after,
                                             sdk::Decision& decision) const {
  const auto changed =
      update_member(draft, {subject, after, {request_.principal(), request_.client_host()}});
  if (!changed) return to_join_refusal(changed.error());
  draft.end_rejoin(subject.id);
  draft.cancel_timer(Timer::rebalance, subject.id);
  draft.start_timer(Timer::sync, subject.id, to_timeout(after.rebalance_timeout_ms));
  WaitingHeartbeat waiting;
  waiting.is_join = true;
  waiting.version = request_.version();
  waiting.owned = owned();
  const auto next =
      move_member(draft, {subject, after, *changed, request_.id(), std::move(waiting)});
  if (!next) return to_join_refusal(next.error());
  keep_target_current(draft);
  // A downgrade may have waited for a common assignor, or for this member's predecessor to go.
  if (!share_protocol(draft.group, {}) ||
      (!subject.member.metadata.classic && !subject.is_new_to(draft.group)))
    draft.start_timer(Timer::convert, {}, 0);
  draft.emit(decision);
  if (*next)
    respond(decision, JoinAnswer{subject.id, (*next)->epoch, message_.protocols.front().name});
  return std::nullopt;
}

// Whether the join replaces the last KIP-848 member, or starts the first rebalance after a reset.
bool ClassicJoin::ends_conversion(const Draft& draft, const Subject& subject,
                                  const LeavingMembers& replaced) const {
  const Group& group = draft.group;
  if (context_.is_steered(message_.group_id) || !is_supported(group, message_)) return false;
  const bool has_option = context_.has_assignment_option(message_.group_id);
  if (!replaced.empty()) {
    if (!may_downgrade_replacing(context_, group, *group.find_member(*replaced.begin())))
      return false;
    if (!has_option) return common_generation(draft, replaced).has_value();
    // Only a leader's SyncGroup shows whether the server can assign in place of a custom assignor.
    return !is_stock_assignor(message_.protocols.front().name) ||
           !prefer_stock_assignors(group, replaced);
  }
  return !has_option && subject.is_new_to(group) && context_.is_replaying(message_.group_id) &&
         may_downgrade(context_, group, {}) && common_generation(draft, {});
}

}  // namespace muster::consumer
