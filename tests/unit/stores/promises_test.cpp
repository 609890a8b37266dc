// What the shipped stores promise beyond the contract, which tests/unit/store_check covers.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "store_rig.hpp"

namespace muster::stores {
namespace {

using ::testing::ElementsAre;
using ::testing::IsEmpty;

class StorePromises : public ::testing::TestWithParam<StoreKind> {
 protected:
  ScratchFolder folder;
  Store store{GetParam(), {folder.path(), "os"}};
};

INSTANTIATE_TEST_SUITE_P(Every, StorePromises,
                         ::testing::Values(StoreKind{"memory", false}, StoreKind{"memory", true},
                                           StoreKind{"rocksdb", false}, StoreKind{"rocksdb", true}),
                         [](const auto& of) {
                           return of.param.name + (of.param.from_file ? "_loaded" : "_linked");
                         });

TEST_P(StorePromises, OpeningGainsEveryShardAtAHigherEpochEachTime) {
  EXPECT_EQ(store.open("groups", 3), MUSTER_OK);
  ASSERT_EQ(store.epochs.size(), 3U);
  const auto first = store.epochs;
  EXPECT_EQ(store.open("groups", 3), MUSTER_OK);
  for (const auto& [shard, epoch] : first) EXPECT_GT(store.epochs[shard], epoch);
}

TEST_P(StorePromises, AnotherNumberOfShardsIsRefusedAndNamed) {
  store.open("groups", 3);
  EXPECT_EQ(store.open("groups", 4), MUSTER_INVALID_ARGUMENT);
  EXPECT_EQ(store.complaint,
            "shard space groups was created with 3 shards and cannot be opened with 4");
  EXPECT_EQ(store.open("transactions", 4), MUSTER_OK);
}

TEST_P(StorePromises, OlderEpochsAreFencedForEver) {
  store.open("groups", 1);
  store.commit(1, 1, {{"a", "1"}});
  store.open("groups", 1);
  EXPECT_EQ(store.commit(1, 2, {{"a", "2"}}), MUSTER_FENCED);
  std::vector<Loaded> out;
  EXPECT_EQ(store.load(1, out), MUSTER_FENCED);
  // The new owner is not disturbed by the old one's attempts.
  EXPECT_THAT(store.loaded(2), ElementsAre(Loaded{1, "a", "1"}));
  EXPECT_EQ(store.commit(2, 2, {{"a", "2"}}), MUSTER_OK);
  EXPECT_EQ(store.commit(1, 3, {{"a", "3"}}), MUSTER_FENCED);
}

TEST_P(StorePromises, AfterAFailureNothingIsTakenUntilTheNextLoad) {
  store.open("groups", 2);
  store.commit(1, 1, {{"a", "1"}});
  const std::string large(store.max_batch_bytes(), 'x');
  EXPECT_EQ(store.commit(1, 2, {{"b", "2"}, {"c", large}}), MUSTER_INVALID_ARGUMENT);
  EXPECT_EQ(store.commit(1, 2, {{"d", "3"}}), MUSTER_UNAVAILABLE);
  EXPECT_EQ(store.commit(1, 1, {{"d", "3"}}, 1), MUSTER_OK);
  EXPECT_THAT(store.loaded(1), ElementsAre(Loaded{1, "a", "1"}));
  EXPECT_EQ(store.commit(1, 2, {{"d", "3"}}), MUSTER_OK);
}

TEST_P(StorePromises, SequencesMustRiseButMayStartAgainBehindWhatIsLive) {
  store.open("groups", 1);
  store.commit(1, 5, {{"a", "1"}, {"b", "2"}});
  store.commit(1, 7, {{"b", std::nullopt}});
  EXPECT_EQ(store.commit(1, 6, {{"c", "3"}}), MUSTER_INVALID_ARGUMENT);
  EXPECT_THAT(store.loaded(1), ElementsAre(Loaded{5, "a", "1"}));
  EXPECT_EQ(store.commit(1, 6, {{"c", "3"}}), MUSTER_OK);
}

TEST_P(StorePromises, UnknownShardsAndSpacesAreFaults) {
  EXPECT_EQ(store.commit(1, 1, {}), MUSTER_INTERNAL);
  store.open("groups", 1);
  EXPECT_EQ(store.commit(1, 1, {}, 1), MUSTER_INTERNAL);
  EXPECT_EQ(store.owner(1), "fault");
  EXPECT_EQ(store.owner(0), "?");
  std::vector<Loaded> out;
  EXPECT_EQ(store.load(9, out), MUSTER_INVALID_ARGUMENT);
}

TEST_P(StorePromises, BatchesInFlightLandInTheOrderTheyCame) {
  store.open("groups", 1);
  std::vector<Answer*> answers;
  for (std::uint64_t sequence = 0; sequence < 300; ++sequence) {
    answers.push_back(&store.begin_commit(1, sequence, {{"a", std::to_string(sequence)}}));
  }
  // Waits for all that is under way.
  EXPECT_THAT(store.loaded(1), ElementsAre(Loaded{299, "a", "299"}));
  for (Answer* answer : answers) EXPECT_EQ(answer->wait(), MUSTER_OK);
}

TEST_P(StorePromises, WhatIsUnderWayIsAnsweredBeforeTheStoreIsGone) {
  store.open("groups", 1);
  Answer& answer = store.begin_commit(1, 1, {{"a", "1"}});
  store.close();
  EXPECT_EQ(answer.wait(), MUSTER_OK);
}

TEST_P(StorePromises, AKeyMayBeEmptyAndSequencesMaySkip) {
  store.open("groups", 2);
  EXPECT_EQ(store.commit(1, 10, {{"a", "1"}, {"", "nothing"}}), MUSTER_OK);
  EXPECT_THAT(store.loaded(1), ElementsAre(Loaded{10, "a", "1"}, Loaded{11, "", "nothing"}));
  EXPECT_THAT(store.loaded(1, 1), IsEmpty());
}

}  // namespace
}  // namespace muster::stores
