#include "service/linkage/linkage.hpp"

#include <algorithm>

namespace muster::host {
namespace {

bool has_both_links(const PeerStatus* peer) { return peer->problem.empty() && peer->has_dialled; }

// A silent link counts as open for some seconds.
bool is_in_touch(const Sight& sight, const PeerStatus* peer) {
  const Reach* const reach = sight.reach_of(*peer);
  return has_both_links(peer) && peer->silent_ms < peer_suspicion_ms &&
         (reach == nullptr || !reach->misses_peer(sight.own.address));
}

std::string missing_link(const PeerStatus& peer) {
  if (!peer.problem.empty() || peer.silent_ms >= peer_suspicion_ms) {
    return "it cannot link to the host at " + peer.address + ": " +
           (peer.problem.empty() ? "the link is silent" : peer.problem);
  }
  return "the host at " + peer.address +
         " has no link to it; check this host's peer.advertised and the firewall";
}

}  // namespace

std::vector<std::string> Linkage::step(std::span<const PeerStatus> hosts, const Reaches& reaches,
                                       const Contacts& contacts, std::int64_t elapsed_ms) {
  const auto own = std::ranges::find_if(hosts, &PeerStatus::is_self);
  if (own == hosts.end()) return {};
  reach_.address = own->address;
  reach_.brokers = contacts.brokers;
  reach_.hears_group = (contacts.flags & MUSTER_CONTACT_HEARS_GROUP) != 0;
  const Sight sight{hosts, *own, reach_, reaches, elapsed_ms};
  std::vector<std::string> removed = suspects_.step(sight, was_member_);
  const Company company = company_in(sight);
  brokers_.step(sight, company.members, (contacts.flags & MUSTER_CONTACT_LOST_GROUP) != 0);
  const bool gives_way = must_give_way(sight, company);
  const bool enters = may_enter(sight, company);

  if (is_unlinked_) {
    is_unlinked_ = !enters;
  } else if (gives_way || brokers_.must_step_aside()) {
    is_unlinked_ = true;
    has_successor_ = !gives_way;
    faultless_ = {};
    absence_.repeat();
  } else {
    absence_.pass(elapsed_ms);
  }
  was_member_ |= !is_unlinked_;
  has_belonged_ |= was_member_;
  is_foreign_ = !has_belonged_ && !company.members.empty() &&
                (isolated_ms_ >= refusal_ms ||
                 std::ranges::all_of(company.members, &PeerStatus::is_untrusted));
  name_problem(sight, company);
  reach_.silent_peers.clear();
  for (const PeerStatus& peer : hosts) {
    if (!peer.is_leaving && peer.silent_ms >= peer_suspicion_ms)
      reach_.silent_peers.push_back(peer.address);
  }
  // A host without links learns only from the next table that another one serves.
  reach_.is_aside = is_unlinked_ && was_member_ && !company.members.empty() &&
                    (has_successor_ || own->is_unlinked);
  return removed;
}

Linkage::Company Linkage::company_in(const Sight& sight) {
  Company company;
  for (const PeerStatus& peer : sight.hosts) {
    const bool has_ended = peer.has_ended && was_member_ && !suspects_.is_present(peer);
    if (peer.is_self || peer.is_leaving || has_ended) continue;
    company.others.push_back(&peer);
    if (peer.is_unlinked) continue;
    company.members.push_back(&peer);
    // Nobody dials a host that the group has removed.
    const bool is_removed = was_member_ && !reach_.hears_group && sight.reach_of(peer) != nullptr;
    if (!has_both_links(&peer) && !is_removed) company.missing.push_back(&peer);
    has_belonged_ |= peer.problem.empty() || peer.has_dialled;
  }
  return company;
}

bool Linkage::must_give_way(const Sight& sight, const Company& company) {
  const Peers& members = company.members;
  const auto prevails = [&](const PeerStatus* peer) { return peer->id < sight.own.id; };
  const auto is_broken = [&](const PeerStatus* peer) { return suspects_.is_link_broken(*peer); };
  // A host that no other member hears is the one to give way.
  const auto has_witness = [&](const PeerStatus* peer) {
    return members.size() == 1 || std::ranges::any_of(members, [&](const PeerStatus* witness) {
             const Reach* const reach = sight.reach_of(*witness);
             return witness != peer && reach != nullptr && !reach->misses_peer(peer->address);
           });
  };
  const bool is_isolated = !members.empty() && company.missing.size() == members.size();
  isolated_ms_ = is_isolated ? isolated_ms_ + sight.elapsed_ms : 0;
  const std::int64_t disputed_ms =
      disputed_.count(std::ranges::any_of(company.missing, prevails), sight.elapsed_ms);
  const std::int64_t cut_ms =
      cut_from_all_.count(std::ranges::all_of(members, is_broken), sight.elapsed_ms);
  if (members.size() > 1 && (isolated_ms_ >= isolation_ms ||
                             cut_ms > (sight.own.id < members.front()->id ? seniority_ms : 0))) {
    return true;
  }
  return disputed_ms >= dispute_ms || std::ranges::any_of(members, [&](const PeerStatus* peer) {
           return prevails(peer) && is_broken(peer) && has_witness(peer);
         });
}

bool Linkage::may_enter(const Sight& sight, const Company& company) {
  const bool is_linked = std::ranges::all_of(company.members, std::bind_front(is_in_touch, sight));
  const std::int64_t faultless_ms =
      faultless_.count(is_linked && brokers_.handicap().empty(), sight.elapsed_ms);
  const std::int64_t leaderless_ms = leaderless_.count(company.members.empty(), sight.elapsed_ms);
  if (!company.members.empty()) {
    return faultless_ms > absence_.pause_ms() || (is_linked && brokers_.is_needed());
  }
  return company.others.empty() || std::ranges::any_of(company.others, has_both_links) ||
         ((was_member_ || leaderless_ms >= lone_start_ms) &&
          sight.own.id < company.others.front()->id);
}

void Linkage::name_problem(const Sight& sight, const Company& company) {
  problem_.clear();
  if (!is_unlinked_) return;
  const Peers& peers = company.members.empty() ? company.others : company.members;
  const auto lost = std::ranges::find_if_not(peers, std::bind_front(is_in_touch, sight));
  if (!brokers_.handicap().empty()) {
    link_ = brokers_.handicap();
    problem_ = "it cannot reach " + link_ + ", which responds to another host";
  } else if (lost != peers.end()) {
    if (!has_successor_) link_ = "the host at " + (*lost)->address;
    problem_ = missing_link(**lost);
  } else {
    problem_ = "its link to " + link_ + " has failed, and must first work for " +
               std::to_string(absence_.pause_ms() / 1000) + " s";
  }
}

// Hosts of 0.4.0 give way only to a host with MUSTER_PEER_FOLLOWS_LINKS.
std::uint32_t Linkage::flags() const {
  return MUSTER_PEER_FOLLOWS_LINKS | (suspects_.roll_call() ? MUSTER_PEER_ROLL_CALL : 0) |
         (is_unlinked_ ? MUSTER_PEER_LEAVING | MUSTER_PEER_UNLINKED : 0);
}

std::string Linkage::why_closed() const {
  return reach_.is_aside ? "this host gets no shards, since " + problem_ : brokers_.cut_off();
}

}  // namespace muster::host
