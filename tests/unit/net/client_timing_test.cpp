// What a connection concludes from the times of its requests.
#include "net/client_timing.hpp"

#include <gtest/gtest.h>

namespace muster::host::client_timing_test {

namespace api = protocol::api;

class Timed {
 public:
  explicit Timed(std::string_view software) {
    protocol::ApiVersionsRequest message;
    message.client_software_name = software;
    message.client_software_version = "1";
    Buffer body;
    protocol::encode(message, 3, body);
    at(0, api::api_versions, body);
    timing_.on_versions_sent(0);
  }

  ReplyTiming at(std::int64_t now_ms, std::int16_t key, Bytes body = {}) {
    muster_request request{};
    request.api_key = key;
    request.version = 3;
    request.body = to_abi(body);
    return timing_.on_request(request, now_ms);
  }

 private:
  ClientTiming timing_;
};

TEST(ClientTiming, OnlyKnownClientsAreHeld) {
  for (const auto& [software, hold_ms] : {std::pair{"apache-kafka-java", 2900},
                                          {"librdkafka", 2900},
                                          {"confluent-kafka-python", 2900},
                                          {"sarama", 0},
                                          {"kgo", 0}}) {
    Timed client(software);
    EXPECT_EQ(client.at(0, api::heartbeat).hold_ms, 0) << "its interval is unknown";
    EXPECT_EQ(client.at(10'000, api::heartbeat).hold_ms, hold_ms) << software;
    EXPECT_EQ(client.at(10'001, api::offset_commit).hold_ms, 0);
  }
}

TEST(ClientTiming, AHoldIsShorterThanTheIntervalAlsoAfterARebalance) {
  Timed client("apache-kafka-java");
  client.at(0, api::sync_group);
  EXPECT_EQ(client.at(1000, api::heartbeat).hold_ms, 900);
  client.at(5000, api::sync_group);
  EXPECT_EQ(client.at(5001, api::heartbeat).hold_ms, 900);
  EXPECT_EQ(client.at(5051, api::heartbeat).hold_ms, 0);
}

TEST(ClientTiming, TheRoundTripIsThePauseAfterApiVersions) {
  Timed client("librdkafka");
  EXPECT_EQ(client.at(300, api::metadata).round_trip_ms, 300);
  EXPECT_EQ(client.at(9000, api::heartbeat).round_trip_ms, 300);
  EXPECT_EQ(Timed("apache-kafka-java").at(300, api::metadata).round_trip_ms, 0);
}

}  // namespace muster::host::client_timing_test
