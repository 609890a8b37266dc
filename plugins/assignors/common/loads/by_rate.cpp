// Balances by rate: evens out the records per second, whatever their topics.
#include <loads/balancer.hpp>

#include <algorithm>
#include <cmath>
#include <cstddef>
#include <functional>
#include <iterator>
#include <map>
#include <optional>
#include <queue>
#include <set>
#include <span>
#include <utility>
#include <vector>

namespace muster::lag_aware {
namespace {

using pools::Pool;

// In thousandths of a record per second. Integer sums do not drift as partitions move.
using Load = std::int64_t;
// A member or partition with its load.
using Loaded = std::pair<Load, std::uint32_t>;
using ByLoad = std::set<Loaded>;

// Every partition weighs this much extra, so that an idle group is balanced by count.
constexpr Load one_per_second = 1000;
// Keeps the sum over nine million partitions within a Load.
constexpr double rate_max = 1e9;
// The number of least loaded members with which a donor tries to trade.
constexpr std::size_t receivers_max = 8;
// The number of partitions on each side of the ideal load among which a cheap move is sought.
constexpr int neighbors_max = 64;
// A partition this many times lighter than its owner's average is not worth a move.
constexpr Load negligible_ratio = 50;
// Once a trade has cleared the margin, the rest of the run needs only this fraction of it.
constexpr Load settling_divisor = 3;

struct Member {
  Load load = 0;
  std::int64_t count = 0;
  // The rest describes the member at the start of the run.
  double backlog = 0;  // records beyond the acceptable lag; negative if within it
  bool is_new = true;
  bool measured = true;

  bool lagging() const { return backlog > 0; }
};

// An assignment in progress, with the loads that it gives the members.
struct Placement {
  Placement(const Input& of, const Settings& settings)
      : input(of), owners(of.owners), loads(owners.size()), members(of.member_count) {
    const double acceptable_s = static_cast<double>(settings.acceptable_lag_ms) / 1000;
    const double catch_up_s = static_cast<double>(settings.catch_up_ms) / 1000;
    const auto samples = input.loads;
    for (std::uint32_t partition = 0; partition < owners.size(); ++partition) {
      const auto [committed, end, produce_rate] =
          samples.empty() ? muster_load{-1, -1, -1} : samples[partition];
      const double rate = produce_rate > 0 ? std::min(produce_rate, rate_max) : 0;
      const double lag =
          committed >= 0 && end > committed ? static_cast<double>(end - committed) : 0;
      const double backlog = lag - rate * acceptable_s;
      const double demand = std::min(rate + std::max(backlog, 0.0) / catch_up_s, rate_max);
      loads[partition] = one_per_second + static_cast<Load>(demand * one_per_second);

      const std::uint32_t owner = std::exchange(owners[partition], MUSTER_NONE);
      if (owner == MUSTER_NONE) continue;
      assign(partition, owner);
      members[owner].backlog += backlog;
      members[owner].is_new = false;
      members[owner].measured &= end >= 0 && produce_rate >= 0;
    }
    for (const std::uint32_t member : input.newcomers) members[member].is_new = true;
  }

  Effort effort(std::uint32_t partition, std::uint32_t receiver) const {
    return input.effort ? input.effort(partition, receiver) : Effort::cheap;
  }

  void assign(std::uint32_t partition, std::uint32_t member) {
    const std::uint32_t previous = std::exchange(owners[partition], member);
    if (previous != MUSTER_NONE) {
      members[previous].load -= loads[partition];
      --members[previous].count;
    }
    members[member].load += loads[partition];
    ++members[member].count;
  }

  // The least loaded members that `accept` takes, unordered: at most one for each partition.
  std::vector<Loaded> least_loaded(const Pool& pool, const auto& accept) const {
    std::vector<Loaded> found;
    for (const std::uint32_t member : pool.members) {
      if (std::invoke(accept, members[member])) found.emplace_back(members[member].load, member);
    }
    if (found.size() > pool.partitions.size()) {
      std::ranges::nth_element(found, found.begin() + std::ssize(pool.partitions));
      found.resize(pool.partitions.size());
    }
    return found;
  }

