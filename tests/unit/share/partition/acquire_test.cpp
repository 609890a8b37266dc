#include <gmock/gmock.h>

#include "held.hpp"

namespace muster::share {
namespace acquire_test {

constexpr std::int8_t accept = acknowledge_accept;
constexpr std::int8_t release = acknowledge_release;

TEST(ShareAcquire, BatchOptimizedModeGivesTheWholeBatchThatHasTheLimit) {
  Held held;
  held.limits.max_records = 5;
  EXPECT_EQ(held.acquire("a", {{0, 9}, {10, 19}}), "0-9x1");
  EXPECT_EQ(held.acquisition.record_count, 10);
  EXPECT_EQ(held.partition.next_fetch_offset(), 10);
}

TEST(ShareAcquire, RecordLimitModeGivesNoRecordMoreAndTheRestToTheNextFetch) {
  Held held;
  held.limits.max_records = 5;
  held.limits.exact = true;
  EXPECT_EQ(held.acquire("a", {{0, 9}}), "0-4x1");
  EXPECT_EQ(held.text(), "0-9: 0-4 acquired a x1, 5-9 available x0");
  EXPECT_EQ(held.partition.next_fetch_offset(), 5);
  EXPECT_EQ(held.acquire("b", {{0, 9}}), "5-9x1");
}

TEST(ShareAcquire, RecordLimitModeSpansBatches) {
  Held held;
  held.limits.max_records = 5;
  held.limits.exact = true;
  EXPECT_EQ(held.acquire("a", {{0, 1}, {2, 3}, {4, 9}}), "0-4x1");
  EXPECT_EQ(held.text(), "0-9: 0-4 acquired a x1, 5-9 available x0");
}

TEST(ShareAcquire, RecordLimitModeCutsWhatWasGivenBack) {
  Held held;
  held.acquire("a", {{0, 3}});
  held.acquire("a", {{4, 7}});
  held.release("a");
  held.limits.exact = true;
  held.limits.max_records = 6;
  EXPECT_EQ(held.acquire("b", {{0, 3}, {4, 7}}), "0-3x2 4-5x2");
  EXPECT_EQ(held.acquisition.record_count, 6);
}

TEST(ShareAcquire, BatchSizeCutsAtBordersOfTheLogsBatchesOnly) {
  Held held;
  held.limits.batch_size = 2;
  EXPECT_EQ(held.acquire("a", {{0, 2}, {3, 5}, {6, 6}, {7, 7}}), "0-2x1 3-5x1 6-7x1");
  EXPECT_EQ(held.partition.in_flight_batches(), 3U);
}

TEST(ShareAcquire, LimitOfLocksLeavesTheNextRecordAlone) {
  Held held;
  held.limits.max_record_locks = 100;
  held.limits.max_records = 1000;
  std::vector<FetchedBatch> single;
  for (std::int64_t offset = 0; offset <= 100; ++offset) single.push_back({offset, offset});
  EXPECT_EQ(held.acquire("a", single), "0-99x1");
  EXPECT_EQ(held.partition.in_flight_records(), 100);
  EXPECT_FALSE(held.partition.can_acquire(100));
  EXPECT_TRUE(held.partition.can_acquire(101));
  EXPECT_EQ(held.acquire("a", {{100, 100}}), "");
}

TEST(ShareAcquire, FullWindowIsFilledUpInsideAndNeverExceeded) {
  Held held;
  held.limits.max_record_locks = 100;
  held.acquire("a", {{0, 99}});
  EXPECT_EQ(held.acknowledge("a", {{20, 20, {release}}}), "");
  EXPECT_TRUE(held.partition.can_acquire(100));
  EXPECT_EQ(held.partition.next_fetch_offset(), 20);
  EXPECT_EQ(held.acquire("b", {{0, 120}}), "20-20x2");
  EXPECT_EQ(held.partition.end_offset(), 99);
}

TEST(ShareAcquire, LimitThatWasLoweredBelowWhatIsInFlightHoldsUntilItIsRaised) {
  Held held;
  held.acquire("a", {{0, 199}});
  held.limits.max_record_locks = 100;
  EXPECT_EQ(held.acquire("a", {{200, 209}}), "");
  held.limits.max_record_locks = 200;
  EXPECT_EQ(held.acquire("a", {{200, 209}}), "");
  held.limits.max_record_locks = 201;
  EXPECT_EQ(held.acquire("a", {{200, 209}}), "200-209x1");
}

TEST(ShareAcquire, MembersNeverOverlap) {
  Held held;
  held.limits.max_records = 3;
  EXPECT_EQ(held.acquire("a", {{0, 2}, {3, 5}}), "0-2x1");
  EXPECT_EQ(held.acquire("b", {{3, 5}}), "3-5x1");
  EXPECT_EQ(held.acquire("a", {{0, 2}, {3, 5}}), "");
  EXPECT_EQ(held.partition.held_by("a"), 3);
  EXPECT_EQ(held.partition.held_by("b"), 3);
}

TEST(ShareAcquire, WhatWasGivenBackComesAgainWithTheNextCount) {
  Held held;
  held.acquire("a", {{0, 9}});
  held.release("a");
  EXPECT_EQ(held.written(), "0-9 available x1");
  EXPECT_EQ(held.partition.next_fetch_offset(), 0);
  EXPECT_EQ(held.acquire("b", {{0, 9}}), "0-9x2");
}

TEST(ShareAcquire, PartOfABatchThatIsInFlightIsGivenWhereItIsAvailable) {
  Held held;
  held.acquire("a", {{0, 9}});
  EXPECT_EQ(held.acknowledge("a", {{2, 3, {release}}, {6, 7, {release}}}), "");
  EXPECT_EQ(held.acquire("b", {{0, 9}}), "2-3x2 6-7x2");
  EXPECT_EQ(held.text(),
            "0-9: 0-1 acquired a x1, 2-3 acquired b x2, 4-5 acquired a x1, 6-7 acquired b x2, "
            "8-9 acquired a x1");
}

TEST(ShareAcquire, RedeliveryAndNewRecordsComeTogether) {
  Held held;
  held.acquire("a", {{0, 4}});
  held.acquire("b", {{5, 9}});
  held.release("a");
  EXPECT_EQ(held.acquire("c", {{0, 4}, {5, 9}, {10, 14}}), "0-4x2 10-14x1");
}

TEST(ShareAcquire, FirstBatchIsCutAtTheStart) {
  Held held(5);
  EXPECT_EQ(held.acquire("a", {{0, 9}}), "5-9x1");
}

TEST(ShareAcquire, WindowBeginsAtTheFirstRecordThatTheLogHas) {
  Held held(5);
  EXPECT_EQ(held.acquire("a", {{8, 9}}), "8-9x1");
  EXPECT_EQ(held.partition.start_offset(), 8);
}

TEST(ShareAcquire, WhatLiesBelowTheStartIsNotGiven) {
  Held held(5);
  EXPECT_EQ(held.acquire("a", {{0, 4}}), "");
  EXPECT_EQ(held.text(), "5-5: ");
}

TEST(ShareAcquire, NothingIsAskedNothingIsGiven) {
  Held held;
  EXPECT_EQ(held.acquire("a", {}), "");
  held.limits.max_records = 0;
  EXPECT_EQ(held.acquire("a", {{0, 4}}), "");
}

TEST(ShareAcquire, AbortedBatchesAreArchivedAndTheStartPassesThem) {
  Held held;
  EXPECT_EQ(held.acquire("a", {{0, 4, true}, {5, 9}, {10, 14, true}, {15, 19}}), "5-9x1 15-19x1");
  EXPECT_EQ(held.acquisition.record_count, 10);
  EXPECT_EQ(held.partition.start_offset(), 5);
  EXPECT_EQ(held.partition.delivery_complete_count(), 5);
  EXPECT_EQ(held.acknowledge("a", {{5, 9, {accept}}}), "");
  EXPECT_EQ(held.partition.start_offset(), 15);
}

TEST(ShareAcquire, OnlyAbortedBatchesLeaveAnEmptyWindow) {
  Held held;
  EXPECT_EQ(held.acquire("a", {{0, 4, true}, {5, 9, true}}), "");
  EXPECT_EQ(held.text(), "10-10: ");
  EXPECT_EQ(held.partition.held_by("a"), 0);
  EXPECT_FALSE(held.partition.next_lock_expiry_ms().has_value());
  EXPECT_EQ(held.partition.next_fetch_offset(), 10);
}

TEST(ShareAcquire, BatchesThatWereCompactedAwayAreArchived) {
  Held held;
  held.acquire("a", {{0, 4}});
  held.acquire("b", {{5, 9}});
  held.acquire("c", {{10, 14}});
  held.release("a");
  held.release("b");
  EXPECT_EQ(held.acquire("d", {{7, 9}, {10, 14}}), "7-9x2");
  EXPECT_EQ(held.text(), "7-14: 7-9 acquired d x2, 10-14 acquired c x1");
}

TEST(ShareAcquire, NaturalGapsAreSkippedByTheStart) {
  Held held;
  held.acquire("a", {{0, 4}});
  held.acquire("a", {{10, 14}});
  EXPECT_EQ(held.acknowledge("a", {{0, 4, {accept}}}), "");
  EXPECT_EQ(held.partition.start_offset(), 10);
}

// Limit 7: from four deliveries on half of the batch, a quarter, then one by one.
TEST(ShareIsolation, BatchThatFailsAgainAndAgainShrinks) {
  Held held(0, {{0, 19, DeliveryState::available, 4}});
  held.limits.delivery_count_limit = held.rules.delivery_count_limit = 7;
  EXPECT_EQ(held.acquire("a", {{0, 19}}), "0-9x5");
  held.release("a");
  EXPECT_EQ(held.acquire("a", {{0, 19}}), "0-4x6");
  held.release("a");
  EXPECT_EQ(held.acquire("a", {{0, 19}}), "0-0x7");
  EXPECT_EQ(held.acquire("b", {{0, 19}}), "1-1x7");
}

TEST(ShareIsolation, RecordOnItsLastTryIsNotJoinedToOthers) {
  Held held(0, {{0, 1, DeliveryState::available, 2}, {2, 4, DeliveryState::available, 4}});
  EXPECT_EQ(held.acquire("a", {{0, 4}}), "0-1x3");
  EXPECT_EQ(held.acquire("a", {{0, 4}}), "2-2x5");
  EXPECT_EQ(held.acquire("a", {{0, 4}, {5, 9}}), "3-3x5");
}

TEST(ShareIsolation, GoodBatchBeforeABadOneIsNotHeldBack) {
  Held held(0, {{0, 4, DeliveryState::available, 1}, {5, 9, DeliveryState::available, 3}});
  EXPECT_EQ(held.acquire("a", {{0, 4}, {5, 9}}), "0-4x2");
  EXPECT_EQ(held.acquire("a", {{0, 4}, {5, 9}}), "5-6x4");
}

TEST(ShareIsolation, LimitOfTwoIsolatesNothing) {
  Held held(0, {{0, 9, DeliveryState::available, 1}});
  held.limits.delivery_count_limit = held.rules.delivery_count_limit = 2;
  EXPECT_EQ(held.acquire("a", {{0, 9}}), "0-9x2");
}

}  // namespace acquire_test
}  // namespace muster::share
