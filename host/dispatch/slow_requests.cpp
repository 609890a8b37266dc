#include "dispatch/slow_requests.hpp"

#include "dispatch/request_limits.hpp"

#include <muster/protocol/apis.hpp>
#include <muster/protocol/messages/list_offsets_request.hpp>

namespace muster::host {
namespace {

bool looks_up_timestamps(const muster_request& request) {
  constexpr std::int64_t max_timestamp = -3;
  const auto asked =
      protocol::decode<protocol::ListOffsetsRequest>(from_abi(request.body), request.version);
  if (!asked) return false;
  for (const auto& topic : asked->topics) {
    for (const auto& partition : topic.partitions) {
      if (partition.timestamp >= 0 || partition.timestamp == max_timestamp) return true;
    }
  }
  return false;
}

std::optional<SlowLane> lane_by_size(const muster_request& request) {
  if (request.body.size < large_request_bytes) return std::nullopt;
  return request.body.size < huge_request_bytes ? SlowLane::large : SlowLane::huge;
}

std::optional<SlowLane> lane_at_broker(const muster_request& request) {
  if (request.api_key == protocol::api::produce && request.body.size < huge_request_bytes) {
    const ProduceWork work = work_of_produce(request);
    if (work.is_large) return SlowLane::large;
    return work.is_compressed ? std::optional(SlowLane::compressed) : std::nullopt;
  }
  if (const auto lane = lane_by_size(request)) return lane;
  // A client gets the records from their files, whereas a plugin's Fetch reads them into memory.
  if (request.api_key == protocol::api::fetch && request.connection != 0) return std::nullopt;
  if (request.api_key == protocol::api::list_offsets && looks_up_timestamps(request)) {
    return SlowLane::compressed;
  }
  // A few bytes can create thousands of partitions, or ask for all of them.
  return SlowLane::small;
}

}  // namespace

std::optional<SlowLane> slow_lane_of(const ApiEntry& api, const muster_request& request,
                                     bool broker_relays) {
  // The response to a login changes the principal to which the request points.
  if (api.built_in == BuiltIn::sasl) return std::nullopt;
  if (api.built_in != BuiltIn::none || api.protocols != nullptr) return lane_by_size(request);
  if (!broker_relays) return lane_at_broker(request);
  // All that a relay does on a worker is to copy the request for the connection's thread.
  constexpr std::size_t slow_copy_bytes = std::size_t{16} << 20;
  return request.body.size >= slow_copy_bytes ? std::optional(SlowLane::huge) : std::nullopt;
}

}  // namespace muster::host
