// The progress that the host derives from sampled offsets.
#include <gtest/gtest.h>

#include <algorithm>
#include <cstdint>
#include <random>
#include <vector>

#include "runtime/assignors/loads.hpp"
#include "runtime/assignors/progress.hpp"

namespace muster::host {
namespace offset_history_test {

constexpr std::int64_t start_ms = 1'700'000'000'000;

muster_progress at(OffsetHistory& history, std::int64_t second, std::int64_t committed,
                   std::int64_t end) {
  return history.sample({committed, end, -1}, second * 1000, start_ms + second * 1000);
}

// Records arrive at a rate that changes at random, and a consumer reads at its own.
struct Queue {
  Queue(std::uint32_t seed, std::uint32_t its_phase_s) : random(seed), phase_s(its_phase_s) {}

  void run_second() {
    if (second % phase_s == 0) {
      produced = random() % 4 == 0 ? 0 : random() % 200;
      consumed = random() % 3 == 0 ? 0 : random() % 250;
    }
    for (std::uint64_t i = 0; i < produced; ++i) {
      arrivals_ms.push_back(second * 1000 + static_cast<std::int64_t>((i + 1) * 1000 / produced));
    }
    committed = std::min(committed + static_cast<std::int64_t>(consumed), end());
    ++second;
  }
  [[nodiscard]] std::int64_t end() const { return std::ssize(arrivals_ms); }
  [[nodiscard]] std::int64_t age_ms() const {
    return committed == end() ? 0
                              : second * 1000 - arrivals_ms[static_cast<std::size_t>(committed)];
  }

  std::mt19937 random;
  std::uint32_t phase_s;
  std::uint64_t produced = 0;
  std::uint64_t consumed = 0;
  std::int64_t second = 0;
  std::int64_t committed = 0;
  std::vector<std::int64_t> arrivals_ms;
};

// A record is known to lie between two samples. Beyond max_points samples, that gets coarser.
TEST(OffsetHistory, AgesFollowTheTrueArrivalTimes) {
  constexpr std::int64_t period_s = 10;
  for (std::uint32_t seed = 1; seed <= 100; ++seed) {
    Queue queue(seed, 7 + seed % 90);
    OffsetHistory history;
    for (int run = 0; run < 120; ++run) {
      const muster_progress got = at(history, queue.second, queue.committed, queue.end());
      const std::int64_t error_ms = std::abs(got.age_ms - queue.age_ms());
      ASSERT_EQ(got.flags, 0U);
      ASSERT_LE(error_ms, std::max(period_s * 1000, queue.age_ms() / 5))
          << "seed " << seed << ", run " << run << ", true age " << queue.age_ms();
      for (int i = 0; i < period_s; ++i) queue.run_second();
    }
  }
}

TEST(OffsetHistory, ABacklogFromBeforeTheHistoryHasALowerBound) {
  OffsetHistory history;
  EXPECT_EQ(at(history, 0, 0, 100).flags, MUSTER_PROGRESS_AGE_AT_LEAST);
  muster_progress got = at(history, 10, 99, 200);
  EXPECT_EQ(got.age_ms, 10'000);
  EXPECT_EQ(got.flags, MUSTER_PROGRESS_AGE_AT_LEAST);
  got = at(history, 20, 150, 300);
  EXPECT_NEAR(static_cast<double>(got.age_ms), 15'000, 100);
  EXPECT_EQ(got.flags, 0U);
}

TEST(OffsetHistory, ARewindIsNoAdvanceAndItsAgeIsALowerBound) {
  OffsetHistory history;
  for (std::int64_t s = 0; s <= 30; s += 10) at(history, s, s * 10, s * 10);
  const muster_progress got = at(history, 40, 5, 400);
  EXPECT_EQ(got.flags, MUSTER_PROGRESS_AGE_AT_LEAST);
  EXPECT_GE(got.age_ms, 10'000);
  EXPECT_LE(got.age_ms, 40'000);
  EXPECT_EQ(got.advanced_ms, 0);
  EXPECT_EQ(got.commit_rate, -1);
}

TEST(OffsetHistory, ItStartsAgainWhenTheEndOffsetFalls) {
  OffsetHistory history;
  for (std::int64_t s = 0; s <= 30; s += 10) at(history, s, s, s * 10);
  const muster_progress got = at(history, 40, 0, 7);
  EXPECT_EQ(got.age_ms, 0);
  EXPECT_EQ(got.flags, MUSTER_PROGRESS_AGE_AT_LEAST);
  EXPECT_EQ(got.commit_rate, -1);
}

TEST(OffsetHistory, RareCommitsGiveASteadyRateThatFallsWhenTheyStop) {
  OffsetHistory history;
  for (std::int64_t s = 0; s < 360; s += 10) {
    const std::int64_t commit_s = s - s % 60;
    const muster_progress got = at(history, s, commit_s * 5, s * 5);
    EXPECT_EQ(got.advanced_ms, commit_s == 0 ? 0 : start_ms + commit_s * 1000) << s;
    EXPECT_EQ(got.commit_rate, s < 120 ? -1 : 5) << s;
  }
  EXPECT_LT(at(history, 600, 1500, 3000).commit_rate, 0.5);
}

TEST(OffsetHistory, AnOffsetThatNeverMovesGetsARateOfZero) {
  OffsetHistory history;
  EXPECT_EQ(at(history, 0, 3, 10).commit_rate, -1);
  EXPECT_EQ(at(history, OffsetHistory::still_ms / 1000, 3, 20).commit_rate, 0);
}

TEST(OffsetHistory, UnknownAndLateSamplesChangeNothing) {
  OffsetHistory history;
  at(history, 0, 0, 0);
  const std::int64_t age_ms = at(history, 10, 50, 100).age_ms;
  EXPECT_EQ(at(history, 9, 0, 90).age_ms, age_ms);
  EXPECT_EQ(at(history, 20, -1, 200).age_ms, -1);
  EXPECT_EQ(at(history, 30, 50, -1).age_ms, -1);
  EXPECT_EQ(history.latest().age_ms, age_ms + 20'000);
  EXPECT_EQ(history.latest().advanced_ms, start_ms + 10'000);
}

TEST(ViewLoads, ATaskJoinsItsSourcesAndTopicsThatLeaveAreForgotten) {
  const std::vector<muster_str> names{{"t", 1}, {"u", 1}};
  ProduceRates rates;
  OffsetHistories histories;
  ViewLoads got;
  for (std::int64_t s = 0; s <= 20; s += 10) {
    OffsetSample sample({{names, 1}});
    sample.topics["t"][0] = {s * 3, s * 3, -1};
    sample.topics["u"][0] = {s, s * 2, -1};
    sample.monotonic_ms = sample.now_ms = s * 1000;
    got = view_loads(sample, rates, &histories);
  }
  EXPECT_EQ(got.loads.at(0).produce_rate, 5);
  EXPECT_EQ(got.progress.at(0).commit_rate, 4);
  EXPECT_NEAR(static_cast<double>(got.progress.at(0).age_ms), 10'000, 300);
  view_loads(OffsetSample({{std::span(names).first(1), 1}}), rates, &histories);
  EXPECT_FALSE(histories.contains("u"));
}

}  // namespace offset_history_test
}  // namespace muster::host
