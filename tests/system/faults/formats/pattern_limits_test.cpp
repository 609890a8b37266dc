// The limits on regular expression subscriptions, as a client sees them.
#include "heartbeats.hpp"
#include "topics.hpp"

namespace muster::sockets {
namespace {

TEST(PatternLimits, ARefusalNamesTheLimit) {
  const Served host;
  Client client(host.port());
  find_loaded_coordinator(client, "g");
  int members = 0;
  const auto join = [&](const std::string& pattern) {
    const std::string member = std::to_string(++members);
    protocol::ConsumerGroupHeartbeatRequest heartbeat;
    heartbeat.group_id = "g";
    heartbeat.member_id = member;
    heartbeat.rebalance_timeout_ms = 300'000;
    heartbeat.subscribed_topic_regex = pattern;
    heartbeat.topic_partitions.emplace();
    const Heard heard = client.ask<protocol::ConsumerGroupHeartbeatResponse>(heartbeat, 1);
    return std::to_string(heard.message.error_code) + " " +
           std::string(heard.message.error_message.value_or("ok"));
  };
  EXPECT_EQ(join(std::string(2000, '(')),
            "128 SubscribedTopicRegex of 2000 bytes is not a valid regular expression: it exceeds "
            "the limit of 1000 levels of nesting.");
  for (int i = 0; i < 1000; ++i) ASSERT_EQ(join(std::to_string(i)), "0 ok");
  EXPECT_EQ(join("new"),
            "128 The group has reached the limit of 1000 different regular expressions.");
  EXPECT_EQ(join("7"), "0 ok");
}

}  // namespace
}  // namespace muster::sockets
