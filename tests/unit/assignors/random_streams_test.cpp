// Properties that hold in every streams group, over groups from fixed seeds. That what an assignor
// gives is whole, and no process has a task twice, is what each call of it checks.
#include <gmock/gmock.h>

#include <algorithm>
#include <map>

#include "random_streams.hpp"
#include "streams_outcome.hpp"
#include "tasks_under_test.hpp"

namespace muster::assignors {
namespace random_streams_test {

constexpr int seeds = 500;

Indexes active_loads(const StreamsGroup& group, const TaskOutcome& outcome) {
  Indexes loads(group.members.size());
  for (const std::uint32_t member : outcome.active) ++loads[member];
  return loads;
}

class RandomStreamsSticky : public StickyTaskAssignor {};

TEST_P(RandomStreamsSticky, CopyEachStatefulTaskAsOftenAsAskedAndOtherProcessesAllow) {
  for (int seed = 0; seed < seeds; ++seed) {
    RandomStreams random(seed);
    StreamsGroup group = random.fresh_group();
    if (seed % 2 == 0) random.scatter(group);
    Indexes expected;
    for (std::uint32_t task = 0; task < group.task_count(); ++task) {
      const std::uint32_t most = std::min(group.standbys, group.processes - 1);
      expected.push_back(group.is_stateful(task) ? most : 0);
    }

    ASSERT_EQ(standby_counts(sticky.assign(group)), expected) << "seed " << seed;
  }
}

TEST_P(RandomStreamsSticky, RunNoMoreThanAnEvenShareOnAnyMember) {
  for (int seed = 0; seed < seeds; ++seed) {
    RandomStreams random(seed);
    StreamsGroup group = random.fresh_group();
    random.scatter(group);
    const auto members = static_cast<std::uint32_t>(group.members.size());
    const std::uint32_t share = (group.task_count() + members - 1) / members;

    ASSERT_LE(std::ranges::max(active_loads(group, sticky.assign(group))), share)
        << "seed " << seed;
  }
}

TEST_P(RandomStreamsSticky, RunLoadsThatDifferByOneAtMostWhereNobodyHadAnything) {
  for (int seed = 0; seed < seeds; ++seed) {
    const StreamsGroup group = RandomStreams(seed).fresh_group();

    const Indexes loads = active_loads(group, sticky.assign(group));

    const auto [least, most] = std::ranges::minmax(loads);
    ASSERT_LE(most - least, 1u) << "seed " << seed;
  }
}

TEST_P(RandomStreamsSticky, MoveNoActiveTaskOnASecondRun) {
  for (int seed = 0; seed < seeds; ++seed) {
    StreamsGroup group = RandomStreams(seed).fresh_group();
    const TaskOutcome first = sticky.assign(group);
    adopt(group, first);

    ASSERT_EQ(sticky.assign(group).active, first.active) << "seed " << seed;
  }
}

TEST_P(RandomStreamsSticky, MoveOnlyTheActiveTasksOfAProcessThatLeaves) {
  for (int seed = 0; seed < seeds; ++seed) {
    RandomStreams random(seed);
    StreamsGroup group = random.fresh_group();
    if (group.processes < 2) continue;
    adopt(group, sticky.assign(group));
    random.remove_process(group);

    ASSERT_EQ(active_moves(group, sticky.assign(group)), 0u) << "seed " << seed;
  }
}

TEST_P(RandomStreamsSticky, GiveTheTasksOfAProcessThatLeavesToTheirStandbys) {
  for (int seed = 0; seed < seeds; ++seed) {
    RandomStreams random(seed);
    StreamsGroup group = streams_group(2 + random.below(4), 1 + random.below(20), 1);
    adopt(group, sticky.assign(group));
    random.remove_process(group);
    const TaskOutcome outcome = sticky.assign(group);

    const auto members = static_cast<std::uint32_t>(group.members.size());
    const std::uint32_t least_share = group.task_count() / members;
    const Indexes loads = active_loads(group, outcome);
    for (std::uint32_t m = 0; m < members; ++m) {
      // It takes over what it copied, unless it is full with what it runs.
      for (const std::uint32_t task : group.members[m].standby) {
        const std::uint32_t now = outcome.active[task];
        const bool ran = std::ranges::any_of(group.members, [&](const StreamsMember& member) {
          return std::ranges::find(member.active, task) != member.active.end();
        });
        ASSERT_TRUE(ran || now == m || loads[m] >= least_share)
            << "seed " << seed << " task " << task;
      }
    }
  }
}

TEST_P(RandomStreamsSticky, GiveOnlyToMembersThatKnowTheTaskWhileTopologiesRoll) {
  for (int seed = 0; seed < seeds; ++seed) {
    RandomStreams random(seed);
    StreamsGroup group = random.fresh_group();
    random.scatter(group);
    random.roll(group);

    const TaskOutcome outcome = sticky.assign(group);

    for (std::uint32_t task = 0; task < group.task_count(); ++task) {
      std::map<std::uint32_t, bool> knowing;  // processes
      for (std::uint32_t m = 0; m < group.members.size(); ++m) {
        if (group.can_run(m, task)) knowing[group.members[m].process] = true;
      }
      const auto processes = static_cast<std::uint32_t>(knowing.size());
      ASSERT_EQ(outcome.active[task] == MUSTER_NONE, processes == 0) << "seed " << seed;
      const std::uint32_t most = std::min(group.standbys, std::max(processes, 1u) - 1);
      ASSERT_EQ(outcome.standbys[task].size(), group.is_stateful(task) ? most : 0)
          << "seed " << seed;
    }
  }
}

TEST_P(RandomStreamsSticky, ComeOutTheSameEveryTime) {
  const TaskAssignor another("sticky", GetParam());
  for (int seed = 0; seed < seeds; ++seed) {
    RandomStreams random(seed);
    StreamsGroup group = random.fresh_group();
    random.scatter(group);
    if (seed % 3 == 0) random.roll(group);

    ASSERT_EQ(sticky.assign(group), another.assign(group)) << "seed " << seed;
  }
}

MUSTER_LINKED_AND_LOADED(RandomStreamsSticky);

}  // namespace random_streams_test
}  // namespace muster::assignors
