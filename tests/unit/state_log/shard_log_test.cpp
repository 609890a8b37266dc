// The rules of take, commit, load, trim and the idle check, one at a time.
#include <gmock/gmock.h>

#include <thread>

#include "log/format.hpp"
#include "log_host.hpp"

namespace muster::kafka_store::fake::shard_log_test {

using ::testing::ElementsAre;
using ::testing::HasSubstr;

struct StateLog : ::testing::Test {
  StateLog() { kafka.run_for(1s); }

  Kafka kafka;
  Host host{kafka};
};

struct StateTrim : ::testing::Test {
  StateTrim() { kafka.run_for(1s); }

  Kafka kafka;
  Host host{kafka, small_trims};
};

TEST_F(StateLog, NextOwnerHasAHigherEpochAndTheState) {
  EXPECT_EQ(host.epoch, 1U);
  host.commit({{"aa", "1"}, {"bb", "2"}, {"aa", std::nullopt}, {"cc", ""}});
  EXPECT_THAT(host.latencies, ElementsAre(2ms));
  Host next(kafka);
  kafka.run_for(1s);
  EXPECT_EQ(next.epoch, 3U);
  EXPECT_EQ(to_state(next.load()), (State{{"bb", {1, "2"}}, {"cc", {3, ""}}}));
  EXPECT_EQ(next.log->sizes().keys, 2U);
}

TEST_F(StateLog, CommitsQueuedBehindAWriteShareTheNext) {
  for (int i = 0; i < 10; ++i) host.begin({{"key", std::to_string(i)}});
  kafka.run_for(1s);
  EXPECT_EQ(host.codes, std::vector<muster_code>(10, MUSTER_OK));
  EXPECT_EQ(host.writes.size(), 2U);
  EXPECT_EQ(read_now(kafka).value(), (State{{"key", {9, "9"}}}));
}

TEST_F(StateLog, DeposedOwnersCommitsAreFencedAndInvisible) {
  const Host next(kafka, {.claimant = "host\nb"});
  kafka.run_for(1s);
  host.begin({{"aa", "1"}});
  host.commit({{"bb", "1"}});
  host.commit({{"cc", "1"}});
  EXPECT_EQ(host.codes, std::vector<muster_code>(3, MUSTER_FENCED));
  EXPECT_EQ(host.loss.value().message, "'host?b' claimed the shard at offset 1");
  EXPECT_EQ(read_now(kafka).value(), State{});
}

TEST_F(StateLog, OlderEpochIsFencedAndHarmless) {
  Host next(kafka);
  kafka.run_for(1s);
  muster_code committed = MUSTER_OK;
  muster_code loaded = MUSTER_OK;
  next.log->commit(1, encode(0, {{"aa", "1"}}), [&](muster_code code) { committed = code; });
  next.log->load(1, [&](auto state) { loaded = state ? MUSTER_OK : state.error().code(); });
  EXPECT_EQ(committed, MUSTER_FENCED);
  EXPECT_EQ(loaded, MUSTER_FENCED);
  next.commit({{"bb", "1"}});
  EXPECT_THAT(next.codes, ElementsAre(MUSTER_OK));
}

TEST_F(StateLog, WriteWhoseResponseWasLostCountsOnce) {
  host.next_call(Call::append, lost_response);
  host.commit({{"key", "1"}});
  EXPECT_THAT(host.codes, ElementsAre(MUSTER_OK));
  EXPECT_EQ(kafka.end, 3);
  EXPECT_EQ(host.writes.size(), 1U);
}

TEST_F(StateLog, WriteThatCountedBeforeAClaimIsAcknowledged) {
  host.next_call(Call::append, lost_response);
  host.begin({{"key", "1"}});
  host.begin({{"key", "2"}});
  Host next(kafka);
  kafka.run_for(1s);
  EXPECT_THAT(host.codes, ElementsAre(MUSTER_OK, MUSTER_FENCED));
  EXPECT_EQ(to_state(next.load()), host.acknowledged);
}

TEST_F(StateLog, LateCopyDoesNotUndoALaterWrite) {
  host.next_call(Call::append, {.arrival = 1500ms});
  host.commit({{"key", "old"}});
  host.commit({{"key", "new"}});
  EXPECT_EQ(kafka.end, 4);
  EXPECT_EQ(read_now(kafka).value(), (State{{"key", {1, "new"}}}));
}

TEST_F(StateLog, ForeignRecordsOnlyDisplaceAWrite) {
  for (std::size_t shape = 0; shape < foreign_shapes; ++shape) {
    kafka.append(foreign_batch(shape));
    host.commit({{"key" + std::to_string(shape), "1"}});
  }
  EXPECT_EQ(host.codes, std::vector<muster_code>(foreign_shapes, MUSTER_OK));
  EXPECT_EQ(read_now(kafka).value(), host.acknowledged);
}

TEST_F(StateLog, OffsetBelowTheExpectedOneIsCorrupt) {
  host.commit({{"key", "1"}});
  kafka.batches.erase(--kafka.end);
  host.commit({{"key", "2"}});
  EXPECT_THAT(host.codes, ElementsAre(MUSTER_OK, MUSTER_CORRUPT));
}

TEST_F(StateLog, IdleOwnerTellsAStaleEndFromATruncatedLog) {
  for (int i = 0; i < 30; ++i) host.log->observe_end(i % 2);
  EXPECT_EQ(host.cause(), "none");
  for (int i = 0; i < 10; ++i) host.log->observe_end(0);
  EXPECT_EQ(host.cause(), "corrupt");
}

TEST_F(StateLog, IdleOwnerWritesNothingAndNoticesAClaim) {
  kafka.append(foreign_batch(0));
  for (int second = 0; second < 60; ++second) {
    host.log->observe_end(kafka.end);
    kafka.run_for(1s);
  }
  EXPECT_EQ(host.cause(), "none");
  EXPECT_EQ(kafka.end, 2);
  kafka.append(encode_claim("other"));
  host.log->observe_end(kafka.end);
  kafka.run_for(1s);
  EXPECT_EQ(host.cause(), "claimed");
}

TEST_F(StateLog, OwnerThatHearsNothingTimesOut) {
  kafka.run_for(18s);
  EXPECT_EQ(host.cause(), "none");
  kafka.run_for(2s);
  EXPECT_EQ(host.cause(), "timeout");
}

TEST_F(StateLog, WriteThatKeepsFailingTimesOutWithKafkasError) {
  host.every_call(Call::append, {.arrival = {}, .error = {{.message = "NOT_ENOUGH_REPLICAS"}}});
  host.begin({{"key", "1"}});
  for (int second = 0; second < 20; ++second) {
    host.log->observe_end(kafka.end);
    kafka.run_for(1s);
  }
  EXPECT_THAT(host.codes, ElementsAre(MUSTER_UNAVAILABLE));
  EXPECT_EQ(host.loss.value().message, "no progress for 20000 ms: NOT_ENOUGH_REPLICAS");
}

TEST_F(StateLog, RefusedWriteLosesTheShardAtOnce) {
  host.next_call(Call::append, {.arrival = {}, .error = {{PartitionError::Kind::refused, "no"}}});
  host.commit({{"key", "1"}});
  EXPECT_EQ(host.cause(), "refused");
  EXPECT_THAT(host.codes, ElementsAre(MUSTER_UNAVAILABLE));
}

TEST_F(StateLog, TakeFailsIfTheBrokerCompressesTheClaim) {
  const Host next(kafka);
  while (kafka.end == 1) kafka.run_for(1ms);
  kafka.batches.erase(--kafka.end);
  kafka.append(foreign_batch(8));
  kafka.run_for(1s);
  EXPECT_EQ(next.epoch, 0U);
  EXPECT_THAT(next.loss.value().message, HasSubstr("compression.type"));
}

TEST_F(StateLog, OversizedCommitFailsLaterOnesUntilALoad) {
  host.begin({{"before", "1"}});
  host.begin({{"large", std::string(max_commit_bytes, 'x')}});
  host.begin({{"later", "1"}});
  EXPECT_EQ(to_state(host.load()), (State{{"before", {0, "1"}}}));
  host.commit({{"after", "1"}});
  EXPECT_THAT(host.codes,
              ElementsAre(MUSTER_OK, MUSTER_INVALID_ARGUMENT, MUSTER_UNAVAILABLE, MUSTER_OK));
  EXPECT_EQ(to_state(host.load()), host.acknowledged);
}

TEST_F(StateLog, FullCommitOfTinyRecordsFitsOneRecordBatch) {
  const std::uint8_t key[2]{'k', 'k'};
  for (const std::size_t value_size : {0U, 1U}) {
    const std::vector<muster_record> records(max_commit_bytes / (2 + value_size),
                                             {{key, 2}, {key, value_size}});
    host.log->commit(1, EncodedCommit::of(0, {records.data(), records.size()}),
                     [&](muster_code code) { host.codes.push_back(code); });
    EXPECT_EQ(to_state(host.load()).at("kk").first, records.size() - 1);
  }
  EXPECT_THAT(host.codes, ElementsAre(MUSTER_OK, MUSTER_OK));
  EXPECT_THAT(host.writes, ::testing::Each(::testing::Le(max_record_batch_bytes)));
}

TEST_F(StateLog, SnapshotStaysUnchangedOnAnotherThreadWhileCommitsGoOn) {
  for (int i = 0; i < 200; ++i) host.begin({{"key" + std::to_string(i), "old"}});
  StateSnapshot snapshot = host.load();
  ASSERT_EQ(host.acknowledged.size(), 200U);
  const std::jthread worker([snapshot = std::move(snapshot), expected = host.acknowledged] {
    for (int round = 0; round < 50; ++round) EXPECT_EQ(to_state(snapshot), expected);
  });
  for (int i = 0; i < 200; ++i) host.commit({{"key" + std::to_string(i), "new"}});
  EXPECT_EQ(to_state(host.load()), host.acknowledged);
  host.log.reset();
}

TEST_F(StateLog, ReleaseFinishesQueuedCommitsFirst) {
  host.begin({{"aa", "1"}});
  host.begin({{"bb", "1"}});
  host.log->release();
  EXPECT_EQ(host.cause(), "none");
  host.commit({{"late", "1"}});
  EXPECT_THAT(host.codes, ElementsAre(MUSTER_FENCED, MUSTER_OK, MUSTER_OK));
  EXPECT_EQ(host.cause(), "released");
}

TEST_F(StateLog, CallbackMayCommitAndDestroyTheLog) {
  host.log->commit(1, encode(0, {{"aa", "1"}}), [&](muster_code) {
    host.begin({{"bb", "1"}});
    host.log.reset();
  });
  kafka.run_for(30s);
  EXPECT_THAT(host.codes, ElementsAre(MUSTER_FENCED));
  EXPECT_EQ(host.cause(), "none");
  EXPECT_EQ(host.connection.use_count(), 1);
}

TEST_F(StateTrim, LogStaysBoundedAndKeepsSequences) {
  host.commit({{"cold", "1"}, {"gone", "1"}, {"gone", std::nullopt}});
  for (int round = 0; round < 5; ++round) commit_until_trimmed(host);
  EXPECT_LT(kafka.end - kafka.start, 30);
  EXPECT_EQ(read_now(kafka).value(), host.acknowledged);
  EXPECT_EQ(host.acknowledged.at("cold").first, 0U);
  EXPECT_THAT(host.writes, ::testing::Each(::testing::Lt(500U)));
  const std::int64_t end = kafka.end;
  kafka.run_for(10s);
  EXPECT_EQ(kafka.end, end);
}

TEST_F(StateTrim, LargestEntryAndLargestCommitDoNotShareAWrite) {
  for (int i = 0; i < 5; ++i) host.begin({{"kk", std::string(max_commit_bytes - 2, 'x')}});
  kafka.run_for(1s);
  EXPECT_EQ(host.codes, std::vector<muster_code>(5, MUSTER_OK));
  EXPECT_GT(host.trims, 0);
  EXPECT_THAT(host.writes, ::testing::Each(::testing::Le(max_record_batch_bytes)));
}

TEST_F(StateTrim, WritesFitATopicWithSmallMessages) {
  kafka.max_message_bytes = min_record_batch_bytes;
  const std::string largest(commit_limit(min_record_batch_bytes) - 2, 'x');
  for (int i = 0; i < 20; ++i) host.begin({{i % 2 == 0 ? "aa" : "bb", largest}});
  kafka.run_for(1s);
  EXPECT_EQ(host.codes, std::vector<muster_code>(20, MUSTER_OK));
  EXPECT_GT(host.trims, 0);
  EXPECT_THAT(host.writes, ::testing::Each(::testing::Le(min_record_batch_bytes)));

  host.commit({{"cc", std::string(min_record_batch_bytes, 'x')}});
  EXPECT_EQ(host.codes.back(), MUSTER_INVALID_ARGUMENT);
  EXPECT_THAT(host.warnings, ElementsAre(HasSubstr("max.message.bytes")));
  EXPECT_EQ(read_now(kafka).value(), host.acknowledged);
}

TEST_F(StateTrim, EntryAboveALoweredLimitPostponesTrimsButNotCommits) {
  host.commit({{"large", std::string(min_record_batch_bytes, 'x')}});
  kafka.max_message_bytes = min_record_batch_bytes;
  const Changes filler{{"filler", std::string(100'000, 'x')}};
  for (int i = 0; i < 20; ++i) host.commit(filler);
  EXPECT_EQ(host.codes, std::vector<muster_code>(21, MUSTER_OK));
  EXPECT_EQ(host.trims, 0);
  EXPECT_THAT(host.warnings, ::testing::Contains(HasSubstr("a trim cannot copy")));

  kafka.max_message_bytes = max_record_batch_bytes;
  host.commit(filler);
  EXPECT_EQ(host.trims, 1);
  EXPECT_EQ(read_now(kafka).value(), host.acknowledged);
}

TEST_F(StateTrim, RefusedDeleteWarnsOnceAndTheNextOwnerRepeatsIt) {
  host.every_call(Call::delete_records,
                  {.arrival = {}, .error = {{PartitionError::Kind::refused, "not authorized"}}});
  commit_until_trimmed(host);
  kafka.run_for(15s);
  EXPECT_THAT(host.warnings, ElementsAre(HasSubstr("not authorized")));
  EXPECT_EQ(host.cause(), "none");
  EXPECT_EQ(kafka.start, 0);
  const Host next(kafka);
  kafka.run_for(1s);
  EXPECT_GT(kafka.start, 0);
}

TEST_F(StateTrim, TakeReadsAfreshAfterALateDelete) {
  host.every_call(Call::delete_records, {.arrival = 1s});
  commit_until_trimmed(host);
  Host next(kafka);
  next.next_call(Call::fetch, {.arrival = 2s, .response = 3s});
  kafka.run_for(4s);
  EXPECT_EQ(to_state(next.load()), host.acknowledged);
}

TEST_F(StateTrim, OwnerAndTakerGiveUpIfTheLogStartsPastThem) {
  const Host slow(kafka);
  while (kafka.end == 1) kafka.run_for(1ms);
  slow.next_call(Call::fetch, {.arrival = 5s, .response = 6s});
  Host next(kafka, small_trims);
  kafka.run_for(1s);
  commit_until_trimmed(next);
  host.commit({{"key", "1"}});
  kafka.run_for(6s);
  EXPECT_THAT(host.codes, ElementsAre(MUSTER_FENCED));
  EXPECT_EQ(slow.cause(), "claimed");
  EXPECT_EQ(slow.epoch, 0U);
}

TEST_F(StateTrim, ReadWithoutAClaimStartsAgainIfATrimOvertakesIt) {
  host.commit({{"cold", "1"}});
  const auto connection = std::make_shared<Connection>(kafka);
  connection->fate = [](Call call) { return call == Call::fetch ? Fate{1s, 1001ms} : Fate{}; };
  State read;
  read_state(connection, {}, [&](auto state) { read = to_state(state.value()); });
  commit_until_trimmed(host);
  kafka.run_for(5s);
  EXPECT_EQ(read, host.acknowledged);
  EXPECT_EQ(host.cause(), "none");
}

// The host's last request is lost, arrives at once, or arrives after the next owner has begun.
TEST(StateCrash, NoStepOfATakeOrATrimLosesState) {
  const std::optional<Milliseconds> arrivals[]{std::nullopt, 1ms, 1003ms, 1500ms};
  for (const auto arrival : arrivals) {
    bool crashed = true;
    int step = 0;
    for (; crashed; ++step) {
      Kafka kafka;
      kafka.fetch_bytes = 2'000;
      Host first(kafka);
      kafka.run_for(1s);
      for (int i = 0; i < 80; ++i) first.commit({{"key" + std::to_string(i % 30), "value"}});
      Host second(kafka, small_trims);
      int calls = 0;
      second.connection->fate = [&](Call) {
        if (calls++ < step) return Fate{};
        return Fate{.arrival = calls == step + 1 ? arrival : std::nullopt, .response = 1h};
      };
      kafka.run_for(1s);
      crashed = calls > step;
      EXPECT_TRUE(crashed || (second.trims == 1 && kafka.start > 0));
      second.log.reset();
      Host third(kafka, small_trims);
      kafka.run_for(1s);
      // If the late request is a claim, it may depose the next owner, who takes the shard again.
      std::optional<Host> again;
      if (third.cause() == "claimed") again.emplace(kafka, small_trims, third.copy);
      kafka.run_for(1s);
      ASSERT_EQ(to_state((again ? *again : third).load()), first.acknowledged) << "step " << step;
      ASSERT_EQ(read_now(kafka).value(), first.acknowledged) << "step " << step;
    }
    EXPECT_GT(step, 10);
  }
}

}  // namespace muster::kafka_store::fake::shard_log_test
