// The checked batches of one Produce request that are not appended yet, and its response. It may
// outlive the request. One thread at a time.
#pragma once

#include <cstddef>
#include <cstdint>
#include <forward_list>
#include <string>
#include <string_view>
#include <vector>

#include <muster/protocol/messages/produce_response.hpp>

#include "core.hpp"

namespace muster::embedded {

// How a call of AddPartitionsToTxn ended.
struct CoordinatorReply {
  muster_code code = MUSTER_UNAVAILABLE;
  protocol::Buffer body;
};

class ProduceAppends {
 public:
  static constexpr std::int16_t verification_version = 5;  // of AddPartitionsToTxn

  ProduceAppends(Core& core, std::int16_t version, bool acknowledged)
      : host_(core.host),
        group_commit_(core.group_commit),
        topics_(core.topics.current()),
        version_(version),
        acknowledged_(acknowledged) {}

  const TopicSet& topics() const { return *topics_; }
  protocol::ProduceResponse& response() { return response_; }
  // The response only points to texts. These return a copy that lives as long as the response.
  std::string_view keep_text(std::string_view text);
  const Refusal& keep(Refusal refusal) { return refusals_.emplace_front(std::move(refusal)); }

  // Adds the batch for the response's last partition. `topic` and `partition` are from topics().
  void add(const Topic& topic, const std::shared_ptr<Partition>& partition, CheckedBatch batch);

  // Returns true if a batch would open a transaction, so that the coordinator must agree first.
  // The connection's earlier requests must have been appended. A second call changes nothing.
  bool start_verification();
  void set_transactional_id(std::string_view id) { transactional_id_ = id; }
  // The body of the AddPartitionsToTxn request for the batches that still need consent.
  protocol::Buffer verification_request() const;
  // Refuses the batches that the coordinator refused. With `may_retry`, those that met
  // CONCURRENT_TRANSACTIONS still need consent instead. Returns true if there are any.
  bool verified(const CoordinatorReply& reply, bool may_retry);

  // Appends the batches that were added and not refused.
  void append_added(const BrokerTime& now);
  // Every request ends with this, after its last append. Once its batches are confirmed, it wakes
  // the fetches that wait for any of them, and responds.
  void finish(sdk::Answer answer) &&;

 private:
  struct Append {
    const Topic* topic = nullptr;
    std::shared_ptr<Partition> partition;
    CheckedBatch batch;
    std::size_t topic_place = 0;  // in the response
    std::size_t partition_place = 0;
    std::int32_t index = 0;
    std::uint64_t guard = 0;
    bool needs_consent = false;
  };

  protocol::ProduceResponse::PartitionProduceResponse& result_of(const Append& append) {
    return response_.responses[append.topic_place].partition_responses[append.partition_place];
  }

  void respond(sdk::Answer& answer) const;

  const sdk::Host& host_;
  GroupCommit& group_commit_;
  Topics topics_;
  std::int16_t version_;
  bool acknowledged_;     // false with acks=0
  bool started_ = false;  // by start_verification
  std::string transactional_id_;
  std::vector<Append> appends_;
  std::vector<Append> unconfirmed_;  // without their batches
  Wakeups wakeups_;
  protocol::ProduceResponse response_;
  std::forward_list<std::string> texts_;
  std::forward_list<Refusal> refusals_;
};

}  // namespace muster::embedded
