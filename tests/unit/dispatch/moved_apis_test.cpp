#include "dispatch/moved_apis.hpp"
#include "support/error_text.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace muster::host {
namespace {

class MovedApiKeys : public ::testing::Test {
 protected:
  MovedApiKeys() {
    table.struct_size = sizeof table;
    table.apis = claims;
    table.api_count = 2;
  }
  std::string apply(const std::map<std::int16_t, std::int16_t>& moves) {
    for (const auto& [from, to] : moves) moved.service()->move(moved.service()->self, from, to);
    return muster::testing::error_text(moved.apply(protocol));
  }

  const muster_api_claim claims[2] = {{900, 0, 0, 0, MUSTER_SCOPE_GROUP, 1},
                                      {901, 0, 1, 0, MUSTER_SCOPE_GROUP, 1}};
  muster_group_protocol_v1 table{};
  Protocol protocol{"mine", &table, nullptr};
  MovedApis moved;
};

TEST_F(MovedApiKeys, TwoClaimsCanSwapTheirKeys) {
  ASSERT_EQ(apply({{900, 901}, {901, 900}}), "");
  ProtocolSet set;
  ASSERT_EQ(set.add(protocol), "");
  EXPECT_EQ(set.apis().at(900).claim.max, 1);
  EXPECT_EQ(set.apis().at(901).claim.max, 0);
}

TEST_F(MovedApiKeys, ReservedAndTakenKeysAreRefused) {
  const std::int16_t reserved[] = {-1, 18, 32700};
  for (const std::int16_t key : reserved) {
    EXPECT_THAT(apply({{900, key}}), ::testing::HasSubstr("reserved for Kafka or Muster"));
  }
  EXPECT_EQ(apply({{900, 901}}),
            "'mine' cannot move API key 900 to 901: another of its APIs has that key");
}

TEST_F(MovedApiKeys, UnclaimedKeyIsRefused) {
  EXPECT_THAT(apply({{5, 1000}}), ::testing::HasSubstr("it does not claim that API"));
}

}  // namespace
}  // namespace muster::host
