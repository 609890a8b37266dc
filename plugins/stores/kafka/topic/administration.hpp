// Creates, checks and deletes state topics. Any thread may call these functions, and `done` runs on
// the cluster's thread. A failure has Cause::settings if only an operator can cure it.
#pragma once

#include <string>
#include <vector>

#include <client/cluster.hpp>

namespace muster::kafka_store {

using TopicDone = std::move_only_function<void(const client::Result<void>&)>;

// Creates the topic with as many replicas as the cluster allows, up to three. It also succeeds if
// the topic exists, since hosts race.
void create_topic(client::Cluster& cluster, const std::string& topic, std::uint32_t partitions,
                  TopicDone done);

// Fails if the topic's settings could lose data, and names each setting and the fix.
void check_topic_settings(client::Cluster& cluster, const std::string& topic, std::size_t replicas,
                          TopicDone done);

// Topics that do not exist are ignored.
void delete_topics(client::Cluster& cluster, std::vector<std::string> topics, TopicDone done);

}  // namespace muster::kafka_store
