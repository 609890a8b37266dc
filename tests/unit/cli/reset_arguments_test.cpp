// The parsers behind the flags of `muster group reset-offsets`.
#include "admin/operations/reset_arguments.hpp"

#include <gmock/gmock.h>

#include <array>
#include <ctime>
#include <random>

namespace muster::host::reset_arguments_test {

using std::chrono::milliseconds;
using ::testing::ElementsAre;
using Range = TopicSelection::Range;

TEST(ResetArguments, ATopicHasAllPartitionsOrThoseListed) {
  EXPECT_TRUE(parse_topic_selection("orders").value().partitions.empty());
  const TopicSelection some = parse_topic_selection("a.b-c:0,4-7,2147483647").value();
  EXPECT_EQ(some.name, "a.b-c");
  EXPECT_THAT(some.partitions,
              ElementsAre(Range{0, 0}, Range{4, 7}, Range{2147483647, 2147483647}));
  for (const char* text : {"", ":1", "t:", "t:1,", "t:,1", "t:-1", "t:1-", "t:3-2", "t:1-2-3",
                           "t:a", "t:1 ", "t:1:2", "t:2147483648", "t:99999999999999999999"}) {
    EXPECT_FALSE(parse_topic_selection(text)) << text;
  }
}

TEST(ResetArguments, AnOffsetIsDecimal) {
  EXPECT_EQ(parse_offset_number("010"), 10);
  EXPECT_EQ(parse_offset_number("+5"), 5);
  EXPECT_EQ(parse_offset_number("-9223372036854775808"), INT64_MIN);
  for (const char* text : {"", "+", "+-1", "0x10", "1e3", "1.5", " 1", "9223372036854775808"}) {
    EXPECT_FALSE(parse_offset_number(text)) << text;
  }
}

TEST(ResetArguments, ADurationNeedsItsUnitsInOrder) {
  EXPECT_EQ(parse_age("5m"), milliseconds(300'000));
  EXPECT_EQ(parse_age("5ms"), milliseconds(5));
  EXPECT_EQ(parse_age("p2d"), std::chrono::days(2));
  EXPECT_EQ(parse_age("PT0.25S"), milliseconds(250));
  for (const char* text : {"",
                           "5",
                           "h",
                           "-5m",
                           "1.5h",
                           "1.s",
                           "1m1h",
                           "1h1h",
                           "1h30",
                           "1w",
                           "P",
                           "PT",
                           "P1M",
                           "P1H",
                           "P1DT",
                           "PT1D",
                           "PT5MS",
                           "-PT1H",
                           "PT-1H",
                           "1000001d",
                           "999999999999999999d",
                           "99999999999999999999s"}) {
    EXPECT_FALSE(parse_age(text)) << text;
  }
}

TEST(ResetArguments, BothFormsOfADurationAreTheSumOfTheirParts) {
  std::mt19937 random(1);
  for (int round = 0; round < 2000; ++round) {
    const auto part = [&] { return static_cast<std::int64_t>(random() % 1000); };
    const std::array parts{part(), part(), part(), part()};
    const auto with = [&](const char* unit, std::size_t i) {
      return std::to_string(parts[i]) + unit;
    };
    const std::chrono::seconds sum(((parts[0] * 24 + parts[1]) * 60 + parts[2]) * 60 + parts[3]);
    ASSERT_EQ(parse_age(with("d", 0) + with("h", 1) + with("m", 2) + with("s", 3)), sum);
    ASSERT_EQ(parse_age("P" + with("DT", 0) + with("H", 1) + with("M", 2) + with("S", 3)), sum);
  }
}

TEST(ResetArguments, ATimeIsInUtcUnlessItNamesAZone) {
  const auto utc = [](const char* text) { return instant_text(parse_instant(text).value()); };
  EXPECT_EQ(utc("2024-02-29"), "2024-02-29T00:00:00.000Z");
  EXPECT_EQ(utc("2026-03-01 14:30"), "2026-03-01T14:30:00.000Z");
  EXPECT_EQ(utc("2026-03-01T14:30:05.5Z"), "2026-03-01T14:30:05.500Z");
  EXPECT_EQ(utc("2026-03-01T00:30:05.123999+01"), "2026-02-28T23:30:05.123Z");
  EXPECT_EQ(utc("2026-03-01T14:30-0330"), "2026-03-01T18:00:00.000Z");
  for (const char* text :
       {"", "yesterday", "1772375400", "2026-3-1", "2026-02-29", "2026-13-01", "2026-03-01T",
        "2026-03-01T14", "2026-03-01T24:00", "2026-03-01T14:60", "2026-03-01T14:30:00.",
        "2026-03-01T14:30+1", "2026-03-01T14:30+01:", "2026-03-01T14:30 CET", "1969-12-31T23:59",
        "1970-01-01T00:00+00:01", "9999-12-31T23:59-01:00"}) {
    EXPECT_FALSE(parse_instant(text)) << text;
  }
}

TEST(ResetArguments, TimesAgreeWithTheCLibrary) {
  std::mt19937_64 random(1);
  for (int round = 0; round < 2000; ++round) {
    const auto seconds = static_cast<std::time_t>(100'000 + random() % 250'000'000'000);
    const long zone_s = static_cast<long>(random() % 105) * 900 - 12L * 3600;
    const std::time_t local = seconds + zone_s;
    std::tm parts{};
    ASSERT_NE(gmtime_r(&local, &parts), nullptr);
    parts.tm_gmtoff = zone_s;
    std::array<char, 64> text{};
    ASSERT_NE(std::strftime(text.data(), text.size(), "%Y-%m-%dT%H:%M:%S%z", &parts), 0U);
    const Instant wanted{std::chrono::seconds(seconds)};
    ASSERT_EQ(parse_instant(text.data()), wanted) << text.data();
    ASSERT_EQ(parse_instant(instant_text(wanted)), wanted) << text.data();
  }
}

}  // namespace muster::host::reset_arguments_test
