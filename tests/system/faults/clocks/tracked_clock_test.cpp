// The age of timestamps across steps of the wall clock.
#include "runtime/tracked_clock.hpp"

#include <gtest/gtest.h>

#include <random>

#include "support/manual_world.hpp"

namespace muster::host {
namespace {

constexpr std::int64_t hour_ms = 3'600'000;

struct TimestampAge : ::testing::Test {
  testing::ManualClock source;
  TrackedClock clock{source};
  const std::int64_t start_ms = clock.wall_ms();
};

TEST_F(TimestampAge, IsTheWallDifferenceWithoutSteps) {
  source.now_ms += 7;
  EXPECT_EQ(clock.age_ms(start_ms), 7);
  EXPECT_EQ(clock.age_ms(start_ms - hour_ms), hour_ms + 7);
  EXPECT_GT(clock.age_ms(INT64_MIN), start_ms);
}

TEST_F(TimestampAge, IgnoresStepsInBothDirections) {
  source.wall_shift_ms = hour_ms;
  source.now_ms += 1000;
  const std::int64_t ahead_ms = clock.wall_ms();
  EXPECT_EQ(ahead_ms, start_ms + hour_ms + 1000);
  EXPECT_EQ(clock.age_ms(start_ms), 1000);
  EXPECT_EQ(clock.age_ms(start_ms - 5000), 6000);
  source.wall_shift_ms = -hour_ms;
  source.now_ms += 1000;
  EXPECT_EQ(clock.age_ms(start_ms), 2000);
  EXPECT_EQ(clock.age_ms(ahead_ms), 1000);
}

TEST_F(TimestampAge, IsUnknownForFutureAndSkippedTimes) {
  source.wall_shift_ms = 2 * hour_ms;
  EXPECT_EQ(clock.age_ms(start_ms + hour_ms), std::nullopt);
  EXPECT_EQ(clock.age_ms(start_ms + 3 * hour_ms), std::nullopt);
  EXPECT_EQ(clock.service()->age_ms(clock.service()->self, INT64_MAX), -1);
}

TEST_F(TimestampAge, FollowsTheCorrectionOfAClockThatWasAheadAtTheStart) {
  source.wall_shift_ms = -1000 * hour_ms;
  EXPECT_EQ(clock.age_ms(clock.wall_ms() - hour_ms), hour_ms);
}

TEST_F(TimestampAge, IsNeverTooHighAndKeepsGrowingAfterManySteps) {
  std::mt19937 random(1);
  std::vector<std::pair<std::int64_t, std::int64_t>> taken;
  for (std::size_t i = 0; i < 4 * TrackedClock::max_spans; ++i) {
    source.wall_shift_ms = static_cast<std::int64_t>(random() % 7200) * 1000 - hour_ms;
    taken.emplace_back(clock.wall_ms(), source.now_ms);
    source.now_ms += 60'000;
  }
  for (const auto& [wall_ms, monotonic_ms] : taken) {
    const std::int64_t true_age_ms = source.now_ms - monotonic_ms;
    ASSERT_LE(clock.age_ms(wall_ms), true_age_ms);
    ASSERT_GE(clock.age_ms(wall_ms), true_age_ms - 2 * hour_ms);
  }
}

}  // namespace
}  // namespace muster::host
