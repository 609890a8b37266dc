// The bodies that heartbeats are answered with. Pure, any thread.
#pragma once

#include <muster/protocol/messages/streams_group_heartbeat_response.hpp>
#include <muster/protocol/types.hpp>

#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

#include "assignment/tasks.hpp"
#include "membership/endpoints.hpp"
#include "membership/status.hpp"
#include "refusal.hpp"

namespace muster::streams {

struct HeartbeatAnswer {
  std::string_view member_id;
  std::int32_t member_epoch = 0;
  std::int32_t heartbeat_interval_ms = 0;
  std::int32_t task_offset_interval_ms = 0;
  std::int64_t acceptable_recovery_lag = -1;
  std::vector<Status> statuses;
  const HeldTasks* tasks = nullptr;  // NULL: unchanged
  bool wants_description = false;
  std::int32_t endpoint_epoch = 0;
  std::optional<protocol::Buffer> endpoints;  // from encode_list(); nothing: unchanged
};

// Appends.
void encode(const HeartbeatAnswer& answer, std::int16_t version, protocol::Buffer& out);
void encode(const Refusal& refusal, std::int16_t version, protocol::Buffer& out);

}  // namespace muster::streams
