// `muster group` against a running host.
#include "command.hpp"
#include "heartbeats.hpp"
#include "streams_member.hpp"
#include "topics.hpp"

#include <muster/protocol/messages/alter_share_group_offsets_request.hpp>
#include <muster/protocol/messages/alter_share_group_offsets_response.hpp>
#include <muster/protocol/messages/offset_commit_request.hpp>
#include <muster/protocol/messages/offset_commit_response.hpp>
#include <muster/protocol/messages/share_group_heartbeat_request.hpp>
#include <muster/protocol/messages/share_group_heartbeat_response.hpp>

#include <gmock/gmock.h>

namespace muster::commands {
namespace {

using sockets::Beating;
using sockets::Client;
using sockets::Served;
using ::testing::HasSubstr;

// A host with a topic "t" of two partitions and one record in the first.
class Groups : public ::testing::Test {
 protected:
  Groups() : client_(host_.port()) {
    sockets::create_topic(client_, "t", 2);
    EXPECT_TRUE(client_.send(sockets::produce("t", 1, 1)));
    EXPECT_TRUE(client_.receive());
    sockets::find_loaded_coordinator(client_, "readers");
  }

  [[nodiscard]] Ran group(std::vector<std::string> arguments) const {
    arguments.insert(arguments.begin(), "group");
    arguments.insert(arguments.end(), {"--data-dir", host_.data_dir().string()});
    return muster(arguments);
  }
  // An offset of partition 0 of "t", by nobody that is a member.
  void commit(std::string_view id, std::int64_t offset) {
    protocol::OffsetCommitRequest request;
    request.group_id = id;
    auto& topic = request.topics.emplace_back();
    topic.name = "t";
    topic.partitions.emplace_back().committed_offset = offset;
    const auto answer = client_.ask<protocol::OffsetCommitResponse>(request, 9);
    ASSERT_EQ(answer.message.topics.size(), 1u);
    EXPECT_EQ(answer.message.topics[0].partitions[0].error_code, 0);
  }

