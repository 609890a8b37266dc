// Builds the view that a group protocol gives a partition assignor in `task_input`. [shard]
#pragma once

#include <muster/abi/partition_assignor.h>

#include <algorithm>
#include <cstdint>
#include <map>
#include <string_view>
#include <utility>
#include <vector>

#include <muster/sdk/metadata.hpp>
#include <muster/sdk/shard.hpp>
#include <muster/sdk/types.hpp>

namespace muster::sdk {

// Members are dynamic and have no rack. The builder borrows every string until `write` returns.
class PartitionInput {
 public:
  struct Member {
    std::string_view id, client_id, client_host;
  };

  // `names` are the distinct topics that any member subscribes to. Missing topics are left out.
  template <class Names>
  PartitionInput(const Metadata& metadata, const Names& names) {
    for (const auto& name : names) {
      if (const auto topic = metadata.by_name(name)) topics_.push_back(*topic);
    }
    // Kafka compares the halves of an id as signed numbers.
    std::ranges::sort(topics_, {}, [](const Topic& topic) {
      Uuid id = topic.id();
      id.bytes[0] ^= 0x80U;
      id.bytes[8] ^= 0x80U;
      return id;
    });
    for (const Topic& topic : topics_) {
      topic_index_.emplace(topic.name(), size_of(topic_names_));
      topic_names_.push_back(to_str(topic.name()));
      topic_ids_.push_back(to_uuid(topic.id()));
      topic_first_.push_back(topic_first_.back() + topic.partition_count());
    }
    current_owner_.assign(topic_first_.back(), MUSTER_NONE);
  }

  // Call it in ascending order of member ids. `names` are the member's distinct topics.
  template <class Names>
  void add_member(const Member& member, const Names& names) {
    Indexes topics;
    for (const auto& name : names) {
      const auto found = topic_index_.find(name);
      if (found != topic_index_.end()) topics.push_back(found->second);
    }
    std::ranges::sort(topics);
    const auto [entry, added] = subscriptions_.try_emplace(topics, size_of(subscriptions_));
    if (added) {
      subscription_topics_.insert(subscription_topics_.end(), topics.begin(), topics.end());
      subscription_first_.push_back(size_of(subscription_topics_));
    }
    member_subscription_.push_back(entry->second);
    instance_rank_.push_back(size_of(member_ids_));
    member_ids_.push_back(to_str(member.id));
    client_ids_.push_back(to_str(member.client_id));
    client_hosts_.push_back(to_str(member.client_host));
  }

  // Records that the member added last had this partition. One that is not in the view is ignored.
  void add_owned(std::string_view topic, std::int32_t partition) {
    const auto found = topic_index_.find(topic);
    const auto number = static_cast<std::uint32_t>(partition);
    if (found == topic_index_.end() || number >= topics_[found->second].partition_count()) return;
    current_owner_[topic_first_[found->second] + number] = size_of(member_ids_) - 1;
  }

  void write(std::string_view group, InputSink& out) const {
    const std::vector<muster_str> instance_ids(member_ids_.size(), muster_str{nullptr, 0});
    const Indexes member_racks(member_ids_.size(), MUSTER_NONE);
    const Racks racks = number_racks();
    muster_partition_assignor_view view{};
    view.struct_size = sizeof view;
    view.topic_count = size_of(topics_);
    view.topic_names = topic_names_.data();
    view.topic_ids = topic_ids_.data();
    view.topic_first = topic_first_.data();
    view.member_count = size_of(member_ids_);
    view.member_ids = member_ids_.data();
    view.instance_ids = instance_ids.data();
    view.instance_rank = instance_rank_.data();
    view.member_racks = member_racks.data();
    view.subscription_count = size_of(subscriptions_);
    view.member_subscription = member_subscription_.data();
    view.subscription_first = subscription_first_.data();
    view.subscription_topics = subscription_topics_.data();
    view.current_owner = current_owner_.data();
    view.rack_count = size_of(racks.names);
    view.racks = racks.names.data();
    view.partition_rack_first = racks.first.data();
    view.partition_racks = racks.indexes.data();
    view.leader_racks = racks.leaders.data();
    view.group_id = to_str(group);
    view.client_ids = client_ids_.data();
    view.client_hosts = client_hosts_.data();
    out.partitions(view);
  }

 private:
  using Indexes = std::vector<std::uint32_t>;
  struct Racks {
    std::vector<muster_str> names;
    Indexes first{0}, indexes, leaders;
  };

  template <class Container>
  static std::uint32_t size_of(const Container& container) {
    return static_cast<std::uint32_t>(container.size());
  }

  Racks number_racks() const {
    Racks out;
    std::map<std::string_view, std::uint32_t> numbers;
    std::vector<const std::uint32_t*> used, leaders;
    for (const Topic& topic : topics_) {
      for (std::uint32_t partition = 0; partition < topic.partition_count(); ++partition) {
        for (const std::string_view rack : topic.racks(partition)) used.push_back(&numbers[rack]);
        const std::string_view leader = topic.leader_rack(partition);
        leaders.push_back(leader.empty() ? nullptr : &numbers[leader]);
        out.first.push_back(size_of(used));
      }
    }
    for (auto& [name, number] : numbers) {
      number = size_of(out.names);
      out.names.push_back(to_str(name));
    }
    out.indexes.reserve(used.size());
    for (const std::uint32_t* number : used) out.indexes.push_back(*number);
    for (const std::uint32_t* number : leaders) {
      out.leaders.push_back(number == nullptr ? MUSTER_NONE : *number);
    }
    return out;
  }

  std::vector<Topic> topics_;
  std::map<std::string_view, std::uint32_t> topic_index_;
  std::map<Indexes, std::uint32_t> subscriptions_;
  std::vector<muster_str> topic_names_, member_ids_, client_ids_, client_hosts_;
  std::vector<muster_uuid> topic_ids_;
  Indexes topic_first_{0}, subscription_first_{0};
  Indexes subscription_topics_, member_subscription_, instance_rank_, current_owner_;
};

}  // namespace muster::sdk
