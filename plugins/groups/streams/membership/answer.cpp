// The bodies that heartbeats are answered with. Pure, any thread.
#include "membership/answer.hpp"

#include <muster/protocol/codec.hpp>

namespace muster::streams {
namespace {

using HeartbeatBody = protocol::StreamsGroupHeartbeatResponse;

std::vector<HeartbeatBody::TopicPartition> to_message(
    const std::vector<PartitionsOfTopic>& topics) {
  std::vector<HeartbeatBody::TopicPartition> out;
  out.reserve(topics.size());
  for (const PartitionsOfTopic& of : topics) out.push_back({of.topic, of.partitions});
  return out;
}

std::vector<HeartbeatBody::EndpointToPartitions> to_message(
    const std::vector<EndpointPartitions>& endpoints) {
  std::vector<HeartbeatBody::EndpointToPartitions> out;
  out.reserve(endpoints.size());
  for (const EndpointPartitions& from : endpoints) {
    auto& to = out.emplace_back();
    to.user_endpoint.host = from.endpoint.host;
    to.user_endpoint.port = from.endpoint.port;
    to.active_partitions = to_message(from.active);
    to.standby_partitions = to_message(from.standby);
  }
  return out;
}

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
  if (answer.endpoints) response.partitions_by_user_endpoint = to_message(*answer.endpoints);
  protocol::encode(response, version, out);
}

void encode(const Refusal& refusal, std::int16_t version, protocol::Buffer& out) {
  HeartbeatBody response;
  response.error_code = static_cast<std::int16_t>(refusal.error);
  response.error_message = refusal.message;
  protocol::encode(response, version, out);
}

}  // namespace muster::streams
