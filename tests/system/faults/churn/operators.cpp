// Clients that change topics, configs, records and groups under the members.
#include <muster/protocol/messages/consumer_group_describe_request.hpp>
#include <muster/protocol/messages/consumer_group_describe_response.hpp>
#include <muster/protocol/messages/create_partitions_request.hpp>
#include <muster/protocol/messages/create_partitions_response.hpp>
#include <muster/protocol/messages/create_topics_request.hpp>
#include <muster/protocol/messages/create_topics_response.hpp>
#include <muster/protocol/messages/delete_groups_request.hpp>
#include <muster/protocol/messages/delete_groups_response.hpp>
#include <muster/protocol/messages/delete_records_request.hpp>
#include <muster/protocol/messages/delete_records_response.hpp>
#include <muster/protocol/messages/delete_topics_request.hpp>
#include <muster/protocol/messages/delete_topics_response.hpp>
#include <muster/protocol/messages/describe_configs_request.hpp>
#include <muster/protocol/messages/describe_configs_response.hpp>
#include <muster/protocol/messages/describe_groups_request.hpp>
#include <muster/protocol/messages/describe_groups_response.hpp>
#include <muster/protocol/messages/fetch_request.hpp>
#include <muster/protocol/messages/fetch_response.hpp>
#include <muster/protocol/messages/incremental_alter_configs_request.hpp>
#include <muster/protocol/messages/incremental_alter_configs_response.hpp>
#include <muster/protocol/messages/list_groups_request.hpp>
#include <muster/protocol/messages/list_groups_response.hpp>
#include <muster/protocol/messages/metadata_request.hpp>
#include <muster/protocol/messages/metadata_response.hpp>
#include <muster/protocol/messages/produce_request.hpp>
#include <muster/protocol/messages/produce_response.hpp>
#include <muster/protocol/messages/share_group_describe_request.hpp>
#include <muster/protocol/messages/share_group_describe_response.hpp>
#include <muster/protocol/messages/streams_group_describe_request.hpp>
#include <muster/protocol/messages/streams_group_describe_response.hpp>

#include "actor.hpp"
#include "topics.hpp"

