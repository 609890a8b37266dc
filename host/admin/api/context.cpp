#include "admin/api/context.hpp"

#include <muster/protocol/errors.hpp>

#include <nlohmann/json.hpp>

namespace muster::host {
namespace {

HttpStatus http_status_of(const Failure& failure) {
  using enum protocol::Error;
  if (failure.kafka_error == 0) {
    if (failure.code == ExitCode::usage) return HttpStatus::bad_request;
    return failure.code == ExitCode::unreachable ? HttpStatus::unavailable : HttpStatus::conflict;
  }
  switch (static_cast<protocol::Error>(failure.kafka_error)) {
    case group_id_not_found:
    case invalid_group_id: return HttpStatus::not_found;
    case invalid_config:
    case unsupported_assignor: return HttpStatus::bad_request;
    case broker_not_available:
    case coordinator_load_in_progress:
    case coordinator_not_available:
    case kafka_storage_error:
    case leader_not_available:
    case network_exception:
    case not_coordinator:
    case not_leader_or_follower:
    case request_timed_out: return HttpStatus::unavailable;
    default: return HttpStatus::conflict;
  }
}

}  // namespace

AdminResponse json_response(const nlohmann::ordered_json& json) {
  return {
      .type = json_content_type,
      .body = json.dump(2, ' ', false, nlohmann::ordered_json::error_handler_t::replace) + "\n"};
}

AdminResponse failure_response(const Failure& failure) {
  return error_response(http_status_of(failure), failure.what);
}

QueryParameter offset_parameter() { return integer_parameter("offset", 0, 0); }

QueryParameter limit_parameter() { return integer_parameter("limit", 100, 1, 1000); }

}  // namespace muster::host
