// The options as Kafka has them: names, defaults, bounds and what is clamped, read through the
// host's own options.
#include "settings.hpp"

#include <gmock/gmock.h>
#include <muster/abi/group_protocol.h>
#include <config/options.hpp>
#include <muster/testing/rig_host.hpp>

#include <iterator>
#include <string>

#include "declared_options.hpp"

namespace muster::streams {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::Pair;

muster::testing::RigHost rig_host{nullptr};

class StreamsSettings : public ::testing::Test {
 protected:
  StreamsSettings() { build({}); }

  struct Value {
    std::string name;
    std::string text;
  };
  void build(const std::vector<Value>& values) {
    std::vector<host::ConfiguredValue> configured;
    for (const Value& value : values) {
      host::ConfiguredValue& out = configured.emplace_back();
      out.name = value.name;
      out.text = value.text;
      out.from_command_line = true;
    }
    auto built = host::Options::build(
        {{{"streams", {&declared_}}, {"muster", {&sticky_}}, {"acme", {&together_}}},
         std::move(configured),
         {}});
    ASSERT_TRUE(built) << built.error().to_string();
    options_ = std::move(*built);
  }
  [[nodiscard]] Settings settings() const {
    return Settings(sdk::Host(rig_host.table()), sdk::Options(options_->table_for("streams")));
  }
  // What Settings says of a value that a host let through.
  std::string refusal(const std::string& name, const std::string& value) {
    testing::RigOptions options(declared_);
    options.set(name, value);
    try {
      static_cast<void>(Settings(sdk::Host(rig_host.table()), sdk::Options(options.table())));
    } catch (const sdk::Failure& failure) {
      return failure.what();
    }
    return "";
  }
  [[nodiscard]] bool accepts(const std::string& name, const std::string& value) const {
    return options_->check_group({{name, value}}).has_value();
  }

