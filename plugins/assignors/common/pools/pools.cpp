#include <pools/pools.hpp>

#include <pools/subscribers.hpp>

#include <algorithm>
#include <cstddef>
#include <functional>
#include <map>
#include <queue>
#include <utility>

namespace muster::pools {
namespace {

// Bounds the members and partitions that the levelling passes of one run visit.
constexpr std::size_t visits_max = 20'000'000;

// The Sainte-Lague method: a member's n-th partition costs (2n - 1) / weight. Every move lowers the
// total cost, so levelling terminates, and a tie moves nothing.
class Apportionment {
 public:
  Apportionment(const sdk::PartitionView& view, Owners& owners,
                std::span<const std::uint32_t> weights)
      : view_(view), owners_(owners), weights_(weights), counts_(view.member_count()) {
    for (const std::uint32_t owner : owners_) {
      if (owner != MUSTER_NONE) ++counts_[owner];
    }
  }

  void place_unowned(const Pool& pool) {
    Receivers receivers;
    for (const std::uint32_t partition : pool.partitions) {
      if (owners_[partition] != MUSTER_NONE) continue;
      if (receivers.empty()) receivers = receivers_of(pool);
      give(partition, receivers);
    }
  }

  // Moves partitions until no move within the pool lowers the cost. Returns whether any moved.
  bool level(const Pool& pool) {
    double cheapest = next_cost(pool.members.front());
    for (const std::uint32_t member : pool.members)
      cheapest = std::min(cheapest, next_cost(member));
    std::map<std::uint32_t, std::priority_queue<Ranked>> offers;
    for (const std::uint32_t partition : pool.partitions) {
      const std::uint32_t owner = owners_[partition];
      if (last_cost(owner) > cheapest) offers[owner].emplace(mobility(partition), partition);
    }
    if (offers.empty()) return false;

    // No member both gives and receives here, so each queue can ignore the other's changes.
    Receivers receivers = receivers_of(pool);
    std::priority_queue<Ranked> donors;
    for (const auto& [donor, offer] : offers) donors.emplace(last_cost(donor), donor);
    while (!donors.empty() && donors.top().first > receivers.top().first) {
      const std::uint32_t donor = donors.top().second;
      donors.pop();
      auto& offer = offers[donor];
      give(offer.top().second, receivers);
      offer.pop();
      --counts_[donor];
      if (!offer.empty()) donors.emplace(last_cost(donor), donor);
    }
    return true;
  }

 private:
  using Ranked = std::pair<double, std::uint32_t>;
  using Receivers = std::priority_queue<Ranked, std::vector<Ranked>, std::greater<>>;

  double last_cost(std::uint32_t member) const {
    return (2.0 * counts_[member] - 1) / weights_[member];
  }
  double next_cost(std::uint32_t member) const {
    return (2.0 * counts_[member] + 1) / weights_[member];
  }

  // A donor first gives partitions that change owner anyway. It then gives by relative position in
  // the topic, so that a new member gets a part of each topic instead of all of one.
  double mobility(std::uint32_t partition) const {
    const auto first = view_.topic_first();
    const auto next = std::ranges::upper_bound(first, partition);
    const double position = (partition - next[-1] + 0.5) / (*next - next[-1]);
    return owners_[partition] == view_.current_owner()[partition] ? position : 1 + position;
  }

  Receivers receivers_of(const Pool& pool) const {
    std::vector<Ranked> all;
    all.reserve(pool.members.size());
    for (const std::uint32_t member : pool.members) all.emplace_back(next_cost(member), member);
    return Receivers(std::greater<>(), std::move(all));
  }

  void give(std::uint32_t partition, Receivers& receivers) {
    const std::uint32_t member = receivers.top().second;
    receivers.pop();
    owners_[partition] = member;
    ++counts_[member];
    receivers.emplace(next_cost(member), member);
  }

  sdk::PartitionView view_;
  Owners& owners_;
  std::span<const std::uint32_t> weights_;
  std::vector<std::uint32_t> counts_;
};

}  // namespace

std::vector<Pool> pools_of(const sdk::PartitionView& view) {
  const Subscribers subscribers(view);
  std::vector<Pool> pools(subscribers.list_count());
  for (std::uint32_t list = 0; list < pools.size(); ++list) {
    const auto members = subscribers.list(list);
    pools[list].members.assign(members.begin(), members.end());
  }
  const auto first = view.topic_first();
  for (std::uint32_t topic = 0; topic < view.topic_count(); ++topic) {
    Pool& pool = pools[subscribers.list_of(topic)];
    for (std::uint32_t p = first[topic]; p < first[topic + 1]; ++p) pool.partitions.push_back(p);
  }
  std::erase_if(pools,
                [](const Pool& pool) { return pool.members.empty() || pool.partitions.empty(); });
  std::ranges::sort(pools, {}, [](const Pool& pool) {
    return std::pair(pool.members.size(), pool.partitions.front());
  });
  return pools;
}

Owners eligible_owners(const sdk::PartitionView& view, std::span<const Pool> pools) {
  Owners owners(view.partition_count(), MUSTER_NONE);
  const auto current = view.current_owner();
  std::vector<const Pool*> last_pool(view.member_count());
  for (const Pool& pool : pools) {
    for (const std::uint32_t member : pool.members) last_pool[member] = &pool;
    for (const std::uint32_t partition : pool.partitions) {
      const std::uint32_t owner = current[partition];
      if (owner != MUSTER_NONE && last_pool[owner] == &pool) owners[partition] = owner;
    }
  }
  return owners;
}

Owners apportion(const sdk::PartitionView& view, std::span<const Pool> pools,
                 std::span<const std::uint32_t> weights) {
  Owners owners = eligible_owners(view, pools);
  Apportionment apportionment(view, owners, weights);
  for (const Pool& pool : pools) apportionment.place_unowned(pool);
  bool moved = true;
  for (std::size_t visits = 0; moved && visits < visits_max;) {
    moved = false;
    for (const Pool& pool : pools) {
      moved |= apportionment.level(pool);
      visits += pool.members.size() + pool.partitions.size();
    }
  }
  return owners;
}

}  // namespace muster::pools
