// A group as both sides see it: the placeholder's partitions, the guard against running on both
// sides at once, and the descriptions of groups that have not moved.
#include <muster/protocol/messages/consumer_group_describe_response.hpp>
#include <muster/protocol/messages/consumer_protocol_assignment.hpp>
#include <muster/protocol/messages/delete_groups_response.hpp>
#include <muster/protocol/messages/describe_share_group_offsets_response.hpp>
#include <muster/protocol/messages/share_group_describe_response.hpp>
#include <muster/protocol/messages/streams_group_describe_response.hpp>
#include <muster/sdk/host.hpp>

#include "upstream_fixture.hpp"

namespace muster::upstream_offsets::both_sides_test {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::Optional;
using ::testing::Pair;

constexpr Error held = Error::coordinator_load_in_progress;

class BothSides : public ::testing::Test, public UpstreamFixture {
 protected:
  ModelCoordinator::Group& group() { return upstream.groups["g"]; }
  // The placeholder's partitions, as "orders012 payments01".
  std::string assigned() {
    const auto assignment =
        protocol::decode_value<protocol::ConsumerProtocolAssignment>(group().assignment).value();
    std::string text;
    for (const auto& one : assignment.assigned_partitions) {
      text.append(text.empty() ? "" : " ").append(one.topic);
      for (const std::int32_t index : one.partitions) text += std::to_string(index);
    }
    return text;
  }
  void make_share_group() {
    owner.type = "share";
    owner.fetch_error = code(Error::group_id_not_found);
    owner.expires_unsubscribed_only = false;
    owner.subscribed = {"orders"};
  }
  Error deletion_error(std::uint64_t id) {
    const Decoded<protocol::DeleteGroupsResponse> response{responses.at(id), 2};
    return static_cast<Error>(response->results.at(0).error_code);
  }
  std::uint64_t delete_group() { return send(spec_of(protocol::DeleteGroupsRequest{{"g"}}, 2)); }
};

class PlaceholderTopics : public BothSides {
 protected:
  void SetUp() override {
    owner.subscribed = {"orders"};
    make_ready();
  }
};

TEST_F(PlaceholderTopics, FollowTheSubscriptionAndThePartitionCount) {
  EXPECT_EQ(assigned(), "orders012");
  owner.subscribed.insert("payments");
  run_for(1);
  EXPECT_EQ(assigned(), "orders012 payments01");
  metadata.put("orders", {.partitions = 4});
  owner.subscribed.erase("payments");
  run_for(1);
  EXPECT_EQ(assigned(), "orders0123");
  EXPECT_THAT(group().subscription, Optional(ElementsAre("orders")));
  EXPECT_EQ(group().generation, 3);
}

TEST_F(PlaceholderTopics, CauseNoRebalanceWhileTheyStayTheSame) {
  owner.state = "Reconciling";
  metadata.put("other");
  run_for(130);
  EXPECT_EQ(metric("placeholder_joins_total"), 1);
  restart();
  make_ready();
  EXPECT_EQ(group().member, "muster-2");
  EXPECT_EQ(group().generation, 1);
}

TEST_F(PlaceholderTopics, ChangeAfterEarlierCommitsAndBeforeANewTopicIsFetched) {
  const auto earlier = commit(orders0, 2);
  owner.subscribed.insert("payments");
  fetch(payments0);
  const auto later = commit(orders1, 3);
  for (const char* next : {"commit", "join", "sync"}) {
    ASSERT_EQ(awaited(), Apis{next});
    reply(first_awaited());
  }
  EXPECT_THAT(group().subscription, Optional(ElementsAre("orders", "payments")));
  EXPECT_EQ(awaited(), (Apis{"fetch", "commit"}));
  settle();
  EXPECT_EQ(commit_errors(earlier), Errors{Error::none});
  EXPECT_EQ(commit_errors(later), Errors{Error::none});
}

TEST_F(PlaceholderTopics, StillFenceACommitThatTimesOutBeforeTheChange) {
  commit(orders0, 2);
  const auto late = first_awaited();
  owner.subscribed.insert("payments");
  fetch(payments0);
  time_out(late);
  settle();
  reply(late);
  EXPECT_EQ(group().offsets[orders0], 1);
  EXPECT_EQ(group().member, "muster-2");
  EXPECT_EQ(assigned(), "orders012 payments01");
}

TEST_F(PlaceholderTopics, HeartbeatThatAChangeOvertakesCausesNoFence) {
  pass(60'000);
  owner.subscribed.insert("payments");
  pass(1000);
  ASSERT_EQ(awaited(), (Apis{"heartbeat", "join"}));
  for (int i = 0; i < 2; ++i) reply(std::prev(flights.end()));
  settle();
  EXPECT_EQ(group().member, "muster-1");
}

TEST_F(PlaceholderTopics, ReachAPlaceholderThatAnEarlierReleaseLeftWithoutAny) {
  group().subscription.reset();
  group().assignment = protocol::encode_value(protocol::ConsumerProtocolAssignment{}, 0);
  restart();
  run_for(1);
  EXPECT_EQ(assigned(), "orders012");
  EXPECT_THAT(group().subscription, Optional(ElementsAre("orders")));
}

TEST_F(PlaceholderTopics, IncludeOneThatIsSubscribedDuringAJoinBeforeItIsFetched) {
  restart();
  pass(1000);
  owner.subscribed.insert("payments");
  fetch(payments0);
  for (const char* call : {"join", "sync", "join", "sync"}) {
    ASSERT_EQ(awaited(), Apis{call});
    reply(first_awaited());
  }
  EXPECT_THAT(group().subscription, Optional(ElementsAre("orders", "payments")));
  EXPECT_EQ(awaited(), Apis{"fetch"});
}

TEST_F(PlaceholderTopics, KeepASubscribedTopicThatTheMetadataLoses) {
  owner.subscribed.insert("payments");
  run_for(1);
  metadata.remove("payments");
  restart();
  run_for(2);
  EXPECT_EQ(assigned(), "orders012 payments");
  EXPECT_THAT(group().subscription, Optional(ElementsAre("orders", "payments")));
}

TEST_F(PlaceholderTopics, DoNotShrinkDuringAClassicRebalance) {
  owner.type = "classic";
  owner.state = "PreparingRebalance";
  owner.expires_unsubscribed_only = false;
  owner.subscribed = {"payments"};
  run_for(1);
  EXPECT_EQ(assigned(), "orders012 payments01");
  owner.state = "Stable";
  owner.expires_unsubscribed_only = true;
  run_for(1);
  EXPECT_EQ(assigned(), "payments01");
}

TEST_F(PlaceholderTopics, AreWithdrawnIfTheOwnerLetsNothingExpire) {
  owner.expires_unsubscribed_only = false;
  run_for(1);
  EXPECT_EQ(group().subscription, std::nullopt);
}

TEST_F(PlaceholderTopics, AreWithdrawnIfTheUpstreamCouldNotStoreThem) {
  metadata.put("orders", {.partitions = 140'000});
  run_for(1);
  EXPECT_EQ(group().subscription, std::nullopt);
  make_ready();
}

TEST_F(PlaceholderTopics, AreFoundAmongManyTopicsWithoutAnOffsetRequest) {
  for (int i = 0; i < 500; ++i) metadata.put("t" + std::to_string(i));
  owner.subscribed.insert("t7");
  run_for(6);
  EXPECT_EQ(assigned(), "orders012 t70");
}

class JoinGuard : public BothSides {
 protected:
  void SetUp() override { owner.state = "Empty"; }
};

TEST_F(JoinGuard, FirstMemberWaitsForThePlaceholder) {
  for (const char* next : {"join", "sync"}) {
    EXPECT_EQ(may_join(), held);
    ASSERT_EQ(awaited(), Apis{next});
    reply(first_awaited());
  }
  run_for(3);
  EXPECT_EQ(may_join(), Error::none);
  owner.state = "Stable";
  run_for(1);
  owner.state = "Empty";
  run_for(1);
  EXPECT_EQ(group().member, "");
}

TEST_F(JoinGuard, PlaceholderLeavesIfNoMemberFollows) {
  EXPECT_EQ(may_join("new"), held);
  run_for(9);
  EXPECT_NE(upstream.groups["new"].member, "");
  run_for(2);
  EXPECT_EQ(upstream.groups["new"].member, "");
  EXPECT_THAT(shard.stored, IsEmpty());
}

TEST_F(JoinGuard, DeletionDoesNotWaitForAMemberThatMayFollow) {
  may_join();
  settle();
  const auto id = delete_group();
  settle();
  EXPECT_EQ(deletion_error(id), Error::none);
}

TEST_F(JoinGuard, NoMemberJoinsWhileAnyTypeOfGroupRunsUpstream) {
  for (const std::string type : {"classic", "consumer", "streams", "share"}) {
    SCOPED_TRACE(type);
    upstream.groups[type].type = type;
    upstream.groups[type].has_direct_members = true;
    for (int second = 0; second < 15; ++second) {
      EXPECT_EQ(may_join(type), held);
      run_for(1);
    }
    upstream.groups[type].has_direct_members = false;
    run_for(1);
    EXPECT_EQ(may_join(type), Error::none);
  }
}

TEST_F(JoinGuard, ToolsReadOffsetsWhileAMovedMemberWaits) {
  group().has_direct_members = true;
  group().offsets[orders0] = 3;
  may_join();
  const auto id = fetch(orders0);
  settle();
  EXPECT_THAT(fetched(id), Pair(3, Error::none));
}

TEST_F(JoinGuard, RunningGroupPassesDuringAReloadAndAnOutage) {
  owner.state = "Stable";
  make_ready();
  restart();
  for (int second = 0; second < 20; ++second) {
    EXPECT_EQ(may_join(), Error::none);
    pass(1000);
    while (first_awaited() != flights.end()) fail(first_awaited(), Error::network_exception);
  }
  EXPECT_EQ(may_join("new"), held);
}

TEST_F(JoinGuard, GroupThatRanWithoutAPlaceholderGetsOneAfterALoad) {
  owner.state = "Stable";
  make_share_group();
  upstream.has_only_classic_groups = true;
  restart();
  run_for(1);
  EXPECT_EQ(group().member, "muster-1");
  EXPECT_EQ(assigned(), "");
}

TEST_F(JoinGuard, PlaceholderOfAShareGroupMakesRoomOnceTheUpstreamHasShareGroups) {
  owner.state = "Stable";
  make_share_group();
  upstream.has_only_classic_groups = true;
  run_for(2);
  EXPECT_EQ(metric("placeholders{state=ready}"), 1);
  upstream.has_only_classic_groups = false;
  run_for(62);
  EXPECT_FALSE(upstream.groups.contains("g"));
  EXPECT_EQ(metric("placeholders{state=watching}"), 1);
  EXPECT_EQ(may_join(), Error::none);
}

TEST_F(JoinGuard, MembersYieldToDirectMembersThatTookTheGroupOver) {
  owner.state = "Stable";
  group().has_direct_members = true;
  for (const char* type : {"classic", "consumer"}) {
    group().type = type;
    restart();
    EXPECT_EQ(may_join(), Error::none);
    settle();
    EXPECT_EQ(may_join(), Error::unknown_member_id);
    pass(100);
    EXPECT_EQ(may_join(), held);
  }
}

TEST_F(JoinGuard, MembersYieldASecondAfterALoadIfTheirPlaceholderWasReplaced) {
  owner.state = "Stable";
  make_ready();
  group().member.clear();
  group().has_direct_members = true;
  restart();
  run_for(1);
  EXPECT_EQ(may_join(), Error::unknown_member_id);
}

TEST_F(JoinGuard, ShareGroupDoesNotYieldToAnotherTypeOfGroup) {
  owner.state = "Stable";
  make_share_group();
  group().has_direct_members = true;
  run_for(1);
  EXPECT_EQ(metric("placeholders{state=watching}"), 1);
  EXPECT_EQ(may_join(), Error::none);
}

TEST_F(JoinGuard, EmptyShareGroupUpstreamIsWatchedForDirectMembers) {
  make_share_group();
  group().type = "share";
  may_join();
  settle();
  EXPECT_EQ(may_join(), Error::none);
  owner.state = "Stable";
  run_for(20);
  EXPECT_EQ(metric("placeholders{state=watching}"), 1);
  EXPECT_THAT(host.log_lines, IsEmpty());
  group().has_direct_members = true;
  run_for(6);
  EXPECT_EQ(may_join(), Error::unknown_member_id);
  upstream.groups.clear();
  run_for(1);
  EXPECT_EQ(may_join(), Error::none);
  EXPECT_EQ(metric("placeholders{state=watching}"), 1);
}

TEST_F(JoinGuard, GroupOfAnotherTypeIsWarnedOfAnEmptyShareGroupUpstream) {
  group().type = "share";
  may_join();
  run_for(3);
  ASSERT_EQ(host.log_lines.size(), 1U);
  EXPECT_THAT(host.log_lines[0].second, HasSubstr("delete the upstream's empty share group"));
}

TEST_F(JoinGuard, ShareGroupLeavesNothingUpstreamButOffsetsThatWereThere) {
  make_share_group();
  upstream.has_only_classic_groups = true;
  for (const bool had_offsets : {false, true}) {
    own("g", owner);
    if (had_offsets) group().offsets[orders0] = 1;
    may_join();
    settle();
    const auto id = delete_group();
    const auto repeated = delete_group();
    settle();
    EXPECT_EQ(deletion_error(id), Error::none);
    EXPECT_EQ(deletion_error(repeated), Error::coordinator_not_available);
    EXPECT_EQ(upstream.groups.contains("g"), had_offsets);
  }
}

class UnmovedGroups : public BothSides {
 protected:
  void deny(sdk::Operation operation, sdk::Resource type, std::string name) {
    host.denied.push_back(
        {static_cast<std::int32_t>(operation), static_cast<std::int32_t>(type), std::move(name)});
  }
  template <class Response, class Request>
  Decoded<Response> ask_about(const std::string& id, const Request& request) {
    RequestSpec spec = spec_of(request, 1);
    spec.key = id;
    const auto sent = send(spec);
    while (is_down && !flights.empty()) fail(flights.begin(), Error::network_exception);
    settle();
    return {responses.at(sent), 1};
  }
  // The error, the number of members and the authorized operations.
  template <class Response, class Request>
  std::string describe(const std::string& id) {
    const auto response = ask_about<Response>(id, Request{{id}, true});
    const auto& one = response->groups.at(0);
    if (one.error_code != 0) return sdk::text(one.error_code, ' ', one.members.size());
    return sdk::text("0 ", one.members.size(), ' ', one.authorized_operations);
  }
  template <class Response, class Request>
  void check_descriptions(const std::string& type) {
    const auto described = [&] { return describe<Response, Request>(type); };
    EXPECT_EQ(described(), "69 0");
    upstream.has_only_classic_groups = true;
    EXPECT_EQ(described(), "69 0");
    upstream.groups[type].type = type;
    upstream.groups[type].has_direct_members = true;
    deny(sdk::Operation::remove, sdk::Resource::group, type);
    EXPECT_EQ(described(), "0 1 3336");  // READ, DESCRIBE, DESCRIBE_CONFIGS, ALTER_CONFIGS
    deny(sdk::Operation::describe, sdk::Resource::topic, "payments");
    EXPECT_EQ(described(), "29 0");
    is_down = true;
    EXPECT_EQ(described(), "15 0");
    deny(sdk::Operation::describe, sdk::Resource::group, type);
    EXPECT_EQ(described(), "30 0");
  }
  // "topic start-offset error" for each topic.
  std::vector<std::string> share_offsets(bool by_name) {
    protocol::DescribeShareGroupOffsetsRequest request{{{"s", std::nullopt}}};
    if (by_name) request.groups[0].topics = {{{"orders", {0}}, {"payments", {0}}}};
    const auto response = ask_about<protocol::DescribeShareGroupOffsetsResponse>("s", request);
    std::vector<std::string> out;
    for (const auto& topic : response->groups.at(0).topics) {
      const auto& first = topic.partitions.at(0);
      out.push_back(sdk::text(topic.topic_name, ' ', first.start_offset, ' ', first.error_code));
    }
    return out;
  }

  bool is_down = false;
};

TEST_F(UnmovedGroups, ConsumerGroupIsDescribedUnderTheClientsRights) {
  check_descriptions<protocol::ConsumerGroupDescribeResponse,
                     protocol::ConsumerGroupDescribeRequest>("consumer");
}

TEST_F(UnmovedGroups, ShareGroupIsDescribedUnderTheClientsRights) {
  check_descriptions<protocol::ShareGroupDescribeResponse, protocol::ShareGroupDescribeRequest>(
      "share");
}

TEST_F(UnmovedGroups, StreamsGroupIsDescribedUnderTheClientsRights) {
  check_descriptions<protocol::StreamsGroupDescribeResponse, protocol::StreamsGroupDescribeRequest>(
      "streams");
}

TEST_F(UnmovedGroups, ShareOffsetsShowOnlyTheClientsTopics) {
  deny(sdk::Operation::describe, sdk::Resource::topic, "orders");
  EXPECT_THAT(share_offsets(false), ElementsAre("payments 8 0"));
  EXPECT_THAT(share_offsets(true), ElementsAre("payments 8 0", "orders -1 29"));
  upstream.has_only_classic_groups = true;
  EXPECT_THAT(share_offsets(true), ElementsAre("orders -1 29", "payments -1 0"));
}

TEST_F(UnmovedGroups, EmptyIdIsLeftToTheGroupsOwnPlugin) {
  EXPECT_TRUE(decide(spec_of(protocol::ConsumerGroupDescribeRequest{{""}}, 1)).handed_on);
  EXPECT_EQ(may_join(""), Error::none);
}

}  // namespace muster::upstream_offsets::both_sides_test
