// Mover: the MoveGroup request.
#include <algorithm>

#include <muster/protocol/messages/move_group_response.hpp>
#include <muster/sdk/history.hpp>

#include "mover.hpp"

namespace muster::upstream_offsets {
namespace {

constexpr std::size_t kept_moves = 10;
constexpr std::int32_t longest_watch_ms = 3'600'000;

}  // namespace

void Mover::decide(const sdk::Request& request) {
  using protocol::Error;
  const auto message = decode_body<protocol::MoveGroupRequest>(request);
  const bool moves = static_cast<Side>(message.to) != Side::none;
  protocol::MoveGroupResponse response{.is_selective = turn_.plugin.is_selective};
  const auto refuse = [&](Error error, std::string_view why) {
    response.error_code = code(error);
    response.error_message = why;
    turn_.out.respond(encode_message(response, 0));
  };
  if (message.all_groups) {
    if (!turn_.plugin.host.allowed({request.principal(), request.client_host()},
                                   sdk::Operation::alter_configs, sdk::Resource::cluster,
                                   "kafka-cluster")) {
      return refuse(Error::cluster_authorization_failed,
                    "This needs the right ALTER_CONFIGS on the cluster.");
    }
    const std::string why = keep_new_groups(message);
    return why.empty() ? turn_.out.respond(encode_message(response, 0))
                       : refuse(Error::invalid_request, why);
  }
  if (!turn_.allows(request, sdk::Operation::describe) ||
      (moves && !turn_.allows(request, sdk::Operation::alter_configs))) {
    return refuse(Error::group_authorization_failed,
                  moves ? "This needs the rights DESCRIBE and ALTER_CONFIGS on the group."
                        : "This needs the right DESCRIBE on the group.");
  }
  response.is_opted_in = turn_.plugin.selection.is_opted_in(group_);
  if (const std::string why = moves ? start(message, sdk::operator_of(request)) : "";
      !why.empty()) {
    return refuse(Error::invalid_request, why);
  }
  protocol::GroupSide shown = response.is_selective ? *stored_ : protocol::GroupSide{};
  Side side = side_now(turn_, group_);
  if (side == Side::none && route_of(turn_, group_) == Route::undecided) {
    side = turn_.shard.find_group(group_) ? Side::muster : side_of(shown);
  }
  shown.side = static_cast<std::int8_t>(side);
  const bool runs = running_move(shown) != nullptr;
  const std::string reason = runs ? "" : route_reason(turn_, group_);
  if (!reason.empty()) shown.reason = reason;
  if (runs && !moves) shown.moves.front().unread = {};  // It names topics.
  const protocol::Buffer state = encode_message(shown, 0);
  const std::string waiting = runs ? waits_for() : "";
  response.move_id = runs && record().to == message.to ? record().id : 0;
  response.state = state;
  response.waits_for = waiting;
  turn_.out.respond(encode_message(response, 0));
}

std::string Mover::start(const protocol::MoveGroupRequest& message, std::string_view by) {
  const auto to = static_cast<Side>(message.to);
  const sdk::Selection& selection = turn_.plugin.selection;
  if (to != Side::muster && to != Side::upstream) return "The side must be muster or upstream.";
  if (group_.empty()) return "The group id is empty.";
  if (message.watch_ms <= 0) return "The timeout must be positive.";
  if (!turn_.plugin.is_selective) {
    return "Groups can move only if upstream.groups is set. The pattern * keeps all opted in.";
  }
  if (!selection.is_opted_in(group_)) {
    return "No pattern of upstream.groups matches the group, so Muster only relays it.";
  }
  const Record* const running = running_move(*stored_);
  if (running != nullptr && !running->dry_run) return amend(message, by);
  if (running != nullptr && message.dry_run && target() == to && running->force == message.force) {
    return {};
  }
  Side from = running != nullptr ? side_of(*stored_) : side_now(turn_, group_);
  // Even without members, it has start offsets to take along.
  if (from == Side::none && is_share_group(turn_.shard, group_)) from = Side::muster;
  if (from == to) return {};
  if (std::string why = move_hindrance(turn_, group_, to); !why.empty()) return why;
  memory_.runs.erase(std::string{group_});
  note_lookup(group_, nullptr, turn_.out);
  store([&](auto& next) { next.side = static_cast<std::int8_t>(from); });
  add({.to = message.to,
       .dry_run = message.dry_run,
       .force = message.force,
       .watch_ms = std::min(message.watch_ms, longest_watch_ms),
       .by = by,
       .unread = message.unread,
       .assumes_latest = message.assumes_latest});
  return {};
}

// The request concerns a move that is running.
std::string Mover::amend(const protocol::MoveGroupRequest& message, std::string_view by) {
  if (message.dry_run) return sdk::text("The group is moving to ", name_of(target()), ".");
  if (target() != static_cast<Side>(message.to)) {
    if (gives_back(*stored_)) {
      return "The members are getting their partitions back. Try again when that has ended.";
    }
    turn_back(sdk::text("It was called off by ", by, "."), by);
  }
  if (running_move(*stored_) == nullptr) return {};
  const bool adds_starts = message.assumes_latest && !record().assumes_latest;
  if (!message.force && !adds_starts) return {};
  store([&](auto& next) {
    next.moves.front().force |= message.force;
    next.moves.front().assumes_latest |= message.assumes_latest;
  });
  if (adds_starts) expect_starts(run());
  return {};
}

std::string Mover::keep_new_groups(const protocol::MoveGroupRequest& message) {
  if (!turn_.plugin.is_selective) return "A host does not have upstream.groups.";
  if (message.dry_run) return {};
  const protocol::GroupSide kept{.keeps_new_upstream = true};
  store_side({}, static_cast<Side>(message.to) == Side::upstream ? &kept : nullptr, turn_.out);
  return {};
}

// Once members have revoked, the way back is a move of its own, which goes on from the same phase.
void Mover::turn_back(std::string_view failure, std::string_view by) {
  if (phase_of(record()) == MovePhase::watching) return finish(failure);
  Record back = record();
  back.to = static_cast<std::int8_t>(target() == Side::muster ? Side::upstream : Side::muster);
  back.by = by;
  back.failure = {};
  back.force = false;
  const protocol::Buffer unread(back.unread.begin(), back.unread.end());
  back.unread = unread;
  end_record(failure);
  add(back);
  run().since_ms = turn_.now_ms;
}

void Mover::add(Record move) {
  move.started_ms = turn_.shard.now_ms();
  move.id = stored_->moves.empty() ? 1 : record().id + 1;
  store([&](auto& next) {
    std::erase_if(next.moves, [](const Record& earlier) { return earlier.dry_run; });
    next.moves.insert(next.moves.begin(), move);
    if (!move.dry_run && next.moves.size() > kept_moves) next.moves.resize(kept_moves);
  });
  turn_.out.timer(sdk::text(move_timer, group_), 0);
}

}  // namespace muster::upstream_offsets
