// What a request means before any state is read: its checks, and its responses. A shard and the
// host's `refuse` share these, because Kafka checks a request before it looks for the coordinator.
// [pure]
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <muster/protocol/codec.hpp>
#include <muster/protocol/messages/add_offsets_to_txn_request.hpp>
#include <muster/protocol/messages/add_partitions_to_txn_request.hpp>
#include <muster/protocol/messages/add_partitions_to_txn_response.hpp>
#include <muster/protocol/messages/describe_transactions_request.hpp>
#include <muster/protocol/messages/end_txn_request.hpp>
#include <muster/protocol/messages/init_producer_id_request.hpp>
#include <muster/protocol/messages/list_transactions_request.hpp>
#include <muster/protocol/messages/list_transactions_response.hpp>

#include "coordinator.hpp"
#include "state_machine.hpp"

namespace muster::transactions {

using Addition = protocol::AddPartitionsToTxnRequest::AddPartitionsToTxnTransaction;

// From this version on, AddPartitionsToTxn comes from brokers and holds a list of transactions.
inline constexpr std::int16_t first_broker_version = 4;

// The result holds views into `body`. In `route`, the failure closes the connection.
template <class Message>
Message parsed(protocol::Bytes body, std::int16_t version) {
  auto message = protocol::decode<Message>(body, version);
  if (!message) throw sdk::Failure(MUSTER_INVALID_ARGUMENT, std::string{message.error().what});
  return *std::move(message);
}
template <class Message>
Message parsed(const sdk::Request& request) {
  return parsed<Message>(request.body(), request.version());
}

// The transactions of an AddPartitionsToTxn request of any version.
std::vector<Addition> additions_of(const sdk::Request& request);

class Checks {
 public:
  Checks(const Transactions& plugin, const sdk::Request& request)
      : plugin_(plugin), request_(request) {}

  [[nodiscard]] bool may(sdk::Operation operation, sdk::Resource type, std::string_view name) const;
  // Whether the request is an AddPartitionsToTxn for brokers from someone who is none.
  [[nodiscard]] bool lacks_cluster_action() const;

  [[nodiscard]] Error of_id(sdk::Operation operation, std::string_view id) const;
  [[nodiscard]] Error of(const protocol::InitProducerIdRequest& message) const;
  [[nodiscard]] Error of(const protocol::AddOffsetsToTxnRequest& message) const;
  [[nodiscard]] Error of(const Addition& addition) const;

 private:
  const Transactions& plugin_;
  const sdk::Request& request_;
};

protocol::Buffer init_response(Error error, Producer producer, std::int16_t version);
protocol::Buffer end_response(Error error, Producer producer, std::int16_t version);
protocol::Buffer add_offsets_response(Error error, std::int16_t version);
// Has no transactions. Also an error response names the unknown state filters.
protocol::ListTransactionsResponse list_response(const protocol::ListTransactionsRequest& message);

class AddResponse {
 public:
  explicit AddResponse(std::int16_t version) : version_(version) {}

  // error_of(topic, partition) returns an Error.
  template <class ErrorOf>
  void add(const Addition& addition, ErrorOf&& error_of) {
    auto& topics = start(addition.transactional_id);
    for (const auto& topic : addition.topics) {
      topics.push_back({topic.name, {}});
      for (const std::int32_t partition : topic.partitions) {
        topics.back().results_by_partition.push_back(
            {partition, code_of(error_of(topic.name, partition))});
      }
    }
  }
  void add_all(const Addition& addition, Error error) {
    add(addition, [error](std::string_view, std::int32_t) { return error; });
  }
  void refuse_whole(Error error) { response_.error_code = protocol::code(error); }
  [[nodiscard]] protocol::Buffer body() const { return encode_message(response_, version_); }

 private:
  std::vector<protocol::AddPartitionsToTxnResponse::AddPartitionsToTxnTopicResult>& start(
      std::string_view id);
  [[nodiscard]] std::int16_t code_of(Error error) const;

  std::int16_t version_;
  protocol::AddPartitionsToTxnResponse response_;
};

}  // namespace muster::transactions
