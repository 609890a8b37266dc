// Each limit refuses what exceeds it and is named in the refusal.
#include "config/toml_document.hpp"
#include "config/toml_nesting.hpp"
#include "costly_requests.hpp"
#include "dispatch/request_limits.hpp"
#include "heartbeats.hpp"
#include "populate.hpp"
#include "support/error_text.hpp"

#include <gmock/gmock.h>
#include <muster/protocol/apis.hpp>
#include <muster/protocol/errors.hpp>
#include <muster/protocol/messages/create_partitions_request.hpp>
#include <muster/protocol/messages/create_partitions_response.hpp>
#include <muster/protocol/messages/delete_topics_request.hpp>
#include <muster/protocol/messages/delete_topics_response.hpp>
#include <muster/protocol/messages/describe_configs_request.hpp>
#include <muster/protocol/messages/describe_configs_response.hpp>
#include <muster/protocol/messages/offset_fetch_request.hpp>
#include <muster/protocol/messages/offset_fetch_response.hpp>
#include <muster/protocol/messages/produce_request.hpp>
#include <muster/protocol/messages/produce_response.hpp>
#include <muster/protocol/messages/share_fetch_request.hpp>
#include <muster/protocol/messages/share_fetch_response.hpp>
#include <muster/protocol/record_batch.hpp>

#include <random>

