// Routing, joining, refusing. Pure, any thread.
#include <common/assignor_requests.hpp>
#include <common/classic_requests.hpp>
#include <common/descriptions.hpp>
#include <common/parse.hpp>
#include <muster/protocol/codec.hpp>
#include <muster/protocol/coordinator_errors.hpp>

#include "membership/answer.hpp"
#include "membership/describe.hpp"
#include "membership/validate.hpp"
#include "streams_groups.hpp"
#include "topology/description.hpp"

namespace muster::streams {
namespace {

using protocol::Error;

protocol::Buffer refuse_heartbeat(const sdk::Request& request, const StreamsGroups& plugin,
                                  Error error) {
  std::optional<Refusal> refusal;
  if (protocol::comes_after_checks(error)) {
    const auto message = groups::parse<HeartbeatRequest>(request);
    refusal = check_permission(message, request, plugin.host(), plugin.settings());
    if (!refusal) refusal = check_request(message);
  }
  protocol::Buffer body;
  encode(refusal.value_or(Refusal{error, std::nullopt}), request.version(), body);
  return body;
}

protocol::Buffer refuse_update(const sdk::Request& request, const StreamsGroups& plugin,
                               Error error) {
  std::optional<Refusal> refusal;
  if (protocol::comes_after_checks(error)) {
    const auto message = groups::parse<DescriptionUpdate>(request);
    refusal = check_description_update(message, request, plugin.host(), plugin.settings());
  }
  return refuse_description_update(refusal.value_or(Refusal{error, std::nullopt}));
}

}  // namespace

void StreamsGroups::route(const sdk::Request& request, sdk::RouteSink& out) const {
  if (groups::is_operator_request(request)) return groups::route_operator_request(request, out);
  if (groups::is_classic_request(request))
    return out.key(groups::group_of_classic_request(request));
  switch (request.api_key()) {
    case DescribeRequest::api_key: return groups::route_description<DescribeRequest>(request, out);
    case DescriptionUpdate::api_key:
      return out.key(groups::parse<DescriptionUpdate>(request).group_id);
    default: return out.key(groups::parse<HeartbeatRequest>(request).group_id);
  }
}

void StreamsGroups::join(const sdk::Request& request, sdk::Parts parts, sdk::BytesSink& out) const {
  if (groups::is_assignor_request(request)) return groups::join_assignor_responses(parts, out);
  groups::join_descriptions<DescribeResponse>(request, parts, out);
}

void StreamsGroups::refuse(const sdk::Request& request, std::int16_t kafka_error,
                           std::string_view why, sdk::BytesSink& out) const {
  const Error error = protocol::to_coordinator_error(static_cast<Error>(kafka_error));
  if (groups::is_operator_request(request)) {
    return out.write(
        sdk::Bytes(groups::refuse_operator_request(request.api_key(), {error, std::string(why)})));
  }
  if (groups::is_classic_request(request))
    return out.write(sdk::Bytes(groups::refuse_classic_request(request, error)));
  switch (request.api_key()) {
    case DescribeRequest::api_key:
      return out.write(sdk::Bytes(groups::refuse_descriptions<DescribeResponse, DescribeRequest>(
          request, settings().enabled(), error)));
    case DescriptionUpdate::api_key:
      return out.write(sdk::Bytes(refuse_update(request, *this, error)));
    default: return out.write(sdk::Bytes(refuse_heartbeat(request, *this, error)));
  }
}

}  // namespace muster::streams
