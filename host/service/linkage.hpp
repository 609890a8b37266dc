// Decides from a host's links whether it should have shards (docs/decisions/shard-ownership.md).
//
// A host starts as unlinked. It becomes a member once it has links in both directions with every
// member, and is unlinked again if it has lost them. It has no clock or thread. [pure]
#pragma once

#include "dispatch/cluster/router.hpp"

#include <span>

namespace muster::host {

class Linkage {
 public:
  // Longer than a session, so that a host which has died is out of the table first.
  static constexpr std::int64_t isolation_ms = 6'000;
  // Of two members without a link, one gives way. An isolated one has done so earlier, and a dead
  // one is out of the table even if the coordinator has had to move first.
  static constexpr std::int64_t dispute_ms = 30'000;
  // Hosts that start together and have no link at all leave the shards to the first of them.
  static constexpr std::int64_t lone_start_ms = 5'000;
  static constexpr std::int64_t refusal_ms = 60'000;

  // `hosts` is the table, ordered by id, and has been in force for `elapsed_ms` since the last
  // call.
  void step(std::span<const PeerStatus> hosts, std::int64_t elapsed_ms);

  [[nodiscard]] bool is_unlinked() const { return is_unlinked_; }
  // While it is unlinked: the first link that is missing.
  [[nodiscard]] const std::string& problem() const { return problem_; }
  // Whether it has never had a link to a member, and so belongs to another deployment.
  [[nodiscard]] bool is_foreign() const { return is_foreign_; }

 private:
  bool is_unlinked_ = true;
  bool has_belonged_ = false;
  bool is_foreign_ = false;
  std::string problem_;
  // For how long each condition has held.
  std::int64_t isolated_ms_ = 0;
  std::int64_t disputed_ms_ = 0;
  std::int64_t leaderless_ms_ = 0;
};

}  // namespace muster::host
