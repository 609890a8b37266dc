// Kafka's metrics of share groups: what they count, and that they go with what they measure.
#include <gtest/gtest.h>

#include "metrics/delivery_metrics.hpp"
#include "share_rig.hpp"

namespace muster::share {
namespace {

constexpr double absent = -1;

// The member holds offsets 0 to 9 of a:0.
class ShareMetrics : public ::testing::Test {
 protected:
  ShareMetrics() {
    rig.topic("a", 2);
    rig.produce("a:0", 2, 5);
    rig.fetch({.add = {"a:0", "a:1"}, .batch_size = 5});
  }
  double metric(const std::string& name) {
    const auto found = rig.host.metrics.find("kafka_server_" + name);
    return found == rig.host.metrics.end() ? absent : found->second;
  }
  double of_partition(const std::string& name) {
    return metric("sharepartitionmetrics_" + name + "{group=g,topic=a,partition=0}");
  }
  double of_topic(const std::string& name) {
    return metric("brokertopicmetrics_" + name + "requests_total{topic=a}");
  }
  double acknowledged(const std::string& type) {
    return metric("sharegroupmetrics_recordacknowledgements_total{ackType=" + type + "}");
  }

  ShareRig rig{Door::built};
};

TEST_F(ShareMetrics, CountAcknowledgedRecordsByTypeUnlessTheyAreRefused) {
  rig.acknowledge({.epoch = 1, .acks = {"a:0 0-3 1", "a:0 4-9 2,3,3,4,4,4"}, .renew = true});
  EXPECT_EQ(rig.acknowledge({.epoch = 2, .acks = {"a:0 5-5 1"}}), "a:0 121");

  EXPECT_EQ(acknowledged("Accept"), 4);
  EXPECT_EQ(acknowledged("Release"), 1);
  EXPECT_EQ(acknowledged("Reject"), 2);
  EXPECT_EQ(acknowledged("Renew"), 3);
  EXPECT_EQ(of_topic("totalshareacknowledgement"), 2);
  EXPECT_EQ(of_topic("failedshareacknowledgement"), 1);
}

TEST_F(ShareMetrics, FollowWhatIsInFlight) {
  EXPECT_EQ(of_partition("inflightmessagecount"), 10);
  EXPECT_EQ(of_partition("inflightbatchcount"), 2);
  EXPECT_EQ(of_partition("inflightbatchmessagecount_sum"), 10);
  EXPECT_EQ(of_partition("inflightbatchmessagecount_count"), 2);

  rig.acknowledge({.acks = {"a:0 0-6 1"}});
  rig.pass(30'000);

  EXPECT_EQ(of_partition("inflightmessagecount"), 3);
  EXPECT_EQ(of_partition("inflightbatchcount"), 1);
  EXPECT_EQ(of_partition("acquisitionlocktimeout_total"), 3);
}

TEST_F(ShareMetrics, AddUpThePartitionsBeyondAGroupsFirstThousand) {
  constexpr int partitions = 1002;
  rig.topic("b", partitions);
  Fetching all{.member = "n", .max_wait_ms = 0, .connection = 2};
  for (int i = 0; i < partitions; ++i) {
    all.add.push_back("b:" + std::to_string(i));
    if (i >= partitions - 4) rig.produce(all.add.back(), 1, 5);
  }
  rig.fetch(all);

  int series = 0;
  double records = 0;
  for (const auto& [name, value] : rig.host.metrics) {
    if (!name.starts_with("kafka_server_sharepartitionmetrics_inflightmessagecount")) continue;
    ++series;
    records += value;
  }
  EXPECT_EQ(series, 1001);
  EXPECT_EQ(records, 30);
  EXPECT_NE(metric("sharepartitionmetrics_inflightmessagecount"
                   "{group=g,topic=(others),partition=(others)}"),
            absent);
}

TEST_F(ShareMetrics, ShowTheLongestKeyQueueOfThoseAndNotASum) {
  const sdk::Host host(rig.host.table());
  PartitionSeries series{.labelled = PartitionSeries::max_labelled,
                         .longest_key_queue_of_others = {}};
  const PartitionMetrics one(host, series, "x", "a", 0);
  const PartitionMetrics other(host, series, "x", "a", 1);
  const std::string labels = "{group=x,topic=(others),partition=(others)}";
  QueueMetrics shorter(host, one);
  shorter.show({.blocked = 2, .longest_key_queue = 3});
  {
    QueueMetrics longer(host, other);
    longer.show({.blocked = 6, .longest_key_queue = 7});
    EXPECT_EQ(rig.host.metrics.at("muster_share_blocked_records" + labels), 8);
    EXPECT_EQ(rig.host.metrics.at("muster_share_longest_key_queue_records" + labels), 7);
  }
  EXPECT_EQ(rig.host.metrics.at("muster_share_longest_key_queue_records" + labels), 3);
}

TEST_F(ShareMetrics, FollowSessionsAndTheirPartitions) {
  rig.fetch({.member = "n", .add = {"a:0", "a:1"}, .max_wait_ms = 0, .connection = 2});
  rig.fetch({.epoch = 1, .forget = {"a:1"}, .max_wait_ms = 0});
  EXPECT_EQ(metric("sharesessioncache_sharesessionscount"), 2);
  EXPECT_EQ(metric("sharesessioncache_sharepartitionscount"), 3);

  rig.disconnect(2);

  EXPECT_EQ(metric("sharesessioncache_sharesessionscount"), 1);
  EXPECT_EQ(metric("sharesessioncache_sharepartitionscount"), 1);
  EXPECT_EQ(metric("sharesessioncache_sharesessionevictions_total"), 1);
}

TEST_F(ShareMetrics, TellHowFetchesWaited) {
  rig.fetch({.epoch = 1, .max_wait_ms = 500});
  rig.fetch({.member = "n", .add = {"a:0"}, .max_wait_ms = 200});
  rig.pass(500);

  EXPECT_EQ(metric("delayedsharefetchmetrics_expires_total"), 2);
  EXPECT_EQ(metric("sharegroupmetrics_requesttopicpartitionsfetchratio_sum{group=g}"), 200);
  EXPECT_EQ(metric("sharegroupmetrics_requesttopicpartitionsfetchratio_count{group=g}"), 3);
  EXPECT_EQ(metric("sharegroupmetrics_topicpartitionsacquiretimems_sum{group=g}"), 200);
  EXPECT_EQ(metric("sharegroupmetrics_partitionloadtimems_count"), 2);
  EXPECT_EQ(of_partition("fetchlocktimems_sum"), 500);
}

TEST_F(ShareMetrics, CountAFetchOnceForATopic) {
  rig.fetch({.epoch = 1, .add = {"a:7", "a:8"}, .max_wait_ms = 0});

  EXPECT_EQ(of_topic("totalsharefetch"), 2);
  EXPECT_EQ(of_topic("failedsharefetch"), 1);
  EXPECT_EQ(metric("brokertopicmetrics_totalsharefetchrequests_total"), 2);
}

TEST_F(ShareMetrics, GoWithTheirTopicAndTheirShard) {
  rig.remove_topic("a");
  EXPECT_EQ(of_partition("inflightmessagecount"), absent);
  EXPECT_EQ(of_topic("totalsharefetch"), absent);

  rig.reload();
  EXPECT_EQ(metric("sharegroupmetrics_topicpartitionsacquiretimems_sum{group=g}"), absent);
  EXPECT_EQ(metric("sharesessioncache_sharesessionscount"), 0);
}

}  // namespace
}  // namespace muster::share
