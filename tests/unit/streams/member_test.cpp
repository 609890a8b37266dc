// Whom a heartbeat is from, whether its epoch is the right one, whether it names tasks that are
// there.
#include <gmock/gmock.h>

#include "membership/check_member.hpp"
#include "notation.hpp"

namespace muster::streams {
namespace {

using protocol::Error;
using TaskIds = std::vector<HeartbeatRequest::TaskIds>;

class StreamsGroupMembers : public ::testing::Test {
 protected:
  void add(std::string_view id, std::int32_t epoch, std::string_view holds = "",
           std::optional<std::string> instance = std::nullopt) {
    MemberMetadata metadata;
    metadata.instance_id = std::move(instance);
    group.put_metadata(id, metadata);
    group.put_current(id, {epoch, epoch - 1, MemberState::stable, held(holds), {}});
  }
  static HeartbeatRequest from(std::string_view id, std::int32_t epoch,
                               std::optional<std::string_view> instance = std::nullopt) {
    HeartbeatRequest heartbeat;
    heartbeat.group_id = "g";
    heartbeat.member_id = id;
    heartbeat.member_epoch = epoch;
    heartbeat.instance_id = instance;
    return heartbeat;
  }
  // With what it says it owns; keeps the text alive.
  HeartbeatRequest owning(std::string_view id, std::int32_t epoch, std::string_view what) {
    HeartbeatRequest heartbeat = from(id, epoch);
    owned = tasks(what);
    heartbeat.active_tasks = to_grouped<HeartbeatRequest::TaskIds>(owned.active);
    heartbeat.standby_tasks = to_grouped<HeartbeatRequest::TaskIds>(owned.standby);
    heartbeat.warmup_tasks = to_grouped<HeartbeatRequest::TaskIds>(owned.warmup);
    return heartbeat;
  }
  void expect_sender(const HeartbeatRequest& heartbeat, const Member* member) {
    const auto sender = find_sender(group, heartbeat);
    ASSERT_TRUE(sender) << sender.error().message.value_or("");
    EXPECT_EQ(*sender, member);
  }
  void expect_refused(const HeartbeatRequest& heartbeat, Error error, std::string message) {
    const auto sender = find_sender(group, heartbeat);
    ASSERT_FALSE(sender);
    EXPECT_EQ(sender.error(), (Refusal{error, std::move(message)}));
  }
  void expect_fenced(const HeartbeatRequest& heartbeat) {
    const auto sender = find_sender(group, heartbeat);
    ASSERT_FALSE(sender);
    EXPECT_EQ(sender.error().error, Error::fenced_member_epoch);
  }

