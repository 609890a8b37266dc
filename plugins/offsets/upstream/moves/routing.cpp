#include "routing.hpp"

#include <algorithm>

#include <common/embedded_protocol.hpp>
#include <muster/protocol/messages/alter_share_group_offsets_response.hpp>
#include <muster/protocol/messages/delete_share_group_offsets_response.hpp>
#include <muster/protocol/messages/join_group_response.hpp>
#include <muster/protocol/messages/steer_group_response.hpp>
#include <muster/protocol/messages/sync_group_response.hpp>
#include <muster/protocol/routed_group.hpp>
#include <muster/protocol/steering.hpp>

#include "empty_assignment.hpp"
#include "group_turn.hpp"
#include "member_messages.hpp"
#include "waiting_members.hpp"

namespace muster::upstream_offsets {
namespace {

using protocol::Error;

// Some clients retry a join at once, and others only a few times.
constexpr std::uint32_t join_retry_ms = 2000;
constexpr std::size_t max_probes = 32;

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
  bool during_move(const MemberRequest& member);
  bool retry_later(const MemberRequest& member);
  protocol::Buffer revocation(const MemberRequest& member, MoveMemory::Run& run) const;
  protocol::Buffer join_as_follower(Move::Member& member, std::string_view chosen) const;

  Turn& turn_;
  MoveMemory& memory_;
  const sdk::Request& request_;
  std::string_view group_ = protocol::routed_group(request_.api_key(), request_.key());
  Side side_ = side_now(turn_, group_);
  bool is_moving_ = move_phase(turn_, group_) != MovePhase::done;
};

bool Routing::member() {
  if (side_ == Side::muster && !turn_.state.sides.contains(group_)) return false;
  const auto member = read_member_request(request_);
  if (!member) return hand_on();
  const bool joins = member->kind == MemberEvent::Kind::join;
  if (!joins && (request_.connection() == 0 || request_.from_host())) return hand_on();
  if (!turn_.allows(request_, sdk::Operation::read)) return hand_on();
  if (is_moving_ && during_move(*member)) return true;
  const bool is_classic = member->speaks == GroupProtocol::classic;
  if (member->is_waiting) return false;
  if (side_ == Side::muster) {
    if (is_classic || member->kind != MemberEvent::Kind::heartbeat) return false;
    // A member of the old side would get GROUP_ID_NOT_FOUND, which is fatal to librdkafka.
    return !has_member_epochs(turn_.shard, group_) &&
           respond(member_error(request_, Error::unknown_member_id));
  }
  // A member that may be the upstream's must not become a waiting one.
  if (joins && holds_joins(turn_, group_)) return is_classic && !member->id.empty() && hand_on();
  // The host calls `check_join` for all other heartbeats.
  if (request_.api_key() == protocol::api::heartbeat && !check_side(turn_, group_)) {
    turn_.start_ticks();
    GroupTurn{turn_, group_}.check_join();
  }
  return relay_or_close();
}

bool Routing::during_move(const MemberRequest& member) {
  Mover mover{turn_, memory_, group_};
  MoveMemory::Run& run = mover.run();
  const Advice advice = run.move.hear(member, turn_.now_ms);
  Move::Member* const known = run.move.find(member.id);
  if (known != nullptr && !member.assignor.empty() && run.probes.size() < max_probes) {
    run.probes.try_emplace({mover.target(), member.speaks, false, std::string{member.assignor}});
  }
  // Those that are done stay members too, so that no rebalance there disturbs the others' commits.
  if (advice != Advice::pass) mover.renew(member.id, &request_);
  switch (advice) {
    case Advice::pass: return false;
    case Advice::report: return respond(member_error(request_, Error::not_coordinator));
    case Advice::fence: return respond(member_error(request_, Error::unknown_member_id));
    case Advice::revoke: return respond(revocation(member, run));
    case Advice::wait:
      if (const auto response = make_wait(turn_, request_)) return respond(*response);
      break;
    case Advice::retry: break;
  }
  return retry_later(member);
}

bool Routing::retry_later(const MemberRequest& member) {
  protocol::Buffer response = member_error(request_, Error::coordinator_load_in_progress);
  if (member.speaks != GroupProtocol::classic) return respond(response);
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
  if (member.kind == MemberEvent::Kind::join) return join_as_follower(*known, run.classic_protocol);
  if (member.kind != MemberEvent::Kind::sync || known->empty_assignment.empty()) {
    return member_error(request_, Error::rebalance_in_progress);
  }
  const auto sync = decode_body<protocol::SyncGroupRequest>(request_);
  return encode_message(protocol::SyncGroupResponse{.protocol_type = sync.protocol_type,
                                                    .protocol_name = sync.protocol_name,
                                                    .assignment = known->empty_assignment},
                        request_.version());
}

// The generation stays the same, so that the old side accepts the member's last commit.
protocol::Buffer Routing::join_as_follower(Move::Member& member, std::string_view chosen) const {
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
                                                    .member_id = join.member_id},
                        request_.version());
}

