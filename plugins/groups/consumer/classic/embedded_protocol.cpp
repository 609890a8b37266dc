// What classic members carry in JoinGroup and SyncGroup. Pure, any thread.
#include "classic/embedded_protocol.hpp"

namespace muster::consumer {
namespace {

using Assignment = protocol::ConsumerProtocolAssignment;
using Subscription = protocol::ConsumerProtocolSubscription;

}  // namespace

protocol::Bytes user_data_of(const Boxed<groups::ClassicMemberMetadata>& member) {
  if (!member) return {};
  const auto subscription = read_subscription_leniently(member->first_protocol().metadata);
  return subscription ? subscription->user_data.value_or(protocol::Bytes()) : protocol::Bytes();
}

protocol::Buffer write_subscription(const groups::TopicNames& topics) {
  Subscription subscription;
  subscription.topics.assign(topics.begin(), topics.end());
  return groups::encode_subscription(subscription, 0);
}

protocol::Buffer write_assignment(const Partitions& partitions, protocol::Bytes member_metadata,
                                  const sdk::Metadata& topics) {
  Assignment assignment;
  each_topic(std::span(partitions), [&](const TopicId& id, std::span<const TopicPartition> of) {
    const auto topic = topics.by_id(id.as<sdk::Uuid>());
    if (!topic) return;
    auto& named = assignment.assigned_partitions.emplace_back();
    named.topic = topic->name();
    for (const TopicPartition& at : of) named.partitions.push_back(at.partition);
  });
  return groups::encode_assignment(assignment, member_metadata);
}

}  // namespace muster::consumer
