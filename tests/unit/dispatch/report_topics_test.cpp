#include "dispatch/report_topics.hpp"

#include <gmock/gmock.h>

#include <string>

namespace muster::host::report_topics_test {

using ::testing::ElementsAre;

TEST(ReportTopics, AreFoundInAnySpellingOfJson) {
  const auto found = topics_in_report(R"({"topic" : "a", "client": "\"topic\":\"x\"", "topic": "b",
      "rows": [[{"t\u006fpic": "c\u002e1"}, "topic", "x"], {"topic": ["x"], "n": {"topic": "d"}}],
      "blockers": [{"holds": {"e": [0], "f": {"x": 1}, "g": []}, "x": 1}, {"holds": [{"x": 1}]}]})")
                         .value_or(ReportTopics{});
  EXPECT_THAT(found.named, ElementsAre("a", "b", "c.1", "d"));
  EXPECT_THAT(found.held, ElementsAre("e", "f", "g"));
}

TEST(ReportTopics, AreUnknownInAReportThatIsNoJson) {
  for (const char* report : {"", "{}", "7", "[[]]"})
    EXPECT_TRUE(topics_in_report(report)) << report;
  for (const char* report : {"{", R"({"topic":"a"} x)", "topic a"})
    EXPECT_FALSE(topics_in_report(report)) << report;
  EXPECT_TRUE(topics_in_report(std::string(100'000, '[') + std::string(100'000, ']')));
}

}  // namespace muster::host::report_topics_test
