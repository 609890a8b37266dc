// One shard of the built transactions plugin, with the topics orders (3 partitions) and payments
// (2), and a broker that hands out producer ids and takes markers when a test lets it.
#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <optional>
#include <ostream>
#include <stdexcept>
#include <string>
#include <utility>
#include <vector>

#include <muster/protocol/codec.hpp>
#include <muster/protocol/errors.hpp>
#include <muster/protocol/messages/add_partitions_to_txn_request.hpp>
#include <muster/protocol/messages/add_partitions_to_txn_response.hpp>
#include <muster/protocol/messages/describe_transactions_request.hpp>
#include <muster/protocol/messages/describe_transactions_response.hpp>
#include <muster/protocol/messages/end_txn_request.hpp>
#include <muster/protocol/messages/end_txn_response.hpp>
#include <muster/protocol/messages/init_producer_id_request.hpp>
#include <muster/protocol/messages/init_producer_id_response.hpp>
#include <muster/protocol/messages/write_txn_markers_request.hpp>
#include <muster/protocol/messages/write_txn_markers_response.hpp>
#include <muster/protocol/records/transaction_log_key.hpp>
#include <muster/protocol/records/transaction_log_value.hpp>
#include <muster/testing/protocol_rig.hpp>

#include "support/door.hpp"

namespace muster::transactions_test {

using protocol::Error;
using testing::Buffer;
using testing::Outcome;
using Topics = std::vector<protocol::AddPartitionsToTxnRequest::AddPartitionsToTxnTopic>;
using Errors = std::vector<Error>;

// The response to InitProducerId or EndTxn, and the identity for the next request.
struct Grant {
  std::int64_t id = -1;
  std::int16_t epoch = -1;
  Error error = Error::none;

  friend bool operator==(const Grant&, const Grant&) = default;
  friend std::ostream& operator<<(std::ostream& out, const Grant& grant) {
    return out << grant.id << '/' << grant.epoch << ' ' << name(grant.error);
  }
};
inline Grant refused(Error error) { return {-1, -1, error}; }

struct Marker {
  std::string partition;  // "orders-1"
  std::int64_t id;
  std::int16_t epoch;
  bool commit;
  int version;

  friend bool operator==(const Marker&, const Marker&) = default;
  friend std::ostream& operator<<(std::ostream& out, const Marker& marker) {
    return out << marker.partition << ' ' << marker.id << '/' << marker.epoch
               << (marker.commit ? " commit v" : " abort v") << marker.version;
  }
};

template <class Message>
Buffer body_of(const Message& message, std::int16_t version) {
  Buffer body;
  protocol::encode(message, version, body);
  return body;
}

template <class Message>
testing::RequestSpec spec_of(const Message& message, std::int16_t version) {
  testing::RequestSpec spec;
  spec.api_key = Message::api_key;
  spec.version = version;
  spec.body = body_of(message, version);
  return spec;
}

class Fixture : public testing::ProtocolRig {
 public:
  Fixture() : ProtocolRig(testing::plugin_behind(testing::Door::built), "transactions") {
    metadata.put("orders", {.partitions = 3});
    metadata.put("payments", {.partitions = 2});
    shard.set_place(0, 50);
    open();
  }

  bool holds_calls = false;  // Otherwise the broker responds at once.
  std::deque<testing::Call> calls;
  std::int64_t next_producer_id = 100;
  std::function<Error(const Marker&)> on_marker = [](const Marker&) { return Error::none; };
  std::vector<Marker> markers;  // that were accepted
  std::vector<Buffer> values;   // of all records, in order
  std::map<std::uint64_t, Buffer> completions;
  std::uint64_t parked = 0;  // the token of the last request that was parked

  // The result holds views into this fixture.
  template <class Message>
  Message read(Buffer body, std::int16_t version) {
    return protocol::decode<Message>(kept_.emplace_back(std::move(body)), version).value();
  }

  // Returns nothing while the request is parked.
  std::optional<Buffer> send(const testing::RequestSpec& spec) {
    if (route(spec).parts.size() != 1) throw std::logic_error("the request has not one part");
    const Outcome outcome = decide(spec);
    if (!outcome.response) parked = outcome.parks.at(0).token;
    completions.erase(parked);
    take(outcome);
    if (outcome.response) return outcome.response;
    const auto found = completions.find(parked);
    return found == completions.end() ? std::nullopt : std::optional{found->second};
  }

  void take(const Outcome& outcome) {
    if (outcome.code != MUSTER_OK) throw std::logic_error("a callback failed: " + outcome.error);
    for (const auto& write : outcome.records()) values.push_back(write.value.value_or(Buffer{}));
    for (const auto& completion : outcome.completions) {
      completions[completion.token] = completion.body;
    }
    calls.insert(calls.end(), outcome.calls.begin(), outcome.calls.end());
    while (!holds_calls && !calls.empty()) serve();
  }

