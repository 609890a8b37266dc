#include "state.hpp"

#include <muster/protocol/messages/alter_share_group_offsets_request.hpp>
#include <muster/protocol/messages/alter_share_group_offsets_response.hpp>
#include <muster/protocol/messages/consumer_group_describe_request.hpp>
#include <muster/protocol/messages/consumer_group_describe_response.hpp>
#include <muster/protocol/messages/delete_records_request.hpp>
#include <muster/protocol/messages/delete_records_response.hpp>
#include <muster/protocol/messages/delete_topics_request.hpp>
#include <muster/protocol/messages/delete_topics_response.hpp>
#include <muster/protocol/messages/describe_configs_request.hpp>
#include <muster/protocol/messages/describe_configs_response.hpp>
#include <muster/protocol/messages/describe_groups_request.hpp>
#include <muster/protocol/messages/describe_groups_response.hpp>
#include <muster/protocol/messages/describe_share_group_offsets_request.hpp>
#include <muster/protocol/messages/describe_share_group_offsets_response.hpp>
#include <muster/protocol/messages/fetch_request.hpp>
#include <muster/protocol/messages/fetch_response.hpp>
#include <muster/protocol/messages/incremental_alter_configs_request.hpp>
#include <muster/protocol/messages/incremental_alter_configs_response.hpp>
#include <muster/protocol/messages/join_group_request.hpp>
#include <muster/protocol/messages/join_group_response.hpp>
#include <muster/protocol/messages/metadata_request.hpp>
#include <muster/protocol/messages/metadata_response.hpp>
#include <muster/protocol/messages/offset_commit_request.hpp>
#include <muster/protocol/messages/offset_commit_response.hpp>
#include <muster/protocol/messages/offset_fetch_request.hpp>
#include <muster/protocol/messages/offset_fetch_response.hpp>
#include <muster/protocol/messages/produce_request.hpp>
#include <muster/protocol/messages/produce_response.hpp>
#include <muster/protocol/messages/share_group_describe_request.hpp>
#include <muster/protocol/messages/share_group_describe_response.hpp>
#include <muster/protocol/messages/share_group_heartbeat_request.hpp>
#include <muster/protocol/messages/share_group_heartbeat_response.hpp>
#include <muster/protocol/messages/streams_group_describe_request.hpp>
#include <muster/protocol/messages/streams_group_describe_response.hpp>
#include <muster/protocol/messages/sync_group_request.hpp>
#include <muster/protocol/messages/sync_group_response.hpp>
#include <muster/protocol/record_batch.hpp>

#include <set>

#include "heartbeats.hpp"
#include "streams_member.hpp"
#include "topics.hpp"

