// The limits on patterns and the fallback for stored ones. re2j.sh tests the dialect.
#include <patterns/pattern.hpp>

#include <gtest/gtest.h>

namespace muster::patterns {
namespace {

std::string problem(std::string_view pattern) {
  const auto translated = translate(pattern);
  return translated ? "" : translated.error();
}

TEST(Patterns, SizeIsLimited) {
  const std::string longest(32'767, 'a');
  EXPECT_EQ(problem(longest), "");
  EXPECT_EQ(problem(longest + 'a'), "it exceeds the limit of 32767 bytes");
}

TEST(Patterns, DepthIsLimited) {
  const std::string deepest = std::string(1000, '(') + 'a' + std::string(1000, ')');
  EXPECT_EQ(problem(deepest), "");
  EXPECT_TRUE(Pattern(deepest).matches("a"));
  EXPECT_EQ(problem('(' + deepest + ')'), "it exceeds the limit of 1000 levels of nesting");
}

TEST(Patterns, ElementsAreLimited) {
  EXPECT_TRUE(Pattern("(a{1,1000}){99}").matches(std::string(99, 'a')));
  for (const char* pattern : {"(a{1000}){100}", "((a{1000}){1000}){1000}", "((){1000}){1000}"}) {
    EXPECT_EQ(problem(pattern),
              "it exceeds the limit of 100000 elements with its repetitions written out");
  }
}

TEST(Patterns, OneThatOnlyTheFirstReleaseAcceptedStillMatches) {
  for (const char* pattern : {R"(t\C*)", "(?P<a>t)(?P<a>.*)", R"(t\P{Adlam}+)"}) {
    EXPECT_NE(problem(pattern), "");
    EXPECT_TRUE(Pattern(pattern).matches("topic")) << pattern;
    EXPECT_FALSE(Pattern(pattern).matches("other")) << pattern;
  }
}

TEST(Patterns, InvalidUtf8IsAReplacementCharacterAsInJava) {
  EXPECT_TRUE(Pattern("a\xff?").matches("a"));
}

}  // namespace
}  // namespace muster::patterns
