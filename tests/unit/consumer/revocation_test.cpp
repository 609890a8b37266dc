// A partition is free only when its owner has seen the assignment without it.
#include <gmock/gmock.h>
#include <muster/protocol/errors.hpp>

#include "consumer_rig.hpp"

namespace muster::consumer {
namespace revocation_test {

// What a client sends until it has its first assignment, and after every timeout or error.
Beat everything(std::string_view owned) { return joins("m1", {"foo"}).at(2).owns(owned); }

class ConsumerGroupRevocation : public ::testing::TestWithParam<Door> {
 protected:
  // m1 has been sent all of foo, and has confirmed nothing.
  void SetUp() override {
    rig.topic("foo", 2);
    rig.beat(joins("m1", {"foo"}).with_timeout(60'000));
    rig.pass(1000);
  }
  // m2 joins, and the target gives it these partitions.
  void give_away(const std::vector<std::uint32_t>& owners) {
    rig.send(joins("m2", {"foo"}));
    rig.finish([&](const muster_partition_assignor_view&) { return owners; });
  }
  Answer after_reconnect(const Beat& beat) {
    Beat moved = beat;
    moved.connection = 2;
    return rig.beat(moved);
  }
  std::optional<std::string> gain_of_m2() { return rig.beat(beats("m2", 3)).assignment; }

  ConsumerRig rig{GetParam()};
};
BOTH_DOORS(ConsumerGroupRevocation);

TEST_P(ConsumerGroupRevocation, AnEmptyListFreesNothingWhileTheAssignmentIsNotEmpty) {
  give_away({0, 1});
  for (int i = 0; i < 3; ++i) {
    EXPECT_EQ(rig.beat(everything("")), ok("m1", 2, "foo:0"));
    EXPECT_EQ(gain_of_m2(), std::nullopt);
  }
  rig.beat(beats("m1", 2).owns("foo:0,1"));
  EXPECT_EQ(gain_of_m2(), std::nullopt);
  rig.beat(beats("m1", 2).owns("foo:0"));
  EXPECT_EQ(gain_of_m2(), "foo:1");
}

TEST_P(ConsumerGroupRevocation, AListFromBeforeTheRevocationFreesNothing) {
  give_away({1, 1});
  EXPECT_EQ(rig.beat(everything("")), ok("m1", 2, ""));
  rig.beat(beats("m1", 2));
  EXPECT_EQ(gain_of_m2(), std::nullopt);
  rig.beat(beats("m1", 2).owns("foo:0,1"));
  rig.beat(beats("m1", 2));
  EXPECT_EQ(gain_of_m2(), std::nullopt);
  rig.beat(beats("m1", 2).owns(""));
  EXPECT_EQ(gain_of_m2(), "foo:0,1");
}

TEST_P(ConsumerGroupRevocation, AListAfterALostResponseCountsOnceTheAssignmentHasArrived) {
  give_away({1, 1});
  rig.beat(beats("m1", 2));
  EXPECT_EQ(after_reconnect(everything("")), ok("m1", 2, ""));
  EXPECT_EQ(gain_of_m2(), std::nullopt);
  after_reconnect(beats("m1", 2).owns(""));
  EXPECT_EQ(gain_of_m2(), "foo:0,1");
}

TEST_P(ConsumerGroupRevocation, ARepeatedEmptyListIsNoProofOnTheSameConnection) {
  give_away({1, 1});
  for (int i = 0; i < 3; ++i) EXPECT_EQ(rig.beat(everything("")), ok("m1", 2, ""));
  EXPECT_EQ(gain_of_m2(), std::nullopt);
  rig.pass(10'000);
  rig.beat(everything(""));
  EXPECT_EQ(gain_of_m2(), "foo:0,1");
}

TEST_P(ConsumerGroupRevocation, AMemberWhoseListIsBehindGetsItsSessionToRevoke) {
  give_away({0, 1});
  rig.beat(everything("").with_timeout(3000));
  EXPECT_EQ(rig.timers.at("rebalance 1 g m1"), rig.host.now_ms + 45'000);
}

TEST_P(ConsumerGroupRevocation, AMemberThatHadListedEverythingIsBelievedAfterAReconnect) {
  rig.beat(beats("m1", 2).owns("foo:0,1"));
  give_away({0, 1});
  rig.beat(beats("m1", 2));
  EXPECT_EQ(after_reconnect(everything("foo:0")).epoch, 3);
  EXPECT_EQ(gain_of_m2(), "foo:1");
}

TEST_P(ConsumerGroupRevocation, AMembersFirstListIsBelievedAfterAReconnect) {
  give_away({0, 1});
  rig.beat(beats("m1", 2));
  EXPECT_EQ(after_reconnect(everything("foo:0")).epoch, 3);
}

TEST_P(ConsumerGroupRevocation, AGainMakesEarlierListsStale) {
  rig.beat(beats("m1", 2).owns("foo:0,1"));
  rig.topic("foo", 3);
  ASSERT_EQ(rig.beat(beats("m1", 2)), ok("m1", 3, "foo:0,1,2"));
  rig.pass(1000);
  give_away({0, 0, 1});
  rig.beat(beats("m1", 3));
  EXPECT_EQ(after_reconnect(everything("foo:0,1").at(3)), ok("m1", 3, "foo:0,1"));
  EXPECT_EQ(rig.beat(beats("m2", 4)).assignment, std::nullopt);
}

TEST_P(ConsumerGroupRevocation,
       AListThatIsNeverCorrectedCountsAfterTenSecondsAndCostsNoMembership) {
  give_away({0, 1});
  rig.beat(beats("m1", 2).with_timeout(3000).owns("foo:0"));
  rig.pass(9999);
  EXPECT_EQ(rig.beat(beats("m1", 2)), ok("m1", 2, std::nullopt));
  rig.pass(1);
  EXPECT_EQ(rig.beat(beats("m1", 2)), ok("m1", 3, std::nullopt));
  EXPECT_EQ(gain_of_m2(), "foo:1");
}

TEST_P(ConsumerGroupRevocation, AMemberThatCorrectsItsListMustRevokeInTime) {
  give_away({0, 1});
  rig.beat(beats("m1", 2).with_timeout(3000).owns("foo:0"));
  rig.beat(beats("m1", 2).owns("foo:0,1"));
  rig.pass(3000);
  EXPECT_THAT(rig.stored(), ::testing::Contains("-5 m1"));
}

TEST_P(ConsumerGroupRevocation, TheFirstListAfterALoadIsNoProof) {
  give_away({0, 1});
  rig.beat(beats("m1", 2));
  rig.reload();
  EXPECT_EQ(rig.beat(everything("foo:0")), ok("m1", 2, "foo:0"));
  rig.pass(10'000);
  EXPECT_EQ(rig.beat(beats("m1", 2)).epoch, 3);
}

TEST_P(ConsumerGroupRevocation, AfterALoadAMemberWithoutAListIsAskedForItOnce) {
  give_away({0, 1});
  rig.beat(beats("m1", 2).owns("foo:0"));
  rig.reload();
  EXPECT_EQ(rig.beat(beats("m1", 2)).error,
            protocol::code(protocol::Error::coordinator_not_available));
  EXPECT_EQ(rig.beat(beats("m1", 2)), ok("m1", 2, "foo:0"));
}

TEST_P(ConsumerGroupRevocation, AnEmptyListCountsIfWhatStaysBelongsToADeletedTopic) {
  give_away({0, 1});
  rig.beat(beats("m1", 2));
  rig.remove_topic("foo");
  rig.send(beats("m1", 2).owns(""));
  EXPECT_EQ(rig.beat(beats("m1", 2).owns("")).epoch, 3);
}

}  // namespace revocation_test
}  // namespace muster::consumer
