// Compares what this host and the others hear of the brokers and of the hosts' group. [pure]
#pragma once

#include "service/linkage/back_off.hpp"
#include "service/linkage/sight.hpp"

#include <set>

namespace muster::host {

class BrokerRules {
 public:
  // A broker is silent after 750 ms, and hosts notice a common failure within 500 ms of each other.
  static constexpr std::int64_t handicap_ms = 1'250;
  // Hosts reconnect at different times to a broker that none of them has heard.
  static constexpr std::int64_t reconnection_ms = 10'000;
  static constexpr std::int64_t patience_ms = 2'000;

  // `members` are the other hosts that get shards. `has_lost_group` is MUSTER_CONTACT_LOST_GROUP.
  void step(const Sight& sight, std::span<const PeerStatus* const> members, bool has_lost_group);

  // A broker that is silent here while a member hears it and all that this host hears, or empty.
  [[nodiscard]] const std::string& handicap() const { return handicap_; }
  // Whether that has lasted, and no other host is aside or about to step aside.
  [[nodiscard]] bool must_step_aside() const { return must_step_aside_; }
  // Whether every member misses a broker that this host hears.
  [[nodiscard]] bool is_needed() const { return is_needed_; }
  // Why this host is of no use to clients whether or not it has shards, or empty.
  [[nodiscard]] const std::string& cut_off() const { return cut_off_; }

 private:
  void find_handicap(const Sight& sight, std::span<const PeerStatus* const> members);
  void find_cut_off(const Sight& sight, std::span<const PeerStatus* const> members,
                    bool has_lost_group);

  std::string handicap_;
  std::string cut_off_;
  bool must_step_aside_ = false;
  bool is_needed_ = false;
  std::set<std::int32_t> common_failures_;  // silent brokers that the others have missed too
  Streak handicapped_, needed_, left_out_;
};

}  // namespace muster::host
