// What the admin API shows of a consumer group.
#include <gmock/gmock.h>

#include "classic_rig.hpp"
#include "support/report_text.hpp"

namespace muster::consumer {
namespace report_test {

using ::testing::HasSubstr;
using ::testing::StartsWith;

class ConsumerGroupReport : public ::testing::TestWithParam<Door> {
 protected:
  void SetUp() override { rig.topic("foo", 4); }
  std::string report() { return testing::report_text(rig); }
  std::string blockers() { return testing::reported_list(rig, "blockers"); }

  ClassicRig rig{GetParam()};
};
BOTH_DOORS(ConsumerGroupReport);

TEST_P(ConsumerGroupReport, FollowsARebalanceFromStepToStep) {
  rig.beat(joins("m1", {"foo"}).with_client("one", "/h"));
  EXPECT_EQ(report(), "{member_count:1,epoch:2,assignment_epoch:2,blocker_count:0,blockers:[]}");
  rig.pass(1000);
  ASSERT_FALSE(rig.send(joins("m2", {"foo"})));
  EXPECT_EQ(report(), "{member_count:2,epoch:3,assignment_epoch:2,blocker_count:0,blockers:[]}")
      << "m2 waits for the assignor";
  rig.finish();
  EXPECT_EQ(report(),
            "{member_count:2,epoch:3,assignment_epoch:3,blocker_count:1,blockers:["
            "{member:m1,client_id:one,reason:not-heard,hold_count:2,holds:{foo:[2,3]},"
            "waiting_count:1,waiting:[m2],deadline_ms:44000,session_deadline_ms:44000}]}");
  rig.beat(beats("m1", 2).with_client("one", "/h"));
  rig.pass(300);
  EXPECT_EQ(blockers(),
            "{member:m1,client_id:one,reason:revoking,hold_count:2,holds:{foo:[2,3]},"
            "waiting_count:1,waiting:[m2],deadline_ms:4700,session_deadline_ms:44700}");
  rig.beat(beats("m1", 2).owns("foo:0,1"));
  EXPECT_EQ(blockers(),
            "{member:m2,client_id:client,reason:not-heard,deadline_ms:44700,"
            "session_deadline_ms:44700}");
  rig.beat(beats("m2", 3));
  EXPECT_EQ(blockers(), "");
}

TEST_P(ConsumerGroupReport, TheBlockerIsRemovedAtItsDeadline) {
  rig.beat(joins("m1", {"foo"}));
  rig.pass(1000);
  rig.beat(joins("m2", {"foo"}));
  rig.beat(beats("m1", 2));
  rig.pass(4999);
  EXPECT_THAT(blockers(), HasSubstr(",deadline_ms:1,"));
  rig.pass(1);
  EXPECT_THAT(report(), StartsWith("{member_count:1,"));
}

TEST_P(ConsumerGroupReport, AStaticMemberThatLeftBlocksUntilItsSessionEnds) {
  rig.beat(joins("m1", {"foo"}).with_instance("i"));
  rig.pass(1000);
  rig.beat(joins("m2", {"foo"}));
  rig.beat(beats("m1", 2).with_instance("i"));
  rig.beat(beats("m1", -2).with_instance("i"));
  rig.beat(beats("m2", 3));
  EXPECT_EQ(blockers(),
            "{member:m1,client_id:client,reason:not-heard,deadline_ms:45000,"
            "session_deadline_ms:45000}");
}

TEST_P(ConsumerGroupReport, APartitionOfADeletedTopicIsNamedByItsTopicId) {
  rig.beat(joins("m1", {"foo"}));
  const std::string id = rig.topics.id_of("foo").to_string();
  rig.pass(1000);
  rig.remove_topic("foo");
  rig.beat(beats("m1", 2));
  EXPECT_THAT(blockers(), HasSubstr("reason:revoking,hold_count:4,holds:{" + id + ":[0,1,2,3]}"));
}

TEST_P(ConsumerGroupReport, AClassicMemberOwesAJoinAndThenASync) {
  rig.topic("bar", 1);
  rig.beat(joins("m0", {"bar"}));  // makes it a consumer group
  rig.pass(1000);
  ASSERT_EQ(rig.join(join_of("c1")), "c1 at 3 by range");
  ASSERT_EQ(rig.sync({"c1", 3}), "foo:0,1,2,3 v3");
  rig.pass(1000);
  rig.beat(joins("m2", {"foo"}));
  rig.beat(beats("m0", 2));
  const auto c1 = [](const std::string& reason, const std::string& deadlines) {
    return "{member:c1,client_id:client,reason:" + reason +
           ",hold_count:2,holds:{foo:[2,3]},waiting_count:1,waiting:[m2]," + deadlines + "}";
  };
  EXPECT_EQ(blockers(), c1("not-joined", "deadline_ms:9000,session_deadline_ms:9000"));
  rig.beat_of({"c1", 3});
  EXPECT_EQ(blockers(), c1("not-joined", "deadline_ms:5000,session_deadline_ms:10000"));
  rig.pass(100);
  rig.join(join_of("c1").owning("foo:0,1,2,3"));
  EXPECT_EQ(blockers(), c1("not-synced", "deadline_ms:5000,session_deadline_ms:10000"));
  rig.sync({"c1", 3});
  rig.beat_of({"c1", 3});
  rig.pass(200);
  EXPECT_EQ(blockers(), c1("revoking", "deadline_ms:4800,session_deadline_ms:9800"));
}

TEST_P(ConsumerGroupReport, AStableGroupIsCheckedAgainOnceAMemberChanges) {
  rig.beat(joins("m1", {"foo"}).with_instance("i"));
  EXPECT_EQ(blockers(), "");
  rig.beat(beats("m1", -2).with_instance("i"));
  EXPECT_EQ(rig.state(), "Reconciling");
  EXPECT_THAT(blockers(), StartsWith("{member:m1,"));
}

}  // namespace report_test
}  // namespace muster::consumer
