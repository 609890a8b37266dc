// Each kind of harm to a log, and when a copy in memory may replace what is left.
#include <gmock/gmock.h>

#include "log_host.hpp"

namespace muster::kafka_store::fake::repair_test {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;

struct StateRepair : ::testing::Test {
  StateRepair() {
    kafka.run_for(1s);
    host.commit({{"kept", "1"}, {"gone", "1"}});
    host.commit({{"gone", std::nullopt}});
    host.commit({{"last", "1"}});
  }

  void observe_start_twice(Host& owner) {
    for (int look = 0; look < 2; ++look) owner.log->observe_start(kafka.start);
    kafka.run_for(1s);
  }
  StateCopy copy_after_a_timeout() {
    kafka.run_for(21s);
    return host.copy.value();
  }
  [[nodiscard]] std::string damage() { return read_now(kafka).error().message; }

  Kafka kafka;
  Host host{kafka, small_trims};
};

TEST_F(StateRepair, AnOwnerWritesDeletedStateAgainAndKeepsItsEpoch) {
  for (int round = 1; round <= 3; ++round) {
    kafka.delete_records(kafka.end);
    EXPECT_THAT(damage(), HasSubstr("has deleted records"));
    observe_start_twice(host);
    EXPECT_EQ(host.repairs, round);
    EXPECT_EQ(read_now(kafka).value(), host.acknowledged);
  }
  EXPECT_EQ(host.log->epoch(), 1U);
}

TEST_F(StateRepair, ADeletionBelowTheFloorIsHarmless) {
  commit_until_trimmed(host);
  observe_start_twice(host);
  EXPECT_THAT(host.harms, IsEmpty());
}

TEST_F(StateRepair, APausedOwnerLeavesItsSuccessorsTrimmedLogAlone) {
  Host next(kafka, small_trims);
  kafka.run_for(1s);
  next.sequence = host.sequence;
  next.acknowledged = host.acknowledged;
  commit_until_trimmed(next);
  observe_start_twice(host);
  host.log->observe_end(kafka.end);
  kafka.run_for(1s);
  EXPECT_EQ(host.cause(), "claimed");
  Host again(kafka, {}, host.copy);
  kafka.run_for(1s);
  EXPECT_THAT(host.harms, IsEmpty());
  EXPECT_THAT(again.harms, IsEmpty());
  EXPECT_EQ(to_state(again.load()), next.acknowledged);
}

TEST_F(StateRepair, ADeletedRangeThatHidesAClaimNeedsANewClaimAndTheGroupsConsent) {
  kafka.append(encode_claim("rival"));
  kafka.delete_records(kafka.end);
  observe_start_twice(host);
  host.commit({{"late", "1"}});
  EXPECT_EQ(host.cause(), "claimed");
  Host unconfirmed(kafka, {}, host.copy);
  unconfirmed.is_confirmed = false;
  kafka.run_for(21s);
  EXPECT_EQ(unconfirmed.epoch, 0U);
  EXPECT_THAT(damage(), HasSubstr("has deleted records"));
  const Host confirmed(kafka, {}, unconfirmed.copy);
  kafka.run_for(1s);
  EXPECT_THAT(confirmed.harms, ElementsAre(HasSubstr("offsets 4 to 4 were deleted unread")));
  EXPECT_EQ(read_now(kafka).value(), host.acknowledged);
}

TEST_F(StateRepair, WarnsIfOffsetsThatWereUsedAgainAreDeleted) {
  const StateCopy copy = copy_after_a_timeout();
  kafka.truncate(1);
  Host rival(kafka);
  kafka.run_for(1s);
  rival.commit({{"other", "1"}});
  kafka.delete_records(kafka.end);
  const Host again(kafka, {}, copy);
  kafka.run_for(1s);
  EXPECT_THAT(again.harms, ElementsAre(HasSubstr("its changes were deleted unread")));
}

TEST_F(StateRepair, LostRecordsAreRestoredWithoutTheKeysThatWereDeletedSince) {
  const StateCopy copy = copy_after_a_timeout();
  const auto batches = kafka.batches;
  for (const std::int64_t end : {3, 2, 1, 0}) {
    kafka.batches = batches;
    kafka.start = 0;
    kafka.truncate(end);
    const Host again(kafka, {}, copy);
    again.every_call(Call::delete_records, {.arrival = std::nullopt});
    kafka.run_for(1s);
    EXPECT_EQ(again.repairs, 1) << end;
    EXPECT_EQ(read_now(kafka).value(), host.acknowledged) << end;
  }
}

TEST_F(StateRepair, AnInterruptedRepairLeavesTheLogDamagedAndNeverPartlyFilled) {
  for (int key = 0; key < 10; ++key)
    host.commit({{"key" + std::to_string(key), std::string(60, 'v')}});
  const StateCopy copy = copy_after_a_timeout();
  kafka.truncate(0);
  Host again(kafka, small_trims, copy);
  while (again.writes.size() < 2) kafka.run_for(1ms);
  again.every_call(Call::append, {.arrival = std::nullopt});
  kafka.run_for(21s);
  EXPECT_EQ(read_now(kafka).error().cause, LossCause::corrupt);
  const Host third(kafka, small_trims, again.copy);
  kafka.run_for(1s);
  EXPECT_EQ(read_now(kafka).value(), host.acknowledged);
}

TEST_F(StateRepair, ACopyNeverReplacesAnImport) {
  const StateCopy copy = copy_after_a_timeout();
  kafka.truncate(0);
  Host import(kafka);
  kafka.run_for(1s);
  import.commit({{"imported", "1"}});
  import.commit({{"more", "1"}});
  Host again(kafka, {}, copy);
  kafka.run_for(1s);
  EXPECT_EQ(to_state(again.load()), import.acknowledged);

  kafka.batches.erase(1);
  const Host after_damage(kafka, {}, copy);
  kafka.run_for(1s);
  EXPECT_EQ(after_damage.cause(), "corrupt");
  EXPECT_FALSE(after_damage.copy);
}

TEST_F(StateRepair, GapsAndWrongChecksumsAreRepairedOnRequestOrByTheNextTake) {
  kafka.batches.erase(1);
  EXPECT_THAT(damage(), HasSubstr("compacted"));
  host.log->repair("a gap");
  kafka.run_for(1s);
  EXPECT_EQ(read_now(kafka).value(), host.acknowledged);

  const StateCopy copy = copy_after_a_timeout();
  kafka.batches.rbegin()->second.back() ^= 1U;
  EXPECT_THAT(damage(), HasSubstr("cannot read offset"));
  const Host again(kafka, {}, copy);
  kafka.run_for(1s);
  EXPECT_EQ(read_now(kafka).value(), host.acknowledged);
}

TEST_F(StateRepair, AReaderThatKnowsTheLastWriteNoticesThatItIsUnreadable) {
  kafka.truncate(kafka.end - 1);
  kafka.append(foreign_batch(8));
  std::string found;
  read_state(
      host.connection, {}, [&](const auto& state) { found = state.error().message; },
      host.log->sizes().last_write);
  kafka.run_for(1s);
  EXPECT_EQ(found, "cannot read the write at offset 3");
}

TEST_F(StateRepair, ASuccessorLeavesADamagedLogToTheOwnerWhoRepairsItBeforeItsRelease) {
  kafka.delete_records(kafka.end);
  const Host early(kafka);
  kafka.run_for(1s);
  EXPECT_EQ(early.cause(), "corrupt");
  EXPECT_EQ(kafka.end, kafka.start);

  host.log->release();
  kafka.run_for(1s);
  EXPECT_EQ(host.cause(), "released");
  EXPECT_EQ(read_now(kafka).value(), host.acknowledged);
}

TEST_F(StateRepair, AReleaseReportsALostEnd) {
  kafka.truncate(2);
  host.log->release();
  kafka.run_for(1s);
  EXPECT_EQ(host.cause(), "corrupt");
}

TEST_F(StateRepair, AReleaseTakesASuccessorsTrimForNoHarm) {
  Host next(kafka, small_trims);
  kafka.run_for(1s);
  commit_until_trimmed(next);
  host.log->release();
  kafka.run_for(1s);
  EXPECT_EQ(host.cause(), "released");
  EXPECT_THAT(host.harms, IsEmpty());
}

TEST(StateHandOver, NoMomentOfATakeLetsADeletionLoseTheStateOfAnIdleOwner) {
  for (Milliseconds delay{0}; delay < 20ms; ++delay) {
    Kafka kafka;
    Host owner(kafka);
    kafka.run_for(1s);
    owner.commit({{"kept", "1"}});
    Host next(kafka);
    kafka.run_for(delay);
    kafka.delete_records(kafka.end);
    kafka.run_for(1s);
    owner.log->release();
    next.log->release();
    kafka.run_for(1s);
    const Host again(kafka, {}, next.copy);
    kafka.run_for(1s);
    EXPECT_EQ(read_now(kafka).value_or(State{}), owner.acknowledged) << delay.count();
  }
}

TEST_F(StateRepair, ASuccessorReadsWhatWasWrittenBetweenItsReadAndItsClaim) {
  Host next(kafka);
  next.next_call(Call::append, {.arrival = 1500ms, .response = 1501ms});
  kafka.run_for(1s);
  host.commit({{"late", "1"}});
  EXPECT_TRUE(to_state(next.load()).contains("late"));
}

TEST_F(StateRepair, ASuccessorDoesNotJoinItsReadToAnotherHistory) {
  Host next(kafka);
  next.next_call(Call::append, {.arrival = 6s, .response = 7s});
  kafka.run_for(1s);
  kafka.truncate(0);
  Host other(kafka);
  kafka.run_for(1s);
  for (const char* key : {"aa", "bb", "cc", "dd"}) other.commit({{key, "1"}});
  kafka.run_for(2s);
  EXPECT_EQ(to_state(next.load()), other.acknowledged);
}

TEST_F(StateRepair, AMarkShowsEveryReaderALostTopicAndHarmsNoRepairAtAnyMoment) {
  const StateCopy copy = copy_after_a_timeout();
  kafka.replace_topic();
  EXPECT_TRUE(read_now(kafka).error().is_topic_lost);
  mark_if_unwritten(host.connection, {}, [](const auto&) {});
  kafka.run_for(1s);
  kafka.origin.is_replacement = false;
  EXPECT_TRUE(read_now(kafka).error().is_topic_lost);
  EXPECT_EQ(kafka.start, 1);

  for (Milliseconds delay{0}; delay < 60ms; ++delay) {
    kafka.replace_topic();
    kafka.after(delay, [&] { mark_if_unwritten(host.connection, {}, [](const auto&) {}); });
    kafka.run_for(30ms);
    const Host again(kafka, {}, copy);
    kafka.run_for(1s);
    EXPECT_EQ(read_now(kafka).value_or(State{}), host.acknowledged) << delay.count();
  }
}

TEST_F(StateRepair, ABackupReplacesOnlyADamagedLog) {
  StateCopy backup{.is_backup = true};
  backup.state.map->apply({7, sdk::as_bytes("saved"), sdk::as_bytes("1")});
  const Host refused(kafka, {}, backup);
  kafka.run_for(1s);
  EXPECT_EQ(refused.loss.value().message, "it is not damaged");
  kafka.delete_records(2);
  const Host restoring(kafka, {}, backup);
  kafka.run_for(1s);
  EXPECT_EQ(read_now(kafka).value(), (State{{"saved", {7, "1"}}}));
}

}  // namespace muster::kafka_store::fake::repair_test
