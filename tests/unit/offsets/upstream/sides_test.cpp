// With upstream.groups: how a group gets its side, and the moves of groups without members.
#include <gmock/gmock.h>

#include <muster/protocol/messages/consumer_group_heartbeat_request.hpp>
#include <muster/protocol/messages/group_steering.hpp>
#include <muster/protocol/messages/heartbeat_request.hpp>
#include <muster/protocol/messages/move_group_request.hpp>
#include <muster/protocol/messages/move_group_response.hpp>
#include <muster/protocol/messages/steer_group_request.hpp>
#include <muster/protocol/messages/steer_group_response.hpp>
#include <muster/protocol/messages/unread_partitions.hpp>
#include <muster/protocol/moves.hpp>
#include <muster/sdk/host.hpp>

#include "upstream_fixture.hpp"

namespace muster::upstream_offsets::sides_test {

using protocol::MovePhase;
using protocol::Side;
using ::testing::HasSubstr;

// All groups but "outside" are opted in.
struct FakeSelection {
  int relayed = 0;
  std::string hindrance;
  std::uint32_t hindrances = 0;
  muster_selection_v1 service{
      sizeof service,
      this,
      [](void*) { return 1; },
      [](void*, muster_str group) { return sdk::to_view(group) == "outside" ? 0 : 1; },
      [](void* self) {
        ++static_cast<FakeSelection*>(self)->relayed;
        return 1;
      },
      [](void* self, std::int32_t, const muster_bytes_sink* out) {
        const auto reason = sdk::as_bytes(static_cast<FakeSelection*>(self)->hindrance);
        out->bytes(out->self, {reason.data(), reason.size()});
      },
      nullptr,
      nullptr,
      nullptr,
      [](void* self, muster_str) { return static_cast<FakeSelection*>(self)->hindrances; }};
};

class Sides : public ::testing::Test, public FakeSelection, public UpstreamFixture {
 protected:
  Sides() : UpstreamFixture(testing::Door::built, &service) { owner.state = "Empty"; }

  std::uint64_t post(const auto& request, std::int16_t version = 0) {
    RequestSpec spec = spec_of(request, version);
    spec.key = id;
    return send(spec);
  }
  bool relays(const auto& request, std::int16_t version = 0) {
    const int before = relayed;
    post(request, version);
    return relayed > before;
  }
  bool relays_join() {
    may_join(id);
    if (awaited() == Apis{"describe"}) settle();  // the search for a placeholder
    may_join(id);
    return relays(protocol::ConsumerGroupHeartbeatRequest{id, "member", 0});
  }
  void find_upstream() {
    upstream.groups[id].has_direct_members = true;
    may_join(id);
    settle();
    upstream.groups[id].has_direct_members = false;
  }
  protocol::MoveGroupResponse move(Side to, bool dry_run = false) {
    const auto sent = post(protocol::MoveGroupRequest{id, static_cast<std::int8_t>(to), dry_run});
    return protocol::decode<protocol::MoveGroupResponse>(responses.at(sent), 0).value();
  }
  protocol::GroupSide state() {
    return protocol::decode<protocol::GroupSide>(move(Side::none).state, 0).value();
  }
  // Returns the failure.
  std::string complete(Side to, bool dry_run = false) {
    if (const auto why = move(to, dry_run).error_message) return std::string{*why};
    run_for(8);
    EXPECT_GE(phase_of(state().moves.at(0)), MovePhase::done);
    return std::string{state().moves.at(0).failure};
  }
  void leave_placeholder_of(const std::string& deployment) {
    upstream.groups[id].member = "muster-0";
    upstream.groups[id].protocol = "muster-" + deployment;
  }
  bool has_placeholder() { return !upstream.groups[id].member.empty(); }

