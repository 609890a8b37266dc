#include "sides.hpp"

#include <string>

#include "placeholder.hpp"

namespace muster::upstream_offsets {
namespace {

constexpr std::int64_t day_ms = std::int64_t{24} * 3'600'000;
constexpr std::int64_t unused_ms = 8 * day_ms;
constexpr std::int64_t lookup_lifetime_ms = 60'000;

Lookup lookup_of(const Turn& turn, std::string_view group) {
  const auto found = turn.state.lookups.find(group);
  return found == turn.state.lookups.end() || turn.now_ms >= found->second.due_ms ? Lookup{}
                                                                                  : found->second;
}

bool needs_lookup(const Turn& turn, std::string_view group) {
  return move_phase(turn, group) == MovePhase::done && turn.plugin.selection.is_opted_in(group);
}

// Returns why a group without a side must not start on Muster now, or nothing.
std::string start_hindrance(const Turn& turn, std::string_view group) {
  const sdk::Selection& selection = turn.plugin.selection;
  const std::uint32_t hindrances = selection.hindrances_of(group);
  if (lookup_of(turn, group).result == Lookup::Result::placeholder) return {};
  if ((hindrances & MUSTER_HINDRANCE_UNLISTED) != 0) return selection.hindrance(true);
  // A restart of the application must not change its coordinator.
  if (turn.shard.find_group(group) || side_of(turn.state.side(group)) == Side::muster) return {};
  if ((hindrances & MUSTER_HINDRANCE_BROKER) != 0) return selection.hindrance(true);
  if (!turn.state.side({}).keeps_new_upstream) return {};
  return "`muster group move --all` has taken all groups there";
}

// Without upstream.groups, nothing can be relayed.
bool was_relayed(const Turn& turn, std::string_view group) {
  if (turn.state.groups.contains(group) || has_members(turn.shard, group)) return false;
  const protocol::GroupSide& stored = turn.state.side(group);
  return (side_of(stored) == Side::upstream && turn.shard.now_ms() < stored.seen_ms + 2 * day_ms) ||
         (turn.plugin.selection.hindrances_of(group) & MUSTER_HINDRANCE_UNLISTED) != 0;
}

// The group may have moved since the backup was made, which its placeholder's next join shows.
bool is_restored_and_untried(const Turn& turn, std::string_view group) {
  const Placeholder* const placeholder = turn.state.find_placeholder(group);
  return placeholder != nullptr && !placeholder->is_tried && turn.newly_restored_ms() != 0 &&
         has_members(turn.shard, group);
}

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

Route route_of(const Turn& turn, std::string_view group) {
  if (!turn.plugin.is_selective) return was_relayed(turn, group) ? Route::hold : Route::muster;
  const Side side = side_now(turn, group);
  if (side == Side::muster) {
    return is_restored_and_untried(turn, group) ? Route::hold : Route::muster;
  }
  return side == Side::none && start_hindrance(turn, group).empty() ? Route::undecided
                                                                    : Route::upstream;
}

std::string route_reason(const Turn& turn, std::string_view group) {
  const Placeholder* const placeholder = turn.state.find_placeholder(group);
  if (placeholder != nullptr && placeholder->progress.rival == Rival::deployment) {
    return foreign_placeholder_text(placeholder->progress.rival_name);
  }
  const Route route = route_of(turn, group);
  if (route == Route::hold) {
    return turn.plugin.is_selective
               ? "Its members wait until the upstream has confirmed the restored side."
               : "It runs upstream, so its members wait until upstream.groups is set again.";
  }
  if (route != Route::upstream || side_now(turn, group) != Side::none) return {};
  return sdk::text("Its members are relayed to the upstream, since ", start_hindrance(turn, group),
                   ".");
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

bool gives_back(const protocol::GroupSide& side) {
  const auto* const move = running_move(side);
  const Side old_side = side_of(side) == Side::muster ? Side::muster : Side::upstream;
  return move != nullptr && phase_of(*move) == MovePhase::revoking && !move->force &&
         target_of(*move) == old_side;
}

std::string move_hindrance(const Turn& turn, std::string_view group, Side to) {
  std::uint32_t hindrances = turn.plugin.selection.hindrances_of(group);
  if (to == Side::upstream) hindrances &= ~MUSTER_HINDRANCE_BROKER;
  if (hindrances == 0) return {};
  return sdk::text(
      "The group cannot move now: ", turn.plugin.selection.hindrance(to == Side::muster), ".");
}

bool bars_placeholder(const Turn& turn, std::string_view group) {
  const bool is_upstream = side_now(turn, group) == Side::upstream;
  if (move_phase(turn, group) != MovePhase::closed) return is_upstream;
  return target_of(turn.state.side(group).moves.front()) == Side::upstream &&
         (is_upstream || !has_members(turn.shard, group));
}

bool holds_joins(const Turn& turn, std::string_view group) {
  if (turn.state.find_placeholder(group) != nullptr) return true;
  if (needs_lookup(turn, group) && lookup_of(turn, group).result == Lookup::Result::unknown) {
    return true;
  }
  // The upstream's copy of the start offsets of Muster's share group may be outdated.
  return (turn.state.groups.contains(group) || is_share_group(turn.shard, group)) &&
         side_now(turn, group) == Side::none;
}

void look_up_placeholder(Turn& turn, std::string_view group) {
  if (!needs_lookup(turn, group) || lookup_of(turn, group).due_ms != 0 ||
      turn.state.find_placeholder(group) != nullptr) {
    return;
  }
  const Lookup asked{.due_ms = turn.now_ms + lookup_lifetime_ms};
  note_lookup(group, &asked, turn.out);
  turn.call_for_description({Purpose::look_up, std::string{group}, 0, {}});
}

void on_looked_up(Turn& turn, std::string_view group, const Reply& reply) {
  if (!turn.state.lookups.contains(group)) return;  // A move has begun meanwhile.
  const auto holder = reply.placeholder();
  Lookup found{.due_ms = turn.now_ms + (holder ? lookup_lifetime_ms : retry_ms)};
  if (holder) found.result = *holder ? Lookup::Result::placeholder : Lookup::Result::no_placeholder;
  note_lookup(group, &found, turn.out);
  protocol::GroupSide next = turn.state.side(group);
  if (found.result != Lookup::Result::placeholder || side_of(next) != Side::upstream) return;
  next.side = static_cast<std::int8_t>(Side::none);
  next.reason = {};
  store_side(group, &next, turn.out);
  turn.plugin.host.warn("group '", group,
                        "' was stored as the upstream's, but has a placeholder member there");
}

bool leave_upstream(Turn& turn, std::string_view group, const Progress& refused) {
  if (!turn.plugin.is_selective || move_phase(turn, group) != MovePhase::done) return false;
  if (refused.rival == Rival::deployment) return false;
  if (refused.rival == Rival::empty_share && side_of(turn.state.side(group)) == Side::muster) {
    return false;  // It was moved here.
  }
  // A group that has run here is not given up for a missing right.
  if (turn.shard.find_group(group) && !refused.has_running_rival()) return false;
  // Another host may be unable to read the record.
  if ((turn.plugin.selection.hindrances_of(group) & MUSTER_HINDRANCE_NO_LIST) != 0) return false;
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
  return !group.empty() && turn.state.sides.contains(group) &&
         move_phase(turn, group) == MovePhase::done &&
         turn.shard.now_ms() >= turn.state.side(group).seen_ms + unused_ms &&
         !turn.shard.find_group(group);
}

}  // namespace muster::upstream_offsets
