#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <random>

#include "scenario.hpp"
#include "support/door.hpp"
#include "support/report_text.hpp"

namespace muster::registration {
namespace {

using ::testing::ElementsAre;
using ::testing::EndsWith;
using ::testing::IsEmpty;
using ::testing::SizeIs;

const muster_plugin& built() { return testing::plugin_behind(testing::Door::built); }

class RegisterGroup : public ::testing::Test {
 protected:
  void start_one() {
    rig.open();
    rig.enter(a);
    rig.finish_run();
  }
  // Generation 2, with two partitions each.
  void start_two() {
    start_one();
    rig.enter(b);
    rig.enter(a);
    rig.finish_run();
  }
  // Returns the error with which a registration is refused.
  Error refusal(const RegisterRequest& message) {
    const auto body = rig.send(rig.spec(rig.keys.register_consumer, pack(1, message), 7, 1));
    return body ? static_cast<Error>(unpack<RegisterResponse>(*body).value().error) : Error::none;
  }

  Rig rig{built()};
  Client a{1}, b{2};
};

Buffer bytes(std::string_view text) { return {text.begin(), text.end()}; }

TEST_F(RegisterGroup, TheReportNamesTheConsumerThatHasNotRegisteredAgain) {
  start_two();
  EXPECT_EQ(testing::report_text(rig),
            "{member_count:2,epoch:2,assignment_epoch:2,generation:2,assigned_generation:2,"
            "consumers:2,waiting:0,blocker_count:0,blockers:[]}");
  b.topics = {"t", "u"};
  rig.enter(b);
  rig.pass(400);
  EXPECT_EQ(testing::report_text(rig),
            sdk::text("{member_count:2,epoch:3,assignment_epoch:2,generation:3,"
                      "assigned_generation:2,consumers:2,waiting:1,blocker_count:1,blockers:[",
                      "{member:", a.id, ",client_id:client,reason:not-joined,hold_count:2,",
                      "holds:{t:[", a.owned.at(0).partition, ',', a.owned.at(1).partition,
                      "]},waiting_count:1,waiting:[", b.id, "],deadline_ms:600,",
                      "session_deadline_ms:", one_second.dead_after_ms() - 400, "}]}"));
}

TEST_F(RegisterGroup, MessagesHaveTheDocumentedBytes) {
  using std::string_view_literals::operator""sv;
  rig.metadata.put("t", {.partitions = 1});
  rig.open();
  EXPECT_EQ(rig.send(rig.spec(30000, bytes("\0\1c\0\1g"sv))),
            bytes("\0\0\0\0\0\0\0\11localhost\0\0\x23\x84\0\0\0\1\0\0\0\0"sv));
  const auto version_0 = bytes("\0\1g\0\4host\0\0\3\xe8\0\0\0\1\0\1t"sv);
  EXPECT_EQ(rig.send(rig.spec(30001, version_0, a.connection)), std::nullopt);
  rig.finish_run();
  rig.enter(a);
  ASSERT_THAT(a.id, SizeIs(27));
  const std::string id = std::string("\0\33"sv) + a.id;
  Buffer version_1 = version_0;
  version_1.insert(version_1.end(), {0, 0, 0, 4, 0, 0, 0, 2});
  EXPECT_EQ(
      rig.send(rig.spec(30001, version_1, a.connection, 1)),
      bytes(std::string("\0\0\0\0\0\1\0\1g"sv) + id + std::string("\0\0\0\1\0\1t\0\0\0\0"sv)));
  EXPECT_EQ(rig.timers.begin()->second, rig.host.now_ms + 500);
  const std::string beat = std::string("\0\1g\0\0\0\1"sv) + id;
  EXPECT_EQ(rig.send(rig.spec(30002, bytes(beat), a.connection)), bytes(beat + '\0' + '\0'));
}

TEST_F(RegisterGroup, SilentConsumerIsDeadAfterOneSecondAndLosesItsConnection) {
  start_one();
  rig.pass(333);
  EXPECT_EQ(rig.heartbeat(a), Error::none);
  rig.pass(999);
  EXPECT_EQ(rig.state(), "Stable");
  EXPECT_THAT(rig.closed, IsEmpty());
  rig.pass(1);
  EXPECT_EQ(rig.state(), "Empty");
  EXPECT_THAT(rig.closed, ElementsAre(a.connection));
  EXPECT_EQ(rig.heartbeat(a), Error::unknown_member_id);
  EXPECT_EQ(rig.look_up().generation, 2);
}

TEST_F(RegisterGroup, VersionZeroTakesFrequencyAndThresholdFromTheOptions) {
  rig.options.set("group.register.heartbeat.frequency", "4");
  rig.options.set("group.register.failed.heartbeat.threshold", "6");
  rig.open();
  rig.enter(a, 0);
  rig.finish_run();
  rig.pass(1499);
  EXPECT_EQ(rig.state(), "Stable");
  rig.pass(1);
  EXPECT_EQ(rig.state(), "Empty");
}

TEST_F(RegisterGroup, JoinIsAnsweredOnlyWhenEveryMemberHasRegisteredAgain) {
  start_one();
  EXPECT_THAT(a.owned, SizeIs(4));
  const std::string id = a.id;
  rig.enter(b);
  EXPECT_EQ(rig.state(), "PreparingRebalance");
  EXPECT_FALSE(rig.running);
  EXPECT_EQ(rig.heartbeat(a), Error::rebalance_in_progress);
  rig.enter(a);
  EXPECT_EQ(rig.state(), "CompletingRebalance");
  rig.pass(5000);  // waiting members cannot heartbeat
  rig.finish_run();
  EXPECT_EQ(a.id, id);
  EXPECT_EQ(a.generation, 2);
  EXPECT_EQ(b.generation, 2);
  EXPECT_THAT(a.owned, SizeIs(2));
  EXPECT_THAT(b.owned, SizeIs(2));
}

TEST_F(RegisterGroup, MemberThatHeartbeatsButDoesNotRegisterIsDeadAfterItsSessionTimeout) {
  start_one();
  rig.enter(b);
  for (int i = 0; i < 3; ++i) {
    rig.pass(333);
    EXPECT_EQ(rig.heartbeat(a), Error::rebalance_in_progress);
  }
  rig.pass(1);
  EXPECT_THAT(rig.closed, ElementsAre(a.connection));
  rig.finish_run();
  EXPECT_THAT(b.owned, SizeIs(4));
}

TEST_F(RegisterGroup, WrongHeartbeatsGetTheProtocolsErrors) {
  start_two();
  EXPECT_EQ(rig.heartbeat(a, "other"), Error::group_id_not_found);
  EXPECT_EQ(rig.heartbeat({.connection = 5, .id = "x", .generation = 2}), Error::unknown_member_id);
  for (const std::int32_t generation : {1, 3}) {
    EXPECT_EQ(rig.heartbeat({.connection = 1, .id = a.id, .generation = generation}),
              Error::illegal_generation);
  }
  EXPECT_EQ(rig.heartbeat({.connection = 1, .id = b.id, .generation = 2}), Error::invalid_request);
  const Buffer loading = rig.refuse(rig.spec(30002, pack(0, HeartbeatRequest{"g", 2, a.id})), 14);
  EXPECT_EQ(loading, pack(0, HeartbeatResponse{"g", -1, a.id, 14}));
}

TEST_F(RegisterGroup, WrongRegistrationsAreRefusedAndStoreNothing) {
  rig.open();
  for (const Timing timing : {Timing{999, 3, 3}, Timing{-1, 3, 3}, Timing{1'800'001, 3, 1},
                              Timing{1000, 0, 3}, Timing{1000, 3, 0}, Timing{1000, 1001, 3},
                              Timing{1000, 1, 1801}, Timing{1000, 1, INT32_MAX}}) {
    EXPECT_EQ(refusal({"g", "h", timing, {"t"}}), Error::invalid_session_timeout);
  }
  EXPECT_EQ(refusal({"", "h", one_second, {"t"}}), Error::invalid_group_id);
  EXPECT_EQ(refusal({"g", std::string(256, 'h'), one_second, {"t"}}), Error::invalid_request);
  EXPECT_EQ(refusal({"g", "h", one_second, {""}}), Error::invalid_topic_exception);
  EXPECT_EQ(refusal({"g", "h", one_second, std::vector<std::string>(10'001, "t")}),
            Error::invalid_request);
  rig.shard.owners["taken"] = {"classic"};
  EXPECT_EQ(refusal({"taken", "h", one_second, {"t"}}), Error::inconsistent_group_protocol);
  rig.host.denied = {{8, 2, "t"}, {3, 3, "secret"}};
  EXPECT_EQ(refusal({"g", "h", one_second, {"t"}}), Error::topic_authorization_failed);
  EXPECT_EQ(refusal({"secret", "h", one_second, {}}), Error::group_authorization_failed);
  EXPECT_THAT(rig.shard.stored, IsEmpty());
}

TEST_F(RegisterGroup, TruncatedRequestsGetInvalidRequest) {
  rig.open();
  const auto each_prefix = [&]<class Response>(const Response&, std::int16_t key, Buffer body) {
    while (!body.empty()) {
      body.pop_back();
      const Buffer response = rig.send(rig.spec(key, body)).value();
      EXPECT_EQ(unpack<Response>(response).value().error,
                protocol::code(protocol::Error::invalid_request))
          << key << " " << body.size();
    }
  };
  each_prefix(LookupResponse{}, 30000, pack(0, LookupRequest{"c", "g"}));
  each_prefix(RegisterResponse{}, 30001, pack(0, RegisterRequest{"g", "h", one_second, {"t"}}));
  each_prefix(HeartbeatResponse{}, 30002, pack(0, HeartbeatRequest{"g", 1, "c"}));
}

TEST_F(RegisterGroup, FullGroupRefusesOnlyNewConsumers) {
  rig.options.set("group.register.max.size", "1");
  start_one();
  rig.enter(b);
  rig.enter(a);
  EXPECT_EQ(b.error, Error::group_max_size_reached);
  EXPECT_THAT(a.owned, SizeIs(4));
}

TEST_F(RegisterGroup, FirstLookupHasTheOffsetsTopicCreated) {
  rig.metadata.remove("__consumer_offsets");
  rig.open();
  const auto outcome = rig.decide(rig.spec(30000, pack(0, LookupRequest{"c", "g"})));
  EXPECT_EQ(unpack<LookupResponse>(outcome.response.value()).value().error,
            protocol::code(protocol::Error::coordinator_not_available));
  EXPECT_THAT(outcome.calls, ElementsAre(::testing::Field(&testing::Call::api_key, 10)));
}

TEST_F(RegisterGroup, ApiKeysFollowTheOptions) {
  rig.options.set("group.register.heartbeat.api.key", "20002");
  rig.keys.heartbeat = 20002;
  start_one();
  EXPECT_THAT(rig.host.moved_api_keys, ElementsAre(::testing::Pair(30002, 20002)));
  EXPECT_EQ(rig.heartbeat(a), Error::none);
}

TEST_F(RegisterGroup, OnlyChangesOfSubscribedTopicsStartARebalance) {
  a.topics = {"t", "later"};
  start_one();
  const auto after_change = [&] {
    rig.settle(rig.on_metadata());
    if (rig.heartbeat(a) == Error::rebalance_in_progress) {
      rig.enter(a);
      rig.finish_run();
    }
    return std::pair(a.generation, static_cast<int>(a.owned.size()));
  };
  rig.metadata.put("other");
  rig.metadata.put("t", {.partitions = 4, .racks = {{"r"}}});
  EXPECT_EQ(after_change(), std::pair(1, 4));
  rig.metadata.put("t", {.partitions = 6});
  EXPECT_EQ(after_change(), std::pair(2, 6));
  rig.metadata.put("later");
  EXPECT_EQ(after_change(), std::pair(3, 7));
  rig.metadata.remove("later");
  rig.metadata.put("later");
  EXPECT_EQ(after_change(), std::pair(4, 7));
  rig.metadata.remove("t");
  EXPECT_EQ(after_change(), std::pair(5, 1));
}

TEST_F(RegisterGroup, ChangedSubscriptionStartsARebalanceAndAnUnchangedOneDoesNot) {
  start_two();
  a.topics = {"t", "t"};
  rig.enter(a);
  EXPECT_THAT(a.owned, SizeIs(2));
  EXPECT_EQ(rig.heartbeat(b), Error::none);
  a.topics = {"u"};
  rig.enter(a);
  EXPECT_EQ(rig.heartbeat(b), Error::rebalance_in_progress);
}

TEST_F(RegisterGroup, CommitsAreFencedByConsumerGenerationAndPartition) {
  start_two();
  const TopicPartition mine = a.owned.at(0);
  EXPECT_EQ(rig.commit(a, mine), Error::none);
  EXPECT_EQ(rig.commit(b, mine), Error::illegal_generation);
  EXPECT_EQ(rig.commit(a, mine, testing::FakeMetadata::id_of(77)), Error::illegal_generation);
  EXPECT_EQ(rig.commit({.id = a.id, .generation = 1}, mine), Error::illegal_generation);
  EXPECT_EQ(rig.commit({}, mine), Error::unknown_member_id);
  Client c{3};
  rig.enter(c);
  EXPECT_EQ(rig.commit(a, mine), Error::none);
  rig.enter(a);
  EXPECT_EQ(rig.commit(a, mine), Error::rebalance_in_progress);
}

TEST_F(RegisterGroup, OnlyAnEmptyGroupIsDeletedOrTakesAnAdministratorsCommit) {
  start_one();
  EXPECT_EQ(rig.remove_group(), Error::non_empty_group);
  EXPECT_TRUE(rig.facet().subscribes("g", "t"));
  EXPECT_TRUE(rig.facet().expires("g").unsubscribed_only);
  rig.pass(1000);
  EXPECT_EQ(rig.facet().expires("g").from_ms, rig.host.now_ms);
  EXPECT_EQ(rig.commit(a, {"t", 0}), Error::unknown_member_id);
  EXPECT_EQ(rig.commit({}, {"t", 0}), Error::none);
  EXPECT_EQ(rig.remove_group(), Error::none);
  EXPECT_EQ(rig.owner_of("g"), "");
  EXPECT_THAT(rig.shard.stored, IsEmpty());
}

TEST_F(RegisterGroup, FailoverKeepsGenerationAndOwnersAndRaisesTheEpoch) {
  start_two();
  const Client before = a;
  rig.pass(900);
  rig.fail_over();
  EXPECT_EQ(rig.look_up().coordinator_epoch, 2);
  EXPECT_EQ(rig.look_up().generation, 2);
  a.connection = 11;
  rig.pass(999);
  EXPECT_EQ(rig.heartbeat(a), Error::none);
  rig.enter(a);
  EXPECT_EQ(a.id, before.id);
  EXPECT_EQ(a.owned, before.owned);
  rig.pass(1);
  EXPECT_EQ(rig.heartbeat(a), Error::rebalance_in_progress);  // b never came back
}

TEST_F(RegisterGroup, RegistrationOnAnUnknownConnectionWaitsForTheOldOwnerToDie) {
  start_one();
  rig.settle(rig.on_disconnect(a.connection));
  rig.enter(b);  // the same ConsumerHost
  rig.pass(999);
  EXPECT_FALSE(rig.running);
  rig.pass(1);
  rig.finish_run();
  EXPECT_NE(b.id, a.id);
  EXPECT_THAT(b.owned, SizeIs(4));
}

TEST_F(RegisterGroup, TopicThatGrewWhileNoCoordinatorRanStartsARebalance) {
  start_one();
  rig.metadata.put("t", {.partitions = 5});
  rig.fail_over();
  EXPECT_EQ(rig.heartbeat(a), Error::rebalance_in_progress);
}

TEST_F(RegisterGroup, ConsumerLeavesByRegisteringWithoutTopicsAndDisconnecting) {
  start_two();
  b.topics.clear();
  rig.enter(b);
  rig.enter(a);
  rig.finish_run();
  rig.settle(rig.on_disconnect(b.connection));
  EXPECT_THAT(a.owned, SizeIs(4));
  EXPECT_EQ(rig.heartbeat(a), Error::none);
  EXPECT_EQ(rig.heartbeat(b), Error::unknown_member_id);
}

TEST_F(RegisterGroup, AssignorSeesTopicsInKafkasOrderWithRacksAndOwners) {
  rig.metadata.put("u",
                   {.partitions = 2, .id = std::uint64_t{1} << 63, .racks = {{"z"}, {"a", "z"}}});
  start_one();
  a.topics = {"missing", "t", "u"};
  rig.enter(a);
  const AssignorRun& run = rig.running.value();
  EXPECT_THAT(run.topics, ElementsAre("u", "t"));
  EXPECT_THAT(run.current_owner, ElementsAre(MUSTER_NONE, MUSTER_NONE, 0, 0, 0, 0));
  EXPECT_THAT(run.racks, ElementsAre("a", "z"));
  EXPECT_THAT(run.partition_racks, ElementsAre(1, 0, 1));
  b.topics = {"u", "t"};
  rig.enter(b);
  rig.finish_run();  // outdated by b
  EXPECT_NE(a.parked, 0U);
  EXPECT_EQ(rig.running.value().members, 2U);
  EXPECT_EQ(rig.running.value().subscriptions, 1U);
}

TEST_F(RegisterGroup, AssignorsAreTriedInOrderAndRetriedAfterAllFailed) {
  rig.options.set("register.assignor.name", "range", "g");
  rig.options.set("group.register.assignors", "mine,range,uniform");
  start_one();
  rig.enter(b);
  rig.enter(a);
  for (const char* name : {" range", " mine", " uniform"}) {
    EXPECT_THAT(rig.running.value().task.kind, EndsWith(name));
    rig.finish_run(false);
  }
  EXPECT_EQ(a.error, Error::coordinator_not_available);
  EXPECT_EQ(b.error, Error::coordinator_not_available);
  rig.enter(a);
  rig.finish_run(false);
  rig.finish_run();
  EXPECT_THAT(a.owned, SizeIs(4));
  rig.settle(rig.on_reconfigured());
  rig.pass(1);
  EXPECT_EQ(rig.heartbeat(a), Error::none);
}

TEST_F(RegisterGroup, SelectingAnotherAssignorStartsARebalance) {
  start_one();
  rig.options.set("register.assignor.name", "range", "g");
  rig.settle(rig.on_reconfigured("g"));
  rig.pass(0);
  EXPECT_EQ(rig.heartbeat(a), Error::rebalance_in_progress);
}

TEST_F(RegisterGroup, DuringARollOutAGroupKeepsItsAssignorUntilTheHostsAgree) {
  start_one();
  rig.host.assignors_differ = true;
  rig.options.set("group.register.assignors", "range");
  rig.settle(rig.on_reconfigured());
  rig.pass(0);
  EXPECT_EQ(rig.heartbeat(a), Error::none);
  rig.reload();
  rig.pass(0);
  EXPECT_EQ(rig.heartbeat(a), Error::none);
  rig.host.assignors_differ = false;
  rig.settle(rig.on_reconfigured());
  rig.pass(0);
  EXPECT_EQ(rig.heartbeat(a), Error::rebalance_in_progress);
}

TEST_F(RegisterGroup, StoredFormatOpensAndALaterVersionIsCorrupt) {
  using std::string_view_literals::operator""sv;
  const Buffer header = bytes("\x30\x40\0\1g\0\0"sv);
  rig.store(header, bytes("\0\0\0\0\0\7\0\0\0\7\0\0\0\0\0\0\0\0\0\7uniform\0\7uniform\0\0\0\1\0\1t"
                          "\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0\2\0\0\0\4"sv));
  rig.store(bytes("\x30\x41\0\1g\0\1m"sv),
            bytes("\0\0\0\1h\0\1c\0\2/i\0\0\3\xe8\0\0\0\3\0\0\0\3\0\0\0\1\0\1t\1"
                  "\0\0\0\1\0\1t\0\0\0\1\0\0\0\2"sv));
  rig.open();
  const Client stored{.connection = 1, .id = "m", .generation = 7};
  EXPECT_EQ(rig.heartbeat(stored), Error::none);
  EXPECT_EQ(rig.commit(stored, {"t", 2}), Error::none);
  Buffer later = rig.shard.stored.at(header).second;
  later[1] = 1;
  EXPECT_EQ(rig.replay(false, header, later), MUSTER_CORRUPT);
}

TEST(RegisterScenario, NoPartitionEverHasTwoOwners) {
  std::size_t owners_seen = 0;
  for (unsigned seed = 0; seed < 40; ++seed) {
    std::mt19937 random(seed);
    Buffer choices(1000);
    std::ranges::generate(choices, [&] { return static_cast<std::uint8_t>(random()); });
    Scenario scenario(built());
    ASSERT_NO_THROW(scenario.play(choices)) << "seed " << seed;
    owners_seen += scenario.owners_seen;
  }
  EXPECT_GT(owners_seen, 10'000U);
}

}  // namespace
}  // namespace muster::registration
