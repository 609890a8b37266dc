// This host and the host at b have the assignors 1. The host at a has the assignors 2.
#include "service/assignor_agreement.hpp"

#include <gtest/gtest.h>

namespace muster::host::assignor_agreement_test {
namespace {

using State = AssignorAgreement::State;

class AbsentHost : public ::testing::Test {
 protected:
  AbsentHost() {
    hosts.set_own(1);
    hosts.set_others({{"a1", "a", 2}, {"b1", "b", 1}}, 0);
    hosts.set_others({{"b1", "b", 1}}, left_ms);
  }
  State with(std::vector<AssignorAgreement::Other> others) {
    hosts.set_others(std::move(others), left_ms + 1);
    return hosts.state(left_ms + 1);
  }

  static constexpr std::int64_t left_ms = 1000;
  AssignorAgreement hosts;
};

TEST_F(AbsentHost, CountsUntilItsTimeIsUp) {
  EXPECT_EQ(with({{"b1", "b", 1}}), State::awaiting_return);
  EXPECT_EQ(hosts.state(left_ms + AssignorAgreement::absence_ms - 1), State::awaiting_return);
  EXPECT_EQ(hosts.state(left_ms + AssignorAgreement::absence_ms), State::agreed);
}

TEST_F(AbsentHost, CountsWithTheAssignorsThatItReturnsWith) {
  EXPECT_EQ(with({{"a2", "a", 2}, {"b1", "b", 1}}), State::differing);
  EXPECT_EQ(with({{"a3", "elsewhere", 1}, {"b1", "b", 1}}), State::agreed);
  EXPECT_EQ(with({}), State::agreed);
}

TEST_F(AbsentHost, IsNotReplacedByAnotherHostsRestart) {
  EXPECT_EQ(with({{"b2", "b", 1}}), State::awaiting_return);
  EXPECT_EQ(with({}), State::awaiting_return);
  EXPECT_EQ(with({{"b3", "elsewhere", 1}}), State::awaiting_return);
}

TEST_F(AbsentHost, DoesNotDelayAReloadThatChangesTheAssignors) {
  hosts.set_own(1);
  EXPECT_EQ(hosts.state(left_ms), State::awaiting_return);
  hosts.set_own(3);
  EXPECT_EQ(with({{"b1", "b", 3}}), State::agreed);
}

}  // namespace
}  // namespace muster::host::assignor_agreement_test
