// The JSON writer, the limits of a report, and who waits for whom.
#include <gtest/gtest.h>
#include <common/blockers.hpp>
#include <muster/testing/rig_shard.hpp>
#include <muster/testing/rig_sinks.hpp>
#include <nlohmann/json.hpp>

#include <deque>
#include <random>

namespace muster::groups {
namespace report_test {

using nlohmann::json;

std::string written(std::string_view text) { return sdk::JsonWriter().value(text).text(); }

TEST(JsonWriter, SeparatesValuesAndEscapesText) {
  sdk::JsonWriter out;
  out.begin_object().field("a\"", "\\\n\x1f<é").field("b", INT64_MIN).field("c", true);
  out.key("d").begin_array().begin_object().end_object().value(1).end_array().end_object();
  EXPECT_EQ(out.text(),
            R"({"a\"":"\\\u000a\u001f<é","b":-9223372036854775808,"c":true,"d":[{},1]})");
}

// The host writes the same ids with this library, and the console matches them up.
TEST(JsonWriter, ReplacesInvalidUtf8AsNlohmannJsonDoes) {
  constexpr unsigned char bytes[] = {0,    '"',  'a',  0x7F, 0x80, 0x8F, 0x90,
                                     0x9F, 0xA0, 0xBF, 0xC1, 0xC2, 0xDF, 0xE0,
                                     0xE1, 0xED, 0xF0, 0xF1, 0xF4, 0xF5, 0xFF};
  std::mt19937 random(22);
  for (int round = 0; round < 10'000; ++round) {
    std::string text(random() % 7, ' ');
    for (char& one : text) one = static_cast<char>(bytes[random() % std::size(bytes)]);
    const std::string expected = json(text).dump(-1, ' ', false, json::error_handler_t::replace);
    ASSERT_EQ(written(text), expected) << ::testing::PrintToString(text);
  }
}

TEST(JsonWriter, CutsLongTextBetweenCharacters) {
  const std::string full(sdk::JsonWriter::max_text_bytes, 'x');
  EXPECT_EQ(written(full), '"' + full + '"');
  EXPECT_EQ(written(full.substr(1) + "éé"), '"' + full.substr(1) + "é…\"");
}

class Blockers : public ::testing::Test {
 protected:
  Unreconciled& add(const std::string& id, std::string_view process = {}) {
    Unreconciled& added = members.emplace_back();
    added.id = ids.emplace_back(id);
    added.process = process;
    return added;
  }
  json report() {
    sdk::Report report(members.size(), 1, 1);
    report_blockers(report, sdk::ShardHost(shard.table()), "g", members);
    testing::ByteCollector out;
    sdk::BytesSink sink(out.table());
    report.write(sink);
    return json::parse(out.bytes);
  }

  testing::FakeMetadata metadata;
  testing::RigHost host{&metadata};
  testing::RigShard shard{&host, &metadata};
  std::deque<std::string> ids;
  std::vector<Unreconciled> members;
};

TEST_F(Blockers, AStandbyHoldsBackOnlyItsOwnProcess) {
  Unreconciled& holder = add("holder", "p");
  holder.is_revoking = true;
  holder.surplus = {{{"0", 1}, false}};
  add("neighbour", "p").missing = {{{"0", 1}, true}};
  add("other", "q").missing = {{{"0", 1}, false}};
  EXPECT_EQ(report()["blockers"], json::parse(R"([
    {"member": "holder", "client_id": "", "reason": "revoking", "hold_count": 1,
     "holds": {"0": [1]}, "waiting_count": 1, "waiting": ["neighbour"]},
    {"member": "other", "client_id": "", "reason": "not-heard"}])"));
}

TEST_F(Blockers, OfTenThousandMembersTheAwaitedOneComesFirstAndListsAreBounded) {
  std::vector<Placement> all;
  for (std::int32_t i = 0; i < 9998; ++i) {
    Unreconciled& waiter = add("m" + std::to_string(i));
    waiter.is_behind = true;
    waiter.missing = {all.emplace_back(Placement{{"t", 9997 - i}})};
  }
  add("unawaited").surplus = {{{"u", 0}}};
  add("awaited").surplus = all;
  const json got = report();
  EXPECT_EQ(got["blocker_count"], 10'000);
  ASSERT_EQ(got["blockers"].size(), 100U);
  const json& first = got["blockers"][0];
  EXPECT_EQ(first["member"], "awaited");
  EXPECT_EQ(first["hold_count"], 9998);
  EXPECT_EQ(first["holds"]["t"].size(), 100U);
  EXPECT_EQ(first["holds"]["t"].back(), 99);
  EXPECT_EQ(first["waiting_count"], 9998);
  EXPECT_EQ(first["waiting"].size(), 20U);
  EXPECT_EQ(got["blockers"][1]["member"], "unawaited");
  EXPECT_EQ(got["blockers"][2]["member"], "m0");
}

}  // namespace report_test
}  // namespace muster::groups
