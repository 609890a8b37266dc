#include <common/partition_view.hpp>

#include <algorithm>
#include <cstdint>
#include <map>
#include <numeric>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#define XXH_INLINE_ALL
#include <xxhash.h>

namespace muster::groups {

PartitionViewBuilder::PartitionViewBuilder(const SubscribedTopics& subscribed,
                                           const sdk::Metadata& metadata,
                                           const std::set<std::string_view>& left_out) {
  struct Found {
    TopicId id;
    sdk::Topic topic;
  };
  std::vector<Found> found;
  for (const auto& [name, count] : subscribed.counts()) {
    if (const auto topic = metadata.by_name(name); topic && !left_out.contains(name)) {
      found.push_back({TopicId::of(topic->id()), *topic});
    }
  }
  std::ranges::sort(found, {}, &Found::id);
  topic_first_.push_back(0);
  topic_by_name_.reserve(found.size());
  for (const auto& [id, topic] : found) {
    topic_by_name_.emplace(topic.name(), static_cast<std::uint32_t>(topics_.size()));
    topics_.push_back(topic);
    ids_.push_back(id);
    topic_names_.push_back(sdk::to_str(topic.name()));
    topic_ids_.push_back(sdk::to_uuid(topic.id()));
    topic_first_.push_back(topic_first_.back() + topic.partition_count());
  }
}

void PartitionViewBuilder::add_ranks() {
  Indexes order(member_ids_.size());
  std::iota(order.begin(), order.end(), 0U);
  const auto dynamic = std::ranges::stable_partition(
      order, [&](std::uint32_t member) { return instance_ids_[member].data != nullptr; });
  std::ranges::stable_sort(order.begin(), dynamic.begin(), {}, [&](std::uint32_t member) {
    return sdk::to_view(instance_ids_[member]);
  });
  instance_rank_.resize(order.size());
  for (std::uint32_t rank = 0; rank < order.size(); ++rank) instance_rank_[order[rank]] = rank;
}

void PartitionViewBuilder::append_topics(const Subscription& subscription) {
  const auto begin = static_cast<std::ptrdiff_t>(subscription_topics_.size());
  const auto add = [&](const TopicNames& names) {
    for (const std::string& name : names) {
      const auto topic = topic_by_name_.find(name);
      if (topic != topic_by_name_.end()) subscription_topics_.push_back(topic->second);
    }
  };
  if (subscription.names != nullptr) add(*subscription.names);
  if (subscription.matched != nullptr) add(*subscription.matched);
  const auto own = subscription_topics_.begin() + begin;
  std::sort(own, subscription_topics_.end());
  subscription_topics_.erase(std::unique(own, subscription_topics_.end()),
                             subscription_topics_.end());
  subscription_first_.push_back(static_cast<std::uint32_t>(subscription_topics_.size()));
}

// As in Kafka, subscriptions are equal if members ask for the same, whichever topics exist.
void PartitionViewBuilder::add_subscription(const Subscription& subscription) {
  const auto [entry, is_new] = subscriptions_.try_emplace(
      {subscription.names, subscription.regex}, static_cast<std::uint32_t>(subscriptions_.size()));
  if (is_new) append_topics(subscription);
  member_subscription_.push_back(entry->second);
  last_subscription_ = subscription;
}

void PartitionViewBuilder::number(const Partitions& partitions, Indexes& out) const {
  auto from = ids_.begin();
  each_topic(std::span(partitions), [&](const TopicId& topic, std::span<const TopicPartition> of) {
    from = std::lower_bound(from, ids_.end(), topic);
    if (from == ids_.end() || *from != topic) return;
    const auto at = static_cast<std::size_t>(from - ids_.begin());
    for (const TopicPartition& one : of) {
      const std::uint32_t index = topic_first_[at] + static_cast<std::uint32_t>(one.partition);
      if (index < topic_first_[at + 1]) out.push_back(index);
    }
  });
}

void PartitionViewBuilder::add_racks() {
  partition_rack_first_.reserve(topic_first_.back() + 1);
  partition_rack_first_.push_back(0);
  for (const sdk::Topic& topic : topics_) {
    for (std::uint32_t partition = 0; partition < topic.partition_count(); ++partition) {
      const std::string_view leader = topic.leader_rack(partition);
      for (const std::string_view rack : topic.racks(partition)) {
        partition_racks_.push_back(rack_numbers_.of(rack));
        if (leader.empty() || rack != leader) continue;
        leader_racks_.resize(partition_count(), MUSTER_NONE);
        leader_racks_[partition_rack_first_.size() - 1] = partition_racks_.back();
      }
      partition_rack_first_.push_back(static_cast<std::uint32_t>(partition_racks_.size()));
    }
  }
  const Indexes place = rack_numbers_.places();
  for (Indexes* racks : {&member_racks_, &partition_racks_, &leader_racks_}) {
    for (std::uint32_t& rack : *racks) {
      if (rack != MUSTER_NONE) rack = place[rack];
    }
  }
  for (const std::string_view rack : rack_numbers_.sorted()) racks_.push_back(sdk::to_str(rack));
}

void PartitionViewBuilder::add_tags(const MemberTags& tags) {
  for (std::size_t member = 0; member < member_ids_.size(); ++member) {
    for (const auto& [key, value] :
         tags.of({sdk::to_view(instance_ids_[member]), sdk::to_view(client_ids_[member]),
                  sdk::to_view(client_hosts_[member])})) {
      tag_keys_.push_back(sdk::to_str(key));
      tag_values_.push_back(sdk::to_str(value));
    }
    tag_first_.push_back(static_cast<std::uint32_t>(tag_keys_.size()));
  }
}

muster_partition_assignor_view PartitionViewBuilder::finish(std::string_view group_id,
                                                            std::int64_t now_ms,
                                                            const MemberTags& tags) {
  // Kafka treats names beside a regular expression as heterogeneous, even if all members have the
  // same. The view says so by a second subscription.
  const Subscription& last = last_subscription_;
  if (subscriptions_.size() == 1 && last.names != nullptr && !last.regex.empty()) {
    append_topics(last);
  }
  add_ranks();
  add_racks();
  if (!tags.empty()) add_tags(tags);
  muster_partition_assignor_view view{};
  const auto count = [](const auto& of) { return static_cast<std::uint32_t>(of.size()); };
  view.struct_size = sizeof view;
  view.topic_count = count(topics_);
  view.topic_names = topic_names_.data();
  view.topic_ids = topic_ids_.data();
  view.topic_first = topic_first_.data();
  view.member_count = count(member_ids_);
  view.member_ids = member_ids_.data();
  view.instance_ids = instance_ids_.data();
  view.instance_rank = instance_rank_.data();
  view.member_racks = member_racks_.data();
  view.subscription_count = count(subscription_first_) - 1;
  view.member_subscription = member_subscription_.data();
  view.subscription_first = subscription_first_.data();
  view.subscription_topics = subscription_topics_.data();
  view.rack_count = count(racks_);
  view.racks = racks_.data();
  view.partition_rack_first = partition_rack_first_.data();
  view.partition_racks = partition_racks_.data();
  if (!leader_racks_.empty()) view.leader_racks = leader_racks_.data();
  view.group_id = sdk::to_str(group_id);
  view.client_ids = client_ids_.data();
  view.client_hosts = client_hosts_.data();
  view.now_ms = now_ms;
  view.joined_ms = joined_ms_.data();
  if (!tag_keys_.empty()) {
    view.tag_first = tag_first_.data();
    view.tag_keys = tag_keys_.data();
    view.tag_values = tag_values_.data();
  }
  return view;
}

std::uint64_t hash_of_leader_racks(const SubscribedTopics& subscribed,
                                   const sdk::Metadata& metadata) {
  std::uint64_t hash = 0;
  for (const auto& [name, count] : subscribed.counts()) {
    const auto topic = metadata.by_name(name);
    for (std::uint32_t partition = 0; topic && partition < topic->partition_count(); ++partition) {
      const std::string_view rack = topic->leader_rack(partition);
      hash = XXH3_64bits_withSeed(rack.data(), rack.size(), hash);
    }
  }
  return hash;
}

}  // namespace muster::groups
