// The share assignor `pooled` gives every member all partitions that it subscribes to, up to a
// limit, so that no member idles while a partition has a backlog.
#include <muster/sdk/plugin.hpp>
#include <muster/sdk/share_assignor.hpp>

#include <pools/options.hpp>
#include <pools/pools.hpp>

#include <algorithm>
#include <cstdint>
#include <span>
#include <utility>
#include <vector>

#include "steps.hpp"

namespace muster::share_pooled {
namespace {

constexpr muster_option limit_option =
    sdk::int_option("group.share.assignor.pooled.max.partitions")
        .by_default("32")
        .range("1", "2147483647")
        .doc(
            "Most partitions that the pooled assignor gives to a member. A member gets more only "
            "if a partition would otherwise have no member.")
        .since("0.4.0");

// Members take runs of a pool's partitions. Multiplying by 2^32 divided by the golden ratio orders
// them so that every run has a part of each topic.
std::uint32_t scattered(std::uint32_t partition) { return partition * 2654435769U; }

std::vector<pools::Pool> assignable_pools(const sdk::ShareView& view) {
  std::vector<pools::Pool> all = pools::pools_of(sdk::PartitionView(view.table()->group));
  for (pools::Pool& pool : all) {
    std::erase_if(pool.partitions, [&](std::uint32_t p) { return !view.is_assignable(p); });
    std::ranges::sort(pool.partitions, {}, scattered);
  }
  std::erase_if(all, [](const pools::Pool& pool) { return pool.partitions.empty(); });
  return all;
}

// By pool: the members that have partitions of it and may keep them, in ascending order.
std::vector<std::vector<Holding>> current_holdings(const sdk::ShareView& view,
                                                   std::span<const pools::Pool> all) {
  std::vector<std::pair<std::uint32_t, std::uint32_t>> places(view.partition_count(),
                                                              {MUSTER_NONE, 0});
  for (std::uint32_t pool = 0; pool < all.size(); ++pool) {
    std::uint32_t number = 0;
    for (const std::uint32_t partition : all[pool].partitions) places[partition] = {pool, number++};
  }
  std::vector<std::vector<Holding>> holdings(all.size());
  for (std::uint32_t member = 0; member < view.member_count(); ++member) {
    for (const std::uint32_t partition : view.current(member)) {
      const auto [pool, number] = places[partition];
      if (pool == MUSTER_NONE) continue;
      if (holdings[pool].empty() || holdings[pool].back().member != member) {
        if (!std::ranges::binary_search(all[pool].members, member)) continue;
        holdings[pool].push_back({member, 0, {}});
      }
      holdings[pool].back().partitions.push_back(number);
    }
  }
  return holdings;
}

// Sets the quota of each holding, and adds a holding for each member that is new to a pool.
void set_quotas(const sdk::ShareView& view, std::span<const pools::Pool> all, std::uint32_t limit,
                std::vector<std::vector<Holding>>& holdings) {
  std::vector<std::uint32_t> sizes;
  std::vector<Quota> quotas;
  for (std::uint32_t pool = 0; pool < all.size(); ++pool) {
    sizes.push_back(static_cast<std::uint32_t>(all[pool].partitions.size()));
    auto held = holdings[pool].begin();
    for (const std::uint32_t member : all[pool].members) {
      const bool holds = held != holdings[pool].end() && held->member == member;
      quotas.push_back(
          {member, pool, holds ? static_cast<std::uint32_t>(held++->partitions.size()) : 0});
    }
  }
  balance_quotas(quotas, view.member_count(), sizes, limit);
  std::vector<std::size_t> next(all.size());
  for (const auto [member, pool, count] : quotas) {
    if (next[pool] < holdings[pool].size() && holdings[pool][next[pool]].member == member) {
      holdings[pool][next[pool]++].quota = count;
    } else if (count > 0) {
      holdings[pool].push_back({member, count, {}});
    }
  }
}

class PooledAssignor {
 public:
  static constexpr muster_option options[] = {limit_option, pools::group_override(limit_option)};

  PooledAssignor(const sdk::Host& /*host*/, const sdk::Options& values)
      : limit_(values, pools::group_override(limit_option).name) {}

  void assign(const sdk::ShareView& view, sdk::PartitionSink& out) const {
    if (view.member_count() == 0 || view.topic_count() == 0) return;
    const std::vector<pools::Pool> all = assignable_pools(view);
    auto holdings = current_holdings(view, all);
    set_quotas(view, all, static_cast<std::uint32_t>(limit_(view.group_id())), holdings);
    for (std::uint32_t pool = 0; pool < all.size(); ++pool) {
      const std::vector<std::uint32_t>& partitions = all[pool].partitions;
      place_partitions(holdings[pool], static_cast<std::uint32_t>(partitions.size()));
      for (const Holding& holding : holdings[pool]) {
        for (const std::uint32_t number : holding.partitions) {
          out.assign(partitions[number], holding.member);
        }
      }
    }
  }

 private:
  sdk::Int64Option limit_;
};

}  // namespace
}  // namespace muster::share_pooled

MUSTER_PLUGIN(MUSTER_SHARE_ASSIGNOR(muster::share_pooled::PooledAssignor, "pooled"));
