// The sticky task assignor, case by case.
#include <gmock/gmock.h>

#include "streams_outcome.hpp"
#include "tasks_under_test.hpp"

namespace muster::assignors {
namespace sticky_test {

using ::testing::Each;
using ::testing::ElementsAre;
using ::testing::IsEmpty;
using ::testing::SizeIs;
using ::testing::UnorderedElementsAre;

constexpr std::uint32_t nobody = MUSTER_NONE;

// Processes with so many members each.
StreamsGroup processes_of(const Indexes& sizes, std::uint32_t tasks, std::uint32_t standbys = 0) {
  StreamsGroup group{.subtopologies = {{tasks}}, .members = {}};
  for (const std::uint32_t size : sizes) {
    group.members.insert(group.members.end(), size, {.process = group.processes});
    ++group.processes;
  }
  group.standbys = standbys;
  return group;
}

TEST_P(StickyTaskAssignor, GivesEachProcessATaskHoweverManyMembersItHas) {
  const StreamsGroup group = processes_of({3, 1, 1}, 3);
  EXPECT_THAT(process_loads(group, sticky.assign(group)), ElementsAre(1, 1, 1));
}

TEST_P(StickyTaskAssignor, GivesAProcessTasksByItsMembers) {
  const StreamsGroup group = processes_of({2, 1}, 3);
  EXPECT_THAT(process_loads(group, sticky.assign(group)), ElementsAre(2, 1));
}

TEST_P(StickyTaskAssignor, SharesTheTasksOfAProcessAmongItsMembers) {
  const StreamsGroup group = processes_of({4}, 10);
  EXPECT_THAT(loads(group, sticky.assign(group)), UnorderedElementsAre(3, 3, 2, 2));
}

TEST_P(StickyTaskAssignor, MakesNoMoreStandbysThanThereAreOtherProcesses) {
  const StreamsGroup group = streams_group(3, 4, 5);
  EXPECT_THAT(sticky.assign(group).standbys, Each(SizeIs(2)));
}

TEST_P(StickyTaskAssignor, CopiesNothingWithinOneProcess) {
  EXPECT_THAT(sticky.assign(processes_of({4}, 3, 1)).standbys, Each(IsEmpty()));
}

TEST_P(StickyTaskAssignor, CopiesNoStatelessTask) {
  StreamsGroup group = streams_group(2, 2, 1);
  group.subtopologies.push_back({2, false});

  const TaskOutcome outcome = sticky.assign(group);

  EXPECT_THAT(standby_counts(outcome), ElementsAre(1, 1, 0, 0));
  EXPECT_THAT(outcome.active, Each(::testing::Ne(nobody)));
}

TEST_P(StickyTaskAssignor, TakesFromOthersOnlyWhatANewProcessIsDue) {
  StreamsGroup group = streams_group(3, 8);
  group.members[0].active = {0, 1, 2, 3};
  group.members[1].active = {4, 5, 6, 7};

  EXPECT_THAT(sticky.assign(group).active, ElementsAre(0, 0, 0, 2, 1, 1, 1, 2));
}

TEST_P(StickyTaskAssignor, TakesNothingFromItsFirstOwnersForOneThatComesBack) {
  StreamsGroup group = streams_group(2, 4);
  group.members[0].active = {0, 1, 2, 3};

  EXPECT_THAT(sticky.assign(group).active, ElementsAre(0, 0, 1, 1));
}

TEST_P(StickyTaskAssignor, LeavesTasksWithTheirOwnersWhereThereAreFewerThanMembers) {
  StreamsGroup group = streams_group(4, 2);
  group.members[2].active = {0};
  group.members[3].active = {1};

  EXPECT_THAT(sticky.assign(group).active, ElementsAre(2, 3));
}

TEST_P(StickyTaskAssignor, GivesATaskWithoutAnOwnerToItsStandby) {
  StreamsGroup group = streams_group(3, 3);
  group.members[0].active = {0};
  group.members[2].standby = {1};

  EXPECT_THAT(sticky.assign(group).active, ElementsAre(0, 2, 1));
}

TEST_P(StickyTaskAssignor, GivesATaskToOneThatOnlyHasStateOfIt) {
  StreamsGroup group = streams_group(2, 1);
  group.members[1].offsets = {{0, 5}};

  EXPECT_THAT(sticky.assign(group).active, ElementsAre(1));
}

TEST_P(StickyTaskAssignor, PrefersTheStandbyThatIsFurthest) {
  StreamsGroup group = streams_group(3, 1);
  group.members[0] = {.process = 0, .standby = {0}, .offsets = {{0, 10}}};
  group.members[1] = {.process = 1, .standby = {0}, .offsets = {{0, 20}}};
  group.members[2] = {.process = 2, .standby = {0}};

  EXPECT_THAT(sticky.assign(group).active, ElementsAre(1));
}

TEST_P(StickyTaskAssignor, PrefersAStandbyToFurtherStateThatIsNoStandby) {
  StreamsGroup group = streams_group(2, 1);
  group.members[0].offsets = {{0, 100}};
  group.members[1].standby = {0};

  EXPECT_THAT(sticky.assign(group).active, ElementsAre(1));
}

TEST_P(StickyTaskAssignor, CountsAWarmUpAsAStandby) {
  StreamsGroup group = streams_group(3, 1);
  group.members[1].warmup = {0};
  EXPECT_THAT(sticky.assign(group).active, ElementsAre(1));

  group.members[1].offsets = {{0, 20}};
  group.members[2] = {.process = 2, .standby = {0}, .offsets = {{0, 10}}};
  EXPECT_THAT(sticky.assign(group).active, ElementsAre(1));
  group.members[2].offsets = {{0, 30}};
  EXPECT_THAT(sticky.assign(group).active, ElementsAre(2));
}

TEST_P(StickyTaskAssignor, PrefersAStandbyThatHasLessToOneThatIsFurther) {
  StreamsGroup group = streams_group(2, 4);
  group.members[0] = {.process = 0, .active = {0, 1}, .standby = {2}, .offsets = {{2, 9}}};
  group.members[1] = {.process = 1, .standby = {2}, .offsets = {{2, 1}}};

  EXPECT_THAT(sticky.assign(group).active, ElementsAre(0, 0, 1, 1));
}

// Java hashes single letters in their order.
TEST_P(StickyTaskAssignor, LetsTheLastOfTwoOwnersInKafkasOrderKeepATask) {
  StreamsGroup group = streams_group(3, 1);
  group.members[0] = {.process = 0, .active = {0}, .id = "a"};
  group.members[1] = {.process = 1, .active = {0}, .id = "b"};
  group.members[2].id = "c";
  EXPECT_THAT(sticky.assign(group).active, ElementsAre(1));

  // 'p' is in the first of sixteen slots.
  group.members[1].id = "p";
  group.members[2].id = "q";
  EXPECT_THAT(sticky.assign(group).active, ElementsAre(0));
}

TEST_P(StickyTaskAssignor, TellsEqualProcessesApartByKafkasOrder) {
  StreamsGroup group = streams_group(2, 1);
  group.process_ids = {"a", "b"};  // slots 1 and 0 of two
  EXPECT_THAT(sticky.assign(group).active, ElementsAre(1));
  group.process_ids = {"b", "c"};
  EXPECT_THAT(sticky.assign(group).active, ElementsAre(0));
}

TEST_P(StickyTaskAssignor, TakesNoNoticeOfTasksThatAreGone) {
  StreamsGroup group = streams_group(2, 2, 1);
  group.members[0] = {.process = 0, .active = {0, 9}, .standby = {7}, .offsets = {{8, 1}}};

  const TaskOutcome outcome = sticky.assign(group);

  EXPECT_THAT(outcome.active, ElementsAre(0, 1));
  EXPECT_THAT(outcome.standbys, ElementsAre(ElementsAre(1), ElementsAre(0)));
}

TEST_P(StickyTaskAssignor, LeavesAStandbyWhereATaskRanBefore) {
  StreamsGroup group = streams_group(3, 3, 1);
  group.members[2].active = {0, 1, 2};

  const TaskOutcome outcome = sticky.assign(group);

  EXPECT_EQ(outcome.active[0], 2u);
  EXPECT_THAT(outcome.standbys[2], ElementsAre(2));
}

TEST_P(StickyTaskAssignor, MovesNothingWhenNothingChanged) {
  StreamsGroup group = processes_of({2, 3, 1, 2}, 11, 1);
  group.subtopologies.push_back({5, false});
  const TaskOutcome first = sticky.assign(group);
  adopt(group, first);

  EXPECT_EQ(sticky.assign(group), first);
}

TEST_P(StickyTaskAssignor, GivesNothingWhereThereIsNobody) {
  const StreamsGroup group{.subtopologies = {{4}}, .members = {}, .standbys = 1};
  EXPECT_THAT(sticky.assign(group).active, Each(nobody));
}

TEST_P(StickyTaskAssignor, GivesNothingWhereThereAreNoTasks) {
  StreamsGroup group = streams_group(2, 0, 1);
  EXPECT_THAT(sticky.assign(group).active, IsEmpty());
  group.subtopologies.clear();
  EXPECT_THAT(sticky.assign(group).active, IsEmpty());
}

MUSTER_LINKED_AND_LOADED(StickyTaskAssignor);

}  // namespace sticky_test
}  // namespace muster::assignors
