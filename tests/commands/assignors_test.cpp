// `muster group config`, `muster group rebalance` and the assignor in `muster group describe`.
#include "command.hpp"
#include "heartbeats.hpp"
#include "streams_member.hpp"
#include "support/paths.hpp"
#include "topics.hpp"

#include <muster/protocol/messages/api_versions_request.hpp>
#include <muster/protocol/messages/api_versions_response.hpp>
#include <muster/protocol/messages/consumer_protocol_subscription.hpp>
#include <muster/protocol/messages/describe_assignor_request.hpp>
#include <muster/protocol/messages/join_group_request.hpp>
#include <muster/protocol/messages/join_group_response.hpp>
#include <muster/protocol/messages/share_group_heartbeat_request.hpp>
#include <muster/protocol/messages/share_group_heartbeat_response.hpp>

#include <gmock/gmock.h>

namespace muster::commands::assignors_test {

using nlohmann::json;
using ::testing::HasSubstr;

// A host with the assignor "assign_fails" and the topics "t" and "u" of one partition each.
// `uniform` gives two members a topic each, and `range` gives both topics to the first.
class Assignors : public ::testing::Test {
 protected:
  Assignors() {
    sockets::create_topic(client_, "t", 1);
    sockets::create_topic(client_, "u", 1);
    sockets::find_loaded_coordinator(client_, "g");
  }

  [[nodiscard]] Ran group(std::vector<std::string> arguments) const {
    arguments.insert(arguments.begin(), "group");
    arguments.insert(arguments.end(), {"--data-dir", host_.data_dir().string()});
    return muster(arguments);
  }
  [[nodiscard]] json described() const { return group({"describe", "g", "--json"}).json(); }
  [[nodiscard]] json configs() const {
    return group({"config", "g", "--json"}).json().at("configs");
  }

  void join_two_consumers() {
    for (const char* member : {"a", "b"}) {
      protocol::ConsumerGroupHeartbeatRequest join;
      join.group_id = "g";
      join.member_id = member;
      join.rebalance_timeout_ms = 60000;
      join.subscribed_topic_names.emplace().assign({"t", "u"});
      join.topic_partitions.emplace();
      ASSERT_EQ(client_.ask<protocol::ConsumerGroupHeartbeatResponse>(join, 1).message.error_code,
                0);
    }
  }