  Group group;
  TasksByRole owned;
};

TEST_F(StreamsGroupMembers, WhoIsNotThereMayOnlyJoin) {
  expect_sender(from("m1", 0), nullptr);
  expect_refused(from("m1", 1), Error::unknown_member_id, "Member m1 is not a member of group g.");
}

TEST_F(StreamsGroupMembers, AKnownMemberJoinsAgainWhateverItsEpoch) {
  add("m1", 7, "A0:0@3");
  expect_sender(from("m1", 0), group.find_member("m1"));
  expect_sender(from("m1", 7), group.find_member("m1"));
}

TEST_F(StreamsGroupMembers, AnEpochAheadIsFenced) {
  add("m1", 7);
  expect_refused(from("m1", 8), Error::fenced_member_epoch,
                 "The streams group member has a greater member epoch (8) than the one known by "
                 "the group coordinator (7). The member must abandon all its partitions and "
                 "rejoin.");
}

TEST_F(StreamsGroupMembers, AnEpochBehindIsFencedUnlessTheAnswerMayHaveBeenLost) {
  add("m1", 7, "A0:0@3 A0:1@7 S1:0 W1:1");
  expect_refused(from("m1", 5), Error::fenced_member_epoch,
                 "The streams group member has a smaller member epoch (5) than the one known by "
                 "the group coordinator (7). The member must abandon all its partitions and "
                 "rejoin.");
  expect_sender(owning("m1", 6, ""), group.find_member("m1"));
  expect_sender(owning("m1", 6, "A0:0 S1:0 W1:1"), group.find_member("m1"));
  expect_fenced(owning("m1", 6, "A0:0 A0:2"));
  expect_sender(from("m1", 6), group.find_member("m1"));
  // The lost response may have promoted a standby, or exchanged it with a warm-up.
  expect_sender(owning("m1", 6, "S0:1 S1:1 W1:0"), group.find_member("m1"));
  expect_fenced(owning("m1", 6, "A1:0"));
  expect_fenced(owning("m1", 6, "S1:2"));
  expect_fenced(owning("m1", 5, ""));
}

TEST_F(StreamsGroupMembers, TasksThatWereNeverAssignedAreNoMatterAtTheSameEpoch) {
  add("m1", 7, "A0:0@3");
  expect_sender(owning("m1", 7, "A5:5 W3:1"), group.find_member("m1"));
}

TEST_F(StreamsGroupMembers, AnInstanceThatIsThereCannotBeTaken) {
  add("m1", 7, "", "i1");
  const std::string message =
      " with instance id i1 cannot join the group because the instance id is owned by m1 member.";
  expect_refused(from("m2", 0, "i1"), Error::unreleased_instance_id, "Static member m2" + message);
  expect_sender(from("m1", 0, "i1"), group.find_member("m1"));
}

TEST_F(StreamsGroupMembers, AnInstanceThatLeftForAWhileIsReplaced) {
  add("m1", -2, "A0:0@0", "i1");
  expect_sender(from("m2", 0, "i1"), group.find_member("m1"));
  expect_sender(from("m2", 0, "i2"), nullptr);
}

TEST_F(StreamsGroupMembers, AMemberCannotJoinAgainWithAnotherInstanceId) {
  add("m1", -2, "A0:0@0", "i1");
  add("m2", 7, "A0:1@7", "i2");
  add("m3", 7);
  const std::string because = " cannot join with instance id i1 because it is in the group ";
  expect_refused(from("m2", 0, "i1"), Error::invalid_request,
                 "Member m2" + because + "with instance id i2.");
  expect_refused(from("m3", 0, "i1"), Error::invalid_request,
                 "Member m3" + because + "without one.");
}

TEST_F(StreamsGroupMembers, AnInstancesHeartbeatIsItsOwnersOrNobodys) {
  add("m1", 7, "", "i1");
  expect_sender(from("m1", 7, "i1"), group.find_member("m1"));
  expect_refused(from("m1", 7, "i2"), Error::unknown_member_id, "Instance id i2 is unknown.");
  expect_refused(from("m2", 7, "i1"), Error::fenced_instance_id,
                 "Static member m2 with instance id i1 was fenced by member m1.");
  expect_fenced(from("m1", 8, "i1"));
}

TEST_F(StreamsGroupMembers, WhoLeavesMustBeThere) {
  add("m1", 7, "", "i1");
  add("m2", 7);
  EXPECT_EQ(find_leaving(group, from("m2", -1)), group.find_member("m2"));
  EXPECT_EQ(find_leaving(group, from("m1", -2, "i1")), group.find_member("m1"));
  EXPECT_EQ(find_leaving(group, from("m3", -1)).error().error, Error::unknown_member_id);
  EXPECT_EQ(find_leaving(group, from("m2", -2, "i1")).error().error, Error::fenced_instance_id);
}

TEST_F(StreamsGroupMembers, AFullGroupTakesOnlyWhomItKnows) {
  add("m1", 7, "", "i1");
  add("m2", 7);
  EXPECT_EQ(check_size(group, from("m3", 0), 3), std::nullopt);
  EXPECT_EQ(check_size(group, from("m3", 0), 2),
            (Refusal{Error::group_max_size_reached,
                     "The streams group has reached its maximum capacity of 2 members."}));
  EXPECT_EQ(check_size(group, from("m3", 0, "i3"), 2)->error, Error::group_max_size_reached);
  EXPECT_EQ(check_size(group, from("m2", 0), 2), std::nullopt);
  EXPECT_EQ(check_size(group, from("m3", 0, "i1"), 2), std::nullopt);
}

TEST_F(StreamsGroupMembers, OwnedTasksMustBeOnesThatThereAre) {
  ConfiguredTopology topology;
  topology.subtopologies = {{"0", 2, {}, {}, {}, {}}, {"1", 1, {}, {}, {}, {}}};
  const auto refused = [](std::string message) {
    return Refusal{Error::invalid_request, std::move(message)};
  };
  EXPECT_EQ(check_owned_tasks(topology, from("m1", 3)), std::nullopt);
  EXPECT_EQ(check_owned_tasks(topology, owning("m1", 3, "A0:1 S1:0 W0:0")), std::nullopt);
  EXPECT_EQ(check_owned_tasks(topology, owning("m1", 3, "S2:0")),
            refused("Subtopology 2 does not exist in the topology."));
  EXPECT_EQ(
      check_owned_tasks(topology, owning("m1", 3, "W0:2")),
      refused("Task 2 for subtopology 0 is invalid. Number of tasks for this subtopology: 2"));
  EXPECT_EQ(
      check_owned_tasks(topology, owning("m1", 3, "A1:-1")),
      refused("Task -1 for subtopology 1 is invalid. Number of tasks for this subtopology: 1"));
}

TEST_F(StreamsGroupMembers, ATasksOffsetIsGivenOnce) {
  HeartbeatRequest heartbeat = from("m1", 3);
  EXPECT_EQ(check_task_offsets(heartbeat), std::nullopt);
  using Offsets = std::vector<HeartbeatRequest::TaskOffset>;
  heartbeat.task_offsets = Offsets{{"0", 1, 10}, {"1", 1, 10}, {"0", 0, 10}};
  EXPECT_EQ(check_task_offsets(heartbeat), std::nullopt);
  heartbeat.task_end_offsets = Offsets{{"0", 1, 10}, {"0", 1, 11}};
  EXPECT_EQ(check_task_offsets(heartbeat),
            (Refusal{Error::invalid_request,
                     "Task offsets contain a duplicate entry for subtopology 0 and partition 1."}));
}

}  // namespace
}  // namespace muster::streams
