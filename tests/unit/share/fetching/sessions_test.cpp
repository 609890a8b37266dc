// Share sessions as their requests see them: epochs, limits, closing, connections.
#include <gtest/gtest.h>

#include "share_rig.hpp"

namespace muster::share {
namespace {

class ShareSessions : public ::testing::TestWithParam<Door> {
 protected:
  ShareSessions() {
    rig.topic("a", 3);
    rig.produce("a:0", 1, 10);
  }

  ShareRig rig{GetParam()};
};
BOTH_DOORS(ShareSessions);

TEST_P(ShareSessions, EpochsMustComeOneAfterTheOther) {
  rig.fetch({.epoch = 0, .add = {"a:1"}, .max_wait_ms = 0});
  EXPECT_EQ(rig.fetch({.epoch = 1, .max_wait_ms = 0}), "");
  EXPECT_EQ(rig.fetch({.epoch = 2, .max_wait_ms = 0}), "");
  EXPECT_EQ(rig.fetch({.epoch = 2, .max_wait_ms = 0}), "error 123");
  EXPECT_EQ(rig.fetch({.epoch = 4, .max_wait_ms = 0}), "error 123");
  EXPECT_EQ(rig.fetch({.epoch = 3, .max_wait_ms = 0}), "");
  EXPECT_EQ(rig.acknowledge({.epoch = 3}), "error 123");
  EXPECT_EQ(rig.acknowledge({.epoch = 4}), "");
}

TEST_P(ShareSessions, WithoutOneNothingIsFetched) {
  EXPECT_EQ(rig.fetch({.epoch = 1}), "error 122");
  EXPECT_EQ(rig.fetch({.epoch = -1}), "error 122");
  EXPECT_EQ(rig.acknowledge({.epoch = 1}), "error 122");
  EXPECT_EQ(rig.acknowledge({.epoch = -1}), "error 122");
  EXPECT_EQ(rig.acknowledge({.epoch = 0}), "error 123");
}

TEST_P(ShareSessions, OpeningOneWithAcknowledgementsIsRefusedAndTheOldOneLives) {
  rig.fetch({.add = {"a:0"}});
  EXPECT_EQ(rig.fetch({.epoch = 0, .acks = {"a:0 0-9 1"}}), "error 42");
  EXPECT_EQ(rig.fetch({.epoch = 1, .max_wait_ms = 0}), "");
}

TEST_P(ShareSessions, OpeningOneAgainStartsItsEpochsAnew) {
  rig.fetch({.add = {"a:1"}, .max_wait_ms = 0});
  rig.fetch({.epoch = 1, .max_wait_ms = 0});
  EXPECT_EQ(rig.fetch({.epoch = 0, .add = {"a:2"}, .max_wait_ms = 0}), "a:2");
  EXPECT_EQ(rig.fetch({.epoch = 1, .max_wait_ms = 0}), "");
}

TEST_P(ShareSessions, ForgottenPartitionsAreNotFetchedButStayLocked) {
  rig.fetch({.add = {"a:0"}});
  rig.produce("a:0", 1, 5);
  EXPECT_EQ(rig.fetch({.epoch = 1, .forget = {"a:0"}, .max_wait_ms = 0}), "");
  EXPECT_EQ(rig.fetch({.epoch = -1}), "");
  EXPECT_EQ(rig.fetch({.member = "n", .add = {"a:0"}, .max_wait_ms = 0}), "a:0 10-14x1");
}

TEST_P(ShareSessions, ClosingWithAFetchAppliesWhatItBringsAndReleasesTheRest) {
  rig.fetch({.add = {"a:0"}});
  EXPECT_EQ(rig.fetch({.epoch = -1, .acks = {"a:0 0-4 1"}}), "a:0");
  EXPECT_EQ(rig.fetch({.epoch = 1}), "error 122");
  EXPECT_EQ(rig.fetch({.member = "n", .add = {"a:0"}, .max_wait_ms = 0}), "a:0 5-9x2");
}

TEST_P(ShareSessions, ClosingWithAnAcknowledgeDoesLikewise) {
  rig.fetch({.add = {"a:0"}});
  EXPECT_EQ(rig.acknowledge({.epoch = -1, .acks = {"a:0 5-9 1"}}), "a:0 0");
  EXPECT_EQ(rig.acknowledge({.epoch = -1}), "error 122");
  EXPECT_EQ(rig.fetch({.member = "n", .add = {"a:0"}, .max_wait_ms = 0}), "a:0 0-4x2");
}

TEST_P(ShareSessions, AConnectionThatDropsGivesItsRecordsToOthersAtOnce) {
  rig.fetch({.member = "m", .add = {"a:0"}, .connection = 1});
  EXPECT_EQ(rig.fetch({.member = "n", .add = {"a:0"}, .connection = 2}), "waits");
  rig.disconnect(1);
  EXPECT_EQ(rig.answer(), "a:0 0-9x2");
  EXPECT_EQ(rig.fetch({.member = "m", .epoch = 1, .connection = 3}), "error 122");
}

TEST_P(ShareSessions, ALateCloseOfAnOldConnectionSparesTheNewSession) {
  rig.fetch({.add = {"a:0"}, .connection = 1});
  rig.fetch({.epoch = 0, .add = {"a:0"}, .max_wait_ms = 0, .connection = 2});
  rig.disconnect(1);
  EXPECT_EQ(rig.fetch({.epoch = 1, .max_wait_ms = 0, .connection = 2}), "");
}

TEST_P(ShareSessions, TheLimitIsToldOnlyAfterTheWait) {
  ShareRig small{GetParam(), false};
  small.set("group.share.max.size", "1");
  small.set("group.share.max.share.sessions", "1");
  small.open();
  small.topic("a", 1);
  small.fetch({.member = "m", .add = {"a:0"}, .max_wait_ms = 0});
  EXPECT_EQ(small.fetch({.member = "n", .add = {"a:0"}, .max_wait_ms = 500}), "waits");
  small.pass(499);
  EXPECT_EQ(small.answer(), "waits");
  small.pass(1);
  EXPECT_EQ(small.answer(), "error 133");
  EXPECT_EQ(small.fetch({.member = "m", .epoch = 0, .add = {"a:0"}, .max_wait_ms = 0}), "a:0");
}

TEST_P(ShareSessions, AnUnknownTopicIsToldEachTime) {
  EXPECT_EQ(rig.fetch({.add = {"?:0"}}), "?:0 error 100");
  EXPECT_EQ(rig.fetch({.epoch = 1}), "?:0 error 100");
  EXPECT_EQ(rig.fetch({.epoch = 2, .add = {"a:7"}}), "?:0 error 100; a:7 error 3");
}

TEST_P(ShareSessions, ATopicThatIsDeletedIsUnknownFromThenOn) {
  rig.fetch({.add = {"a:1"}});
  rig.remove_topic("a");
  rig.pass(500);
  EXPECT_EQ(rig.answer(), "?:1 error 100");
  EXPECT_EQ(rig.fetch({.epoch = 1}), "?:1 error 100");
}

TEST_P(ShareSessions, AMovedSessionEndsItsOlderFetchesOfOtherConnections) {
  rig.fetch({.add = {"a:1"}, .max_wait_ms = 0});
  EXPECT_EQ(rig.fetch({.epoch = 1}), "waits");
  const std::uint64_t older = rig.newest();
  EXPECT_EQ(rig.fetch({.epoch = 2, .connection = 2}), "waits");
  EXPECT_EQ(rig.answer(older), "error 123");
  rig.produce("a:1", 1, 2);
  EXPECT_EQ(rig.answer(), "a:1 0-1x1");
}

TEST_P(ShareSessions, AFetchGoesOnWhenAnotherRequestFollowsItOnItsConnection) {
  rig.fetch({.add = {"a:0"}});
  EXPECT_EQ(rig.fetch({.epoch = 1}), "waits");
  const std::uint64_t older = rig.newest();
  EXPECT_EQ(rig.acknowledge({.epoch = 2, .acks = {"a:0 0-9 2"}}), "a:0 0");
  EXPECT_EQ(rig.answer(older), "a:0 0-9x2");
}

TEST_P(ShareSessions, AFetchThatAClosingFollowsStillTellsOfItsAcknowledgements) {
  rig.fetch({.add = {"a:0"}});
  EXPECT_EQ(rig.fetch({.epoch = 1, .acks = {"a:0 0-9 1"}}), "waits");
  const std::uint64_t older = rig.newest();
  EXPECT_EQ(rig.acknowledge({.epoch = -1}), "");
  EXPECT_EQ(rig.answer(older), "a:0");
}

TEST_P(ShareSessions, GoWithTheirLocksWhenTheFeatureIsTurnedOff) {
  rig.fetch({.add = {"a:0"}});
  rig.set("share.version", "0");
  EXPECT_EQ(rig.fetch({.epoch = 1}), "error 35");
  rig.set("share.version", "1");
  EXPECT_EQ(rig.fetch({.epoch = 1}), "error 122");
  EXPECT_EQ(rig.fetch({.add = {"a:0"}}), "a:0 0-9x1");
}

TEST_P(ShareSessions, AreGoneAfterAReload) {
  rig.fetch({.add = {"a:0"}});
  rig.reload();
  EXPECT_EQ(rig.fetch({.epoch = 1}), "error 122");
  EXPECT_EQ(rig.fetch({.epoch = 0, .add = {"a:0"}}), "a:0 0-9x1");
}

TEST_P(ShareSessions, MemberIdsAreOfOneToThirtySixCharacters) {
  EXPECT_EQ(rig.fetch({.member = "", .add = {"a:0"}}), "error 42");
  EXPECT_EQ(rig.fetch({.member = std::string(37, 'x'), .add = {"a:0"}}), "error 42");
  EXPECT_EQ(rig.fetch({.member = std::string(36, 'x'), .add = {"a:0"}}), "a:0 0-9x1");
}

TEST_P(ShareSessions, NeedTheFeatureAndThePermissionToReadGroupAndTopic) {
  rig.host.denied.push_back({3, 2, "a"});
  EXPECT_EQ(rig.fetch({.add = {"a:0"}}), "a:0 error 29");
  rig.host.denied.push_back({3, 3, "g"});
  EXPECT_EQ(rig.fetch({.epoch = 1}), "error 30");
  EXPECT_EQ(rig.acknowledge({.epoch = 1}), "error 30");
  ShareRig off{GetParam(), false};
  off.set("share.version", "0");
  off.open();
  EXPECT_EQ(off.fetch({.member = ""}), "error 35");
  EXPECT_EQ(off.acknowledge({.member = ""}), "error 35");
}

}  // namespace
}  // namespace muster::share
