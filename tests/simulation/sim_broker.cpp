// The broker of a run.
#include "sim_broker.hpp"

#include <muster/protocol/codec.hpp>
#include <muster/protocol/messages/create_topics_request.hpp>
#include <muster/protocol/messages/create_topics_response.hpp>
#include <muster/protocol/messages/describe_configs_request.hpp>
#include <muster/protocol/messages/fetch_request.hpp>
#include <muster/protocol/messages/list_offsets_request.hpp>
#include <muster/protocol/messages/produce_request.hpp>

#include <stdexcept>

namespace muster::simulation {
namespace {

using Create = protocol::CreateTopicsRequest;
using Created = protocol::CreateTopicsResponse;

constexpr std::int16_t version = Create::max_version;

template <class Request>
constexpr muster_api_claim claim_of(std::uint16_t scope = MUSTER_SCOPE_BROKER) {
  return {Request::api_key,
          Request::min_version,
          Request::max_version,
          Request::first_flexible_version,
          scope,
          0};
}
constexpr muster_api_claim claims[] = {
    {Create::api_key, version, version, Create::first_flexible_version, MUSTER_SCOPE_BROKER, 0},
    claim_of<protocol::DescribeConfigsRequest>(MUSTER_SCOPE_RESOURCE),
    claim_of<protocol::FetchRequest>(),
    claim_of<protocol::ListOffsetsRequest>(),
    claim_of<protocol::ProduceRequest>()};

}  // namespace

SimBroker::SimBroker() {
  table_.struct_size = sizeof table_;
  table_.apis = claims;
  table_.api_count = std::size(claims);
  table_.handle = [](void* self, const muster_request* request, const muster_answer* answer) {
    auto& broker = *static_cast<SimBroker*>(self);
    if (request->api_key != Create::api_key) return broker.logs(*request, answer);
    const protocol::Bytes body(request->body.data, request->body.size);
    const auto message = protocol::decode<Create>(body, version);
    if (!message) throw std::logic_error("topics are asked for in an unreadable way");
    Asked asked{{}, answer};
    for (const auto& topic : message->topics) {
      if (!message->validate_only) asked.topics.emplace_back(topic.name, topic.num_partitions);
    }
    broker.asked_.push_back(std::move(asked));
  };
}

void SimBroker::answer(protocol::Error error) {
  const Asked asked = std::move(asked_.front());
  asked_.pop_front();
  Created message;
  for (const auto& [name, partitions] : asked.topics) {
    auto& topic = message.topics.emplace_back();
    topic.name = name;
    topic.error_code = static_cast<std::int16_t>(error);
    topic.num_partitions = partitions;
  }
  protocol::Buffer body;
  protocol::encode(message, version, body);
  asked.answer->body(asked.answer->self, {body.data(), body.size()});
}

}  // namespace muster::simulation
