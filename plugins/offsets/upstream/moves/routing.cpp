#include "routing.hpp"

#include <algorithm>
#include <utility>

#include <common/embedded_protocol.hpp>
#include <muster/protocol/messages/alter_share_group_offsets_response.hpp>
#include <muster/protocol/messages/delete_share_group_offsets_response.hpp>
#include <muster/protocol/messages/join_group_response.hpp>
#include <muster/protocol/messages/steer_group_response.hpp>
#include <muster/protocol/messages/sync_group_response.hpp>
#include <muster/protocol/routed_group.hpp>
#include <muster/protocol/steering.hpp>
#include <upstream/share_offsets.hpp>

#include "empty_assignment.hpp"
#include "group_turn.hpp"
#include "member_messages.hpp"
#include "waiting_members.hpp"

namespace muster::upstream_offsets {
namespace {

using protocol::Error;

// Some clients retry a join at once, and others only a few times.
constexpr std::uint32_t join_retry_ms = 2000;

// Each function that returns a bool does so as route_by_side does.
class Routing {
 public:
  Routing(Turn& turn, MoveMemory& memory, const sdk::Request& request)
      : turn_(turn), memory_(memory), request_(request) {}

  bool member();
  bool steering();
  bool other();

 private:
  bool respond(const protocol::Buffer& response) {
    turn_.out.respond(response);
    return true;
  }
  template <class Response>
  bool refuse(std::string_view why) {
    Response response;
    const bool may_know = turn_.allows(request_, sdk::Operation::describe);
    response.error_code =
        code(may_know ? Error::invalid_request : Error::group_authorization_failed);
    if (may_know) response.error_message = why;
    return respond(encode_message(response, request_.version()));
  }
  bool hand_on() {
    turn_.out.hand_on();
    return true;
  }
  bool relay() {
    if (!turn_.plugin.selection.relay()) return false;
    note_use(turn_, group_);
    return true;
  }
  bool relay_or_close() {
    if (!relay()) turn_.out.close_connection(request_.connection());
    return true;
  }
  template <class Message>
  bool concerns_copy() const {
    return upstream::concerns_upstream_copy(request_, decode_body<Message>(request_));
  }
  bool hold();
  void note_session_timeout(std::int32_t ms);
  template <class Message>
  void note_commit();
  bool is_fetch_of_waiting_member() const;
  bool is_commit_of_waiting_member() const;
  bool remove_member(const protocol::SteerGroupRequest& message);
  bool during_move(const MemberRequest& member);
  bool retry_later(const MemberRequest& member);
  protocol::Buffer revocation(const MemberRequest& member, MoveMemory::Run& run) const;
  protocol::Buffer restoration(const MemberRequest& member, MoveMemory::Run& run) const;
  protocol::Buffer join_as_follower(std::string_view id, Move::Member& member,
                                    std::string_view chosen) const;

