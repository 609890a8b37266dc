// Decides when a heartbeat proves that its member has given up the partitions or tasks that it must
// revoke. Values, any thread.
//
// A heartbeat lists what the client has applied, which can be less than it was sent and will still
// apply. A list that lacks a partition therefore frees it only if the member has seen the
// assignment without it. docs/decisions/revocation.md has the cases.
#pragma once

#include <cstdint>
#include <optional>
#include <tuple>

namespace muster::groups {

// How a heartbeat's list compares with the member's assignment.
enum class Listed : std::uint8_t {
  nothing,   // the heartbeat has no list
  all,       // it has all that the member is assigned or must revoke
  released,  // it has nothing that must be revoked, and is empty only if the assignment is
  behind,    // it is empty, and the assignment is not
  other,
};

struct HeartbeatOrigin {
  std::uint64_t connection = 0;
  bool follows_response = false;  // its form shows that the client read the previous response
  bool joins = false;
  // It has the member's previous epoch. Such a heartbeat only learns the current assignment, so
  // that no number of lost responses leaves a member more than one epoch behind.
  bool is_behind = false;
  bool is_settling = false;  // a changed assignment would harm the client now

  static auto fields(auto& self) {
    return std::tie(self.connection, self.follows_response, self.joins, self.is_behind,
                    self.is_settling);
  }
};

// What a heartbeat has done to its member's assignment.
struct AssignmentStep {
  bool gains = false;
  bool revokes = false;       // the member must revoke something now
  bool revokes_more = false;  // and this heartbeat's response is the first to say so
};

// What one member's heartbeats have shown. It is a note, so a load resets it.
struct Revocation {
  // A client gets this long to report an assignment that it was still applying.
  static constexpr std::int64_t grace_ms = 10'000;

  bool has_listed_all = false;                    // since the member last gained something
  std::optional<std::uint64_t> told_on;           // the connection that carried the assignment
  std::optional<std::int64_t> released_since_ms;  // its list says so, but that is no proof yet

  // `listed` refers to the assignment before this heartbeat.
  [[nodiscard]] bool is_proved(Listed listed, const HeartbeatOrigin& origin,
                               std::int64_t now_ms) const {
    if (listed == Listed::released) {
      if (has_listed_all || origin.follows_response || told_on == origin.connection) return true;
    } else if (listed != Listed::nothing) {
      return false;
    }
    return released_since_ms && (has_listed_all || now_ms - *released_since_ms >= grace_ms);
  }

  // `listed` refers to the assignment after this heartbeat.
  [[nodiscard]] Revocation after(Listed listed, const HeartbeatOrigin& origin,
                                 const AssignmentStep& step, std::int64_t now_ms) const {
    Revocation next;
    next.has_listed_all = listed == Listed::all || (has_listed_all && !step.gains && !origin.joins);
    if (!step.revokes) return next;
    if (listed == Listed::nothing && !step.revokes_more) return *this;
    next.told_on = origin.connection;
    if (listed == Listed::released) {
      next.released_since_ms = step.revokes_more ? now_ms : released_since_ms.value_or(now_ms);
    }
    return next;
  }

  static auto fields(auto& self) {
    return std::tie(self.has_listed_all, self.told_on, self.released_since_ms);
  }
  friend bool operator==(const Revocation&, const Revocation&) = default;
};

// After a load, for a member that was asked for its list. No client has the connection 0.
inline constexpr Revocation list_requested{false, 0, std::nullopt};

}  // namespace muster::groups
