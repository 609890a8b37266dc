#include "admin/operations/first_readable.hpp"
#include "runtime/history/lag_watch.hpp"

#include <gtest/gtest.h>

namespace muster::host::lag_test {
namespace {

class FirstReadableRecord : public testing::Test {
 protected:
  // The record's timestamp is its offset.
  void add(std::int64_t offset, std::int64_t producer = -1) {
    protocol::BatchBuilder batch(
        {.base_offset = offset, .producer_id = producer, .transactional = producer >= 0});
    batch.add({.timestamp = offset});
    batch.finish(log);
  }
  Readable from(std::int64_t offset) {
    fetched.records = log;
    return readable_in(fetched, offset);
  }

  protocol::Buffer log;
  protocol::FetchResponse::PartitionData fetched;
};

TEST_F(FirstReadableRecord, FollowsEachProducersTransactions) {
  add(0, 7);
  add(1, 8);
  add(2, 7);
  append_marker(log, protocol::TransactionMarker{
                         .type = protocol::ControlType::abort, .producer_id = 7, .base_offset = 3});
  fetched.aborted_transactions.emplace().push_back({7, 0});
  EXPECT_EQ(from(0).timestamp_ms, 1);
  EXPECT_FALSE(from(2).batch);
  EXPECT_EQ(from(2).offset, 4);
  add(4, 7);
  EXPECT_EQ(from(2).timestamp_ms, 4);
}

TEST_F(FirstReadableRecord, PassesWhatCompactionHasRemoved) {
  add(0);
  log.at(26) = 4;  // the last offset delta, which compaction keeps
  EXPECT_FALSE(from(1).batch);
  EXPECT_EQ(from(1).offset, 5);
  add(9);
  EXPECT_EQ(from(1).offset, 9);
}

class WatchedLag : public testing::Test {
 protected:
  static constexpr std::int64_t minute = 60'000;

  WatchedLag() {
    grow(1);
    rebalance("join", 1);
  }

  void grow(std::uint32_t partitions) {
    const SnapshotPtr before = metadata.current();
    metadata.on_change([&](const auto& change) { watch.see(*before, *change, now_ms); });
    const muster_topic topic{sizeof topic, name,    {{1}},   partitions, 0, 0,
                             nullptr,      nullptr, nullptr, nullptr};
    const muster_topic* const topics[] = {&topic};
    const muster_topic_change change{name, topic.id, MUSTER_TOPIC_CHANGED};
    metadata.events()->changed(metadata.events()->self, topics, &change, 1);
  }
  void rebalance(std::string_view cause, std::uint32_t members) {
    const muster_str member = to_abi(std::string_view("m"));
    const muster_move move{name, member, members == 0 ? muster_str{} : member, 0};
    history.start("g", RebalanceStart({0, ++epoch, {}, to_abi(cause), member, {}, members}),
                  ++now_ms);
    history.assign("g", RebalanceResult({0, epoch, {}, 0, members, 1, &move, 1, 0, {}}));
    state = members == 0 ? "Empty" : "PreparingRebalance";
  }
  LagWatch::Result ask(const LagWatch::Query& query) {
    const SnapshotPtr snapshot = metadata.current();
    LagWatch::Result result;
    watch.see("g", {*snapshot, history.find("g"), state, minute, now_ms, now_ms - 5000}, query,
              result);
    return result;
  }
  bool is_stuck_after(std::int64_t passed_ms, Backlog backlog = Backlog::readable) {
    now_ms += passed_ms;
    return ask({.offsets = {{"t", 0, 5, true, static_cast<std::int8_t>(backlog)}}})
               .standstills.at(0)
               .stuck_ms >= 0;
  }

