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

namespace muster::share {
namespace {

using ::testing::HasSubstr;

muster::testing::RigHost rig_host{nullptr};

class ShareSettings : public ::testing::Test {
 protected:
  ShareSettings() {
    auto built = host::Options::build({{{"share", {&declared_}}, {"muster", {&simple_}}}, {}, {}});
    EXPECT_TRUE(built) << built.error().to_string();
    options_ = std::move(*built);
  }
  [[nodiscard]] Settings settings() const {
    return Settings(sdk::Host(rig_host.table()), sdk::Options(options_->table_for("share")));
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

  muster_feature feature_{"share.version", 0, 2, 2};
  muster_export declared_{MUSTER_IFACE_GROUP_PROTOCOL, "share",   nullptr, declared_options.data(),
                          std::size(declared_options), &feature_, 1};
  muster_export simple_{MUSTER_IFACE_SHARE_ASSIGNOR, "simple", nullptr, nullptr, 0, nullptr, 0};
  std::unique_ptr<host::Options> options_;
};

TEST_F(ShareSettings, HaveKafkasDefaults) {
  const Settings all = settings();
  EXPECT_TRUE(all.enabled());
  EXPECT_TRUE(all.has_dead_letters());
  EXPECT_EQ(all.max_size(), 200);
  EXPECT_EQ(all.max_share_sessions(), 2000);
  EXPECT_EQ(all.assignors().at(0), "simple");
  EXPECT_EQ(all.initialize_retry_ms(), 30'000);
  EXPECT_EQ(all.updates_per_snapshot(), 500);
  EXPECT_EQ(all.session_timeout_ms("g"), 45'000U);
  EXPECT_EQ(all.heartbeat_interval_ms("g"), 5000);
  EXPECT_EQ(all.assignment_interval_ms("g"), 1000);
  EXPECT_EQ(all.lock_duration_ms("g"), 30'000);
  EXPECT_EQ(all.delivery_count_limit("g"), 5);
  EXPECT_EQ(all.max_record_locks("g"), 2000);
  EXPECT_EQ(all.auto_offset_reset("g"), "latest");
  EXPECT_FALSE(all.is_read_committed("g"));
  EXPECT_TRUE(all.renew_enabled("g"));
  EXPECT_EQ(all.dead_letter_prefix(), "dlq.");
  EXPECT_EQ(all.dead_letter_topic("g"), "");
  EXPECT_FALSE(all.copies_dead_letters("g"));
  EXPECT_FALSE(all.creates_dead_letter_topics());
}

TEST_F(ShareSettings, OfAGroupKeepWithinTheHostsBounds) {
  EXPECT_TRUE(accepts("share.record.lock.duration.ms", "60000"));
  EXPECT_FALSE(accepts("share.record.lock.duration.ms", "60001"));
  EXPECT_FALSE(accepts("share.record.lock.duration.ms", "14999"));
  EXPECT_FALSE(accepts("share.delivery.count.limit", "1"));
  EXPECT_FALSE(accepts("share.delivery.count.limit", "11"));
  EXPECT_FALSE(accepts("share.partition.max.record.locks", "99"));
  EXPECT_FALSE(accepts("share.partition.max.record.locks", "4001"));
  EXPECT_FALSE(accepts("share.session.timeout.ms", "44999"));
  EXPECT_FALSE(accepts("share.heartbeat.interval.ms", "15001"));
  EXPECT_FALSE(accepts("share.assignment.interval.ms", "15001"));
}

TEST_F(ShareSettings, StoredValuesAreClampedWhenBoundsHaveChanged) {
  options_->set_group("g", "share.record.lock.duration.ms", "3600000");
  options_->set_group("g", "share.delivery.count.limit", "100");
  EXPECT_EQ(settings().lock_duration_ms("g"), 60'000);
  EXPECT_EQ(settings().delivery_count_limit("g"), 10);
}

TEST_F(ShareSettings, ResetPoliciesAreKafkas) {
  for (const char* good : {"earliest", "latest", "by_duration:PT1H", "by_duration:P2DT3H4M5.6S"}) {
    EXPECT_TRUE(accepts("share.auto.offset.reset", good)) << good;
  }
  for (const char* bad : {"none", "", "by_duration:", "by_duration:1h", "by_duration:-PT1H",
                          "by_duration:PT-1S", "by_duration:P"}) {
    EXPECT_FALSE(accepts("share.auto.offset.reset", bad)) << bad;
  }
  options_->set_group("g", "share.auto.offset.reset", "by_duration:PT1H");
  EXPECT_EQ(settings().auto_offset_reset("g"), "by_duration:PT1H");
}

TEST_F(ShareSettings, IsolationLevelsAreTwo) {
  EXPECT_FALSE(accepts("share.isolation.level", "serializable"));
  options_->set_group("g", "share.isolation.level", "read_committed");
  EXPECT_TRUE(settings().is_read_committed("g"));
}

TEST_F(ShareSettings, BoundsThatContradictStopTheStart) {
  EXPECT_EQ(refusal("group.share.max.delivery.count.limit", "4"),
            "group.share.delivery.count.limit must be less than or equal to "
            "group.share.max.delivery.count.limit");
  EXPECT_EQ(refusal("group.share.min.record.lock.duration.ms", "30001"),
            "group.share.record.lock.duration.ms must be greater than or equal to "
            "group.share.min.record.lock.duration.ms");
  EXPECT_EQ(refusal("group.share.max.share.sessions", "199"),
            "group.share.max.share.sessions must be greater than or equal to "
            "group.share.max.size");
  EXPECT_EQ(refusal("group.share.assignors", "simple,other"), "");
  EXPECT_EQ(refusal("group.share.assignors", ""), "group.share.assignors must name an assignor");
}

}  // namespace
}  // namespace muster::share
