#include "sides.hpp"

#include <string>

namespace muster::upstream_offsets {
namespace {

constexpr std::int64_t day_ms = std::int64_t{24} * 3'600'000;
constexpr std::int64_t unused_ms = 8 * day_ms;

std::string reason_of(const Progress& refused) {
  if (refused.has_running_rival()) return "It already had members on the upstream.";
  if (refused.rival == Rival::empty_share) return "The upstream has a share group of this name.";
  return sdk::text("The upstream refused its placeholder member with ",
                   name(static_cast<protocol::Error>(refused.refusal)), ".");
}

}  // namespace

Side side_now(const Turn& turn, std::string_view group) {
  if (!turn.plugin.is_selective) return Side::muster;
  const protocol::GroupSide& stored = turn.state.side(group);
  if (side_of(stored) == Side::upstream || running_move(stored) != nullptr) {
    return side_of(stored) == Side::muster ? Side::muster : Side::upstream;
  }
  const Placeholder* const placeholder = turn.state.find_placeholder(group);
  if (placeholder != nullptr &&
      (placeholder->is_accepted() || placeholder->progress.rival == Rival::empty_share)) {
    return Side::muster;
  }
  if (has_members(turn.shard, group)) return Side::muster;
  return turn.plugin.selection.is_opted_in(group) ? Side::none : Side::upstream;
}

MovePhase move_phase(const Turn& turn, std::string_view group) {
  const auto* const move =
      turn.plugin.is_selective ? running_move(turn.state.side(group)) : nullptr;
  return move == nullptr ? MovePhase::done : phase_of(*move);
}

bool is_stopped_by_move(const Turn& turn, std::string_view group) {
  const MovePhase phase = move_phase(turn, group);
  return phase == MovePhase::revoking || phase == MovePhase::closed;
}

bool bars_placeholder(const Turn& turn, std::string_view group) {
  const bool is_upstream = side_now(turn, group) == Side::upstream;
  if (move_phase(turn, group) != MovePhase::closed) return is_upstream;
  return target_of(turn.state.side(group).moves.front()) == Side::upstream &&
         (is_upstream || !has_members(turn.shard, group));
}

bool holds_joins(const Turn& turn, std::string_view group) {
  if (turn.state.find_placeholder(group) != nullptr) return true;
  // The upstream would start Muster's share group without its delivery state.
  return (turn.state.groups.contains(group) || is_share_group(turn.shard, group)) &&
         side_now(turn, group) == Side::none;
}

bool leave_upstream(Turn& turn, std::string_view group, const Progress& refused) {
  if (!turn.plugin.is_selective || move_phase(turn, group) != MovePhase::done) return false;
  // A group that has run here is not given up for a missing right.
  if (turn.shard.find_group(group) && !refused.has_running_rival()) return false;
  // Another host may be unable to read the record.
  if (!turn.plugin.selection.hindrance(false).empty()) return false;
  const std::string reason = reason_of(refused);
  protocol::GroupSide next = turn.state.side(group);
  next.side = static_cast<std::int8_t>(Side::upstream);
  next.reason = reason;
  next.seen_ms = turn.shard.now_ms();
  store_side(group, &next, turn.out);
  turn.out.timer(sdk::text(move_timer, group), 0);
  turn.plugin.host.warn("group '", group, "' stays upstream until it is moved. ", reason);
  return true;
}

void note_use(Turn& turn, std::string_view group) {
  const protocol::GroupSide& stored = turn.state.side(group);
  if (side_of(stored) != Side::upstream || turn.shard.now_ms() < stored.seen_ms + day_ms) return;
  protocol::GroupSide next = stored;
  next.seen_ms = turn.shard.now_ms();
  store_side(group, &next, turn.out);
}

bool is_unused(const Turn& turn, std::string_view group) {
  return turn.state.sides.contains(group) && move_phase(turn, group) == MovePhase::done &&
         turn.shard.now_ms() >= turn.state.side(group).seen_ms + unused_ms &&
         !turn.shard.find_group(group);
}

}  // namespace muster::upstream_offsets
