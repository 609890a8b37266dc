// Tells a member that hangs from one whose link to this host is broken. [pure]
//
// A silent member is a suspect. This host then starts a roll call, which is a rebalance of the
// hosts' group. A suspect that is in the resulting table runs, so the link is at fault. One that
// holds the rebalance up is removed from the group.
#pragma once

#include "service/linkage/back_off.hpp"
#include "service/linkage/sight.hpp"

namespace muster::host {

class Suspects {
 public:
  static constexpr std::int64_t verdict_ms = 2'000;  // of silence
  static constexpr std::int64_t roll_call_ms = verdict_ms - peer_suspicion_ms;

  // Returns the ids of the hosts to remove. A host that has never been a member only watches.
  std::vector<std::string> step(const Sight& sight, bool may_act);

  // The value for MUSTER_PEER_ROLL_CALL.
  [[nodiscard]] bool roll_call() const { return roll_call_; }
  [[nodiscard]] bool is_present(const PeerStatus& peer) const;  // it has answered a roll call
  // Whether the peer runs, and one of the two hosts does not hear the other.
  [[nodiscard]] bool is_link_broken(const PeerStatus& peer) const;

 private:
  enum class Stage : std::uint8_t { unasked, asked, present };
  struct Suspect {
    Stage stage = Stage::unasked;
    std::int64_t waited_ms = 0;  // since the suspicion began, or since it is present
  };

  void call_roll(const Sight& sight, bool may_act);
  [[nodiscard]] bool is_due_for_removal(const Sight& sight, const PeerStatus& peer) const;

  // All by host id.
  std::map<std::string, Suspect> suspects_;
  std::map<std::string, std::int64_t> unheard_ms_;  // for how long it has suspected this host
  std::map<std::string, BackOff> removals_;
  bool roll_call_ = false;
};

}  // namespace muster::host