  const Input& input;
  pools::Owners owners;
  std::vector<Load> loads;  // by partition
  std::vector<Member> members;
};

void place_unowned(Placement& placement, const Pool& pool) {
  std::vector<Loaded> unowned;
  for (const std::uint32_t partition : pool.partitions) {
    if (placement.owners[partition] == MUSTER_NONE)
      unowned.emplace_back(placement.loads[partition], partition);
  }
  if (unowned.empty()) return;
  std::ranges::sort(unowned, std::greater<>());
  std::priority_queue receivers(std::greater<>(),
                                placement.least_loaded(pool, [](const Member&) { return true; }));
  for (const auto& [load, partition] : unowned) {
    const std::uint32_t member = receivers.top().second;
    receivers.pop();
    placement.assign(partition, member);
    receivers.emplace(placement.members[member].load, member);
  }
}

// Moves load within one pool, always from the most loaded member that can give some. Every trade
// leaves both members below the donor's previous load, so the highest load never rises.
class Trading {
 public:
  // Members that have the flag `receives` may receive. All partitions must have an owner.
  Trading(Placement& placement, const Pool& pool, bool Member::* receives) : placement_(placement) {
    const auto receivers = placement.least_loaded(pool, receives);
    if (receivers.empty()) return;
    receivers_.insert(receivers.begin(), receivers.end());
    for (const std::uint32_t partition : pool.partitions) {
      owned_[placement.owners[partition]].emplace(placement.loads[partition], partition);
    }
    for (const auto& [member, partitions] : owned_) donors_.insert(key(member));
  }

  // Makes every move that narrows a gap.
  void level() {
    while (!donors_.empty()) {
      const auto [load, donor] = *donors_.rbegin();
      const auto [least, receiver] = *receivers_.begin();
      const Load gap = load - least;
      auto partition = nearest({donor, receiver, Effort::cheap}, gap / 2, 0, gap);
      if (!partition) partition = nearest({donor, receiver, Effort::dear}, gap / 2, 0, gap);
      if (partition) {
        transfer(*partition, receiver);
      } else {
        donors_.erase(key(donor));
      }
    }
  }

  // Makes the trades that clear the margin. Returns what is left of the budget of moves.
  std::int64_t relieve(const Settings& settings, std::int64_t budget) {
    const std::int64_t moves = trade(settings, budget, 1);
    if (moves == 0) return budget;
    // The group rebalances anyway. Levelling it further keeps noise from triggering it again.
    for (const auto& [member, partitions] : owned_) donors_.insert(key(member));
    return budget - moves - trade(settings, budget - moves, settling_divisor);
  }

 private:
  struct Partner {
    std::uint32_t member;
    Load gap;  // to the donor's load
  };
  struct Route {
    std::uint32_t from;
    std::uint32_t to;
    Effort most;
  };

  // Returns the partition whose load is nearest to `ideal` and strictly between `low` and `high`.
  std::optional<Loaded> nearest(const Route& route, Load ideal, Load low, Load high) {
    if (high - low < 2) return std::nullopt;
    const ByLoad& partitions = owned_[route.from];
    const auto is_within = [&](const Loaded& one) { return one.first > low && one.first < high; };
    const auto first_of = [&](auto at, const auto& end) -> std::optional<Loaded> {
      for (int tried = 0; at != end && is_within(*at) && tried < neighbors_max; ++at, ++tried) {
        if (placement_.effort(at->second, route.to) <= route.most) return *at;
      }
      return std::nullopt;
    };
    const auto middle = partitions.lower_bound({std::clamp(ideal, low + 1, high - 1), 0});
    const auto above = first_of(middle, partitions.end());
    const auto below = first_of(std::reverse_iterator(middle), partitions.rend());
    return below && (!above || ideal - below->first <= above->first - ideal) ? below : above;
  }

  // Returns the number of moves made.
  std::int64_t trade(const Settings& settings, std::int64_t budget, Load margin_divisor) {
    std::int64_t moves = 0;
    while (moves < budget && !donors_.empty()) {
      const std::uint32_t donor = donors_.rbegin()->second;
      const Load margin = margin_of(placement_.members[donor], settings, margin_divisor);
      const auto partners = partners_of(donor, margin);
      const auto cheapest_first = [&](auto attempt) {
        return (this->*attempt)(donor, partners, margin, Effort::cheap) ||
               (placement_.input.effort &&
                (this->*attempt)(donor, partners, margin + margin / 2, Effort::dear));
      };
      if (cheapest_first(&Trading::try_move)) {
        moves += 1;
      } else if (moves + 2 <= budget && cheapest_first(&Trading::try_swap)) {
        moves += 2;
      } else {
        donors_.erase(key(donor));
      }
    }
    return moves;
  }

