// [[group]] tables: their form, what is said about mistakes, and which value a group gets.
#include "config/group_tables.hpp"

#include "declared.hpp"
#include "support/scratch_folder.hpp"

#include <gmock/gmock.h>

namespace muster::host::group_tables_test {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::Pair;

constexpr const char* session = "consumer.session.timeout.ms";
constexpr const char* heartbeat = "consumer.heartbeat.interval.ms";

class Tables : public ::testing::Test {
 protected:
  Tables() { plugin_.options(testing::consumer_options()); }

  std::expected<std::unique_ptr<Options>, ConfigErrors> try_build(const std::string& text) {
    const auto config = load_config({folder_.write("c.toml", text), {}});
    if (!config) return std::unexpected(config.error());
    return Options::build({{plugin_.declarer()}, config->options, {}, false, config->group_tables});
  }
  std::unique_ptr<Options> build(const std::string& text) {
    auto options = try_build(text);
    if (!options) throw std::logic_error(options.error().to_string());
    return std::move(*options);
  }
  // "LINE: MESSAGE" for each.
  std::vector<std::string> errors(const std::string& text) {
    std::vector<std::string> lines;
    for (const ConfigError& error : try_build(text).error_or(ConfigErrors()).errors) {
      EXPECT_THAT(error.origin.file, HasSubstr("c.toml"));
      lines.push_back(std::to_string(error.origin.line) + ": " + error.message);
    }
    return lines;
  }
  static std::string table(const std::string& match, const std::string& config) {
    return "[[group]]\nmatch = " + match + "\nconfig." + config + "\n";
  }
  static std::string sessions(const std::string& match, int ms) {
    return table(match, std::string(session) + " = " + std::to_string(ms));
  }

