#include "apis.hpp"

#include <algorithm>
#include <iterator>
#include <set>

#include <muster/protocol/coordinator_errors.hpp>
#include <muster/protocol/messages/add_offsets_to_txn_response.hpp>
#include <muster/protocol/messages/describe_transactions_response.hpp>
#include <muster/protocol/messages/end_txn_response.hpp>
#include <muster/protocol/messages/init_producer_id_response.hpp>

namespace muster::transactions {
namespace {

// Older versions of each API do not know PRODUCER_FENCED.
std::int16_t fence_code(Error error, bool knows_fenced) {
  return code(error == Error::producer_fenced && !knows_fenced ? Error::invalid_producer_epoch
                                                               : error);
}

void route_additions(const sdk::Request& request, sdk::RouteSink& out) {
  std::vector<Addition> additions = additions_of(request);
  if (additions.size() == 1) return out.key(additions.front().transactional_id);
  protocol::AddPartitionsToTxnRequest part;
  for (Addition& addition : additions) {
    part.transactions.clear();
    part.transactions.push_back(std::move(addition));
    out.part(sdk::Scope::transaction, part.transactions.front().transactional_id,
             encode_message(part, request.version()));
  }
}

// Appends the entries of all parts to those of `whole`. The error of any part replaces them.
template <auto Entries, class Response>
protocol::Buffer joined(Response whole, sdk::Parts parts, std::int16_t version) {
  for (const sdk::Bytes body : parts) {
    auto part = parsed<Response>(body, version);
    if constexpr (requires { part.error_code; }) {
      if (part.error_code != 0) return encode_message(part, version);
    }
    std::ranges::move(part.*Entries, std::back_inserter(whole.*Entries));
  }
  return encode_message(whole, version);
}

}  // namespace

std::vector<Addition> additions_of(const sdk::Request& request) {
  auto message = parsed<protocol::AddPartitionsToTxnRequest>(request);
  if (request.version() < first_broker_version) {
    message.transactions.push_back(
        {message.v3_and_below_transactional_id, message.v3_and_below_producer_id,
         message.v3_and_below_producer_epoch, false, std::move(message.v3_and_below_topics)});
  }
  return std::move(message.transactions);
}

bool Checks::may(sdk::Operation operation, sdk::Resource type, std::string_view name) const {
  return plugin_.host.allowed({request_.principal(), request_.client_host()}, operation, type,
                              name);
}

bool Checks::lacks_cluster_action() const {
  return request_.version() >= first_broker_version &&
         !may(sdk::Operation::cluster_action, sdk::Resource::cluster, "kafka-cluster");
}

Error Checks::of_id(sdk::Operation operation, std::string_view id) const {
  if (!may(operation, sdk::Resource::transactional_id, id)) {
    return Error::transactional_id_authorization_failed;
  }
  return id.empty() ? Error::invalid_request : Error::none;
}

Error Checks::of(const protocol::InitProducerIdRequest& message) const {
  if (!message.transactional_id) return Error::none;  // The broker checks this one.
  const Error error = of_id(sdk::Operation::write, *message.transactional_id);
  if (error != Error::none) return error;
  if ((message.producer_id == no_producer_id) != (message.producer_epoch == no_epoch)) {
    return Error::invalid_request;
  }
  const std::int32_t timeout_ms = message.transaction_timeout_ms;
  return timeout_ms <= 0 || timeout_ms > plugin_.max_timeout_ms()
             ? Error::invalid_transaction_timeout
             : Error::none;
}

Error Checks::of(const protocol::AddOffsetsToTxnRequest& message) const {
  const Error error = of_id(sdk::Operation::write, message.transactional_id);
  if (error == Error::transactional_id_authorization_failed) return error;
  return may(sdk::Operation::read, sdk::Resource::group, message.group_id)
             ? error
             : Error::group_authorization_failed;
}

Error Checks::of(const Addition& addition) const {
  if (request_.version() < first_broker_version) {
    return of_id(sdk::Operation::write, addition.transactional_id);
  }
  return addition.transactional_id.empty() ? Error::invalid_request : Error::none;
}

protocol::Buffer init_response(Error error, Producer producer, std::int16_t version) {
  protocol::InitProducerIdResponse response;
  response.error_code = fence_code(error, version >= 4);
  response.producer_id = producer.id;
  response.producer_epoch = producer.epoch;
  return encode_message(response, version);
}

protocol::Buffer end_response(Error error, Producer producer, std::int16_t version) {
  return encode_message(
      protocol::EndTxnResponse{0, fence_code(error, version >= 2), producer.id, producer.epoch},
      version);
}

protocol::Buffer add_offsets_response(Error error, std::int16_t version) {
  return encode_message(protocol::AddOffsetsToTxnResponse{0, fence_code(error, version >= 2)},
                        version);
}

protocol::ListTransactionsResponse list_response(const protocol::ListTransactionsRequest& message) {
  protocol::ListTransactionsResponse response;
  // Kafka knows two more states, which no transaction is ever listed in.
  std::set<std::string_view> seen{"Dead", "PrepareEpochFence"};
  seen.insert(state_names.begin(), state_names.end());
  for (const std::string_view name : message.state_filters) {
    if (seen.insert(name).second) response.unknown_state_filters.push_back(name);
  }
  return response;
}

std::vector<protocol::AddPartitionsToTxnResponse::AddPartitionsToTxnTopicResult>&
AddResponse::start(std::string_view id) {
  if (version_ < first_broker_version) return response_.results_by_topic_v3_and_below;
  response_.results_by_transaction.push_back({id, {}});
  return response_.results_by_transaction.back().topic_results;
}

std::int16_t AddResponse::code_of(Error error) const { return fence_code(error, version_ >= 2); }

void Transactions::route(const sdk::Request& request, sdk::RouteSink& out) const {
  switch (request.api_key()) {
    case protocol::InitProducerIdRequest::api_key: {
      const auto id = parsed<protocol::InitProducerIdRequest>(request).transactional_id;
      return id ? out.key(*id) : out.part(sdk::Scope::broker, {}, request.body());
    }
    case protocol::AddPartitionsToTxnRequest::api_key: return route_additions(request, out);
    case protocol::AddOffsetsToTxnRequest::api_key:
      return out.key(parsed<protocol::AddOffsetsToTxnRequest>(request).transactional_id);
    case protocol::EndTxnRequest::api_key:
      return out.key(parsed<protocol::EndTxnRequest>(request).transactional_id);
    case protocol::DescribeTransactionsRequest::api_key: {
      const auto message = parsed<protocol::DescribeTransactionsRequest>(request);
      for (const std::string_view id : message.transactional_ids) {
        out.part(sdk::Scope::transaction, id,
                 encode_message(protocol::DescribeTransactionsRequest{{id}}, request.version()));
      }
      return;
    }
    case protocol::ListTransactionsRequest::api_key:
      parsed<protocol::ListTransactionsRequest>(request);
      return out.every_shard(request.body());
    default: throw sdk::Failure(MUSTER_INVALID_ARGUMENT, "this is no API of transactions");
  }
}

void Transactions::join(const sdk::Request& request, sdk::Parts parts, sdk::BytesSink& out) const {
  const std::int16_t version = request.version();
  switch (request.api_key()) {
    case protocol::AddPartitionsToTxnRequest::api_key: {
      using Response = protocol::AddPartitionsToTxnResponse;
      Response whole;
      if (parts.empty() && Checks{*this, request}.lacks_cluster_action()) {
        whole.error_code = code(Error::cluster_authorization_failed);
      }
      return out.write(joined<&Response::results_by_transaction>(whole, parts, version));
    }
    case protocol::DescribeTransactionsRequest::api_key: {
      using Response = protocol::DescribeTransactionsResponse;
      return out.write(joined<&Response::transaction_states>(Response{}, parts, version));
    }
    case protocol::ListTransactionsRequest::api_key:
      return out.write(joined<&protocol::ListTransactionsResponse::transaction_states>(
          list_response(parsed<protocol::ListTransactionsRequest>(request)), parts, version));
    default: throw sdk::Failure(MUSTER_INVALID_ARGUMENT, "requests of this API are never split");
  }
}

void Transactions::refuse(const sdk::Request& request, std::int16_t kafka_error, std::string_view,
                          sdk::BytesSink& out) const {
  const std::int16_t version = request.version();
  const Checks checks{*this, request};
  const auto refusal = static_cast<Error>(kafka_error);
  const bool checks_first = protocol::comes_after_checks(refusal);
  const auto first = [&](Error checked) {
    return checks_first && checked != Error::none ? checked : refusal;
  };
  switch (request.api_key()) {
    case protocol::InitProducerIdRequest::api_key: {
      const auto message = parsed<protocol::InitProducerIdRequest>(request);
      return out.write(init_response(first(checks.of(message)), {}, version));
    }
    case protocol::AddPartitionsToTxnRequest::api_key: {
      AddResponse response{version};
      if (checks_first && checks.lacks_cluster_action()) {
        response.refuse_whole(Error::cluster_authorization_failed);
        return out.write(response.body());
      }
      for (const Addition& addition : additions_of(request)) {
        response.add_all(addition, first(checks.of(addition)));
      }
      return out.write(response.body());
    }
    case protocol::AddOffsetsToTxnRequest::api_key: {
      const auto message = parsed<protocol::AddOffsetsToTxnRequest>(request);
      return out.write(add_offsets_response(first(checks.of(message)), version));
    }
    case protocol::EndTxnRequest::api_key: {
      const auto id = parsed<protocol::EndTxnRequest>(request).transactional_id;
      return out.write(end_response(first(checks.of_id(sdk::Operation::write, id)), {}, version));
    }
    case protocol::DescribeTransactionsRequest::api_key: {
      const auto message = parsed<protocol::DescribeTransactionsRequest>(request);
      protocol::DescribeTransactionsResponse response;
      for (const std::string_view id : message.transactional_ids) {
        auto& described = response.transaction_states.emplace_back();
        described.transactional_id = id;
        described.error_code = code(first(checks.of_id(sdk::Operation::describe, id)));
      }
      return out.write(encode_message(response, version));
    }
    case protocol::ListTransactionsRequest::api_key: {
      auto response = list_response(parsed<protocol::ListTransactionsRequest>(request));
      // A shard that is not here lists nothing.
      if (refusal != Error::not_coordinator) response.error_code = kafka_error;
      return out.write(encode_message(response, version));
    }
    default: throw sdk::Failure(MUSTER_INVALID_ARGUMENT, "this is no API of transactions");
  }
}

}  // namespace muster::transactions
