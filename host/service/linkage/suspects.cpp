#include "service/linkage/suspects.hpp"

namespace muster::host {
namespace {

// A host that wakes from a stall answers the roll call and its links at about the same time.
constexpr std::int64_t waking_ms = 500;

}  // namespace

std::vector<std::string> Suspects::step(const Sight& sight, bool may_act) {
  auto suspected = std::exchange(suspects_, {});
  auto unheard_ms = std::exchange(unheard_ms_, {});
  for (const PeerStatus& peer : sight.hosts) {
    if (peer.is_self || peer.is_leaving || peer.is_unlinked) continue;
    if (const Reach* reach = sight.reach_of(peer); reach && reach->misses_peer(sight.own.address))
      unheard_ms_[peer.id] = unheard_ms[peer.id] + sight.elapsed_ms;
    if (peer.silent_ms < peer_suspicion_ms) continue;
    Suspect& suspect = suspects_[peer.id] = suspected[peer.id];
    suspect.waited_ms += sight.elapsed_ms;
  }
  call_roll(sight, may_act);

  // Another host may have been the first to remove a suspect.
  for (const auto& [id, suspect] : suspected) {
    if (std::ranges::count(sight.hosts, id, &PeerStatus::id) == 0 && removals_[id].is_over())
      removals_[id].repeat();
  }
  for (auto& [id, removal] : removals_) removal.pass(sight.elapsed_ms);
  std::erase_if(removals_, [](const auto& one) { return one.second.is_forgotten(); });
  std::vector<std::string> removed;
  for (const PeerStatus& peer : sight.hosts) {
    if (!may_act || !is_due_for_removal(sight, peer) || !removals_[peer.id].is_over()) continue;
    removals_[peer.id].repeat();
    removed.push_back(peer.id);
  }
  return removed;
}

void Suspects::call_roll(const Sight& sight, bool may_act) {
  if (sight.own.roll_call != roll_call_) return;  // The last one is still going on.
  for (auto& [id, suspect] : suspects_) {
    if (suspect.stage == Stage::asked) {
      suspect.stage = Stage::present;
      suspect.waited_ms = 0;
    } else if (suspect.stage == Stage::unasked && may_act) {
      suspect.stage = Stage::asked;
      roll_call_ = !sight.own.roll_call;
    }
  }
}

bool Suspects::is_due_for_removal(const Sight& sight, const PeerStatus& peer) const {
  if (peer.is_self || peer.is_unlinked) return false;
  // It cannot tell the group by itself that it has stepped aside.
  if (const Reach* reach = sight.reach_of(peer); reach && reach->is_aside && !reach->hears_group)
    return true;
  // A host that misses brokers too is probably the one that is cut off.
  const auto suspect = suspects_.find(peer.id);
  return suspect != suspects_.end() && suspect->second.stage != Stage::present &&
         suspect->second.waited_ms >= roll_call_ms && !sight.own_reach.misses_any_broker();
}

bool Suspects::is_present(const PeerStatus& peer) const {
  const auto suspect = suspects_.find(peer.id);
  return suspect != suspects_.end() && suspect->second.stage == Stage::present;
}

bool Suspects::is_link_broken(const PeerStatus& peer) const {
  const auto unheard = unheard_ms_.find(peer.id);
  return (unheard != unheard_ms_.end() && unheard->second >= roll_call_ms) ||
         (is_present(peer) && peer.silent_ms >= verdict_ms &&
          suspects_.at(peer.id).waited_ms >= waking_ms);
}

}  // namespace muster::host
