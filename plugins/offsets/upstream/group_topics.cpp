#include "group_topics.hpp"

#include <numeric>

#include <muster/protocol/codec.hpp>
#include <muster/protocol/messages/consumer_protocol_assignment.hpp>
#include <muster/protocol/messages/consumer_protocol_subscription.hpp>

#include "turn.hpp"

namespace muster::upstream_offsets {

namespace {

// The upstream stores the subscription and the assignment in one record, by default of up to 1 MiB.
bool fit_in_a_record(const Topics& topics) {
  std::size_t bytes = 0;
  for (const auto& [name, count] : topics) bytes += 2 * name.size() + 8 + std::size_t{4} * count;
  return bytes <= std::size_t{512} << 10;
}

}  // namespace

Topics topics_of(const sdk::ShardHost& shard, std::string_view group, const Topics& published,
                 Search search) {
  const auto listed = listed_here(shard, group);
  if (!listed || listed->state == "Empty")
    return keeps_idle_offsets(shard, group) ? Topics{} : published;
  const auto owner = shard.find_group(group);
  // A classic group that cannot read its members' metadata subscribes to every name.
  const bool is_readable = !owner->subscribes(group, "");
  // During its rebalances nothing expires, and some members may be missing.
  const bool is_rebalancing = listed->type == "classic" && listed->state != "Stable";
  if (is_rebalancing && (!is_readable || published.empty())) return published;
  if (!is_rebalancing && !(is_readable && owner->expires(group).unsubscribed_only)) return {};

  const sdk::Metadata metadata = shard.metadata();
  Topics topics;
  for (const auto& [name, partitions] : published) {
    if (!is_rebalancing && !owner->subscribes(group, name)) continue;
    // A topic that is missing from the metadata may only be hidden, so its offsets stay protected.
    const auto known = metadata.by_name(name);
    topics.emplace(name, known ? known->partition_count() : 0);
  }
  for (std::uint32_t i = 0; search == Search::full && i < metadata.size(); ++i) {
    const sdk::Topic topic = metadata.at(i);
    if (owner->subscribes(group, topic.name())) {
      topics.emplace(topic.name(), topic.partition_count());
    }
  }
  if (!fit_in_a_record(topics)) topics.clear();
  return topics;
}

protocol::Buffer encode_subscription(const Topics& topics) {
  // Without a subscription that it can read, the upstream expires and deletes no offsets.
  if (topics.empty()) return {};
  protocol::ConsumerProtocolSubscription subscription;
  subscription.topics.reserve(topics.size());
  for (const auto& [name, partitions] : topics) subscription.topics.emplace_back(name);
  protocol::Buffer bytes = protocol::encode_value(subscription, 0);
  // The version is -1. Kafka ignores it when it reads a classic group's topics, but refuses it in a
  // consumer group, which would otherwise admit the placeholder beside its direct members.
  bytes[0] = bytes[1] = 0xff;
  return bytes;
}

protocol::Buffer encode_assignment(const Topics& topics, std::string_view protocol_name) {
  protocol::ConsumerProtocolAssignment assignment;
  assignment.user_data = sdk::as_bytes(protocol_name);
  assignment.assigned_partitions.reserve(topics.size());
  for (const auto& [name, count] : topics) {
    std::vector<std::int32_t> partitions(count);
    std::iota(partitions.begin(), partitions.end(), 0);
    assignment.assigned_partitions.push_back({name, std::move(partitions)});
  }
  return protocol::encode_value(assignment, 0);
}

Topics decode_assignment(sdk::Bytes assignment) {
  Topics topics;
  const auto decoded = protocol::decode_value<protocol::ConsumerProtocolAssignment>(assignment);
  if (!decoded) return topics;
  for (const auto& one : decoded->assigned_partitions) {
    topics.emplace(one.topic, static_cast<std::uint32_t>(one.partitions.size()));
  }
  return topics;
}

}  // namespace muster::upstream_offsets
