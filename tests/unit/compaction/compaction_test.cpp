// The rules of compaction, one by one, and the broker's cleaner thread.
#include <gmock/gmock.h>

#include <random>

#include "apis/fetch_plan.hpp"
#include "compacted_log.hpp"
#include "compaction/batch_filter.hpp"
#include "support/eventually.hpp"

namespace muster::embedded::test::compaction_test {

using protocol::Compression;
using protocol::RecordBatchView;
using ::testing::HasSubstr;

constexpr std::nullopt_t null = std::nullopt;

protocol::BatchOptions from(std::int64_t producer, std::int32_t sequence,
                            bool transactional = true) {
  return {.producer_id = producer,
          .producer_epoch = 0,
          .base_sequence = sequence,
          .transactional = transactional};
}

class Compaction : public ::testing::TestWithParam<bool> {
 protected:
  void put(const std::vector<Entry>& entries, const protocol::BatchOptions& options = {}) {
    log.append(batch_of(entries, options));
  }

  FetchPlan plan_at(std::int64_t offset, std::int32_t max_bytes = 1 << 20) {
    FetchPlan plan;
    plan.read_committed = true;
    plan.min_bytes = 1;
    plan.max_bytes = max_bytes;
    PlannedPartition& asked = plan.topics.emplace_back().partitions.emplace_back();
    asked.offset = offset;
    asked.max_bytes = max_bytes;
    asked.partition = std::shared_ptr<Partition>(std::shared_ptr<void>(), &*log.partition);
    return plan;
  }
  // The last offset of each batch that a fetch gets, with "empty" where it has no records.
  static std::string fetched(const FetchPlan& plan) {
    std::string out;
    const Buffer bytes = bytes_of(read_all(plan).partitions.at(0).pieces);
    for (const auto& batch : protocol::Batches(bytes))
      out += sdk::text(out.empty() ? "" : " ", batch.record_count() == 0 ? "empty:" : "",
                       batch.last_offset());
    return out;
  }