  Turn& turn_;
  MoveMemory& memory_;
  const sdk::Request& request_;
  std::string_view group_ = protocol::routed_group(request_.api_key(), request_.key());
  Route route_ = route_of(turn_, group_);
  bool is_moving_ = move_phase(turn_, group_) != MovePhase::done;
};

bool Routing::member() {
  const bool is_join_group = request_.api_key() == protocol::api::join_group;
  if (route_ == Route::muster &&
      (!turn_.plugin.is_selective || (!is_join_group && !turn_.state.sides.contains(group_)))) {
    return false;
  }
  const auto member = read_member_request(request_);
  if (!member) return hand_on();
  const bool joins = member->kind == MemberEvent::Kind::join;
  const bool is_own = request_.connection() == 0 || request_.from_host();
  if (is_own && (!joins || member->id == probing_member)) return hand_on();
  if (!turn_.allows(request_, sdk::Operation::read)) return hand_on();
  if (route_ == Route::hold) {
    // The host holds joins and the other heartbeats. The wait after a restore is as short as a
    // load.
    if (request_.api_key() != protocol::api::heartbeat) return hand_on();
    return respond(member_error(
        request_, turn_.plugin.is_selective ? Error::none : Error::coordinator_not_available));
  }
  if (is_join_group) note_session_timeout(member->session_ms);
  if (is_moving_ && during_move(*member)) return true;
  const bool is_classic = member->speaks == GroupProtocol::classic;
  if (member->is_waiting) return false;
  if (route_ == Route::muster) {
    if (is_classic || member->kind != MemberEvent::Kind::heartbeat) return false;
    // A member of the old side would get GROUP_ID_NOT_FOUND, which is fatal to librdkafka.
    return !has_member_epochs(turn_.shard, group_) &&
           respond(member_error(request_, Error::unknown_member_id));
  }
  // A member that may be the upstream's must not become a waiting one.
  if (joins && (route_ == Route::undecided || holds_joins(turn_, group_))) {
    return is_classic && !member->id.empty() && hand_on();
  }
  // The host calls `check_join` for all other heartbeats.
  if (request_.api_key() == protocol::api::heartbeat && route_ == Route::undecided) {
    turn_.start_ticks();
    GroupTurn{turn_, group_}.check_join();
  }
  return relay_or_close();
}

void Routing::note_session_timeout(std::int32_t ms) {
  constexpr std::size_t most_values = 8;
  constexpr std::size_t most_client_bytes = 200;
  const std::string client = sdk::text(request_.client_id(), " at ").substr(0, most_client_bytes);
  auto& timeouts = memory_.session_timeouts[std::string{group_}];
  std::erase_if(timeouts, [&](const auto& one) { return one.second == client; });
  if (timeouts.size() < most_values || timeouts.contains(ms)) timeouts[ms] = client;
}

bool Routing::during_move(const MemberRequest& member) {
  Mover mover{turn_, memory_, group_};
  MoveMemory::Run& run = mover.run();
  const Advice advice = run.move.hear(member, turn_.now_ms);
  if (run.move.find(member.id) != nullptr) {
    if (member.session_ms > 0) mover.require_session_timeout(member.session_ms);
    if (!member.assignor.empty()) {
      mover.require(
          {.side = mover.target(), .speaks = member.speaks, .name = std::string{member.assignor}});
    }
  }
  // Those that are done stay members too, so that no rebalance there disturbs the others' commits.
  if (advice != Advice::pass) mover.renew(member.id, &request_);
  switch (advice) {
    case Advice::pass: return false;
    case Advice::report: return respond(member_error(request_, Error::not_coordinator));
    case Advice::fence: return respond(member_error(request_, Error::unknown_member_id));
    case Advice::revoke: return respond(revocation(member, run));
    case Advice::restore: return respond(restoration(member, run));
    case Advice::wait:
      if (const auto response = make_wait(turn_, request_)) return respond(*response);
      break;
    case Advice::retry: break;
  }
  return retry_later(member);
}

bool Routing::retry_later(const MemberRequest& member) {
  // A classic member bears COORDINATOR_LOAD_IN_PROGRESS only in a join. Java ends on it in a sync.
  const bool is_classic = member.speaks == GroupProtocol::classic;
  const bool may_load = !is_classic || member.kind == MemberEvent::Kind::join;
  protocol::Buffer response = member_error(
      request_, may_load ? Error::coordinator_load_in_progress : Error::coordinator_not_available);
  if (!is_classic) return respond(response);
  memory_.delayed[request_.id()] = std::move(response);
  turn_.out.park(request_.id(), join_retry_ms);
  return true;
}

protocol::Buffer Routing::revocation(const MemberRequest& member, MoveMemory::Run& run) const {
  Move::Member* const known = run.move.find(member.id);
  if (known == nullptr) return member_error(request_, Error::rebalance_in_progress);
  if (member.speaks != GroupProtocol::classic) {
    return epoch_response(turn_.plugin.sessions, request_, {member.id, known->epoch, true, true});
  }
  if (member.kind == MemberEvent::Kind::join) {
    return join_as_follower(member.id, *known, run.classic_protocol);
  }
  if (member.kind != MemberEvent::Kind::sync || known->empty_assignment.empty()) {
    return member_error(request_, Error::rebalance_in_progress);
  }
  const auto sync = decode_body<protocol::SyncGroupRequest>(request_);
  return encode_message(protocol::SyncGroupResponse{.protocol_type = sync.protocol_type,
                                                    .protocol_name = sync.protocol_name,
                                                    .assignment = known->empty_assignment},
                        request_.version());
}

protocol::Buffer Routing::restoration(const MemberRequest& member, MoveMemory::Run& run) const {
  Move::Member& known = *run.move.find(member.id);
  if (member.speaks != GroupProtocol::classic) {
    return epoch_response(turn_.plugin.sessions, request_,
                          {member.id, known.epoch, true, true, known.assignment});
  }
  // A SyncGroup with another protocol than the group's would end the member.
  if (run.type == GroupProtocol::classic && run.classic_protocol.empty()) {
    return member_error(request_, Error::unknown_member_id);
  }
  return join_as_follower(member.id, known, run.classic_protocol);
}

// The generation stays the same, so that the old side accepts the member's last commit.
protocol::Buffer Routing::join_as_follower(std::string_view id, Move::Member& member,
                                           std::string_view chosen) const {
  const auto join = decode_body<protocol::JoinGroupRequest>(request_);
  const auto found =
      std::ranges::find_if(join.protocols, [&](const auto& one) { return one.name == chosen; });
  const auto& offered = found == join.protocols.end() ? join.protocols.at(0) : *found;
  member.empty_assignment = empty_assignment({join.protocol_type, offered.name, offered.metadata})
                                .value_or(groups::encode_assignment({}, offered.metadata));
  return encode_message(protocol::JoinGroupResponse{.generation_id = member.epoch,
                                                    .protocol_type = join.protocol_type,
                                                    .protocol_name = offered.name,
                                                    .leader = waiting_leader,
                                                    .member_id = id},
                        request_.version());
}

bool Routing::steering() {
  using enum protocol::SteerAction;
  const bool really_moves = is_moving_ && !turn_.state.side(group_).moves.front().dry_run;
  const bool is_upstream = side_now(turn_, group_) == Side::upstream;
  if (!is_upstream && !really_moves) return false;
  const auto message = decode_body<protocol::SteerGroupRequest>(request_);
  const auto action = static_cast<protocol::SteerAction>(message.action);
  const bool removes = action == protocol::SteerAction::remove_member && is_upstream;
  if (removes && really_moves) return this->remove_member(message);
  if (action != pause && action != drain && action != reset && action != skip && !removes) {
    return false;
  }
  return refuse<protocol::SteerGroupResponse>(
      really_moves ? "The group is moving. Try again when the move has ended."
                   : "The upstream coordinates this group, so Muster cannot steer it.");
}

// Removing a member that hangs lets a move go on.
bool Routing::remove_member(const protocol::SteerGroupRequest& message) {
  Mover mover{turn_, memory_, group_};
  const Move::Member* const member = mover.run().move.find(message.member);
  if (!turn_.allows(request_, sdk::Operation::alter_configs)) {
    return respond(encode_message(
        protocol::SteerGroupResponse{code(Error::group_authorization_failed),
                                     "This needs the right ALTER_CONFIGS on the group."},
        0));
  }
  if (member == nullptr) {
    return refuse<protocol::SteerGroupResponse>("The move does not wait for this member.");
  }
  if (!message.dry_run) mover.remove({.members = {{std::string{message.member}, *member}}});
  const protocol::Buffer state = encode_message(protocol::GroupSteering{}, 0);
  return respond(encode_message(protocol::SteerGroupResponse{.changed = true, .state = state}, 0));
}

bool Routing::hold() {
  sdk::detail::Collected response;
  sdk::BytesSink sink{response.sink()};
  turn_.plugin.refuse(request_, code(Error::coordinator_load_in_progress), {}, sink);
  turn_.out.respond(sdk::as_bytes(response.take()));
  return true;
}

template <class Message>
void Routing::note_commit() {
  if (move_phase(turn_, group_) != MovePhase::watching) return;
  const auto message = protocol::decode<Message>(request_.body(), request_.version());
  if (!message || !turn_.allows(request_, sdk::Operation::read)) return;
  Mover mover{turn_, memory_, group_};
  for (const auto& topic : message->topics) {
    const sdk::Metadata metadata = turn_.shard.metadata();
    const auto known = topic.name.empty() ? metadata.by_id(offsets::to_sdk(topic.topic_id))
                                          : metadata.by_name(topic.name);
    if (!known) continue;
    for (const auto& one : topic.partitions) {
      if (std::cmp_greater_equal(one.partition_index, known->partition_count())) continue;
      mover.run().commits.relay(known->name(), one.partition_index);
    }
    if constexpr (requires { message->transactional_id; }) {
      mover.require({.kind = Probe::Kind::transaction,
                     .name = std::string{message->transactional_id},
                     .topics = {std::string{known->name()}}});
    }
  }
}

bool Routing::is_fetch_of_waiting_member() const {
  const auto message =
      protocol::decode<protocol::OffsetFetchRequest>(request_.body(), request_.version());
  return message && !message->groups.empty() &&
         message->groups.front().member_epoch == waiting_epoch;
}

bool Routing::is_commit_of_waiting_member() const {
  const auto message =
      protocol::decode<protocol::OffsetCommitRequest>(request_.body(), request_.version());
  return message && (message->generation_id_or_member_epoch == waiting_epoch ||
                     former_id(message->member_id).has_value());
}

bool Routing::other() {
  namespace api = protocol::api;
  constexpr std::string_view use_kafka = "The upstream coordinates this group; use Kafka's tools.";
  if (route_ == Route::muster) return false;
  const std::int16_t key = request_.api_key();
  // A tool's request has the same effect on both sides, unless the group is upstream.
  const bool is_tool = offsets::SteeringNotices::is_tool(request_);
  if (route_ == Route::hold) {
    return (key == api::offset_commit || key == api::txn_offset_commit) && !is_tool && hold();
  }
  const bool is_upstream = side_now(turn_, group_) == Side::upstream;
  const bool goes_there = is_upstream || !is_tool;
  switch (key) {
    case api::share_fetch:
    case api::share_acknowledge:
      // The upstream would deliver the records of Muster's share group again.
      return (is_upstream || !is_share_group(turn_.shard, group_)) && relay_or_close();
    case api::streams_group_topology_description_update: return relay_or_close();
    case api::offset_commit:
      // Neither side knows a waiting member, and some clients end if a commit tells them so.
      if (is_moving_ && is_commit_of_waiting_member()) return hold();
      note_commit<protocol::OffsetCommitRequest>();
      return goes_there && relay();
    case api::txn_offset_commit: note_commit<protocol::TxnOffsetCommitRequest>(); return relay();
    // The upstream does not know the epoch of a waiting member, or of one that a move has removed.
    case api::offset_fetch:
      return goes_there && move_phase(turn_, group_) != MovePhase::closed &&
             !is_fetch_of_waiting_member() && relay();
    case api::alter_share_group_offsets:
      return is_upstream && !concerns_copy<protocol::AlterShareGroupOffsetsRequest>() &&
             (relay() || refuse<protocol::AlterShareGroupOffsetsResponse>(use_kafka));
    case api::delete_share_group_offsets:
      return is_upstream && !concerns_copy<protocol::DeleteShareGroupOffsetsRequest>() &&
             (relay() || refuse<protocol::DeleteShareGroupOffsetsResponse>(use_kafka));
    default: return is_upstream && relay();
  }
}

}  // namespace

bool route_by_side(Turn& turn, MoveMemory& memory, const sdk::Request& request) {
  if (request.key().empty()) return false;
  Routing routing{turn, memory, request};
  if (request.api_key() == protocol::SteerGroupRequest::api_key) return routing.steering();
  return is_member_api(request.api_key()) ? routing.member() : routing.other();
}

std::optional<Error> check_side(Turn& turn, std::string_view group) {
  const Route route = route_of(turn, group);
  if (route == Route::hold) return Error::coordinator_load_in_progress;
  if (is_stopped_by_move(turn, group)) return Error::none;
  if (route != Route::upstream) return std::nullopt;
  look_up_placeholder(turn, group);
  return holds_joins(turn, group) ? Error::coordinator_load_in_progress : Error::none;
}

}  // namespace muster::upstream_offsets
