#include "differential/compare.hpp"

#include <gtest/gtest.h>

#include <sstream>

namespace muster::differential {
namespace compare_test {

Entry entry(std::string seed, std::string step, std::vector<Field> answer) {
  return {std::move(seed), std::move(step), "ask", std::move(answer)};
}

std::vector<Excuse> excuses(const std::string& table) {
  std::istringstream in(table);
  return read_excuses(in);
}

TEST(Compare, EqualTranscriptsHaveNoDifference) {
  const Transcript one{entry("1", "1.1", {{"a", "x"}}), entry("2", "1.1", {{"a", "y"}})};
  const Comparison found = compare(one, one, {});
  EXPECT_TRUE(found.differences.empty());
  EXPECT_EQ(found.scripts, 2U);
}

TEST(Compare, OnlyTheFirstDifferenceOfAScriptIsTold) {
  const Transcript one{entry("1", "1.1", {{"a", "x"}}), entry("1", "1.2", {{"a", "x"}}),
                       entry("2", "1.1", {{"a", "x"}})};
  const Transcript other{entry("1", "1.1", {{"a", "y"}}), entry("1", "1.2", {{"a", "y"}}),
                         entry("2", "1.1", {{"a", "y"}})};
  const Comparison found = compare(one, other, {});
  ASSERT_EQ(found.differences.size(), 2U);
  EXPECT_EQ(found.differences[0].first->step, "1.1");
  EXPECT_EQ(found.differences[1].first->seed, "2");
}

TEST(Compare, AScriptThatEndsEarlyDiffers) {
  const Transcript one{entry("1", "1.1", {}), entry("1", "1.2", {})};
  const Transcript other{entry("1", "1.1", {})};
  const Comparison found = compare(one, other, {});
  ASSERT_EQ(found.differences.size(), 1U);
  EXPECT_FALSE(found.differences[0].second);
}

TEST(Compare, AScriptThatOneSideLacksDiffers) {
  const Transcript one{entry("1", "1.1", {})};
  EXPECT_EQ(compare({}, one, {}).differences.size(), 1U);
}

TEST(Compare, AnExcusedFieldIsCountedAndDoesNotDiffer) {
  const Transcript one{entry("1", "1.1", {{"error_message", "'his'"}, {"error_code", "0"}})};
  const Transcript other{entry("1", "1.1", {{"error_message", "'hers'"}, {"error_code", "0"}})};
  const Comparison found = compare(one, other, excuses("words\terror_message\t'.*'\t'.*'\town\n"));
  EXPECT_TRUE(found.differences.empty());
  EXPECT_EQ(found.excused.at("words"), 1);
}

TEST(Compare, AnExcuseNeedsBothValuesToBeAsItSays) {
  const Transcript one{entry("1", "1.1", {{"error_message", "null"}})};
  const Transcript other{entry("1", "1.1", {{"error_message", "'hers'"}})};
  const auto table = excuses("words\terror_message\t'.*'\t'.*'\town\n");
  EXPECT_EQ(compare(one, other, table).differences.size(), 1U);
}

TEST(Compare, AnExcusedFieldDoesNotExcuseItsNeighbour) {
  const Transcript one{entry("1", "1.1", {{"error_message", "'his'"}, {"error_code", "0"}})};
  const Transcript other{entry("1", "1.1", {{"error_message", "'hers'"}, {"error_code", "1"}})};
  const auto table = excuses("words\terror_message\t'.*'\t'.*'\town\n");
  const Comparison found = compare(one, other, table);
  EXPECT_EQ(found.differences.size(), 1U);
  EXPECT_TRUE(found.excused.empty());
}

TEST(Compare, OtherQuestionsDifferEvenIfTheirAnswersDoNot) {
  const Transcript one{{"1", "1.1", "ask this", {}}};
  const Transcript other{{"1", "1.1", "ask that", {}}};
  EXPECT_EQ(compare(one, other, {}).differences.size(), 1U);
}

TEST(Compare, ADifferenceShowsSeedStepBothAnswersAndTheField) {
  std::ostringstream out;
  write(out, Difference{entry("17", "3.1", {{"a", "x"}}), entry("17", "3.1", {{"a", "y"}})});
  EXPECT_NE(out.str().find("seed 17 step 3.1 ask"), std::string::npos);
  EXPECT_NE(out.str().find("differs: a = x  |  a = y"), std::string::npos);
}

Transcript with_tasks(const std::string& tasks, const std::string& balance) {
  return {
      {"1", "4.1", "ask", {{"active_tasks", tasks}}},
      {"1", "5.1", "v1 describe", {{"m.active_tasks", tasks}, {"shape.active.balance", balance}}}};
}

TEST(Ties, WhoHasWhichTasksMayDifferIfTheBalanceDoesNot) {
  const Comparison found =
      compare(with_tasks("[0_0]", "[1 1]"), with_tasks("[0_1]", "[1 1]"), {}, Ties::may_differ);
  EXPECT_TRUE(found.differences.empty());
  EXPECT_EQ(found.ties.size(), 1U);
}

TEST(Ties, AnotherBalanceIsADifference) {
  const Comparison found =
      compare(with_tasks("[0_0]", "[1 1]"), with_tasks("[0_1]", "[0 2]"), {}, Ties::may_differ);
  EXPECT_EQ(found.differences.size(), 1U);
  EXPECT_TRUE(found.ties.empty());
}

TEST(Ties, TheyAreDifferencesUnlessTheyMayBe) {
  EXPECT_EQ(
      compare(with_tasks("[0_0]", "[1 1]"), with_tasks("[0_1]", "[1 1]"), {}).differences.size(),
      1U);
}

TEST(Ties, ADifferenceInAnotherFieldIsNone) {
  const Transcript one{entry("1", "1.1", {{"active_tasks", "x"}, {"error_code", "0"}})};
  const Transcript other{entry("1", "1.1", {{"active_tasks", "y"}, {"error_code", "1"}})};
  EXPECT_EQ(compare(one, other, {}, Ties::may_differ).differences.size(), 1U);
}

TEST(Ties, HowLongAGroupTakesToSettleMayDifferAfterOne) {
  Transcript one = with_tasks("[0_0]", "[1 1]");
  Transcript other = with_tasks("[0_1]", "[1 1]");
  other.insert(other.begin() + 1, entry("1", "5.1", {{"member_epoch", "3"}}));
  other.back().step = "5.2";
  EXPECT_EQ(compare(one, other, {}, Ties::may_differ).ties.size(), 1U);
}

TEST(Compare, TheFieldsThatDifferAreNamedOnce) {
  const Difference difference{entry("1", "1.1", {{"a", "x"}, {"b", "x"}, {"b", "y"}, {"c", "x"}}),
                              entry("1", "1.1", {{"a", "x"}, {"d", "x"}, {"c", "y"}})};
  EXPECT_EQ(fields_of(difference), (std::vector<std::string>{"b", "c", "d"}));
}

TEST(Compare, ATranscriptThatEndsDiffersInItsEnd) {
  EXPECT_EQ(fields_of({entry("1", "1.1", {}), std::nullopt}), std::vector<std::string>{"end"});
}

TEST(Excuses, AnExcuseWithoutAReasonIsRefused) {
  EXPECT_THROW(excuses("words\ta\tb\tc\n"), std::runtime_error);
  EXPECT_THROW(excuses("words\ta\tb\tc\t\n"), std::runtime_error);
}

TEST(Excuses, CommentsAndEmptyLinesAreNone) { EXPECT_TRUE(excuses("# a\n\n").empty()); }

}  // namespace compare_test
}  // namespace muster::differential