  Served host_{{"group.streams.initial.rebalance.delay.ms=0"}};
  Client client_;
};

TEST_F(Groups, WithoutAnyThereAreNone) {
  EXPECT_EQ(group({"list"}).out, "no groups\n");
  EXPECT_EQ(group({"list", "--json"}).json(), nlohmann::json::array());
}

TEST_F(Groups, AreListedByTypeAndState) {
  Beating member(host_.port(), "readers", "uniform");
  member.join();
  commit("simple", 1);
  const auto all = group({"list", "--json"}).json();
  ASSERT_EQ(all.size(), 2u);
  EXPECT_EQ(all[0].at("id"), "readers");
  EXPECT_EQ(all[0].at("type"), "consumer");
  EXPECT_EQ(all[1].at("id"), "simple");
  EXPECT_EQ(all[1].at("type"), "classic");
  EXPECT_EQ(all[1].at("state"), "Empty");

  const auto consumers = group({"list", "--type", "consumer", "--json"}).json();
  ASSERT_EQ(consumers.size(), 1u);
  EXPECT_EQ(consumers[0].at("id"), "readers");
  const auto empty = group({"list", "--state", "Empty,Dead", "--json"}).json();
  ASSERT_EQ(empty.size(), 1u);
  EXPECT_EQ(empty[0].at("id"), "simple");
  EXPECT_THAT(group({"list"}).out, HasSubstr("GROUP    TYPE      STATE"));
}

TEST_F(Groups, ShowTheirMembersAndWhatTheyHave) {
  Beating member(host_.port(), "readers", "uniform");
  member.join();
  const auto told = group({"describe", "readers", "--json"}).json();
  EXPECT_EQ(told.at("type"), "consumer");
  EXPECT_EQ(told.at("assignor"), "uniform");
  ASSERT_EQ(told.at("members").size(), 1u);
  const auto& one = told.at("members")[0];
  EXPECT_EQ(one.at("id"), "member-of-readers");
  EXPECT_EQ(one.at("client_id"), "sockets");
  EXPECT_EQ(one.at("topics"), (nlohmann::json{"t"}));
  EXPECT_EQ(one.at("target"), (nlohmann::json{{"t", {0, 1}}}));

  const Ran text = group({"describe", "readers"});
  EXPECT_EQ(text.code, 0) << text.err;
  EXPECT_THAT(text.out, HasSubstr("assignor  uniform\n"));
  EXPECT_THAT(text.out, HasSubstr("member-of-readers  sockets  /127.0.0.1"));
}

TEST_F(Groups, HaveTheirOffsetsResetOnlyWithExecute) {
  commit("simple", 1);
  const auto committed = [&] {
    return group({"describe", "simple", "--json"}).json().at("offsets").at(0).at("committed");
  };
  const std::string table =
      "TOPIC  PARTITION  OLD OFFSET  NEW OFFSET  OLD LAG  NEW LAG\n"
      "t              0           1           0        0        1\n\n";
  EXPECT_EQ(group({"reset-offsets", "simple", "--to-earliest"}).out,
            table + "dry run: add --execute to reset 1 offset of group 'simple'\n");
  EXPECT_EQ(committed(), 1);
  EXPECT_EQ(group({"reset-offsets", "simple", "--shift-by", "-1", "--execute"}).out,
            table + "reset 1 offset of group 'simple'\n");
  EXPECT_EQ(committed(), 0);
}

TEST_F(Groups, AreResetToOffsetsWithinTheLog) {
  commit("simple", 1);
  EXPECT_THAT(group({"reset-offsets", "simple", "--shift-by", "-5"}).out,
              HasSubstr("0        0        1  -4 is clamped to the log's start\n"));
  EXPECT_THAT(group({"reset-offsets", "simple", "--shift-by", "9223372036854775807"}).out,
              HasSubstr("is clamped to the log's end\n"));
  EXPECT_THAT(group({"reset-offsets", "simple", "--to-datetime", "2999-01-01T01:00+01:00"}).out,
              ::testing::AllOf(HasSubstr("no record at or after that time"),
                               HasSubstr("'simple' to 2999-01-01T00:00:00.000Z\n")));
  EXPECT_EQ(
      group({"reset-offsets", "simple", "--to-offset", "7", "--topic", "t:1", "--json"}).json(),
      nlohmann::json::parse(R"({"id": "simple", "type": "classic", "dry_run": true,
        "live": false, "takes_over": false, "warning": "a client at /127.0.0.1 has lately )"
                            R"(committed offsets without being a member. Such commits cannot )"
                            R"(be fenced, so the next one may undo the reset",
        "new_group": false, "time": null, "offsets": [{"topic": "t", "partition": 1, "start": 0,
        "end": 0, "old_offset": null, "new_offset": 0, "old_lag": null, "new_lag": 0,
        "clamped": "end", "error": null}]})"));
}

TEST_F(Groups, AreCreatedByAResetOnlyOnRequest) {
  for (const std::string type : {"classic", "share"}) {
    std::vector<std::string> words{"reset-offsets", type, "--to-latest", "--topic", "t"};
    EXPECT_THAT(group(words).err, HasSubstr("there is no group '" + type + "'"));
    words.insert(words.end(), {"--create", type});
    EXPECT_THAT(group(words).out, HasSubstr("2 offsets of the new group"));
    EXPECT_EQ(group({"describe", type}).code, 1);
    words.emplace_back("--execute");
    EXPECT_EQ(group(words).code, 0);
    const auto told = group({"describe", type, "--json"}).json();
    EXPECT_EQ(told.at("type"), type);
    EXPECT_EQ(told.at("offsets").at(0).at("committed"), 1);
  }
}

TEST_F(Groups, RefuseAResetWithTheReason) {
  Beating member(host_.port(), "readers", "uniform");
  member.join();
  commit("simple", 1);
  const auto expect_refusal = [&](std::vector<std::string> words, int code, const char* reason) {
    words.insert(words.begin(), {"reset-offsets", "--execute"});
    const Ran ran = group(words);
    EXPECT_EQ(ran.code, code) << reason;
    EXPECT_THAT(ran.err, HasSubstr(reason));
    EXPECT_EQ(ran.out, "");
  };
  expect_refusal({"readers", "--to-latest"}, 1, "it has 1 member (sockets at /127.0.0.1)");
  expect_refusal({"simpel", "--to-latest"}, 1, "did you mean 'simple'?");
  expect_refusal({"simple", "--to-earliest", "--topic", "t", "--topic", "u"}, 1, "no topic 'u'");
  expect_refusal({"simple", "--to-earliest", "--topic", "t:0-2147483647"}, 1, "the last is 1");
  expect_refusal({"simple", "--shift-by", "-1", "--topic", "t"}, 1,
                 "no offset to shift for partition 1 of topic 't'");
  expect_refusal({"simple", "--to-earliest", "--topic", "t", "--create", "share"}, 1,
                 "it is a classic group");
  expect_refusal({"simple"}, 2, "give exactly one of");
  expect_refusal({"simple", "--to-earliest", "--shift-by", "1"}, 2, "give exactly one of");
  expect_refusal({"simple", "--to-earliest", "--dry-run"}, 2, "excludes");
  expect_refusal({"simple", "--to-offset", "-1"}, 2, "--to-offset '-1' is negative");
  expect_refusal({"simple", "--by-duration", "5"}, 2, "--by-duration '5' is not a duration");
  expect_refusal({"simple", "--to-datetime", "today"}, 2, "--to-datetime 'today' is not a time");
  expect_refusal({"simple", "--to-earliest", "--topic", "t:"}, 2, "--topic 't:' must list");
  EXPECT_EQ(group({"describe", "simple", "--json"}).json().at("offsets").at(0).at("committed"), 1);
}

TEST_F(Groups, OfStreamsShowTheTasksOfTheirMembers) {
  sockets::StreamsMember member(client_, "app");
  EXPECT_EQ(member.join().message.error_code, 0);
  const auto told = group({"describe", "app", "--json"}).json();
  EXPECT_EQ(told.at("type"), "streams");
  EXPECT_EQ(told.at("assignor"), "sticky");
  ASSERT_EQ(told.at("members").size(), 1u);
  const auto& one = told.at("members")[0];
  EXPECT_EQ(one.at("id"), "streams-member");
  EXPECT_EQ(one.at("topics"), (nlohmann::json{"t"}));
  EXPECT_EQ(one.at("target_tasks").at("active"), (nlohmann::json{{"0", {0, 1}}}));
  EXPECT_THAT(group({"describe", "app"}).out, HasSubstr("active 0 0-1"));
}

TEST_F(Groups, ThatShareShowTheirMembersAndStartOffsets) {
  protocol::AlterShareGroupOffsetsRequest alter;
  alter.group_id = "workers";
  alter.topics.push_back({"t", {{0, 0}, {1, 0}}});
  ASSERT_EQ(client_.ask<protocol::AlterShareGroupOffsetsResponse>(alter, 0).message.error_code, 0);
  protocol::ShareGroupHeartbeatRequest join;
  join.group_id = "workers";
  join.member_id = "worker";
  join.subscribed_topic_names.emplace().emplace_back("t");
  ASSERT_EQ(client_.ask<protocol::ShareGroupHeartbeatResponse>(join, 1).message.error_code, 0);

  const auto told = group({"describe", "workers", "--json"}).json();

  EXPECT_EQ(told.at("type"), "share");
  EXPECT_EQ(told.at("assignor"), "simple");
  EXPECT_EQ(told.at("members").at(0).at("id"), "worker");
  EXPECT_EQ(told.at("members").at(0).at("topics"), (nlohmann::json{"t"}));
  EXPECT_EQ(told.at("offsets").at(0).at("committed"), 0);
  EXPECT_EQ(told.at("offsets").at(0).at("lag"), 1);
}

TEST_F(Groups, ShowTheirOffsetsAndLag) {
  commit("simple", 0);
  const auto told = group({"describe", "simple", "--json"}).json();
  ASSERT_EQ(told.at("offsets").size(), 1u);
  EXPECT_EQ(told.at("offsets")[0].at("committed"), 0);
  EXPECT_EQ(told.at("offsets")[0].at("end"), 1);
  EXPECT_EQ(told.at("offsets")[0].at("lag"), 1);
  EXPECT_EQ(told.at("members"), nlohmann::json::array());

  EXPECT_THAT(group({"offsets", "simple"}).out,
              ::testing::MatchesRegex("TOPIC  PARTITION  COMMITTED  END  LAG  MEMBER  BEHIND\n"
                                      "t              0          0    1    1  - +[0-9]+ s\n"));
  auto later = group({"offsets", "simple", "--json"}).json().at("offsets");
  EXPECT_GE(later.at(0).at("lag_seconds"), told.at("offsets").at(0).at("lag_seconds"));
  later[0]["lag_seconds"] = told.at("offsets").at(0).at("lag_seconds");
  EXPECT_EQ(later, told.at("offsets"));
}

TEST_F(Groups, AreDeletedWithTheirOffsets) {
  commit("simple", 1);
  const Ran deleted = group({"delete", "simple"});
  EXPECT_EQ(deleted.code, 0) << deleted.err;
  EXPECT_EQ(deleted.out, "deleted group 'simple'\n");
  EXPECT_EQ(group({"list"}).out, "no groups\n");
}

TEST_F(Groups, WithMembersAreNotDeleted) {
  Beating member(host_.port(), "readers", "uniform");
  member.join();
  const Ran refused = group({"delete", "readers"});
  EXPECT_EQ(refused.code, 1);
  EXPECT_THAT(refused.err, HasSubstr("cannot delete group 'readers': NON_EMPTY_GROUP: "));
}

TEST_F(Groups, ThatAreClassicAreNotRebalanced) {
  commit("simple", 1);
  const Ran refused = group({"rebalance", "simple"});
  EXPECT_EQ(refused.code, 1);
  EXPECT_THAT(refused.err, HasSubstr("a classic group assigns on the client"));
}

TEST_F(Groups, ThatAreUnknownSayTheNearestName) {
  commit("simple", 1);
  for (const char* command : {"describe", "offsets", "delete", "rebalance"}) {
    const Ran unknown = group({command, "simpel"});
    EXPECT_EQ(unknown.code, 1);
    EXPECT_EQ(unknown.err, "there is no group 'simpel'; did you mean 'simple'?\n");
  }
}

}  // namespace
}  // namespace muster::commands
