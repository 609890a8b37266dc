#include "net/removal_errors.hpp"

#include <muster/protocol/apis.hpp>
#include <muster/protocol/errors.hpp>
#include <muster/protocol/messages/consumer_group_heartbeat_response.hpp>
#include <muster/protocol/messages/offset_commit_response.hpp>
#include <muster/protocol/messages/streams_group_heartbeat_request.hpp>
#include <muster/protocol/messages/streams_group_heartbeat_response.hpp>

#include <algorithm>

#include "net/small_message.hpp"

namespace muster::host {
namespace {

// Platformatic makes up a UUID with hyphens. Other clients and the coordinator write Base64.
bool has_platformatic_id(const muster_request& request) {
  constexpr std::int16_t first_commit_with_epochs = 9;
  const bool is_commit = request.api_key == protocol::api::offset_commit &&
                         request.version >= first_commit_with_epochs;
  if (!is_commit && request.api_key != protocol::api::consumer_group_heartbeat) return false;
  protocol::Reader in(from_abi(request.body));
  in.read_string(true);            // the group
  if (is_commit) in.read_int32();  // the epoch
  const std::string_view id = in.read_string(true);
  return id.size() == 36 && id[8] == '-' && id[13] == '-' && id[18] == '-' && id[23] == '-';
}

}  // namespace

void RemovalErrors::on_request(const ClientProfile& client, const muster_request& request) {
  if (client.may_ignore_removal && !is_platformatic_)
    is_platformatic_ = has_platformatic_id(request);
  if (!client.needs_late_removal || request.api_key != protocol::api::streams_group_heartbeat)
    return;
  const auto message =
      decode_small<protocol::StreamsGroupHeartbeatRequest>(from_abi(request.body), request.version);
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

std::optional<Buffer> RemovalErrors::amend(std::int16_t api_key, std::int16_t version, Bytes body,
                                           std::int64_t now_ms) {
  using protocol::Error;
  constexpr std::int64_t streams_delay_ms = 2'000;
  bool has_changed = false;
  const auto replace = [&](std::int16_t& error, Error by) {
    if (error != code(Error::unknown_member_id)) return;
    error = code(by);
    has_changed = true;
  };
  if (has_tasks_ && api_key == protocol::api::streams_group_heartbeat) {
    auto response = decode_small<protocol::StreamsGroupHeartbeatResponse>(body, version);
    if (response) replace(response->error_code, Error::coordinator_load_in_progress);
    if (has_changed && !unknown_since_ms_) unknown_since_ms_ = now_ms;
    if (has_changed && now_ms < *unknown_since_ms_ + streams_delay_ms)
      return encode_message(*response, version);
  } else if (is_platformatic_ && api_key == protocol::api::consumer_group_heartbeat) {
    auto response = decode_small<protocol::ConsumerGroupHeartbeatResponse>(body, version);
    if (response) replace(response->error_code, Error::fenced_member_epoch);
    if (has_changed) return encode_message(*response, version);
  } else if (is_platformatic_ && api_key == protocol::api::offset_commit) {
    auto response = decode_small<protocol::OffsetCommitResponse>(body, version);
    if (!response) return std::nullopt;
    for (auto& topic : response->topics) {
      for (auto& one : topic.partitions) replace(one.error_code, Error::stale_member_epoch);
    }
    if (has_changed) return encode_message(*response, version);
  }
  return std::nullopt;
}

}  // namespace muster::host
