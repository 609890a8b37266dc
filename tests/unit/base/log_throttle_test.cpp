#include <base/log_throttle.hpp>

#include <gtest/gtest.h>

namespace muster::base::log_throttle_test {

TEST(LogThrottle, AllowsItsLimitInEachInterval) {
  LogThrottle throttle(2, 100);
  for (const std::int64_t start_ms : {0, 100, 750}) {
    EXPECT_TRUE(throttle.allows(start_ms));
    EXPECT_TRUE(throttle.allows(start_ms + 1));
    EXPECT_FALSE(throttle.allows(start_ms + 99));
  }
}

TEST(LogThrottle, IsIdleAWholeIntervalAfterTheCallThatItAllowed) {
  LogThrottle throttle(1, 100);
  EXPECT_TRUE(throttle.is_idle(0));
  EXPECT_TRUE(throttle.allows(90));
  EXPECT_FALSE(throttle.allows(110));
  EXPECT_FALSE(throttle.is_idle(189));
  EXPECT_TRUE(throttle.is_idle(190));
}

}  // namespace muster::base::log_throttle_test
