#include "dispatch/declared_coordinators.hpp"
#include "runtime/bytes.hpp"
#include "support/error_text.hpp"

#include <gmock/gmock.h>

namespace muster::host::declared_coordinators_test {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;

class Declared : public ::testing::Test {
 public:
  void declare(const char* space, std::int32_t key_type, std::string_view topic,
               std::uint32_t partitions = 0) {
    const muster_coordinator one{sizeof one, key_type, to_abi(topic), partitions, 0};
    const muster_coordinators_v1* const service = coordinators.service_for("mine", space);
    service->declare(service->self, &one);
  }
  std::string finish() {
    return muster::testing::error_text(coordinators.finish(*Options::build({}).value()));
  }

  DeclaredCoordinators coordinators{7};
};

TEST_F(Declared, ASpaceHasTheTopicOfItsLowestKeyType) {
  declare("groups", 2, "state", 3);
  declare("groups", 0, "offsets");
  declare("groups", 0, "offsets");
  ASSERT_EQ(finish(), "");
  EXPECT_THAT(coordinators.kinds(),
              ElementsAre(CoordinatorKind{0, "groups", 7, "offsets", 7, false},
                          CoordinatorKind{2, "groups", 7, "state", 3, false}));
  EXPECT_EQ(coordinators.of_space("groups")->topic, "offsets");
  EXPECT_EQ(coordinators.of_space("transactions"), nullptr);
}

TEST_F(Declared, PluginsThatDeclareNothingGetKafkasKinds) {
  ASSERT_NE(coordinators.service_for("old", "transactions"), nullptr);
  ASSERT_EQ(finish(), "");
  EXPECT_THAT(coordinators.kinds(),
              ElementsAre(CoordinatorKind{0, "groups", 7, "__consumer_offsets", 7},
                          CoordinatorKind{1, "transactions", 7, "__transaction_state", 7}));
}

TEST_F(Declared, TwoDeclarationsMustAgree) {
  declare("groups", 0, "offsets");
  declare("groups", 0, "others");
  EXPECT_THAT(finish(),
              HasSubstr("plugin 'mine' declares a coordinator of key type 0 that differs"));
}

TEST_F(Declared, AnUnknownKeyTypeIsRefused) {
  declare("groups", 256, "offsets");
  EXPECT_THAT(finish(), HasSubstr("key type 256, which FindCoordinator does not have"));
}

TEST_F(Declared, ATopicIsRequired) {
  declare("groups", 0, "");
  EXPECT_THAT(finish(), HasSubstr("without a topic"));
}

}  // namespace
}  // namespace muster::host::declared_coordinators_test
