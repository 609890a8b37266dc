#include "service/linkage/broker_rules.hpp"

#include "service/linkage/suspects.hpp"

#include <ranges>

namespace muster::host {
namespace {

// A broker that `one` hears and `other` misses, as `other` names it.
const Reach::Broker* advantage_of(const Reach& one, const Reach& other) {
  const auto found = std::ranges::find_if(other.brokers, [&](const Reach::Broker& broker) {
    return broker.is_silent && one.hears(broker.node);
  });
  return found == other.brokers.end() ? nullptr : &*found;
}

// The same, if `one` would serve all clients at least as well.
const Reach::Broker* clear_advantage_of(const Reach* one, const Reach* other) {
  if (one == nullptr || other == nullptr || one->is_aside) return nullptr;
  return advantage_of(*other, *one) == nullptr ? advantage_of(*one, *other) : nullptr;
}

// Of several hosts that have a reason to step aside, the one with the highest id does.
bool has_predecessor(const Sight& sight, std::span<const PeerStatus* const> members) {
  if (std::ranges::any_of(std::views::values(sight.reaches), &Reach::is_aside)) return true;
  return std::ranges::any_of(members, [&](const PeerStatus* worse) {
    return worse->id > sight.own.id && std::ranges::any_of(members, [&](const PeerStatus* better) {
             return clear_advantage_of(sight.reach_of(*better), sight.reach_of(*worse)) != nullptr;
           });
  });
}

}  // namespace

void BrokerRules::step(const Sight& sight, std::span<const PeerStatus* const> members,
                       bool has_lost_group) {
  find_handicap(sight, members);
  find_cut_off(sight, members, has_lost_group);
  const bool is_needed = std::ranges::all_of(members, [&](const PeerStatus* member) {
    const Reach* const reach = sight.reach_of(*member);
    return reach != nullptr && advantage_of(sight.own_reach, *reach) != nullptr;
  });
  is_needed_ = needed_.count(is_needed, sight.elapsed_ms) >= patience_ms;
}

void BrokerRules::find_handicap(const Sight& sight, std::span<const PeerStatus* const> members) {
  const auto others = std::views::values(sight.reaches);
  std::erase_if(common_failures_, [&](std::int32_t node) { return !sight.own_reach.misses(node); });
  for (const Reach::Broker& broker : sight.own_reach.brokers) {
    if (broker.is_silent && !others.empty() &&
        std::ranges::none_of(others, [&](const Reach& one) { return one.hears(broker.node); })) {
      common_failures_.insert(broker.node);
    }
  }
  const Reach::Broker* missed = nullptr;
  for (const PeerStatus* member : members) {
    if (missed == nullptr) missed = clear_advantage_of(sight.reach_of(*member), &sight.own_reach);
  }
  handicap_ = missed != nullptr ? missed->name() : "";
  const std::int64_t lasted_ms =
      handicapped_.count(missed != nullptr && !has_predecessor(sight, members), sight.elapsed_ms);
  must_step_aside_ =
      missed != nullptr &&
      lasted_ms >= (common_failures_.contains(missed->node) ? reconnection_ms : handicap_ms);
}

void BrokerRules::find_cut_off(const Sight& sight, std::span<const PeerStatus* const> members,
                               bool has_lost_group) {
  const Reach& own = sight.own_reach;
  const bool misses_all =
      !own.brokers.empty() && std::ranges::all_of(own.brokers, &Reach::Broker::is_silent);
  const bool is_heard_elsewhere =
      std::ranges::any_of(std::views::values(sight.reaches),
                          [](const Reach& one) { return one.hears_group && !one.is_aside; });
  // If every broker responds, the group's trouble is the same for a host that cannot be asked.
  const bool may_be_heard_elsewhere =
      own.misses_any_broker() && std::ranges::any_of(members, [&](const PeerStatus* member) {
        return sight.reach_of(*member) == nullptr;
      });
  const bool is_left_out =
      left_out_.count(!own.hears_group && is_heard_elsewhere, sight.elapsed_ms) >= patience_ms;
  cut_off_.clear();
  if (has_lost_group && (is_left_out || may_be_heard_elsewhere || misses_all)) {
    cut_off_ = "this host has lost shards, and cannot reach the hosts' group";
  } else if (misses_all && !members.empty() &&
             std::ranges::all_of(members, [](const PeerStatus* member) {
               return member->silent_ms >= Suspects::verdict_ms;
             })) {
    cut_off_ = "no broker responds, and no other host";
  }
}

}  // namespace muster::host
