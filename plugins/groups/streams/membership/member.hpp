// A member of a streams group, in the pieces that its records store: who it is (19), what it has
// (22) and, in the group, what it is meant to have (21). Owner: the group's state. [shard]
#pragma once

#include <common/classic_member.hpp>
#include <common/group_core.hpp>
#include <common/revocation.hpp>

#include <cstdint>
#include <optional>
#include <string>

#include "assignment/tasks.hpp"
#include "membership/status.hpp"
#include "notes.hpp"

namespace muster::streams {

inline constexpr std::int32_t join_epoch = 0;
using groups::leave_epoch;
inline constexpr std::int32_t static_leave_epoch = -2;

struct MemberMetadata {
  std::optional<std::string> instance_id;
  std::optional<std::string> rack_id;
  std::string client_id;
  std::string client_host;
  std::int32_t rebalance_timeout_ms = -1;
  std::int32_t topology_epoch = -1;
  std::string process_id;
  std::optional<UserEndpoint> user_endpoint;
  ClientTags client_tags;
  std::optional<groups::ClassicMemberMetadata> classic;  // set if it uses the classic protocol
  std::int64_t joined_ms = 0;                            // 0 if it is unknown

  friend bool operator==(const MemberMetadata&, const MemberMetadata&) = default;
};

// As the record has it. Anything else is read as `unknown`: a state of a newer version.
enum class MemberState : std::int8_t {
  stable = 1,
  unrevoked_tasks = 2,
  unreleased_tasks = 3,
  unknown = 127,
};

struct CurrentAssignment {
  std::int32_t epoch = 0;
  std::int32_t previous_epoch = 0;
  MemberState state = MemberState::stable;
  HeldTasks assigned;
  HeldTasks pending_revocation;

  [[nodiscard]] bool is_reconciled_to(std::int32_t target_epoch) const {
    return state == MemberState::stable && epoch == target_epoch;
  }
  void move_to_epoch(std::int32_t next) {
    previous_epoch = epoch;
    epoch = next;
  }

  friend bool operator==(const CurrentAssignment&, const CurrentAssignment&) = default;
};

struct Member {
  // Nothing while a load has shown no more than its assignment.
  std::optional<MemberMetadata> metadata;
  CurrentAssignment current;
  TaskOffsets offsets;       // as noted
  ClassicProgress progress;  // as noted
  // As noted: the first of its heartbeats in a row that listed no tasks while it had to revoke
  // some.
  std::optional<std::int64_t> silent_since_ms;
  groups::Revocation revocation;
};

// Whether it is a static member that has announced its restart, or its process has restarted.
inline bool has_left(const Member& member) { return member.current.epoch == static_leave_epoch; }

// Null for a member of the streams protocol.
inline const groups::ClassicMemberMetadata* classic_of(const Member& member) {
  return member.metadata && member.metadata->classic ? &*member.metadata->classic : nullptr;
}

}  // namespace muster::streams
