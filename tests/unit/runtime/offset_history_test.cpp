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

constexpr muster_str topic{"t", 1};

// One member has all of these partitions.
std::vector<muster_progress> at(GroupMeter& meter, std::int64_t second,
                                const std::vector<muster_load>& loads) {
  OffsetSample sample({{{&topic, 1}, static_cast<std::uint32_t>(loads.size())}});
  sample.topics["t"] = loads;
  sample.owners.assign(loads.size(), owner_number("a"));
  sample.monotonic_ms = second * 1000;
  sample.now_ms = start_ms + second * 1000;
  ProduceRates rates;
  return view_loads(sample, rates, &meter).progress;
}

muster_progress at(GroupMeter& meter, std::int64_t second, std::int64_t committed,
                   std::int64_t end) {
  return at(meter, second, {{committed, end, -1}}).front();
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
    GroupMeter history;
    for (int run = 0; run < 120; ++run) {
      at(history, queue.second, queue.committed, queue.end());
      history.partition("t", 0)->note_fetch(queue.committed, queue.committed, true);
      const muster_progress got = progress_of(*history.partition("t", 0));
      const std::int64_t error_ms = std::abs(got.age_ms - queue.age_ms());
      ASSERT_EQ(got.flags, 0U);
      ASSERT_LE(error_ms, std::max(period_s * 1000, queue.age_ms() / 5))
          << "seed " << seed << ", run " << run << ", true age " << queue.age_ms();
      for (int i = 0; i < period_s; ++i) queue.run_second();
    }
  }
}

TEST(OffsetHistory, ABacklogFromBeforeTheHistoryHasALowerBound) {
  GroupMeter history;
  EXPECT_EQ(at(history, 0, 0, 100).flags, MUSTER_PROGRESS_AGE_AT_LEAST);
  muster_progress got = at(history, 10, 99, 200);
  EXPECT_EQ(got.age_ms, 10'000);
  EXPECT_EQ(got.flags, MUSTER_PROGRESS_AGE_AT_LEAST);
  got = at(history, 20, 150, 300);
  EXPECT_NEAR(static_cast<double>(got.age_ms), 15'000, 100);
  EXPECT_EQ(got.flags, 0U);
}

TEST(OffsetHistory, ARewindIsNoAdvanceAndItsAgeIsALowerBound) {
  GroupMeter history;
  for (std::int64_t s = 0; s <= 30; s += 10) at(history, s, s * 10, s * 10);
  const muster_progress got = at(history, 40, 5, 400);
  EXPECT_EQ(got.flags, MUSTER_PROGRESS_AGE_AT_LEAST);
  EXPECT_GE(got.age_ms, 10'000);
  EXPECT_LE(got.age_ms, 40'000);
  EXPECT_EQ(got.advanced_ms, 0);
  EXPECT_EQ(got.commit_rate, -1);
}

TEST(OffsetHistory, ItStartsAgainWhenTheEndOffsetFalls) {
  GroupMeter history;
  for (std::int64_t s = 0; s <= 30; s += 10) at(history, s, s, s * 10);
  const muster_progress got = at(history, 40, 0, 7);
  EXPECT_EQ(got.age_ms, 0);
  EXPECT_EQ(got.flags, MUSTER_PROGRESS_AGE_AT_LEAST);
  EXPECT_EQ(got.commit_rate, -1);
}

TEST(OffsetHistory, RareCommitsGiveASteadyRateThatFallsWhenTheyStop) {
  GroupMeter history;
  for (std::int64_t s = 0; s < 360; s += 10) {
    const std::int64_t commit_s = s - s % 60;
    const muster_progress got = at(history, s, commit_s * 5, s * 5);
    EXPECT_EQ(got.advanced_ms, commit_s == 0 ? 0 : start_ms + commit_s * 1000) << s;
    EXPECT_EQ(got.commit_rate, s < 120 ? -1 : 5) << s;
  }
  EXPECT_LT(at(history, 600, 1500, 3000).commit_rate, 0.5);
}

TEST(OffsetHistory, AnOffsetThatNeverMovesGetsARateOfZero) {
  GroupMeter history;
  EXPECT_EQ(at(history, 0, 3, 10).commit_rate, -1);
  EXPECT_EQ(at(history, PartitionMeter::still_ms / 1000, 3, 20).commit_rate, 0);
}

TEST(OffsetHistory, UnknownAndLateSamplesChangeNothing) {
  GroupMeter history;
  at(history, 0, 0, 0);
  const std::int64_t age_ms = at(history, 10, 50, 100).age_ms;
  EXPECT_EQ(at(history, 9, 0, 90).age_ms, age_ms);
  EXPECT_EQ(at(history, 20, -1, 200).age_ms, -1);
  EXPECT_EQ(at(history, 30, 50, -1).age_ms, -1);
  EXPECT_EQ(progress_of(*history.partition("t", 0)).age_ms, age_ms + 20'000);
  EXPECT_EQ(progress_of(*history.partition("t", 0)).advanced_ms, start_ms + 10'000);
}

TEST(OffsetHistory, OneTrailingOffsetIsAMarkerUntilAFetchFindsARecord) {
  GroupMeter history;
  at(history, 0, 5, 5);
  at(history, 10, 9, 10);
  EXPECT_EQ(at(history, 80, 9, 10).age_ms, 0);
  GroupMeter with_record = history;
  EXPECT_LE(at(history, 90, 9, 20).age_ms, 10'000);
  ASSERT_EQ(with_record.standstills().size(), 1U);
  with_record.partition("t", 0)->note_fetch(9, 9, true);
  EXPECT_GE(at(with_record, 90, 9, 10).age_ms, 80'000);
  EXPECT_TRUE(with_record.standstills().empty());
}

TEST(OffsetHistory, WhatAFetchFindsAbortedHasNoAge) {
  GroupMeter history;
  at(history, 0, 5, 5);
  at(history, 10, 5, 500);
  EXPECT_GE(at(history, 20, 5, 500).age_ms, 10'000);
  ASSERT_EQ(history.standstills().at(0).offset, 5);
  history.partition("t", 0)->note_fetch(5, 500, false);
  EXPECT_EQ(at(history, 100, 5, 500).age_ms, 0);
  EXPECT_LE(at(history, 110, 5, 510).age_ms, 10'000);
}

// librdkafka works off a backlog one partition at a time.
TEST(OffsetHistory, TheCommitRatesOfAMemberAddUpToWhatItDoes) {
  for (const std::int64_t first_offset : {0, -1}) {
    GroupMeter history;
    std::vector<muster_load> loads(6, {first_offset, 1000, -1});
    for (std::int64_t s = 0; s <= 180; s += 10) {
      double sum = 0;
      for (const muster_progress& one : at(history, s, loads))
        sum += std::max(one.commit_rate, 0.0);
      if (s >= 60) {
        EXPECT_NEAR(sum, 10, 2.5) << s << " s after offsets of " << first_offset;
      }
      std::int64_t& offset = loads[static_cast<std::size_t>(s / 30 % 6)].committed_offset;
      offset = std::max<std::int64_t>(offset, 0) + 100;
    }
  }
}

TEST(ViewLoads, ATaskJoinsItsSourcesAndTopicsThatLeaveAreForgotten) {
  const std::vector<muster_str> names{{"t", 1}, {"u", 1}};
  ProduceRates rates;
  GroupMeter histories;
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
  EXPECT_FALSE(histories.topics().contains("u"));
}

}  // namespace offset_history_test
}  // namespace muster::host
