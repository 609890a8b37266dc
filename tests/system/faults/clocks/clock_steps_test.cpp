// A live host whose system clock is set back or forward, while it runs or while it is stopped.
#include <muster/protocol/messages/alter_share_group_offsets_request.hpp>
#include <muster/protocol/messages/alter_share_group_offsets_response.hpp>
#include <muster/protocol/messages/fetch_response.hpp>
#include <muster/protocol/messages/offset_commit_request.hpp>
#include <muster/protocol/messages/offset_commit_response.hpp>
#include <muster/protocol/messages/offset_fetch_request.hpp>
#include <muster/protocol/messages/offset_fetch_response.hpp>
#include <muster/protocol/messages/produce_request.hpp>
#include <muster/protocol/messages/produce_response.hpp>
#include <muster/protocol/messages/share_acknowledge_request.hpp>
#include <muster/protocol/messages/share_acknowledge_response.hpp>
#include <muster/protocol/messages/share_fetch_request.hpp>
#include <muster/protocol/messages/share_fetch_response.hpp>
#include <muster/protocol/record_batch.hpp>

#include "heartbeats.hpp"
#include "support/eventually.hpp"
#include "support/paths.hpp"
#include "topics.hpp"

namespace muster::sockets {
namespace {

// Longer than every default retention time.
constexpr std::chrono::days month{30};

using testing::eventually;

class ClockSteps : public ::testing::Test {
 protected:
  void start(std::vector<std::string> sets = {}) {
    sets.insert(
        sets.end(),
        {"host.data_dir=" + (folder_.path() / "data").string(), "offsets.topic.num.partitions=1",
         "offsets.retention.check.interval.ms=20", "log.retention.check.interval.ms=20",
         "group.share.min.record.lock.duration.ms=1000",
         "group.share.record.lock.duration.ms=1000"});
    const std::vector<std::string> prefix{
        "env",
        "LD_PRELOAD=" + testing::build_path("tests/system/faults/clocks/libshifted_clock.so"),
        "CLOCK_SHIFT=" + (folder_.path() / "shift").string()};
    host_ = std::make_unique<Served>(sets, std::filesystem::path(), prefix);
    client_ = std::make_unique<Client>(host_->port());
    if (topic_id_.is_zero()) topic_id_ = create_topic(*client_, "t", 1);
    find_loaded_coordinator(*client_, "g");
  }
  void stop() {
    client_.reset();
    host_.reset();
  }
  void shift_clock(std::chrono::seconds by) const {
    std::filesystem::create_symlink(std::to_string(by.count()), folder_.path() / "next");
    std::filesystem::rename(folder_.path() / "next", folder_.path() / "shift");
  }

  // Sends an idempotent producer's batch with the true time as its timestamp.
  auto append(std::int32_t sequence = 0) {
    protocol::BatchBuilder builder(
        {.producer_id = 7, .producer_epoch = 0, .base_sequence = sequence});
    protocol::NewRecord record;
    record.timestamp =
        std::chrono::system_clock::now().time_since_epoch() / std::chrono::milliseconds(1);
    builder.add(record);
    Buffer batch;
    builder.finish(batch);
    protocol::ProduceRequest request;
    request.acks = -1;
    auto& topic = request.topic_data.emplace_back();
    topic.name = "t";
    topic.partition_data.emplace_back().records = Bytes(batch);
    const auto response = client_->ask<protocol::ProduceResponse>(request, 9);
    auto partition = response.message.responses.at(0).partition_responses.at(0);
    EXPECT_EQ(partition.error_code, 0);
    return partition;
  }
  bool has_first_record() {
    EXPECT_TRUE(client_->send(long_poll("t", 0, 1)));
    const auto response = client_->receive_as<protocol::FetchResponse>(12, 1);
    return response.message.responses.at(0).partitions.at(0).error_code == 0;
  }

  void commit(std::string_view group, std::int64_t retention_ms) {
    protocol::OffsetCommitRequest request;
    request.group_id = group;
    request.retention_time_ms = retention_ms;
    auto& topic = request.topics.emplace_back();
    topic.name = "t";
    topic.partitions.emplace_back().committed_offset = 1;
    const auto response = client_->ask<protocol::OffsetCommitResponse>(request, 4);
    EXPECT_EQ(response.message.topics.at(0).partitions.at(0).error_code, 0);
  }
  bool has_offset(std::string_view group) {
    protocol::OffsetFetchRequest request;
    request.group_id = group;
    request.topics.reset();
    const auto response = client_->ask<protocol::OffsetFetchResponse>(request, 5);
    EXPECT_EQ(response.message.error_code, 0);
    return !response.message.topics.empty();
  }

