// The configs that a group brings from the upstream, and how it waits for them.
#include "config/muster_apis.hpp"
#include "dispatch/configs_records.hpp"

#include "config_rig.hpp"

#include <muster/protocol/errors.hpp>

#include <gmock/gmock.h>

namespace muster::host::testing::copied_configs_test {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::Pair;

constexpr const char* session = "consumer.session.timeout.ms";
constexpr const char* heartbeat = "consumer.heartbeat.interval.ms";

class CopiedConfigs : public ::testing::Test {
 protected:
  void start(std::vector<ConfiguredValue> values = {}) {
    rig_ = std::make_unique<ConfigRig>(std::move(values), *copying_config_protocol().table);
  }
  void SetUp() override { start(); }

  bool is_admitted(const std::string& group) {
    std::int16_t error = 0;
    rig_->rig().check_join(group, error);
    return error == 0;
  }

  // Responds to the call, if there is one, and returns the number of groups that it names.
  std::size_t respond(const muster::testing::Outcome& outcome) {
    if (outcome.calls.empty()) return 0;
    const auto& call = outcome.calls.front();
    const auto request =
        ConfigRig::decode<protocol::DescribeConfigsRequest>(call.body, call.version);
    protocol::DescribeConfigsResponse response;
    for (const auto& resource : request->resources) {
      auto& result = response.results.emplace_back();
      result.error_code = protocol::code(error_);
      result.resource_name = resource.resource_name;
      result.configs = {{.name = "tags", .value = "default", .config_source = 5}};
      for (const auto& [name, value] : upstream_) {
        result.configs.push_back({.name = name, .value = value, .config_source = 8});
      }
    }
    const Buffer body = encode_message(response, call.version);
    const muster_bytes part = to_abi(Bytes(body));
    muster_reply reply{};
    reply.struct_size = sizeof reply;
    reply.parts = &part;
    reply.part_count = error_ == protocol::Error::network_exception ? 0 : 1;
    last_ = rig_->rig().on_reply(call.token, reply);
    return request->resources.size();
  }

  // A join, some time after the last, that is held until the upstream has responded.
  bool join() {
    rig_->rig().advance(1000);
    EXPECT_FALSE(is_admitted("g"));
    EXPECT_EQ(respond(rig_->rig().advance(0).at(0)), 1);
    return is_admitted("g");
  }

  std::string ask(std::string_view key) {
    const DescribeAnswer answer = rig_->describe({{group_type, "g", {}, {{std::string(key)}}}});
    const auto& configs = answer->results.at(0).configs;
    return configs.empty() ? "(later)" : std::string(*configs.front().value);
  }
  std::int64_t in_force(const char* name) { return rig_->options().int64(name, "g"); }
  Overrides values() { return rig_->options().group_overrides("g"); }
  void make_group(const char* state) {
    owner_.state = state;
    rig_->rig().own("g", owner_);
  }

