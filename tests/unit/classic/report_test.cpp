// What the admin API shows of a classic group.
#include "classic_rig.hpp"
#include "support/report_text.hpp"

namespace muster::classic {
namespace report_test {

using ::testing::HasSubstr;

class ClassicGroupReport : public ClassicTest {
 protected:
  // With aliases for the members' ids.
  std::string report() {
    std::string text = testing::report_text(rig);
    for (const std::string alias : {"a1", "b1", "c1"}) {
      const std::string id = rig.id_of(alias);
      for (auto at = text.find(id); at != std::string::npos; at = text.find(id, at + 1)) {
        text.replace(at, id.size(), alias);
      }
    }
    return text;
  }
};
BOTH_DOORS(ClassicGroupReport);

TEST_P(ClassicGroupReport, FollowsARebalanceThroughJoinAndSync) {
  rig.stable({by("a")});
  EXPECT_EQ(report(), "{member_count:1,epoch:1,assignment_epoch:1,blocker_count:0,blockers:[]}");
  rig.joins(by("b"));
  rig.pass(2000);
  EXPECT_EQ(report(),
            "{member_count:2,epoch:1,assignment_epoch:1,blocker_count:1,blockers:["
            "{member:a1,client_id:a,reason:not-joined,waiting_count:1,waiting:[b1],"
            "deadline_ms:58000,session_deadline_ms:8000}]}");
  rig.join(back("a1"));
  rig.pass(500);
  rig.sync(syncs("b1", 2));
  EXPECT_EQ(report(),
            "{member_count:2,epoch:2,assignment_epoch:1,blocker_count:1,blockers:["
            "{member:a1,client_id:a,reason:not-synced,waiting_count:1,waiting:[b1],"
            "deadline_ms:59500,session_deadline_ms:9500}]}");
  rig.sync(syncs("a1", 2));
  EXPECT_EQ(report(), "{member_count:2,epoch:2,assignment_epoch:2,blocker_count:0,blockers:[]}");
}

TEST_P(ClassicGroupReport, NobodyWaitsForAFollowerThatHasNotSynced) {
  rig.stable({by("a")});
  rig.joins(by("b"));
  rig.join(back("a1"));
  rig.sync(syncs("a1", 2));
  EXPECT_EQ(report(),
            "{member_count:2,epoch:2,assignment_epoch:2,blocker_count:1,blockers:["
            "{member:b1,client_id:b,reason:not-synced,deadline_ms:60000,"
            "session_deadline_ms:10000}]}");
}

TEST_P(ClassicGroupReport, AClientThatWasGivenAnIdAndHasNotJoinedBlocks) {
  rig.stable({by("a")});
  ASSERT_EQ(rig.join(by("c")), "MEMBER_ID_REQUIRED c1");
  rig.join(back("a1"));
  EXPECT_THAT(report(), HasSubstr("blockers:[{member:c1,client_id:,reason:not-joined,"
                                  "waiting_count:1,waiting:[a1],"));
}

TEST_P(ClassicGroupReport, OnlyAssignmentsOfConsumersAreReadAsPartitions) {
  using std::string_literals::operator""s;
  const std::string assignment = "\0\0\0\0\0\1\0\3foo\0\0\0\2\0\0\0\5\0\0\0\1\xff\xff\xff\xff"s;
  for (const std::string type : {"consumer", "connect"}) {
    ClassicRig own(GetParam());
    own.joins(by("a").of_type(type));
    own.pass(3000);
    Sync sync = syncs("a1", 1, {{"a1", assignment}});
    sync.type = type;
    own.sync(sync);
    own.joins(by("b").of_type(type));
    EXPECT_THAT(testing::report_text(own),
                HasSubstr(type == "consumer" ? "not-joined,hold_count:2,holds:{foo:[1,5]},"
                                             : "not-joined,waiting_count:1,"));
  }
}

}  // namespace report_test
}  // namespace muster::classic
