// A group's state as text, and what a consumer group subscribes to, from what its members sent.
// [shard]
#include <muster/protocol/consumer_protocol.hpp>

#include "group.hpp"

namespace muster::classic {
namespace {

Subscription subscription_of(const Group& group) {
  const Header& header = group.header;
  if (!header.is_consumers()) return std::nullopt;
  std::set<std::string, std::less<>> topics;
  if (group.roster.members().empty()) return topics;
  if (!header.protocol_name) return std::nullopt;
  std::vector<std::string_view> previous;  // most members list the same topics
  for (const auto& [id, member] : group.roster.members()) {
    const protocol::Buffer* metadata = member.metadata(*header.protocol_name);
    if (metadata == nullptr) return std::nullopt;
    auto subscription = protocol::read_any_subscription(*metadata);
    if (!subscription) return std::nullopt;
    if (subscription->topics == previous) continue;
    previous = std::move(subscription->topics);
    for (const std::string_view topic : previous) topics.emplace(topic);
  }
  return topics;
}

}  // namespace

std::string_view to_text(GroupState state) {
  switch (state) {
    case GroupState::empty: return "Empty";
    case GroupState::preparing_rebalance: return "PreparingRebalance";
    case GroupState::completing_rebalance: return "CompletingRebalance";
    case GroupState::stable: return "Stable";
  }
  return "Dead";
}

const Subscription& Group::subscription() const {
  if (!subscription_) subscription_ = subscription_of(*this);
  return *subscription_;
}

}  // namespace muster::classic
