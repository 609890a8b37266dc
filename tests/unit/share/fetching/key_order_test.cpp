// The rules of order by key, its limits, and batches that cannot be read.
#include <gmock/gmock.h>

#include <muster/protocol/codec.hpp>
#include <muster/protocol/errors.hpp>
#include <muster/protocol/messages/share_fetch_response.hpp>
#include <muster/sdk/text.hpp>

#include <deque>
#include <string>
#include <tuple>
#include <vector>

#include "ordering/cache_budget.hpp"
#include "queue_fixture.hpp"

namespace muster::share::key_order_test {

using codecs::Codec;
using ::testing::HasSubstr;

class ShareKeyOrder : public ::testing::Test, public QueueFixture {
 protected:
  ShareKeyOrder() : QueueFixture(2) { configure("share.ordering", "key"); }

  // The consumer m works on offset 0, and n waits for the next record of that key.
  void contend() {
    append({"aa"});
    EXPECT_EQ(poll('m'), "a:0 0-0x1");
    EXPECT_EQ(poll('n', {.max_wait_ms = 100'000}), "waits");
  }

  void expect_after(int ms, char member, const std::string& response) {
    pass(ms - 1);
    EXPECT_EQ(polled(member), "waits");
    pass(1);
    EXPECT_EQ(polled(member), response);
  }

  std::int64_t stored_bytes() {
    std::int64_t bytes = 0;
    for (const auto& [key, kept] : shard.stored) bytes += std::ssize(kept.second);
    return bytes;
  }

  FakeLog& log = broker.log("a", 0);
};

TEST_F(ShareKeyOrder, DeliversTheOldestRecordOfEachKeyAndAllWithoutAKey) {
  append({"baab--a"});
  EXPECT_EQ(poll('m'), "a:0 0-1x1 4-5x1");
  EXPECT_THAT(report(),
              HasSubstr("blocked:3,deliverable:0,longest_key_queue:3,longest_key_offset:1,"));
  EXPECT_EQ(poll('m', {.acks = {"a:0 0-1 2,1"}}), "a:0 0-0x2 2-2x1");
  EXPECT_EQ(poll('m', {.acks = {"a:0 0-0 3"}}), "a:0 3-3x1");
}

TEST_F(ShareKeyOrder, ARenewedOrDelayedRecordBlocksItsKey) {
  configure("share.release.backoff.mode", "fixed");
  contend();
  pass(20'000);
  settle('m', {"a:0 0-0 4"});
  pass(20'000);
  settle('m', {"a:0 0-0 2"});
  expect_after(1000, 'n', "a:0 0-0x2");
}

TEST_F(ShareKeyOrder, AnUnwrittenDeadLetterBlocksNoKey) {
  configure("errors.deadletterqueue.topic.name", "dlq.g");
  broker.letters.add("dlq.g", 1, {});
  broker.letters.is_silent = true;
  contend();
  settle('m', {"a:0 0-0 3"});
  EXPECT_EQ(polled('n'), "a:0 1-1x1");
  EXPECT_THAT(report(), HasSubstr("partition:0,start_offset:0,"));
}

TEST_F(ShareKeyOrder, AWaitingFetchGetsNoCachedRecordOnceItsClientHasLostTheRight) {
  constexpr std::int32_t read = 3, topic = 2;
  contend();
  host.denied = {{read, topic, "a"}};
  expect_after(30'000, 'n', "");  // when the lock of offset 0 expires
  host.denied = {};
  EXPECT_EQ(poll('n'), "a:0 0-0x2");
}

TEST_F(ShareKeyOrder, ALastAttemptTravelsAloneAndBlockedRecordsUseNoAttempts) {
  configure("share.delivery.count.limit", "3");
  append({"aba"});
  poll('m');
  EXPECT_EQ(poll('m', {.acks = {"a:0 0-1 2"}}), "a:0 0-1x2");
  EXPECT_EQ(poll('m', {.acks = {"a:0 0-1 2"}}), "a:0 0-0x3");
  EXPECT_EQ(poll('m', {.acks = {"a:0 0-0 2"}}), "a:0 1-1x3");
  EXPECT_EQ(poll('m'), "a:0 2-2x1");
}

TEST_F(ShareKeyOrder, AFetchGetsItsShareWithinItsOwnLimits) {
  poll('n', {.max_records = 0});
  append({"abcdefghijklm"});
  EXPECT_EQ(poll('m'), "a:0 0-6x1");
  EXPECT_EQ(poll('n', {.max_records = 2}), "a:0 7-8x1");
  EXPECT_EQ(poll('n', {.max_bytes = 1}), "a:0 9-9x1");
}

TEST_F(ShareKeyOrder, AnEmptyFetchOfALockHolderEndsAfterATenthOfTheLocksAge) {
  contend();
  poll('m');
  expect_after(5, 'm', "");
  pass(995);
  poll('m');
  expect_after(100, 'm', "");
}

TEST_F(ShareKeyOrder, ARecordIsReadOnlyOnce) {
  contend();
  broker.compact("a", 0, 0);
  settle('m', {"a:0 0-0 2"});
  EXPECT_EQ(polled('n'), "a:0 0-0x2");
  EXPECT_EQ(poll('n', {.acks = {"a:0 0-0 1"}}), "a:0 1-1x1");
}

TEST_F(ShareKeyOrder, ArchivesMarkersAbortedRecordsAndGapsItself) {
  configure("share.isolation.level", "read_committed");
  append({.keys = "aa", .producer = 7});
  broker.mark("a", 0, 7, false);
  log.aborted = {{7, 0}};
  append({".a."});
  log.end = 5'000'000'000;
  append({"a"});
  EXPECT_EQ(poll('m'), "a:0 4-4x1");
  restart();
  EXPECT_EQ(poll('m'), "a:0 4-4x1");
  EXPECT_EQ(poll('m', {.acks = {"a:0 4-4 1"}}), "a:0 5000000000-5000000000x1");
}

TEST_F(ShareKeyOrder, GoesOnAtTheStartOfTheLogWithoutAnError) {
  log.start = log.end = 10;
  append({"aa"});
  EXPECT_EQ(poll('m'), "a:0 10-10x1");
  EXPECT_THAT(report(), HasSubstr("given_up:10,last_given_up_offset:9,"));
}

TEST_F(ShareKeyOrder, SendsEachBatchUncompressedAndWithOnlyTheAcquiredRecords) {
  protocol::Buffer expected;
  char key = 'a';
  for (const Codec codec : {Codec::none, Codec::gzip, Codec::snappy, Codec::lz4, Codec::zstd}) {
    auto sent = KeyedBatch{{key, '.', '-', '.'}, Codec::none, 7}.bytes(log.end);
    protocol::set_log_append_time(sent, 99);
    expected.insert(expected.end(), sent.begin(), sent.end());
    protocol::set_log_append_time(append({{key, key, '-', key}, codec, 7}).bytes, 99);
    ++key;
  }
  testing::Buffer body;
  on_completion = [&](const testing::Completion& done) { body = done.body; };
  poll('m');
  const auto response = protocol::decode<protocol::ShareFetchResponse>(body, 2).value();
  const protocol::Bytes records = response.responses.at(0).partitions.at(0).records;
  EXPECT_EQ(protocol::Buffer(records.begin(), records.end()), expected);
}

TEST_F(ShareKeyOrder, LocksOutliveTheLastConnectionUntilTheyExpire) {
  contend();
  cut_connection('n');
  cut_connection('m');
  poll('n', {.max_wait_ms = 100'000});
  expect_after(30'000, 'n', "a:0 0-0x2");
}

TEST_F(ShareKeyOrder, LocksOfALostConnectionEndWhenTheirMemberReturnsOrLeaves) {
  contend();
  cut_connection('m');
  poll('m');
  EXPECT_EQ(polled('n'), "a:0 0-0x2");
  cut_connection('n');
  EXPECT_EQ(polled('m'), "waits");
  leave('n');
  EXPECT_EQ(polled('m'), "a:0 0-0x3");
}

TEST_F(ShareKeyOrder, AfterALoadWaitsForEveryMemberForAtMostOneLockDuration) {
  contend();
  restart();
  poll('n', {.max_wait_ms = 100'000});
  EXPECT_THAT(report(), HasSubstr("stopped_by:members"));
  expect_after(30'000, 'n', "a:0 0-0x1");
  restart();
  EXPECT_EQ(poll('m'), "waits");
  poll('n');
  EXPECT_EQ(polled('m'), "a:0 0-0x1");
  restart();
  EXPECT_EQ(poll('n'), "waits");
  leave('m');
  EXPECT_EQ(polled('n'), "a:0 0-0x1");
}

TEST_F(ShareKeyOrder, CanBeTurnedOffAndOnWhileRecordsAreInFlight) {
  contend();
  configure("share.ordering", "none");
  EXPECT_THAT(polled('n'), HasSubstr("a:0 1-1x1"));
  poll('o');
  configure("share.ordering", "key");
  append({"a"});
  settle('n', {"a:0 1-1 1"});
  EXPECT_EQ(polled('o'), "waits");
  settle('m', {"a:0 0-0 1"});
  EXPECT_EQ(polled('o'), "a:0 2-2x1");
}

TEST_F(ShareKeyOrder, AHotKeyUsesOneLockAndStopsOthersOnlyBeyondTheSpan) {
  configure("share.partition.max.record.locks", "100");
  append({std::string(99'999, 'a').append("bc")});
  EXPECT_EQ(poll('m'), "a:0 0-0x1");
  EXPECT_EQ(poll('n'), "a:0 99999-99999x1");
  EXPECT_THAT(report(), HasSubstr("stopped_by:span"));
  settle('m', {"a:0 0-0 1"});
  EXPECT_EQ(poll('m'), "a:0 1-1x1");
  EXPECT_EQ(poll('m'), "a:0 100000-100000x1");
}

TEST_F(ShareKeyOrder, RecordsThatSettleInDifferentWaysNeitherEndTheWindowNorGrowTheState) {
  append({"a"});
  poll('m');
  std::string types = "1";
  for (int i = 1; i < 1001; ++i) types += i % 2 == 0 ? ",1" : ",3";
  for (int first = 1; first < 30'000; first += 1001) {
    append({std::string(1001, '-')});
    const std::string range = sdk::text("a:0 ", first, '-', first + 1000);
    ASSERT_EQ(poll('m', {.max_records = 1001}), range + "x1");
    settle('m', {sdk::text(range, ' ', types)});
  }
  EXPECT_LT(stored_bytes(), 30'000);
  restart();
  EXPECT_EQ(poll('m'), "a:0 0-0x1");
  EXPECT_EQ(poll('m', {.acks = {"a:0 0-0 1"}}), "waits");
}

TEST_F(ShareKeyOrder, WaitingRecordsFitIntoASmallBatchOfTheStore) {
  shard.batch_limit = 200'000;
  std::string keys;
  for (int i = 0; i < 20'000; ++i) keys += "a.";
  append({keys});
  poll('m');
  EXPECT_EQ(poll('n'), "waits");
  EXPECT_THAT(report(), ::testing::ContainsRegex("blocked:4999,.*stopped_by:span"));
  EXPECT_LT(stored_bytes(), 110'000);
}

TEST_F(ShareKeyOrder, APurgeEndsCachedAndDelayedRecordsButAHeldOneBlocksItsKey) {
  configure("share.release.backoff.mode", "fixed");
  configure("share.release.backoff.ms", "60000");
  append({"abcabc"});
  EXPECT_EQ(poll('m', {.max_records = 2}), "a:0 0-1x1");
  settle('m', {"a:0 1-1 2"});
  pass(1000);
  log.start = 3;
  pass(501);
  EXPECT_EQ(poll('m'), "a:0 4-5x1");
  EXPECT_EQ(poll('m', {.acks = {"a:0 0-0 2"}}), "a:0 3-3x1");
  EXPECT_THAT(report(), HasSubstr("partition:0,start_offset:3,"));
  EXPECT_THAT(report(), HasSubstr("given_up:2,last_given_up_offset:2,"));
}

TEST_F(ShareKeyOrder, ASilentBrokerDelaysCachedRecordsOnceByASecond) {
  contend();
  broker.is_paused = true;
  pass(600);
  settle('m', {"a:0 0-0 2"});
  expect_after(1000, 'n', "a:0 0-0x2");
  EXPECT_EQ(poll('n', {.acks = {"a:0 0-0 1"}}), "a:0 1-1x1");
}

TEST_F(ShareKeyOrder, ASkipTakesOneRecordFromItsHolderAndLeavesItTheOthers) {
  append({"abcabc"});
  EXPECT_EQ(poll('m'), "a:0 0-2x1");
  EXPECT_EQ(poll('n'), "waits");
  skip(1);
  EXPECT_EQ(polled('n'), "a:0 4-4x1");
  const std::string refused = sdk::text("a:0 ", code(protocol::Error::invalid_record_state));
  EXPECT_EQ(settle('m', {"a:0 0-2 4,4,1"}), refused);
  EXPECT_EQ(poll('n'), "a:0 5-5x1");
  skip(0);
  EXPECT_EQ(settle('m', {"a:0 0-0 4"}), refused);
  EXPECT_EQ(poll('n'), "a:0 3-3x1");
}

TEST_F(ShareKeyOrder, RemovingAMemberFreesItsKeysAlthoughItIsConnected) {
  contend();
  remove('m');
  EXPECT_EQ(polled('n'), "a:0 0-0x2");
}

TEST_F(ShareKeyOrder, TheLatestOffsetIsKeptFromTheFirstFetchOn) {
  for (const char* ordering : {"key", "none"}) {
    configure("share.ordering", ordering);
    initialize("g", "a", 0, -1);
    append({"a"});
    EXPECT_EQ(poll('m'), "waits");
    restart();
    const std::int64_t offset = append({"b"}).base_offset;
    EXPECT_THAT(poll('m'), HasSubstr(sdk::text("a:0 ", offset, '-', offset, "x1")));
  }
}

TEST_F(ShareKeyOrder, TheCacheGoesWithTheLastSession) {
  append({"aa"});
  poll('m');
  settle('m', {"a:0 0-0 1"});
  close_session('m');
  EXPECT_THAT(report(), ::testing::Not(::testing::ContainsRegex("cached_bytes:[1-9]")));
}

TEST_F(ShareKeyOrder, NeitherFailedReadsNorShortPollsSpin) {
  log.error = 56;
  broker.longest_poll_ms = 0;
  for (int i = 0; i < 10; ++i) {
    poll('m', {.max_wait_ms = 100});
    pass(100);
  }
  EXPECT_LE(broker.fetches, 5 + 11);  // every 250 ms and every 100 ms
  EXPECT_THAT(report(), HasSubstr("stopped_by:error,problem:cannot read offset 0"));
}

TEST_F(ShareKeyOrder, AnUnreadableBatchStopsOnlyItsPartitionUntilAResetPassesIt) {
  append({"a"});
  append({"b"}).bytes.back() ^= 1U;
  append({"c"});
  EXPECT_EQ(poll('m'), "a:0 0-0x1");
  poll('m', {.acks = {"a:0 0-0 1"}, .max_wait_ms = 6000});
  expect_after(6000, 'm', "a:0 error 2");
  append({"a"}, 1);
  EXPECT_EQ(poll('m'), "a:1 0-0x1");
  initialize("g", "a", 0, 2);
  EXPECT_EQ(poll('m'), "a:0 2-2x1");
}

TEST_F(ShareKeyOrder, AnUnreadableBatchStopsNothingOnceItIsSettled) {
  configure("share.ordering", "none");
  append({"a"}).bytes.back() ^= 1U;
  poll('m');
  configure("share.ordering", "key");
  append({"b"});
  EXPECT_EQ(poll('n'), "waits");
  poll('m', {.acks = {"a:0 0-0 1"}, .max_wait_ms = 1000});
  pass(500);  // a read is waiting at the end of the log
  EXPECT_EQ(polled('m'), "a:0 1-1x1");
}

TEST_F(ShareKeyOrder, ReportsWhyABatchIsUnreadableAndReadsItAgain) {
  protocol::Buffer& bytes = append({"ab"}).bytes;
  const protocol::Buffer whole = bytes;
  const std::vector<std::tuple<std::size_t, int, std::string>> faults = {
      {22, 7, "its compression codec is unknown"},
      {22, 1, "its compressed records are corrupt"},
      {60, 1, "it has more records than it declares"},
      {60, 3, "a record is malformed"},
      {64, 2, "a record's offset is out of order"}};
  for (const auto& [position, value, cause] : faults) {
    bytes.at(position) = static_cast<std::uint8_t>(value);
    repair_batch(bytes);
    poll('m');
    pass(5000);
    EXPECT_EQ(polled('m'), "a:0 error 2");
    EXPECT_THAT(report(), HasSubstr("offsets 0 to 1: " + cause));
    bytes = whole;
  }
  EXPECT_EQ(poll('m'), "a:0 0-1x1");
  EXPECT_THAT(report(), ::testing::Not(HasSubstr("stopped_by:error")));
}

TEST_F(ShareKeyOrder, ABatchMayNotExpandBeyondItsLimit) {
  append({.keys = "a", .codec = Codec::zstd, .padding = 64 << 20});
  poll('m');
  expect_after(500, 'm', "a:0 error 2");
  EXPECT_THAT(report(), HasSubstr("it expands beyond 64 MiB"));
}

TEST(ShareKeyOrderLimits, APartitionThatFillsItsCacheLeavesRoomForAnother) {
  QueueFixture group(2, 1 << 20);
  group.configure("share.ordering", "key");
  for (int i = 0; i < 40; ++i) group.append({.keys = "a", .padding = 50'000});
  EXPECT_EQ(group.poll('m'), "a:0 0-0x1");
  EXPECT_EQ(group.poll('n'), "waits");
  EXPECT_THAT(group.report(), ::testing::ContainsRegex("cached_bytes:9[0-9]{5},stopped_by:cache"));
  group.append({.keys = "a", .padding = 2 << 20}, 1);
  group.serve();
  EXPECT_EQ(group.polled('n'), "a:1 0-0x1");
  EXPECT_THAT(group.report(), ::testing::ContainsRegex("cached_bytes:5[0-9]{5},stopped_by:cache"));
}

TEST(ShareKeyOrderLimits, AGroupKeepsItsPartOfTheCacheWhateverAnotherHolds) {
  CacheBudget budget(8000);
  std::int64_t small_group = 0, large_group = 0;
  std::deque<CacheAccount> backlog;
  for (int i = 0; i < 100; ++i) backlog.emplace_back(budget, large_group).grow(80);
  CacheAccount small(budget, small_group);
  small.grow(1);
  EXPECT_EQ(small.room(1), 3499);
  EXPECT_FALSE(small.must_shrink());
  EXPECT_TRUE(backlog.front().must_shrink());
  backlog.clear();
  EXPECT_EQ(small.part(), 7000);
}

TEST(ShareKeyOrderLimits, TheGapsOfManyPartitionsAreStoredInSeveralDecisions) {
  QueueFixture group(8);
  group.configure("share.ordering", "key");
  std::string keys;
  for (int i = 0; i < 2000; ++i) keys += "a.";
  for (int partition = 0; partition < 8; ++partition) group.append({keys}, partition);
  group.are_workers_paused = true;
  group.poll('m');
  for (const auto& [task, result] : group.worked)
    group.on_task(task, MUSTER_OK, testing::to_bytes(result));
  std::vector<std::size_t> written;
  for (const testing::Outcome& step : group.advance(0)) written.push_back(step.records().size());
  EXPECT_THAT(written, ::testing::ElementsAre(3, 3, 2, 0));
}

}  // namespace muster::share::key_order_test
