// The meaning of the MoveGroup request and of the state that it changes. Pure.
#pragma once

#include <muster/protocol/messages/group_side.hpp>

#include <cstdint>
#include <string_view>

namespace muster::protocol {

// Which coordinator a group's members talk to.
enum class Side : std::uint8_t { none, muster, upstream };

enum class MovePhase : std::uint8_t {
  watching,  // The group runs as before, while the move finds out whether it can succeed.
  revoking,  // The members give up their partitions and commit.
  closed,    // They are removed from the old side.
  done,      // For a dry run: the move would have gone on.
  failed,    // The group has kept its side.
};

inline Side side_of(const GroupSide& state) { return static_cast<Side>(state.side); }
inline Side target_of(const GroupSide::Move& move) { return static_cast<Side>(move.to); }
inline MovePhase phase_of(const GroupSide::Move& move) {
  return static_cast<MovePhase>(move.phase);
}

// Returns null if no move is running.
inline const GroupSide::Move* running_move(const GroupSide& state) {
  const bool runs = !state.moves.empty() && phase_of(state.moves.front()) < MovePhase::done;
  return runs ? &state.moves.front() : nullptr;
}

constexpr std::string_view name_of(Side side) {
  if (side == Side::none) return "none";
  return side == Side::muster ? "muster" : "upstream";
}

constexpr std::string_view name_of(MovePhase phase) {
  switch (phase) {
    case MovePhase::watching: return "watching";
    case MovePhase::revoking: return "revoking";
    case MovePhase::closed: return "closed";
    case MovePhase::done: return "done";
    case MovePhase::failed: return "failed";
  }
  return "unknown";
}

}  // namespace muster::protocol
