#include <gmock/gmock.h>

#include "held.hpp"

namespace muster::share {
namespace acknowledge_test {

constexpr std::int8_t gap = acknowledge_gap;
constexpr std::int8_t accept = acknowledge_accept;
constexpr std::int8_t release = acknowledge_release;
constexpr std::int8_t reject = acknowledge_reject;
constexpr std::int8_t renew = acknowledge_renew;

// Ten records in one batch, twenty more in another, both held by "a".
Held thirty_of_a() {
  Held held;
  held.limits.batch_size = 10;
  EXPECT_EQ(held.acquire("a", {{0, 9}, {10, 29}}), "0-9x1 10-29x1");
  return held;
}

TEST(ShareAcknowledge, WholeBatchIsAccepted) {
  Held held = thirty_of_a();
  EXPECT_EQ(held.acknowledge("a", {{0, 9, {accept}}}), "");
  EXPECT_EQ(held.written(), "0-9 acknowledged x1");
  EXPECT_EQ(held.text(), "10-29: 10-29 acquired a x1");
  EXPECT_TRUE(held.outcome.frees);
}

TEST(ShareAcknowledge, WriteCarriesTheStartBeforeItAndCountsWhatItSettles) {
  Held held = thirty_of_a();
  EXPECT_EQ(held.acknowledge("a", {{0, 4, {accept}}}), "");
  EXPECT_EQ(held.outcome.write.start_offset, 0);
  EXPECT_EQ(held.outcome.write.delivery_complete_count, 5);
  EXPECT_EQ(held.acknowledge("a", {{10, 19, {accept}}}), "");
  EXPECT_EQ(held.outcome.write.start_offset, 5);
  EXPECT_EQ(held.outcome.write.delivery_complete_count, 10);
  EXPECT_EQ(held.partition.delivery_complete_count(), 10);
}

TEST(ShareAcknowledge, EachOffsetMayHaveItsOwnType) {
  Held held;
  held.acquire("a", {{0, 4}});
  EXPECT_EQ(held.acknowledge("a", {{0, 4, {release, accept, accept, reject, gap}}}), "");
  EXPECT_EQ(held.written(), "0-0 available x1, 1-2 acknowledged x1, 3-4 archived x1");
  EXPECT_EQ(held.text(), "0-4: 0-0 available x1, 1-2 acknowledged x1, 3-4 archived x1");
  EXPECT_EQ(held.partition.next_fetch_offset(), 0);
}

TEST(ShareAcknowledge, BeginMiddleAndEndOfABatchMayComeApart) {
  Held held = thirty_of_a();
  EXPECT_EQ(held.acknowledge("a", {{3, 5, {accept}}, {9, 9, {accept}}}), "");
  EXPECT_EQ(held.text(),
            "0-29: 0-2 acquired a x1, 3-5 acknowledged x1, 6-8 acquired a x1, 9-9 acknowledged x1, "
            "10-29 acquired a x1");
  EXPECT_EQ(held.acknowledge("a", {{0, 2, {accept}}}), "");
  EXPECT_EQ(held.partition.start_offset(), 6);
}

TEST(ShareAcknowledge, OneBatchMaySpanSeveralThatWereAcquired) {
  Held held = thirty_of_a();
  EXPECT_EQ(held.acknowledge("a", {{5, 20, {accept}}}), "");
  EXPECT_EQ(held.written(), "5-20 acknowledged x1");
  EXPECT_EQ(held.text(),
            "0-29: 0-4 acquired a x1, 5-9 acknowledged x1, 10-20 acknowledged x1, "
            "21-29 acquired a x1");
}

TEST(ShareAcknowledge, TwiceIsAnInvalidState) {
  Held held = thirty_of_a();
  EXPECT_EQ(held.acknowledge("a", {{10, 19, {accept}}}), "");
  EXPECT_EQ(held.acknowledge("a", {{10, 19, {accept}}}), "INVALID_RECORD_STATE");
  EXPECT_EQ(held.acknowledge("a", {{19, 20, {accept}}}), "INVALID_RECORD_STATE");
}

TEST(ShareAcknowledge, OfAnotherMembersRecordsIsRefusedWhole) {
  Held held;
  held.acquire("a", {{0, 4}});
  held.acquire("b", {{5, 9}});
  const std::string before = held.text();
  EXPECT_EQ(held.acknowledge("a", {{0, 9, {accept}}}), "INVALID_RECORD_STATE");
  EXPECT_EQ(held.acknowledge("b", {{0, 4, {accept}}}), "INVALID_RECORD_STATE");
  EXPECT_EQ(held.acknowledge("nobody", {{0, 4, {accept}}}), "INVALID_RECORD_STATE");
  EXPECT_EQ(held.text(), before);
}

TEST(ShareAcknowledge, BeyondWhatIsInFlightIsAnInvalidRequest) {
  Held held = thirty_of_a();
  EXPECT_EQ(held.acknowledge("a", {{30, 31, {accept}}}), "INVALID_REQUEST");
  EXPECT_EQ(held.acknowledge("a", {{20, 30, {accept}}}), "INVALID_REQUEST");
}

TEST(ShareAcknowledge, WithNothingInFlightIsAnInvalidState) {
  Held held(10);
  EXPECT_EQ(held.acknowledge("a", {{10, 11, {accept}}}), "INVALID_RECORD_STATE");
  EXPECT_EQ(held.acknowledge("a", {{5, 11, {accept}}}), "INVALID_RECORD_STATE");
}

TEST(ShareAcknowledge, BelowTheStartIsIgnored) {
  Held held = thirty_of_a();
  EXPECT_EQ(held.acknowledge("a", {{0, 9, {accept}}}), "");
  EXPECT_EQ(held.acknowledge("a", {{0, 9, {accept}}}), "");
  EXPECT_TRUE(held.outcome.changes.empty());
  EXPECT_EQ(held.acknowledge("a", {{5, 12, {accept}}}), "");
  EXPECT_EQ(held.written(), "10-12 acknowledged x1");
}

TEST(ShareAcknowledge, SecondBatchThatIsRefusedTakesTheFirstWithIt) {
  Held held = thirty_of_a();
  const std::string before = held.text();
  EXPECT_EQ(held.acknowledge("a", {{0, 9, {accept}}, {10, 40, {accept}}}), "INVALID_REQUEST");
  EXPECT_EQ(held.text(), before);
}

TEST(ShareAcknowledge, BatchesThatMeetInOneOffsetAreRefusedUnlessItWasRenewed) {
  Held held = thirty_of_a();
  const std::string before = held.text();
  EXPECT_EQ(held.acknowledge("a", {{0, 5, {accept}}, {5, 9, {accept}}}), "INVALID_RECORD_STATE");
  EXPECT_EQ(held.text(), before);
  EXPECT_EQ(held.acknowledge("a", {{0, 5, {renew}}, {5, 9, {accept}}}), "");
  EXPECT_EQ(held.written(), "5-9 acknowledged x1");
}

TEST(ShareAcknowledge, MalformedBatchesAreInvalidRequests) {
  Held held = thirty_of_a();
  EXPECT_EQ(held.acknowledge("a", {{9, 0, {accept}}}), "INVALID_REQUEST");
  EXPECT_EQ(held.acknowledge("a", {{0, 9, {}}}), "INVALID_REQUEST");
  EXPECT_EQ(held.acknowledge("a", {{0, 9, {accept, accept}}}), "INVALID_REQUEST");
  EXPECT_EQ(held.acknowledge("a", {{0, 9, {5}}}), "INVALID_REQUEST");
  EXPECT_EQ(held.acknowledge("a", {{0, 9, {-1}}}), "INVALID_REQUEST");
  EXPECT_EQ(held.acknowledge("a", {{0, 9, {accept}}, {8, 12, {accept}}}), "INVALID_REQUEST");
}

TEST(ShareAcknowledge, ReleaseAtTheDeliveryLimitArchivesAndMovesTheStart) {
  Held held;
  held.rules.delivery_count_limit = held.limits.delivery_count_limit = 2;
  EXPECT_EQ(held.acquire("a", {{0, 4}}), "0-4x1");
  EXPECT_EQ(held.acknowledge("a", {{0, 4, {release}}}), "");
  EXPECT_EQ(held.acquire("a", {{0, 4}}), "0-4x2");
  EXPECT_EQ(held.acknowledge("a", {{0, 4, {release}}}), "");
  EXPECT_EQ(held.written(), "0-4 archived x2");
  EXPECT_EQ(held.text(), "5-5: ");
  EXPECT_EQ(held.partition.delivery_complete_count(), 0);
}

TEST(ShareAcknowledge, DeliveryLimitThatWasLoweredHoldsAtTheRelease) {
  Held held;
  for (int delivery = 1; delivery <= 3; ++delivery) {
    held.acquire("a", {{0, 0}});
    if (delivery < 3) held.release("a");
  }
  held.rules.delivery_count_limit = 2;
  held.release("a");
  EXPECT_EQ(held.written(), "0-0 archived x3");
}

TEST(ShareAcknowledge, LockThatRanOutLosesToItsExpiry) {
  Held held = thirty_of_a();
  held.expire(31000);
  EXPECT_EQ(held.acknowledge("a", {{0, 9, {accept}}}), "INVALID_RECORD_STATE");
  EXPECT_EQ(held.text(), "0-29: 0-9 available x1, 10-29 available x1");
}

TEST(ShareRenew, KeepsTheRecordsForAFullLock) {
  Held held = thirty_of_a();
  held.now_ms = 30999;
  EXPECT_EQ(held.acknowledge("a", {{0, 9, {renew}}}), "");
  EXPECT_TRUE(held.outcome.write.batches.empty());
  held.expire(31000);
  EXPECT_EQ(held.text(), "0-29: 0-9 acquired a x1, 10-29 available x1");
  EXPECT_EQ(held.partition.next_lock_expiry_ms(), 60999);
  held.expire(60998);
  EXPECT_EQ(held.partition.held_by("a"), 10);
  held.expire(60999);
  EXPECT_EQ(held.partition.held_by("a"), 0);
  EXPECT_FALSE(held.partition.next_lock_expiry_ms().has_value());
}

TEST(ShareRenew, OnePartOfABatchExpiresAtItsOwnTime) {
  Held held;
  held.acquire("a", {{0, 4}});
  held.now_ms = 2000;
  EXPECT_EQ(held.acknowledge("a", {{2, 2, {renew}}}), "");
  held.expire(31000);
  EXPECT_EQ(held.text(), "0-4: 0-1 available x1, 2-2 acquired a x1, 3-4 available x1");
}

TEST(ShareRenew, GoesBesideOtherTypes) {
  Held held;
  held.acquire("a", {{0, 2}});
  EXPECT_EQ(held.acknowledge("a", {{0, 2, {renew, accept, release}}}), "");
  EXPECT_EQ(held.text(), "0-2: 0-0 acquired a x1, 1-1 acknowledged x1, 2-2 available x1");
}

TEST(ShareRenew, AfterTheLockIsAnInvalidState) {
  Held held;
  held.acquire("a", {{0, 2}});
  held.expire(31000);
  EXPECT_EQ(held.acknowledge("a", {{0, 2, {renew}}}), "INVALID_RECORD_STATE");
}

TEST(ShareRenew, ThatTheGroupForbidsIsAnInvalidStateAndAcceptStillWorks) {
  Held held;
  held.rules.renew_enabled = false;
  held.acquire("a", {{0, 2}});
  EXPECT_EQ(held.acknowledge("a", {{0, 2, {accept, renew, accept}}}), "INVALID_RECORD_STATE");
  EXPECT_EQ(held.acknowledge("a", {{0, 2, {accept}}}), "");
}

TEST(ShareRenew, BelowALogStartThatMovedIsIgnoredAndLocksNothing) {
  Held held;
  held.acquire("a", {{0, 4}});
  held.move_log_start(5);
  EXPECT_EQ(held.acknowledge("a", {{0, 4, {renew}}}), "");
  EXPECT_FALSE(held.partition.next_lock_expiry_ms().has_value());
}

TEST(ShareDeadLetters, RejectedAndExhaustedOnesWaitForTheQueue) {
  Held held;
  held.rules.has_dead_letter_queue = true;
  held.rules.delivery_count_limit = 1;
  held.acquire("a", {{0, 4}});
  EXPECT_EQ(held.acknowledge("a", {{0, 4, {reject, gap, release, release, accept}}}), "");
  EXPECT_EQ(held.letters(), "0-0 x1 rejected, 2-3 x1 exhausted");
  EXPECT_EQ(held.written(),
            "0-0 archiving x1, 1-1 archived x1, 2-3 archiving x1, 4-4 acknowledged x1");
  EXPECT_EQ(held.partition.start_offset(), 0);
  EXPECT_EQ(held.partition.delivery_complete_count(), 2);
  held.letters_sent(0, 0);
  EXPECT_EQ(held.written(), "0-0 archived x1");
  EXPECT_EQ(held.partition.start_offset(), 2);
  held.letters_sent(2, 3);
  EXPECT_EQ(held.text(), "5-5: ");
}

TEST(ShareDeadLetters, LocksThatRunOutAtTheLimitGoThere) {
  Held held;
  held.rules = {.delivery_count_limit = 1, .has_dead_letter_queue = true};
  held.acquire("a", {{0, 4}});
  held.expire(31000);
  EXPECT_EQ(held.letters(), "0-4 x1 exhausted");
  EXPECT_EQ(held.partition.next_fetch_offset(), 5);
}

TEST(ShareDeadLetters, ThoseOnTheirWayAreKnownAfterALoad) {
  const Held held(0, {{0, 1, DeliveryState::archiving, 2}, {2, 2, DeliveryState::archiving, 5}});
  const auto letters = held.partition.unsent_letters(5);
  ASSERT_EQ(letters.size(), 2U);
  EXPECT_EQ(letters[0], (DeadLetters{0, 1, 2, true}));
  EXPECT_EQ(letters[1], (DeadLetters{2, 2, 5, false}));
}

}  // namespace acknowledge_test
}  // namespace muster::share
