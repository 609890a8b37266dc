// Logs, terminal output, JSON and metrics stay well-formed whatever bytes they are given.
#include "observe/valid_text.hpp"

#include "observe/json_text.hpp"
#include "observe/log.hpp"
#include "observe/metrics.hpp"

#include <gmock/gmock.h>
#include <nlohmann/json.hpp>

#include <map>
#include <random>
#include <sstream>

namespace muster::host::valid_text_test {

using ::testing::EndsWith;
using ::testing::HasSubstr;
using ::testing::Not;

TEST(ValidText, OnlyControlsAndInvalidUtf8AreEscaped) {
  EXPECT_EQ(printable("é€😀\\"), "é€😀\\");
  EXPECT_EQ(printable("\xc0\xaf \xed\xa0\x80 \xf4\x90\x80\x80 \xc2\x9b \xe2\x82"),
            R"(\xc0\xaf \xed\xa0\x80 \xf4\x90\x80\x80 \xc2\x9b \xe2\x82)");
}

TEST(ValidText, InvisibleAndDirectionalCharactersAreEscaped) {
  const std::string text = "a\xe2\x80\xae-\xe2\x80\x8b-\xf3\xa0\x81\x81";
  EXPECT_EQ(printable(text), R"(a\xe2\x80\xae-\xe2\x80\x8b-\xf3\xa0\x81\x81)");
  EXPECT_EQ(printable_lines(text), "a\\u202e-\\u200b-\\udb40\\udc41");
  EXPECT_EQ(nlohmann::json::parse('"' + printable_lines(text) + '"'), text);
  EXPECT_EQ(printable("\u05d0\u2764\ufe0f"), "\u05d0\u2764\ufe0f");
}

TEST(ValidText, RandomBytesBecomeUtf8AndStayDistinct) {
  constexpr std::string_view bytes =
      "\x01\x7f\x80\x8f\x90\xa0\xbd\xbf\xc1\xc2\xe0\xed\xef\xf0\xf4-e0";
  std::mt19937 random(1);
  std::map<std::string, std::string> sources;
  for (int i = 0; i < 20'000; ++i) {
    std::string input(random() % 7, ' ');
    for (char& c : input) c = bytes[random() % bytes.size()];
    const std::string text = distinct_text(input);
    ASSERT_EQ(json_string(text), '"' + text + '"');  // The JSON library replaces invalid UTF-8.
    ASSERT_EQ(sources.emplace(text, input).first->second, input);
  }
}

TEST(ValidText, AStreamKeepsLinesAndCharactersThatArriveInPieces) {
  std::ostringstream out;
  PrintableStream(out).stream() << "\xc3" << "\xa9\t\x1b\n\x7f\xff";
  EXPECT_EQ(out.str(), "é\t\\x1b\n\\u007f\\xff");
}

TEST(ValidText, EveryPartOfALogLineIsEscaped) {
  std::string line;
  Log log({.sink = [&](std::string_view text) { line = text; }});
  log.info("p\n", "caf\xe9", {{"a", "\xff"}, {"b", " \xc2\x9b"}});
  EXPECT_THAT(line, EndsWith("p\\x0a: caf\\xe9 a=\\xff b=\" \\u009b\""));
}

TEST(ValidText, ADeeplyNestedReportIsShownAsAString) {
  const std::string report = std::string(100'000, '[') + std::string(100'000, ']');
  EXPECT_TRUE(json_object({}, {"report", report}).at("report") == report);
}

TEST(ValidText, DifferentIdsAreDifferentSeries) {
  const std::map<std::string, std::string> ids{{"caf\xe9", "caf�e9"},
                                               {"caf\xe8", "caf�e8"},
                                               {"café", "café"},
                                               {"caf�e9", "caf�ef�bf�bde9"},
                                               {"a\"\n\\,b=\r", R"(a\"\n\\,b=�0d)"}};
  Metrics metrics;
  for (const auto& [id, shown] : ids) {
    metrics.counter({"x", "", metric_label("group", id)}).add();
    EXPECT_THAT(metrics.text(), HasSubstr("x{group=\"" + shown + "\"} 1\n"));
  }
}

TEST(ValidText, HelpAndLabelNamesOfAPluginCannotBreakAScrape) {
  Metrics metrics;
  metrics.counter({"x", "a\nb\\\xff", "a.b=1,a-b=2,__name__=3,empty="}).add();
  EXPECT_EQ(metrics.text(), R"(# HELP x a\nb\\\\xff
# TYPE x counter
x{__name___="3",a_b="1",a_b_="2"} 1
)");
  metrics.histogram({"h", ""}, {});
  metrics.counter({"h_count", ""});
  EXPECT_THAT(metrics.text(), Not(HasSubstr("# TYPE h_count")));
}

}  // namespace muster::host::valid_text_test
