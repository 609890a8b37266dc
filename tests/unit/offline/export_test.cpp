// `muster group export`. The assignor `digest` gives the live target again only if the export
// yields the same view as the host has built.
#include "command.hpp"
#include "served.hpp"
#include "support/eventually.hpp"
#include "support/paths.hpp"
#include "topics.hpp"

#include <muster/protocol/messages/consumer_group_heartbeat_request.hpp>
#include <muster/protocol/messages/consumer_group_heartbeat_response.hpp>
#include <muster/protocol/messages/consumer_protocol_assignment.hpp>
#include <muster/protocol/messages/consumer_protocol_subscription.hpp>
#include <muster/protocol/messages/join_group_request.hpp>
#include <muster/protocol/messages/join_group_response.hpp>
#include <muster/protocol/messages/offset_commit_request.hpp>
#include <muster/protocol/messages/offset_commit_response.hpp>
#include <muster/protocol/messages/share_group_heartbeat_request.hpp>
#include <muster/protocol/messages/share_group_heartbeat_response.hpp>
#include <muster/protocol/messages/streams_group_heartbeat_request.hpp>
#include <muster/protocol/messages/streams_group_heartbeat_response.hpp>
#include <muster/protocol/messages/sync_group_request.hpp>
#include <muster/protocol/messages/sync_group_response.hpp>

#include <gmock/gmock.h>

namespace muster::commands::export_test {

using nlohmann::json;
using ::testing::HasSubstr;
using Words = std::vector<std::string>;

class Export : public ::testing::Test {
 protected:
  Export() {
    for (const char* topic : {"t", "u", "v"}) sockets::create_topic(client_, topic, 24);
    sockets::find_loaded_coordinator(client_, "g");
  }

  [[nodiscard]] Ran group(Words words) const {
    words.insert(words.begin(), "group");
    words.insert(words.end(), {"--data-dir", host_.data_dir().string()});
    return muster(words);
  }
  [[nodiscard]] Ran exported() const { return group({"export", "g", "--sample-ms", "0"}); }
  void configure(const std::string& setting) const {
    const Ran ran = group({"config", "g", "--set", setting});
    ASSERT_EQ(ran.code, 0) << ran.err;
  }

  // What each member has, at `pointer` in its entry.
  static json by_id(const json& members, const char* pointer) {
    json all;
    for (const json& member : members) {
      all[member.at("id").get<std::string>()] = member.at(json::json_pointer(pointer));
    }
    return all;
  }
  [[nodiscard]] json live(const char* pointer) const {
    return by_id(group({"describe", "g", "--json"}).json().at("members"), pointer);
  }
  [[nodiscard]] json offline(Words flags = {"--plugin", testing::bad_plugin_path("digest")}) const {
    flags.insert(flags.begin(),
                 {"assign", "--json", "--input", folder_.write("g", exported().out)});
    const json result = muster(flags).json().at("assignors").at(0).at("groups").at(0);
    return by_id(result.at("members"), "/assigned");
  }

  // For what the host completes in the background.
  static void await(const std::function<bool()>& is_done) {
    ASSERT_TRUE(testing::eventually(is_done));
  }

  static protocol::ConsumerGroupHeartbeatRequest consumer(
      const char* id, const std::vector<std::string_view>& topics) {
    protocol::ConsumerGroupHeartbeatRequest join;
    join.group_id = "g";
    join.member_id = id;
    join.rebalance_timeout_ms = 60000;
    join.subscribed_topic_names.emplace(topics.begin(), topics.end());
    join.topic_partitions.emplace();
    return join;
  }
  void send(const protocol::ConsumerGroupHeartbeatRequest& join) {
    ASSERT_EQ(client_.ask<protocol::ConsumerGroupHeartbeatResponse>(join, 1).message.error_code, 0);
  }

