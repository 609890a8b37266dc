// muster.consumer.partition-assignor/1 in C++. An author's class has
//   void assign(const PartitionView&, PartitionSink&) const;   // [worker] pure
// and, if it has options, static constexpr muster_option options[].
#pragma once

#include <muster/abi/partition_assignor.h>

#include <algorithm>
#include <cstdint>
#include <span>
#include <string_view>
#include <utility>
#include <vector>

#include <muster/sdk/assignor.hpp>
#include <muster/sdk/index_range.hpp>
#include <muster/sdk/instance.hpp>
#include <muster/sdk/types.hpp>

namespace muster::sdk {

// Everything is an index; partitions are numbered through all topics. Members are in member-id
// order, topics in Kafka's topic-id order. Good until the slot returns.
class PartitionView {
 public:
  using Indexes = std::span<const std::uint32_t>;

  explicit PartitionView(const muster_partition_assignor_view* table) : table_(table) {}

  std::uint32_t topic_count() const { return table_->topic_count; }
  std::uint32_t member_count() const { return table_->member_count; }
  std::uint32_t subscription_count() const { return table_->subscription_count; }
  std::uint32_t partition_count() const {
    return topic_count() == 0 ? 0 : table_->topic_first[topic_count()];
  }

  Strings topic_names() const { return {table_->topic_names, topic_count()}; }
  Uuid topic_id(std::uint32_t topic) const { return to_uuid(table_->topic_ids[topic]); }
  // topic_count() + 1 of them: partitions of topic t are topic_first()[t] .. topic_first()[t + 1].
  Indexes topic_first() const {
    return topic_count() == 0 ? Indexes{} : Indexes{table_->topic_first, topic_count() + 1};
  }
  // A topic's partitions. Element p is the one that Kafka calls partition p.
  detail::IndexRange partitions(std::uint32_t topic) const { return {topic_first(), topic}; }
  // A partition's topic, and its number in that topic.
  std::pair<std::uint32_t, std::uint32_t> locate(std::uint32_t partition) const {
    return detail::locate(topic_first(), partition);
  }

  Strings member_ids() const { return {table_->member_ids, member_count()}; }
  std::optional<std::string_view> instance_id(std::uint32_t member) const {
    return to_nullable_view(table_->instance_ids[member]);
  }
  // Place among all members in Kafka's range order: static by instance id, then dynamic.
  Indexes instance_rank() const { return {table_->instance_rank, member_count()}; }
  // Index into racks(), or MUSTER_NONE.
  Indexes member_racks() const { return {table_->member_racks, member_count()}; }

  // Members with equal subscriptions share one.
  Indexes member_subscription() const { return {table_->member_subscription, member_count()}; }
  Indexes subscription(std::uint32_t index) const {
    const std::uint32_t first = table_->subscription_first[index];
    return {table_->subscription_topics + first, table_->subscription_first[index + 1] - first};
  }
  Indexes subscribed_topics(std::uint32_t member) const {
    return subscription(table_->member_subscription[member]);
  }
  // A topic's subscribers in ascending order. It visits every member, so call it once for a topic.
  std::vector<std::uint32_t> subscribers(std::uint32_t topic) const {
    std::vector<std::uint32_t> members;
    for (std::uint32_t member = 0; member < member_count(); ++member) {
      const Indexes topics = subscribed_topics(member);
      if (std::binary_search(topics.begin(), topics.end(), topic)) members.push_back(member);
    }
    return members;
  }

  // By partition: the member it was last meant for, or MUSTER_NONE.
  Indexes current_owner() const { return {table_->current_owner, partition_count()}; }

  Strings racks() const { return {table_->racks, table_->rack_count}; }
  Indexes partition_racks(std::uint32_t partition) const {
    if (table_->rack_count == 0) return {};
    const std::uint32_t first = table_->partition_rack_first[partition];
    return {table_->partition_racks + first, table_->partition_rack_first[partition + 1] - first};
  }
  // Index into racks(), or MUSTER_NONE if it is unknown.
  std::uint32_t leader_rack(std::uint32_t partition) const {
    const auto* all = table_->leader_racks;
    return all == nullptr ? MUSTER_NONE : all[partition];
  }