  CompactedLog log{GetParam()};
};

INSTANTIATE_TEST_SUITE_P(On, Compaction, ::testing::Bool(),
                         [](const auto& storage) { return storage.param ? "Disk" : "Memory"; });

TEST_P(Compaction, KeepsTheLatestValueOfEachKeyAndLeavesTheActiveSegmentAlone) {
  put({{"a", "1"}, {"b", "1"}, {"", "1"}, {null, "1"}});
  put({{"a", "2"}, {"c", "1"}, {"c", "2"}});
  put({{"b", "2"}, {"b", "3"}});
  EXPECT_EQ(log.clean(), 1);
  EXPECT_EQ(log.text(), "1:b=1,2:=1 | 4:a=2,6:c=2 | 7:b=2,8:b=3");
  EXPECT_EQ(log.partition->offsets(), (PartitionOffsets{0, 9, 9}));
  log.restart();
  EXPECT_EQ(log.clean(), 0);
}

TEST_P(Compaction, ATombstoneGoesDeleteRetentionAfterItsFirstPass) {
  put({{"a", "1"}, {"b", "1"}});
  put({{"a", null, start_ms - 5}, {"c", "1"}});
  log.now_ms += 5000;
  log.close_and_clean();
  log.now_ms += 999;
  EXPECT_EQ(log.clean(), 0);
  EXPECT_EQ(log.text(), "1:b=1 | 2:a=null,3:c=1");
  EXPECT_EQ(log.read(true).at(1).timestamp, start_ms - 5);
  put({{"d", "1"}});
  log.restart();
  log.close_and_clean();
  EXPECT_EQ(log.text(), "1:b=1 | 2:a=null,3:c=1 | 4:d=1");
  log.now_ms += 1;
  EXPECT_EQ(log.clean(), 1);
  EXPECT_EQ(log.text(), "1:b=1 | 3:c=1 | 4:d=1");
}

TEST_P(Compaction, TheLargestDeleteRetentionKeepsTombstones) {
  log.configure({{"delete.retention.ms", "9223372036854775807"}});
  put({{"a", null, -1}});
  log.close_and_clean();
  put({{"b", "1"}});
  log.close_and_clean();
  EXPECT_EQ(log.read(true), (std::vector<Entry>{{"a", null, -1, 0}, {"b", "1", start_ms, 1}}));
}

TEST_P(Compaction, WaitsForTheDirtyRatio) {
  log.configure({{"min.cleanable.dirty.ratio", "0.5"}});
  put({{"a", "1"}});
  put({{"b", "1"}});
  EXPECT_EQ(log.close_and_clean(), 1);
  put({{"a", "2"}});
  put({{"b", "2"}});
  EXPECT_EQ(log.close_and_clean(), 0);
  put({{"a", "3"}});
  EXPECT_EQ(log.close_and_clean(), 1);
  EXPECT_EQ(log.text(), "3:b=2 | 4:a=3");
}

TEST_P(Compaction, MinLagProtectsYoungRecords) {
  log.configure({{"min.compaction.lag.ms", "100"}});
  put({{"a", "1", start_ms - 500}});
  put({{"a", "2", start_ms - 100}});
  put({{"a", "3", start_ms - 99}});
  put({{"a", "4", -1}});
  log.close_and_clean();
  EXPECT_EQ(log.text(), "1:a=2 | 2:a=3 | 3:a=4");
  log.now_ms += 1;
  log.clean();
  EXPECT_EQ(log.text(), "2:a=3 | 3:a=4");
  log.now_ms += 99;
  log.clean();
  EXPECT_EQ(log.text(), "3:a=4");
}

TEST_P(Compaction, MaxLagClosesTheSegmentAndOverridesTheRatio) {
  log.configure({{"max.compaction.lag.ms", "100"},
                 {"min.cleanable.dirty.ratio", "1"},
                 {"internal.segment.bytes", "100000"}});
  put({{"a", "1"}, {"a", "2"}});
  log.now_ms += 100;
  EXPECT_EQ(log.clean(), 0);
  log.now_ms += 1;
  EXPECT_EQ(log.clean(), 1);
  EXPECT_EQ(log.text(), "1:a=2");
}

TEST_P(Compaction, SegmentMsCountsFromTheAppendAndNotFromTheRecordsTimestamp) {
  log.configure({{"segment.ms", "100"}, {"internal.segment.bytes", "100000"}});
  put({{"a", "1", 5}, {"a", "2", 5}});
  log.now_ms += 100;
  EXPECT_EQ(log.clean(), 0);
  log.now_ms += 1;
  EXPECT_EQ(log.clean(), 1);
  EXPECT_EQ(log.text(), "1:a=2");
}

TEST_P(Compaction, AFullKeyMapTakesMorePassesEvenInsideOneBatch) {
  log.configure({{"min.cleanable.dirty.ratio", "0.9"}, {"delete.retention.ms", "0"}});
  log.map_bytes = 100;  // four keys
  std::vector<Entry> values, tombstones;
  for (int i = 0; i < 20; ++i) {
    values.push_back({std::to_string(i), "v"});
    if (i != 7) tombstones.push_back({std::to_string(i), null});
  }
  put(values);
  put(tombstones);
  EXPECT_GE(log.close_and_clean(), 10);
  EXPECT_EQ(log.text(), "7:7=v");
}

TEST_P(Compaction, StopsAtAnOpenTransactionAndThenDropsItIfAborted) {
  put({{"a", "1"}});
  put({{"a", "2"}});
  put({{"a", "aborted"}}, from(7, 0));
  put({{"b", "1"}});
  put({{"b", "2"}});
  log.close_and_clean();
  EXPECT_EQ(log.text(), "1:a=2 | 2:a=aborted | 3:b=1 | 4:b=2");
  log.end_transaction(7, false);
  log.clean();  // The marker is still in the active segment.
  EXPECT_EQ(log.text(), "1:a=2 | empty 7 | 4:b=2 | abort 7");
}

// Runs `interrupt` once, just before or just after the next read.
class InterruptedLog : public MemoryLog {
 public:
  Stored<std::vector<StoredPiece>> read(const ReadLimits& limits) const override {
    const auto now = std::exchange(interrupt, nullptr);
    if (now && !after_read) now();
    auto pieces = MemoryLog::read(limits);
    if (now && after_read) now();
    return pieces;
  }

