// What a reader of __consumer_offsets finds on a live host.
#include "served.hpp"
#include "topics.hpp"

#include <muster/protocol/errors.hpp>
#include <muster/protocol/messages/fetch_response.hpp>
#include <muster/protocol/messages/incremental_alter_configs_request.hpp>
#include <muster/protocol/messages/incremental_alter_configs_response.hpp>
#include <muster/protocol/messages/offset_commit_request.hpp>
#include <muster/protocol/messages/offset_commit_response.hpp>

#include <gmock/gmock.h>

namespace muster::sockets {
namespace {

using ::testing::HasSubstr;
using ::testing::Not;

constexpr std::string_view offsets_topic = "__consumer_offsets";
constexpr const char* mirror_on = "internal.topics.mirror=true";

std::int64_t end_offset(Client& client, std::string_view name = offsets_topic,
                        protocol::Uuid id = {}, std::int16_t version = 12) {
  protocol::FetchRequest fetch;
  auto& topic = fetch.topics.emplace_back();
  topic.topic = name;
  topic.topic_id = id;
  topic.partitions.emplace_back();
  return client.ask<protocol::FetchResponse>(fetch, version)
      .message.responses.at(0)
      .partitions.at(0)
      .high_watermark;
}

class LiveMirror : public ::testing::Test {
 protected:
  // The topic has one partition, which is fewer than there are shards.
  LiveMirror() {
    create_topic(client, offsets_topic, 1);
    create_topic(client, "t", 300);
    find_loaded_coordinator(client, "g");
  }

  void send_commit(int partitions, const std::string& metadata = "") const {
    protocol::OffsetCommitRequest commit;
    commit.group_id = "g";
    auto& topic = commit.topics.emplace_back();
    topic.name = "t";
    for (int i = 0; i < partitions; ++i) topic.partitions.push_back({i, 7, -1, metadata});
    EXPECT_TRUE(client.send(request(commit, 8, 1)));
  }

  [[nodiscard]] std::int16_t commit_error() const {
    return client.receive_as<protocol::OffsetCommitResponse>(8, 1)
        .message.topics.at(0)
        .partitions.at(0)
        .error_code;
  }

  void limit_batches(std::string_view bytes) {
    protocol::IncrementalAlterConfigsRequest alter;
    alter.resources.push_back({2, offsets_topic, {{"max.message.bytes", 0, bytes}}});
    const auto altered = client.ask<protocol::IncrementalAlterConfigsResponse>(alter, 1);
    EXPECT_EQ(altered.message.responses.at(0).error_code, 0);
  }

  Served host{{mirror_on}};
  Client client{host.port()};
};

TEST_F(LiveMirror, ACommitLargerThanABatchIsSplit) {
  send_commit(300, std::string(4000, 'm'));
  EXPECT_EQ(commit_error(), 0);
  EXPECT_EQ(end_offset(client), 300);
  limit_batches("500");
  send_commit(300);
  EXPECT_EQ(commit_error(), 0);
  EXPECT_EQ(end_offset(client), 600);
  EXPECT_THAT(host.log(), Not(HasSubstr(mirror_on)));
}

TEST_F(LiveMirror, ACommitIsNotAcceptedWhileTheBrokerRejectsIt) {
  limit_batches("10");
  send_commit(1);
  EXPECT_EQ(commit_error(), protocol::code(protocol::Error::coordinator_not_available));
  EXPECT_THAT(host.log(), HasSubstr("raise the topic's max.message.bytes"));
  limit_batches("1000");
  send_commit(1);
  EXPECT_EQ(commit_error(), 0);
  EXPECT_EQ(end_offset(client), 1);
}

TEST_F(LiveMirror, ABurstOfAcceptedCommitsSurvivesAKill) {
  for (int i = 0; i < 500; ++i) send_commit(1);
  for (int i = 0; i < 500; ++i) ASSERT_EQ(commit_error(), 0);
  host.kill();
  const Served restarted({mirror_on, "host.data_dir=" + host.data_dir().string()});
  Client reader(restarted.port());
  EXPECT_EQ(end_offset(reader), 500);
}

TEST(MirrorOff, FetchingTheTopicLogsOnceHowToTurnItOn) {
  for (const std::int16_t version : std::initializer_list<std::int16_t>{4, 12, 13}) {
    const Served host;
    Client client(host.port());
    const protocol::Uuid id = create_topic(client, offsets_topic, 1);
    find_loaded_coordinator(client, "g");
    constexpr std::string_view similar = "__consumer_offsets_copy";
    end_offset(client, similar, create_topic(client, similar, 1), version);
    EXPECT_THAT(host.log(), Not(HasSubstr(mirror_on)));
    for (int i = 0; i < 3; ++i) EXPECT_EQ(end_offset(client, offsets_topic, id, version), 0);
    const std::string log = host.log();
    EXPECT_THAT(log, HasSubstr(mirror_on)) << version;
    EXPECT_EQ(log.find(mirror_on), log.rfind(mirror_on));
  }
}

}  // namespace
}  // namespace muster::sockets
