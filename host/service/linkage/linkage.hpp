// Decides from what the hosts can reach whether this one should have shards and clients
// (docs/decisions/partial-failures.md).
//
// A host starts as unlinked. It becomes a member once it has links in both directions with every
// member. It steps aside, and so is unlinked again, if it has lost such a link or a broker that
// another member hears. It has no clock or thread. [pure]
#pragma once

#include "service/linkage/broker_rules.hpp"
#include "service/linkage/suspects.hpp"

namespace muster::host {

// As muster_sharing_events::contacts.
struct Contacts {
  std::vector<Reach::Broker> brokers;
  std::uint32_t flags = 0;
};

class Linkage {
 public:
  // These two apply while no roll call is answered. The first is longer than a session, so that a
  // host which has died is out of the table first.
  static constexpr std::int64_t isolation_ms = 6'000;
  // Of two members without a link, one gives way. An isolated one has done so earlier, and a dead
  // one is out of the table even if the coordinator has had to move first.
  static constexpr std::int64_t dispute_ms = 30'000;
  // Hosts that start together and have no link at all leave the shards to the first of them.
  static constexpr std::int64_t lone_start_ms = 5'000;
  // The first member stays if all others turn out to be isolated too.
  static constexpr std::int64_t seniority_ms = 1'000;
  static constexpr std::int64_t refusal_ms = 60'000;

  // `hosts` is the table, ordered by id. `elapsed_ms` leaves out this host's own stalls. Returns
  // the ids of the hosts to remove from the group.
  std::vector<std::string> step(std::span<const PeerStatus> hosts, const Reaches& reaches,
                                const Contacts& contacts, std::int64_t elapsed_ms);

  // Those of muster_peer that follow from the links.
  [[nodiscard]] std::uint32_t flags() const;
  [[nodiscard]] const Reach& reach() const { return reach_; }
  [[nodiscard]] bool is_unlinked() const { return is_unlinked_; }
  // While it is unlinked: the first link that is missing.
  [[nodiscard]] const std::string& problem() const { return problem_; }
  // Why it is not ready and closes its clients' connections, or empty.
  [[nodiscard]] std::string why_closed() const;
  // Whether it has never had a link to a member, and so belongs to another deployment.
  [[nodiscard]] bool is_foreign() const { return is_foreign_; }

 private:
  using Peers = std::vector<const PeerStatus*>;
  // The other hosts, without those that are leaving.
  struct Company {
    Peers others;
    Peers members;  // of those
    Peers missing;  // of the members
  };

  Company company_in(const Sight& sight);
  bool must_give_way(const Sight& sight, const Company& company);
  bool may_enter(const Sight& sight, const Company& company);
  void name_problem(const Sight& sight, const Company& company);

  Suspects suspects_;
  BrokerRules brokers_;
  Reach reach_;
  BackOff absence_;
  bool is_unlinked_ = true;
  bool was_member_ = false;
  bool has_successor_ = false;  // a member is known to serve in its place
  bool has_belonged_ = false;
  bool is_foreign_ = false;
  std::string link_;  // the last one that has failed
  std::string problem_;
  std::int64_t isolated_ms_ = 0;
  Streak disputed_, cut_from_all_, leaderless_, faultless_;
};

}  // namespace muster::host
