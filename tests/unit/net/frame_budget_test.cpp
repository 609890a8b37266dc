// Which large frames are admitted, and when.
#include "net/host_memory.hpp"

#include <gmock/gmock.h>

namespace muster::host {
namespace {

class FrameBudgetTest : public ::testing::Test {
 protected:
  bool reserve(std::uint64_t connection, std::uint64_t mib) {
    return budget.reserve(connection, mib << 20,
                          [this, connection] { admitted.push_back(connection); });
  }

  FrameBudget budget{32U << 20};
  std::vector<std::uint64_t> admitted;
};

TEST_F(FrameBudgetTest, FramesOverTheLimitTakeTurnsInOrder) {
  EXPECT_TRUE(reserve(1, 100));
  for (const std::uint64_t connection : {2U, 3U, 4U}) EXPECT_FALSE(reserve(connection, 100));
  budget.release(2);
  budget.release(1);
  EXPECT_THAT(admitted, ::testing::ElementsAre(3));
  budget.release(3);
  EXPECT_THAT(admitted, ::testing::ElementsAre(3, 4));
  EXPECT_FALSE(budget.has_waiters());
  budget.release(4);
  EXPECT_EQ(budget.bytes(), 0U);
}

TEST_F(FrameBudgetTest, AQuarterIsKeptForOrdinaryFrames) {
  EXPECT_TRUE(reserve(1, 24));
  EXPECT_TRUE(reserve(2, 24));
  EXPECT_FALSE(reserve(3, 3));
  for (const std::uint64_t connection : {4U, 5U, 6U, 7U}) EXPECT_TRUE(reserve(connection, 2));
  EXPECT_FALSE(reserve(8, 1));
  EXPECT_EQ(budget.bytes(), 56U << 20);
  budget.release(4);
  EXPECT_THAT(admitted, ::testing::ElementsAre(8));
}

}  // namespace
}  // namespace muster::host
