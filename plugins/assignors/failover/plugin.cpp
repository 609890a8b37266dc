// The `failover` assignor gives each topic to its subscriber of highest priority. The others are
// standbys.
#include <muster/sdk/plugin.hpp>

#include <pools/member_patterns.hpp>
#include <pools/options.hpp>
#include <pools/pools.hpp>

#include <algorithm>
#include <cstdint>
#include <string_view>
#include <tuple>
#include <vector>

namespace muster::failover {
namespace {

using pools::group_override;

constexpr muster_option order_option =
    sdk::list_option("group.consumer.assignor.failover.order")
        .by_default("")
        .doc(
            "Patterns of instance ids, client ids or hosts for the failover assignor, highest "
            "priority first. Other members come last.")
        .since("0.1.0");
constexpr muster_option failback_option =
    sdk::bool_option("group.consumer.assignor.failover.failback")
        .by_default("true")
        .doc("Whether a member of higher priority takes over from an active member.")
        .since("0.1.0");
constexpr muster_option spread_option = sdk::bool_option("group.consumer.assignor.failover.spread")
                                            .by_default("false")
                                            .doc(
                                                "Whether all members of the active priority share "
                                                "the partitions, instead of one owning them all.")
                                            .since("0.1.0");

// Chooses the active member of each pool.
class Election {
 public:
  Election(const sdk::PartitionView& view, const pools::MemberPatterns& order, bool failback)
      : view_(view), failback_(failback), candidates_(view.member_count()) {
    for (std::uint32_t member = 0; member < view.member_count(); ++member) {
      candidates_[member].rank = order.find(view, member);
    }
    for (const std::uint32_t owner : view.current_owner()) {
      if (owner != MUSTER_NONE) ++candidates_[owner].owned;
    }
  }

  // A lower rank is a higher priority.
  std::uint32_t rank(std::uint32_t member) const { return candidates_[member].rank; }

  std::uint32_t winner(const pools::Pool& pool) {
    for (const std::uint32_t member : pool.members) candidates_[member].owned_in_pool = 0;
    for (const std::uint32_t partition : pool.partitions) {
      const std::uint32_t owner = view_.current_owner()[partition];
      if (owner != MUSTER_NONE) ++candidates_[owner].owned_in_pool;
    }
    return std::ranges::min(pool.members, {}, [&](std::uint32_t member) {
      const Candidate& candidate = candidates_[member];
      const bool waits = !failback_ && candidate.owned_in_pool == 0;
      return std::tuple(waits, candidate.rank, -candidate.owned_in_pool, -candidate.owned,
                        view_.instance_rank()[member]);
    });
  }

 private:
  struct Candidate {
    std::uint32_t rank = 0;
    std::int64_t owned = 0;
    std::int64_t owned_in_pool = 0;
  };

  sdk::PartitionView view_;
  bool failback_;
  std::vector<Candidate> candidates_;
};

class FailoverAssignor {
 public:
  static constexpr muster_option options[] = {order_option,    group_override(order_option),
                                              failback_option, group_override(failback_option),
                                              spread_option,   group_override(spread_option)};

  FailoverAssignor(const sdk::Host& /*host*/, const sdk::Options& values)
      : order_(values, group_override(order_option).name),
        failback_(values, group_override(failback_option).name),
        spread_(values, group_override(spread_option).name) {}

  void validate_options(std::string_view group) const { (void)parse_order(group); }

  void assign(const sdk::PartitionView& view, sdk::PartitionSink& out) const {
    const std::string_view group = view.group_id();
    const bool spread = spread_(group);
    Election election(view, parse_order(group), failback_(group));
    auto all = pools::pools_of(view);
    for (pools::Pool& pool : all) {
      const std::uint32_t active = election.winner(pool);
      std::erase_if(pool.members, [&](std::uint32_t member) {
        return spread ? election.rank(member) != election.rank(active) : member != active;
      });
    }
    const std::vector<std::uint32_t> equal_weights(view.member_count(), 1);
    out.assign(0, pools::apportion(view, all, equal_weights));
  }

 private:
  pools::MemberPatterns parse_order(std::string_view group) const {
    pools::MemberPatterns order(group_override(order_option).name);
    for (const std::string_view entry : order_(group)) {
      if (entry.contains('='))
        order.refuse(entry, "takes no value; list the highest priority first");
      order.add(entry);
    }
    return order;
  }

  sdk::ListOption order_;
  sdk::BoolOption failback_;
  sdk::BoolOption spread_;
};

}  // namespace
}  // namespace muster::failover

MUSTER_PLUGIN(MUSTER_PARTITION_ASSIGNOR(muster::failover::FailoverAssignor, "failover"));
