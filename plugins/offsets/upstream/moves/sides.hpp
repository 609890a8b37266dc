// Which coordinator has a group. The placeholder is the lock between the two, so a group that has
// one needs no record. The record keeps a group upstream, and holds its moves. [shard]
#pragma once

#include <string_view>

#include "move.hpp"
#include "turn.hpp"

namespace muster::upstream_offsets {

// Followed by a group id, this is the key of the timer that advances its move, or deletes what is
// left here of a group that is upstream.
inline constexpr std::string_view move_timer = "move ";

// Returns none if the next join decides. During a move it returns the old side.
Side side_now(const Turn& turn, std::string_view group);
// The phase of the group's running move, or else `done`.
MovePhase move_phase(const Turn& turn, std::string_view group);
bool is_stopped_by_move(const Turn& turn, std::string_view group);

// True if the group must have no placeholder, whatever is left of it here.
bool bars_placeholder(const Turn& turn, std::string_view group);
// For a group that is not Muster's: true while a relayed join could meet a placeholder.
bool holds_joins(const Turn& turn, std::string_view group);

// Called after the upstream has refused a placeholder. Returns true if the group is upstream now.
bool leave_upstream(Turn& turn, std::string_view group, const Progress& refused);

// A record is deleted once it is unused and the upstream has no offsets of its group.
void note_use(Turn& turn, std::string_view group);
bool is_unused(const Turn& turn, std::string_view group);

}  // namespace muster::upstream_offsets