  // What group-scope options are asked by; empty where the host does not say it.
  std::string_view group_id() const { return to_view(table_->group_id); }

  // The client id and host ("/127.0.0.1") of a member; empty if the host does not provide them.
  std::string_view client_id(std::uint32_t member) const {
    return detail::text_at(table_->client_ids, member);
  }
  std::string_view client_host(std::uint32_t member) const {
    return detail::text_at(table_->client_hosts, member);
  }
  // By partition. Empty unless the assignor declares MUSTER_ASSIGNOR_WANTS_LOADS.
  std::span<const muster_load> loads() const {
    const muster_load* all = table_->loads;
    return {all, all == nullptr ? 0 : partition_count()};
  }
  // By partition. Empty unless the assignor declares MUSTER_ASSIGNOR_WANTS_PROGRESS.
  std::span<const muster_progress> progress() const {
    const muster_progress* all = table_->progress;
    return {all, all == nullptr ? 0 : partition_count()};
  }
  // What the last accepted run gave to RunOutput::remember. It may be empty at any time.
  Bytes memo() const { return to_span(table_->memo); }

  // Milliseconds since 1970, or 0 if the host does not provide them.
  std::int64_t now_ms() const { return table_->now_ms; }
  std::int64_t joined_ms(std::uint32_t member) const {
    const std::int64_t* all = table_->joined_ms;
    return all == nullptr ? 0 : all[member];
  }
  // The value of a tag that the operator gave to the member.
  std::optional<std::string_view> tag(std::uint32_t member, std::string_view key) const {
    const std::uint32_t* first = table_->tag_first;
    if (first == nullptr) return std::nullopt;
    for (std::uint32_t i = first[member]; i < first[member + 1]; ++i) {
      if (to_view(table_->tag_keys[i]) == key) return to_view(table_->tag_values[i]);
    }
    return std::nullopt;
  }
  // The user data in a classic member's subscription; empty for other members.
  Bytes user_data(std::uint32_t member) const {
    const auto* first = table_->user_data_first;
    if (first == nullptr) return {};
    return {table_->user_data + first[member], first[member + 1] - first[member]};
  }

  const muster_partition_assignor_view* table() const { return table_; }

 private:
  const muster_partition_assignor_view* table_;
};

// What is never named has no owner. In a share group every call for a partition is one member more.
class PartitionSink {
 public:
  explicit PartitionSink(const muster_partition_sink* table)
      : table_(table), assign_(offered(table, &muster_partition_sink::assign)) {}

  void assign(std::uint32_t partition, std::uint32_t member) {
    assign_(table_->self, partition, 1, &member);
  }
  // Partition first + i goes to members[i]; MUSTER_NONE leaves it out.
  void assign(std::uint32_t first, std::span<const std::uint32_t> members) {
    assign_(table_->self, first, static_cast<std::uint32_t>(members.size()), members.data());
  }

 private:
  const muster_partition_sink* table_;
  void (*assign_)(void*, std::uint32_t, std::uint32_t, const std::uint32_t*);
};

template <class Assignor>
struct PartitionAssignorSlots {
  static muster_code assign(void* self, const muster_partition_assignor_view* view,
                            const muster_partition_sink* out,
                            const muster_error_sink* error) noexcept {
    return guarded_code(Complaint{error}, [&] {
      PartitionSink sink{out};
      return std::as_const(Instance<Assignor>::of(self)).assign(PartitionView{view}, sink);
    });
  }
};

template <class Assignor>
inline constexpr muster_partition_assignor_v1 partition_assignor_table = {
    .struct_size = sizeof(muster_partition_assignor_v1),
    .create = &create_instance<Assignor>,
    .destroy = &destroy_instance<Assignor>,
    .assign = &PartitionAssignorSlots<Assignor>::assign,
    .flags = detail::flags_of<Assignor>(),
    .validate_options = detail::validator_of<Assignor>(),
};

}  // namespace muster::sdk
