// What `lag-aware` does for tasks beyond what it does for partitions.
#include <gtest/gtest.h>

#include <cmath>
#include <string>

#include "random_streams.hpp"
#include "streams_outcome.hpp"
#include "task_assignor.hpp"

namespace muster::assignors::lag_aware_tasks_test {
namespace {

// The parameter is what it balances by.
class LagAwareTasks : public ::testing::TestWithParam<std::string> {
 protected:
  // Takes the produce rates of each member's tasks.
  void running(const std::vector<std::vector<double>>& rates) {
    group = streams_group(rates.size(), 0);
    for (std::size_t member = 0; member < rates.size(); ++member) {
      for (const double rate : rates[member]) {
        group.members[member].active.push_back(group.subtopologies[0].tasks++);
        group.loads.push_back({0, 0, rate});
      }
    }
  }
  std::uint32_t moves() { return active_moves(group, assignor.assign(group)); }

  // The first member's records have waited two minutes, and the others keep up.
  void fall_behind() {
    for (std::uint32_t task = 0; task < group.loads.size(); ++task) {
      const double rate = group.loads[task].produce_rate;
      const bool is_late = task < group.members[0].active.size();
      group.loads[task].end_offset = is_late ? std::llround(120 * rate) : 0;
      group.progress.push_back({is_late ? 120'000 : 0, -1000, is_late ? 0.6 * rate : rate, 0, 0});
    }
  }

  const TaskAssignor assignor{
      "lag-aware", Linked::as_library, {{"group.streams.assignor.lag.aware.balance", GetParam()}}};
  StreamsGroup group;
};
using LagAwareTasksByRate = LagAwareTasks;

INSTANTIATE_TEST_SUITE_P(, LagAwareTasks, ::testing::Values("progress", "rate"));
INSTANTIATE_TEST_SUITE_P(, LagAwareTasksByRate, ::testing::Values("rate"));

TEST_P(LagAwareTasksByRate, AMoveThatRestoresStateNeedsMoreGainOrABacklog) {
  running({{1000, 1000, 1000}, {700}});
  EXPECT_EQ(moves(), 0);
  group.subtopologies[0].is_stateful = false;
  EXPECT_EQ(moves(), 1);
  group.subtopologies[0].is_stateful = true;
  for (const int task : {0, 1, 2}) group.loads[task].end_offset = 30'000;
  EXPECT_EQ(moves(), 0) << "that is one commit interval";
  for (const int task : {0, 1, 2}) group.loads[task].end_offset = 40'000;
  EXPECT_EQ(moves(), 1);
}

TEST_P(LagAwareTasks, PrefersAMemberThatHasTheState) {
  running({{1000, 1000}, {10}, {20}});
  fall_behind();
  group.members[2].standby = {0};
  EXPECT_EQ(assignor.assign(group).active[0], 2);
  group.members[0].active = {1};
  EXPECT_EQ(assignor.assign(group).active[0], 2);
}

TEST_P(LagAwareTasks, ContinuesAWarmUpAlthoughAnotherMemberHasBecomeLighter) {
  running({{1000, 1000}, {900}, {10}});
  fall_behind();
  group.members[1].warmup = {0};
  EXPECT_EQ(assignor.assign(group).active[0], 1);
}

TEST_P(LagAwareTasks, ANewMemberGetsItsWholeShareAfterItsFirstWarmUps) {
  running({std::vector<double>(8, 100), {100, 100}});
  group.members[1].warmup = {0};
  EXPECT_EQ(spread(group, assignor.assign(group)), 0);
}

TEST_P(LagAwareTasks, ProcessesThatStartWithTheirDisksKeepTheirTasks) {
  group = streams_group(2, 4);
  const StreamsMember first{.process = 0, .offsets = {{0, 9}, {1, 9}}};
  const StreamsMember second{.process = 1, .offsets = {{2, 9}, {3, 9}}};
  group.members = {first, first, second, second};
  const TaskOutcome outcome = assignor.assign(group);
  EXPECT_EQ(loads(group, outcome), Indexes(4, 1));
  for (const std::uint32_t task : {0U, 1U, 2U, 3U}) EXPECT_EQ(outcome.active[task] / 2, task / 2);
}

TEST_P(LagAwareTasks, GivesEveryGroupItsStandbys) {
  const TaskAssignor sticky{"sticky", Linked::as_library};
  for (int seed = 0; seed < 100; ++seed) {
    RandomStreams random(seed);
    group = random.fresh_group();
    random.scatter(group);
    if (seed % 4 == 0) random.roll(group);
    while (group.loads.size() < group.task_count())
      group.loads.push_back({0, random.below(100'000), static_cast<double>(random.below(1000))});
    ASSERT_EQ(standby_counts(assignor.assign(group)), standby_counts(sticky.assign(group)))
        << "seed " << seed;
  }
}

}  // namespace
}  // namespace muster::assignors::lag_aware_tasks_test
