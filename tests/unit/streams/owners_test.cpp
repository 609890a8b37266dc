// Which processes have which tasks, as members come, change and go.
#include <gmock/gmock.h>

#include "assignment/task_owners.hpp"
#include "membership/group.hpp"
#include "notation.hpp"

namespace muster::streams {
namespace {

MemberMetadata of_process(std::string_view process) {
  MemberMetadata metadata;
  metadata.process_id = process;
  return metadata;
}

CurrentAssignment with(std::string_view assigned, std::string_view revoked = "") {
  return {2, 1, MemberState::stable, held(assigned), held(revoked)};
}

TEST(StreamsTaskOwners, KnowEveryRoleOfAProcess) {
  TaskOwners owners;
  owners.add(held("A0:0@2 S0:1 W0:2"), "p1");
  EXPECT_TRUE(owners.runs(task("0:0"), "p1"));
  EXPECT_TRUE(owners.stands_by(task("0:1"), "p1"));
  EXPECT_TRUE(owners.warms_up(task("0:2"), "p1"));
  EXPECT_EQ(owners.runs(task("0:1")), nullptr);
  EXPECT_FALSE(owners.stands_by(task("0:0"), "p1"));
  EXPECT_FALSE(owners.warms_up(task("0:1"), "p2"));
}

TEST(StreamsTaskOwners, AnyNumberOfProcessesStandsBy) {
  TaskOwners owners;
  owners.add(held("S0:0"), "p1");
  owners.add(held("S0:0"), "p2");
  owners.remove(held("S0:0"), "p1");
  EXPECT_FALSE(owners.stands_by(task("0:0"), "p1"));
  EXPECT_TRUE(owners.stands_by(task("0:0"), "p2"));
}

TEST(StreamsTaskOwners, AnOldRecordDoesNotStealWhatANewerOneTook) {
  Group group;
  group.put_metadata("a", of_process("pa"));
  group.put_metadata("b", of_process("pb"));
  group.put_current("a", with("A0:0@1"));
  group.put_current("b", with("A0:0@2"));
  group.put_current("a", with(""));
  ASSERT_NE(group.owners().runs(task("0:0")), nullptr);
  EXPECT_EQ(*group.owners().runs(task("0:0")), "pb");
}

TEST(StreamsTaskOwners, FollowAProcessIdThatChanges) {
  Group group;
  group.put_metadata("m", of_process("p1"));
  group.put_current("m", with("A0:0@1 S0:1", "W0:2"));
  group.put_metadata("m", of_process("p2"));
  EXPECT_TRUE(group.owners().runs(task("0:0"), "p2"));
  EXPECT_TRUE(group.owners().stands_by(task("0:1"), "p2"));
  EXPECT_FALSE(group.owners().stands_by(task("0:1"), "p1"));
  EXPECT_TRUE(group.owners().warms_up(task("0:2"), "p2"));
  EXPECT_FALSE(group.owners().warms_up(task("0:2"), "p1"));
}

TEST(StreamsTaskOwners, AreKnownOnceTheProcessIs) {
  Group group;
  group.put_current("m", with("A0:0@1"));
  EXPECT_EQ(group.owners().runs(task("0:0")), nullptr);
  group.put_metadata("m", of_process("p1"));
  EXPECT_TRUE(group.owners().runs(task("0:0"), "p1"));
}

TEST(StreamsTaskOwners, ForgetAMemberThatGoes) {
  Group group;
  group.put_metadata("m", of_process("p1"));
  group.put_current("m", with("A0:0@1 S0:1", "W0:2"));
  group.drop_current("m");
  EXPECT_EQ(group.owners().runs(task("0:0")), nullptr);
  EXPECT_FALSE(group.owners().stands_by(task("0:1"), "p1"));
  EXPECT_FALSE(group.owners().warms_up(task("0:2"), "p1"));
}

}  // namespace
}  // namespace muster::streams
