// A share session by itself: its partitions, their turns, its epochs; and what acknowledgement
// batches must look like.
#include <gtest/gtest.h>

#include "acknowledging/check_batches.hpp"
#include "sessions/session.hpp"

namespace muster::share {
namespace session_test {

TopicPartition at(std::int32_t partition) {
  protocol::Uuid topic;
  topic.bytes[15] = 1;
  return {topic, partition};
}

std::vector<TopicPartition> several(std::initializer_list<std::int32_t> partitions) {
  std::vector<TopicPartition> ids;
  for (const std::int32_t one : partitions) ids.push_back(at(one));
  return ids;
}

std::vector<std::int32_t> numbers(const Session& session) {
  std::vector<std::int32_t> out;
  for (const SessionPartition& one : session.partitions) out.push_back(one.id.partition);
  return out;
}

std::vector<std::int32_t> turns(std::initializer_list<std::int32_t> partitions,
                                std::int32_t epoch) {
  std::vector<std::int32_t> out;
  for (const TopicPartition& id : in_turn(several(partitions), epoch)) out.push_back(id.partition);
  return out;
}

using Numbers = std::vector<std::int32_t>;

TEST(ShareSession, EpochsGoUpAndStartAgainBehindTheOpeningOne) {
  EXPECT_EQ(next_session_epoch(opening_epoch), 1);
  EXPECT_EQ(next_session_epoch(41), 42);
  EXPECT_EQ(next_session_epoch(std::numeric_limits<std::int32_t>::max()), 1);
  EXPECT_EQ(next_session_epoch(closing_epoch), closing_epoch);
}

TEST(ShareSession, PartitionsKeepTheirPlaceWhenNamedAgain) {
  Session session;
  session.add(several({3, 1, 3}), false);
  session.add(several({1, 2}), true);
  EXPECT_EQ(numbers(session), (Numbers{3, 1, 2}));
  EXPECT_FALSE(session.find(at(1))->is_owed);
  EXPECT_TRUE(session.find(at(2))->is_owed);
}

TEST(ShareSession, ManyPartitionsAreAddedAndForgottenLikeFew) {
  std::vector<TopicPartition> many;
  for (std::int32_t i = 0; i < 100; ++i) many.push_back(at(i % 50));
  Session session;
  session.add(many, false);
  EXPECT_EQ(session.partitions.size(), 50U);
  many.resize(49);
  session.forget(many);
  EXPECT_EQ(numbers(session), (Numbers{49}));
}

TEST(ShareSession, ForgettingWhatItDoesNotHaveChangesNothing) {
  Session session;
  session.add(several({0, 1}), false);
  session.forget(several({2, 0}));
  EXPECT_EQ(numbers(session), (Numbers{1}));
}

TEST(ShareSession, PartitionsThatDeliveredGoToTheBack) {
  Session session;
  session.add(several({0, 1, 2, 3}), false);
  session.note({.delivered = several({2, 0}), .failed = {}, .named = {}});
  EXPECT_EQ(numbers(session), (Numbers{1, 3, 2, 0}));
}

TEST(ShareSession, AnErrorIsOwedOneMoreAnswer) {
  Session session;
  session.add(several({0}), false);
  session.note({.delivered = {}, .failed = several({0}), .named = {}});
  EXPECT_TRUE(session.find(at(0))->is_owed);
  session.note({.delivered = {}, .failed = {}, .named = several({0})});
  EXPECT_FALSE(session.find(at(0))->is_owed);
}

TEST(ShareSession, EachRequestBeginsWithAnotherPartition) {
  EXPECT_EQ(turns({0, 1, 2}, 0), (Numbers{0, 1, 2}));
  EXPECT_EQ(turns({0, 1, 2}, 1), (Numbers{1, 2, 0}));
  EXPECT_EQ(turns({0, 1, 2}, 2), (Numbers{2, 0, 1}));
  EXPECT_EQ(turns({0, 1, 2}, 3), (Numbers{0, 1, 2}));
  EXPECT_EQ(turns({}, 3), Numbers{});
}

constexpr AcknowledgeRules old_rules{.knows_renew = false, .says_renew = false};
constexpr AcknowledgeRules silent_rules{.knows_renew = true, .says_renew = false};
constexpr AcknowledgeRules renew_rules{.knows_renew = true, .says_renew = true};

struct Batch {
  std::int64_t first, last;
  std::vector<std::int8_t> types;
};

bool well_formed(const std::vector<Batch>& batches, const AcknowledgeRules& rules = silent_rules) {
  std::vector<AcknowledgeBatch> views;
  for (const Batch& one : batches) views.push_back({one.first, one.last, one.types});
  return are_well_formed(views, rules);
}

TEST(ShareAcknowledgeBatches, OneTypeForAllOrOneForEachOffset) {
  EXPECT_TRUE(well_formed({{0, 9, {1}}}));
  EXPECT_TRUE(well_formed({{0, 2, {1, 2, 3}}}));
  EXPECT_TRUE(well_formed({{0, 2, {0, 0, 0}}}));
  EXPECT_FALSE(well_formed({{0, 2, {1, 2}}}));
  EXPECT_FALSE(well_formed({{0, 2, {1, 2, 3, 1}}}));
  EXPECT_FALSE(well_formed({{0, 2, {}}}));
}

TEST(ShareAcknowledgeBatches, OffsetsMustAscendButMayMeet) {
  EXPECT_TRUE(well_formed({{0, 4, {1}}, {5, 9, {1}}}));
  EXPECT_TRUE(well_formed({{0, 4, {1}}, {4, 9, {1}}}));
  EXPECT_FALSE(well_formed({{0, 4, {1}}, {3, 9, {1}}}));
  EXPECT_FALSE(well_formed({{5, 9, {1}}, {0, 4, {1}}}));
  EXPECT_FALSE(well_formed({{4, 3, {1}}}));
  EXPECT_FALSE(well_formed({{-2, 3, {1}}}));
}

TEST(ShareAcknowledgeBatches, RenewalsMustBeKnownAndAnnounced) {
  EXPECT_FALSE(well_formed({{0, 0, {4}}}, old_rules));
  EXPECT_FALSE(well_formed({{0, 0, {4}}}, silent_rules));
  EXPECT_TRUE(well_formed({{0, 0, {4}}}, renew_rules));
  EXPECT_TRUE(well_formed({{0, 1, {4, 1}}}, renew_rules));
  EXPECT_TRUE(well_formed({{0, 1, {1, 1}}}, renew_rules));
}

TEST(ShareAcknowledgeBatches, OtherTypesAreNone) {
  EXPECT_FALSE(well_formed({{0, 0, {5}}}, renew_rules));
  EXPECT_FALSE(well_formed({{0, 0, {-1}}}, renew_rules));
}

TEST(ShareAcknowledgeBatches, NumbersAtTheEdgeOfTheirRangeAreNoTrap) {
  constexpr auto least = std::numeric_limits<std::int64_t>::min();
  constexpr auto most = std::numeric_limits<std::int64_t>::max();
  EXPECT_FALSE(well_formed({{least, most, {1, 1}}}));
  EXPECT_FALSE(well_formed({{-1, most, {1, 1}}}));
  EXPECT_TRUE(well_formed({{most, most, {1}}}));
}

}  // namespace session_test
}  // namespace muster::share
