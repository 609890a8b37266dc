// Share groups in front of an upstream cluster: sessions at several nodes, leaders that move or
// fail, a snapshot that lags, and dead letters on Kafka 3.9.
#include <gmock/gmock.h>

#include "share_rig.hpp"

namespace muster::share::upstream_test {

using ::testing::ElementsAre;
using ::testing::IsEmpty;

constexpr std::int16_t leader_not_available = 5;
constexpr std::int16_t not_leader_or_follower = 6;
constexpr std::int16_t request_timed_out = 7;
constexpr std::int16_t network_exception = 13;
constexpr std::int16_t coordinator_not_available = 15;
constexpr std::int16_t topic_authorization_failed = 29;
constexpr std::int16_t fenced_leader_epoch = 74;
constexpr std::int16_t unknown_topic_id = 100;

// Returns the request as it arrives at the port of `node`, on a connection of its own.
template <class Request>
Request at(std::int32_t node, Request request) {
  request.node = node;
  request.connection = static_cast<std::uint64_t>(request.member.front()) * 10'000 +
                       static_cast<std::uint64_t>(node);
  return request;
}

class ShareUpstream : public ::testing::TestWithParam<Door> {
 protected:
  ShareUpstream() {
    rig.topic("a", 3);
    rig.broker.longest_poll_ms = 500;
  }

  std::string fetch(std::int32_t node, const Fetching& what) { return rig.fetch(at(node, what)); }
  std::string acknowledge(std::int32_t node, const Acknowledging& what) {
    return rig.acknowledge(at(node, what));
  }
  // What another member gets of the partitions now.
  std::string available(const Names& partitions) {
    return fetch(1, {.member = "other", .add = partitions, .max_wait_ms = 0});
  }
  void acquire_at_three_nodes() {
    for (const char* partition : {"a:0", "a:1", "a:2"}) rig.produce(partition, 1, 2);
    EXPECT_EQ(fetch(0, {.add = {"a:0"}}), "a:0 0-1x1");
    EXPECT_EQ(fetch(1, {.add = {"a:1"}}), "a:1 0-1x1");
    EXPECT_EQ(fetch(1001, {.add = {"a:2"}}), "a:2 0-1x1");
  }

