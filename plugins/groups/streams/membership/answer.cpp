// The bodies that heartbeats are answered with. Pure, any thread.
#include "membership/answer.hpp"

#include <muster/protocol/codec.hpp>

namespace muster::streams {
namespace {

using HeartbeatBody = protocol::StreamsGroupHeartbeatResponse;

}  // namespace

void encode(const HeartbeatAnswer& answer, std::int16_t version, protocol::Buffer& out) {
  HeartbeatBody response;
  response.member_id = answer.member_id;
  response.member_epoch = answer.member_epoch;
  response.heartbeat_interval_ms = answer.heartbeat_interval_ms;
  response.task_offset_interval_ms = answer.task_offset_interval_ms;
  response.acceptable_recovery_lag = answer.acceptable_recovery_lag;
  for (const Status& status : answer.statuses) {
    response.status->push_back({static_cast<std::int8_t>(status.code), status.detail});
  }
  if (answer.tasks != nullptr) {
    response.active_tasks = to_grouped<HeartbeatBody::TaskIds>(answer.tasks->active);
    response.standby_tasks = to_grouped<HeartbeatBody::TaskIds>(answer.tasks->standby);
    response.warmup_tasks = to_grouped<HeartbeatBody::TaskIds>(answer.tasks->warmup);
  }
  response.topology_description_required = answer.wants_description;
  response.endpoint_information_epoch = answer.endpoint_epoch;
  protocol::encode(response, version, out);
  if (!answer.endpoints) return;
  // The body ends with a byte for the null list and a byte for no tagged fields.
  static_assert(HeartbeatBody::max_version == 1, "check that the list is still the last field");
  out.resize(out.size() - 2);
  out.reserve(out.size() + answer.endpoints->size() + 1);
  out.insert(out.end(), answer.endpoints->begin(), answer.endpoints->end());
  out.push_back(0);
}

void encode(const Refusal& refusal, std::int16_t version, protocol::Buffer& out) {
  HeartbeatBody response;
  response.error_code = static_cast<std::int16_t>(refusal.error);
  response.error_message = refusal.message;
  protocol::encode(response, version, out);
}

}  // namespace muster::streams
