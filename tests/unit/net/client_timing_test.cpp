// What a connection concludes from the times of its requests.
#include "net/client_timing.hpp"

#include <muster/protocol/apis.hpp>
#include <muster/protocol/codec.hpp>
#include <muster/protocol/messages/api_versions_request.hpp>
#include <muster/protocol/messages/consumer_group_heartbeat_request.hpp>
#include <muster/protocol/messages/consumer_group_heartbeat_response.hpp>
#include <muster/protocol/messages/fetch_request.hpp>
#include <muster/protocol/messages/heartbeat_request.hpp>
#include <muster/protocol/messages/heartbeat_response.hpp>
#include <muster/protocol/messages/list_offsets_request.hpp>
#include <muster/protocol/messages/offset_fetch_response.hpp>
#include <muster/protocol/messages/sync_group_response.hpp>

#include <gtest/gtest.h>

namespace muster::host::client_timing_test {

namespace api = protocol::api;

ClientWaits::Table waits;

class Timed {
 public:
  explicit Timed(std::string_view software, std::string_view version = "v1.22.3") {
    protocol::ApiVersionsRequest message;
    message.client_software_name = software;
    message.client_software_version = version;
    send(0, message);
    timing_.on_response(api::api_versions, 3, {}, 0);
  }

  ReplyTiming at(std::int64_t now_ms, std::int16_t key, Bytes body = {}, std::int16_t version = 3) {
    muster_request request{};
    request.api_key = key;
    request.version = version;
    request.client_id = to_abi(client_id);
    request.body = to_abi(body);
    profile_.on_request(request);
    return timing_.on_request(request, now_ms);
  }
  template <class Message>
  ReplyTiming send(std::int64_t now_ms, const Message& message, std::int16_t version = 3) {
    Buffer body;
    protocol::encode(message, version, body);
    return at(now_ms, Message::api_key, body, version);
  }
  template <class Message>
  void respond(std::int64_t now_ms, const Message& message, std::int16_t version = 3) {
    Buffer body;
    protocol::encode(message, version, body);
    ASSERT_TRUE(profile_.resets_twice);
    timing_.on_response(Message::api_key, version, body, now_ms);
  }

  // Sends a KIP-848 heartbeat. A member that owns nothing joins.
  bool is_settling(std::int64_t now_ms, std::size_t owned) {
    protocol::ConsumerGroupHeartbeatRequest message;
    message.member_epoch = owned == 0 ? 0 : 1;
    message.topic_partitions.emplace().emplace_back().partitions.resize(owned);
    return send(now_ms, message, 1).is_settling;
  }
  void reassign(std::size_t from, std::size_t to) {
    EXPECT_FALSE(is_settling(0, from));
    protocol::ConsumerGroupHeartbeatResponse message;
    message.assignment.emplace().topic_partitions.emplace_back().partitions.resize(to);
    respond(0, message, 1);
  }
  void fetch_offset(std::int64_t now_ms, std::int64_t offset) {
    at(now_ms, api::offset_fetch);
    protocol::OffsetFetchResponse message;
    message.groups.emplace_back().topics.emplace_back().partitions.emplace_back().committed_offset =
        offset;
    respond(now_ms, message, 9);
  }
  void state_timeout(std::int32_t timeout_ms) {
    protocol::ListOffsetsRequest message;
    message.timeout_ms = timeout_ms;
    send(0, message, 10);
  }
  void sync() {
    at(0, api::sync_group);
    const Buffer one_topic{0, 0, 0, 0, 0, 1};
    protocol::SyncGroupResponse response;
    response.assignment = one_topic;
    respond(0, response);
  }

  std::string_view client_id = "reader";