  std::string id = "h";
};

TEST_F(Sides, ANewGroupStartsOnMuster) {
  EXPECT_EQ(side_of(state()), Side::none);
  EXPECT_FALSE(relays_join());
  settle();
  EXPECT_EQ(may_join(id), Error::none);
  EXPECT_FALSE(relays_join());
  EXPECT_EQ(side_of(state()), Side::muster);
}

TEST_F(Sides, ARunningGroupIsRelayedFromItsFirstHeartbeatAndStaysUpstream) {
  upstream.groups[id].has_direct_members = true;
  EXPECT_TRUE(relays(protocol::HeartbeatRequest{id, 3, "member"}));
  EXPECT_TRUE(relays(commit_request(id, {orders0}, 1), 9));
  settle();
  upstream.groups[id].has_direct_members = false;
  restart();
  EXPECT_TRUE(relays_join());
  run_for(10);
  EXPECT_FALSE(has_placeholder());
  EXPECT_THAT(std::string{state().reason}, HasSubstr("already had members"));
}

TEST_F(Sides, AnEmptyShareGroupStaysWithItsStartOffsets) {
  upstream.groups[id].type = "share";
  may_join(id);
  settle();
  EXPECT_TRUE(relays_join());
}

TEST_F(Sides, AGroupThatAnotherHostDoesNotListIsRelayedWithItsCommitsAndCannotMove) {
  hindrance = "the hosts differ";
  hindrances = MUSTER_HINDRANCE_UNLISTED;
  for (const char* group : {"h", "g"}) {
    id = group;
    EXPECT_TRUE(relays_join());
    EXPECT_TRUE(relays(protocol::HeartbeatRequest{id, 3, "member"}));
    EXPECT_TRUE(relays(commit_request(id, {orders0}, 1), 9));
    EXPECT_TRUE(relays(fetch_request(id, {orders0}), 9));
    EXPECT_EQ(awaited(), Apis{});
    EXPECT_THAT(std::string{state().reason}, HasSubstr(hindrance));
    EXPECT_THAT(complete(Side::muster), HasSubstr(hindrance));
  }
}

TEST_F(Sides, OnlyANewGroupIsKeptUpstreamByTheBroker) {
  hindrance = "a replica is not fronted";
  hindrances = MUSTER_HINDRANCE_BROKER;
  EXPECT_TRUE(relays_join());
  id = "g";
  EXPECT_FALSE(relays_join());
  settle();
  EXPECT_TRUE(has_placeholder());
}

TEST_F(Sides, AnotherDeploymentsPlaceholderMakesMembersWaitUntilItIsGone) {
  leave_placeholder_of("other");
  for (const std::uint32_t hindered : {0U, MUSTER_HINDRANCE_BROKER}) {
    hindrances = hindered;
    hindrance = hindered != 0 ? "a replica is not fronted" : "";
    restart();
    run_for(15);
    EXPECT_FALSE(relays_join());
    settle();
    EXPECT_EQ(side_of(state()), Side::none);
    EXPECT_THAT(std::string{state().reason}, HasSubstr("release --all --deployment other"));
  }
  upstream.groups[id].member.clear();
  run_for(1);
  EXPECT_EQ(side_of(state()), Side::muster);
}

TEST_F(Sides, APlaceholderThatLeavesBeforeItIsDescribedSendsNoGroupUpstream) {
  leave_placeholder_of("other");
  may_join(id);
  while (awaited() != Apis{"describe"}) reply(first_awaited());
  upstream.groups[id].member.clear();
  run_for(2);
  EXPECT_EQ(side_of(state()), Side::muster);
}

TEST_F(Sides, AMoveIsCalledOffIfTheStartOfAQuietPartitionCannotBeCommitted) {
  find_upstream();
  upstream.groups[id].type = "consumer";
  upstream.groups[id].has_direct_members = true;
  upstream.commit_error = Error::unknown_member_id;
  const Buffer unread =
      encode_message(protocol::UnreadPartitions{{{"orders", {}, {{1, 7, true}}}}}, 0);
  post(protocol::MoveGroupRequest{.group_id = id, .to = 1, .force = true, .unread = unread});
  for (int second = 0; second < 60 && state().moves.size() == 1; ++second) {
    post(protocol::ConsumerGroupHeartbeatRequest{id, "", 5});
    run_for(1);
  }
  EXPECT_THAT(std::string{state().moves.at(1).failure}, HasSubstr("orders:1 at 7"));
}

// The upstream deletes the offset of orders-0 as soon as a move has emptied its KIP-848 group.
class ExpiryDuringMove : public Sides {
 protected:
  void SetUp() override {
    find_upstream();
    group.type = "consumer";
    group.has_direct_members = true;
    group.offsets = offsets;
    upstream.commit_error = Error::unknown_member_id;  // for the probe
    post(protocol::MoveGroupRequest{.group_id = id, .to = 1, .force = true});
    for (int second = 0; second < 20 && phase() != MovePhase::closed; ++second) {
      post(protocol::ConsumerGroupHeartbeatRequest{id, "", 5});
      run_for(1);
    }
    run_for(1);
    ASSERT_EQ(phase(), MovePhase::closed);
    upstream.commit_error = Error::none;
    group.type = "classic";
    group.has_direct_members = false;
    group.offsets.erase(orders0);
  }
  MovePhase phase() { return phase_of(state().moves.at(0)); }

