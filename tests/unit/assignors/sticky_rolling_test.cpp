// The sticky task assignor while an application rolls from one topology to another.
#include <gmock/gmock.h>

#include "streams_outcome.hpp"
#include "tasks_under_test.hpp"

namespace muster::assignors {
namespace sticky_rolling_test {

using ::testing::ElementsAre;
using ::testing::Lt;
using ::testing::Ne;
using ::testing::UnorderedElementsAre;

constexpr std::uint32_t nobody = MUSTER_NONE;

// Two sub-topologies of two tasks; the old topology, 0, lacks the second one.
StreamsGroup rolling_group(const Indexes& topology_of, std::uint32_t standbys = 0) {
  const auto processes = static_cast<std::uint32_t>(topology_of.size());
  StreamsGroup group = streams_group(processes, 2, standbys);
  group.subtopologies.push_back({2});
  group.topologies = {{true, false}, {true, true}};
  for (std::uint32_t m = 0; m < processes; ++m) group.members[m].topology = topology_of[m];
  return group;
}

class RollingSticky : public StickyTaskAssignor {};

TEST_P(RollingSticky, GivesATaskOnlyToMembersThatKnowIt) {
  const StreamsGroup group = rolling_group({0, 0, 1});
  EXPECT_THAT(sticky.assign(group).active, ElementsAre(Lt(2u), Lt(2u), 2, 2));
}

TEST_P(RollingSticky, CountsOnThoseWhoKnowAllOnlyForWhatOthersCannotRun) {
  StreamsGroup group = rolling_group({0, 1});
  group.subtopologies = {{4}, {3}};

  EXPECT_THAT(loads(group, sticky.assign(group)), UnorderedElementsAre(3, 4));
}

TEST_P(RollingSticky, LeavesOutATaskThatNobodyKnows) {
  const StreamsGroup group = rolling_group({0, 0}, 1);

  const TaskOutcome outcome = sticky.assign(group);

  EXPECT_THAT(outcome.active, ElementsAre(Lt(2u), Lt(2u), nobody, nobody));
  EXPECT_THAT(standby_counts(outcome), ElementsAre(1, 1, 0, 0));
}

// Whoever brought the new topology has gone again.
TEST_P(RollingSticky, LeavesOutWhatTheOnlyTopologyThereIsDoesNotHave) {
  StreamsGroup group = rolling_group({0, 0}, 1);
  group.topologies = {{true, false}};

  const TaskOutcome outcome = sticky.assign(group);

  EXPECT_THAT(outcome.active, ElementsAre(Lt(2u), Lt(2u), nobody, nobody));
  EXPECT_THAT(standby_counts(outcome), ElementsAre(1, 1, 0, 0));
}

TEST_P(RollingSticky, CopiesATaskOnlyToMembersThatKnowIt) {
  const StreamsGroup group = rolling_group({1, 0, 0, 1}, 2);

  const TaskOutcome outcome = sticky.assign(group);

  EXPECT_THAT(standby_counts(outcome), ElementsAre(2, 2, 1, 1));
}

TEST_P(RollingSticky, TakesATaskFromAnOwnerThatDoesNotKnowIt) {
  StreamsGroup group = rolling_group({0, 1});
  group.members[0].active = {0, 2};
  group.members[0].standby = {3};

  EXPECT_THAT(sticky.assign(group).active, ElementsAre(0, 0, 1, 1));
}

TEST_P(RollingSticky, FindsTheMemberOfAProcessThatKnowsATask) {
  StreamsGroup group = rolling_group({0, 1, 0});
  for (StreamsMember& member : group.members) member.process = 0;
  group.processes = 1;

  EXPECT_THAT(sticky.assign(group).active, ElementsAre(Ne(1u), Ne(1u), 1, 1));
}

TEST_P(RollingSticky, GivesAllToAllAgainOnceAllKnowAll) {
  StreamsGroup group = rolling_group({1, 1, 1}, 1);
  StreamsGroup settled = group;
  settled.topologies.clear();

  EXPECT_EQ(sticky.assign(group), sticky.assign(settled));
}

MUSTER_LINKED_AND_LOADED(RollingSticky);

}  // namespace sticky_rolling_test
}  // namespace muster::assignors