namespace muster::sockets::churn {
namespace {

void set_or_delete(Actor& actor, std::int8_t type, std::string_view resource,
                   std::string_view setting) {
  const std::string_view name = setting.substr(0, setting.find('='));
  const std::int8_t operation = actor.below(4) == 0 ? 1 : 0;
  protocol::IncrementalAlterConfigsRequest alter;
  alter.resources.push_back({type, resource, {{name, operation, setting.substr(name.size() + 1)}}});
  const auto altered = actor.client.ask<protocol::IncrementalAlterConfigsResponse>(alter, 1);
  actor.ok("alter " + std::string(name), altered.message.responses.at(0).error_code);
  protocol::DescribeConfigsRequest describe;
  describe.resources.push_back({type, resource, std::nullopt});
  const auto described = actor.client.ask<protocol::DescribeConfigsResponse>(describe, 4);
  actor.ok("describe configs", described.message.results.at(0).error_code);
}

template <class Response, class Request>
void describe_group(Actor& actor, const std::string& type) {
  const auto response = actor.client.ask<Response>(Request{{actor.group(type)}}, 1);
  actor.ok("describe " + type, response.message.groups.at(0).error_code);
}

}  // namespace

void change_topics(Actor& actor) {
  // The members' topics change less often than the others, so that the groups make progress.
  const auto victim = [&] {
    return actor.below(8) == 0 ? actor.one_of({actor.topic(), actor.topic(), "changelog", "dlq.g"})
                               : actor.one_of({"t4", "t5"});
  };
  protocol::DeleteTopicsRequest drop;
  drop.topic_names.push_back(victim());
  actor.ok(
      "delete topic",
      actor.client.ask<protocol::DeleteTopicsResponse>(drop, 5).message.responses.at(0).error_code);
  protocol::CreateTopicsRequest create;
  create.topics = {{actor.one_of({"t4", "t5"}), 1, 1}, {actor.topic(), 2, 1}};
  actor.ok(
      "create topic",
      actor.client.ask<protocol::CreateTopicsResponse>(create, 7).message.topics.at(0).error_code);
  protocol::CreatePartitionsRequest grow;
  grow.topics.push_back({victim(), 3, std::nullopt});
  actor.ok("grow topic", actor.client.ask<protocol::CreatePartitionsResponse>(grow, 3)
                             .message.results.at(0)
                             .error_code);
  protocol::DeleteRecordsRequest trim;
  trim.topics.push_back({victim(), {{0, -1}}});
  const auto trimmed = actor.client.ask<protocol::DeleteRecordsResponse>(trim, 2);
  actor.ok("delete records", trimmed.message.topics.at(0).partitions.at(0).error_code);
}

void change_configs(Actor& actor) {
  constexpr std::int8_t topic_resource = 2;
  constexpr std::int8_t group_resource = 32;
  set_or_delete(actor, topic_resource, actor.topic(),
                actor.one_of({"retention.ms=-1", "retention.bytes=500", "flush.messages=5"}));
  set_or_delete(
      actor, group_resource, actor.any_group(),
      actor.one_of({"consumer.session.timeout.ms=500", "streams.num.standby.replicas=1",
                    "share.auto.offset.reset=earliest", "share.record.lock.duration.ms=1000",
                    "errors.deadletterqueue.topic.name=dlq.g"}));
  // On a busy machine, the short session ends before a member's second fetch.
  set_or_delete(actor, group_resource, actor.group("share"),
                actor.one_of({"share.session.timeout.ms=300", "share.session.timeout.ms=3000"}));
}

void produce_and_fetch(Actor& actor) {
  for (int i = 0; i < 10; ++i) {
    const std::string_view topic = actor.topic();
    ASSERT_TRUE(actor.client.send(produce(topic, 1, 1)));
    const auto produced = actor.client.receive_as<protocol::ProduceResponse>(9, 1);
    const auto& appended = produced.message.responses.at(0).partition_responses.at(0);
    if (!actor.ok("produce", appended.error_code)) continue;
    protocol::FetchRequest fetch;
    fetch.max_wait_ms = 20;
    fetch.min_bytes = 1;
    fetch.topics.emplace_back().topic = topic;
    auto& partition = fetch.topics[0].partitions.emplace_back();
    partition.fetch_offset = appended.base_offset + actor.below(2);
    partition.partition_max_bytes = 1 << 20;
    const auto fetched = actor.client.ask<protocol::FetchResponse>(fetch, 12);
    actor.ok("fetch", fetched.message.responses.at(0).partitions.at(0).error_code);
  }
  // The connection closes with this request in flight.
  ASSERT_TRUE(actor.client.send(long_poll("t4", 100, 2)));
}

void administer_groups(Actor& actor) {
  describe_group<protocol::DescribeGroupsResponse, protocol::DescribeGroupsRequest>(actor,
                                                                                    "classic");
  describe_group<protocol::ConsumerGroupDescribeResponse, protocol::ConsumerGroupDescribeRequest>(
      actor, "consumer");
  describe_group<protocol::ShareGroupDescribeResponse, protocol::ShareGroupDescribeRequest>(
      actor, "share");
  describe_group<protocol::StreamsGroupDescribeResponse, protocol::StreamsGroupDescribeRequest>(
      actor, "streams");
  actor.ok("list groups",
           actor.client.ask<protocol::ListGroupsResponse>(protocol::ListGroupsRequest{}, 5)
               .message.error_code);
  actor.ok("metadata",
           actor.client.ask<protocol::MetadataResponse>(protocol::MetadataRequest{std::nullopt}, 13)
               .message.error_code);
  const protocol::DeleteGroupsRequest drop{{actor.any_group()}};
  actor.ok(
      "delete group",
      actor.client.ask<protocol::DeleteGroupsResponse>(drop, 2).message.results.at(0).error_code);
}

}  // namespace muster::sockets::churn
