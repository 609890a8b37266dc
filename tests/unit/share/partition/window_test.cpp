#include <gmock/gmock.h>

#include <limits>

#include "held.hpp"

namespace muster::share {
namespace window_test {

constexpr std::int8_t accept = acknowledge_accept;
constexpr DeliveryState available = DeliveryState::available;
constexpr DeliveryState acknowledged = DeliveryState::acknowledged;
constexpr DeliveryState archived = DeliveryState::archived;

TEST(ShareLoad, NothingStoredIsAnEmptyWindow) {
  const Held held(7);
  EXPECT_EQ(held.text(), "7-7: ");
  EXPECT_EQ(held.partition.next_fetch_offset(), 7);
  EXPECT_EQ(held.partition.in_flight_records(), 0);
}

TEST(ShareLoad, UnacknowledgedOnesComeAgainAndAcknowledgedOnesDoNot) {
  Held held(0, {{0, 4, acknowledged, 1}, {5, 6, available, 2}, {7, 9, archived, 5}});
  EXPECT_EQ(held.partition.start_offset(), 5);
  EXPECT_EQ(held.partition.delivery_complete_count(), 3);
  EXPECT_EQ(held.acquire("a", {{0, 9}}), "5-6x3");
}

TEST(ShareLoad, WhatIsAllSettledEmptiesTheWindow) {
  const Held held(0, {{0, 4, acknowledged, 1}, {5, 9, archived, 1}});
  EXPECT_EQ(held.text(), "10-10: ");
}

TEST(ShareLoad, HolesAreFetchedInOrder) {
  Held held(0, {{5, 9, acknowledged, 1}, {15, 19, available, 1}, {25, 29, acknowledged, 1}});
  EXPECT_EQ(held.partition.start_offset(), 0);
  EXPECT_EQ(held.partition.next_fetch_offset(), 0);
  EXPECT_EQ(held.acquire("a", {{0, 4}}), "0-4x1");
  EXPECT_EQ(held.partition.next_fetch_offset(), 10);
  EXPECT_EQ(held.acquire("a", {{10, 19}, {20, 34}}), "10-14x1 15-19x2 20-24x1 30-34x1");
  EXPECT_EQ(held.partition.next_fetch_offset(), 35);
}

TEST(ShareLoad, HoleIsGivenPieceByPiece) {
  Held held(0, {{20, 29, acknowledged, 1}});
  held.limits.max_records = 3;
  EXPECT_EQ(held.acquire("a", {{0, 4}, {5, 9}, {10, 29}}), "0-4x1");
  held.limits.exact = true;
  EXPECT_EQ(held.acquire("b", {{5, 9}, {10, 29}}), "5-7x1");
  EXPECT_EQ(held.text(),
            "0-29: 0-4 acquired a x1, 5-7 acquired b x1, 8-9 available x0, "
            "10-19 gap x0, 20-29 acknowledged x1");
  held.limits = {
      .max_records = 500, .batch_size = 500, .delivery_count_limit = 5, .max_record_locks = 2000};
  EXPECT_EQ(held.acquire("c", {{5, 9}, {10, 29}}), "8-9x1 10-19x1");
}

TEST(ShareLoad, HoleStopsTheStartUntilItIsSettled) {
  Held held(0, {{5, 9, acknowledged, 1}, {10, 10, available, 1}});
  held.acquire("a", {{0, 4}});
  EXPECT_EQ(held.partition.start_offset(), 0);
  EXPECT_EQ(held.acknowledge("a", {{0, 4, {accept}}}), "");
  EXPECT_EQ(held.partition.start_offset(), 10);
}

TEST(ShareLoad, HoleWithoutRecordsIsSkipped) {
  Held held(0, {{5, 9, acknowledged, 1}, {10, 14, available, 1}});
  EXPECT_EQ(held.acquire("a", {{3, 9}, {10, 14}}), "3-4x1 10-14x2");
  EXPECT_EQ(held.partition.start_offset(), 3);
}

TEST(ShareLoad, HoleIsNotAcknowledged) {
  Held held(0, {{5, 9, available, 1}});
  EXPECT_EQ(held.acknowledge("a", {{0, 4, {accept}}}), "INVALID_RECORD_STATE");
}

TEST(ShareLoad, StartInsideABatchOfTheLogIsTheFirstThatIsGiven) {
  Held held(3, {{3, 4, available, 1}});
  EXPECT_EQ(held.acquire("a", {{0, 9}}), "3-4x2 5-9x1");
}

TEST(ShareLoad, WhatCannotBeIsRefused) {
  const auto load = [](std::vector<StateBatch> stored) {
    return SharePartition::load(10, stored).has_value();
  };
  EXPECT_TRUE(load({{10, 10, available, 1}}));
  EXPECT_FALSE(load({{9, 12, available, 1}}));
  EXPECT_FALSE(load({{12, 11, available, 1}}));
  EXPECT_FALSE(load({{10, 12, available, 1}, {12, 14, available, 1}}));
  EXPECT_FALSE(load({{10, 12, static_cast<DeliveryState>(5), 1}}));
  EXPECT_FALSE(load({{10, std::numeric_limits<std::int64_t>::max(), available, 1}}));
}

TEST(ShareLock, RunsOutBatchByBatchAndIsWritten) {
  Held held;
  held.acquire("a", {{0, 4}});
  held.now_ms = 2000;
  held.acquire("b", {{5, 9}});
  EXPECT_EQ(held.partition.next_lock_expiry_ms(), 31000);
  held.expire(30999);
  EXPECT_TRUE(held.outcome.changes.empty());
  held.expire(31000);
  EXPECT_EQ(held.written(), "0-4 available x1");
  EXPECT_TRUE(held.outcome.frees);
  EXPECT_EQ(held.partition.next_lock_expiry_ms(), 32000);
  EXPECT_EQ(held.text(), "0-9: 0-4 available x1, 5-9 acquired b x1");
}

TEST(ShareLock, RunsOutForGoodAtTheDeliveryLimit) {
  Held held;
  held.rules.delivery_count_limit = 1;
  held.acquire("a", {{0, 4}});
  held.expire(31000);
  EXPECT_EQ(held.written(), "0-4 archived x1");
  EXPECT_EQ(held.text(), "5-5: ");
}

TEST(ShareLock, LengthIsThatOfTheTimeOfTheAcquisition) {
  Held held;
  held.acquire("a", {{0, 4}});
  held.lock_ms = 60000;
  held.acquire("a", {{5, 9}});
  held.expire(31000);
  EXPECT_EQ(held.text(), "0-9: 0-4 available x1, 5-9 acquired a x1");
  EXPECT_EQ(held.partition.next_lock_expiry_ms(), 61000);
}

TEST(ShareLock, NoneIsKnownOnceAllIsAcknowledged) {
  Held held;
  held.acquire("a", {{0, 4}});
  EXPECT_EQ(held.acknowledge("a", {{0, 4, {accept}}}), "");
  EXPECT_FALSE(held.partition.next_lock_expiry_ms().has_value());
}

TEST(ShareClose, GivesBackWhatTheMemberHoldsAndNothingElse) {
  Held held;
  held.acquire("a", {{0, 4}});
  held.acquire("b", {{5, 9}});
  EXPECT_EQ(held.acknowledge("a", {{1, 1, {accept}}}), "");
  held.release("a");
  EXPECT_EQ(held.written(), "0-0 available x1, 2-4 available x1");
  EXPECT_EQ(held.text(),
            "0-9: 0-0 available x1, 1-1 acknowledged x1, 2-4 available x1, 5-9 acquired b x1");
  held.release("a");
  EXPECT_TRUE(held.outcome.changes.empty());
}

TEST(ShareLogStart, TakesWhatLiesBelow) {
  Held held;
  held.acquire("a", {{0, 4}});
  held.acquire("b", {{5, 9}});
  held.acquire("c", {{10, 14}});
  held.release("b");
  held.move_log_start(7);
  EXPECT_EQ(held.text(), "7-14: 7-9 available x1, 10-14 acquired c x1");
  EXPECT_EQ(held.partition.held_by("a"), 0);
  EXPECT_EQ(held.acknowledge("a", {{0, 4, {accept}}}), "");
  EXPECT_TRUE(held.outcome.write.batches.empty());
  EXPECT_EQ(held.acquire("d", {{7, 9}}), "7-9x2");
}

TEST(ShareLogStart, InsideARecordBatchThatIsHeldLeavesTheRestOfIt) {
  Held held;
  held.acquire("a", {{0, 9}});
  held.move_log_start(4);
  EXPECT_EQ(held.partition.held_by("a"), 6);
  EXPECT_EQ(held.acknowledge("a", {{0, 9, {accept}}}), "");
  EXPECT_EQ(held.written(), "4-9 acknowledged x1");
  EXPECT_EQ(held.text(), "10-10: ");
}

TEST(ShareLogStart, BeyondAllMovesTheWindow) {
  Held held;
  held.acquire("a", {{0, 9}});
  held.move_log_start(15);
  EXPECT_EQ(held.text(), "15-15: ");
  EXPECT_EQ(held.partition.next_fetch_offset(), 15);
}

TEST(ShareLogStart, SettledRecordsBelowItAreCountedNoMore) {
  Held held;
  held.acquire("a", {{0, 9}});
  EXPECT_EQ(held.acknowledge("a", {{2, 6, {accept}}}), "");
  EXPECT_EQ(held.partition.delivery_complete_count(), 5);
  held.move_log_start(4);
  EXPECT_EQ(held.partition.start_offset(), 7);
  EXPECT_EQ(held.partition.delivery_complete_count(), 0);
  EXPECT_EQ(held.acknowledge("a", {{8, 8, {accept}}}), "");
  EXPECT_EQ(held.outcome.write.delivery_complete_count, 1);
}

TEST(ShareLogStart, NeverGoesBack) {
  Held held(10);
  held.move_log_start(5);
  EXPECT_EQ(held.partition.start_offset(), 10);
}

TEST(ShareLogStart, CutsAHole) {
  Held held(0, {{10, 14, available, 1}});
  held.move_log_start(5);
  EXPECT_EQ(held.partition.next_fetch_offset(), 5);
  EXPECT_EQ(held.acquire("a", {{5, 9}}), "5-9x1");
}

TEST(ShareWindow, ThatNoLogCouldHaveIsNotLoaded) {
  const StateBatch endless[] = {{0, INT64_MAX - 1, DeliveryState::archiving, 1}};
  EXPECT_FALSE(SharePartition::load(0, endless));
  EXPECT_FALSE(SharePartition::load(INT64_MIN, {}));
}

}  // namespace window_test
}  // namespace muster::share
