#include "runtime/shard/member_log.hpp"

#include <muster/protocol/reader.hpp>
#include <muster/protocol/routed_group.hpp>

#include "runtime/api_kinds.hpp"
#include "runtime/kafka_error.hpp"
#include "runtime/member_fields.hpp"
#include "runtime/permissions.hpp"

namespace muster::host {
namespace {

bool ends_membership(Error error) {
  return error == Error::fenced_member_epoch || error == Error::fenced_instance_id ||
         error == Error::unknown_member_id || error == Error::illegal_generation ||
         error == Error::group_id_not_found;
}

std::int32_t last_rebalance(const Life* life, std::string_view group) {
  const History::Group* const found = life == nullptr ? nullptr : life->history.find(group);
  return found == nullptr || found->entries.empty() ? -1 : found->entries.back()->start.epoch;
}

}  // namespace

std::optional<Error> membership_error(const muster_request& request, Bytes response) {
  if (!is_session_api(request.api_key)) return std::nullopt;
  protocol::Reader in(response);
  if (has_throttle_time(request.api_key, request.version)) in.read_int32();
  return static_cast<Error>(in.read_int16());
}

bool rejects_member(const SpaceContext& space, const muster_request& request, Bytes response) {
  std::optional<Error> error = membership_error(request, response);
  if (!error && checks_membership(request.api_key)) {
    const protocol::StructLayout& layout = *protocol::response_layout(request.api_key);
    const SnapshotPtr topics = space.metadata->current();
    error =
        static_cast<Error>(read_member_fields(layout, request.version, response, *topics).error);
  }
  return error && (ends_membership(*error) || error == Error::stale_member_epoch ||
                   error == Error::unreleased_instance_id);
}

void log_member_response(const SpaceContext& space, const Life* life, const muster_request& request,
                         const Answer& answer, bool is_steady) {
  if (is_from_host(request)) return;  // A move probes with a member that does not exist.
  const auto& parts = answer.shared.parts();
  const bool is_in_parts = !parts.empty() && parts.front().data != nullptr;
  const Bytes response = is_in_parts ? from_abi(parts.front()) : answer.body;
  const std::optional<Error> error = membership_error(request, response);
  if ((is_steady && error == Error::none) || response.empty() || !space.is_traced) return;
  const std::string_view group = protocol::routed_group(request.api_key, from_abi(request.key));
  const bool fences = error && ends_membership(*error);
  const bool is_traced = !group.empty() && space.is_traced(group);
  if (!fences && !is_traced && !space.observer->logs_debug()) return;
  const protocol::ApiInfo* const api = protocol::find_api(request.api_key);
  if (api == nullptr) return;

  const SnapshotPtr topics = space.metadata->current();
  const MemberFields sent = read_member_fields(*protocol::request_layout(api->key), request.version,
                                               from_abi(request.body), *topics);
  const MemberFields told =
      read_member_fields(*protocol::response_layout(api->key), request.version, response, *topics);
  const bool changes = error && (told.assignment || (told.epoch && told.epoch != sent.epoch));
  if (!sent.member || (told.error == 0 && !changes)) return;
  space.observer->member_event(
      {.api = api->name,
       .group = group,
       .member = sent.member->empty() ? told.member.value_or("") : *sent.member,
       .client_id = from_abi(request.client_id),
       .epoch = sent.epoch.value_or(-1),
       .new_epoch = told.epoch.value_or(sent.epoch.value_or(-1)),
       .group_epoch = last_rebalance(life, group),
       .error = told.error,
       .detail = told.error != 0   ? told.error_message
                 : told.assignment ? std::string_view(*told.assignment)
                                   : "unchanged",
       .is_fence = fences && sent.epoch.value_or(1) > 0,
       .is_traced = is_traced});
}

}  // namespace muster::host
