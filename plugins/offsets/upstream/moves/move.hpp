// The state machine of one move: what is known of the old side's members, what each is told, and
// when a phase ends. It has no clock and does no I/O. See docs/decisions/moves.md. [pure]
//
//   watching -> revoking -> closed
//
// A move that is called off while it revokes gives the partitions back instead. The old side has
// not noticed the revocation, so that needs no rebalance, which a hung member would hold up.
//
// Only the phase and the generation are stored. A member that has revoked becomes a waiting member,
// so its later requests tell that to the shard's next owner.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <muster/protocol/moves.hpp>
#include <muster/protocol/types.hpp>

namespace muster::upstream_offsets {

using protocol::MovePhase;
using protocol::Side;

enum class GroupProtocol : std::uint8_t { classic, consumer, streams, share };

// The partitions of one topic, or the tasks of one sub-topology.
struct Assigned {
  enum class Role : std::uint8_t { active, standby, warmup };

  std::vector<std::int32_t> partitions;
  protocol::Uuid topic = {};
  std::string subtopology = {};
  Role role = Role::active;

  friend bool operator==(const Assigned&, const Assigned&) = default;
};

struct ListedMember {
  GroupProtocol speaks = GroupProtocol::classic;
  std::string instance = {};
  std::string client = {};  // for operators
  std::int32_t epoch = -1;  // or the generation, if it is known
  bool is_assigned = true;
  std::vector<Assigned> assignment = {};  // unless it is a classic one

  // A static member keeps its place for a while after it has left.
  [[nodiscard]] bool has_left() const { return epoch == -2; }
};

struct Description {
  bool is_stable = true;
  std::map<std::string, ListedMember, std::less<>> members = {};
};

struct MemberEvent {
  enum class Kind : std::uint8_t { join, sync, heartbeat, leave };

  Kind kind = Kind::heartbeat;
  GroupProtocol speaks = GroupProtocol::classic;
  std::string_view id = {};  // of a waiting member, its id on the old side
  std::string_view instance = {};
  std::int32_t epoch = -1;
  bool is_waiting = false;
  std::optional<bool> owns = std::nullopt;  // whether it reports any partition or active task
};

enum class Advice : std::uint8_t {
  pass,     // The old side serves the request.
  report,   // NOT_COORDINATOR, after which a client sends all fields of its heartbeat.
  retry,    // The members are not known yet.
  revoke,   // It is to own nothing, and keeps its epoch so that it can commit.
  wait,     // It is a waiting member.
  restore,  // It gets its id, epoch and assignment on the old side back.
  fence,
};

class Move {
 public:
  struct Member : ListedMember {
    bool is_heard = false;  // Its heartbeats come through Muster.
    bool is_asked = false;  // It has got Advice::report in this phase.
    bool has_reported_partitions = false;
    bool may_own = true;
    std::optional<std::int64_t> told_ms = std::nullopt;  // of its first Advice::revoke
    std::int64_t heard_ms = 0;
    bool is_done = false;
    bool is_gone = false;      // It has left, which the old side was not told.
    bool is_released = false;  // It is a static one that has left the old side.
    int restorations = 0;      // with its present epoch and assignment
    bool is_back = false;
    // These two are for the caller.
    std::int64_t renewed_ms = 0;
    protocol::Buffer empty_assignment = {};
  };

  Move(MovePhase phase, std::int32_t generation) : phase_(phase), generation_(generation) {}

  [[nodiscard]] MovePhase phase() const { return phase_; }
  [[nodiscard]] std::int32_t generation() const { return generation_; }
  [[nodiscard]] Member* find(std::string_view id);
  [[nodiscard]] const std::map<std::string, Member, std::less<>>& members() const {
    return members_;
  }

  // `asked_ms` is when the call for this description was made.
  void describe(const Description& old_side, std::int64_t asked_ms);
  Advice hear(const MemberEvent& event, std::int64_t now_ms);

  // The members whose sessions are to be renewed although they are silent. A busy franz-go consumer
  // sends no heartbeat from the moment that it is told to revoke.
  [[nodiscard]] std::vector<std::string_view> silenced(std::int64_t now_ms) const;

  [[nodiscard]] bool may_end_phase() const;
  // Returns a phrase for operators, or nothing if the phase may end.
  [[nodiscard]] std::string waits_for() const;
  // Watching must end right after `describe`.
  void enter(MovePhase next);
  // Only while it revokes. Entering the next phase ends that.
  void give_back() { gives_back_ = true; }

 private:
  [[nodiscard]] bool awaits(const Member& member) const;
  Advice watch(const MemberEvent& event, std::int64_t now_ms);
  Advice revoke(const MemberEvent& event, std::int64_t now_ms);
  Advice restore(const MemberEvent& event);

  MovePhase phase_;
  std::int32_t generation_;
  std::map<std::string, Member, std::less<>> members_;
  bool gives_back_ = false;
  bool is_described_ = false;
  bool is_settled_ = false;  // The description is stable, and no join can have outdated it.
  std::int64_t quiet_from_ms_ = 0;
};

}  // namespace muster::upstream_offsets
