// Routing, joining, refusing. Pure, any thread.
#include <common/assignor_requests.hpp>
#include <common/descriptions.hpp>
#include <common/parse.hpp>
#include <muster/protocol/codec.hpp>
#include <muster/protocol/coordinator_errors.hpp>

#include "acknowledging/share_acknowledge.hpp"
#include "fetching/fetch_answer.hpp"
#include "membership/answer.hpp"
#include "membership/describe.hpp"
#include "membership/validate.hpp"
#include "sessions/check_request.hpp"
#include "share_groups.hpp"
#include "state/requests.hpp"

namespace muster::share {
namespace {

using protocol::Error;

protocol::Buffer refuse_heartbeat(const sdk::Request& request, const ShareGroups& plugin,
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

// Clients of share sessions ask no coordinator, and know none of its errors. What they had here is
// gone for them: they open another session.
template <class Message>
Error error_of(const sdk::Request& request, const ShareGroups& plugin, Error error) {
  switch (error) {
    case Error::coordinator_load_in_progress:
    case Error::coordinator_not_available:
    case Error::not_coordinator: break;
    default: return error;
  }
  const auto message = groups::parse<Message>(request);
  const Error wrong = check_request(message, request, plugin.host(), plugin.settings());
  // The host sends this error while it has no current ACLs, and every check denies then.
  const bool is_undecided =
      error == Error::coordinator_not_available && wrong == Error::group_authorization_failed;
  if (wrong != Error::none && !is_undecided) return wrong;
  const Error of_session = check_session(message, nullptr);
  return of_session == Error::none ? Error::share_session_not_found : of_session;
}

// As a resource of Kafka's type GROUP.
template <class Message>
void route_to_group(const sdk::Request& request, sdk::RouteSink& out) {
  out.key(sdk::text("32/", groups::parse<Message>(request).group_id.value_or("")));
}

}  // namespace

void ShareGroups::route(const sdk::Request& request, sdk::RouteSink& out) const {
  if (groups::is_operator_request(request)) return groups::route_operator_request(request, out);
  if (is_state_request(request.api_key())) return route_state_request(request, out);
  switch (request.api_key()) {
    case DescribeRequest::api_key: return groups::route_description<DescribeRequest>(request, out);
    case ShareFetchRequest::api_key: return route_to_group<ShareFetchRequest>(request, out);
    case ShareAcknowledgeRequest::api_key:
      return route_to_group<ShareAcknowledgeRequest>(request, out);
    default: return out.key(groups::parse<HeartbeatRequest>(request).group_id);
  }
}

void ShareGroups::join(const sdk::Request& request, sdk::Parts parts, sdk::BytesSink& out) const {
  if (groups::is_assignor_request(request)) return groups::join_assignor_responses(parts, out);
  if (request.api_key() == DescribeOffsetsRequest::api_key) {
    return join_offsets_descriptions(request, parts, out);
  }
  groups::join_descriptions<DescribeResponse>(request, parts, out);
}

void ShareGroups::refuse(const sdk::Request& request, std::int16_t kafka_error,
                         std::string_view why, sdk::BytesSink& out) const {
  const Error error = protocol::to_coordinator_error(static_cast<Error>(kafka_error));
  if (groups::is_operator_request(request)) {
    return out.write(
        sdk::Bytes(groups::refuse_operator_request(request.api_key(), {error, std::string(why)})));
  }
  if (is_state_request(request.api_key())) {
    return out.write(
        sdk::Bytes(refuse_state_request(request, host(), settings().enabled(), error)));
  }
  switch (request.api_key()) {
    case DescribeRequest::api_key:
      return out.write(sdk::Bytes(groups::refuse_descriptions<DescribeResponse, DescribeRequest>(
          request, settings().enabled(), error)));
    case ShareFetchRequest::api_key:
      return out.write(sdk::Bytes(
          refuse_fetch(request.version(), error_of<ShareFetchRequest>(request, *this, error))));
    case ShareAcknowledgeRequest::api_key:
      return out.write(sdk::Bytes(refuse_acknowledge(
          request.version(), error_of<ShareAcknowledgeRequest>(request, *this, error))));
    default: return out.write(sdk::Bytes(refuse_heartbeat(request, *this, error)));
  }
}

}  // namespace muster::share
