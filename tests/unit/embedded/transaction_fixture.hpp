// A broker with the topic "t" of two partitions and a transaction coordinator that the test plays.
#pragma once

#include <gtest/gtest.h>

#include <muster/protocol/messages/add_partitions_to_txn_request.hpp>
#include <muster/protocol/messages/add_partitions_to_txn_response.hpp>
#include <muster/protocol/messages/write_txn_markers_request.hpp>
#include <muster/protocol/messages/write_txn_markers_response.hpp>

#include <deque>

#include "kit.hpp"

namespace muster::embedded::test {

// Receives the broker's AddPartitionsToTxn calls. Any thread.
class ScriptedCoordinator {
 public:
  struct Call {
    Buffer body;
    void (*done)(void*, muster_code, muster_bytes) = nullptr;
    void* owner = nullptr;

    protocol::AddPartitionsToTxnRequest::AddPartitionsToTxnTransaction transaction() const {
      return protocol::decode<protocol::AddPartitionsToTxnRequest>(body, 5)->transactions.at(0);
    }
    // Gives every partition this result.
    void respond(Error error) const {
      protocol::AddPartitionsToTxnResponse response;
      auto& outcome = response.results_by_transaction.emplace_back();
      for (const auto& topic : transaction().topics) {
        auto& results = outcome.topic_results.emplace_back();
        results.name = topic.name;
        for (const std::int32_t index : topic.partitions) {
          results.results_by_partition.push_back({index, code(error)});
        }
      }
      Buffer bytes;
      protocol::encode(response, 5, bytes);
      done(owner, MUSTER_OK, {bytes.data(), bytes.size()});
    }
    void fail() const { done(owner, MUSTER_UNAVAILABLE, {}); }
  };

  std::atomic<Error> result{Error::none};
  std::atomic<bool> holds{false};  // calls wait for next() instead of getting `result`
  std::atomic<int> calls{0};

  const muster_call_v1* table() const { return &table_; }

  Call next() {
    std::unique_lock lock(mutex_);
    if (!called_.wait_for(lock, std::chrono::minutes(1), [this] { return !held_.empty(); })) {
      throw std::runtime_error("the broker did not call the coordinator");
    }
    Call call = std::move(held_.front());
    held_.pop_front();
    return call;
  }

 private:
  static void on_call(void* self, std::int16_t api_key, std::int16_t version, muster_bytes body,
                      void (*done)(void*, muster_code, muster_bytes), void* owner) {
    EXPECT_EQ(api_key, protocol::AddPartitionsToTxnRequest::api_key);
    EXPECT_EQ(version, 5);
    auto& coordinator = *static_cast<ScriptedCoordinator*>(self);
    ++coordinator.calls;
    Call call{Buffer(body.data, body.data + body.size), done, owner};
    if (!coordinator.holds) return call.respond(coordinator.result);
    const std::lock_guard lock(coordinator.mutex_);
    coordinator.held_.push_back(std::move(call));
    coordinator.called_.notify_all();
  }

  std::mutex mutex_;  // guards held_
  std::condition_variable called_;
  std::deque<Call> held_;
  muster_call_v1 table_{sizeof table_, this, &on_call};
};

// The parameter is log.storage.
class TransactionFixture : public ::testing::TestWithParam<const char*> {
 protected:
  using Fetched = protocol::FetchResponse::PartitionData;
  struct End {
    std::int64_t producer_id = 7;
    std::int16_t epoch = 1;
    bool commit = true;
    std::int8_t transaction_version = 2;
    std::int32_t coordinator_epoch = 0;
  };

  TransactionFixture() {
    start();
    create(*rig, "t", 2);
  }

  void start(const std::string& retention_check_ms = "300000") {
    rig.reset();
    rig.emplace(std::initializer_list<BrokerRig::Options::value_type>{
        {"log.storage", GetParam()},
        {"log.dir", folder_.path().string()},
        {"log.retention.check.interval.ms", retention_check_ms}});
    rig->host.calls = coordinator.table();
  }

  static Buffer transactional(const Producer& producer, int records = 1) {
    Buffer bytes = batch(records, producer);
    put(bytes, 21, std::int16_t{0x10});
    fix_crc(bytes);
    return bytes;
  }
  static protocol::ProduceRequest request_of(const Buffer& records) {
    protocol::ProduceRequest request = produce_request("t", records);
    request.transactional_id = "tx";
    request.timeout_ms = 30'000;
    return request;
  }
  std::shared_ptr<Pending> send(const Producer& producer, std::int16_t version = 12) {
    return rig->send(request_of(transactional(producer)), version);
  }
  static Produced result_of(const std::shared_ptr<Pending>& pending, std::int16_t version = 12) {
    const auto response = BrokerRig::decoded<protocol::ProduceResponse>(pending, version);
    Produced result = response->responses.at(0).partition_responses.at(0);
    result.error_message.reset();
    return result;
  }
  static Error error_of(const std::shared_ptr<Pending>& pending, std::int16_t version = 12) {
    return static_cast<Error>(result_of(pending, version).error_code);
  }
  // Produces one transactional record.
  Error write(const Producer& producer, std::int16_t version = 12) {
    return error_of(send(producer, version), version);
  }

  static protocol::WriteTxnMarkersRequest markers_of(const End& end) {
    protocol::WriteTxnMarkersRequest request;
    request.markers.push_back({end.producer_id,
                               end.epoch,
                               end.commit,
                               {{"t", {0}}},
                               end.coordinator_epoch,
                               end.transaction_version});
    return request;
  }
  Error mark(const End& end, std::int16_t version = 2) {
    const auto response = rig->ask<protocol::WriteTxnMarkersResponse>(markers_of(end), version);
    return static_cast<Error>(response->markers.at(0).topics.at(0).partitions.at(0).error_code);
  }

  static protocol::FetchRequest committed_from(std::int64_t offset) {
    protocol::FetchRequest request = fetch_request("t", offset);
    request.isolation_level = 1;
    return request;
  }
  // The records are valid until the next call.
  Fetched fetched(const std::shared_ptr<Pending>& pending) {
    last_fetch_ = pending;
    const auto response = BrokerRig::decoded<protocol::FetchResponse>(pending, 12);
    return response->responses.at(0).partitions.at(0);
  }
  Fetched fetch(const protocol::FetchRequest& request) { return fetched(rig->send(request, 12)); }
  std::int64_t committed_offset_at(std::int64_t timestamp) {
    auto request = list_request("t", timestamp);
    request.isolation_level = 1;
    const auto response = rig->ask<protocol::ListOffsetsResponse>(request, 11);
    return response->topics.at(0).partitions.at(0).offset;
  }
  std::int64_t stable_offset() { return committed_offset_at(-1); }
  std::int64_t end_offset() { return list_offset(*rig, "t", -1).offset; }

 private:
  ScratchFolder folder_;
  std::shared_ptr<Pending> last_fetch_;

 protected:
  ScriptedCoordinator coordinator;
  std::optional<BrokerRig> rig;
};

}  // namespace muster::embedded::test
