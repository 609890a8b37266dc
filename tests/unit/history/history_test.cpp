// The limits of the rebalance history, and how it follows a shard's decisions.
#include "runtime/history/recorder.hpp"
#include "unit/runtime/runtime_rig.hpp"

#include <algorithm>
#include <map>
#include <random>
#include <string>
#include <vector>

namespace muster::testing {
namespace {

using host::History;
using host::RebalanceResult;
using host::RebalanceStart;

constexpr std::size_t plenty = std::size_t{1} << 30;

muster_str str(std::string_view text) { return host::to_abi(text); }

muster_rebalance_start start_of(std::int32_t epoch, std::string_view detail = {}) {
  return {sizeof(muster_rebalance_start),
          epoch,
          str("consumer"),
          str("join"),
          str("OXlMxJgIRhWnfmDe0Dk1ZQ"),
          str(detail),
          1};
}

RebalanceResult result_of(std::int32_t epoch, std::int32_t move_count) {
  std::vector<muster_move> moves;
  moves.reserve(static_cast<std::size_t>(move_count));
  for (std::int32_t partition = 0; partition < move_count; ++partition) {
    moves.push_back({str("orders"), {}, str("OXlMxJgIRhWnfmDe0Dk1ZQ"), partition});
  }
  return RebalanceResult({sizeof(muster_rebalance_result),
                          epoch,
                          str("uniform"),
                          7,
                          1,
                          move_count,
                          moves.data(),
                          static_cast<std::uint32_t>(move_count),
                          0,
                          {}});
}

void add(History& history, const std::string& group, std::int32_t epoch, std::int32_t moves = 0) {
  history.start(group, RebalanceStart(start_of(epoch)), 1000);
  history.assign(group, result_of(epoch, moves));
}

std::vector<std::int32_t> epochs_of(const History& history, std::string_view group) {
  std::vector<std::int32_t> epochs;
  if (const History::Group* found = history.find(group)) {
    for (const auto& entry : found->entries) epochs.push_back(entry->start.epoch);
  }
  return epochs;
}

TEST(History, AGroupKeepsItsNewestEntriesAndCountsTheOthers) {
  History history(0, plenty);
  for (std::int32_t epoch = 1; epoch <= 70; ++epoch) add(history, "g", epoch);
  const auto epochs = epochs_of(history, "g");
  ASSERT_EQ(epochs.size(), 50U);
  EXPECT_EQ(epochs.front(), 21);
  EXPECT_EQ(epochs.back(), 70);
  EXPECT_EQ(history.find("g")->dropped, 20);
}

TEST(History, AnEntryListsTheFirstMovesAndCountsAll) {
  const RebalanceResult result = result_of(1, 5000);
  EXPECT_EQ(result.move_count, 5000);
  ASSERT_EQ(result.moves.size(), 100U);
  EXPECT_EQ(result.moves.back().partition, 99);
  EXPECT_EQ(result.texts[result.moves.back().topic], "orders");
  EXPECT_EQ(result.texts[result.moves.back().from], "");
  EXPECT_LT(result.texts.bytes(), 64U) << "each name is stored once";
}

TEST(History, ReasonsAreStoredWithTheirMoves) {
  History history(0, plenty);
  RebalanceResult result = result_of(1, 3);
  result.explain(std::vector<host::MoveReason>{
      {"orders", 2, "slow"}, {"other", 1, "unlisted"}, {"orders", 0, "slow"}});
  history.start("g", RebalanceStart(start_of(1)), 1000);
  history.assign("g", std::move(result));
  History loaded(0, plenty);
  history.save(plenty, [&](muster_bytes key, muster_bytes value) {
    loaded.restore(host::from_abi(key), host::from_abi(value));
  });
  const RebalanceResult& got = loaded.find("g")->entries.at(0)->result;
  std::vector<std::string_view> reasons;
  reasons.reserve(got.moves.size());
  for (const RebalanceResult::Move& move : got.moves) reasons.push_back(got.reason_of(move));
  EXPECT_THAT(reasons, ::testing::ElementsAre("slow", "", "slow"));
  EXPECT_EQ(got.texts[got.build], "");
}

TEST(History, TheFirstTopicsOfAnActionAreStoredWithIt) {
  for (const std::uint32_t count : {0U, 2U, host::history_topics_per_action + 1}) {
    std::vector<muster_str> topics(count + 1, str("orders"));
    topics.front() = str("all");
    History history(0, plenty);
    history.act("g", host::OperatorAction({0, str("pause"), {}, {}, {}, {}, topics.data(), count}),
                1);
    History loaded(0, plenty);
    history.save(plenty, [&](muster_bytes key, muster_bytes value) {
      loaded.restore(host::from_abi(key), host::from_abi(value));
    });
    const host::OperatorAction& action = *loaded.find("g")->actions.entries.at(0)->action;
    ASSERT_EQ(action.topics.size(), std::min(count, host::history_topics_per_action));
    for (std::size_t i = 0; i < action.topics.size(); ++i) {
      EXPECT_EQ(action.texts[action.topics[i]], host::from_abi(topics[i]));
    }
  }
}

TEST(History, LongTextIsCutBetweenCharacters) {
  const std::string ascii(1000, 'x');
  const RebalanceStart plain(start_of(1, ascii));
  EXPECT_EQ(plain.texts[plain.detail], ascii.substr(0, 255));
  const RebalanceStart wide(start_of(1, ascii.substr(0, 253) + "\u20ac"));
  EXPECT_EQ(wide.texts[wide.detail], ascii.substr(0, 253));
}

TEST(History, OnlyTheNewestEntryIsCompletedAndOnlyOnce) {
  History history(0, plenty);
  history.start("g", RebalanceStart(start_of(1)), 1000);
  add(history, "g", 2, 3);
  history.assign("g", result_of(1, 9));
  history.assign("g", result_of(2, 9));
  history.settle("g", 1, 1100);
  history.settle("g", 2, 1200);
  history.settle("g", 2, 1300);
  history.settle("other", 2, 1300);
  const auto& entries = history.find("g")->entries;
  EXPECT_FALSE(entries[0]->result.is_known());
  EXPECT_EQ(entries[0]->settled_ms, -1);
  EXPECT_EQ(entries[1]->result.move_count, 3);
  EXPECT_EQ(entries[1]->settled_ms, 1200);
  EXPECT_EQ(history.find("other"), nullptr);
}

TEST(History, OneRebalanceOfEachOf100000GroupsFitsInTheLimit) {
  History history(0, host::history_bytes_per_space / 50);
  for (int group = 0; group < 100'000 / 50; ++group) add(history, std::to_string(group), 1, 6);
  EXPECT_EQ(history.find("0")->dropped, 0);
}

TEST(History, AFullShardDropsItsOldestEntriesWhateverHappens) {
  constexpr std::size_t limit = 20'000;
  std::mt19937 random(1);
  History history(0, limit);
  std::map<std::string, std::vector<std::int32_t>> added;
  for (std::int32_t epoch = 1; epoch <= 3000; ++epoch) {
    const std::string group = std::to_string(random() % 12);
    if (random() % 20 == 0) {
      history.forget(group);
      added.erase(group);
      continue;
    }
    add(history, group, epoch, static_cast<std::int32_t>(random() % 150));
    added[group].push_back(epoch);
    ASSERT_LE(history.bytes(), limit);
    ASSERT_FALSE(epochs_of(history, group).empty());
    std::int32_t newest_dropped = 0, oldest_kept = epoch;
    for (const auto& [id, epochs] : added) {
      const auto kept = epochs.begin() + history.find(id)->dropped;
      ASSERT_EQ(epochs_of(history, id), std::vector(kept, epochs.end()));
      if (kept != epochs.begin()) newest_dropped = std::max(newest_dropped, kept[-1]);
      if (kept != epochs.end()) oldest_kept = std::min(oldest_kept, *kept);
    }
    ASSERT_LT(newest_dropped, oldest_kept);
  }
  for (const auto& entry : added) history.forget(entry.first);
  EXPECT_EQ(history.bytes(), 0U);
}

// Each request to API 900 records one rebalance before its script runs. API 901 counts the entries.
class RecordedHistory : public ::testing::Test {
 protected:
  RecordedHistory() {
    static const auto run_script = rig.a.table()->decide;
    rig.a.table()->decide = [](void* shard, const muster_request* request,
                               const muster_decision* decision, const muster_error_sink* error) {
      record(request->key);
      return run_script(shard, request, decision, error);
    };
    const auto read = [](void*, host::Life& life, const muster_request& request) {
      const std::size_t count = epochs_of(life.history, host::from_abi(request.key)).size();
      return std::optional(host::Buffer{static_cast<std::uint8_t>('0' + count)});
    };
    EXPECT_EQ(rig.protocols.add({"reader", reader.table(), &reader, read}), "");
    rig.open();
  }
  static void record(muster_str group) {
    const muster_rebalance_start start = start_of(1);
    host::HistoryRecorder::service()->started(nullptr, group, &start);
  }
  std::string count() { return rig.answers->of(rig.send("", "g", 1, 901)); }

  ScriptProtocol reader{{0x4002, 901}};
  RuntimeRig rig;
};

TEST_F(RecordedHistory, ItStartsWithTheGroupAndEndsWithIt) {
  rig.ask("respond ok");
  EXPECT_EQ(count(), "0");
  rig.ask("record own 1\nrespond ok");
  EXPECT_EQ(count(), "1");
  rig.ask("tombstone own\nrespond ok");
  EXPECT_EQ(count(), "0");
}

TEST_F(RecordedHistory, AFailedDecisionAndACallOutsideACallbackLeaveNoEntry) {
  rig.ask("record own 1\nrespond ok");
  rig.ask("fail why");
  record(str("g"));
  EXPECT_EQ(count(), "1");
  rig.ask("respond ok");
  EXPECT_EQ(count(), "2");
}

TEST_F(RecordedHistory, ItOutlastsALoadOfTheShard) {
  rig.ask("record own 1\nrespond ok");
  rig.ask("record k poison\nrespond ok");
  rig.advance(1000);
  rig.executor.settle();
  EXPECT_EQ(count(), "1");
  rig.ask("respond ok");
  EXPECT_EQ(count(), "2");
}

}  // namespace
}  // namespace muster::testing