  muster_feature feature_{"streams.version", 0, 1, 1};
  muster_export declared_{MUSTER_IFACE_GROUP_PROTOCOL, "streams", nullptr, declared_options,
                          std::size(declared_options), &feature_, 1};
  muster_export sticky_{MUSTER_IFACE_TASK_ASSIGNOR, "sticky", nullptr, nullptr, 0, nullptr, 0};
  muster_export together_{MUSTER_IFACE_TASK_ASSIGNOR, "together", nullptr, nullptr, 0, nullptr, 0};
  std::unique_ptr<host::Options> options_;
};

TEST_F(StreamsSettings, HaveKafkasDefaults) {
  const Settings all = settings();
  EXPECT_TRUE(all.enabled());
  EXPECT_EQ(all.max_size(), 2147483647);
  EXPECT_EQ(all.topology_updates(), TopologyUpdates::kip);
  EXPECT_EQ(all.session_timeout_ms("g"), 45000U);
  EXPECT_EQ(all.heartbeat_interval_ms("g"), 5000);
  EXPECT_EQ(all.initial_rebalance_delay_ms("g"), 3000U);
  EXPECT_EQ(all.assignment_interval_ms("g"), 1000);
  EXPECT_EQ(all.task_offset_interval_ms("g"), 60000);
  EXPECT_EQ(all.acceptable_recovery_lag("g"), 10000);
  EXPECT_EQ(all.num_standby_replicas("g"), 0);
  EXPECT_EQ(all.num_warmup_replicas("g"), 2);
  EXPECT_THAT(all.rack_aware_tags("g"), IsEmpty());
  EXPECT_THAT(all.assignors(), ElementsAre("sticky"));
  EXPECT_EQ(all.wanted_assignor("g"), "sticky");
}

TEST_F(StreamsSettings, AGroupsOwnValueIsUsedAndOthersFollowTheHost) {
  build({{"group.streams.num.standby.replicas", "1"}});
  options_->set_group("g", "streams.num.standby.replicas", "2");
  options_->set_group("g", "streams.initial.rebalance.delay.ms", "0");
  options_->set_group("g", "streams.acceptable.recovery.lag", "5000000000");
  const Settings all = settings();
  EXPECT_EQ(all.num_standby_replicas("g"), 2);
  EXPECT_EQ(all.num_standby_replicas("h"), 1);
  EXPECT_EQ(all.initial_rebalance_delay_ms("g"), 0U);
  EXPECT_EQ(all.acceptable_recovery_lag("g"), 5'000'000'000);
}

TEST_F(StreamsSettings, BoundsHoldForWhatAGroupIsGiven) {
  EXPECT_TRUE(accepts("streams.session.timeout.ms", "60000"));
  EXPECT_FALSE(accepts("streams.session.timeout.ms", "60001"));
  EXPECT_FALSE(accepts("streams.session.timeout.ms", "44999"));
  EXPECT_TRUE(accepts("streams.heartbeat.interval.ms", "15000"));
  EXPECT_FALSE(accepts("streams.heartbeat.interval.ms", "15001"));
  EXPECT_FALSE(accepts("streams.heartbeat.interval.ms", "4999"));
  EXPECT_TRUE(accepts("streams.num.standby.replicas", "2"));
  EXPECT_FALSE(accepts("streams.num.standby.replicas", "3"));
  EXPECT_FALSE(accepts("streams.num.standby.replicas", "-1"));
  EXPECT_TRUE(accepts("streams.num.warmup.replicas", "20"));
  EXPECT_FALSE(accepts("streams.num.warmup.replicas", "21"));
  EXPECT_FALSE(accepts("streams.assignment.interval.ms", "15001"));
  EXPECT_FALSE(accepts("streams.initial.rebalance.delay.ms", "-1"));
  EXPECT_TRUE(accepts("streams.rack.aware.assignment.tags", "zone,cluster"));
  EXPECT_FALSE(accepts("streams.rack.aware.assignment.tags", "zone,zone"));
  EXPECT_FALSE(accepts("streams.acceptable.recovery.lag", "-1"));
  EXPECT_FALSE(accepts("streams.task.offset.interval.ms", "14999"));
  EXPECT_TRUE(accepts("streams.task.offset.interval.ms", "15000"));
}

TEST_F(StreamsSettings, AValueThatABoundHasLeftBehindIsClamped) {
  options_->set_group("g", "streams.num.standby.replicas", "9");
  options_->set_group("g", "streams.session.timeout.ms", "1000");
  options_->set_group("g", "streams.heartbeat.interval.ms", "99999");
  options_->set_group("g", "streams.task.offset.interval.ms", "1");
  options_->set_group("g", "streams.num.warmup.replicas", "21");
  const Settings all = settings();
  EXPECT_EQ(all.num_standby_replicas("g"), 2);
  EXPECT_EQ(all.session_timeout_ms("g"), 45000U);
  EXPECT_EQ(all.heartbeat_interval_ms("g"), 15000);
  EXPECT_EQ(all.task_offset_interval_ms("g"), 15000);
  EXPECT_EQ(all.num_warmup_replicas("g"), 20);
}

TEST_F(StreamsSettings, ASessionOutlastsAHeartbeat) {
  build({{"group.streams.min.session.timeout.ms", "1000"}});
  EXPECT_FALSE(accepts("streams.session.timeout.ms", "5000"));
  EXPECT_TRUE(accepts("streams.session.timeout.ms", "5001"));
}

TEST_F(StreamsSettings, HostValuesOutsideTheirBoundsAreRefusedInKafkasWords) {
  EXPECT_EQ(refusal("group.streams.num.standby.replicas", "3"),
            "group.streams.num.standby.replicas must be less than or equal to "
            "group.streams.max.standby.replicas");
  EXPECT_EQ(refusal("group.streams.heartbeat.interval.ms", "4000"),
            "group.streams.heartbeat.interval.ms must be greater than or equal to "
            "group.streams.min.heartbeat.interval.ms");
  EXPECT_EQ(refusal("group.streams.max.session.timeout.ms", "40000"),
            "group.streams.max.session.timeout.ms must be greater than or equal to "
            "group.streams.min.session.timeout.ms");
  EXPECT_EQ(refusal("group.streams.assignment.interval.ms", "15001"),
            "group.streams.assignment.interval.ms must be less than or equal to "
            "group.streams.max.assignment.interval.ms");
  EXPECT_EQ(refusal("group.streams.num.warmup.replicas", "21"),
            "group.streams.num.warmup.replicas must be less than or equal to "
            "group.streams.max.warmup.replicas");
  EXPECT_EQ(refusal("group.streams.task.offset.interval.ms", "1000"),
            "group.streams.task.offset.interval.ms must be greater than or equal to "
            "group.streams.min.task.offset.interval.ms");
}

TEST_F(StreamsSettings, ListsDoNotRepeatThemselves) {
  EXPECT_EQ(refusal("group.streams.rack.aware.assignment.tags", "a,b,a"),
            "group.streams.rack.aware.assignment.tags must not contain duplicate tag keys.");
  EXPECT_EQ(refusal("group.streams.assignors", "sticky,sticky"),
            "group.streams.assignors names sticky more than once");
}

TEST_F(StreamsSettings, WhatAnAssignmentDependsOnIsKeptInKafkasWords) {
  EXPECT_THAT(settings().assignment_configs("g"), ElementsAre(Pair("num.standby.replicas", "0")));
  options_->set_group("g", "streams.rack.aware.assignment.tags", "zone,rack");
  options_->set_group("g", "streams.num.standby.replicas", "2");
  EXPECT_THAT(settings().assignment_configs("g"),
              ElementsAre(Pair("num.standby.replicas", "2"),
                          Pair("rack.aware.assignment.tags", "zone,rack")));
}

TEST_F(StreamsSettings, AGroupChoosesItsAssignorByItsShortOrItsFullName) {
  build({{"group.streams.assignors", "sticky,acme/together"}});
  options_->set_group("g", "streams.assignor.name", "together");
  options_->set_group("h", "streams.assignor.name", "acme/together");
  options_->set_group("i", "streams.assignor.name", "muster/sticky");
  const Settings all = settings();
  EXPECT_EQ(all.wanted_assignor("g"), "acme/together");
  EXPECT_EQ(all.wanted_assignor("h"), "acme/together");
  EXPECT_EQ(all.wanted_assignor("i"), "sticky");
  EXPECT_EQ(groups::short_name(all.assignors()[1]), "together");
  EXPECT_TRUE(accepts("streams.assignor.name", "together"));
  EXPECT_FALSE(accepts("streams.assignor.name", "gone"));
}

TEST_F(StreamsSettings, AGroupMayNotChooseAnAssignorThatTheHostDoesNotOffer) {
  EXPECT_TRUE(accepts("streams.assignor.name", "together")) << "the list is not set";
  build({{"group.streams.assignors", "sticky"}});
  EXPECT_TRUE(accepts("streams.assignor.name", "sticky"));
  EXPECT_FALSE(accepts("streams.assignor.name", "together")) << "it is loaded, but not listed";
  options_->set_group("g", "streams.assignor.name", "together");
  const Settings all = settings();
  EXPECT_EQ(all.wanted_assignor("g"), "sticky");
  EXPECT_EQ(all.configured_assignor("g"), "together");
}

TEST_F(StreamsSettings, KafkasAnswersToNewTopologiesCanBeHad) {
  build({{"streams.topology.updates", "kafka"}});
  EXPECT_EQ(settings().topology_updates(), TopologyUpdates::kafka);
}

TEST_F(StreamsSettings, TheProtocolIsOffWithItsFeatureOrOutOfTheList) {
  build({{"group.coordinator.rebalance.protocols", "classic,consumer"}});
  EXPECT_FALSE(settings().enabled());
}

}  // namespace
}  // namespace muster::streams
