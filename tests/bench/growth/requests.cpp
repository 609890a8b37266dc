#include "growth/requests.hpp"

#include <muster/protocol/messages/consumer_group_heartbeat_request.hpp>
#include <muster/protocol/messages/consumer_group_heartbeat_response.hpp>
#include <muster/protocol/messages/create_partitions_request.hpp>
#include <muster/protocol/messages/create_partitions_response.hpp>
#include <muster/protocol/messages/create_topics_request.hpp>
#include <muster/protocol/messages/create_topics_response.hpp>
#include <muster/protocol/messages/delete_topics_request.hpp>
#include <muster/protocol/messages/delete_topics_response.hpp>
#include <muster/protocol/messages/incremental_alter_configs_request.hpp>
#include <muster/protocol/messages/incremental_alter_configs_response.hpp>
#include <muster/protocol/messages/offset_commit_request.hpp>
#include <muster/protocol/messages/offset_commit_response.hpp>
#include <muster/protocol/messages/offset_delete_request.hpp>
#include <muster/protocol/messages/offset_delete_response.hpp>
#include <muster/protocol/messages/share_group_heartbeat_request.hpp>
#include <muster/protocol/messages/share_group_heartbeat_response.hpp>
#include <muster/protocol/messages/streams_group_heartbeat_response.hpp>

#include <source_location>

namespace muster::bench {
namespace {

constexpr std::int8_t topic_resource = 2;
constexpr std::int32_t rebalance_timeout_ms = 60'000;

template <class Result>
void check(const Result& result, std::source_location caller = std::source_location::current()) {
  if (result.error_code == 0) return;
  throw std::runtime_error("Kafka error " + std::to_string(result.error_code) + " in " +
                           caller.function_name());
}

}  // namespace

void Requests::create_topics(std::span<const std::string> topics) {
  protocol::CreateTopicsRequest request;
  for (const std::string& topic : topics) request.topics.push_back({topic, 1, 1, {}, {}});
  const auto response = ask<protocol::CreateTopicsResponse>(request, 4);
  for (const auto& result : response.topics) check(result);
}

void Requests::grow_topic(std::string_view topic) {
  protocol::CreatePartitionsRequest request;
  request.topics.push_back({topic, 2, std::nullopt});
  check(ask<protocol::CreatePartitionsResponse>(request, 3).results.at(0));
}

void Requests::configure_topic(std::string_view topic) {
  protocol::IncrementalAlterConfigsRequest request;
  request.resources.push_back({topic_resource, topic, {{"retention.ms", 0, "3600000"}}});
  check(ask<protocol::IncrementalAlterConfigsResponse>(request, 1).responses.at(0));
}

void Requests::delete_topic(std::string_view topic) {
  protocol::DeleteTopicsRequest request;
  request.topic_names = {topic};
  check(ask<protocol::DeleteTopicsResponse>(request, 5).responses.at(0));
}

void Requests::commit(std::string_view group, std::string_view topic, int partitions) {
  protocol::OffsetCommitRequest request;
  request.group_id = group;
  request.topics.emplace_back().name = topic;
  for (int i = partitions - 1; i >= 0; --i) {
    request.topics[0].partitions.emplace_back().partition_index = i;
  }
  check(ask<protocol::OffsetCommitResponse>(request, 9).topics.at(0).partitions.at(0));
}

void Requests::delete_offsets(std::string_view group, std::string_view topic, int partitions) {
  protocol::OffsetDeleteRequest request;
  request.group_id = group;
  request.topics.emplace_back().name = topic;
  for (int i = 0; i < partitions; ++i) request.topics[0].partitions.push_back({i});
  check(ask<protocol::OffsetDeleteResponse>(request, 0));
}

void Requests::join_consumer(std::string_view group, std::string_view member,
                             std::string_view topic) {
  protocol::ConsumerGroupHeartbeatRequest request;
  request.group_id = group;
  request.member_id = member;
  request.rebalance_timeout_ms = rebalance_timeout_ms;
  request.subscribed_topic_names.emplace().push_back(topic);
  request.topic_partitions.emplace();
  check(ask<protocol::ConsumerGroupHeartbeatResponse>(request, 1));
}

void Requests::join_share(std::string_view group, std::string_view member, std::string_view topic) {
  protocol::ShareGroupHeartbeatRequest request;
  request.group_id = group;
  request.member_id = member;
  request.subscribed_topic_names.emplace().push_back(topic);
  check(ask<protocol::ShareGroupHeartbeatResponse>(request, 1));
}

void Requests::join_streams(std::string_view group, std::string_view member,
                            Subtopologies topology) {
  protocol::StreamsGroupHeartbeatRequest request;
  request.group_id = group;
  request.member_id = member;
  request.process_id = member;
  request.rebalance_timeout_ms = rebalance_timeout_ms;
  request.active_tasks = request.standby_tasks = request.warmup_tasks.emplace();
  request.topology.emplace().subtopologies = std::move(topology);
  check(ask<protocol::StreamsGroupHeartbeatResponse>(request, 0));
}

}  // namespace muster::bench