namespace muster::sockets::released {
namespace {

// Batches of one megabyte, enough for two segments. The first few are deleted again.
constexpr int batches = 70;
constexpr int log_start = 3;
constexpr std::uint8_t classic_assignment[] = {1, 2, 3};

struct StoredConfig {
  std::int8_t resource_type;
  std::string_view resource, name, value;
};
constexpr StoredConfig configs[] = {{2, "t", "retention.ms", "-1"},
                                    {32, "consumer", "consumer.session.timeout.ms", "59000"}};

Buffer value_at(int offset) { return Buffer(1'000'000, static_cast<std::uint8_t>(offset)); }

void produce_at(Client& client, int offset) {
  protocol::BatchBuilder builder({.producer_id = 7, .producer_epoch = 0, .base_sequence = offset});
  const Buffer value = value_at(offset);
  builder.add({.timestamp = 1'700'000'000'000 + offset, .value = value});
  Buffer batch;
  builder.finish(batch);
  protocol::ProduceRequest append;
  append.acks = -1;
  append.topic_data.emplace_back().name = "t";
  append.topic_data[0].partition_data.emplace_back().records = Bytes(batch);
  const auto response = client.ask<protocol::ProduceResponse>(append, 9);
  EXPECT_EQ(response.message.responses.at(0).partition_responses.at(0).base_offset, offset);
}

void expect_record(Client& client, int offset) {
  protocol::FetchRequest fetch;
  fetch.topics.emplace_back().topic = "t";
  fetch.topics[0].partitions.emplace_back().fetch_offset = offset;
  fetch.topics[0].partitions[0].partition_max_bytes = 1;
  const auto response = client.ask<protocol::FetchResponse>(fetch, 12);
  const auto& partition = response.message.responses.at(0).partitions.at(0);
  EXPECT_EQ(partition.log_start_offset, log_start);
  EXPECT_EQ(partition.high_watermark, batches);
  const auto batch = protocol::RecordBatchView::first(partition.records.value());
  ASSERT_TRUE(batch && batch->validate()) << offset;
  protocol::Record record;
  ASSERT_TRUE(protocol::RecordReader(batch->records(), 1).next(record));
  EXPECT_TRUE(std::ranges::equal(record.value.value(), value_at(offset))) << offset;
}

void write_groups(Client& client, std::uint16_t port) {
  protocol::OffsetCommitRequest commit{"consumer"};
  commit.topics.push_back({"t", {}, {{0, 42, -1, "note"}}});
  client.ask<protocol::OffsetCommitResponse>(commit, 9);
  Beating(port, "consumer", "range").join();
  StreamsMember(client, "streams").join();

  client.ask<protocol::AlterShareGroupOffsetsResponse>(
      protocol::AlterShareGroupOffsetsRequest{"share", {{"t", {{0, 17}}}}}, 0);
  protocol::ShareGroupHeartbeatRequest heartbeat{"share", "share-member"};
  heartbeat.subscribed_topic_names.emplace().push_back("t");
  client.ask<protocol::ShareGroupHeartbeatResponse>(heartbeat, 1);

  protocol::JoinGroupRequest join{"classic", 60000, 60000};
  join.protocol_type = "custom";
  join.protocols.push_back({"only", {}});
  const auto joined = client.ask<protocol::JoinGroupResponse>(join, 3);
  protocol::SyncGroupRequest sync{"classic", joined.message.generation_id,
                                  joined.message.member_id};
  sync.assignments.push_back({sync.member_id, classic_assignment});
  client.ask<protocol::SyncGroupResponse>(sync, 3);
}

void expect_groups(Client& client) {
  const auto consumer = client.ask<protocol::ConsumerGroupDescribeResponse>(
      protocol::ConsumerGroupDescribeRequest{{"consumer"}}, 0);
  EXPECT_EQ(
      consumer.message.groups.at(0).members.at(0).assignment.topic_partitions.at(0).partitions,
      (std::vector{0, 1}));
  const auto streams = client.ask<protocol::StreamsGroupDescribeResponse>(
      protocol::StreamsGroupDescribeRequest{{"streams"}}, 0);
  EXPECT_EQ(streams.message.groups.at(0).members.at(0).process_id, "process");
  EXPECT_TRUE(streams.message.groups.at(0).topology);
  const auto share = client.ask<protocol::ShareGroupDescribeResponse>(
      protocol::ShareGroupDescribeRequest{{"share"}}, 1);
  EXPECT_EQ(share.message.groups.at(0).members.at(0).member_id, "share-member");
  const auto classic =
      client.ask<protocol::DescribeGroupsResponse>(protocol::DescribeGroupsRequest{{"classic"}}, 5);
  EXPECT_TRUE(std::ranges::equal(classic.message.groups.at(0).members.at(0).member_assignment,
                                 classic_assignment));

  const auto offsets = client.ask<protocol::OffsetFetchResponse>(
      protocol::OffsetFetchRequest{"consumer", std::nullopt}, 7);
  EXPECT_EQ(offsets.message.topics.at(0).partitions.at(0).committed_offset, 42);
  EXPECT_EQ(offsets.message.topics.at(0).partitions.at(0).metadata, "note");
  protocol::DescribeShareGroupOffsetsRequest all;
  all.groups.push_back({"share", std::nullopt});
  const auto starts = client.ask<protocol::DescribeShareGroupOffsetsResponse>(all, 0);
  EXPECT_EQ(starts.message.groups.at(0).topics.at(0).partitions.at(0).start_offset, 17);
}

}  // namespace

void write_state(std::uint16_t port) {
  Client client(port);
  create_topic(client, "t", 2);
  create_topic(client, "deleted", 1);
  client.ask<protocol::DeleteTopicsResponse>(protocol::DeleteTopicsRequest{{}, {"deleted"}}, 5);
  find_loaded_coordinator(client, "consumer");
  for (const StoredConfig& config : configs) {
    protocol::IncrementalAlterConfigsRequest alter;
    alter.resources.push_back(
        {config.resource_type, config.resource, {{config.name, 0, config.value}}});
    client.ask<protocol::IncrementalAlterConfigsResponse>(alter, 1);
  }
  for (int offset = 0; offset < batches; ++offset) produce_at(client, offset);
  protocol::DeleteRecordsRequest trim;
  trim.topics.push_back({"t", {{0, log_start}}});
  client.ask<protocol::DeleteRecordsResponse>(trim, 2);
  write_groups(client, port);
}

void expect_state(std::uint16_t port) {
  Client client(port);
  find_loaded_coordinator(client, "consumer");
  expect_groups(client);
  const auto metadata =
      client.ask<protocol::MetadataResponse>(protocol::MetadataRequest{std::nullopt}, 12);
  std::set<std::string_view> topics;
  for (const auto& topic : metadata.message.topics) {
    if (!topic.is_internal) topics.insert(topic.name.value());
  }
  EXPECT_EQ(topics, std::set<std::string_view>{"t"});
  for (const StoredConfig& config : configs) {
    protocol::DescribeConfigsRequest describe;
    describe.resources.push_back({config.resource_type, config.resource, std::vector{config.name}});
    const auto described = client.ask<protocol::DescribeConfigsResponse>(describe, 4);
    EXPECT_EQ(described.message.results.at(0).configs.at(0).value, config.value);
  }
  for (int offset = log_start; offset < batches; ++offset) expect_record(client, offset);
}

}  // namespace muster::sockets::released
