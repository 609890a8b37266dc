// Builds the dense view of a consumer or share group for its assignor, and maps the result back.
// [shard]
#pragma once

#include <muster/abi/partition_assignor.h>
#include <common/member_tags.hpp>
#include <common/rack_numbers.hpp>
#include <common/subscriptions.hpp>
#include <common/topic_partitions.hpp>
#include <muster/sdk/metadata.hpp>

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string_view>
#include <unordered_map>
#include <utility>
#include <vector>

namespace muster::groups {

// All that is passed in must outlive the builder.
class PartitionViewBuilder {
 public:
  using Indexes = std::vector<std::uint32_t>;
  struct Subscription {
    const TopicNames* names = nullptr;  // equal lists must be the same object
    std::string_view regex = {};
    const TopicNames* matched = nullptr;  // by the regular expression
  };

  PartitionViewBuilder(const SubscribedTopics& subscribed, const sdk::Metadata& metadata,
                       const std::set<std::string_view>& left_out = {});

  // Members must be added in the order of their ids.
  template <class Metadata>
  void add_member(std::string_view id, const Metadata& metadata, const Subscription& subscription,
                  std::optional<std::string_view> instance_id = {}) {
    member_ids_.push_back(sdk::to_str(id));
    instance_ids_.push_back(instance_id ? sdk::to_str(*instance_id) : muster_str{nullptr, 0});
    member_racks_.push_back(metadata.rack_id ? rack_numbers_.of(*metadata.rack_id) : MUSTER_NONE);
    client_ids_.push_back(sdk::to_str(metadata.client_id));
    client_hosts_.push_back(sdk::to_str(metadata.client_host));
    joined_ms_.push_back(metadata.joined_ms);
    add_subscription(subscription);
  }
  [[nodiscard]] std::uint32_t partition_count() const { return topic_first_.back(); }
  // Whether an earlier view has the same topics and partitions.
  [[nodiscard]] bool has_topics_of(const auto& view) const {
    if (view.topic_count() != ids_.size()) return false;
    for (std::uint32_t topic = 0; topic < ids_.size(); ++topic) {
      if (ids_[topic] != TopicId::of(view.topic_id(topic))) return false;
      if (topic_first_[topic + 1] != view.topic_first()[topic + 1]) return false;
    }
    return true;
  }
  // Appends the numbers of those partitions that the view has.
  void number(const Partitions& partitions, Indexes& out) const;
  // Call it once. The view points into the builder and has no `current_owner`.
  muster_partition_assignor_view finish(std::string_view group_id, std::int64_t now_ms,
                                        const MemberTags& tags);

 private:
  void add_subscription(const Subscription& subscription);
  void append_topics(const Subscription& subscription);
  void add_ranks();
  void add_racks();
  void add_tags(const MemberTags& tags);

  std::vector<sdk::Topic> topics_;
  std::vector<TopicId> ids_;
  std::vector<muster_uuid> topic_ids_;
  std::unordered_map<std::string_view, std::uint32_t> topic_by_name_;
  std::map<std::pair<const TopicNames*, std::string_view>, std::uint32_t> subscriptions_;
  Subscription last_subscription_;
  RackNumbers rack_numbers_;
  std::vector<muster_str> topic_names_, member_ids_, instance_ids_, racks_;
  std::vector<muster_str> client_ids_, client_hosts_, tag_keys_, tag_values_;
  std::vector<std::int64_t> joined_ms_;
  Indexes topic_first_, instance_rank_, member_racks_, partition_rack_first_, partition_racks_;
  Indexes leader_racks_, member_subscription_, subscription_first_{0}, subscription_topics_,
      tag_first_{0};
};

std::uint64_t hash_of_leader_racks(const SubscribedTopics& subscribed,
                                   const sdk::Metadata& metadata);

// The partitions that have these ascending numbers in a PartitionView or ShareView.
template <class View>
Partitions numbered_partitions(const View& view, std::span<const std::uint32_t> numbers) {
  Partitions out;
  out.reserve(numbers.size());
  const auto first = view.topic_first();
  auto at = first.begin();
  for (const std::uint32_t number : numbers) {
    at = std::upper_bound(at, first.end(), number) - 1;
    const auto topic = static_cast<std::uint32_t>(at - first.begin());
    out.push_back({TopicId::of(view.topic_id(topic)), static_cast<std::int32_t>(number - *at)});
  }
  return out;
}

}  // namespace muster::groups
