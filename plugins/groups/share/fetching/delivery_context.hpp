// What every decision about the delivery of records reads. Borrowed; good for one slot. [shard]
#pragma once

#include <common/steering/state.hpp>
#include <common/timing.hpp>
#include <muster/sdk/group_protocol.hpp>

#include "dead_letters/outboxes.hpp"
#include "fetching/delivery.hpp"
#include "fetching/delivery_scratch.hpp"
#include "metrics/topic_metrics.hpp"
#include "settings.hpp"
#include "state/stored_states.hpp"

namespace muster::share {

class State;

struct DeliveryContext {
  const Deliveries& delivery;
  const StoredStates& stored;
  const Settings& settings;
  const sdk::Host& host;
  const sdk::ShardHost& shard;
  const SessionCount& sessions;  // of all shards
  TopicMetrics& topic_metrics;
  DeliveryScratch& scratch;
  const Outboxes& outboxes;
  const groups::SteeringTable& steering;
  const State& state;
  groups::CallbackTime time{};

  // Wall time, for timestamps only. Durations use monotonic_ms().
  [[nodiscard]] std::int64_t now_ms() const { return shard.now_ms(); }
  [[nodiscard]] std::int64_t monotonic_ms() const { return time.monotonic_ms(host); }
  [[nodiscard]] sdk::Metadata metadata() const { return shard.metadata(); }
  [[nodiscard]] const DeliveryMetrics& metrics() const { return delivery.metrics(); }
  // Whether the partition waits for the upstream's copy of its start offset; see
  // upstream/keeper.hpp.
  [[nodiscard]] bool awaits_copy(std::string_view group, const TopicPartition& id) const;
  // The same, or it is paused or being reset. Clients fetch it until their next heartbeat.
  [[nodiscard]] bool is_withheld(std::string_view group, const TopicPartition& id) const {
    if (awaits_copy(group, id)) return true;
    const groups::Steering& of = steering.of(group);
    if (!is_steered(of)) return false;
    const auto topic = metadata().by_id(sdk::Uuid{id.topic_id.bytes});
    return topic && protocol::is_withheld(of, topic->name(), id.partition);
  }
  // The same, or the session's member is drained. Its last fetch may still wait for records.
  [[nodiscard]] bool is_withheld(std::string_view group, const SessionId& session,
                                 const TopicPartition& id) const {
    return is_withheld(group, id) ||
           std::ranges::binary_search(steering.of(group).drained, std::string_view(session.member));
  }
  // Any node could serve the partition. But once a client learns of the new leader, it drops its
  // acknowledgements for the records that it has got from another node.
  [[nodiscard]] bool is_led_elsewhere(const SessionId& session, const TopicPartition& id) const {
    if (!session.is_at_upstream_node()) return false;
    const auto topic = metadata().by_id(sdk::Uuid{id.topic_id.bytes});
    const std::int32_t leader =
        topic ? topic->leader(static_cast<std::uint32_t>(id.partition)) : -1;
    return leader >= 0 && leader != session.node;
  }
  void count(TopicMetrics::Meter meter, const TopicPartition& id) const {
    topic_metrics.count(meter, id.topic_id, metadata());
  }
};

}  // namespace muster::share