  const std::map<Partition, std::int64_t> offsets{{orders0, 3}, {orders1, 5}};
  ModelCoordinator::Group& group = upstream.groups[id];
};

TEST_F(ExpiryDuringMove, OnlyTheDeletedOffsetIsCommittedAgainAndMembersWaitForIt) {
  std::vector<Partition> committed;
  upstream.on_commit = [&](const Partition& partition, auto...) { committed.push_back(partition); };
  for (int second = 0; second < 20 && phase() == MovePhase::closed; ++second) run_for(1);
  EXPECT_EQ(phase(), MovePhase::done);
  EXPECT_EQ(group.offsets, offsets);
  EXPECT_EQ(committed, std::vector{orders0});
}

TEST_F(ExpiryDuringMove, ACommitThatArrivesLateIsFenced) {
  const auto find_commit = [&] {
    return std::ranges::find(flights, protocol::OffsetCommitRequest::api_key,
                             [](const Flight& one) { return one.call.api_key; });
  };
  for (int step = 0; step < 100 && find_commit() == flights.end(); ++step) {
    flights.empty() ? pass(200) : reply(flights.begin());
  }
  const auto late = find_commit();
  ASSERT_NE(late, flights.end());
  time_out(late);
  run_for(8);
  EXPECT_EQ(phase(), MovePhase::done);
  EXPECT_EQ(group.offsets, offsets);
  group.offsets[orders0] = 4;
  execute(late);
  EXPECT_EQ(group.offsets.at(orders0), 4);
}

TEST_F(ExpiryDuringMove, TheMoveEndsIfTheTopicIsGone) {
  upstream.commit_error = Error::unknown_topic_or_partition;
  run_for(20);
  EXPECT_EQ(phase(), MovePhase::done);
}

TEST_F(Sides, APlaceholderOverrulesAStoredSide) {
  find_upstream();
  leave_placeholder_of("test");
  restart();
  EXPECT_FALSE(relays_join());
  settle();
  EXPECT_EQ(side_of(state()), Side::muster);
}

TEST_F(Sides, NoJoinIsRelayedWhileTheUpstreamCannotBeAsked) {
  find_upstream();
  EXPECT_EQ(may_join(id), Error::coordinator_load_in_progress);
  fail(first_awaited(), Error::network_exception);
  EXPECT_FALSE(relays_join());
  EXPECT_TRUE(relays(protocol::ConsumerGroupHeartbeatRequest{id, "member", 5}));
  pass(500);
  EXPECT_TRUE(relays_join());
}

TEST_F(Sides, AMoveSurvivesALoadInEachPhase) {
  find_upstream();
  for (const MovePhase phase : {MovePhase::watching, MovePhase::revoking, MovePhase::closed}) {
    for (const Side to : {Side::muster, Side::upstream}) {
      ASSERT_NE(move(to).move_id, 0);
      for (int step = 0; step < 50 && phase_of(state().moves.at(0)) != phase; ++step) {
        pass(100);
        settle();
      }
      ASSERT_EQ(phase_of(state().moves.at(0)), phase);
      restart();
      run_for(8);
      EXPECT_EQ(side_of(state()), to);
      EXPECT_EQ(has_placeholder(), to == Side::muster);
      EXPECT_EQ(relays_join(), to == Side::upstream);
    }
  }
}

TEST_F(Sides, AHeartbeatThatIsSentBackForAReportStillRenewsTheSession) {
  find_upstream();
  upstream.groups[id].type = "consumer";
  upstream.groups[id].has_direct_members = true;
  move(Side::muster, true);
  run_for(2);
  EXPECT_FALSE(relays(protocol::ConsumerGroupHeartbeatRequest{id, "", 5}));
  ASSERT_EQ(flights.size(), 1U);
  const testing::Call& renewal = flights.front().call;
  EXPECT_EQ(protocol::decode<protocol::ConsumerGroupHeartbeatRequest>(renewal.body, renewal.version)
                .value()
                .member_epoch,
            5);
}

TEST_F(Sides, ADryRunChangesNothingAndLeavesTheHistory) {
  find_upstream();
  EXPECT_EQ(complete(Side::muster, true), "");
  EXPECT_TRUE(relays_join());
  EXPECT_EQ(complete(Side::muster), "");
  EXPECT_EQ(state().moves.size(), 1U);
  EXPECT_EQ(move(Side::muster).move_id, 0);
}

TEST_F(Sides, AGroupGoesBackIfTheUpstreamKeepsRefusingThePlaceholder) {
  find_upstream();
  upstream.groups[id].has_direct_members = true;
  move(Side::muster);
  run_for(20);
  EXPECT_THAT(std::string{move(Side::none).waits_for}, HasSubstr("INCONSISTENT_GROUP_PROTOCOL"));
  run_for(25);
  EXPECT_EQ(phase_of(state().moves.at(1)), MovePhase::failed);
  EXPECT_TRUE(relays_join());
}

TEST_F(Sides, ARefusalNamesItsCause) {
  EXPECT_THAT(complete(Side::muster), HasSubstr("Neither Muster nor the upstream"));
  id = "outside";
  EXPECT_THAT(complete(Side::muster), HasSubstr("upstream.groups"));
  id = "g";
  steering = encode_message(protocol::GroupSteering{.pauses_all = true}, 0);
  EXPECT_THAT(complete(Side::upstream), HasSubstr("pause"));
  host.denied.push_back({static_cast<std::int32_t>(sdk::Operation::alter_configs),
                         static_cast<std::int32_t>(sdk::Resource::group), id});
  EXPECT_THAT(complete(Side::upstream), HasSubstr("ALTER_CONFIGS"));
}

TEST_F(Sides, AGroupThatIsUpstreamCannotBePaused) {
  find_upstream();
  const Decoded<protocol::SteerGroupResponse> response{
      responses.at(post(protocol::SteerGroupRequest{id, 1})), 0};
  EXPECT_EQ(response->error_code, code(Error::invalid_request));
}

TEST_F(Sides, AnUnusedSideIsForgottenWithTheGroupsOffsets) {
  constexpr std::int64_t nine_days_ms = std::int64_t{9} * 86'400'000;
  find_upstream();
  upstream.groups[id].offsets[orders0] = 1;
  pass(nine_days_ms);
  settle();
  EXPECT_EQ(side_of(state()), Side::upstream);
  upstream.groups[id].offsets.clear();
  pass(600'000);
  settle();
  EXPECT_EQ(side_of(state()), Side::none);
}

}  // namespace muster::upstream_offsets::sides_test