bool Routing::steering() {
  using enum protocol::SteerAction;
  const bool really_moves = is_moving_ && !turn_.state.side(group_).moves.front().dry_run;
  if (side_ != Side::upstream && !really_moves) return false;
  const auto action =
      static_cast<protocol::SteerAction>(decode_body<protocol::SteerGroupRequest>(request_).action);
  // Removing a member that hangs lets a move go on.
  const bool removes = action == remove_member && side_ == Side::upstream;
  if (action != pause && action != drain && action != reset && action != skip && !removes) {
    return false;
  }
  return refuse<protocol::SteerGroupResponse>(
      really_moves ? "The group is moving. Try again when the move has ended."
                   : "The upstream coordinates this group, so Muster cannot steer it.");
}

bool Routing::other() {
  namespace api = protocol::api;
  constexpr std::string_view use_kafka = "The upstream coordinates this group; use Kafka's tools.";
  const bool is_upstream = side_ == Side::upstream;
  // Until a group has a side, any members of it are the upstream's.
  const bool has_members_there =
      is_upstream || (side_ == Side::none && !turn_.shard.find_group(group_));
  switch (request_.api_key()) {
    case api::share_fetch:
    case api::share_acknowledge:
    case api::streams_group_topology_description_update:
      return has_members_there && relay_or_close();
    case api::offset_commit:
    case api::txn_offset_commit: return has_members_there && relay();
    // The upstream does not know the epoch of a waiting member.
    case api::offset_fetch:
      return has_members_there && !is_stopped_by_move(turn_, group_) && relay();
    case api::alter_share_group_offsets:
      return is_upstream &&
             (relay() || refuse<protocol::AlterShareGroupOffsetsResponse>(use_kafka));
    case api::delete_share_group_offsets:
      return is_upstream &&
             (relay() || refuse<protocol::DeleteShareGroupOffsetsResponse>(use_kafka));
    default: return is_upstream && relay();
  }
}

}  // namespace

bool route_by_side(Turn& turn, MoveMemory& memory, const sdk::Request& request) {
  if (!turn.plugin.is_selective || request.key().empty()) return false;
  Routing routing{turn, memory, request};
  if (request.api_key() == protocol::SteerGroupRequest::api_key) return routing.steering();
  return is_member_api(request.api_key()) ? routing.member() : routing.other();
}

std::optional<Error> check_side(const Turn& turn, std::string_view group) {
  const auto is_hindered = [&] { return !turn.plugin.selection.hindrance(true).empty(); };
  if (!turn.plugin.is_selective) {
    const bool waits =
        !turn.state.groups.contains(group) && !has_members(turn.shard, group) && is_hindered();
    return waits ? std::optional{Error::coordinator_load_in_progress} : std::nullopt;
  }
  if (is_stopped_by_move(turn, group)) return Error::none;
  const Side side = side_now(turn, group);
  if (side == Side::muster || (side == Side::none && !is_hindered())) return std::nullopt;
  return holds_joins(turn, group) ? Error::coordinator_load_in_progress : Error::none;
}

}  // namespace muster::upstream_offsets
