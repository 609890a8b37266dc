#include "classic/classic_member.hpp"

#include <common/classic_requests.hpp>
#include <common/group_lookup.hpp>
#include <common/parse.hpp>

#include <algorithm>
#include <vector>

#include "assignment/reconcile.hpp"
#include "assignment/target.hpp"
#include "classic/classic_join.hpp"
#include "classic/downgrade.hpp"
#include "classic/translation.hpp"
#include "membership/leave.hpp"
#include "membership/shutdown.hpp"
#include "topology/internal_topics.hpp"

namespace muster::streams {
namespace {

using protocol::Error;

// The member must rejoin within its rebalance timeout, which runs from the first time it is told.
Error ask_to_rejoin(Draft& draft, std::string_view id, const Member& member) {
  if (!member.progress.is_asked_to_rejoin) {
    draft.start_timer(Timer::join, id, groups::to_timeout(member.metadata->rebalance_timeout_ms));
    draft.put_progress(id, {true, member.progress.endpoint_epoch});
  }
  return Error::rebalance_in_progress;
}

// Whether a JoinGroup would move the member towards its target.
bool can_advance(const Group& group, const Member& member, const Target& target) {
  const CurrentAssignment& current = member.current;
  if (current.epoch != target.epoch) return true;
  if (current.state != MemberState::unreleased_tasks) return current.state != MemberState::stable;
  const auto next = reconcile(
      {current, member.metadata->process_id, target.epoch, target.tasks, nullptr, group.owners()});
  return !next || next->state != current.state || next->assigned != current.assigned;
}

// Only SyncGroup delivers host maps. After a load, every member counts as having missed them.
bool has_stale_host_maps(const Draft& draft, const Member& member) {
  const std::int32_t told = member.progress.endpoint_epoch;
  if (told != -1) return told != draft.notes.endpoint_epoch;
  return draft.group.has_endpoints();
}

// Only JoinGroup reports how far a warm-up task has come.
bool owes_offsets(const Draft& draft, const Member& member) {
  return !member.current.assigned.warmup.empty() &&
         draft.context.monotonic_ms() - member.offsets.reported_at_ms >=
             draft.context.settings.task_offset_interval_ms(draft.group_id);
}

// Takes the steps of a streams heartbeat that reports nothing, since the group may have no other
// members that would follow topics and configs and start assignments.
Error renew(Draft& draft, const sdk::Request& request, std::string_view id, const Member& member) {
  const MemberMetadata& metadata = *member.metadata;
  draft.start_session(id, metadata);
  const Subject subject{std::string(id), metadata, member.current, member.offsets};
  const HeartbeatRequest nothing_new;
  const auto update = update_group(draft, {subject, metadata, nothing_new});
  // The topology no longer fits its topics. Rejoining reports that.
  if (!update) return ask_to_rejoin(draft, id, member);
  const Target target = next_target(draft, subject, *update->configured);
  std::vector<Status> unreported;
  create_topics(draft,
                {update->configured->topics_to_create,
                 {request.principal(), request.client_host()},
                 request.id(),
                 request.client_id()},
                unreported);
  const bool has_news = member.progress.is_asked_to_rejoin ||
                        can_advance(draft.group, member, target) ||
                        has_stale_host_maps(draft, member) || owes_offsets(draft, member) ||
                        must_shut_down(draft, id);
  return has_news ? ask_to_rejoin(draft, id, member) : Error::none;
}

Error classic_beat(const Context& context, const sdk::Request& request, sdk::Decision& decision) {
  const auto message = groups::parse<groups::BeatRequest>(request);
  Error error = groups::check_classic(message.group_id, request, context.host);
  if (error != Error::none) return error;
  const Group* group = context.state.find(message.group_id);
  const auto member = groups::find_classic_member(group, message);
  if (!member) return member.error();
  Draft draft(context, message.group_id, *group);
  error = try_downgrade(draft, {}) ? Error::rebalance_in_progress
                                   : renew(draft, request, message.member_id, **member);
  draft.emit(decision);
  return error;
}

protocol::Buffer classic_assignment(const Draft& draft, std::string_view id, const Member& member) {
  const Group& group = draft.group;
  const protocol::Bytes subscription = classic_of(member)->first_protocol().metadata;
  if (must_shut_down(draft, id)) return AssignmentWriter::write_shutdown(subscription);
  const sdk::Metadata topics = draft.context.metadata();
  const auto& configured = draft.context.configured.of(draft.group_id, group.topology, topics);
  return AssignmentWriter(configured ? &*configured : nullptr, counts_of(topics))
      .write(member.current.assigned, subscription, &group);
}

// The classic plugin offers a leader's SyncGroup to the other plugins, for server-side assignment.
bool is_offered(const Context& context, const sdk::Request& request, std::string_view group_id) {
  if (request.owner().empty()) return false;
  const auto listed = groups::listed_here(context.shard, group_id);
  return listed && listed->type == "classic";
}

void classic_sync(const Context& context, const sdk::Request& request, sdk::Decision& decision) {
  const auto message = groups::parse<groups::SyncRequest>(request);
  if (is_offered(context, request, message.group_id)) return decision.hand_on();
  const auto refuse = [&](Error error) {
    groups::respond(decision, request, groups::SyncRefusal{error});
  };
  const Error error = groups::check_sync(message, request, context.host);
  if (error != Error::none) return refuse(error);
  const Group* group = context.state.find(message.group_id);
  const auto found = groups::find_classic_member(group, message);
  if (!found) return refuse(found.error());
  const Member& member = **found;
  if (!group->topology || !groups::names_protocol_of(message, *classic_of(member))) {
    return refuse(Error::inconsistent_group_protocol);
  }
  Draft draft(context, message.group_id, *group);
  draft.start_session(message.member_id, *member.metadata);
  draft.cancel_timer(Timer::sync, message.member_id);
  // A member that must revoke needs this assignment before it can take a newer one.
  if (member.current.epoch < group->assignment_epoch &&
      member.current.state != MemberState::unrevoked_tasks) {
    refuse(ask_to_rejoin(draft, message.member_id, member));
  } else {
    draft.put_progress(message.member_id,
                       {member.progress.is_asked_to_rejoin, group->notes.endpoint_epoch});
    groups::respond_synced(decision, request, message,
                           classic_assignment(draft, message.member_id, member));
  }
  draft.emit(decision);
}

void classic_leave(const Context& context, const sdk::Request& request, sdk::Decision& decision) {
  const auto message = groups::parse<groups::LeaveRequest>(request);
  const Error error = groups::check_classic(message.group_id, request, context.host);
  if (error != Error::none) return groups::respond(decision, request, groups::LeaveRefusal{error});
  const Group* group = context.state.find(message.group_id);
  // As in Kafka, LeaveGroup does not know members of the streams protocol.
  const auto is_classic = [](const Member& member) { return classic_of(member) != nullptr; };
  const auto leaving = groups::accept_leave(decision, request, message, group, is_classic);
  if (leaving.empty()) return;
  Draft draft(context, message.group_id, *group);
  draft.log_leaves(leaving);
  remove_members(draft, leaving);
  draft.emit(decision);
}

}  // namespace

void decide_classic(const Context& context, const sdk::Request& request, sdk::Decision& decision) {
  switch (request.api_key()) {
    case groups::JoinRequest::api_key:
      return join_classic(context, request, groups::parse<groups::JoinRequest>(request), decision);
    case groups::SyncRequest::api_key: return classic_sync(context, request, decision);
    case groups::LeaveRequest::api_key: return classic_leave(context, request, decision);
    default:
      return groups::respond(decision, request,
                             groups::BeatAnswer{classic_beat(context, request, decision)});
  }
}

}  // namespace muster::streams
