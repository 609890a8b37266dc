#include "net/rejoin_errors.hpp"

#include <muster/protocol/apis.hpp>
#include <muster/protocol/errors.hpp>
#include <muster/protocol/messages/consumer_group_heartbeat_response.hpp>
#include <muster/protocol/messages/offset_commit_response.hpp>

#include "net/small_message.hpp"

namespace muster::host {

std::optional<Buffer> with_epoch_errors(std::int16_t api_key, std::int16_t version, Bytes body) {
  using protocol::Error;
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