  const muster_str name = to_abi(std::string_view("t"));
  std::int64_t now_ms = 1'000'000;
  std::int32_t epoch = 0;
  std::string_view state;
  Metadata metadata;
  History history{0, SIZE_MAX};
  LagWatch watch;
};

TEST_F(WatchedLag, ACrashLoopStaysStuckThroughABackOffOfFiveMinutes) {
  EXPECT_FALSE(is_stuck_after(0));
  for (int crashes = 0; crashes < 3; ++crashes) {
    rebalance("timeout", 0);
    EXPECT_TRUE(is_stuck_after(5 * minute));
    rebalance("join", 1);
    EXPECT_TRUE(is_stuck_after(0));
  }
  rebalance("timeout", 0);
  EXPECT_FALSE(is_stuck_after(7 * minute));
}

TEST_F(WatchedLag, AStoppedApplicationIsNotStuckAndGetsTheWholeTimeoutWhenItReturns) {
  EXPECT_FALSE(is_stuck_after(0));
  rebalance("leave", 0);
  EXPECT_FALSE(is_stuck_after(2 * minute));
  EXPECT_FALSE(is_stuck_after(9 * minute));
  rebalance("join", 1);
  EXPECT_FALSE(is_stuck_after(0));
  EXPECT_FALSE(is_stuck_after(minute - 1));
  EXPECT_TRUE(is_stuck_after(1));
}

TEST_F(WatchedLag, OnlyTimeBeforeAReadableRecordCounts) {
  for (const Backlog backlog : {Backlog::unknown, Backlog::none, Backlog::readable}) {
    EXPECT_FALSE(is_stuck_after(2 * minute, backlog));
    EXPECT_EQ(is_stuck_after(2 * minute, Backlog::unknown), backlog == Backlog::readable);
  }
}

TEST_F(WatchedLag, AResumeStartsTheTimeAnew) {
  EXPECT_FALSE(is_stuck_after(0));
  now_ms += 2 * minute;
  history.act("g", OperatorAction({0, to_abi(std::string_view("resume")), {}, {}, {}, {}, {}, 0}),
              now_ms);
  EXPECT_FALSE(is_stuck_after(minute - 1));
  EXPECT_TRUE(is_stuck_after(1));
}

TEST_F(WatchedLag, AnAddedPartitionIsNewEvenIfTheHistoryHasOverflowed) {
  grow(3);
  for (std::size_t i = 0; i < history_entries_per_group; ++i) rebalance("join", 1);
  EXPECT_EQ(ask({}).read_topics.at(0).first_new, 1);
}

TEST_F(WatchedLag, ATopicThatAppearsRightAfterTheJoinMayBeOlder) {
  for (const std::int64_t delay_ms : {std::int64_t{3000}, minute}) {
    const muster_topic* const none = nullptr;
    const muster_topic_change deletion{name, {{1}}, MUSTER_TOPIC_DELETED};
    metadata.on_change(nullptr);
    metadata.events()->changed(metadata.events()->self, &none, &deletion, 1);
    history.forget("g");
    watch.forget("g");
    const std::int64_t joined_ms = now_ms;
    history.start("g", RebalanceStart({0, ++epoch, {}, {}, {}, {}, 1}), joined_ms);
    now_ms += delay_ms;
    grow(1);
    rebalance("metadata", 1);
    const auto topic = ask({}).read_topics.at(0);
    EXPECT_EQ(topic.assigned_ms, joined_ms);
    EXPECT_EQ(topic.first_new == 0, delay_ms == minute);
  }
}

TEST_F(WatchedLag, AStoppedGroupKeepsItsTopicsAndGetsTheirNewPartitions) {
  rebalance("leave", 0);
  now_ms += 1000 * minute;
  grow(3);
  const auto topics = ask({}).read_topics;
  ASSERT_EQ(topics.size(), 1U);
  EXPECT_EQ(topics[0].partition_count, 3);
  EXPECT_EQ(topics[0].first_new, 1);
}

TEST_F(WatchedLag, OffsetsNameAStoppedGroupsTopicsOnlyIfTheHistoryMayLackSome) {
  const auto topics_after = [&](std::size_t rebalances, std::int32_t unlisted_moves) {
    history.forget("g");
    watch.forget("g");
    for (std::size_t left = rebalances; left > 0; --left) {
      const std::uint32_t members = left == 1 ? 0 : 1;
      history.start("g", RebalanceStart({0, ++epoch, {}, {}, {}, {}, members}), ++now_ms);
      history.assign(
          "g",
          RebalanceResult(
              {0, epoch, {}, 0, members, members == 0 ? 0 : unlisted_moves, nullptr, 0, 0, {}}));
    }
    state = "Empty";
    return ask({.members = 0, .topics = {"t"}, .has_more_topics = true}).read_topics.size();
  };
  EXPECT_EQ(topics_after(0, 0), 0U);  // Its consumers choose their partitions themselves.
  EXPECT_EQ(topics_after(2, 0), 0U);
  EXPECT_EQ(topics_after(2, 500), 1U);
  EXPECT_EQ(topics_after(history_entries_per_group + 1, 0), 1U);
}

TEST_F(WatchedLag, ATopicThatTheMembersHaveGivenUpIsNoLongerRead) {
  const muster_move move{name, to_abi(std::string_view("m")), {}, 0};
  history.start("g", RebalanceStart({0, ++epoch, {}, {}, {}, {}, 1}), ++now_ms);
  history.assign("g", RebalanceResult({0, epoch, {}, 0, 1, 1, &move, 1, 0, {}}));
  rebalance("leave", 0);
  EXPECT_TRUE(ask({}).read_topics.empty());
}

TEST_F(WatchedLag, ASettledGroupIsDescribedOnce) {
  state = "Stable";
  EXPECT_TRUE(ask({}).needs_members);
  ask({.members = 1, .topics = {"t"}});
  EXPECT_FALSE(ask({}).needs_members);
  rebalance("join", 2);
  EXPECT_TRUE(ask({}).needs_members);
}

TEST_F(WatchedLag, AFullWatchSaysSoAndMakesRoomLater) {
  grow(LagWatch::max_items);
  LagWatch::Query query;
  for (std::int32_t index = 0; query.offsets.size() < LagWatch::max_items; ++index) {
    query.offsets.push_back({"t", index, 5, true});
  }
  EXPECT_TRUE(ask(query).is_watch_full);
  now_ms += LagWatch::longest_unseen_ms + 1;
  EXPECT_FALSE(ask({.offsets = {query.offsets.back()}}).is_watch_full);
}

}  // namespace
}  // namespace muster::host::lag_test
