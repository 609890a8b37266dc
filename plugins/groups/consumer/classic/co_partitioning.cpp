#include "classic/co_partitioning.hpp"

#include <muster/sdk/text.hpp>

#include <map>
#include <utility>
#include <vector>

namespace muster::consumer {

bool follows_range_preference(const Context& context, std::string_view group_id,
                              std::string_view first) {
  const Settings& settings = context.settings;
  // Steering does not change the assignor of a group that has KIP-848 members.
  const Group* group = context.state.find(group_id);
  const bool is_taken_over = context.assigns_classic_members(group_id) &&
                             (group == nullptr || group->has_only_classic_members());
  if (!is_taken_over && !settings.assigns_classic_members(group_id)) return false;
  if (groups::short_name(first) != "uniform") return false;
  const auto* loaded = context.shard.find_assignor(settings.type().kind_of(first), group_id);
  // A plugin that a reload is about to add is not loaded yet.
  return loaded == nullptr ? !first.contains('/') : loaded->build == 0;
}

std::string split_pairs_warning(const sdk::PartitionAssignment& assignment,
                                std::string_view called) {
  const auto& [view, owners] = assignment;
  using Subscriptions = std::vector<std::uint32_t>;
  std::vector<Subscriptions> of_topic(view.topic_count());
  for (std::uint32_t subscription = 0; subscription < view.subscription_count(); ++subscription) {
    for (const std::uint32_t topic : view.subscription(subscription)) {
      of_topic[topic].push_back(subscription);
    }
  }
  // Each topic is paired with the first one that is like it.
  std::map<std::pair<std::uint32_t, Subscriptions>, std::uint32_t> first_alike;
  std::uint64_t pairs = 0;
  std::uint64_t split = 0;
  for (std::uint32_t topic = 0; topic < view.topic_count(); ++topic) {
    const std::uint32_t first = view.topic_first()[topic];
    const std::uint32_t count = view.topic_first()[topic + 1] - first;
    const auto [alike, is_new] =
        first_alike.try_emplace({count, std::move(of_topic[topic])}, first);
    if (is_new) continue;
    pairs += count;
    for (std::uint32_t partition = 0; partition < count; ++partition) {
      if (owners[first + partition] != owners[alike->second + partition]) ++split;
    }
  }
  if (split == 0) return {};
  return sdk::text("classic members prefer 'range', but ", called, " splits ", split, " of ", pairs,
                   " co-partitioned pairs of partitions; if the application joins its topics by "
                   "partition, set the group config consumer.assignor.co.partitioned=true");
}

}  // namespace muster::consumer
