// Dead letters of a running host: what a share consumer rejects arrives in the topic of its group,
// also when the process is killed on the way.
#include "served.hpp"
#include "topics.hpp"

#include <muster/protocol/messages/alter_share_group_offsets_request.hpp>
#include <muster/protocol/messages/alter_share_group_offsets_response.hpp>
#include <muster/protocol/messages/create_topics_request.hpp>
#include <muster/protocol/messages/create_topics_response.hpp>
#include <muster/protocol/messages/fetch_response.hpp>
#include <muster/protocol/messages/incremental_alter_configs_request.hpp>
#include <muster/protocol/messages/incremental_alter_configs_response.hpp>
#include <muster/protocol/messages/produce_response.hpp>
#include <muster/protocol/messages/share_acknowledge_request.hpp>
#include <muster/protocol/messages/share_acknowledge_response.hpp>
#include <muster/protocol/messages/share_fetch_request.hpp>
#include <muster/protocol/messages/share_fetch_response.hpp>
#include <muster/protocol/messages/write_share_group_state_request.hpp>
#include <muster/protocol/messages/write_share_group_state_response.hpp>
#include <muster/protocol/record_batch.hpp>

#include <gmock/gmock.h>

#include <algorithm>
#include <memory>
#include <string>
#include <thread>
#include <vector>

namespace muster::sockets {
namespace {

using ::testing::ElementsAre;

constexpr std::int8_t group_resource = 32;
constexpr std::int8_t archiving = 3;
constexpr std::int8_t reject = 3;

class DeadLetters : public ::testing::Test {
 protected:
  DeadLetters() {
    start();
    topic_id_ = create_topic(*client_, "t", 1);
    find_loaded_coordinator(*client_, "g");
    create_letter_topic();
    name_letter_topic("dlq.g");
    begin_at_start();
  }

  void start() {
    host_ = std::make_unique<Served>(std::vector<std::string>{
        "host.data_dir=" + (folder_.path() / "data").string(), "offsets.topic.num.partitions=1",
        "errors.deadletterqueue.auto.create.topics.enable=true"});
    client_ = std::make_unique<Client>(host_->port());
  }
  // The connection stays until then: a host that saw it end would release what its member holds.
  void restart_after_a_kill() {
    host_->kill();
    host_->wait();
    start();
    find_loaded_coordinator(*client_, "g");
  }
  void create_letter_topic() {
    protocol::CreateTopicsRequest create;
    auto& topic = create.topics.emplace_back();
    topic.name = "dlq.g";
    topic.num_partitions = 1;
    topic.replication_factor = 1;
    topic.configs.push_back({"errors.deadletterqueue.group.enable", "true"});
    const auto created = client_->ask<protocol::CreateTopicsResponse>(create, 7);
    ASSERT_EQ(created.message.topics.at(0).error_code, 0);
  }
  void name_letter_topic(std::string_view name) {
    letter_topic_ = name;
    protocol::IncrementalAlterConfigsRequest alter;
    auto& group = alter.resources.emplace_back();
    group.resource_type = group_resource;
    group.resource_name = "g";
    group.configs.push_back({"errors.deadletterqueue.topic.name", 0, name});
    group.configs.push_back({"errors.deadletterqueue.copy.record.enable", 0, "true"});
    const auto altered = client_->ask<protocol::IncrementalAlterConfigsResponse>(alter, 1);
    ASSERT_EQ(altered.message.responses.at(0).error_code, 0);
  }
  void begin_at_start() {
    protocol::AlterShareGroupOffsetsRequest request;
    request.group_id = "g";
    request.topics.push_back({"t", {{0, 0}}});
    const auto answer = client_->ask<protocol::AlterShareGroupOffsetsResponse>(request, 0);
    ASSERT_EQ(answer.message.responses.at(0).partitions.at(0).error_code, 0);
  }
  void produce_some(int records) {
    for (int i = 0; i < records; ++i) {
      ASSERT_TRUE(client_->send(produce("t", 1, i)));
      const auto answer = client_->receive_as<protocol::ProduceResponse>(9, i);
      ASSERT_EQ(answer.message.responses.at(0).partition_responses.at(0).error_code, 0);
    }
  }

  // What a consumer in a new session is given at once: "0-3x1 5-5x1".
  std::string deliver() {
    protocol::ShareFetchRequest request;
    request.group_id = "g";
    request.member_id = "m";
    request.max_wait_ms = 5000;
    request.min_bytes = 1;
    request.max_bytes = 1 << 20;
    request.max_records = 1000;
    request.batch_size = 1000;
    auto& topic = request.topics.emplace_back();
    topic.topic_id = topic_id_;
    topic.partitions.emplace_back().partition_index = 0;
    const auto answer = client_->ask<protocol::ShareFetchResponse>(request, 2);
    EXPECT_EQ(answer.message.error_code, 0);
    std::string out;
    for (const auto& topic_answer : answer.message.responses) {
      for (const auto& one : topic_answer.partitions.at(0).acquired_records) {
        if (!out.empty()) out += ' ';
        out += std::to_string(one.first_offset) + '-' + std::to_string(one.last_offset) + 'x' +
               std::to_string(one.delivery_count);
      }
    }
    return out;
  }
  void reject_one(std::int64_t offset) {
    protocol::ShareAcknowledgeRequest request;
    request.group_id = "g";
    request.member_id = "m";
    request.share_session_epoch = 1;
    auto& topic = request.topics.emplace_back();
    topic.topic_id = topic_id_;
    auto& partition = topic.partitions.emplace_back();
    partition.acknowledgement_batches.push_back({offset, offset, {reject}});
    const auto answer = client_->ask<protocol::ShareAcknowledgeResponse>(request, 2);
    ASSERT_EQ(answer.message.error_code, 0);
    ASSERT_EQ(answer.message.responses.at(0).partitions.at(0).error_code, 0);
  }