  muster::testing::FakeOwner owner_{"consumer"};
  std::unique_ptr<ConfigRig> rig_;
  Overrides upstream_{{session, "50000"}};
  protocol::Error error_ = protocol::Error::none;
  muster::testing::Outcome last_;
};

TEST_F(CopiedConfigs, AGroupStartsWithWhatWasSetOnItAndKeepsThatAfterALoad) {
  EXPECT_TRUE(join());
  make_group("Stable");
  rig_->rig().reload();
  rig_->rig().advance(60'000);
  EXPECT_TRUE(is_admitted("g"));
  EXPECT_THAT(values(), ElementsAre(Pair(session, "50000")));
}

TEST_F(CopiedConfigs, ATableCoversACopyUntilItIsRemoved) {
  const auto described = [&] {
    return entries(rig_->describe({{group_type, "g", {}, {{session}}}}).message);
  };
  rig_->own().supersede({{{"g"}, {configured(session, ValueKind::integer, "47000")}, {}}});
  EXPECT_TRUE(join());
  EXPECT_EQ(rig_->alter("g", {session, set, "48000"}), "");
  EXPECT_EQ(in_force(session), 48000);
  EXPECT_EQ(rig_->alter("g", {session, remove, {}}), "");
  EXPECT_EQ(in_force(session), 47000);
  EXPECT_THAT(described(), ElementsAre(HasSubstr("=47000 4 [file:x.toml:7=47000 4] [copied:")));

  rig_->own().supersede({});
  EXPECT_EQ(in_force(session), 50000);
  EXPECT_THAT(described(), ElementsAre(HasSubstr("=50000 8 [copied:")));
}

TEST_F(CopiedConfigs, AnUnusableCopyHoldsUpNoGroupWhoseTableCoversIt) {
  upstream_ = {{session, "soon"}};
  EXPECT_FALSE(join());
  rig_->own().supersede({{{"g"}, {configured(session, ValueKind::integer, "47000")}, {}}});
  EXPECT_TRUE(join());
}

TEST_F(CopiedConfigs, AGroupWithoutConfigsStoresNothing) {
  upstream_.clear();
  EXPECT_TRUE(join());
  EXPECT_THAT(last_.records(), IsEmpty());
}

TEST_F(CopiedConfigs, AValueSetOnMusterWinsUntilItIsDeleted) {
  ASSERT_EQ(rig_->alter("g", {session, set, "46000"}), "");
  EXPECT_TRUE(join());
  EXPECT_EQ(in_force(session), 46000);
  ASSERT_EQ(rig_->alter("g", {session, remove, std::nullopt}), "");
  EXPECT_EQ(in_force(session), 50000);
}

TEST_F(CopiedConfigs, SettingTheCopiedValueMakesItMustersOwn) {
  EXPECT_TRUE(join());
  ASSERT_EQ(rig_->alter("g", {session, set, "50000"}), "");
  rig_->rig().reload();
  upstream_[session] = "51000";
  EXPECT_TRUE(join());
  EXPECT_EQ(in_force(session), 50000);
}

TEST_F(CopiedConfigs, AnEmptyGroupFollowsTheUpstreamButADeletedCopyStaysDeleted) {
  upstream_[heartbeat] = "6000";
  EXPECT_TRUE(join());
  make_group("Empty");
  ASSERT_EQ(rig_->alter("g", {session, remove, std::nullopt}), "");
  upstream_.erase(heartbeat);
  EXPECT_TRUE(join());
  EXPECT_THAT(values(), IsEmpty());
  upstream_[session] = "51000";
  EXPECT_TRUE(join());
  EXPECT_EQ(in_force(session), 51000);
}

TEST_F(CopiedConfigs, ANewGroupWaitsUntilItsConfigsCanBeReadAndSaysWhy) {
  error_ = protocol::Error::network_exception;
  EXPECT_FALSE(join());
  EXPECT_THAT(ask(arrival_hindrance_key), HasSubstr("no broker responds"));
  error_ = protocol::Error::group_authorization_failed;
  EXPECT_FALSE(join());
  rig_->rig().advance(60'000);
  EXPECT_THAT(ask(arrival_hindrance_key), HasSubstr("lacks DESCRIBE_CONFIGS on the group"));
  error_ = protocol::Error::none;
  EXPECT_TRUE(join());
  EXPECT_EQ(ask(arrival_hindrance_key), "");
}

TEST_F(CopiedConfigs, AGroupThatMusterHasRunsOnWithoutTheRightButDoesNotMove) {
  EXPECT_TRUE(join());
  make_group("Empty");
  error_ = protocol::Error::group_authorization_failed;
  EXPECT_TRUE(join());
  EXPECT_EQ(in_force(session), 50000);
  EXPECT_EQ(ask(arrival_hindrance_key), "");
  EXPECT_THAT(ask(arrival_trial_key), HasSubstr("lacks DESCRIBE_CONFIGS"));
}

TEST_F(CopiedConfigs, AnUpstreamWithoutGroupConfigsHasNoneToRead) {
  error_ = protocol::Error::invalid_request;
  EXPECT_TRUE(join());
  EXPECT_THAT(values(), IsEmpty());
}

TEST_F(CopiedConfigs, ACopyMayExceedADefaultLimitAndDoesNotHinderOtherChanges) {
  upstream_[session] = "120000";
  EXPECT_TRUE(join());
  EXPECT_EQ(rig_->alter("g", {heartbeat, set, "6000"}), "");
  EXPECT_EQ(in_force(session), 120000);
}

TEST_F(CopiedConfigs, ACopyIsClampedToALimitThatTheOperatorHasSet) {
  start({configured("group.consumer.max.session.timeout.ms", ValueKind::integer, "70000")});
  upstream_[session] = "120000";
  EXPECT_TRUE(join());
  EXPECT_EQ(in_force(session), 70000);
}

TEST_F(CopiedConfigs, ASessionBelowTheHostsHeartbeatIntervalIsClamped) {
  upstream_[session] = "3000";
  EXPECT_TRUE(join());
  EXPECT_EQ(in_force(session), 45000);
}

TEST_F(CopiedConfigs, AnUnknownNameIsKeptButAnUnusableValueNeedsADecision) {
  upstream_ = {{"future.config", "1"}, {session, "forever"}};
  EXPECT_FALSE(join());
  EXPECT_THAT(ask(arrival_hindrance_key), HasSubstr(session));
  ASSERT_EQ(rig_->alter("g", {session, set, "46000"}), "");
  EXPECT_TRUE(join());
  EXPECT_EQ(values().at("future.config"), "1");
}

TEST_F(CopiedConfigs, GroupsThatStartTogetherShareTheirCalls) {
  for (int group = 0; group < 70; ++group) EXPECT_FALSE(is_admitted(std::to_string(group)));
  EXPECT_EQ(respond(rig_->rig().advance(0).at(0)), 50);
  EXPECT_EQ(respond(muster::testing::Outcome(last_)), 20);
  EXPECT_THAT(last_.calls, IsEmpty());
  for (int group = 0; group < 70; ++group) EXPECT_TRUE(is_admitted(std::to_string(group)));
}

TEST_F(CopiedConfigs, CopiesEndWithTheirGroupAndOwnValuesStay) {
  ASSERT_EQ(rig_->alter("g", {heartbeat, set, "6000"}), "");
  EXPECT_TRUE(join());
  rig_->rig().advance(20'000);
  EXPECT_THAT(values(), ElementsAre(Pair(heartbeat, "6000")));
  EXPECT_THAT(rig_->rig().timers, IsEmpty());
}

TEST(CopiedConfigEntries, ValuesKeepTheirNamesAndMarksTellTheirSource) {
  GroupConfig config{{{"own", "1"}}, {}, {}};
  config.follow_upstream({{"own", "2"}, {"copy", "3"}, {"deleted", "4"}});
  config.remove("deleted");
  const Overrides entries = config.entries();
  EXPECT_THAT(entries,
              ElementsAre(Pair("copied:copy", "3"), Pair("copied:deleted", "4"), Pair("copy", "3"),
                          Pair("overridden:own", "2"), Pair("own", "1")));
  EXPECT_EQ(GroupConfig::from_entries(entries), config);
}

TEST(CopiedConfigEntries, AValueThatAnOlderHostHasChangedIsMustersOwn) {
  EXPECT_THAT(GroupConfig::from_entries({{"copied:n", "1"}, {"n", "2"}}).copied, IsEmpty());
}

}  // namespace
}  // namespace muster::host::testing::copied_configs_test
