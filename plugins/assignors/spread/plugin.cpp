// The `spread` assignor balances partitions in total, then per topic, then over client hosts, with
// the fewest moves. It finds the bounds of all balanced assignments, then each member's quota of
// each topic within them, and then the partitions that fill the quotas.
#include <muster/abi/plugin.h>
#include <muster/sdk/host.hpp>
#include <muster/sdk/options.hpp>
#include <muster/sdk/partition_assignor.hpp>
#include <muster/sdk/plugin.hpp>

#include <racks/options.hpp>
#include <racks/placement.hpp>
#include <racks/view_racks.hpp>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <cstring>
#include <numeric>
#include <optional>
#include <span>
#include <string_view>
#include <unordered_map>
#include <utility>
#include <vector>

#include "bounds.hpp"
#include "first_guess.hpp"
#include "grouping.hpp"
#include "quotas.hpp"

namespace muster::spread {
namespace {

// Numbers the hosts, largest first. If no two members share a host, balancing the members balances
// the hosts, and they count as one.
Grouping group_by_host(const sdk::PartitionView& view) {
  std::unordered_map<std::string_view, std::uint32_t> numbers(view.member_count());
  std::vector<std::uint32_t> keys(view.member_count());
  std::vector<std::uint32_t> sizes;
  for (std::uint32_t member = 0; member < keys.size(); ++member) {
    const auto [entry, is_new] = numbers.try_emplace(view.client_host(member), sizes.size());
    if (is_new) sizes.push_back(0);
    keys[member] = entry->second;
    ++sizes[entry->second];
  }
  if (sizes.size() == keys.size()) return {std::vector<std::uint32_t>(keys.size()), 1};
  std::vector<std::uint32_t> order(sizes.size());
  std::iota(order.begin(), order.end(), 0U);
  std::ranges::sort(order, {}, [&](std::uint32_t host) { return std::pair(~sizes[host], host); });
  std::vector<std::uint32_t> rank(sizes.size());
  for (std::uint32_t i = 0; i < order.size(); ++i) rank[order[i]] = i;
  for (std::uint32_t& key : keys) key = rank[key];
  return {std::move(keys), static_cast<std::uint32_t>(sizes.size())};
}

Grouping group_by_rack(const racks::ViewRacks& racks) {
  std::vector<std::uint32_t> keys(racks.of_member().begin(), racks.of_member().end());
  std::ranges::replace(keys, racks::no_rack, racks.count());
  return {std::move(keys), racks.count() + 1};
}

// Treats the leader of each partition as its only replica.
racks::ViewRacks racks_of_leaders(const sdk::PartitionView& view) {
  std::vector<std::uint32_t> first{0};
  std::vector<std::uint32_t> leaders;
  for (std::uint32_t partition = 0; partition < view.partition_count(); ++partition) {
    if (const std::uint32_t rack = view.leader_rack(partition); rack != MUSTER_NONE) {
      leaders.push_back(rack);
    } else {
      const auto replicas = view.partition_racks(partition);
      leaders.insert(leaders.end(), replicas.begin(), replicas.end());
    }
    first.push_back(static_cast<std::uint32_t>(leaders.size()));
  }
  muster_partition_assignor_view narrowed{};
  std::memcpy(&narrowed, view.table(),
              std::min<std::size_t>(view.table()->struct_size, sizeof narrowed));
  narrowed.partition_rack_first = first.data();
  narrowed.partition_racks = leaders.data();
  return racks::ViewRacks(sdk::PartitionView(&narrowed));
}

// Chooses the partitions that fill a topic's quotas.
class Dealer {
 public:
  Dealer(const Problem& problem, sdk::PartitionSink& out)
      : view_(problem.view),
        owners_(problem.owners),
        racks_(problem.racks),
        out_(out),
        place_(view_.member_count(), racks::nobody) {}

