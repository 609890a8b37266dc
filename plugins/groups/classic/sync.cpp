#include "sync.hpp"

#include <base/export_name.hpp>
#include <muster/protocol/codec.hpp>
#include <muster/protocol/messages/rebalance_group_request.hpp>

#include <map>
#include <utility>

#include "answers.hpp"
#include "check_member.hpp"
#include "rebalance.hpp"

namespace muster::classic {
namespace {

using protocol::SyncGroupRequest;

constexpr std::int16_t first_version_with_protocol = 5;

bool differs(std::optional<std::string_view> sent, const std::optional<std::string>& known) {
  return sent && known && *sent != *known;
}

Error check(const Draft& draft, const SyncGroupRequest& message) {
  const Header& header = draft.header;
  if (header.is(GroupState::empty)) return Error::unknown_member_id;
  const Error error = check_member(draft.roster(), {message.member_id, message.group_instance_id});
  if (error != Error::none) return error;
  if (message.generation_id != header.generation)
    return header.check_generation(message.generation_id);
  // Before a downgrade, each member was told the protocol that it prefers.
  const bool may_name_other = header.is_loaded && header.is(GroupState::preparing_rebalance);
  if (differs(message.protocol_type, header.protocol_type) ||
      (differs(message.protocol_name, header.protocol_name) && !may_name_other)) {
    return Error::inconsistent_group_protocol;
  }
  return header.is(GroupState::preparing_rebalance) ? Error::rebalance_in_progress : Error::none;
}

bool completes_rebalance(const Draft& draft, const SyncGroupRequest& message) {
  return draft.header.is(GroupState::completing_rebalance) &&
         draft.header.is_leader(message.member_id) && check(draft, message) == Error::none;
}

// The member has said that it is there.
void note_sync(Draft& draft, Member member) {
  const bool was_pending = member.sync_pending;
  member.sync_pending = false;
  draft.put(std::move(member));
  if (was_pending && draft.roster().tally().pending_syncs() == 0) {
    draft.cancel_timer(Timer::sync);
  }
}

void assign(Draft& draft, const SyncGroupRequest& message) {
  Assignments assignments;
  for (const auto& one : message.assignments) {
    assignments.insert_or_assign(one.member_id, one.assignment);
  }
  record_assignment(draft, assignments);
  const protocol::Bytes own = share_of(assignments, message.member_id);
  Member leader = *draft.roster().find(message.member_id);
  // The note is replayed after the record, so it must say the same.
  leader.assignment = std::make_shared<const protocol::Buffer>(own.begin(), own.end());
  leader.sync = draft.request();
  note_sync(draft, std::move(leader));
  draft.store(&assignments);
  draft.roster().each([&](const Member& member) {
    if (!member.sync) return;
    const protocol::Bytes share = share_of(assignments, member.id);
    draft.answer(*member.sync, sync_answer(draft.header, share, member.sync->version));
    draft.start_session(member);
  });
  draft.change_all(Change::syncs_answered);
  draft.move_to(GroupState::stable);
  draft.context.rebalances.add(1);
}

void sync(Draft& draft, const SyncGroupRequest& message) {
  const Waiting request = draft.request();
  if (const Error error = check(draft, message); error != Error::none) {
    return draft.answer(sync_error(error, request.version));
  }
  Member member = *draft.roster().find(message.member_id);
  if (draft.header.is(GroupState::stable)) {
    draft.answer(sync_answer(draft.header, member.assigned(), request.version));
    // Kafka does not; but the member believes itself alive from here on.
    draft.start_session(member);
    if (member.sync_pending) note_sync(draft, std::move(member));
    return;
  }
  overtake_sync(draft, member, Error::not_coordinator);
  if (draft.header.is_leader(member.id)) return assign(draft, message);
  member.sync = request;
  note_sync(draft, std::move(member));
}

// The consumer protocol runs it. The group does not wait for the response.
void start_shadow(std::string_view group, std::uint64_t token, sdk::Decision& decision) {
  protocol::RebalanceGroupRequest request;
  request.group_id = group;
  request.dry_run = true;
  request.shadow = true;
  const protocol::Buffer body = encode_message(request, 0);
  decision.call({token, true, protocol::RebalanceGroupRequest::api_key, 0, body});
}

}  // namespace

std::optional<protocol::Buffer> check_sync(const SyncGroupRequest& message,
                                           const sdk::Request& request, const sdk::Host& host) {
  const std::int16_t version = request.version();
  if (version >= first_version_with_protocol &&
      (!message.protocol_type || !message.protocol_name)) {
    return sync_error(Error::inconsistent_group_protocol, version);
  }
  if (!host.allowed({request.principal(), request.client_host()}, sdk::Operation::read,
                    sdk::Resource::group, message.group_id)) {
    return sync_error(Error::group_authorization_failed, version);
  }
  if (message.group_id.empty()) return sync_error(Error::invalid_group_id, version);
  return std::nullopt;
}

std::string_view given_assignor(const Context& context) {
  const auto* info = context.shard.find_assignor(MUSTER_IFACE_PARTITION_ASSIGNOR " *", {});
  if (info == nullptr) return {};
  const std::string_view name = sdk::to_view(info->name);
  const std::string_view bare = base::bare_name(name);
  return info->build == 0 && (bare == "uniform" || bare == "range") ? "" : name;
}

void announce_client_assignment(const Context& context, std::string_view id, const Group& group,
                                std::string_view assignor) {
  // Kafka Streams cannot follow a server-side assignor.
  if (assignor.empty() || !group.header.is_consumers() || group.header.protocol_name == "stream" ||
      context.settings.server_assigns(id) || std::exchange(group.was_announced, true)) {
    return;
  }
  context.host.info("group ", id, " is a classic group, so its clients still assign with '",
                    group.header.protocol_name.value_or(""), "'; to use '", assignor,
                    "', run `muster group config GROUP --set consumer.assignor.name=", assignor,
                    "`, or give the clients group.protocol=consumer");
}

void sync_group(const Context& context, const sdk::Request& request,
                const SyncGroupRequest& message, sdk::Decision& decision) {
  if (auto refusal = check_sync(message, request, context.host)) {
    return decision.respond(*refusal);
  }
  const Group* group = context.state.find(message.group_id);
  if (group == nullptr) {
    return decision.respond(sync_error(Error::unknown_member_id, request.version()));
  }
  Draft draft(context, request, message.group_id, *group);
  if (check(draft, message) == Error::none &&
      context.settings.timing.postpones_sync(
          message.group_id, draft.roster().find(message.member_id)->session_timeout_ms)) {
    return decision.respond(sync_error(Error::rebalance_in_progress, request.version()));
  }
  // The consumer protocol may take the group over before any member sees the leader's assignment.
  // If it declines, the request comes back with the owner set.
  const bool completes = completes_rebalance(draft, message);
  if (request.owner().empty() && completes && context.settings.server_assigns(message.group_id)) {
    return decision.hand_on();
  }
  sync(draft, message);
  record_if_settled(draft);
  draft.emit(decision);
  if (completes && !group->was_announced) {
    announce_client_assignment(context, message.group_id, *group, given_assignor(context));
  }
  if (completes && draft.header.is_consumers() &&
      !context.settings.shadow_assignor(message.group_id).empty()) {
    start_shadow(message.group_id, request.id(), decision);
  }
}

}  // namespace muster::classic