  // Handles the oldest call. With an error, the broker does its work but the response is lost.
  void serve(Error lost = Error::none) {
    const testing::Call call = std::move(calls.front());
    calls.pop_front();
    const Buffer body = call.to_broker ? allocate(call) : write_markers(call);
    const muster_bytes part = testing::to_bytes(body);
    muster_reply reply{};
    reply.struct_size = sizeof reply;
    reply.kafka_error = code(lost);
    reply.parts = &part;
    reply.part_count = lost == Error::none ? 1 : 0;
    take(on_reply(call.token, reply));
  }

  void pass(std::int64_t ms) {
    for (const Outcome& outcome : advance(ms)) take(outcome);
  }
  void restart() {
    calls.clear();
    reload();
    take(loaded);
  }
  // Restarts with this record for the id "tx".
  void restart_with(const protocol::TransactionLogValue& value) {
    close();
    store(protocol::encode_key(protocol::TransactionLogKey{"tx"}), protocol::encode_value(value));
    open();
    take(loaded);
  }

  template <class Response>
  Grant grant(const Buffer& body, std::int16_t version = 5) {
    const auto response = read<Response>(body, version);
    return {response.producer_id, response.producer_epoch, static_cast<Error>(response.error_code)};
  }

  static testing::RequestSpec init_spec(Grant given = {}, std::string_view id = "tx",
                                        std::int32_t timeout_ms = 60'000,
                                        std::int16_t version = 5) {
    return spec_of(protocol::InitProducerIdRequest{id, timeout_ms, given.id, given.epoch}, version);
  }
  Grant init(Grant given = {}, std::string_view id = "tx", std::int32_t timeout_ms = 60'000,
             std::int16_t version = 5) {
    return grant<protocol::InitProducerIdResponse>(
        send(init_spec(given, id, timeout_ms, version)).value(), version);
  }

  static testing::RequestSpec end_spec(Grant as, bool commit, std::int16_t version = 5,
                                       std::string_view id = "tx") {
    return spec_of(protocol::EndTxnRequest{id, as.id, as.epoch, commit}, version);
  }
  Grant end(Grant as, bool commit, std::int16_t version = 5, std::string_view id = "tx") {
    return grant<protocol::EndTxnResponse>(send(end_spec(as, commit, version, id)).value(),
                                           version);
  }

  static testing::RequestSpec add_spec(Grant as, const Topics& topics, std::int16_t version = 5,
                                       std::string_view id = "tx", bool verify = false) {
    return spec_of(
        protocol::AddPartitionsToTxnRequest{
            {{id, as.id, as.epoch, verify, topics}}, id, as.id, as.epoch, topics},
        version);
  }
  // The errors of all partitions, or the error of the whole request.
  Errors add_errors(const Buffer& body, std::int16_t version = 5) {
    auto response = read<protocol::AddPartitionsToTxnResponse>(body, version);
    if (response.error_code != 0) return {static_cast<Error>(response.error_code)};
    response.results_by_transaction.push_back({"", response.results_by_topic_v3_and_below});
    Errors errors;
    for (const auto& transaction : response.results_by_transaction) {
      for (const auto& topic : transaction.topic_results) {
        for (const auto& partition : topic.results_by_partition) {
          errors.push_back(static_cast<Error>(partition.partition_error_code));
        }
      }
    }
    return errors;
  }
  Errors add_all(Grant as, const Topics& topics, std::int16_t version = 5,
                 std::string_view id = "tx", bool verify = false) {
    return add_errors(send(add_spec(as, topics, version, id, verify)).value(), version);
  }
  // Adds orders-0.
  Error add(Grant as, std::int16_t version = 5, std::string_view id = "tx") {
    return add_all(as, {{"orders", {0}}}, version, id).at(0);
  }

  protocol::DescribeTransactionsResponse::TransactionState describe(std::string_view id = "tx") {
    const Buffer body = answer(spec_of(protocol::DescribeTransactionsRequest{{id}}, 0));
    return read<protocol::DescribeTransactionsResponse>(body, 0).transaction_states.at(0);
  }
  std::string_view state(std::string_view id = "tx") { return describe(id).transaction_state; }

 private:
  Buffer allocate(const testing::Call& call) {
    if (read<protocol::InitProducerIdRequest>(call.body, call.version).transactional_id) {
      throw std::logic_error("the broker was asked about a transactional id");
    }
    return body_of(protocol::InitProducerIdResponse{0, 0, next_producer_id++, 0}, call.version);
  }

  Buffer write_markers(const testing::Call& call) {
    const auto request = read<protocol::WriteTxnMarkersRequest>(call.body, call.version);
    protocol::WriteTxnMarkersResponse response;
    for (const auto& asked : request.markers) {
      response.markers.push_back({asked.producer_id, {}});
      for (const auto& topic : asked.topics) {
        response.markers.back().topics.push_back({topic.name, {}});
        for (const std::int32_t partition : topic.partition_indexes) {
          const Marker marker{std::string{topic.name} + '-' + std::to_string(partition),
                              asked.producer_id, asked.producer_epoch, asked.transaction_result,
                              asked.transaction_version};
          const Error error = on_marker(marker);
          if (error == Error::none) markers.push_back(marker);
          response.markers.back().topics.back().partitions.push_back({partition, code(error)});
        }
      }
    }
    return body_of(response, call.version);
  }

  std::deque<Buffer> kept_;
};

}  // namespace muster::transactions_test