  sockets::ScratchFolder folder_;
  sockets::Served host_{
      {"group.streams.initial.rebalance.delay.ms=0", "group.consumer.assignment.interval.ms=0",
       "group.streams.assignors=sticky,rack-aware", "assignor.wait.ms=5000"},
      sockets::with_assignor(folder_.path(), testing::bad_plugin_path("assign_fails"),
                             R"(["uniform", "range"])")};
  sockets::Client client_{host_.port()};
};

TEST_F(Assignors, ConfigsAreSetAndDeletedBeforeTheGroupExists) {
  const Ran set = group({"config", "g", "--set", "consumer.assignor.name=range"});
  EXPECT_EQ(set.out,
            "CONFIG                  SOURCE  VALUE\n"
            "consumer.assignor.name  group   range\n");
  EXPECT_EQ(set.err, "note: there is no group 'g'\n");
  EXPECT_THAT(group({"config", "g", "--all-configs"}).out, HasSubstr("default  45000\n"));
  EXPECT_THAT(group({"config", "g", "--delete", "consumer.assignor.nam"}).err,
              HasSubstr("did you mean 'consumer.assignor.name'?"));
  EXPECT_EQ(configs().at(0).at("value"), "range");
  EXPECT_EQ(group({"config", "g", "--delete", "consumer.assignor.name"}).code, 0);
  EXPECT_EQ(configs(), json::array());
}

TEST_F(Assignors, OneInvalidConfigRefusesAllChanges) {
  const auto set_with = [&](const std::string& setting) {
    return group({"config", "g", "--set", "consumer.session.timeout.ms=50000", "--set", setting});
  };
  EXPECT_THAT(set_with("consumer.assignor.name=rnage").err, HasSubstr("INVALID_CONFIG"));
  EXPECT_EQ(set_with("no.such.config=1").code, 1);
  EXPECT_EQ(set_with("consumer.assignor.name").code, 2);
  EXPECT_EQ(set_with("streams.rack.aware.assignment.tags=" + std::string(32768, 'x')).code, 2);
  EXPECT_EQ(configs(), json::array());
}

TEST_F(Assignors, DryRunChangesNothingAndPredictsTheSwap) {
  join_two_consumers();
  const json before = described();
  const Ran text = group({"rebalance", "g", "--assignor", "range", "--dry-run"});
  EXPECT_THAT(text.out, HasSubstr("moves     1\nbalance   0 to 2 per member (before: 1)\n"));
  EXPECT_THAT(text.out, HasSubstr("PARTITIONS\nsockets@127.0.0.1#b  sockets@127.0.0.1#a  "));
  const json plan = group({"rebalance", "g", "--assignor", "range", "--dry-run", "--json"}).json();
  EXPECT_EQ(described(), before);
  EXPECT_EQ(configs(), json::array());

  const json done = group({"rebalance", "g", "--assignor", "range", "--json"}).json();
  EXPECT_EQ(done.at("config_set"), "consumer.assignor.name=range");
  EXPECT_EQ(done.at("predicted"), false);
  for (const char* field : {"move_count", "moves", "members"}) {
    EXPECT_EQ(done.at(field), plan.at(field));
  }
  const json after = described();
  EXPECT_EQ(after.at("assignor"), "range");
  EXPECT_EQ(after.at("assignment_epoch"), done.at("epoch"));
  EXPECT_TRUE(after.at("assignor_version").is_string());
  EXPECT_EQ(group({"rebalance", "g", "--json"}).json().at("move_count"), 0);
}

TEST_F(Assignors, APluginsIdOrPathStandsForItsAssignor) {
  join_two_consumers();
  const auto rebalance = [&](const std::string& word, const char* flag) {
    return group({"rebalance", "g", "--assignor", word, flag});
  };
  EXPECT_THAT(rebalance(testing::plugin_path("range"), "--dry-run").out,
              HasSubstr("moves     1\n"));
  EXPECT_EQ(rebalance("org.muster.assignor.range", "--json").json().at("config_set"),
            "consumer.assignor.name=range");
}

TEST_F(Assignors, TopicsOfOnePartitionFormNoPairsForAClassicMemberThatPrefersRange) {
  join_two_consumers();
  EXPECT_EQ(described().at("assignor_warning"), nullptr);
  protocol::Buffer subscription{0, 0};
  protocol::encode(protocol::ConsumerProtocolSubscription{{"t", "u"}}, 0, subscription);
  protocol::JoinGroupRequest join{"g", 60000, 60000};
  join.protocol_type = "consumer";
  join.protocols.push_back({"range", subscription});
  ASSERT_EQ(client_.ask<protocol::JoinGroupResponse>(join, 3).message.error_code, 0);

  EXPECT_EQ(described().at("assignor_warning"), nullptr);
  for (const char* assignor : {"range", "uniform"}) {
    EXPECT_EQ(group({"rebalance", "g", "--assignor", assignor, "--json"}).json().at("warning"),
              nullptr);
  }
}

TEST_F(Assignors, ADryRunRefusesAStreamsAssignorThatCannotBeApplied) {
  const sockets::Served host(
      {"group.streams.initial.rebalance.delay.ms=0", "group.streams.assignors=sticky"});
  sockets::Client client(host.port());
  sockets::create_topic(client, "t", 1);
  sockets::find_loaded_coordinator(client, "g");
  sockets::StreamsMember(client, "g").join();
  const Ran ran = muster({"group", "rebalance", "g", "--assignor", "rack-aware", "--dry-run",
                          "--data-dir", host.data_dir().string()});
  EXPECT_EQ(ran.code, 1);
  EXPECT_THAT(
      ran.err,
      HasSubstr("'rack-aware' cannot be applied, because it is not in group.streams.assignors"));
}

TEST_F(Assignors, AnUnknownOrFailingAssignorIsNotStored) {
  join_two_consumers();
  for (const auto& [assignor, cause] :
       {std::pair{"rnage", "rnage"}, std::pair{"assign_fails", "no assignment today"}}) {
    const Ran refused = group({"rebalance", "g", "--assignor", assignor});
    EXPECT_EQ(refused.code, 1);
    EXPECT_THAT(refused.err, HasSubstr(cause));
  }
  EXPECT_EQ(configs(), json::array());
  EXPECT_EQ(described().at("assignor_fault"), nullptr);
}

TEST_F(Assignors, DescribeShowsTheFallbackAndItsCause) {
  ASSERT_EQ(group({"config", "g", "--set", "consumer.assignor.name=assign_fails"}).code, 0);
  join_two_consumers();
  const Ran text = group({"describe", "g"});
  EXPECT_THAT(text.out, HasSubstr("assignor  uniform\n"));
  EXPECT_THAT(text.out,
              ::testing::ContainsRegex("fallback  for assign_fails: .*no assignment today"));
  EXPECT_EQ(described().at("assignor_wanted"), "assign_fails");
}

TEST_F(Assignors, StreamsGroupsAreSwapped) {
  ASSERT_EQ(sockets::StreamsMember(client_, "g").join().message.error_code, 0);
  const Ran done = group({"rebalance", "g", "--assignor", "rack-aware"});
  EXPECT_THAT(done.out, HasSubstr("set the group config streams.assignor.name=rack-aware\n"))
      << done.err;
  EXPECT_THAT(done.out, HasSubstr("moves     0\nbalance   1 per member (before: 1)\n"));
  EXPECT_EQ(described().at("assignor"), "rack-aware");
}

TEST_F(Assignors, ShareGroupsAreRebalanced) {
  protocol::ShareGroupHeartbeatRequest join;
  join.group_id = "g";
  join.member_id = "worker";
  join.subscribed_topic_names.emplace().emplace_back("t");
  ASSERT_EQ(client_.ask<protocol::ShareGroupHeartbeatResponse>(join, 1).message.error_code, 0);
  const json done = group({"rebalance", "g", "--assignor", "simple", "--json"}).json();
  EXPECT_EQ(done.at("config_set"), "share.assignor.name=simple");
  EXPECT_EQ(done.at("members").at(0).at("id"), "worker");
  EXPECT_TRUE(described().at("assignor_version").is_string());
}

TEST_F(Assignors, MustersRequestsAreUnlistedAndLimitedInSize) {
  const auto versions =
      client_.ask<protocol::ApiVersionsResponse>(protocol::ApiVersionsRequest{}, 0);
  ASSERT_FALSE(versions.message.api_keys.empty());
  for (const auto& api : versions.message.api_keys) EXPECT_LT(api.api_key, 32700);

  protocol::DescribeAssignorRequest request;
  request.group_id = "g";
  protocol::Buffer body;
  protocol::encode(request, 0, body);
  const auto is_answered = [&] {
    return client_.send(sockets::request_of(
               {protocol::DescribeAssignorRequest::api_key, 0, 1, true}, body)) &&
           client_.receive().has_value();
  };
  EXPECT_TRUE(is_answered());
  body.resize(131073);
  EXPECT_FALSE(is_answered());
  EXPECT_THAT(host_.log(), HasSubstr("the request exceeds 131072 bytes"));
}

}  // namespace muster::commands::assignors_test