 private:
  testing::FakePlugin plugin_{"consumer"};
  muster::testing::ScratchFolder folder_;
};

TEST_F(Tables, KeysAreDottedOrQuotedAndValuesHaveTheirOwnTypes) {
  const auto options = build(R"([[group]]
match = "g"
config.consumer.session.timeout.ms = 50_000
config."consumer.heartbeat.interval.ms" = "900"
config.member.trace.enable = true
[group.config.lag]
watched.topics = ["a", "b"]
)");

  EXPECT_EQ(options->int64(session, "g"), 50000);
  EXPECT_EQ(options->int64(heartbeat, "g"), 900);
  EXPECT_TRUE(options->boolean("member.trace.enable", "g"));
  EXPECT_THAT(options->list("lag.watched.topics", "g"), ElementsAre("a", "b"));
  EXPECT_EQ(options->int64(session), 45000);
}

TEST_F(Tables, OnlyAStarIsSpecialInAPattern) {
  const auto options =
      build(sessions(R"(["a", "a-*", "*.eu", "x*y*z", "b,c", "*mid*", "ab*bcd"])", 50000));

  for (const char* group :
       {"a", "a-", "a-1", ".eu", "shop.eu", "xyz", "x1y2z", "b,c", "amid", "abbcd"}) {
    EXPECT_EQ(options->int64(session, group), 50000) << group;
  }
  for (const char* group : {"A", "ab", "ba-1", "shop-eu", "xzy", "b", "abcd"}) {
    EXPECT_EQ(options->int64(session, group), 45000) << group;
    EXPECT_THAT(options->group_overrides(group), IsEmpty()) << group;
  }
}

TEST_F(Tables, EachConfigComesFromTheFirstTableThatSetsIt) {
  const auto options = build(sessions("'billing-*'", 46000) + sessions("'billing-eu'", 47000) +
                             sessions("'*'", 48000) + "config." + heartbeat + " = 900\n");

  EXPECT_EQ(options->int64(session, "billing-eu"), 46000);
  EXPECT_EQ(options->int64(heartbeat, "billing-eu"), 900);
  EXPECT_EQ(options->int64(session, "billing"), 48000);
  EXPECT_THAT(options->group_overrides("billing-eu"),
              ElementsAre(Pair(heartbeat, "900"), Pair(session, "46000")));
  EXPECT_EQ(options->group_tables()->find("billing-eu", session)->origin.line, 3);
}

TEST_F(Tables, ATableYieldsToARunTimeConfigButNotToACopy) {
  const auto options = build(sessions("'g'", 46000));
  const auto expect = [&](int ms) {
    EXPECT_EQ(options->int64(session, "g"), ms);
    EXPECT_THAT(options->group_overrides("g"), ElementsAre(Pair(session, std::to_string(ms))));
  };

  options->set_group("g", session, "47000");
  expect(47000);
  options->set_group("g", session, "48000", GroupLimits::all, /*is_copy=*/true);
  expect(46000);
  options->supersede(build(""));
  expect(48000);
}

TEST_F(Tables, AReloadReplacesThemAndRevertingRestoresTheDefault) {
  const auto options = build("");
  const std::int32_t handle = options->find(session)->handle;
  for (const int ms : {46000, 47000, 46000}) {
    options->supersede(build(sessions("'g'", ms)));
    EXPECT_EQ(options->int64(session, "g"), ms);
    EXPECT_FALSE(options->is_default(handle, "g"));
    EXPECT_TRUE(options->is_default(handle, "h"));
  }

  options->supersede(build(""));
  EXPECT_EQ(options->int64(session, "g"), 45000);
  EXPECT_TRUE(options->is_default(handle, "g"));
}

TEST_F(Tables, TheirOrderCountsInAComparisonButTheirLinesDoNot) {
  const std::string a = sessions("'a*'", 46000);
  const std::string b = sessions("'ab'", 47000);

  EXPECT_TRUE(*build(a + b)->group_tables() == *build("# moved\n" + a + b)->group_tables());
  EXPECT_FALSE(*build(a + b)->group_tables() == *build(b + a)->group_tables());
}

TEST_F(Tables, ABadMatchIsRefusedWithItsLine) {
  const auto with = [&](const std::string& match) { return errors(sessions(match, 46000)); };

  EXPECT_THAT(errors("\n[[group]]\nconfig.a = 1"),
              ElementsAre(HasSubstr("2: a [[group]] needs a 'match'")));
  EXPECT_THAT(with("[]"), ElementsAre("2: 'match' of a [[group]] must not be empty"));
  EXPECT_THAT(with("''"), ElementsAre("2: 'match' of a [[group]] has an empty pattern"));
  EXPECT_THAT(with("7"), ElementsAre(HasSubstr("a list of strings, but is an integer")));
  EXPECT_THAT(with("['a', ['b']]"), ElementsAre(HasSubstr("but lists a list")));
  EXPECT_THAT(with("'billing-.*'"), ElementsAre(HasSubstr("looks like a regular expression")));
}

TEST_F(Tables, AWrongFormIsExplained) {
  EXPECT_THAT(errors("[group]\nmatch = 'g'"),
              ElementsAre("1: 'group' must be an array of tables: [[group]]"));
  EXPECT_THAT(errors("group = ['g']"), ElementsAre("1: a group must be a table: [[group]]"));
  EXPECT_THAT(errors("group.consumer.assignors = 'a'"), ElementsAre(HasSubstr("under [options]")));
  EXPECT_THAT(
      errors("[[group]]\nmatch = 'g'\nconfigs.a = 1"),
      ElementsAre(HasSubstr("3: unknown key 'configs' of a [[group]]; did you mean 'config'?")));
  EXPECT_THAT(errors("[[group]]\nmatch = 'g'\nconfig = 'a=1'"),
              ElementsAre(HasSubstr("3: 'config' of a [[group]] must be a table")));
  EXPECT_THAT(errors(table("'g'", "a.b = 1\nconfig.'a.b' = 2")),
              ElementsAre("4: group config 'a.b' is set twice, first in line 3"));
}

TEST_F(Tables, EachUnknownConfigAndBadValueIsRefusedWithItsLine) {
  EXPECT_THAT(
      errors(table("'g'", "consumer.sesion.timeout.ms = 1\nconfig.member.trace.enable = 1") +
             sessions("'h'", 1)),
      ElementsAre("3: unknown group config 'consumer.sesion.timeout.ms'; did you mean "
                  "'consumer.session.timeout.ms'?",
                  HasSubstr("4: group config 'member.trace.enable' must be "),
                  "7: consumer.session.timeout.ms must be in the range 45000 to 60000 inclusive."));
  EXPECT_THAT(errors(table("'g'", "group.consumer.session.timeout.ms = 50000")),
              ElementsAre(HasSubstr("the group config is 'consumer.session.timeout.ms'")));
  EXPECT_THAT(errors(table("'g'", "lag.watched.topics = '" + std::string(40000, 't') + "'")),
              ElementsAre(HasSubstr("exceeds 32767 bytes")));
}

TEST_F(Tables, TheConfigsOfATableAreJudgedTogether) {
  const std::string slow = std::string("config.") + heartbeat + " = 50000\n";

  EXPECT_THAT(errors(sessions("'g'", 55000) + slow), IsEmpty());
  EXPECT_THAT(errors(sessions("'g'", 50000) + slow),
              ElementsAre(HasSubstr("must be greater than")));
}

}  // namespace
}  // namespace muster::host::group_tables_test
