// What classic members carry in JoinGroup and SyncGroup: the consumer's own protocol, embedded as
// bytes that start with a version. Pure, any thread.
#pragma once

#include <common/classic_member.hpp>
#include <common/embedded_protocol.hpp>
#include <common/topic_names.hpp>
#include <muster/sdk/metadata.hpp>

#include <cstdint>
#include <optional>
#include <string_view>

#include "membership/compact.hpp"
#include "topic_partitions.hpp"

namespace muster::consumer {

using groups::consumer_protocol_type;
using groups::is_sticky_assignor;
using groups::is_stock_assignor;
using groups::read_assignment;
using groups::read_subscription;
using groups::read_subscription_leniently;

// The user data in the subscription for the member's preferred protocol, as a view into `member`.
protocol::Bytes user_data_of(const Boxed<groups::ClassicMemberMetadata>& member);

protocol::Buffer write_subscription(const groups::TopicNames& topics);

// In the version of the member's own metadata, so that it can read it. Topics that no longer exist
// are left out.
protocol::Buffer write_assignment(const Partitions& partitions, protocol::Bytes member_metadata,
                                  const sdk::Metadata& topics);

// From a list of {topic, partitions} by name; unknown topics are left out.
template <class Named>
Partitions to_partitions(const std::vector<Named>& named, const sdk::Metadata& topics) {
  Partitions out;
  for (const Named& one : named) {
    const auto topic = topics.by_name(one.topic);
    if (!topic) continue;
    const TopicId id = TopicId::of(topic->id());
    for (const std::int32_t partition : one.partitions) out.push_back({id, partition});
  }
  normalise(out);
  return out;
}

}  // namespace muster::consumer
