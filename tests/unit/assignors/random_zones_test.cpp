// Properties of the rack-aware task assignor that hold in every streams group whose processes are
// in zones, over groups from fixed seeds.
#include <gmock/gmock.h>

#include <algorithm>
#include <set>

#include "random_streams.hpp"
#include "streams_outcome.hpp"
#include "tasks_under_test.hpp"

namespace muster::assignors {
namespace random_zones_test {

constexpr int seeds = 500;

class RandomZones : public RackAwareTaskAssignor {};

TEST_P(RandomZones, HaveEachTaskInAsManyZonesAsItsCopiesAllow) {
  for (int seed = 0; seed < seeds; ++seed) {
    RandomStreams random(seed);
    StreamsGroup group = random.fresh_group();
    if (seed % 2 == 0) random.scatter(group);
    random.tag_zones(group, 1 + random.below(5));
    std::set<std::string> all;
    for (const StreamsMember& member : group.members) all.insert(member.tags.at("zone"));

    const TaskOutcome outcome = rack_aware.assign(group);

    for (std::uint32_t task = 0; task < group.task_count(); ++task) {
      std::set<std::string> zones = {group.members[outcome.active[task]].tags.at("zone")};
      for (const std::uint32_t m : outcome.standbys[task]) {
        zones.insert(group.members[m].tags.at("zone"));
      }
      ASSERT_EQ(zones.size(), std::min(outcome.standbys[task].size() + 1, all.size()))
          << "seed " << seed << " task " << task;
    }
  }
}

TEST_P(RandomZones, HaveAsManyCopiesAsWithoutZones) {
  for (int seed = 0; seed < seeds; ++seed) {
    RandomStreams random(seed);
    StreamsGroup group = random.fresh_group();
    random.scatter(group);
    random.tag_zones(group, 4);
    if (seed % 3 == 0) random.roll(group);

    ASSERT_EQ(standby_counts(rack_aware.assign(group)), standby_counts(sticky.assign(group)))
        << "seed " << seed;
  }
}

TEST_P(RandomZones, RunTasksWhereTheStickyAssignorHasThem) {
  for (int seed = 0; seed < seeds; ++seed) {
    RandomStreams random(seed);
    StreamsGroup group = random.fresh_group();
    random.scatter(group);
    random.tag_zones(group, 3);

    ASSERT_EQ(rack_aware.assign(group).active, sticky.assign(group).active) << "seed " << seed;
  }
}

// Two zones at least: where there is one, all is as the sticky assignor has it.
StreamsGroup group_in_zones(RandomStreams& random) {
  StreamsGroup group = random.fresh_group();
  random.tag_zones(group, 3);
  random.add_process(group);
  for (StreamsMember& member : group.members) {
    if (member.process + 1 == group.processes) member.tags["zone"] = "3";
  }
  return group;
}

TEST_P(RandomZones, MoveNothingOnASecondRunWithOneCopy) {
  for (int seed = 0; seed < seeds; ++seed) {
    RandomStreams random(seed);
    StreamsGroup group = group_in_zones(random);
    group.standbys = 1;
    const TaskOutcome first = rack_aware.assign(group);
    adopt(group, first);

    const TaskOutcome second = rack_aware.assign(group);

    ASSERT_EQ(second.active, first.active) << "seed " << seed;
    ASSERT_EQ(second.standbys, first.standbys) << "seed " << seed;
  }
}

// Where nearly every process has a copy of nearly everything, two may change places.
TEST_P(RandomZones, MoveNextToNothingOnASecondRunWithSeveralCopies) {
  std::size_t copies = 0, moved = 0;
  for (int seed = 0; seed < seeds; ++seed) {
    RandomStreams random(seed);
    StreamsGroup group = group_in_zones(random);
    group.standbys = 2 + random.below(2);
    const TaskOutcome first = rack_aware.assign(group);
    adopt(group, first);
    for (const Indexes& members : first.standbys) copies += members.size();
    moved += new_standbys(group, rack_aware.assign(group));
  }
  EXPECT_LT(moved * 1000, copies);
}

TEST_P(RandomZones, ComeOutTheSameEveryTime) {
  const TaskAssignor another("rack-aware", GetParam());
  for (int seed = 0; seed < seeds; ++seed) {
    RandomStreams random(seed);
    StreamsGroup group = random.fresh_group();
    random.scatter(group);
    random.tag_zones(group, 4);

    ASSERT_EQ(rack_aware.assign(group), another.assign(group)) << "seed " << seed;
  }
}

MUSTER_LINKED_AND_LOADED(RandomZones);

}  // namespace random_zones_test
}  // namespace muster::assignors