  // The square root covers the noise of random arrivals, which dominates at low rates.
  static Load margin_of(const Member& donor, const Settings& settings, Load divisor) {
    std::int64_t percent = settings.tolerance_percent;
    if (donor.lagging()) percent = std::min(percent, settings.lagging_tolerance_percent);
    if (percent == 100) return donor.load;
    const auto traffic = static_cast<double>(donor.load - donor.count * one_per_second);
    const auto noise = static_cast<Load>(std::sqrt(traffic * one_per_second));
    return (donor.load / 100 * percent + noise) / divisor;
  }

  std::vector<Partner> partners_of(std::uint32_t donor, Load margin) const {
    const Member& from = placement_.members[donor];
    std::vector<Partner> partners;
    if (!from.measured) return partners;
    std::size_t tried = 0;
    for (const auto& [load, member] : receivers_) {
      if (++tried > receivers_max || from.load - load <= margin) break;
      // A member that lags under a lighter load is slow, and of no help to one that keeps up.
      if (placement_.members[member].lagging() && !from.lagging()) continue;
      partners.push_back({member, from.load - load});
    }
    return partners;
  }

  bool try_move(std::uint32_t donor, std::span<const Partner> partners, Load margin, Effort most) {
    if (partners.empty()) return false;
    const Member& from = placement_.members[donor];
    const Load negligible = from.load / from.count / negligible_ratio;
    for (const auto& [receiver, gap] : partners) {
      if (const auto partition =
              nearest({donor, receiver, most}, gap / 2, negligible, gap - margin)) {
        transfer(*partition, receiver);
        return true;
      }
    }
    return false;
  }

  // The two partitions must also differ by the margin, or noise would keep swapping equal ones.
  bool try_swap(std::uint32_t donor, std::span<const Partner> partners, Load margin, Effort most) {
    for (const auto& [receiver, gap] : partners) {
      for (const auto& [load, partition] : owned_[donor]) {
        if (placement_.effort(partition, receiver) > most) continue;
        const auto lighter =
            nearest({receiver, donor, most}, load - gap / 2, load - gap + margin, load - margin);
        if (!lighter) continue;
        transfer({load, partition}, receiver);
        transfer(*lighter, donor);
        return true;
      }
    }
    return false;
  }

  void transfer(Loaded partition, std::uint32_t receiver) {
    const std::uint32_t donor = placement_.owners[partition.second];
    const Loaded old_keys[] = {key(donor), key(receiver)};
    owned_[receiver].insert(owned_[donor].extract(partition));
    placement_.assign(partition.second, receiver);
    for (const Loaded& old : old_keys) {
      donors_.erase(old);
      donors_.insert(key(old.second));
      if (receivers_.erase(old) != 0) receivers_.insert(key(old.second));
    }
  }

  Loaded key(std::uint32_t member) const { return {placement_.members[member].load, member}; }

  Placement& placement_;
  std::map<std::uint32_t, ByLoad> owned_;  // by member: its partitions in this pool
  ByLoad donors_;
  ByLoad receivers_;
};

// The pools by the load of their busiest owner, descending.
std::vector<Loaded> by_urgency(const Placement& placement, std::span<const Pool> all) {
  std::vector<Loaded> order(all.size());
  for (std::uint32_t index = 0; index < all.size(); ++index) {
    for (const std::uint32_t partition : all[index].partitions) {
      const Load load = placement.members[placement.owners[partition]].load;
      order[index] = std::max(order[index], Loaded(load, index));
    }
  }
  std::ranges::sort(order, std::greater<>());
  return order;
}

}  // namespace

pools::Owners balance_by_rate(const Input& input, const Settings& settings) {
  const std::span<const Pool> all = input.pools;
  Placement placement(input, settings);
  for (const Pool& pool : all) place_unowned(placement, pool);
  for (const auto& [load, index] : by_urgency(placement, all)) {
    Trading(placement, all[index], &Member::is_new).level();
  }
  std::int64_t budget = settings.max_moves;
  for (const auto& [load, index] : by_urgency(placement, all)) {
    if (budget == 0) break;
    budget = Trading(placement, all[index], &Member::measured).relieve(settings, budget);
  }
  return std::move(placement.owners);
}

}  // namespace muster::lag_aware
