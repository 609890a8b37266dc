// Balances the quotas as a flow with convex costs at the members and pools.
//
// A path alternates between members and pools. A step from a member to a pool raises that quota by
// one, and a step from a pool to a member lowers it, so only the totals of the two ends change. The
// quotas are optimal when no path lowers the sum of the costs.
#include <algorithm>
#include <cstddef>
#include <functional>
#include <queue>
#include <tuple>

#include "steps.hpp"

namespace muster::share_pooled {
namespace {

constexpr std::uint32_t no_index = UINT32_MAX;
constexpr std::uint64_t settled = UINT64_MAX;

// The weights of the first two goals. The third costs a partition's number of members.
constexpr std::int64_t required = std::int64_t{1} << 61;
constexpr std::int64_t over_limit = std::int64_t{1} << 30;

class QuotaFlow {
 public:
  QuotaFlow(std::span<Quota> quotas, std::uint32_t member_count,
            std::span<const std::uint32_t> pool_sizes, std::uint32_t limit)
      : quotas_(quotas), member_count_(member_count), nodes_(member_count + pool_sizes.size()) {
    for (std::uint32_t node = 0; node < nodes_.size(); ++node) {
      nodes_[node].size = is_member(node) ? limit : pool_sizes[node - member_count];
    }
    for (std::uint32_t index = 0; index < quotas.size(); ++index) {
      for (const std::uint32_t node : {quotas[index].member, pool_node(quotas[index])}) {
        nodes_[node].quotas.push_back(index);
        nodes_[node].total += quotas[index].count;
      }
    }
    for (std::uint32_t node = 0; node < nodes_.size(); ++node) {
      nodes_[node].previous_total = nodes_[node].total;
      reprice(node);
    }
  }

  // The cheapest start goes first, so the cost of starts never falls. What a failed search has
  // reached is therefore of no use to any later one.
  void balance() {
    while (!starts_.empty()) {
      const auto [cost, is_gain, total, start] = starts_.top();
      starts_.pop();
      if (nodes_[start].search == settled || total != nodes_[start].total) continue;
      if (const std::uint32_t end = find_path(start, -cost); end != no_index) {
        shift(start, end);
      } else {
        for (const std::uint32_t node : reached_) nodes_[node].search = settled;
      }
    }
  }

 private:
  // The members come first, and then the pools.
  struct Node {
    std::vector<std::uint32_t> quotas;
    std::int64_t size = 0;  // a member's limit, or a pool's number of partitions
    std::int64_t total = 0;
    std::int64_t previous_total = 0;
    std::int64_t end_cost = 0;
    std::uint64_t search = 0;      // the last one that reached the node
    std::uint32_t via = no_index;  // the quota by which it did
    std::size_t cursor = 0;        // a pool's members take turns
  };
  // Among equal costs, a node that gets back what it had comes first.
  using Start = std::tuple<std::int64_t, bool, std::int64_t, std::uint32_t>;

  bool is_member(std::uint32_t node) const { return node < member_count_; }
  std::uint32_t pool_node(const Quota& quota) const { return member_count_ + quota.pool; }

  // What it costs to raise the node's total to `total` from one less.
  std::int64_t unit_cost(std::uint32_t node, std::int64_t total) const {
    const std::int64_t size = nodes_[node].size;
    if (total <= size) return -required;
    return is_member(node) ? over_limit * total : (total + size - 1) / size;
  }

  void reprice(std::uint32_t node) {
    Node& at = nodes_[node];
    const std::int64_t raise = unit_cost(node, at.total + 1);
    const std::int64_t lower = -unit_cost(node, at.total);
    if (is_member(node)) {
      at.end_cost = lower;
      starts_.emplace(raise, at.total >= at.previous_total, at.total, node);
    } else {
      at.end_cost = raise;
      starts_.emplace(lower, at.total <= at.previous_total, at.total, node);
    }
  }

  bool reach(std::uint32_t node, std::uint32_t via) {
    if (nodes_[node].search >= search_) return false;
    nodes_[node].search = search_;
    nodes_[node].via = via;
    reached_.push_back(node);
    return true;
  }

  // Searches breadth first, because a short path moves few partitions. Returns an end that costs
  // less than `gain`, or no_index.
  std::uint32_t find_path(std::uint32_t start, std::int64_t gain) {
    ++search_;
    reached_.clear();
    reach(start, no_index);
    std::uint32_t end = is_member(start) ? reach_pools(start, gain) : no_index;
    for (std::size_t next = 0; end == no_index && next < reached_.size(); ++next) {
      if (!is_member(reached_[next])) end = reach_members(nodes_[reached_[next]], gain);
    }
    return end;
  }

  // Returns the cheapest end among the pools in which the member can have more.
  std::uint32_t reach_pools(std::uint32_t member, std::int64_t gain) {
    std::uint32_t end = no_index;
    for (const std::uint32_t index : nodes_[member].quotas) {
      const std::uint32_t pool = pool_node(quotas_[index]);
      if (quotas_[index].count == nodes_[pool].size || !reach(pool, index)) continue;
      if (nodes_[pool].end_cost >= gain) continue;
      gain = nodes_[pool].end_cost;
      end = pool;
    }
    return end;
  }

  // Returns the first end and not the cheapest, because a pool can have thousands of members.
  std::uint32_t reach_members(Node& pool, std::int64_t gain) {
    for (std::size_t left = pool.quotas.size(); left > 0; --left) {
      if (++pool.cursor == pool.quotas.size()) pool.cursor = 0;
      const std::uint32_t index = pool.quotas[pool.cursor];
      const std::uint32_t member = quotas_[index].member;
      if (quotas_[index].count == 0 || !reach(member, index)) continue;
      if (nodes_[member].end_cost < gain) return member;
      if (const std::uint32_t end = reach_pools(member, gain); end != no_index) return end;
    }
    return no_index;
  }

  void shift(std::uint32_t start, std::uint32_t end) {
    for (std::uint32_t node = end; node != start;) {
      Quota& quota = quotas_[nodes_[node].via];
      quota.count = is_member(node) ? quota.count - 1 : quota.count + 1;
      node = is_member(node) ? pool_node(quota) : quota.member;
    }
    nodes_[start].total += is_member(start) ? 1 : -1;
    nodes_[end].total += is_member(end) ? -1 : 1;
    reprice(start);
    reprice(end);
  }

  std::span<Quota> quotas_;
  std::uint32_t member_count_;
  std::vector<Node> nodes_;
  std::priority_queue<Start, std::vector<Start>, std::greater<>> starts_;
  std::uint64_t search_ = 0;
  std::vector<std::uint32_t> reached_;
};

}  // namespace

void balance_quotas(std::span<Quota> quotas, std::uint32_t member_count,
                    std::span<const std::uint32_t> pool_sizes, std::uint32_t limit) {
  QuotaFlow(quotas, member_count, pool_sizes, limit).balance();
}

}  // namespace muster::share_pooled