  // Returns the member epoch.
  std::int32_t join(std::string_view member) {
    protocol::ConsumerGroupHeartbeatRequest request;
    request.group_id = "g";
    request.member_id = member;
    request.rebalance_timeout_ms = 60'000;
    request.subscribed_topic_names.emplace().emplace_back("t");
    request.topic_partitions.emplace();
    return client_->ask<protocol::ConsumerGroupHeartbeatResponse>(request, 1).message.member_epoch;
  }

  void create_share_group() {
    protocol::AlterShareGroupOffsetsRequest request;
    request.group_id = "g";
    request.topics.push_back({"t", {{0, 0}}});
    EXPECT_EQ(client_->ask<protocol::AlterShareGroupOffsetsResponse>(request, 0).message.error_code,
              0);
  }
  template <class Request>
  Request share_request() {
    Request request;
    request.group_id = "g";
    request.member_id = "m";
    request.share_session_epoch = session_epoch_++;
    auto& topic = request.topics.emplace_back();
    topic.topic_id = topic_id_;
    topic.partitions.emplace_back();
    return request;
  }
  // Waits for a record and returns its delivery count.
  int acquire() {
    auto request = share_request<protocol::ShareFetchRequest>();
    request.max_wait_ms = 20'000;
    request.min_bytes = request.max_records = request.batch_size = 1;
    const auto response = client_->ask<protocol::ShareFetchResponse>(request, 2);
    return response.message.responses.at(0).partitions.at(0).acquired_records.at(0).delivery_count;
  }
  Client& client() { return *client_; }

 private:
  ScratchFolder folder_;
  std::unique_ptr<Served> host_;
  std::unique_ptr<Client> client_;
  protocol::Uuid topic_id_;
  std::int32_t session_epoch_ = 0;
};

TEST_F(ClockSteps, AShareLockEndsAfterAStepBack) {
  start();
  create_share_group();
  append();
  EXPECT_EQ(acquire(), 1);
  shift_clock(-month);
  EXPECT_EQ(acquire(), 2);
}

TEST_F(ClockSteps, OffsetsAndRecordsExpireAfterAStepBack) {
  start({"log.retention.ms=500"});
  append();
  commit("g", 500);
  shift_clock(-month);
  EXPECT_TRUE(eventually([&] { return !has_offset("g"); }));
  EXPECT_TRUE(eventually([&] { return !has_first_record(); }));
}

TEST_F(ClockSteps, AStepForwardLosesNoOffsetRecordOrProducer) {
  start({"log.message.timestamp.type=LogAppendTime"});
  const std::int64_t before_ms = append().log_append_time_ms;
  commit("g", -1);
  shift_clock(month);
  commit("short-lived", 300);  // its expiry shows that the periodic checks have run
  ASSERT_TRUE(eventually([&] { return !has_offset("short-lived"); }));
  EXPECT_TRUE(has_offset("g"));
  EXPECT_TRUE(has_first_record());
  EXPECT_EQ(append().base_offset, 0) << "a retried batch was stored again";
  EXPECT_GE(append(1).log_append_time_ms - before_ms, std::chrono::milliseconds(month).count());
}

TEST_F(ClockSteps, StoredTimesInTheFutureDelayNeitherAssignmentNorExpiry) {
  shift_clock(month);
  start();
  ASSERT_TRUE(eventually([&] { return join("first") == 2; }));
  commit("kept", -1);
  commit("short-lived", 1000);
  stop();
  shift_clock({});
  start();
  EXPECT_TRUE(eventually([&] { return join("second") == 3; }));
  EXPECT_TRUE(eventually([&] { return !has_offset("short-lived"); }));
  EXPECT_TRUE(has_offset("kept"));
}

TEST_F(ClockSteps, DowntimeCountsTowardsRetention) {
  start();
  append();
  commit("g", -1);
  stop();
  shift_clock(month);
  start();
  EXPECT_TRUE(eventually([&] { return !has_offset("g") && !has_first_record(); }));
}

using ShareErrors = ClockSteps;

TEST_F(ShareErrors, AFailedAcknowledgementNamesNoLeader) {
  start();
  create_share_group();
  append();
  ASSERT_EQ(acquire(), 1);
  auto request = share_request<protocol::ShareAcknowledgeRequest>();
  request.topics[0].partitions[0].acknowledgement_batches.push_back({5, 4, {1}});
  const auto response = client().ask<protocol::ShareAcknowledgeResponse>(request, 2);
  const auto& partition = response.message.responses.at(0).partitions.at(0);
  EXPECT_NE(partition.error_code, 0);
  EXPECT_EQ(partition.current_leader.leader_id, -1);
  EXPECT_EQ(partition.current_leader.leader_epoch, -1);
}

}  // namespace
}  // namespace muster::sockets
