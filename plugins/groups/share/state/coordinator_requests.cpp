// The share coordinator's requests from outside.
#include "state/coordinator_requests.hpp"

#include <common/parse.hpp>
#include <muster/protocol/codec.hpp>
#include <muster/protocol/coordinator_errors.hpp>
#include <muster/protocol/messages/delete_share_group_state_request.hpp>
#include <muster/protocol/messages/delete_share_group_state_response.hpp>
#include <muster/protocol/messages/initialize_share_group_state_request.hpp>
#include <muster/protocol/messages/initialize_share_group_state_response.hpp>
#include <muster/protocol/messages/read_share_group_state_request.hpp>
#include <muster/protocol/messages/read_share_group_state_response.hpp>
#include <muster/protocol/messages/read_share_group_state_summary_request.hpp>
#include <muster/protocol/messages/read_share_group_state_summary_response.hpp>
#include <muster/protocol/messages/write_share_group_state_request.hpp>
#include <muster/protocol/messages/write_share_group_state_response.hpp>
#include <muster/protocol/response_budget.hpp>
#include <muster/sdk/host.hpp>

#include <algorithm>
#include <utility>

#include "state/error_text.hpp"

namespace muster::share {
namespace {

using protocol::Error;

// A partition of a request, and where its records go.
struct Place {
  StateWrites& writes;
  TopicPartition at;
  const sdk::Metadata& metadata;
};

struct Initialize {
  using Request = protocol::InitializeShareGroupStateRequest;
  using Response = protocol::InitializeShareGroupStateResponse;

  static Error decide(const Place& place, const Request::PartitionData& asked,
                      Response::PartitionResult&) {
    return place.writes.initialize(place.at, {asked.state_epoch, asked.start_offset},
                                   place.metadata);
  }
};

struct Read {
  using Request = protocol::ReadShareGroupStateRequest;
  using Response = protocol::ReadShareGroupStateResponse;

  static Error decide(const Place& place, const Request::PartitionData& asked,
                      Response::PartitionResult& out) {
    const auto state = place.writes.read(place.at, asked.leader_epoch, place.metadata);
    if (!state) return state.error();
    out.state_epoch = (*state)->state_epoch;
    out.start_offset = (*state)->start_offset;
    out.state_batches.reserve((*state)->batches.size());
    for (const StateBatch& batch : (*state)->batches) {
      out.state_batches.push_back({batch.first_offset, batch.last_offset,
                                   static_cast<std::int8_t>(batch.delivery_state),
                                   batch.delivery_count});
    }
    return Error::none;
  }
};

struct Write {
  using Request = protocol::WriteShareGroupStateRequest;
  using Response = protocol::WriteShareGroupStateResponse;

  static Error decide(const Place& place, const Request::PartitionData& asked,
                      Response::PartitionResult&) {
    std::vector<StateBatch> batches;
    batches.reserve(asked.state_batches.size());
    for (const auto& batch : asked.state_batches) {
      batches.push_back({batch.first_offset, batch.last_offset,
                         static_cast<DeliveryState>(batch.delivery_state), batch.delivery_count});
    }
    return place.writes.write(place.at, {asked.state_epoch, asked.leader_epoch},
                              {asked.start_offset, asked.delivery_complete_count, batches},
                              place.metadata);
  }
};

struct Delete {
  using Request = protocol::DeleteShareGroupStateRequest;
  using Response = protocol::DeleteShareGroupStateResponse;

  static Error decide(const Place& place, const Request::PartitionData&,
                      Response::PartitionResult&) {
    return place.writes.remove(place.at, place.metadata);
  }
};

struct ReadSummary {
  using Request = protocol::ReadShareGroupStateSummaryRequest;
  using Response = protocol::ReadShareGroupStateSummaryResponse;