  mutable std::function<void()> interrupt;
  bool after_read = false;
};

// Old records without their range would pass for committed, and the range without its marker would
// hide the committed record.
TEST(CompactionDuringAFetch, LeavesRecordsAndAbortedRangesThatBelongTogether) {
  for (const bool after_read : {false, true}) {
    SCOPED_TRACE(after_read ? "after the read" : "before the read");
    const auto stored = std::make_shared<InterruptedLog>();
    CompactedLog log(false);
    log.partition.emplace(OpenedLog{stored, {}}, CompactedLog::producer_expiration_ms);
    log.append(batch_of({{"a", "aborted"}}, from(7, 0)));
    log.end_transaction(7, false);
    log.append(batch_of({{"b", "1"}}, from(7, 1)));
    log.end_transaction(7, true);
    stored->after_read = after_read;
    stored->interrupt = [&] {
      log.close_and_clean();
      log.now_ms += 2000;
      log.clean();
    };

    FetchPlan plan;
    plan.read_committed = true;
    plan.max_bytes = 1 << 20;
    PlannedPartition& asked = plan.topics.emplace_back().partitions.emplace_back();
    asked.max_bytes = 1 << 20;
    asked.partition = std::shared_ptr<Partition>(stored, &*log.partition);
    const PartitionRead read = read_all(plan).partitions.at(0);

    ASSERT_EQ(log.text(), "2:b=1 | commit 7");
    EXPECT_EQ(read.error, Error::none);
    EXPECT_EQ(bytes_of(read.pieces), log.all_bytes());
    EXPECT_TRUE(read.aborted.empty());
  }
}

TEST_P(Compaction, AFetchGetsNoEmptyBatchBeforeTheEnd) {
  log.merged_bytes = 1;
  for (int i = 0; i < 3; ++i) put({{"a", "old"}});
  put({{"b", "1"}});
  for (int producer = 0; producer < 3; ++producer) put({{"a", "old"}}, from(producer, 0, false));
  put({{"a", "new"}});
  log.close_and_clean();
  log.restart();
  EXPECT_EQ(fetched(plan_at(0)), "3 7");
  EXPECT_EQ(fetched(plan_at(0, 1)), "3");
  EXPECT_EQ(fetched(plan_at(4, 1)), "7");
  ASSERT_EQ(log.partition->trim(5).error, Error::none);
  EXPECT_EQ(fetched(plan_at(5)), "7");
}

TEST_P(Compaction, EmptyBatchesDoNotUseUpAFetchThatIsFarBehind) {
  log.configure({{"internal.segment.bytes", "100000"}});
  for (int producer = 0; producer < 1500; ++producer) put({{"a", "old"}}, from(producer, 0, false));
  log.close_and_clean();
  EXPECT_EQ(fetched(plan_at(0, 200)), "1499");
}

TEST_P(Compaction, AnEmptyEndTakesAConsumerToTheEndButDoesNotCutItsWaitShort) {
  log.merged_bytes = 1;
  log.configure({{"delete.retention.ms", "0"}});
  put({{"a", "1"}});
  put({{"b", "1"}});
  put({{"b", null}});
  log.close_and_clean();
  EXPECT_EQ(fetched(plan_at(0)), "0 empty:2");
  EXPECT_TRUE(satisfied(plan_at(0), read_all(plan_at(0))));
  EXPECT_EQ(fetched(plan_at(1)), "empty:2");
  EXPECT_FALSE(satisfied(plan_at(1), read_all(plan_at(1))));

  // Nor does it take from the next partition the right to one batch beyond the limit.
  FetchPlan two = plan_at(1, 1);
  two.topics.push_back(plan_at(0, 1).topics.at(0));
  EXPECT_GT(read_all(two).partitions.at(1).size, 0);

  put({{"c", "1"}});
  EXPECT_EQ(fetched(plan_at(1)), "3");
}

TEST_P(Compaction, AnAbortedRangeBeginsAtItsFirstRemainingBatchOrIsNotListed) {
  log.map_bytes = 50;  // two keys, so that the first pass ends at offset 4
  put({{"x", "aborted"}}, from(7, 0));
  put({{"y", "aborted"}}, from(8, 0));
  for (const char* key : {"a", "b", "c"}) put({{key, "1"}});
  put({{"z", "aborted"}}, from(8, 1));
  log.end_transaction(8, false);
  log.end_transaction(7, false);
  ASSERT_TRUE(log.partition->close_segment());
  ASSERT_TRUE(log.pass());
  ASSERT_EQ(fetched(plan_at(0)), "2 3 4 5 6 7");
  using ::testing::_;
  EXPECT_THAT(read_all(plan_at(0)).partitions.at(0).aborted,
              ::testing::ElementsAre(::testing::FieldsAre(8, 5, 6, _)));
  log.clean();
  EXPECT_EQ(fetched(plan_at(0)), "2 3 4 6 7");
  EXPECT_THAT(read_all(plan_at(0)).partitions.at(0).aborted, ::testing::IsEmpty());
}

TEST_P(Compaction, AMarkerOutlastsItsTransactionByDeleteRetention) {
  put({{"a", "aborted"}}, from(7, 0));
  log.end_transaction(7, false);
  put({{"a", "1"}}, from(7, 1));
  log.end_transaction(7, true);
  put({{"b", "1"}}, from(7, 2));
  log.end_transaction(7, true);
  log.close_and_clean();
  log.now_ms += 999;
  put({{"a", "2"}});
  log.close_and_clean();
  EXPECT_EQ(log.text(), "abort 7 | commit 7 | 4:b=1 | commit 7 | 6:a=2");
  log.now_ms += 1000;
  log.clean();
  log.restart();
  EXPECT_EQ(log.text(), "4:b=1 | commit 7 | 6:a=2");
  EXPECT_THAT(log.partition->log().aborted(0, 7).value(), ::testing::IsEmpty());
}

TEST_P(Compaction, AnActiveProducerKeepsItsLastBatchOrMarker) {
  put({{"a", "1"}}, from(7, 0, false));
  put({{"a", "2"}}, from(7, 1, false));
  put({{"a", "3"}}, from(8, 0));
  log.end_transaction(8, true, 1);
  put({{"a", "4"}});
  log.close_and_clean();
  log.now_ms += 1000;
  log.clean();
  EXPECT_EQ(log.text(), "empty 7 | commit 8 | 4:a=4");
  log.restart();
  EXPECT_EQ(log.append(batch_of({{"a", "2"}}, from(7, 1, false))), 1) << "a retry is recognized";
  log.now_ms += CompactedLog::producer_expiration_ms;
  put({{"b", "1"}});
  log.close_and_clean();
  EXPECT_EQ(log.text(), "4:a=4 | 5:b=1");
}

TEST_P(Compaction, LargeRecordsSurviveInEveryCodec) {
  std::mt19937 random(1);
  std::string large(200'000, ' ');
  for (char& c : large) c = static_cast<char>('a' + random() % 26);
  for (const auto codec : {Compression::none, Compression::gzip, Compression::snappy,
                           Compression::lz4, Compression::zstd}) {
    // Long keys arrive in several pieces, and these two differ only in their last byte.
    const std::int64_t base = log.append(
        batch_of({{large + "x", "old"}, {large + "y", large}, {large + "x", "new", start_ms + 3}},
                 {}, codec));
    log.close_and_clean();
    EXPECT_EQ(log.read(true), (std::vector<Entry>{{large + "y", large, start_ms, base + 1},
                                                  {large + "x", "new", start_ms + 3, base + 2}}));
    const StoredBatch stored = copy_batches(log.partition->log(), base, base + 3, 1).value();
    EXPECT_EQ(RecordBatchView::first(stored.bytes)->compression(), codec);
  }
}

TEST_P(Compaction, LogAppendTimeIsKept) {
  Buffer bytes = batch_of({{"a", "1"}, {"a", null}});
  protocol::set_log_append_time(bytes, start_ms + 7);
  log.append(bytes);
  log.close_and_clean();
  EXPECT_EQ(log.read(true), (std::vector<Entry>{{"a", null, start_ms + 7, 1}}));
}

TEST(KeyHasher, ADigestDependsOnTheSecretAndNotOnThePieces) {
  KeyHasher hasher({1}), other({2});
  hasher.add(protocol::as_bytes("key"));
  other.add(protocol::as_bytes("key"));
  const KeyDigest whole = hasher.finish();
  EXPECT_NE(other.finish(), whole);
  hasher.add(protocol::as_bytes("k"));
  hasher.add(protocol::as_bytes("ey"));
  EXPECT_EQ(hasher.finish(), whole);
}

TEST(KeyMap, AFullMapStillUpdatesItsKeysButNotAtAnyDistance) {
  KeyMap map(60, 0.9, 100);
  constexpr std::int64_t first = std::int64_t{1} << 40;
  EXPECT_TRUE(map.put({0, 0, 0, 0}, first));
  EXPECT_TRUE(map.put({0, 0, 0, 1}, first + 1));
  EXPECT_FALSE(map.put({0, 0, 0, 2}, first + 2));
  EXPECT_TRUE(map.put({0, 0, 0, 0}, first + 0xFFFF'FFFE));
  EXPECT_FALSE(map.put({0, 0, 0, 1}, first + 0xFFFF'FFFF));
  EXPECT_EQ(map.latest({0, 0, 0, 0}), first + 0xFFFF'FFFE);
  EXPECT_EQ(map.latest({0, 0, 0, 1}), first + 1);
  EXPECT_EQ(map.latest({0, 0, 0, 2}), -1);
}

// Reads the topic with small Fetch requests, up to the end that the first response names.
std::vector<Entry> consume(BrokerRig& rig, std::string_view topic) {
  std::vector<Entry> all;
  for (std::int64_t at = list_offset(rig, topic, -2).offset,
                    end = list_offset(rig, topic, -1).offset;
       at < end;) {
    auto request = fetch_request(topic, at);
    request.topics[0].partitions[0].partition_max_bytes = 300;
    const auto response = rig.ask<protocol::FetchResponse>(request, 12);
    const auto& partition = response->responses.at(0).partitions.at(0);
    if (partition.error_code != 0) throw std::runtime_error("a fetch failed");
    for (const auto& batch : protocol::Batches(partition.records.value())) {
      for (Entry& entry : entries_of(batch)) {
        if (entry.offset >= at) all.push_back(std::move(entry));
      }
      at = batch.next_offset();
    }
  }
  return all;
}

bool eventually(const std::function<bool()>& holds) {
  return muster::testing::eventually(holds, std::chrono::minutes(1));
}

TEST(Cleaner, FetchesBesideItSeeEveryKeysLatestValue) {
  const ScratchFolder folder;
  BrokerRig rig({{"log.storage", "disk"},
                 {"log.dir", folder.path().string()},
                 {"log.cleaner.backoff.ms", "0"},
                 {"log.cleaner.min.cleanable.ratio", "0"},
                 {"log.roll.ms", "1000"}});
  create(rig, "t", 1, {{"cleanup.policy", "compact"}, {"internal.segment.bytes", "1000"}});
  create(rig, "plain", 1, {{"internal.segment.bytes", "1000"}});
  std::mt19937 random(1);
  std::map<std::string, std::string> expected;
  for (int i = 0; i < 300; ++i) {
    const std::string key = std::to_string(random() % 20);
    const Buffer bytes = batch_of({{key, "old"}, {key, expected[key] = std::to_string(i)}});
    ASSERT_EQ(produce(rig, "t", bytes).error_code, 0);
    ASSERT_EQ(produce(rig, "plain", bytes).error_code, 0);
    std::map<std::string, std::string> seen;
    for (const Entry& entry : consume(rig, "t")) seen[entry.key.value()] = entry.value.value();
    ASSERT_EQ(seen, expected);
  }
  rig.host.now_ms += 1001;
  EXPECT_TRUE(eventually([&] { return consume(rig, "t").size() == expected.size(); }));
  EXPECT_EQ(list_offset(rig, "t", start_ms).offset, consume(rig, "t").at(0).offset);
  EXPECT_EQ(consume(rig, "plain").size(), 600U);
}

TEST(Cleaner, CompactAndDeleteBothApply) {
  BrokerRig rig({{"log.retention.check.interval.ms", "1"}});
  create(rig, "t", 1,
         {{"cleanup.policy", "compact,delete"}, {"segment.ms", "10"}, {"retention.ms", "1000"}});
  produce(rig, "t", batch_of({{"a", "1"}, {"a", "2"}}));
  produce(rig, "t", batch_of({{"b", "1", start_ms + 500}}));
  rig.host.now_ms += 11;
  EXPECT_TRUE(eventually([&] { return consume(rig, "t").size() == 2; }));
  rig.host.now_ms += 1000;
  EXPECT_TRUE(eventually([&] { return list_offset(rig, "t", -2).offset == 2; }));
  EXPECT_EQ(consume(rig, "t"), (std::vector<Entry>{{"b", "1", start_ms + 500, 2}}));
}

TEST(Cleaner, ContradictoryLagsAreRefusedAtStartup) {
  EXPECT_THAT(
      [] {
        const BrokerRig rig({{"log.cleaner.min.compaction.lag.ms", "2"},
                             {"log.cleaner.max.compaction.lag.ms", "1"}});
      },
      ::testing::ThrowsMessage<std::exception>(HasSubstr("must not be greater than")));
}

}  // namespace muster::embedded::test::compaction_test
