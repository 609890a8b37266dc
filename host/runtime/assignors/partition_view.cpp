#include "runtime/assignors/partition_view.hpp"

namespace muster::host {

Subscribers::Subscribers(const muster_partition_assignor_view& view)
    : view_(view),
      bits_(std::size_t{view.subscription_count} * view.topic_count),
      wanted_(view.topic_count) {
  std::vector<bool> used(view.subscription_count);
  for (std::uint32_t m = 0; m < view.member_count; ++m) used[view.member_subscription[m]] = true;
  for (std::uint32_t s = 0; s < view.subscription_count; ++s) {
    for (auto i = view.subscription_first[s]; i < view.subscription_first[s + 1]; ++i) {
      const std::uint32_t topic = view.subscription_topics[i];
      bits_[std::size_t{s} * view.topic_count + topic] = true;
      if (used[s]) wanted_[topic] = true;
    }
  }
}

std::string Subscribers::wrong_with(std::uint32_t topic, std::uint32_t partition,
                                    std::uint32_t member) const {
  if (member >= view_.member_count) {
    return partition_name(view_, topic, partition) + " was assigned to member " +
           std::to_string(member) + " of " + std::to_string(view_.member_count);
  }
  if (!subscribes(member, topic)) {
    return partition_name(view_, topic, partition) + " was assigned to '" +
           std::string(from_abi(view_.member_ids[member])) + "', which does not subscribe to it";
  }
  return {};
}

std::vector<LoadSource> topic_load_sources(const muster_partition_assignor_view& view) {
  std::vector<LoadSource> sources(view.topic_count);
  for (std::uint32_t t = 0; t < view.topic_count; ++t) {
    sources[t] = {{view.topic_names + t, 1}, view.topic_first[t + 1] - view.topic_first[t]};
  }
  return sources;
}

std::string partition_name(const muster_partition_assignor_view& view, std::uint32_t topic,
                           std::uint32_t partition) {
  return std::string(from_abi(view.topic_names[topic])) + "-" +
         std::to_string(partition - view.topic_first[topic]);
}

}  // namespace muster::host