  void operator()(std::uint32_t topic, std::span<const std::uint32_t> members,
                  std::span<const std::uint32_t> quotas) {
    const std::uint32_t first = view_.topic_first()[topic];
    const std::uint32_t count = view_.topic_first()[topic + 1] - first;
    if (members.empty()) return out_.assign(first, owners_.subspan(first, count));
    for (std::uint32_t i = 0; i < members.size(); ++i) place_[members[i]] = i;
    held_by_.clear();
    for (const std::uint32_t owner : owners_.subspan(first, count)) {
      held_by_.push_back(owner < place_.size() ? place_[owner] : racks::nobody);
    }
    for (const std::uint32_t member : members) place_[member] = racks::nobody;

    chosen_.resize(count);
    if (racks_ == nullptr) {
      keep_and_fill(quotas);
    } else {
      rack_of_.clear();
      for (const std::uint32_t member : members) rack_of_.push_back(racks_->of_member()[member]);
      const auto sets = racks_->set_of_partition().subspan(first, count);
      placement_.run({racks_->sets(), racks_->count(), sets, held_by_, rack_of_, quotas}, chosen_);
    }
    for (std::uint32_t& owner : chosen_) owner = members[owner];
    out_.assign(first, chosen_);
  }

 private:
  void keep_and_fill(std::span<const std::uint32_t> quotas) {
    room_.assign(quotas.begin(), quotas.end());
    for (std::size_t p = 0; p < chosen_.size(); ++p) {
      const bool stays = held_by_[p] != racks::nobody && room_[held_by_[p]] > 0;
      chosen_[p] = stays ? held_by_[p] : racks::nobody;
      if (stays) --room_[held_by_[p]];
    }
    std::uint32_t next = 0;
    for (std::uint32_t& owner : chosen_) {
      if (owner != racks::nobody) continue;
      while (room_[next] == 0) ++next;
      --room_[next];
      owner = next;
    }
  }

  const sdk::PartitionView& view_;
  std::span<const std::uint32_t> owners_;
  racks::ViewRacks* racks_;
  sdk::PartitionSink& out_;
  // These number the members by their place in the topic's list.
  std::vector<std::uint32_t> place_;             // by member of the view
  std::vector<std::uint32_t> held_by_, chosen_;  // by partition of the topic
  std::vector<std::uint32_t> room_, rack_of_;    // by place
  racks::Placement placement_;
};

constexpr const char* leader_rack_name = "consumer.assignor.spread.leader.rack";
constexpr const char* host_leader_rack_name = "group.consumer.assignor.spread.leader.rack";
constexpr const char* leader_rack_doc =
    "Whether the spread assignor prefers members in the same rack as a partition's leader.";

class SpreadAssignor {
 public:
  static constexpr muster_option options[] = {
      racks::host_rack_aware_option, racks::rack_aware_option,
      sdk::bool_option(host_leader_rack_name).by_default("false").doc(leader_rack_doc),
      sdk::bool_option(leader_rack_name)
          .per_group()
          .default_of(host_leader_rack_name)
          .follows_leaders()
          .doc(leader_rack_doc)};

  SpreadAssignor(const sdk::Host& /*host*/, const sdk::Options& values)
      : rack_aware_(values, racks::rack_aware_name), leader_rack_(values, leader_rack_name) {}

  void assign(const sdk::PartitionView& view, sdk::PartitionSink& out) const {
    if (view.member_count() == 0 || view.partition_count() == 0) return;
    const auto keys = view.member_subscription();
    const Grouping subscriptions({keys.begin(), keys.end()}, view.subscription_count());
    const Grouping hosts = group_by_host(view);
    const Bounds bounds = find_bounds(view, subscriptions, hosts);

    std::optional<racks::ViewRacks> racks;
    if (leader_rack_(view.group_id())) {
      racks.emplace(racks_of_leaders(view));
    } else if (rack_aware_(view.group_id())) {
      racks.emplace(view);
    }
    const auto solve = [&](const Problem& problem) { find_quotas(problem, Dealer(problem, out)); };
    const auto current = view.current_owner();
    const bool is_homogeneous =
        subscriptions.count() == 1 && view.subscription(0).size() == view.topic_count();
    if (racks && racks->matter()) {
      solve({view, current, subscriptions, hosts, bounds, group_by_rack(*racks), &*racks});
    } else if (!is_homogeneous || std::ranges::min(current) < view.member_count()) {
      solve({view, current, subscriptions, hosts, bounds, hosts, nullptr});
    } else {
      const auto guess = first_guess(view, hosts, bounds);
      solve({view, guess, subscriptions, hosts, bounds, hosts, nullptr});
    }
  }

 private:
  sdk::BoolOption rack_aware_, leader_rack_;
};

}  // namespace
}  // namespace muster::spread

MUSTER_PLUGIN(MUSTER_PARTITION_ASSIGNOR(muster::spread::SpreadAssignor, "spread"));
