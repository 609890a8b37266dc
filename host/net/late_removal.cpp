#include "net/late_removal.hpp"

#include <muster/protocol/apis.hpp>
#include <muster/protocol/errors.hpp>
#include <muster/protocol/messages/api_versions_request.hpp>
#include <muster/protocol/messages/streams_group_heartbeat_request.hpp>
#include <muster/protocol/messages/streams_group_heartbeat_response.hpp>

#include "net/small_message.hpp"

#include <algorithm>

namespace muster::host {

void LateRemoval::on_request(const muster_request& request) {
  const Bytes body = from_abi(request.body);
  if (request.api_key == protocol::api::api_versions) {
    const auto message = decode_small<protocol::ApiVersionsRequest>(body, request.version);
    is_java_ |= message && message->client_software_name == "apache-kafka-java";
  }
  if (!is_java_ || request.api_key != protocol::api::streams_group_heartbeat) return;
  const auto message = decode_small<protocol::StreamsGroupHeartbeatRequest>(body, request.version);
  if (!message) {
    has_tasks_ = true;
  } else if (message->member_epoch <= 0) {
    has_tasks_ = false;
  } else if (message->active_tasks) {
    has_tasks_ = std::ranges::any_of(*message->active_tasks,
                                     [](const auto& tasks) { return !tasks.partitions.empty(); });
  }
  if (!has_tasks_) unknown_since_ms_.reset();
}

bool LateRemoval::follows(std::int16_t api_key) const {
  return has_tasks_ && api_key == protocol::api::streams_group_heartbeat;
}

std::optional<Buffer> LateRemoval::amend(std::int16_t version, Bytes body, std::int64_t now_ms) {
  using protocol::Error;
  using Response = protocol::StreamsGroupHeartbeatResponse;
  const auto response = decode_small<Response>(body, version);
  if (!response || response->error_code != code(Error::unknown_member_id)) return std::nullopt;
  if (!unknown_since_ms_) unknown_since_ms_ = now_ms;
  if (now_ms >= *unknown_since_ms_ + delay_ms) return std::nullopt;
  Response retry = *response;
  retry.error_code = code(Error::coordinator_load_in_progress);
  return encode_message(retry, version);
}

}  // namespace muster::host
