// Learns how long each group's members wait for a held heartbeat. Most clients never state their
// request timeout, and only a hold that outlasts it shows that it is short. So one member at a
// time gets a full hold as a trial, and the others get the longest that has succeeded. See
// docs/decisions/hand-over.md.
#pragma once

#include <algorithm>
#include <unordered_map>

#include "runtime/group_directory.hpp"
#include "runtime/session_calls.hpp"

namespace muster::host {

class HoldLimits {
 public:
  struct Hold {
    std::int64_t since_ms = 0;
    std::int64_t length_ms = 0;  // 0 if the request must not be held
    std::size_t group = 0;       // a hash
    std::size_t member = 0;      // the hash of its timer's key
    bool is_trial = false;
  };

  // For each request that its protocol would let the host hold.
  Hold begin(const SessionCalls::Heard& heard, const ReplyTiming& timing, std::int64_t now_ms) {
    Hold hold{now_ms, std::min<std::int64_t>(heard.longest_hold_ms, timing.hold_ms),
              TextHash{}(heard.group), TextHash{}(heard.timer)};
    if (heard.timer.empty()) return hold;  // No session: only a hold protects a settling member.
    if (const auto cut = cuts_.find(hold.member); cut != cuts_.end()) {
      // The member is alive, so it has not crashed during that hold, and has probably timed out.
      const Cut kind = std::exchange(cut->second, Cut::counted);
      if (kind != Cut::counted) entry(groups_, hold.group).proven_ms = 0;
      if (kind == Cut::in_trial) entry(groups_, hold.group).next_trial_ms = INT64_MAX;
      return {};
    }
    if (hold.length_ms == 0) return {};
    Group& group = entry(groups_, hold.group);
    if (timing.is_patient || hold.length_ms <= group.proven_ms) return hold;
    hold.is_trial = now_ms >= group.next_trial_ms;
    if (hold.is_trial) {
      // A member that times out comes back within its session, which lasts three of these.
      group.next_trial_ms = now_ms + 3 * std::int64_t{heard.longest_hold_ms};
    } else {
      // The end of a hold also ends the settling.
      hold.length_ms = timing.is_settling ? 0 : group.proven_ms;
    }
    return hold;
  }
  void on_released(const Hold& hold, std::int64_t now_ms) {
    if (!hold.is_trial) return;
    Group& group = entry(groups_, hold.group);
    if (group.next_trial_ms == INT64_MAX) return;
    group.proven_ms = std::max(group.proven_ms, std::min(now_ms - hold.since_ms, hold.length_ms));
    group.next_trial_ms = 0;
  }
  void on_disconnected(const Hold& hold, std::int64_t now_ms) {
    const bool in_trial =
        hold.is_trial && now_ms - hold.since_ms > entry(groups_, hold.group).proven_ms;
    entry(cuts_, hold.member) = in_trial ? Cut::in_trial : Cut::other;
  }

 private:
  struct Group {
    std::int64_t proven_ms = 0;
    std::int64_t next_trial_ms = 0;  // INT64_MAX after a trial has failed
  };
  // When a member's connection closed during a hold. That member is not held again.
  enum class Cut : std::uint8_t { in_trial, other, counted };

  template <class Value>
  static Value& entry(std::unordered_map<std::size_t, Value>& map, std::size_t key) {
    constexpr std::size_t entries_max = 4096;
    if (map.size() == entries_max && !map.contains(key)) map.clear();
    return map[key];
  }

  std::unordered_map<std::size_t, Group> groups_;
  std::unordered_map<std::size_t, Cut> cuts_;  // by member
};

}  // namespace muster::host
