// Kafka's config requests for a group that gets configs from [[group]] tables.
#include "config/muster_apis.hpp"

#include "config_rig.hpp"

#include <gmock/gmock.h>

namespace muster::host::testing::file_configs_test {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::Pair;
using ::testing::StartsWith;

constexpr const char* session = "consumer.session.timeout.ms";
constexpr const char* heartbeat = "consumer.heartbeat.interval.ms";

class FileConfigs : public ::testing::Test {
 protected:
  FileConfigs() {
    ConfiguredValue timeout = configured(session, ValueKind::integer, "55000");
    timeout.origin = {"/etc/muster/muster.toml", 12};
    rig.own().supersede({{{"g*"}, {timeout, configured("tags", ValueKind::list, "x,y")}, {}}});
  }

  std::vector<std::string> describe(std::string_view key) {
    return entries(rig.describe({{group_type, "g", {}, {{std::string(key)}}}}).message);
  }
  Overrides stored() {
    rig.own().supersede({});
    return rig.options().group_overrides("g");
  }

  ConfigRig rig;
};

TEST_F(FileConfigs, AValueIsStaticAndNamesItsLineButNotItsFolder) {
  EXPECT_THAT(describe(session),
              ElementsAre("consumer.session.timeout.ms=55000 4 [file:muster.toml:12=55000 4] "
                          "[group.consumer.session.timeout.ms=45000 5]"));
  EXPECT_THAT(rig.list({group_type})->config_resources, IsEmpty());
}

TEST_F(FileConfigs, DeletingARunTimeValueReturnsToThatOfTheFile) {
  EXPECT_EQ(rig.alter("g", {session, set, "46000"}), "");
  EXPECT_EQ(rig.options().int64(session, "g"), 46000);
  EXPECT_THAT(describe(session), ElementsAre(HasSubstr("=46000 8] [file:muster.toml:12=55000 4]")));

  EXPECT_EQ(rig.alter("g", {session, remove, {}}), "");
  EXPECT_EQ(rig.options().int64(session, "g"), 55000);
}

TEST_F(FileConfigs, AChangeIsJudgedWithTheFilesValuesButDoesNotStoreThem) {
  EXPECT_THAT(rig.alter("h", {heartbeat, set, "50000"}), HasSubstr("must be greater than"));
  EXPECT_EQ(rig.alter("g", {heartbeat, set, "50000"}), "");
  EXPECT_THAT(stored(), ElementsAre(Pair(heartbeat, "50000")));
}

TEST_F(FileConfigs, AListIsEditedFromTheFilesValue) {
  EXPECT_EQ(rig.alter("g", {"tags", append, "z"}), "");
  EXPECT_THAT(stored(), ElementsAre(Pair("tags", "x,y,z")));
}

TEST_F(FileConfigs, OverridesAreNamedOnlyToThoseWhoMayDescribeConfigs) {
  EXPECT_EQ(rig.alter("g", {heartbeat, set, "900"}), "");
  EXPECT_THAT(describe(file_overrides_key), IsEmpty());
  EXPECT_EQ(rig.alter("g", {session, set, "46000"}), "");
  EXPECT_THAT(describe(file_overrides_key), ElementsAre(StartsWith(session)));

  rig.rig().host.denied = {{10, 3, "g"}};
  EXPECT_THAT(describe(file_overrides_key), IsEmpty());
}

}  // namespace
}  // namespace muster::host::testing::file_configs_test