  ShareRig rig{GetParam()};
};
BOTH_DOORS(ShareUpstream);

TEST_P(ShareUpstream, EachNodesSessionHasItsOwnEpochAndWaitingFetch) {
  acquire_at_three_nodes();
  EXPECT_EQ(fetch(0, {.epoch = 1}), "waits");
  const std::uint64_t first = rig.newest();
  EXPECT_EQ(acknowledge(1, {.epoch = 1, .acks = {"a:1 0-1 1"}}), "a:1 0");
  EXPECT_EQ(acknowledge(1001, {.epoch = 2, .acks = {"a:2 0-1 1"}}), "error 123");
  EXPECT_EQ(acknowledge(2, {.epoch = 1, .acks = {"a:2 0-1 1"}}), "error 122");
  rig.produce("a:0", 1);
  EXPECT_EQ(rig.answer(first), "a:0 2-2x1");
}

TEST_P(ShareUpstream, ClosingOneOfThreeSessionsReleasesOnlyItsLocks) {
  acquire_at_three_nodes();
  acknowledge(1, {.epoch = -1});
  EXPECT_EQ(available({"a:0", "a:1", "a:2"}), "a:0; a:1 0-1x2; a:2");
  EXPECT_EQ(acknowledge(0, {.acks = {"a:0 0-1 1"}}), "a:0 0");
}

TEST_P(ShareUpstream, LosingOneOfThreeConnectionsReleasesOnlyItsLocks) {
  acquire_at_three_nodes();
  rig.disconnect(at(1001, Fetching{}).connection);
  EXPECT_EQ(available({"a:0", "a:1", "a:2"}), "a:0; a:1; a:2 0-1x2");
}

TEST_P(ShareUpstream, TwoSessionsOnOnePartitionEachReleaseTheirOwnLocks) {
  rig.produce("a:0", 1, 2);
  EXPECT_EQ(fetch(1, {.add = {"a:0"}}), "a:0 0-1x1");
  rig.produce("a:0", 1, 2);
  EXPECT_EQ(fetch(2, {.add = {"a:0"}}), "a:0 2-3x1");
  acknowledge(1, {.epoch = -1});
  EXPECT_EQ(available({"a:0"}), "a:0 0-1x2");
  EXPECT_EQ(acknowledge(2, {.acks = {"a:0 2-3 1"}}), "a:0 0");
}

TEST_P(ShareUpstream, ARenewedLockMovesToTheSessionThatRenewedIt) {
  rig.produce("a:0", 1, 2);
  fetch(1, {.add = {"a:0"}});
  fetch(2, {.add = {"a:0"}, .max_wait_ms = 0});
  EXPECT_EQ(acknowledge(2, {.acks = {"a:0 1-1 4"}, .renew = true}), "a:0 0");
  acknowledge(1, {.epoch = -1});
  EXPECT_EQ(available({"a:0"}), "a:0 0-0x2");
}

TEST_P(ShareUpstream, TheSessionLimitCountsPerNode) {
  ShareRig small{GetParam(), false};
  small.set("group.share.max.size", "1");
  small.set("group.share.max.share.sessions", "1");
  small.open();
  small.topic("a", 1);
  const Fetching opening{.add = {"a:0"}, .max_wait_ms = 0};
  EXPECT_EQ(small.fetch(at(1, opening)), "a:0");
  EXPECT_EQ(small.fetch(at(2, opening)), "a:0");
  EXPECT_EQ(small.fetch(at(2, Fetching{.member = "n", .add = {"a:0"}, .max_wait_ms = 0})),
            "error 133");
}

TEST_P(ShareUpstream, LocksOutliveALeaderMoveAndAreAcknowledgedAtEitherNode) {
  rig.produce("a:0", 1, 4);
  EXPECT_EQ(fetch(1, {.add = {"a:0"}}), "a:0 0-3x1");
  std::int32_t epoch = 1;
  for (const std::int16_t error : {not_leader_or_follower, fenced_leader_epoch}) {
    rig.broker.log("a", 0).error = error;
    EXPECT_EQ(fetch(1, {.epoch = epoch++, .max_wait_ms = 0}), "");
  }
  rig.broker.log("a", 0).error = 0;
  EXPECT_EQ(available({"a:0"}), "a:0");
  EXPECT_EQ(acknowledge(1, {.epoch = epoch, .acks = {"a:0 0-1 1"}}), "a:0 0");
  fetch(2, {.add = {"a:0"}, .max_wait_ms = 0});
  EXPECT_EQ(acknowledge(2, {.acks = {"a:0 2-3 1"}}), "a:0 0");
  rig.reload();
  EXPECT_EQ(available({"a:0"}), "a:0");
}

TEST_P(ShareUpstream, AFormerLeaderTakesAcknowledgementsButDeliversNothingMore) {
  rig.produce("a:0", 1, 2);
  EXPECT_EQ(fetch(1, {.add = {"a:0"}}), "a:0 0-1x1");
  EXPECT_EQ(fetch(1, {.epoch = 1}), "waits");
  rig.metadata.put("a", {.partitions = 3, .leaders = {2, 1, 1}});
  rig.produce("a:0", 1, 2);
  EXPECT_EQ(rig.answer(), "a:0 error 6");
  EXPECT_EQ(fetch(1, {.epoch = 2}), "waits");
  rig.pass(250);
  EXPECT_EQ(rig.answer(), "a:0 error 6");
  EXPECT_EQ(acknowledge(1, {.epoch = 3, .acks = {"a:0 0-1 1"}}), "a:0 0");
  EXPECT_EQ(fetch(2, {.add = {"a:0"}}), "a:0 2-3x1");
}

TEST_P(ShareUpstream, AFailedReadIsReportedAfterAPauseWithAnErrorThatClientsKnow) {
  const std::pair<std::int16_t, const char*> told[] = {
      {not_leader_or_follower, "a:0"},     {leader_not_available, "a:0 error 56"},
      {network_exception, "a:0 error 56"}, {request_timed_out, "a:0 error 56"},
      {unknown_topic_id, "a:0 error 100"}, {topic_authorization_failed, "a:0 error 29"}};
  for (const auto& [error, response] : told) {
    rig.broker.log("a", 0).error = error;
    rig.broker.fetches = 0;
    EXPECT_EQ(fetch(1, {.add = {"a:0"}, .max_wait_ms = 30'000}), "waits") << error;
    rig.pass(249);
    EXPECT_EQ(rig.answer(), "waits") << error;
    rig.pass(1);
    EXPECT_EQ(rig.answer(), response);
    EXPECT_EQ(rig.broker.fetches, 1) << error;
  }
}

TEST_P(ShareUpstream, ALostCallIsReportedAfterAPause) {
  EXPECT_EQ(fetch(1, {.add = {"a:0"}}), "waits");
  rig.lose_call(network_exception);
  EXPECT_EQ(rig.answer(), "waits");
  rig.pass(250);
  EXPECT_EQ(rig.answer(), "a:0 error 56");
}

TEST_P(ShareUpstream, APartitionWithoutALeaderDoesNotHoldUpTheOthers) {
  rig.broker.log("a", 0).error = leader_not_available;
  EXPECT_EQ(fetch(1, {.add = {"a:0", "a:1"}}), "waits");
  EXPECT_EQ(rig.broker.reading(), "a:1@0");
  rig.produce("a:1", 1);
  EXPECT_EQ(rig.answer(), "a:1 0-0x1; a:0 error 56");
}

TEST_P(ShareUpstream, AFetchOutlastsThePollsOfTheGateway) {
  EXPECT_EQ(fetch(1, {.add = {"a:0"}, .max_wait_ms = 2'000}), "waits");
  rig.pass(1'999);
  EXPECT_EQ(rig.answer(), "waits");
  EXPECT_EQ(rig.broker.fetches, 4);
  rig.pass(1);
  EXPECT_EQ(rig.answer(), "a:0");
}

TEST_P(ShareUpstream, FewerThanMinBytesAreDeliveredAtTheDeadline) {
  rig.produce("a:0", 1);
  EXPECT_EQ(fetch(1, {.add = {"a:0"}, .max_wait_ms = 1'200, .min_bytes = 10'000}), "waits");
  rig.pass(1'199);
  EXPECT_EQ(rig.answer(), "waits");
  rig.pass(1);
  EXPECT_EQ(rig.answer(), "a:0 0-0x1");
}

TEST_P(ShareUpstream, APollThatReturnsAtOnceIsNotRepeatedAtOnce) {
  rig.broker.longest_poll_ms = 0;
  EXPECT_EQ(fetch(1, {.add = {"a:0"}}), "waits");
  rig.pass(250);
  EXPECT_EQ(rig.answer(), "a:0");
  EXPECT_EQ(rig.broker.fetches, 1);
}

TEST_P(ShareUpstream, AnOffsetBeyondTheLogIsNotReadInALoop) {
  rig.initialize("g", "a", 0, 50);
  EXPECT_EQ(fetch(1, {.add = {"a:0"}}), "waits");
  rig.pass(250);
  EXPECT_EQ(rig.answer(), "a:0");
  EXPECT_EQ(rig.broker.fetches, 1);
}

TEST_P(ShareUpstream, AStartOffsetIsAskedForAgainOnceTheLeaderIsBack) {
  rig.set("share.auto.offset.reset", "earliest", "g");
  rig.topic("b", 1, -1);
  rig.produce("b:0", 1);
  rig.broker.log("b", 0).offsets_error = leader_not_available;
  EXPECT_EQ(fetch(1, {.add = {"b:0"}, .max_wait_ms = 30'000}), "waits");
  rig.pass(250);
  EXPECT_EQ(rig.answer(), "b:0 error 56");
  rig.broker.log("b", 0).offsets_error = 0;
  EXPECT_EQ(fetch(1, {.epoch = 1}), "b:0 0-0x1");
}

TEST_P(ShareUpstream, ATopicThatTheSnapshotLacksIsRetriableAfterAPause) {
  EXPECT_EQ(fetch(1, {.add = {"?:0", "a:3"}}), "waits");
  rig.pass(250);
  EXPECT_EQ(rig.answer(), "?:0 error 100; a:3 error 3");
}

TEST_P(ShareUpstream, RecordsOfAnOldMessageFormatAreAnError) {
  rig.produce("a:0", 1);
  rig.broker.log("a", 0).batches.front().bytes[16] = 1;
  fetch(1, {.add = {"a:0"}});
  rig.pass(250);
  EXPECT_EQ(rig.answer(), "a:0 error 2");
}

TEST_P(ShareUpstream, WithoutTheRightToReadATopicNothingIsReadOrAcknowledged) {
  rig.produce("a:0", 2, 2);
  EXPECT_EQ(fetch(1, {.add = {"a:0"}, .max_records = 2}), "a:0 0-1x1");
  rig.host.denied.push_back({3, 2, "a"});
  EXPECT_EQ(fetch(1, {.epoch = 1, .acks = {"a:0 0-0 1"}}), "a:0 error 29 ack 29");
  EXPECT_EQ(acknowledge(1, {.epoch = 2, .acks = {"a:0 0-1 3"}}), "a:0 29");
  EXPECT_EQ(rig.broker.fetches, 1);
}

TEST_P(ShareUpstream, WhileTheAclsAreUnknownNobodyIsDenied) {
  rig.host.denied.push_back({3, 3, "*"});
  const testing::Buffer body = rig.refuse(rig.spec_of(Fetching{}), coordinator_not_available);
  EXPECT_EQ(body.at(5), 122);  // the low byte of the error code
}

// The shard loads while the snapshot lacks topic "a", of which offsets 0 and 1 are acknowledged.
class ShareMissingTopic : public ShareUpstream {
 protected:
  ShareMissingTopic() {
    rig.produce("a:0", 2, 2);
    fetch(1, {.add = {"a:0"}, .max_records = 2});
    acknowledge(1, {.acks = {"a:0 0-1 1"}});
    rig.metadata.remove("a");
    rig.metadata.take_changes();
    rig.reload();
    rig.take(rig.loaded);
  }
};
BOTH_DOORS(ShareMissingTopic);

TEST_P(ShareMissingTopic, LosesItsStateAfterThirtySecondsOfBeingUnknown) {
  rig.pass(29'999);
  EXPECT_FALSE(rig.shard.stored.empty());
  rig.pass(1);
  EXPECT_TRUE(rig.shard.stored.empty());
  EXPECT_THAT(rig.timers, IsEmpty());
}

TEST_P(ShareMissingTopic, KeepsItsStateIfItComesBack) {
  rig.pass(25'000);
  rig.metadata.put("a", {.partitions = 3, .id = 1});
  rig.take(rig.on_metadata());
  rig.pass(60'000);
  EXPECT_THAT(rig.timers, IsEmpty());
  EXPECT_EQ(available({"a:0"}), "a:0 2-3x1");
}

TEST_P(ShareMissingTopic, KeepsItsStateWhileAnAclHidesIt) {
  rig.broker.missing_topic_error = topic_authorization_failed;
  rig.pass(600'000);
  EXPECT_FALSE(rig.shard.stored.empty());
}

TEST_P(ShareMissingTopic, GetsThirtyMoreSecondsWheneverOneBrokerKnowsIt) {
  rig.pass(24'000);
  rig.broker.missing_topic_error = 0;
  rig.pass(1'000);
  rig.broker.missing_topic_error = unknown_topic_id;
  rig.pass(34'999);
  EXPECT_FALSE(rig.shard.stored.empty());
  rig.pass(1);
  EXPECT_TRUE(rig.shard.stored.empty());
}

TEST_P(ShareMissingTopic, GivesNothingToANewTopicOfItsName) {
  rig.topic("a", 1);
  EXPECT_EQ(available({"a:0"}), "a:0 0-3x1");
  const std::size_t with_both = rig.shard.stored.size();
  rig.pass(30'000);
  EXPECT_LT(rig.shard.stored.size(), with_both);
  EXPECT_EQ(available({"a:0"}), "a:0 0-3x2");
}

class ShareUpstreamLetters : public ::testing::TestWithParam<Door> {
 protected:
  ShareUpstreamLetters() { letters.is_kafka_3 = true; }

  void deliver() {
    rig.open();
    rig.topic("a", 1);
    rig.set("errors.deadletterqueue.topic.name", "dlq.g", "g");
    rig.produce("a:0", 1);
    EXPECT_EQ(rig.fetch({.add = {"a:0"}}), "a:0 0-0x1");
  }
  void reject() { EXPECT_EQ(rig.acknowledge({.acks = {"a:0 0-0 3"}}), "a:0 0"); }

  ShareRig rig{GetParam(), false};
  LetterTopics& letters = rig.broker.letters;
  const std::string letter = "dlq.g:0 a:0@0 of g x1 Offset rejected by client.";
};
BOTH_DOORS(ShareUpstreamLetters);

TEST_P(ShareUpstreamLetters, NeedOnlyThePrefixWhereTheConfigIsUnknown) {
  letters.add("dlq.g", 1, {});
  deliver();
  reject();
  EXPECT_THAT(letters.take(), ElementsAre(letter));
}

TEST_P(ShareUpstreamLetters, AreNotWrittenWithoutPrefixAndConfig) {
  rig.set("errors.deadletterqueue.topic.name.prefix", "");
  letters.add("dlq.g", 1, {});
  deliver();
  reject();
  rig.pass(60'000);
  EXPECT_THAT(letters.take(), IsEmpty());
  EXPECT_THAT(rig.host.log_lines.back().second, ::testing::HasSubstr("prefix must not be empty"));
}

TEST_P(ShareUpstreamLetters, GetATopicWithoutTheConfig) {
  rig.set("errors.deadletterqueue.auto.create.topics.enable", "true");
  deliver();
  reject();
  EXPECT_THAT(letters.created, ElementsAre("dlq.g -1 -1 message.timestamp.type=CreateTime"));
  EXPECT_THAT(letters.take(), ElementsAre(letter));
}

TEST_P(ShareUpstreamLetters, GetNoTopicWithoutPrefixAndConfig) {
  rig.set("errors.deadletterqueue.topic.name.prefix", "");
  rig.set("errors.deadletterqueue.auto.create.topics.enable", "true");
  deliver();
  reject();
  rig.pass(60'000);
  EXPECT_THAT(letters.created, IsEmpty());
}

TEST_P(ShareUpstreamLetters, WaitForATopicThatOnlyTheSnapshotLacks) {
  letters.add("dlq.g", 1, {});
  rig.metadata.remove("dlq.g");
  deliver();
  reject();
  rig.pass(5'000);
  rig.metadata.put("dlq.g");
  rig.pass(1'000);
  EXPECT_THAT(letters.take(), ElementsAre(letter));
}

TEST_P(ShareUpstreamLetters, WaitAsLongAsTheUpstreamIsDown) {
  letters.add("dlq.g", 1, {});
  deliver();
  letters.is_down = true;
  reject();
  for (int attempt = 0; attempt < 20; ++attempt) {
    ASSERT_EQ(rig.broker.pending.size(), 1U);
    rig.lose_call(network_exception);
    EXPECT_THAT(rig.broker.pending, IsEmpty());
    rig.host.now_ms += 2'000;
    rig.serve();
  }
  letters.is_down = false;
  rig.serve();
  EXPECT_THAT(letters.take(), ElementsAre(letter));
}

TEST_P(ShareUpstreamLetters, KeepTheirCopyWhenTheSourcesLeaderMoves) {
  letters.add("dlq.g", 1, {});
  deliver();
  rig.set("errors.deadletterqueue.copy.record.enable", "true", "g");
  rig.broker.log("a", 0).error = not_leader_or_follower;
  reject();
  rig.broker.log("a", 0).error = 0;
  rig.pass(2'000);
  EXPECT_THAT(letters.take(), ElementsAre(letter + " null=xxxxxxxxxx"));
}

// Sends the request with that client id.
template <class Request>
std::string send_as(ShareRig& rig, const std::string& client_id, const Request& request) {
  testing::RequestSpec spec = rig.spec_of(request);
  spec.client_id = client_id;
  return rig.decide_and_read(spec);
}

TEST_P(ShareUpstream, ReadsAndOffsetLookupsCarryTheClientsId) {
  rig.topic("b", 1, -1);
  send_as(rig, "shop", at(1, Fetching{.add = {"b:0"}}));
  EXPECT_THAT(rig.broker.client_ids, ElementsAre("shop", "shop"));
  send_as(rig, "muster", at(1, Fetching{.member = "n", .add = {"a:0"}}));
  EXPECT_EQ(rig.broker.client_ids.back(), "muster-unnamed");
}

TEST_P(ShareUpstream, AThrottledClientIsToldAndLeavesItsPartitionsToTheOthers) {
  rig.produce("a:0", 1);
  rig.broker.throttle_ms["greedy"] = 9000;
  EXPECT_EQ(send_as(rig, "greedy", at(1, Fetching{.add = {"a:0"}})), "waits");
  const std::uint64_t throttled = rig.newest();
  EXPECT_EQ(available({"a:0"}), "a:0 0-0x1");
  EXPECT_EQ(rig.throttle_ms(), 0);
  rig.pass(250);
  EXPECT_EQ(rig.answer(throttled), "a:0");
  EXPECT_EQ(rig.throttle_ms(), 9000);
  EXPECT_EQ(rig.broker.fetches, 2);
}

TEST_P(ShareUpstreamLetters, CarryTheRejectingClientsIdAndOutlastItsThrottle) {
  constexpr std::int16_t throttling_quota_exceeded = 89;
  letters.add("dlq.g", 1, {});
  deliver();
  rig.set("errors.deadletterqueue.copy.record.enable", "true", "g");
  rig.broker.client_ids.clear();
  rig.broker.throttle_ms["picky"] = 9000;
  letters.errors.assign(10, throttling_quota_exceeded);
  EXPECT_EQ(send_as(rig, "picky", Acknowledging{.acks = {"a:0 0-0 3"}}), "a:0 0");
  rig.pass(120'000);
  rig.broker.throttle_ms.clear();
  rig.pass(60'000);
  EXPECT_THAT(letters.take(), ElementsAre(letter + " null=xxxxxxxxxx"));
  EXPECT_THAT(rig.broker.client_ids, ::testing::Each("picky"));
}

}  // namespace muster::share::upstream_test
