// SyncGroup, Heartbeat and LeaveGroup of classic members in a consumer group. [shard]
#include "classic/classic_member.hpp"

#include <algorithm>

#include "classic/embedded_protocol.hpp"
#include "classic/server_assignment.hpp"
#include "classic/sparing.hpp"
#include "draft.hpp"
#include "membership/leave.hpp"

namespace muster::consumer {
namespace {

using groups::BeatAnswer;
using groups::LeaveRefusal;
using groups::respond;
using groups::SyncRefusal;
using protocol::Error;

// A classic member of the generation it speaks of.
struct Found {
  std::string_view id;
  const Member* member;
};

template <class Message>
std::expected<Found, Error> find(const Group* group, const Message& message) {
  const auto member = groups::find_classic_member(group, message);
  if (!member) return std::unexpected(member.error());
  return Found{message.member_id, *member};
}

// Whether it waits for partitions that nobody holds any more.
bool may_have_more(const Draft& draft, const Found& found) {
  const Group& group = draft.group;
  const CurrentAssignment& current = found.member->current;
  if (current.state != MemberState::unreleased_partitions) return false;
  Partitions room;
  const Partitions& target = draft.context.steered(draft.group_id, group.target_of(found.id), room);
  return std::ranges::all_of(target, [&](const TopicPartition& at) {
    return contains(current.assigned, at) || group.owners().is_free(at);
  });
}

// A member that still revokes has rejoined already, and is told to do so again by its heartbeats.
bool has_new_assignment(const Draft& draft, const Found& found) {
  const CurrentAssignment& current = found.member->current;
  return draft.group.assignment_epoch > current.epoch &&
         current.state != MemberState::unrevoked_partitions &&
         duty_of(draft.context, draft.group_id, draft.group, found.id) == Duty::rejoin;
}

// Spares the member if it need not.
bool must_rejoin(Draft& draft, const Found& found) {
  const CurrentAssignment& current = found.member->current;
  if (current.state == MemberState::unrevoked_partitions) return true;
  if (current.epoch >= draft.group.assignment_epoch) return may_have_more(draft, found);
  const Duty duty = duty_of(draft.context, draft.group_id, draft.group, found.id);
  if (duty == Duty::none) spare(draft, found.id);
  return duty == Duty::rejoin;
}

void tell_host(const Context& context, std::string_view id, const Group& group, const Found& found,
               bool may_hold) {
  // Each change of the group decides all its held heartbeats again.
  constexpr std::size_t held_members_max = 500;
  const MemberMetadata& metadata = found.member->metadata;
  const std::size_t count = group.members().size();
  const groups::ClassicTiming& timing = context.settings.classic_timing();
  const bool holds = timing.is_settling() || (may_hold && count <= held_members_max);
  timing.heard({id, group.session_key(found.id), count, metadata.instance_id.has_value()},
               holds ? metadata.classic->session_timeout_ms : 0);
}

// A heartbeat after the SyncGroup proves that an eager member has applied its assignment.
void release_withheld(Draft& draft, const Found& found) {
  const CurrentAssignment& current = found.member->current;
  if (current.state == MemberState::unrevoked_partitions || current.pending_revocation.empty())
    return;
  const TimerKey sync{Timer::sync, draft.group_id, found.id};
  if (draft.context.shard.timer_due_ms(groups::to_text(sync))) return;
  CurrentAssignment next = current;
  next.pending_revocation.clear();
  draft.records.current(found.id, next);
}

// The partitions it holds, in the form and version that it speaks.
protocol::Buffer assignment_of(const Context& context, const Member& member) {
  Partitions assigned;
  for (const AssignedPartition& one : member.current.assigned) assigned.push_back(one.place());
  return write_assignment(assigned, member.metadata.classic->first_protocol().metadata,
                          context.metadata());
}

}  // namespace

void sync(const Context& context, const sdk::Request& request, const SyncRequest& message,
          sdk::Decision& decision) {
  Error error = groups::check_sync(message, request, context.host);
  if (error != Error::none) return respond(decision, request, SyncRefusal{error});
  if (!request.owner().empty() && on_leader_sync(context, request, message, decision)) return;
  const Group* group = context.state.find(message.group_id);
  const auto found = find(group, message);
  if (!found) return respond(decision, request, SyncRefusal{found.error()});
  if (context.settings.classic_timing().postpones_sync(
          message.group_id, found->member->metadata.classic->session_timeout_ms)) {
    return respond(decision, request, SyncRefusal{Error::rebalance_in_progress});
  }
  if (!groups::names_protocol_of(message, *found->member->metadata.classic))
    error = Error::inconsistent_group_protocol;
  // A member that joined before the upgrade names the protocol that the classic group selected.
  const auto is_named = [&](const auto& protocol) {
    return protocol.name == message.protocol_name;
  };
  if (error != Error::none &&
      (message.protocol_type.value_or(consumer_protocol_type) != consumer_protocol_type ||
       std::ranges::none_of(found->member->metadata.classic->supported_protocols, is_named))) {
    return respond(decision, request, SyncRefusal{error});
  }
  Draft draft(context, message.group_id, *group);
  if (error != Error::none || has_new_assignment(draft, *found)) {
    draft.ask_to_rejoin(found->id, found->member->metadata);
    respond(decision, request, SyncRefusal{Error::rebalance_in_progress});
  } else {
    draft.cancel_timer(Timer::sync, found->id);
    draft.start_session(found->id, found->member->metadata);
    tell_host(context, message.group_id, *group, *found, false);
    groups::respond_synced(decision, request, message, assignment_of(context, *found->member));
  }
  draft.emit(decision);
}

void beat(const Context& context, const sdk::Request& request, const BeatRequest& message,
          sdk::Decision& decision) {
  const Error error = groups::check_classic(message.group_id, request, context.host);
  if (error != Error::none) return respond(decision, request, BeatAnswer{error});
  const Group* group = context.state.find(message.group_id);
  const auto found = find(group, message);
  if (!found) return respond(decision, request, BeatAnswer{found.error()});
  Draft draft(context, message.group_id, *group);
  draft.start_session(found->id, found->member->metadata);
  release_withheld(draft, *found);
  keep_target_current(draft);
  const bool rejoins =
      must_rejoin(draft, *found) && !context.settings.classic_timing().is_settling();
  if (rejoins) draft.ask_to_rejoin(found->id, found->member->metadata);
  tell_host(context, message.group_id, *group, *found, !rejoins);
  draft.emit(decision);
  respond(decision, request, BeatAnswer{rejoins ? Error::rebalance_in_progress : Error::none});
}

void leave(const Context& context, const sdk::Request& request, const LeaveRequest& message,
           sdk::Decision& decision) {
  const Error error = groups::check_classic(message.group_id, request, context.host);
  if (error != Error::none) return respond(decision, request, LeaveRefusal{error});
  const Group* group = context.state.find(message.group_id);
  const LeavingMembers leaving =
      groups::accept_leave(decision, request, message, group, [](const Member&) { return true; });
  if (leaving.empty()) return;
  Draft draft(context, message.group_id, *group);
  draft.log_leaves(leaving);
  remove_members(draft, leaving);
  draft.emit(decision);
}

}  // namespace muster::consumer
