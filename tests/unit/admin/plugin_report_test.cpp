// What the admin API reads from a report, which any plugin may have written.
#include "admin/operations/plugin_report.hpp"

#include <muster/sdk/report.hpp>

#include <gmock/gmock.h>
#include <nlohmann/json.hpp>

namespace muster::host::plugin_report_test {
namespace {

using ::testing::ElementsAre;
using ::testing::IsEmpty;
using ::testing::Pair;

void expect_no_fields(const std::string& report) {
  SCOPED_TRACE(report.substr(0, 200));
  const ReportFields fields = parse_fields(report);
  EXPECT_EQ(fields.member_count, std::nullopt);
  EXPECT_EQ(fields.share_partition_count, std::nullopt);
  EXPECT_THAT(fields.revoking, IsEmpty());
}

TEST(PluginReport, TheFieldsThatTheSdkWritesAreRead) {
  const sdk::Blocker blockers[] = {
      {.member = "a", .reason = sdk::Blocker::Reason::revoking, .holds = {{"t", 3}, {"t", 2}}},
      {.member = "b", .reason = sdk::Blocker::Reason::warming_up, .holds = {{"t", 4}}}};
  sdk::Report report(7, 1, 1);
  report.blockers(2, [&](std::size_t i) { return blockers[i]; });
  const std::string text(report.json().field("share_partition_count", 9).end_object().text());
  for (const auto& fields : {parse_fields(text), fields_of(nlohmann::ordered_json::parse(text))}) {
    EXPECT_EQ(fields.member_count, 7);
    EXPECT_EQ(fields.share_partition_count, 9);
    EXPECT_THAT(fields.revoking, ElementsAre(Pair("a", PartitionsByTopic{{"t", {2, 3}}})));
  }
}

TEST(PluginReport, WhatWasGivenUpIsSummedWithoutOverflow) {
  EXPECT_EQ(parse_fields(R"({"given_up": {"a": 2, "b": "3", "c": -1, "d": 4}})").given_up, 6);
  EXPECT_EQ(parse_fields(R"({"given_up": {"a": 9223372036854775807, "b": 1}})").given_up,
            INT64_MAX);
  EXPECT_EQ(parse_fields(R"({"given_up": [3]})").given_up, 0);
}

TEST(PluginReport, WhatIsNoObjectWithTheseNamesHasNoFields) {
  for (const char* report : {"", "{}", "null", "7", "\"member_count\"", "[{\"member_count\":1}]",
                             "{\"member_count\":1", "{\"own\":{\"member_count\":1}}", "\xff"}) {
    expect_no_fields(report);
  }
  expect_no_fields("{\"blockers\":" + std::string(100'000, '[') + std::string(100'000, ']') + "}");
}

TEST(PluginReport, AFieldOfAnotherTypeIsAbsent) {
  for (const char* value : {"null", "true", "\"3\"", "-1", "2.5", "9223372036854775808", "[3]",
                            R"({"x":{"member":"a","reason":"revoking","holds":{"t":[1]}}})"}) {
    for (const std::string name : {"member_count", "share_partition_count", "blockers"}) {
      expect_no_fields("{\"" + name + "\":" + value + "}");
    }
  }
}

TEST(PluginReport, AMalformedBlockerDoesNotHideTheOthers) {
  const ReportFields fields = parse_fields(R"({"blockers": [
    3, [], {}, {"member": "a", "reason": "revoking"},
    {"member": 1, "reason": "revoking", "holds": {"t": [0]}},
    {"member": "b", "reason": 1, "holds": {"t": [0]}},
    {"member": "c", "reason": "revoking", "holds": [[0]]},
    {"member": "d", "reason": "revoking", "holds": {"s": 1, "t": [-1, "2", [[3]], 4294967300, 5]}}
  ], "member_count": 4})");
  EXPECT_EQ(fields.member_count, 4);
  EXPECT_THAT(fields.revoking, ElementsAre(Pair("d", PartitionsByTopic{{"t", {5}}})));
}

}  // namespace
}  // namespace muster::host::plugin_report_test
