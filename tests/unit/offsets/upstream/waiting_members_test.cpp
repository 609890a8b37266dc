// The members that come before the placeholder keeps direct members out.
#include <gmock/gmock.h>

#include <common/assignment_info.hpp>
#include <common/embedded_protocol.hpp>
#include <muster/protocol/messages/consumer_group_heartbeat_request.hpp>
#include <muster/protocol/messages/consumer_group_heartbeat_response.hpp>
#include <muster/protocol/messages/heartbeat_request.hpp>
#include <muster/protocol/messages/heartbeat_response.hpp>
#include <muster/protocol/messages/join_group_request.hpp>
#include <muster/protocol/messages/join_group_response.hpp>
#include <muster/protocol/messages/leave_group_request.hpp>
#include <muster/protocol/messages/leave_group_response.hpp>
#include <muster/protocol/messages/sync_group_request.hpp>
#include <muster/protocol/messages/sync_group_response.hpp>
#include <muster/sdk/host.hpp>

#include "upstream_fixture.hpp"

namespace muster::upstream_offsets::waiting_members_test {

using ::testing::IsEmpty;
using ::testing::Pair;

constexpr Error handed_on = Error::unknown_server_error;

class FirstMembers : public ::testing::Test, public UpstreamFixture {
 protected:
  void SetUp() override { owner.state = "Empty"; }
  ModelCoordinator::Group& group() { return upstream.groups["g"]; }
  void find_direct_members() {
    group().has_direct_members = true;
    may_join();
    settle();
  }

  template <class Response>
  Error call(const auto& request, std::int16_t version, const auto& read) {
    RequestSpec spec = spec_of(request, version);
    spec.key = "g";
    spec.client_id = client_id;
    const auto found = responses.find(send(spec));
    if (found == responses.end()) return handed_on;
    const auto response = protocol::decode<Response>(found->second, version).value();
    read(response);
    return static_cast<Error>(response.error_code);
  }
  Error join(std::string_view name = "range", const Buffer& payload = {},
             std::string_view type = "consumer") {
    may_join();
    const protocol::JoinGroupRequest request{
        .group_id = "g", .member_id = id, .protocol_type = type, .protocols = {{name, payload}}};
    return call<protocol::JoinGroupResponse>(request, 5, [&](const auto& joined) {
      id = joined.member_id;
      EXPECT_TRUE(id.empty() || joined.leader != id);
    });
  }
  Buffer assignment() {
    Buffer bytes;
    const auto keep = [&](const auto& synced) {
      bytes.assign(synced.assignment.begin(), synced.assignment.end());
    };
    const protocol::SyncGroupRequest request{"g", 1, id};
    EXPECT_EQ(call<protocol::SyncGroupResponse>(request, 3, keep), Error::none);
    return bytes;
  }
  Error heartbeat() {
    return call<protocol::HeartbeatResponse>(protocol::HeartbeatRequest{"g", 1, id}, 3,
                                             [](const auto&) {});
  }
  Error leave(std::string_view member) {
    return call<protocol::LeaveGroupResponse>(protocol::LeaveGroupRequest{"g", "", {{member}}}, 3,
                                              [](const auto&) {});
  }
  Error consumer_heartbeat() {
    may_join();
    return call<protocol::ConsumerGroupHeartbeatResponse>(
        protocol::ConsumerGroupHeartbeatRequest{"g", "m", epoch}, 1, [&](const auto& response) {
          EXPECT_EQ(response.assignment.has_value(), epoch == 0);
          epoch = response.member_epoch;
        });
  }