  sockets::ScratchFolder folder_;
  sockets::Served host_{
      {"group.streams.initial.rebalance.delay.ms=0", "group.initial.rebalance.delay.ms=0",
       "group.consumer.assignment.interval.ms=0", "group.share.assignment.interval.ms=0",
       "group.streams.assignment.interval.ms=0", "group.share.assignors=digest",
       "group.streams.assignors=digest", "assignor.wait.ms=5000", "broker.rack=east"},
      sockets::with_assignor(folder_.path(), testing::bad_plugin_path("digest"),
                             R"(["digest", "uniform"])")};
  sockets::Client client_{host_.port()};
};

TEST_F(Export, AConsumerGroupGivesItsLiveTarget) {
  auto first = consumer("a", {"t", "u", "v"});
  first.rack_id = "west";
  auto second = consumer("b", {"t", "u", "absent"});
  second.instance_id = "static";
  for (const auto& join : {first, second, consumer("c", {"t", "v"})}) send(join);
  EXPECT_EQ(offline(), live("/target"));
  EXPECT_EQ(by_id(exported().json().at("members"), "/assigned"), live("/target"));
}

TEST_F(Export, ARegularExpressionBecomesItsMatches) {
  for (const char* id : {"a", "b"}) {
    auto join = consumer(id, {"t"});
    join.subscribed_topic_regex = "u|v";
    send(join);
  }
  await([&] { return group({"rebalance", "g"}).code == 0 && live("/target").at("a").size() == 3; });
  EXPECT_EQ(offline(), live("/target"));
  EXPECT_THAT(exported().err, HasSubstr("'u|v' is taken to match"));
}

TEST_F(Export, HasTheAssignorsOptionsAndTheLoads) {
  protocol::OffsetCommitRequest commit;
  commit.group_id = "g";
  commit.topics.emplace_back().name = "t";
  commit.topics[0].partitions.emplace_back().committed_offset = 1;
  client_.ask<protocol::OffsetCommitResponse>(commit, 8);
  for (const int correlation_id : {100, 101}) {
    client_.send(sockets::produce("t", 1, correlation_id));
    ASSERT_TRUE(client_.receive());
  }
  configure("consumer.assignor.name=weighted");
  configure("consumer.assignor.weighted.weights=big=3");
  auto big = consumer("a", {"t"});
  big.instance_id = "big";
  for (const auto& join : {big, consumer("b", {"t"})}) send(join);
  EXPECT_EQ(live("/target").at("a").at("t").size(), 18U);
  EXPECT_EQ(offline({"--assignor", "weighted"}), live("/target"));

  const json topic = group({"export", "g", "--sample-ms", "10"}).json().at("topics").at("t");
  EXPECT_EQ(topic.at("committed_offsets").at(0), 1);
  EXPECT_EQ(topic.at("committed_offsets").at(1), -1);
  EXPECT_EQ(topic.at("end_offsets").at(0), 2);
  EXPECT_EQ(topic.at("produce_rates").at(0), 0);
}

TEST_F(Export, AdviceNamesAGroupThatItCannotMeasure) {
  protocol::ShareGroupHeartbeatRequest beat;
  beat.group_id = "g";
  beat.member_id = "a";
  beat.subscribed_topic_names.emplace().assign({"t"});
  await([&] {
    return client_.ask<protocol::ShareGroupHeartbeatResponse>(beat, 1).message.error_code == 0;
  });
  const json all = group({"advise", "--json"}).json();
  EXPECT_EQ(all.at("skipped"), json::parse(R"([{"group": "g", "reason": "it is a share group"}])"));
  EXPECT_EQ(all.at("groups"), json::array());
  EXPECT_EQ(group({"advise", "g"}).code, 1);
}

TEST_F(Export, AShareGroupGivesItsLiveAssignment) {
  std::map<std::string, std::int32_t> epochs{{"a", 0}, {"b", 0}};
  await([&] {
    std::size_t assigned = 0;
    for (auto& [id, epoch] : epochs) {
      protocol::ShareGroupHeartbeatRequest beat;
      beat.group_id = "g";
      beat.member_id = id;
      beat.member_epoch = epoch;
      beat.rack_id = id;
      beat.subscribed_topic_names.emplace().assign({"t", "u"});
      epoch = client_.ask<protocol::ShareGroupHeartbeatResponse>(beat, 1).message.member_epoch;
    }
    for (const json& member : live("/assigned")) {
      for (const json& partitions : member) assigned += partitions.size();
    }
    return assigned == 48 && epochs["a"] == epochs["b"];
  });
  EXPECT_EQ(offline(), live("/assigned"));
}

TEST_F(Export, AStreamsGroupGivesItsLiveTarget) {
  configure("streams.num.standby.replicas=1");
  configure("streams.num.warmup.replicas=0");
  configure("streams.rack.aware.assignment.tags=zone");
  configure("streams.member.tags=*:tier=stable");
  for (const char* id : {"a", "b"}) {
    protocol::StreamsGroupHeartbeatRequest join;
    join.group_id = "g";
    join.member_id = id;
    join.rebalance_timeout_ms = 60000;
    join.process_id = id == std::string("a") ? "second" : "first";
    join.client_tags.emplace().push_back({"zone", id});
    join.task_offsets.emplace().push_back({"10", 3, 77});
    join.active_tasks.emplace();
    join.standby_tasks.emplace();
    join.warmup_tasks.emplace();
    auto& parts = join.topology.emplace().subtopologies;
    parts.resize(2);
    parts[0].subtopology_id = "2";
    parts[0].source_topics = {"t", "u"};
    parts[1].subtopology_id = "10";
    parts[1].source_topics = {"v"};
    parts[1].state_changelog_topics.emplace_back().name = "g-store-changelog";
    // The topology is ready at the first heartbeat after its changelog topic exists.
    await([&] {
      const auto heard = client_.ask<protocol::StreamsGroupHeartbeatResponse>(join, 1);
      return heard.message.error_code == 0 && group({"rebalance", "g"}).code == 0;
    });
  }
  EXPECT_EQ(offline(), live("/target_tasks/active")) << exported().out;
  EXPECT_EQ(exported().json().at("subtopologies").at("10").at("stateful"), true);
}

TEST_F(Export, AClassicGroupHasItsSubscriptionRackAndAssignment) {
  protocol::ConsumerProtocolSubscription subscription;
  subscription.topics = {"t"};
  subscription.rack_id = "west";
  const protocol::Buffer user_data{'h', 'i'};
  subscription.user_data = user_data;
  protocol::Buffer metadata{0, 3};
  protocol::encode(subscription, 3, metadata);
  protocol::JoinGroupRequest join;
  join.group_id = "g";
  join.session_timeout_ms = join.rebalance_timeout_ms = 60000;
  join.protocol_type = "consumer";
  join.protocols.push_back({"range", metadata});
  const auto joined = client_.ask<protocol::JoinGroupResponse>(join, 3);

  protocol::ConsumerProtocolAssignment assignment;
  assignment.assigned_partitions.push_back({"t", {5, 2}});
  protocol::Buffer given{0, 0};
  protocol::encode(assignment, 0, given);
  protocol::SyncGroupRequest sync;
  sync.group_id = "g";
  sync.generation_id = joined.message.generation_id;
  sync.member_id = joined.message.member_id;
  sync.assignments.push_back({sync.member_id, given});
  ASSERT_EQ(client_.ask<protocol::SyncGroupResponse>(sync, 2).message.error_code, 0);

  const json member = exported().json().at("members").at(0);
  EXPECT_EQ(member.at("rack"), "west");
  EXPECT_EQ(member.at("user_data"), "aGk=");
  EXPECT_EQ(member.at("assigned"), (json{{"t", {2, 5}}}));
  EXPECT_EQ(offline({"--assignor", "range"}).begin()->at("t").size(), 24U);
}

TEST_F(Export, AConsumerGroupHasItsMembersTagsAndUserData) {
  configure("consumer.member.tags=big:tier=canary,*:tier=stable");
  auto big = consumer("a", {"t"});
  big.instance_id = "big";
  send(big);

  protocol::ConsumerProtocolSubscription subscription;
  subscription.topics = {"t"};
  const protocol::Buffer user_data{'h', 'i'};
  subscription.user_data = user_data;
  protocol::Buffer metadata{0, 3};
  protocol::encode(subscription, 3, metadata);
  protocol::JoinGroupRequest join;
  join.group_id = "g";
  join.session_timeout_ms = join.rebalance_timeout_ms = 60000;
  join.protocol_type = "consumer";
  join.protocols.push_back({"roundrobin", metadata});
  const auto joined = client_.ask<protocol::JoinGroupResponse>(join, 3);
  ASSERT_EQ(joined.message.error_code, 0);
  const std::string classic(joined.message.member_id);

  const Ran ran = exported();
  const json members = ran.json().at("members");
  EXPECT_EQ(by_id(members, "/tags/tier"), json::object({{"a", "canary"}, {classic, "stable"}}));
  for (const json& member : members) {
    EXPECT_EQ(member.value("user_data", ""), member.at("id") == "a" ? "" : "aGk=");
  }
  EXPECT_THAT(ran.err, ::testing::Not(HasSubstr("lacks")));
  ASSERT_EQ(group({"rebalance", "g"}).code, 0);
  EXPECT_EQ(offline(), live("/target"));
}

TEST_F(Export, RefusesAnUnknownOrEmptyGroup) {
  EXPECT_EQ(exported().err, "there is no group 'g'\n");
  auto beat = consumer("a", {"t"});
  send(beat);
  beat.member_epoch = -1;
  send(beat);
  EXPECT_EQ(exported().err, "cannot export group 'g': it has no members\n");
}

}  // namespace muster::commands::export_test