 private:
  ClientProfile profile_ = unnamed_client;
  ClientTiming timing_{profile_, waits};
};

TEST(ClientTiming, OnlyKnownClientsAreHeld) {
  for (const auto& [software, hold_ms] : {std::pair{"apache-kafka-java", 2900},
                                          {"librdkafka", 2900},
                                          {"confluent-kafka-python", 2900},
                                          {"sarama", 0},
                                          {"unheard-of", 0},
                                          {"kgo", 0}}) {
    Timed client(software);
    EXPECT_EQ(client.at(0, api::heartbeat).hold_ms, 0) << "its interval is unknown";
    EXPECT_EQ(client.at(10'000, api::heartbeat).hold_ms, hold_ms) << software;
    EXPECT_EQ(client.at(10'001, api::offset_commit).hold_ms, 0);
  }
}

TEST(ClientTiming, AWrapperThatMentionsLibrdkafkaInItsVersionIsKnown) {
  Timed client("karafka", "v2.5.0-rdkafka-ruby-v0.21.0-librdkafka-v2.11.0");
  client.at(0, api::heartbeat);
  EXPECT_EQ(client.at(3000, api::heartbeat).hold_ms, 2900);
  EXPECT_TRUE(client.at(3001, api::offset_commit).commits_in_order);
}

TEST(ClientTiming, OnlyTheFirstNameCounts) {
  Timed client("librdkafka");
  client.send(0, protocol::ApiVersionsRequest{"apache-kafka-java", "4.4.0"});
  EXPECT_FALSE(client.at(0, api::consumer_group_heartbeat).is_patient);
}

TEST(ClientTiming, AHoldLastsAtMostHalfTheTimeoutThatAnotherConnectionHasStated) {
  for (const auto& [timeout_ms, hold_ms] :
       {std::pair{500, 250}, {2000, 1000}, {30'000, 2900}, {0, 2900}}) {
    Timed to_coordinator("apache-kafka-java");
    to_coordinator.at(0, api::sync_group);
    Timed("apache-kafka-java").state_timeout(timeout_ms);
    const ReplyTiming timing = to_coordinator.at(3000, api::heartbeat);
    EXPECT_EQ(timing.hold_ms, hold_ms);
    EXPECT_EQ(timing.is_patient, timeout_ms != 0);
  }
}

TEST(ClientTiming, AStatedTimeoutProvesNothingForASecondMemberOfTheSameName) {
  Timed first("apache-kafka-java");
  first.at(0, api::sync_group);
  first.state_timeout(30'000);
  Timed second("apache-kafka-java");
  second.at(0, api::sync_group);
  EXPECT_EQ(second.at(3000, api::heartbeat), ReplyTiming{2900});
}

TEST(ClientTiming, AHoldIsShorterThanTheIntervalAlsoAfterARebalance) {
  Timed client("apache-kafka-java");
  client.at(0, api::sync_group);
  EXPECT_EQ(client.at(1000, api::heartbeat).hold_ms, 900);
  client.at(5000, api::sync_group);
  EXPECT_EQ(client.at(5001, api::heartbeat).hold_ms, 900);
  EXPECT_EQ(client.at(5051, api::heartbeat).hold_ms, 0);
}

TEST(ClientTiming, ASkippedHeartbeatPausesTheHoldsAndDoesNotLengthenThem) {
  for (const std::int64_t interval_ms : {1000, 3000}) {
    Timed client("librdkafka");
    const auto heartbeat = [&](std::int64_t now_ms) {
      const std::int64_t hold_ms = client.at(now_ms, api::heartbeat).hold_ms;
      client.respond(now_ms + hold_ms, protocol::HeartbeatResponse{});
      return hold_ms;
    };
    heartbeat(0);
    EXPECT_EQ(heartbeat(interval_ms), interval_ms - 100);
    EXPECT_EQ(heartbeat(2 * interval_ms), interval_ms - 100);
    const std::int64_t end_ms = 4 * interval_ms + 60'000;
    for (std::int64_t now_ms = 4 * interval_ms; now_ms < end_ms; now_ms += interval_ms)
      ASSERT_EQ(heartbeat(now_ms), 0) << now_ms;
    EXPECT_EQ(heartbeat(end_ms), interval_ms - 100);
  }
}

TEST(ClientTiming, OnlyKnownClientsBearAShortInterval) {
  for (const auto& [software, is_patient] : {std::pair{"apache-kafka-java", true},
                                             {"kgo", true},
                                             {"librdkafka", false},
                                             {"confluent-kafka-python", false},
                                             {"karafka", false},
                                             {"", false}}) {
    EXPECT_EQ(Timed(software).at(0, api::consumer_group_heartbeat).is_patient, is_patient)
        << software;
  }
}

TEST(ClientTiming, FranzGoBearsAShortIntervalFromTheReleaseThatWaitsForItsCallback) {
  const auto is_patient = [](std::string_view version) {
    return Timed("kgo", version).at(0, api::consumer_group_heartbeat).is_patient;
  };
  for (const char* version : {"v1.20.7", "v1.20.10", "v1.21.0", "v1.100.0", "v2.0.0",
                              "v1.20.8-0.20260301120000-0123456789ab"}) {
    EXPECT_TRUE(is_patient(version)) << version;
  }
  for (const char* version :
       {"v1.20.6", "v1.19.9", "v1.3.30", "v1.20.7-0.20260101120000-0123456789ab", "unknown", "",
        "v0.0.0-00010101000000-000000000000", "v", "v1.21", "v1.21.", "v1..7", "v-1.21.0",
        "v1.99999999999999999999.0"}) {
    EXPECT_FALSE(is_patient(version)) << version;
  }
}

TEST(ClientTiming, OnlyKnownClientsCommitInOrder) {
  for (const char* software : {"apache-kafka-java", "kgo", "librdkafka", "confluent-kafka-go"}) {
    EXPECT_TRUE(Timed(software).at(0, api::offset_commit).commits_in_order) << software;
  }
  for (const char* software : {"platformatic-kafka", "sarama", ""}) {
    EXPECT_FALSE(Timed(software).at(0, api::offset_commit).commits_in_order) << software;
  }
  EXPECT_FALSE(Timed("kgo", "v1.20.6").at(0, api::offset_commit).commits_in_order);
}

TEST(ClientTiming, TheRoundTripIsThePauseAfterApiVersions) {
  for (const auto& [software, hold_ms] :
       {std::pair{"librdkafka", 2600}, {"apache-kafka-java", 2900}}) {
    Timed client(software);
    client.at(300, api::heartbeat);
    EXPECT_EQ(client.at(3300, api::heartbeat).hold_ms, hold_ms) << software;
  }
}

TEST(ClientTiming, AJavaMemberThatClosesWithoutLeavingIsNotHeld) {
  Timed client("apache-kafka-java");
  client.at(0, api::heartbeat);
  protocol::HeartbeatRequest message;
  EXPECT_EQ(client.send(3000, message).hold_ms, 2900);
  message.group_instance_id = "pod-1";
  EXPECT_EQ(client.send(6000, message).hold_ms, 0);
  client.client_id = "counts-StreamThread-1-consumer";
  EXPECT_EQ(client.send(9000, protocol::HeartbeatRequest{}).hold_ms, 0);
}

TEST(ClientTiming, AClientWhoseRequestHasWaitedForAHoldIsNotHeldAgain) {
  struct Case {
    std::int64_t commit_ms;
    std::int16_t error;
    int next_hold_ms;
  };
  for (const Case& one : {Case{5902, 0, 0}, Case{5990, 0, 2900}, Case{5902, 27, 2900}}) {
    Timed client("librdkafka");
    client.at(0, api::heartbeat);
    EXPECT_EQ(client.at(3000, api::heartbeat).hold_ms, 2900);
    protocol::HeartbeatResponse response;
    response.error_code = one.error;
    client.respond(5900, response);
    client.at(one.commit_ms, api::offset_commit);
    EXPECT_EQ(client.at(6000, api::heartbeat).hold_ms, one.next_hold_ms);
  }
}

TEST(ClientTiming, AShortFirstHoldShowsWhetherAClientPipelines) {
  for (const bool pipelines : {false, true}) {
    Timed client("librdkafka");
    client.sync();
    EXPECT_EQ(client.at(1, api::heartbeat),
              (ReplyTiming{.hold_ms = 400, .is_settling = true, .is_patient = true}));
    if (pipelines) client.fetch_offset(190, 7);
    client.respond(501, protocol::HeartbeatResponse{});
    client.fetch_offset(502, 7);
    EXPECT_EQ(client.at(3001, api::heartbeat).hold_ms, pipelines ? 2900 : 0);
  }
}

TEST(ClientTiming, AMemberSettlesFromItsGainUntilItsLookupHasEnded) {
  Timed client("librdkafka");
  client.reassign(2, 3);
  EXPECT_TRUE(client.is_settling(2000, 2)) << "its application has not polled yet";
  client.fetch_offset(2100, -1);
  EXPECT_TRUE(client.is_settling(3099, 3));
  EXPECT_FALSE(client.is_settling(3100, 3));
}

TEST(ClientTiming, AnyNameThatIsNotKnownToBeSafeSettles) {
  for (const char* software : {"karafka", "ClickHouse", "billing", ""}) {
    Timed member(software);
    member.reassign(2, 3);
    EXPECT_TRUE(member.is_settling(10, 3)) << software;
    Timed classic(software);
    classic.sync();
    classic.fetch_offset(0, -1);
    EXPECT_EQ(classic.at(100, api::heartbeat), (ReplyTiming{0, true})) << software;
    EXPECT_EQ(classic.at(300, api::sync_group), (ReplyTiming{700, true})) << software;
  }
}

TEST(ClientTiming, CommittedOffsetsAndRevocationsDelayNothing) {
  Timed gaining("librdkafka");
  gaining.reassign(2, 3);
  gaining.fetch_offset(5, 0);
  EXPECT_FALSE(gaining.is_settling(5, 3));
  Timed losing("librdkafka");
  losing.reassign(3, 2);
  losing.fetch_offset(5, -1);
  EXPECT_FALSE(losing.is_settling(5, 2));
}

TEST(ClientTiming, AnApplicationThatChoosesItsOffsetsIsPresumedToLookThemUp) {
  Timed client("librdkafka");
  client.reassign(2, 3);
  EXPECT_TRUE(client.is_settling(10, 3));
  EXPECT_FALSE(client.is_settling(1010, 3));
}

TEST(ClientTiming, TheLookupOfAFirstAndOnlyPartitionWaitsBehindNoFetch) {
  Timed client("librdkafka");
  client.reassign(0, 1);
  client.fetch_offset(0, -1);
  EXPECT_TRUE(client.is_settling(199, 1));
  EXPECT_FALSE(client.is_settling(200, 1));
}

TEST(ClientTiming, ALongerFetchWaitMakesALookupLonger) {
  for (const std::int16_t version : std::array<std::int16_t, 2>{11, 16}) {
    Timed client("librdkafka");
    protocol::FetchRequest fetch;
    fetch.max_wait_ms = 2000;
    client.send(0, fetch, version);
    client.reassign(2, 3);
    client.fetch_offset(0, -1);
    EXPECT_TRUE(client.is_settling(2499, 3));
    EXPECT_FALSE(client.is_settling(2500, 3));
  }
}

TEST(ClientTiming, NoMemberSettlesForLongerThanKafkasInterval) {
  Timed client("librdkafka");
  client.reassign(2, 3);
  client.fetch_offset(4900, -1);
  EXPECT_FALSE(client.is_settling(5000, 2));
}

TEST(ClientTiming, AClassicMembersRequestsAreHeldUntilItsLookupHasEnded) {
  Timed client("librdkafka");
  client.sync();
  client.fetch_offset(0, -1);
  EXPECT_EQ(client.at(100, api::heartbeat), (ReplyTiming{900, true}));
  EXPECT_EQ(client.at(300, api::sync_group), (ReplyTiming{700, true}));
  EXPECT_EQ(client.at(1000, api::sync_group), ReplyTiming{});
}

TEST(ClientTiming, AClassicMemberSettlesBeforeItsOffsetFetchUnlessItHasCommitted) {
  for (const bool has_committed : {false, true}) {
    Timed client("librdkafka");
    if (has_committed) client.at(0, api::offset_commit);
    client.sync();
    EXPECT_EQ(client.at(1, api::heartbeat).is_settling, !has_committed);
  }
}

TEST(ClientTiming, AClientThatDoesNotPipelineSettlesWithoutAHold) {
  Timed client("librdkafka");
  client.sync();
  client.at(1, api::heartbeat);
  client.respond(501, protocol::HeartbeatResponse{});
  client.fetch_offset(502, -1);
  EXPECT_EQ(client.at(600, api::heartbeat), (ReplyTiming{0, true}));
}

}  // namespace muster::host::client_timing_test
