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

// Where the requests of a group's members go: joins, heartbeats and commits alike.
enum class Route : std::uint8_t {
  muster,
  upstream,
  undecided,  // Joins wait for the placeholder's attempt. Any member so far is the upstream's.
  hold,       // The stored side is in doubt, so members are told to try again.
};
Route route_of(const Turn& turn, std::string_view group);
// For operators: why the members of a group wait, or are relayed although it has no side.
std::string route_reason(const Turn& turn, std::string_view group);

// The phase of the group's running move, or else `done`.
MovePhase move_phase(const Turn& turn, std::string_view group);
bool is_stopped_by_move(const Turn& turn, std::string_view group);
// True for a move that was called off, and returns the partitions to the members.
bool gives_back(const protocol::GroupSide& side);

// A sentence that says why the group cannot go to that side now, or nothing.
std::string move_hindrance(const Turn& turn, std::string_view group, Side to);

// True if the group must have no placeholder, whatever is left of it here.
bool bars_placeholder(const Turn& turn, std::string_view group);
// For a group that is not Muster's: true while a relayed join could meet a placeholder.
bool holds_joins(const Turn& turn, std::string_view group);
// A stored side can be outdated, and a placeholder would end the members whose joins are relayed.
// So the upstream is asked for one, unless that is known. The reply may clear the stored side.
void look_up_placeholder(Turn& turn, std::string_view group);
void on_looked_up(Turn& turn, std::string_view group, const Reply& reply);

// Called after the upstream has refused a placeholder. Returns true if the group is upstream now.
bool leave_upstream(Turn& turn, std::string_view group, const Progress& refused);

// A record is deleted once it is unused and the upstream has no offsets of its group.
void note_use(Turn& turn, std::string_view group);
bool is_unused(const Turn& turn, std::string_view group);

}  // namespace muster::upstream_offsets
