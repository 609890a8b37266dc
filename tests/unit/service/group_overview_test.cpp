// The groups as the admin listener shows them: counts under Kafka's names.
#include "service/group_overview.hpp"

#include "unit/runtime/runtime_rig.hpp"

namespace muster::host {
namespace {

using ::testing::HasSubstr;
using ::testing::Not;

const std::string prefix = "kafka_server_group_coordinator_metrics_";

class GroupOverviewTest : public ::testing::Test {
 protected:
  void SetUp() override { rig.open(); }
  void own(const std::string& group, const std::string& state) {
    ASSERT_EQ(rig.ask("record own 1\nrecord state " + state + "\nrespond ok", group), "ok");
  }
  std::string metrics_text() {
    overview.count();
    return metrics.text();
  }

  muster::testing::RuntimeRig rig;
  Metrics metrics;
  GroupOverview overview{metrics, *rig.space};
};

TEST_F(GroupOverviewTest, GroupsAreCountedUnderKafkasNames) {
  own("g", "Fine");
  own("h", "Fine");
  own("i", "Ill");
  const std::string text = metrics_text();
  EXPECT_THAT(text, HasSubstr(prefix + "group_count{protocol=\"script\"} 3"));
  EXPECT_THAT(text, HasSubstr(prefix + "script_group_count{state=\"Fine\"} 2"));
  EXPECT_THAT(text, HasSubstr(prefix + "script_group_count{state=\"Ill\"} 1"));
}

TEST_F(GroupOverviewTest, AStateThatItsLastGroupHasLeftIsShownAtZero) {
  own("g", "Fine");
  EXPECT_THAT(metrics_text(), Not(HasSubstr("Ill")));
  own("g", "Ill");
  EXPECT_THAT(metrics_text(), HasSubstr(prefix + "script_group_count{state=\"Fine\"} 0"));
  ASSERT_EQ(rig.ask("tombstone own\nrespond ok"), "ok");
  EXPECT_THAT(metrics_text(), HasSubstr(prefix + "group_count{protocol=\"script\"} 0"));
}

}  // namespace
}  // namespace muster::host