  // All of the dead-letter topic, once so many are there: "t:0@1 of g x1 Offset ... k=v".
  std::vector<std::string> letters(std::size_t at_least) {
    std::vector<std::string> found;
    const auto until = std::chrono::steady_clock::now() + patience;
    while (found.size() < at_least && std::chrono::steady_clock::now() < until) {
      std::this_thread::sleep_for(std::chrono::milliseconds(10));
      found.clear();
      EXPECT_TRUE(client_->send(long_poll(letter_topic_, 0, 1)));
      const auto answer = client_->receive_as<protocol::FetchResponse>(12, 1);
      const Bytes records =
          answer.message.responses.at(0).partitions.at(0).records.value_or(Bytes{});
      for (const auto& batch : protocol::Batches(records)) {
        protocol::RecordReader in(batch.records(), batch.record_count());
        for (protocol::Record record; in.next(record);) found.push_back(text_of(record));
      }
    }
    return found;
  }
  static std::string text_of(const protocol::Record& record) {
    const auto header = [&](std::size_t at) {
      return std::string(protocol::as_text(record.headers.at(at).value.value()));
    };
    const auto content = [](const std::optional<Bytes>& bytes) {
      return bytes ? std::string(protocol::as_text(*bytes)) : "null";
    };
    return header(0) + ':' + header(1) + '@' + header(2) + " of " + header(3) + " x" + header(4) +
           ' ' + header(5) + ' ' + content(record.key) + '=' + content(record.value);
  }

  static std::string rejected(std::int64_t offset) {
    return "t:0@" + std::to_string(offset) + " of g x1 Offset rejected by client. k=v";
  }

  ScratchFolder folder_;
  std::unique_ptr<Served> host_;
  std::unique_ptr<Client> client_;
  protocol::Uuid topic_id_;
  std::string letter_topic_;
};

TEST_F(DeadLetters, OfRecordsThatWereArchivingWhenTheHostWasKilledAreSentWhenItIsBack) {
  produce_some(5);
  protocol::WriteShareGroupStateRequest write;
  write.group_id = "g";
  auto& topic = write.topics.emplace_back();
  topic.topic_id = topic_id_;
  auto& partition = topic.partitions.emplace_back();
  partition.state_epoch = 1;
  partition.start_offset = 0;
  partition.delivery_complete_count = 0;
  partition.state_batches.push_back({0, 1, archiving, 1});
  partition.state_batches.push_back({3, 3, archiving, 5});
  const auto written = client_->ask<protocol::WriteShareGroupStateResponse>(write, 1);
  ASSERT_EQ(written.message.results.at(0).partitions.at(0).error_code, 0);
  restart_after_a_kill();
  EXPECT_THAT(letters(3),
              ElementsAre(rejected(0), rejected(1),
                          "t:0@3 of g x5 Offset delivery count exceeded the threshold. k=v"));
  // Counted when the shard has heard that they are written; an answer after that is behind their
  // archiving.
  const std::string written_letters =
      R"(kafka_server_sharegroupmetrics_deadletterqueuerecordcount_count{group="g"})";
  const auto until = std::chrono::steady_clock::now() + patience;
  while (!host_->get("/metrics").contains(written_letters + " 3")) {
    ASSERT_LT(std::chrono::steady_clock::now(), until);
  }
  EXPECT_EQ(deliver(), "2-2x1 4-4x1");
  EXPECT_EQ(host_->metric(written_letters), 3);
  restart_after_a_kill();
  EXPECT_EQ(deliver(), "2-2x1 4-4x1");
  EXPECT_EQ(letters(3).size(), 3U);
}

TEST_F(DeadLetters, GetATopicOfTheirOwnWhereThatIsAllowed) {
  name_letter_topic("dlq.new");
  produce_some(2);
  ASSERT_EQ(deliver(), "0-1x1");
  reject_one(1);
  EXPECT_THAT(letters(1), ElementsAre(rejected(1)));
}

// Whatever the kill interrupts: none is lost, and what was not rejected has none.
TEST_F(DeadLetters, OfWhatWasRejectedBeforeAKillAreThereAfterIt) {
  constexpr int kills = 5;
  produce_some(kills + 1);
  for (int i = 0; i < kills; ++i) {
    ASSERT_EQ(deliver(), std::to_string(i) + '-' + std::to_string(kills) + "x1");
    reject_one(i);
    restart_after_a_kill();
  }
  std::vector<std::string> all;
  std::vector<std::string> expected;
  for (int i = 0; i < kills; ++i) expected.push_back(rejected(i));
  const auto until = std::chrono::steady_clock::now() + patience;
  while (all != expected && std::chrono::steady_clock::now() < until) {
    // A kill before their records are archived repeats the letters, as in 0 1 2 3 4 3 4.
    all.clear();
    for (const std::string& letter : letters(kills)) {
      if (std::ranges::find(all, letter) == all.end()) all.push_back(letter);
    }
  }
  EXPECT_EQ(all, expected);
}

}  // namespace
}  // namespace muster::sockets