  std::string id, client_id = "application";
  std::int32_t epoch = 0;
};

TEST_F(FirstMembers, ClassicOneOwnsNothingUntilTheDirectOnesHaveLeft) {
  find_direct_members();
  ASSERT_EQ(join(), Error::none);
  EXPECT_THAT(groups::read_assignment(assignment()).value().assigned_partitions, IsEmpty());
  for (int i = 0; i < 20; ++i) {
    run_for(3);
    ASSERT_EQ(heartbeat(), Error::none);
  }
  group().has_direct_members = false;
  run_for(1);
  EXPECT_EQ(heartbeat(), Error::rebalance_in_progress);
  EXPECT_EQ(join(), Error::unknown_member_id);
  EXPECT_EQ(join(), handed_on);
  EXPECT_EQ(may_join(), Error::none);
}

TEST_F(FirstMembers, RejoinAfterALoadOrAHeartbeatIntervalAboveTheReservation) {
  find_direct_members();
  ASSERT_EQ(join(), Error::none);
  run_for(20);
  EXPECT_EQ(heartbeat(), Error::rebalance_in_progress);
  find_direct_members();
  ASSERT_EQ(join(), Error::none);
  restart();
  EXPECT_EQ(heartbeat(), Error::rebalance_in_progress);
}

TEST_F(FirstMembers, OneWithAnEpochIsFencedWhenItsWaitEnds) {
  find_direct_members();
  for (int i = 0; i < 20; ++i) {
    ASSERT_EQ(consumer_heartbeat(), Error::none);
    ASSERT_GT(epoch, 0);
    run_for(1);
  }
  group().has_direct_members = false;
  run_for(1);
  EXPECT_EQ(consumer_heartbeat(), Error::fenced_member_epoch);
  EXPECT_EQ(consumer_heartbeat(), handed_on);
}

TEST_F(FirstMembers, TheirEpochSuitsLibrdkafkaAndMayBeARunningGroups) {
  find_direct_members();
  ASSERT_EQ(consumer_heartbeat(), Error::none);
  EXPECT_LT(epoch, 1 << 24);
  owner.state = "Stable";
  EXPECT_EQ(consumer_heartbeat(), handed_on);
  owner.type = "classic";
  EXPECT_EQ(consumer_heartbeat(), Error::fenced_member_epoch);
}

TEST_F(FirstMembers, ThoseOfAnEarlierGroupLoseTheirPartitions) {
  find_direct_members();
  epoch = 7;
  EXPECT_EQ(consumer_heartbeat(), Error::fenced_member_epoch);
  id = "waiting-for-upstream-a.00-6ba7b810-9dad-41d1-80b4-00c04fd430c8";
  EXPECT_EQ(heartbeat(), handed_on);
  EXPECT_EQ(join(), Error::unknown_member_id);
}

TEST_F(FirstMembers, LeaveButADirectOneDoesNotSeemToBeRemoved) {
  find_direct_members();
  ASSERT_EQ(join(), Error::none);
  EXPECT_EQ(leave(id), Error::none);
  EXPECT_EQ(leave("direct"), handed_on);
  epoch = -1;
  EXPECT_EQ(consumer_heartbeat(), Error::none);
  client_id = "muster";
  EXPECT_EQ(consumer_heartbeat(), handed_on);
}

TEST_F(FirstMembers, StreamsInstanceFindsItsEndpointAndNoTasks) {
  find_direct_members();
  streams::SubscriptionInfo info;
  info.endpoint = "pod:80";
  const Buffer instance = info.encode();
  ASSERT_EQ(join("stream", groups::encode_subscription({.user_data = instance}, 1)), Error::none);
  streams::AssignmentInfo expected;
  expected.partitions_by_host.try_emplace({"pod", 80});
  const Buffer bytes = assignment();
  const auto user_data = groups::read_assignment(bytes).value().user_data.value();
  EXPECT_EQ(streams::AssignmentInfo::decode(user_data).value(), expected);
}

TEST_F(FirstMembers, NeedAKnownProtocolAndTheRightToJoin) {
  find_direct_members();
  EXPECT_EQ(join("custom"), handed_on);
  EXPECT_EQ(join("range", {}, "sr"), handed_on);
  EXPECT_EQ(join("stream"), handed_on);
  EXPECT_EQ(join("sessioned", {0, 2}, "connect"), handed_on);
  host.denied.push_back({static_cast<std::int32_t>(sdk::Operation::read),
                         static_cast<std::int32_t>(sdk::Resource::group), "g"});
  EXPECT_EQ(join(), handed_on);
  EXPECT_EQ(consumer_heartbeat(), handed_on);
}

TEST_F(FirstMembers, JoinBeforeASlowPlaceholderButNotWithoutItsRight) {
  EXPECT_EQ(join(), handed_on);
  pass(2000);
  EXPECT_EQ(join(), Error::none);
  flights.front().reply = encode_message(
      protocol::JoinGroupResponse{.error_code = code(Error::group_authorization_failed)}, 7);
  reply(flights.begin());
  EXPECT_EQ(heartbeat(), Error::rebalance_in_progress);
  EXPECT_EQ(join(), Error::unknown_member_id);
  EXPECT_EQ(join(), handed_on);
}

TEST_F(FirstMembers, StartToReadDuringTheUpstreamsInitialDelay) {
  group().offsets[orders0] = 3;
  for (const bool has_arrived : {false, true}) {
    EXPECT_EQ(may_join(), Error::coordinator_load_in_progress);
    if (has_arrived) execute(flights.begin());
    pass(100);
    ASSERT_EQ(awaited(), (Apis{"join", "join"}));
    reply(std::prev(flights.end()));
  }
  EXPECT_EQ(may_join(), Error::none);
  owner.state = "Stable";
  const auto position = fetch(orders0);
  const auto committed = commit(orders0, 4);
  const auto later = fetch(orders0);
  ASSERT_EQ(awaited(), (Apis{"join", "fetch"}));
  settle();
  EXPECT_THAT(fetched(position), Pair(3, Error::none));
  EXPECT_EQ(commit_errors(committed), Errors{Error::none});
  EXPECT_THAT(fetched(later), Pair(4, Error::none));
}

TEST_F(FirstMembers, TheirPlaceholderRepeatsAtOnceAJoinThatADirectConsumerHasEnded) {
  may_join();
  owner.state = "Stable";
  execute(flights.begin());
  pass(100);
  reply(std::prev(flights.end()));
  for (int i = 0; i < 2; ++i) {
    flights.front().reply = encode_message(
        protocol::JoinGroupResponse{.error_code = code(Error::rebalance_in_progress)}, 7);
    reply(flights.begin());
    ASSERT_EQ(awaited(), Apis{"join"});
  }
}

TEST_F(FirstMembers, DoNotTakeAnotherDeploymentsPlaceholderForTheirOwn) {
  group().member = "muster-9";
  group().protocol = "muster-other";
  may_join();
  pass(100);
  ASSERT_EQ(awaited(), (Apis{"join", "join"}));
  reply(std::prev(flights.end()));
  EXPECT_EQ(may_join(), Error::coordinator_load_in_progress);
}

}  // namespace muster::upstream_offsets::waiting_members_test