namespace muster::limits {
namespace {

using protocol::Buffer;
using sockets::Client;
using sockets::Served;
using ::testing::HasSubstr;

constexpr auto invalid_request = protocol::code(protocol::Error::invalid_request);

std::string check(std::int16_t key, std::int16_t version, const Buffer& body,
                  const host::RequestLimits& limits) {
  muster_request request{};
  request.api_key = key;
  request.version = version;
  request.body = {body.data(), body.size()};
  return muster::testing::error_text(host::check_request_limits(request, limits));
}

TEST(RequestLimits, EveryArrayOfEveryVersionIsCountedEvenInADamagedBody) {
  std::mt19937 random(1);
  for (const protocol::ApiInfo& api : protocol::all_apis()) {
    const auto* const layout = protocol::request_layout(api.key);
    for (auto version = layout->versions.first; version <= layout->versions.last; ++version) {
      for (const FieldPath& path : growable_fields(*layout, version)) {
        if (!path.back()->array) continue;
        SCOPED_TRACE(::testing::Message() << api.name << version << path.back()->name);
        Buffer body = costly_body({layout, version, path, Names::distinct, 100'000, 40});
        EXPECT_EQ(check(api.key, version, body, {.request_elements = 50}), "");
        EXPECT_THAT(check(api.key, version, body, {.request_elements = 19}),
                    HasSubstr("limits.request_elements=19"));
        for (int i = 0; i < 50; ++i) {
          body[random() % body.size()] = static_cast<std::uint8_t>(random());
          EXPECT_EQ(check(api.key, version, body, {}), "");
        }
      }
    }
  }
}

TEST(RequestLimits, BytesAreLimitedExceptForRecords) {
  const auto last_field = [](std::int16_t key, Names names, std::size_t bytes) {
    const auto* const layout = protocol::request_layout(key);
    const Buffer body = costly_body({layout, 5, growable_fields(*layout, 5).back(), names, bytes});
    return check(key, 5, body, {.request_bytes = 100'000});
  };
  EXPECT_EQ(last_field(protocol::api::produce, Names::existing, 200'000), "");
  EXPECT_THAT(last_field(protocol::api::metadata, Names::longest, 200'000),
              HasSubstr("exceeds limits.request_bytes=100000"));
  EXPECT_EQ(last_field(protocol::api::join_group, Names::existing, 25'000), "");
  EXPECT_THAT(last_field(protocol::api::join_group, Names::existing, 25'001), HasSubstr("quarter"));
  EXPECT_THAT(last_field(protocol::api::offset_commit, Names::enclosing, 1000), HasSubstr("twice"));
}

TEST(RequestLimits, ACommitFor100000TopicsWithTheLongestNamesIsAdmitted) {
  const std::string name(249, 'n');
  protocol::OffsetCommitRequest commit;
  commit.group_id = commit.member_id = std::string_view(name).substr(0, 80);
  commit.topics.assign(100'000, {name, {}, {{}}});
  Buffer body;
  protocol::encode(commit, 8, body);
  EXPECT_EQ(check(protocol::api::offset_commit, 8, body, {}), "");
}

TEST(RequestLimits, TheRefusalNamesTheLimitAndKeepsTheConnection) {
  const Served host({"limits.request_elements=2000"});
  Client client(host.port());
  protocol::ConsumerGroupHeartbeatRequest heartbeat;
  heartbeat.subscribed_topic_names.emplace(2001, "t");
  const auto response = client.ask<protocol::ConsumerGroupHeartbeatResponse>(heartbeat, 1);
  EXPECT_EQ(response.message.error_code, invalid_request);
  EXPECT_EQ(response.message.error_message, "the request exceeds limits.request_elements=2000");
  EXPECT_THAT(host.log(), HasSubstr("refused ConsumerGroupHeartbeat from /127.0.0.1"));
  sockets::create_topic(client, "t", 1);
}

TEST(RequestLimits, PartsAndTheirResponsesAreLimited) {
  const Served host({"limits.request_parts=1024", "limits.response_bytes=200000"});
  Client client(host.port());
  sockets::create_topic(client, "t", 1);
  protocol::DescribeConfigsRequest describe;
  describe.resources.assign(1024, {2, "t", {}});
  const auto partial = client.ask<protocol::DescribeConfigsResponse>(describe, 4);
  ASSERT_EQ(partial.message.results.size(), 1024U);
  EXPECT_FALSE(partial.message.results[100].configs.empty());
  EXPECT_EQ(partial.message.results.back().error_message,
            "the response exceeds limits.response_bytes=200000");
  EXPECT_LT(partial.bytes.size(), 300'000U);

  describe.resources.push_back({2, "t", {}});
  const auto refused = client.ask<protocol::DescribeConfigsResponse>(describe, 4);
  EXPECT_EQ(refused.message.results.at(0).error_message,
            "the request exceeds limits.request_parts=1024");
}

TEST(OffsetLimits, OversizeBatchesAndResponsesAreRefusedWithoutAPluginFault) {
  const Served host;
  Client client(host.port());
  populate(client);
  EXPECT_EQ(commit_large_offsets(client, 5000), invalid_request);
  EXPECT_THAT(host.log(), HasSubstr("batch size limit of 16777216 bytes"));
  EXPECT_EQ(commit_large_offsets(client, 1), 0);

  protocol::OffsetFetchRequest fetch;
  fetch.group_id = "g";
  fetch.topics.emplace().push_back({"t", std::vector<std::int32_t>(10'000, 0)});
  EXPECT_EQ(client.ask<protocol::OffsetFetchResponse>(fetch, 7).message.error_code,
            invalid_request);
  EXPECT_THAT(host.log(), HasSubstr("limit of 32 MiB"));
  EXPECT_THAT(host.get("/metrics"), ::testing::Not(HasSubstr("muster_plugin_faults_total{")));
}

TEST(ShareLimits, AWideSessionReportsEachPartitionOnce) {
  const Served host;
  Client client(host.port());
  sockets::find_loaded_coordinator(client, "g");
  protocol::ShareFetchRequest fetch;
  fetch.group_id = fetch.member_id = "g";
  for (int i = 0; i < 2000; ++i) {
    auto& topic = fetch.topics.emplace_back();
    topic.topic_id.bytes[0] = static_cast<std::uint8_t>(1 + i % 250);
    topic.partitions.emplace_back().partition_index = i % 1000;
  }
  for (const int epoch : {0, 1}) {
    fetch.share_session_epoch = epoch;
    const auto response = client.ask<protocol::ShareFetchResponse>(fetch, 1);
    EXPECT_EQ(response.message.responses.size(), 250U);
    for (const auto& topic : response.message.responses) EXPECT_EQ(topic.partitions.size(), 4U);
  }
}

TEST(BrokerLimits, PartitionsAreLimitedPerTopicAndInTotal) {
  const Served host({"max.partitions=15", "max.partitions.per.topic=10"});
  Client client(host.port());
  const auto grow = [&](std::int32_t count) {
    protocol::CreatePartitionsRequest request;
    request.topics.push_back({"b", count, std::nullopt});
    const auto response = client.ask<protocol::CreatePartitionsResponse>(request, 3);
    return std::string(response.message.results.at(0).error_message.value_or(""));
  };
  sockets::create_topic(client, "a", 10);
  sockets::create_topic(client, "b", 1);
  EXPECT_THAT(grow(11), HasSubstr("max.partitions.per.topic=10"));
  EXPECT_EQ(grow(5), "");
  EXPECT_THAT(grow(6), HasSubstr("max.partitions=15"));
  protocol::DeleteTopicsRequest remove;
  remove.topic_names = {"a"};
  client.ask<protocol::DeleteTopicsResponse>(remove, 5);
  EXPECT_EQ(grow(10), "");
  sockets::find_coordinator(client, "g");
}

// A zstd batch of 4 KB whose record has a value of about 130 MB.
Buffer highly_compressed_batch() {
  constexpr std::int32_t block_bytes = 128 << 10;
  constexpr std::int32_t blocks = 1000;
  Buffer frame{0x28, 0xB5, 0x2F, 0xFD, 0, 0x38};
  {
    protocol::Writer out(frame);
    out.write_raw(Buffer{12 << 3, 0, 0});  // a raw block with the start of the record
    out.write_varint(blocks * block_bytes + 8);
    out.write_raw(Buffer{0, 0, 0, 1});
    out.write_varint(blocks * block_bytes - 1);  // the last zero is the number of headers
    for (int i = 1; i < blocks; ++i) out.write_raw(Buffer{2, 0, 0x10, 0});  // a run of zeros
    out.write_raw(Buffer{3, 0, 0x10, 0});
  }
  protocol::BatchBuilder builder{protocol::BatchOptions{}};
  builder.add({});
  Buffer batch;
  builder.finish(batch, protocol::Compression::zstd, frame);
  return batch;
}

TEST(BrokerLimits, TheBatchesOfARequestShareTheDecompressionLimit) {
  const Served host;
  Client client(host.port());
  sockets::create_topic(client, "t", 1);
  const Buffer batch = highly_compressed_batch();
  protocol::ProduceRequest produce;
  produce.acks = 1;
  produce.topic_data.emplace_back().name = "t";
  produce.topic_data[0].partition_data.assign(250, {0, protocol::Bytes(batch)});
  const auto response = client.ask<protocol::ProduceResponse>(produce, 9);
  const auto& results = response.message.responses.at(0).partition_responses;
  EXPECT_EQ(results.at(2).error_code, 0);
  EXPECT_EQ(results.at(3).error_message,
            "The request exceeds the limit of 268435456 decompressed bytes.");
}

TEST(ConfigLimits, DeepNestingAndEndlessFilesAreRefused) {
  std::string key = "a";
  for (int i = 0; i < 100'000; ++i) key += ".a";
  for (const std::string& line :
       {key + "=1", "[" + key + "]", "b={" + key + "=1}", "b=" + std::string(33, '[')}) {
    const auto root = host::parse_toml("x = '''it's''''\n" + line, "f");
    ASSERT_FALSE(root);
    EXPECT_EQ(root.error().to_string(),
              "f:2: keys or values are nested deeper than the limit of 32 levels");
  }
  EXPECT_TRUE(host::parse_toml("# " + key + "\nx = \"\\\"" + key + "\"", "f"));
  EXPECT_THAT(host::parse_toml_file("/dev/zero").error().to_string(), HasSubstr("limit of 4 MiB"));
}

TEST(ConfigLimits, NoValidStringHidesADeepKey) {
  std::mt19937 random(1);
  int valid = 0;
  for (int i = 0; i < 20'000; ++i) {
    const std::string quotes(i % 2 == 0 ? 1 : 3, i % 4 < 2 ? '"' : '\'');
    std::string text = "x=" + quotes;
    for (auto left = random() % 7; left > 0; --left) text += "\"'\\#\n.n"[random() % 7];
    text += quotes + "\n";
    if (!host::parse_toml(text, "f")) continue;
    ++valid;
    EXPECT_TRUE(host::line_nested_too_deeply(text + std::string(32, '.'))) << text;
  }
  EXPECT_GT(valid, 1000);
}

}  // namespace
}  // namespace muster::limits
