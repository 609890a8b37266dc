// The flow of a share fetch: from the request to the broker and back.
#include <gtest/gtest.h>

#include "share_rig.hpp"

namespace muster::share {
namespace {

class ShareFetching : public ::testing::TestWithParam<Door> {
 protected:
  ShareFetching() { rig.topic("a", 3); }
  ~ShareFetching() override { EXPECT_EQ(rig.retained, 0); }

  ShareRig rig{GetParam()};
};
BOTH_DOORS(ShareFetching);

TEST_P(ShareFetching, GivesWhatTheLogHas) {
  rig.produce("a:0", 2, 5);
  EXPECT_EQ(rig.fetch({.add = {"a:0"}}), "a:0 0-9x1");
  EXPECT_EQ(rig.records(), "a:0 0-9");
  EXPECT_EQ(rig.lock_timeout_ms(), 30'000);
}

TEST_P(ShareFetching, WaitsForWhatIsProduced) {
  EXPECT_EQ(rig.fetch({.add = {"a:0"}}), "waits");
  EXPECT_EQ(rig.broker.reading(), "a:0@0");
  rig.produce("a:0", 1, 3);
  EXPECT_EQ(rig.answer(), "a:0 0-2x1");
}

TEST_P(ShareFetching, ANewSessionsFirstAnswerNamesEveryPartition) {
  EXPECT_EQ(rig.fetch({.add = {"a:0", "a:1"}}), "waits");
  rig.pass(499);
  EXPECT_EQ(rig.answer(), "waits");
  rig.pass(1);
  EXPECT_EQ(rig.answer(), "a:0; a:1");
}

TEST_P(ShareFetching, AnIdleSessionsLaterAnswersAreEmpty) {
  rig.fetch({.add = {"a:0"}, .max_wait_ms = 0});
  EXPECT_EQ(rig.fetch({.epoch = 1, .max_wait_ms = 0}), "");
  EXPECT_EQ(rig.fetch({.epoch = 2, .add = {"a:1"}, .max_wait_ms = 0}), "a:1");
  EXPECT_EQ(rig.fetch({.epoch = 3, .max_wait_ms = 0}), "");
}

TEST_P(ShareFetching, AcknowledgedRecordsDoNotComeAgain) {
  rig.produce("a:0", 1, 10);
  rig.fetch({.add = {"a:0"}});
  EXPECT_EQ(rig.fetch({.epoch = 1, .acks = {"a:0 0-9 1"}, .max_wait_ms = 0}), "a:0");
  rig.pass(60'000);
  EXPECT_EQ(rig.fetch({.epoch = 2, .max_wait_ms = 0}), "");
}

TEST_P(ShareFetching, ReleasedRecordsComeAgainInTheSameAnswer) {
  rig.produce("a:0", 1, 10);
  rig.fetch({.add = {"a:0"}});
  EXPECT_EQ(rig.fetch({.epoch = 1, .acks = {"a:0 0-9 2"}}), "a:0 0-9x2");
}

TEST_P(ShareFetching, RecordsWhoseLockRanOutWakeAWaitingFetch) {
  rig.produce("a:0", 1, 10);
  rig.fetch({.member = "m", .add = {"a:0"}});
  EXPECT_EQ(rig.fetch({.member = "n", .add = {"a:0"}, .max_wait_ms = 60'000, .connection = 2}),
            "waits");
  rig.pass(29'999);
  EXPECT_EQ(rig.answer(), "waits");
  rig.pass(1);
  EXPECT_EQ(rig.answer(), "a:0 0-9x2");
}

TEST_P(ShareFetching, AWaitingFetchGetsNoRecordsOnceItsClientHasLostARight) {
  constexpr std::int32_t read = 3, topic = 2, group = 3;
  EXPECT_EQ(rig.fetch({.add = {"a:0"}, .max_wait_ms = 60'000}), "waits");
  rig.host.denied = {{read, topic, "a"}};
  rig.produce("a:0", 1);
  rig.serve();
  EXPECT_EQ(rig.answer(), "");
  EXPECT_EQ(rig.fetch({.epoch = 1}), "a:0 error 29");

  rig.host.denied = {};
  EXPECT_EQ(rig.fetch({.epoch = 2}), "a:0 0-0x1");
  EXPECT_EQ(rig.fetch({.epoch = 3, .max_wait_ms = 60'000}), "waits");
  rig.host.denied = {{read, group, "g"}};
  rig.produce("a:0", 1);
  rig.serve();
  EXPECT_EQ(rig.answer(), "");
  EXPECT_EQ(rig.fetch({.epoch = 4}), "error 30");
}

TEST_P(ShareFetching, GivesOneFetchAtATimeAPartitionAndTheNextWhatIsLeft) {
  EXPECT_EQ(rig.fetch({.member = "m", .add = {"a:0"}, .max_records = 5}), "waits");
  const std::uint64_t first = rig.newest();
  EXPECT_EQ(rig.fetch({.member = "n", .add = {"a:0"}, .max_records = 5}), "waits");
  EXPECT_EQ(rig.broker.reading(), "a:0@0");
  rig.produce("a:0", 2, 5);
  EXPECT_EQ(rig.answer(first), "a:0 0-4x1");
  EXPECT_EQ(rig.answer(), "a:0 5-9x1");
}

TEST_P(ShareFetching, CountsRecordsOverAllPartitionsOfARequest) {
  rig.produce("a:0", 1, 4);
  rig.produce("a:1", 1, 4);
  EXPECT_EQ(rig.fetch({.add = {"a:0", "a:1"}, .max_records = 6, .mode = 1}),
            "a:0 0-3x1; a:1 0-1x1");
}

TEST_P(ShareFetching, WantsNothingWithoutBytesOrRecords) {
  rig.produce("a:0", 1, 4);
  EXPECT_EQ(rig.fetch({.add = {"a:0"}, .max_bytes = 0}), "");
  EXPECT_EQ(rig.fetch({.epoch = 1, .max_records = 0}), "");
  EXPECT_EQ(rig.fetch({.epoch = 2, .mode = 2}), "error -1");
}

TEST_P(ShareFetching, WaitsForMinBytesAndThenTakesWhatThereIs) {
  rig.produce("a:0", 1, 1);
  EXPECT_EQ(rig.fetch({.add = {"a:0"}, .min_bytes = 100'000}), "waits");
  rig.pass(500);
  EXPECT_EQ(rig.answer(), "a:0 0-0x1");
}

TEST_P(ShareFetching, APartitionWithoutStateFailsWhenTheTimeIsUp) {
  rig.metadata.put("b", {.partitions = 1});
  rig.take(rig.on_metadata());
  EXPECT_EQ(rig.fetch({.add = {"b:0"}}), "waits");
  rig.pass(500);
  EXPECT_EQ(rig.answer(), "b:0 error -1");
}

TEST_P(ShareFetching, BeginsAtTheEndWhereNothingElseIsSaid) {
  rig.topic("b", 1, -1);
  rig.produce("b:0", 1, 3);
  EXPECT_EQ(rig.fetch({.add = {"b:0"}}), "waits");
  rig.produce("b:0", 1, 2);
  EXPECT_EQ(rig.answer(), "b:0 3-4x1");
}

TEST_P(ShareFetching, BeginsWhereTheResetPolicySays) {
  rig.topic("b", 1, -1);
  rig.topic("c", 1, -1);
  rig.broker.produce("b", 0, {.records = 3, .timestamp = rig.host.now_ms - 10'000});
  rig.broker.produce("b", 0, {.records = 2, .timestamp = rig.host.now_ms - 1'000});
  rig.set("share.auto.offset.reset", "by_duration:PT5S", "g");
  EXPECT_EQ(rig.fetch({.add = {"b:0"}}), "b:0 3-4x1");
  EXPECT_EQ(rig.fetch({.epoch = 1, .add = {"c:0"}, .forget = {"b:0"}}), "waits");
  rig.pass(500);
  EXPECT_EQ(rig.answer(), "c:0 error 78");
  rig.set("share.auto.offset.reset", "earliest", "g");
  rig.produce("c:0", 1, 1);
  EXPECT_EQ(rig.fetch({.epoch = 2}), "c:0 0-0x1");
}

TEST_P(ShareFetching, GoesOnWhereTheLogBeginsAfterItsStartIsLost) {
  rig.produce("a:0", 4, 5);
  rig.broker.log("a", 0).start = 10;
  std::erase_if(rig.broker.log("a", 0).batches,
                [](const auto& one) { return one.last_offset < 10; });
  EXPECT_EQ(rig.fetch({.add = {"a:0"}}), "a:0");
  EXPECT_EQ(rig.fetch({.epoch = 1}), "a:0 10-19x1");
}

TEST_P(ShareFetching, SkipsWhatIsAbortedForReadersOfWhatIsCommitted) {
  rig.set("share.isolation.level", "read_committed", "g");
  rig.broker.produce("a", 0, {.records = 2, .producer = 7});
  rig.broker.mark("a", 0, 7, false);
  rig.broker.produce("a", 0, {.records = 2});
  rig.broker.log("a", 0).aborted = {{7, 0}};
  EXPECT_EQ(rig.fetch({.add = {"a:0"}}), "a:0 2-4x1");
}

TEST_P(ShareFetching, ACallThatIsLostFailsItsPartitions) {
  EXPECT_EQ(rig.fetch({.add = {"a:0"}}), "waits");
  rig.lose_call(7);
  EXPECT_EQ(rig.answer(), "a:0 error 56");
  rig.produce("a:0", 1, 1);
  EXPECT_EQ(rig.fetch({.epoch = 1}), "a:0 0-0x1");
}

TEST_P(ShareFetching, AStateThatIsMadeAnewIsNoticed) {
  rig.produce("a:0", 1, 4);
  rig.fetch({.add = {"a:0"}});
  rig.acknowledge({.epoch = 1, .acks = {"a:0 0-3 1"}});
  rig.initialize("g", "a", 0, 0);
  EXPECT_EQ(rig.fetch({.epoch = 2}), "a:0 0-3x1");
}

TEST_P(ShareFetching, AFullWindowIsReadAgainOnceItMoves) {
  rig.set("share.partition.max.record.locks", "100", "g");
  rig.produce("a:0", 30, 5);
  EXPECT_EQ(rig.fetch({.add = {"a:0"}}), "a:0 0-99x1");
  EXPECT_EQ(rig.fetch({.member = "n", .add = {"a:0"}, .connection = 2}), "waits");
  EXPECT_EQ(rig.broker.reading(), "");
  EXPECT_EQ(rig.acknowledge({.epoch = 1, .acks = {"a:0 0-9 1"}}), "a:0 0");
  EXPECT_EQ(rig.answer(rig.newest() - 1), "a:0 100-109x1");
}

TEST_P(ShareFetching, ReadsLittleMoreOfALongLogThanItGives) {
  rig.produce("a:0", 500, 100);
  rig.fetch({.add = {"a:0"}});

  EXPECT_EQ(rig.fetch({.epoch = 1}), "a:0 500-999x1");
  EXPECT_LT(rig.broker.fetched_bytes, 50'000U);
}

TEST_P(ShareFetching, ThatMayWaitLongerThanACallReadsAgain) {
  EXPECT_EQ(rig.fetch({.add = {"a:0"}, .max_wait_ms = 120'000}), "waits");
  EXPECT_LT(rig.broker.next_due_ms(), rig.host.now_ms + 30'000);
  rig.pass(119'999);
  EXPECT_EQ(rig.answer(), "waits");
  rig.pass(1);
  EXPECT_EQ(rig.answer(), "a:0");
}

}  // namespace
}  // namespace muster::share
