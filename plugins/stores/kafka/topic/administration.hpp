// Creates, checks and deletes state topics. Any thread may call these functions, and `done` runs on
// the cluster's thread. A failure has Cause::settings if only an operator can cure it.
#pragma once

#include <string>
#include <vector>

#include <client/cluster.hpp>

#include "topic/topic_rules.hpp"

namespace muster::kafka_store {

using TopicDone = std::move_only_function<void(const client::Result<void>&)>;

inline constexpr std::int32_t controller_timeout_ms = 8'000;

enum class Creation : std::uint8_t { create, validate_only };

// What a new topic gets. It is empty if the topic exists or the upstream does not say.
struct TopicPlan {
  std::size_t replicas = 0;
  TopicConfigs configs{};  // the upstream's defaults included
};
using TopicPlanned = std::move_only_function<void(client::Result<TopicPlan>)>;

// Creates the topic with as many replicas as the cluster allows, up to three, and with the best
// safe settings that its policy allows. It also succeeds if the topic exists, since hosts race.
// It fails with Cause::unreachable while the live broker `node` expects more brokers than there
// are.
void create_topic(client::Cluster& cluster, std::int32_t node, const std::string& topic,
                  std::uint32_t partitions, Creation mode, TopicPlanned done);

// Reads the broker's offsets.topic.replication.factor, which is 1 if it has no such config.
void read_offsets_replicas(client::Cluster& cluster, std::int32_t node,
                           std::move_only_function<void(client::Result<std::int64_t>)> done);

void read_settings(client::Cluster& cluster, const std::string& topic,
                   std::move_only_function<void(client::Result<TopicConfigs>)> done);

// Fails if the topic's settings could lose data, and names each setting and the fix.
[[nodiscard]] client::Result<void> judge_settings(const std::string& topic,
                                                  const TopicConfigs& configs,
                                                  std::size_t replicas);

// Topics that do not exist are ignored.
void delete_topics(client::Cluster& cluster, std::vector<std::string> topics, TopicDone done);

}  // namespace muster::kafka_store
