#include "service/linkage.hpp"

#include <algorithm>

namespace muster::host {
namespace {

bool has_both_links(const PeerStatus* peer) { return peer->problem.empty() && peer->has_dialled; }

std::string missing_link(const PeerStatus& peer) {
  if (!peer.problem.empty()) {
    return "it cannot link to the host at " + peer.address + ": " + peer.problem;
  }
  return "the host at " + peer.address +
         " has no link to it; check this host's peer.advertised and the firewall";
}

}  // namespace

void Linkage::step(std::span<const PeerStatus> hosts, std::int64_t elapsed_ms) {
  const auto own = std::ranges::find_if(hosts, &PeerStatus::is_self);
  if (own == hosts.end()) return;
  std::vector<const PeerStatus*> others;
  std::vector<const PeerStatus*> members;
  std::vector<const PeerStatus*> missing;
  for (const PeerStatus& peer : hosts) {
    if (peer.is_self || peer.is_leaving || (peer.has_ended && !is_unlinked_)) continue;
    others.push_back(&peer);
    if (peer.is_unlinked) continue;
    members.push_back(&peer);
    if (!has_both_links(&peer)) missing.push_back(&peer);
    has_belonged_ |= peer.problem.empty() || peer.has_dialled;
  }
  const auto count = [elapsed_ms](std::int64_t& ms, bool holds) {
    ms = holds ? ms + elapsed_ms : 0;
  };
  count(isolated_ms_, !members.empty() && missing.size() == members.size());
  // An older host that nobody reaches would never give way, so all others would.
  count(disputed_ms_, std::ranges::any_of(missing, [&](const PeerStatus* peer) {
          return peer->follows_links && peer->id < own->id;
        }));
  count(leaderless_ms_, members.empty());

  if (!is_unlinked_) {
    is_unlinked_ =
        (members.size() > 1 && isolated_ms_ >= isolation_ms) || disputed_ms_ >= dispute_ms;
  } else if (!members.empty()) {
    is_unlinked_ = !missing.empty();
  } else if (!others.empty()) {
    is_unlinked_ = std::ranges::none_of(others, has_both_links) &&
                   (leaderless_ms_ < lone_start_ms || others.front()->id < own->id);
  } else {
    is_unlinked_ = false;
  }
  has_belonged_ |= !is_unlinked_;
  is_foreign_ =
      !has_belonged_ && !members.empty() &&
      (isolated_ms_ >= refusal_ms || std::ranges::all_of(members, &PeerStatus::is_untrusted));
  problem_ = is_unlinked_ ? missing_link(*(missing.empty() ? others : missing).front()) : "";
}

}  // namespace muster::host
