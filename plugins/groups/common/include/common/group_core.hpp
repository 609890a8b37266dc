// What consumer, share and streams groups all hold: members, targets and parked heartbeats. Only
// replay changes it. [shard]
#pragma once

#include <common/group_settings.hpp>
#include <common/keys.hpp>
#include <common/note_codec.hpp>
#include <common/roster.hpp>
#include <common/schedule.hpp>

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>
#include <variant>

namespace muster::groups {

inline constexpr std::int32_t leave_epoch = -1;
// Replaces the member epoch of a parked heartbeat once the member has sent a newer one. The member
// must have lost its connection, so the response must not change its assignment.
inline constexpr std::int32_t overtaken_epoch = -1;
// A protocol's own notes start at this kind.
inline constexpr std::uint8_t first_protocol_note = 8;

// A request whose response waits for the assignment that it triggered.
struct ParkedHeartbeat {
  std::string member_id;
  std::int32_t wanted_epoch = 0;  // of the assignment
  std::int32_t member_epoch = 0;  // when the request arrived
  std::int16_t version = 0;       // of the request

  [[nodiscard]] bool is_newest_of(std::string_view member) const {
    return member_id == member && member_epoch != overtaken_epoch;
  }
};

template <class Waiting>
struct WaitingNote {
  std::uint64_t token = 0;
  std::optional<Waiting> waiting;  // nothing once the request is complete
  static auto fields(auto& self) { return std::tie(self.token, self.waiting); }
};

// `WaitingType` derives from ParkedHeartbeat.
template <class Member, class TargetType, class Notes, class WaitingType>
class GroupCore : public AssignmentState {
 public:
  using Target = TargetType;
  using Waiting = WaitingType;
  using Members = typename Roster<Member, Target>::Members;
  using Targets = typename Roster<Member, Target>::Targets;
  using Codec = NoteCodec<std::variant<Notes, Schedule, WaitingNote<Waiting>>, 1>;

  explicit GroupCore(std::string_view id)
      : session_key_(to_text(TimerKey{Timer::session, id, {}})),
        prefix_size_(session_key_.size()) {}
  GroupCore(const GroupCore&) = delete;
  GroupCore& operator=(const GroupCore&) = delete;

  Notes notes;
  std::map<std::uint64_t, Waiting> waiting;  // by token
  std::uint64_t incarnation = 0;             // see GroupTable::incarnation_of

  [[nodiscard]] const Members& members() const { return roster_.members(); }
  [[nodiscard]] const Targets& targets() const { return roster_.targets(); }
  [[nodiscard]] const Member* find_member(std::string_view id) const {
    return roster_.find_member(id);
  }
  // The key of the member's session timer. It is valid until the next call.
  [[nodiscard]] std::string_view session_key(std::string_view member_id) const {
    session_key_.erase(prefix_size_);
    return session_key_ += member_id;
  }
  [[nodiscard]] const std::string* static_member(std::string_view instance_id) const {
    const auto found = static_members_.find(instance_id);
    return found == static_members_.end() ? nullptr : &found->second;
  }
  [[nodiscard]] const Target& target_of(std::string_view member_id) const {
    return roster_.target_of(member_id);
  }
  // The assignor that the describe APIs name.
  [[nodiscard]] std::string_view described_assignor(std::string_view wanted) const {
    return made_by && !members().empty() ? made_by->name : short_name(wanted);
  }
  [[nodiscard]] bool has_reached_target(const Member& member) const {
    if constexpr (requires { member.spared_epoch; }) {
      if (member.spared_epoch != 0 && member.spared_epoch == assignment_epoch) return true;
    }
    return member.current.is_reconciled_to(assignment_epoch);
  }
  // Whether every member has reached its target.
  [[nodiscard]] bool is_reconciled() const {
    if (reconciled_at_ == assignment_epoch) return true;
    const bool all_are = std::ranges::all_of(
        members(), [&](const auto& entry) { return has_reached_target(entry.second); });
    if (all_are) reconciled_at_ = assignment_epoch;
    return all_are;
  }

  void put_target(std::string_view member_id, Target target) {
    roster_.put_target(member_id, std::move(target));
  }
  void drop_target(std::string_view member_id) { roster_.drop_target(member_id); }

 protected:
  // Adds the member if it is new.
  Member& member(std::string_view id) {
    reconciled_at_.reset();
    return roster_.member(id);
  }
  // For a change that leaves the member's assignment alone. Null if there is no such member.
  Member* member_to_note(std::string_view id) { return roster_.find_member(id); }
  void erase_member(std::string_view id) { roster_.drop_member(id); }
  void change_instance(std::string_view member_id, std::optional<std::string_view> from,
                       std::optional<std::string_view> to) {
    const std::string* holder = from ? static_member(*from) : nullptr;
    if (holder != nullptr && *holder == member_id) static_members_.erase(std::string(*from));
    if (to) static_members_[std::string(*to)] = member_id;
  }

 private:
  Roster<Member, Target> roster_;
  mutable std::string session_key_;
  std::size_t prefix_size_;  // of the part that all session keys share
  std::map<std::string, std::string, std::less<>> static_members_;  // member ids by instance id
  // The assignment epoch that every member was found to have reached, until a member changes. It
  // spares lists and reports a walk over the members of a stable group, and is not state.
  mutable std::optional<std::int32_t> reconciled_at_;
};

}  // namespace muster::groups
