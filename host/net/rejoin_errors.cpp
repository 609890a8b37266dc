#include "net/rejoin_errors.hpp"

#include <muster/protocol/apis.hpp>
#include <muster/protocol/errors.hpp>
#include <muster/protocol/messages/api_versions_request.hpp>
#include <muster/protocol/messages/consumer_group_heartbeat_response.hpp>
#include <muster/protocol/messages/offset_commit_response.hpp>

#include "net/small_message.hpp"

namespace muster::host {

void RejoinErrors::on_request(const muster_request& request) {
  constexpr std::int16_t first_commit_with_epochs = 9;
  if (client_ != Client::unknown) return;
  if (request.api_key == protocol::api::api_versions) {
    const auto message =
        decode_small<protocol::ApiVersionsRequest>(from_abi(request.body), request.version);
    const std::string_view name = message ? message->client_software_name : "";
    if (!name.empty() && name != "platformatic-kafka") client_ = Client::other;
    return;
  }
  const bool is_commit = request.api_key == protocol::api::offset_commit &&
                         request.version >= first_commit_with_epochs;
  if (!is_commit && request.api_key != protocol::api::consumer_group_heartbeat) return;
  protocol::Reader in(from_abi(request.body));
  in.read_string(true);  // the group
  const std::size_t epoch_bytes = is_commit ? sizeof(std::int32_t) : 0;
  if (!in.ok() || in.remaining() < epoch_bytes) return;
  // It makes up a UUID with hyphens. Other clients and the coordinator write theirs in Base64.
  const std::string_view id = protocol::Reader(in.rest().subspan(epoch_bytes)).read_string(true);
  if (id.size() == 36 && id[8] == '-' && id[13] == '-' && id[18] == '-' && id[23] == '-')
    client_ = Client::platformatic;
}

std::optional<Buffer> RejoinErrors::amend(std::int16_t api_key, std::int16_t version,
                                          Bytes body) const {
  using protocol::Error;
  if (client_ != Client::platformatic) return std::nullopt;
  bool has_changed = false;
  const auto replace = [&](std::int16_t& error, Error by) {
    if (error != code(Error::unknown_member_id)) return;
    error = code(by);
    has_changed = true;
  };
  if (api_key == protocol::api::consumer_group_heartbeat) {
    auto response = decode_small<protocol::ConsumerGroupHeartbeatResponse>(body, version);
    if (response) replace(response->error_code, Error::fenced_member_epoch);
    if (has_changed) return encode_message(*response, version);
  } else if (api_key == protocol::api::offset_commit) {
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