  static Error decide(const Place& place, const Request::PartitionData&,
                      Response::PartitionResult& out) {
    const auto summary = place.writes.summary(place.at, place.metadata);
    if (!summary) return summary.error();
    const StateHeader& state = *summary == nullptr ? StateHeader{} : **summary;
    out.state_epoch = state.state_epoch;
    out.leader_epoch = state.leader_epoch;
    out.start_offset = state.start_offset;
    out.delivery_complete_count = state.delivery_complete_count;
    return Error::none;
  }
};

// visit(an Api from above)
template <class Visit>
auto with_api(std::int16_t api_key, Visit&& visit) {
  switch (api_key) {
    case Initialize::Request::api_key: return visit(Initialize{});
    case Read::Request::api_key: return visit(Read{});
    case Write::Request::api_key: return visit(Write{});
    case Delete::Request::api_key: return visit(Delete{});
    case ReadSummary::Request::api_key: return visit(ReadSummary{});
    default:
      throw sdk::Failure(MUSTER_INVALID_ARGUMENT, "the API key is not a share coordinator API");
  }
}

// What names no group, or a topic without partitions, is answered by nothing at all.
template <class Request>
bool is_of_use(const Request& message) {
  return !message.group_id.empty() && !message.topics.empty() &&
         std::ranges::none_of(message.topics,
                              [](const auto& topic) { return topic.partitions.empty(); });
}

// decide(TopicPartition, the request's partition, the answer's): the error.
template <class Response, class Request, class Decide>
protocol::Buffer answer(const Request& message, std::int16_t version, Decide&& decide) {
  Response response;
  protocol::ResponseBudget budget;
  for (const auto& topic : message.topics) {
    auto& result = response.results.emplace_back();
    result.topic_id = topic.topic_id;
    for (const auto& asked : topic.partitions) {
      typename Response::PartitionResult& out = result.partitions.emplace_back();
      out.partition = asked.partition;
      if (budget.exhausted()) {
        set_error(out, Error::invalid_request);
        out.error_message = protocol::ResponseBudget::message;
        continue;
      }
      set_error(out, decide(TopicPartition{topic.topic_id, asked.partition}, asked, out));
      budget.spend(out.size(version));
    }
  }
  return encode_message(response, version);
}

template <class Response>
protocol::Buffer nothing(std::int16_t version) {
  return encode_message(Response{}, version);
}

template <class Response, class Request>
protocol::Buffer errors(const Request& message, std::int16_t version, Error error) {
  return answer<Response>(message, version,
                          [&](const auto&, const auto&, const auto&) { return error; });
}

bool may_act(const sdk::Host& host, const sdk::Request& request) {
  return host.allowed({request.principal(), request.client_host()}, sdk::Operation::cluster_action,
                      sdk::Resource::cluster, "kafka-cluster");
}

}  // namespace

bool is_coordinator_request(std::int16_t api_key) {
  return Initialize::Request::api_key <= api_key && api_key <= ReadSummary::Request::api_key;
}

void route_coordinator_request(const sdk::Request& request, sdk::RouteSink& out) {
  with_api(request.api_key(), [&]<class Api>(Api) {
    out.key(groups::parse<typename Api::Request>(request).group_id);
  });
}

void decide_coordinator_request(const StateContext& context, const sdk::Request& request,
                                sdk::Decision& decision) {
  with_api(request.api_key(), [&]<class Api>(Api) {
    using Response = typename Api::Response;
    const auto message = groups::parse<typename Api::Request>(request);
    const std::int16_t version = request.version();
    if (!may_act(context.host, request)) {
      return decision.respond_owned(
          errors<Response>(message, version, Error::cluster_authorization_failed));
    }
    if (!is_of_use(message)) return decision.respond_owned(nothing<Response>(version));
    StateWrites writes = context.writes(message.group_id);
    decision.respond_owned(answer<Response>(
        message, version, [&](const TopicPartition& at, const auto& asked, auto& out) {
          return Api::decide(Place{writes, at, context.metadata}, asked, out);
        }));
    writes.emit(decision);
  });
}

protocol::Buffer refuse_coordinator_request(const sdk::Request& request, const sdk::Host& host,
                                            Error error) {
  return with_api(request.api_key(), [&]<class Api>(Api) {
    using Response = typename Api::Response;
    const auto message = groups::parse<typename Api::Request>(request);
    if (protocol::comes_after_checks(error)) {
      if (!may_act(host, request)) {
        error = Error::cluster_authorization_failed;
      } else if (!is_of_use(message)) {
        return nothing<Response>(request.version());
      }
    }
    return errors<Response>(message, request.version(), error);
  });
}

}  // namespace muster::share
