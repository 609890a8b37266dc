// What the admin API shows of a share group.
#include <gmock/gmock.h>
#include <muster/protocol/codec.hpp>
#include <muster/protocol/records/share_group_metadata_key.hpp>
#include <muster/protocol/records/share_group_metadata_value.hpp>

#include <algorithm>

#include "share_rig.hpp"
#include "support/report_text.hpp"

namespace muster::share {
namespace report_test {

using ::testing::EndsWith;
using ::testing::HasSubstr;

class ShareGroupReport : public ::testing::TestWithParam<Door> {
 protected:
  void SetUp() override {
    const auto key = protocol::encode_key(protocol::ShareGroupMetadataKey{.group_id = "g"});
    const auto value = protocol::encode_value(protocol::ShareGroupMetadataValue{.epoch = 7}, 0);
    rig.store(key, value);
    ASSERT_EQ(rig.replay(false, key, value), MUSTER_OK);
    rig.topic("a", 1);
    rig.produce("a:0", 1, 10);
    ASSERT_EQ(rig.fetch({.add = {"a:0"}}), "a:0 0-9x1");
  }
  std::string partitions() { return testing::reported_list(rig, "share_partitions"); }

  ShareRig rig{GetParam()};
};
BOTH_DOORS(ShareGroupReport);

TEST_P(ShareGroupReport, CountsRecordsByWhatBecameOfThem) {
  EXPECT_EQ(testing::report_text(rig),
            "{member_count:0,epoch:7,assignment_epoch:1,share_partition_count:1,share_partitions:["
            "{topic:a,partition:0,start_offset:0,end_offset:10,in_flight:10,accepted:0,released:0,"
            "rejected:0,renewals:0,lock_timeouts:0,redeliveries:0,dead_letters:0}]}");
  // Offset 1 is a gap, which counts as nothing.
  rig.acknowledge({.acks = {"a:0 0-9 1,0,3,3,2,2,2,4,4,4"}, .renew = true});
  rig.acknowledge({.epoch = 2, .acks = {"a:0 9-9 4"}, .renew = true});
  EXPECT_EQ(partitions(),
            "{topic:a,partition:0,start_offset:4,end_offset:10,in_flight:3,accepted:1,released:3,"
            "rejected:2,renewals:4,lock_timeouts:0,redeliveries:0,dead_letters:0,given_up:2,last_"
            "given_up_offset:3}");
  rig.pass(30'000);
  ASSERT_EQ(rig.fetch({.epoch = 3}), "a:0 4-9x2");
  EXPECT_EQ(partitions(),
            "{topic:a,partition:0,start_offset:4,end_offset:10,in_flight:6,accepted:1,released:3,"
            "rejected:2,renewals:4,lock_timeouts:3,redeliveries:6,dead_letters:0,given_up:2,last_"
            "given_up_offset:3}");
}

TEST_P(ShareGroupReport, RefusedAndRepeatedAcknowledgementsAreNotCounted) {
  EXPECT_EQ(rig.acknowledge({.acks = {"a:0 0-1 1"}}), "a:0 0");
  EXPECT_EQ(rig.acknowledge({.epoch = 2, .acks = {"a:0 0-1 1"}}), "a:0 0");
  EXPECT_EQ(rig.acknowledge({.epoch = 3, .acks = {"a:0 2-3 1", "a:0 3-4 1"}}), "a:0 121");
  EXPECT_THAT(partitions(), HasSubstr("in_flight:8,accepted:2,"));
}

TEST_P(ShareGroupReport, CountsOutlastTheLastSessionButNotAResetOrALoad) {
  rig.acknowledge({.acks = {"a:0 0-3 1"}});
  rig.disconnect(1);
  EXPECT_THAT(partitions(),
              HasSubstr("start_offset:4,end_offset:10,in_flight:0,accepted:4,released:6,"));
  rig.reload();
  EXPECT_THAT(partitions(), HasSubstr("start_offset:4,end_offset:10,in_flight:0,accepted:0,"));
  ASSERT_EQ(rig.fetch({.add = {"a:0"}}), "a:0 4-9x2");
  EXPECT_THAT(partitions(), HasSubstr("redeliveries:6,"));
  rig.initialize("g", "a", 0, 2);
  EXPECT_THAT(partitions(), HasSubstr("start_offset:2,end_offset:2,in_flight:0,"));
  EXPECT_THAT(partitions(), HasSubstr("redeliveries:0,"));
}

TEST_P(ShareGroupReport, DeadLettersCountOnlyOnceTheyAreWritten) {
  rig.set("errors.deadletterqueue.topic.name", "dlq.g", "g");
  rig.acknowledge({.acks = {"a:0 0-0 3"}});  // the topic does not exist yet
  EXPECT_THAT(testing::report_text(rig),
              HasSubstr("dead_letters:0}],waiting_dead_letters:{count:1,problem:dead-letter topic "
                        "dlq.g: it does not exist"));
  rig.broker.letters.add("dlq.g", 1, {});
  rig.acknowledge({.epoch = 2, .acks = {"a:0 1-2 3"}});
  rig.pass(2'000);
  EXPECT_THAT(testing::report_text(rig),
              EndsWith("rejected:3,renewals:0,lock_timeouts:0,redeliveries:0,dead_letters:3}],"
                       "dead_letter_topic:dlq.g}"));
}

TEST_P(ShareGroupReport, CountsEveryWayInWhichARecordIsGivenUp) {
  const auto counted = [&](const std::string& cause) {
    return rig.host.metrics["muster_share_records_given_up_total{group=g,cause=" + cause + "}"];
  };
  rig.set("share.delivery.count.limit", "2", "g");
  rig.acknowledge({.acks = {"a:0 0-9 2"}});
  ASSERT_EQ(rig.fetch({.epoch = 2}), "a:0 0-9x2");
  // Neither an accepted record nor a gap is lost.
  rig.acknowledge({.epoch = 3, .acks = {"a:0 0-6 2,2,3,1,0,2,3"}});
  EXPECT_EQ(counted("delivery_limit"), 3);
  EXPECT_EQ(counted("rejected"), 2);
  for (const char* end : {"count.limit; offsets=0-1,5", "has rejected them; offsets=2,6"})
    EXPECT_THAT(rig.host.log_lines,
                ::testing::Contains(::testing::Pair(::testing::_, EndsWith(end))));
  rig.pass(15'000);
  rig.acknowledge({.epoch = 4, .acks = {"a:0 9-9 4"}, .renew = true});
  rig.pass(15'000);
  EXPECT_EQ(counted("delivery_limit"), 5);
  rig.disconnect(1);
  EXPECT_EQ(counted("delivery_limit"), 6);
  rig.initialize("g", "a", 0, 2);
  EXPECT_THAT(testing::report_text(rig), EndsWith("dead_letters:0}],given_up:{delivery_limit:6,"
                                                  "rejected:2,dead_letter_failed:0,deleted:0}}"));
}

TEST_P(ShareGroupReport, CountsOnceWhatTheTopicDeletedWhileItWaited) {
  rig.acknowledge({.acks = {"a:0 0-9 1,2,2,1,1,2,1,1,1,1"}});
  rig.produce("a:0", 1, 10);
  rig.broker.log("a", 0).start = 20;
  rig.broker.log("a", 0).batches.clear();
  for (int session = 0; session < 2; ++session) {
    rig.disconnect(1);
    EXPECT_EQ(rig.fetch({.add = {"a:0"}}), "a:0");
    EXPECT_THAT(testing::report_text(rig), EndsWith("deleted:13}}"));
  }
  EXPECT_THAT(rig.host.log_lines,
              ::testing::Contains(::testing::Pair(::testing::_, EndsWith("offsets=1-2,5,10-19"))));
}

TEST_P(ShareGroupReport, ListsAThousandPartitionsAndCountsAll) {
  rig.topic("b", 1000, -1);
  const std::string text = testing::report_text(rig);
  EXPECT_THAT(text, HasSubstr("share_partition_count:1001,"));
  EXPECT_THAT(text, HasSubstr("{topic:b,partition:7,start_offset:-1,end_offset:-1,in_flight:0,"));
  EXPECT_EQ(std::ranges::count(text, '{'), 1 + 1000);
}

}  // namespace report_test
}  // namespace muster::share
