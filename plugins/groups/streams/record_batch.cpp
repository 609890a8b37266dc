// Records in Kafka's formats. [shard]
#include "record_batch.hpp"

#include <common/tagged_fields.hpp>
#include <muster/protocol/codec.hpp>
#include <muster/protocol/records/streams_group_current_member_assignment_value.hpp>
#include <muster/protocol/records/streams_group_member_metadata_value.hpp>
#include <muster/protocol/records/streams_group_metadata_value.hpp>
#include <muster/protocol/records/streams_group_target_assignment_member_value.hpp>
#include <muster/protocol/records/streams_group_topology_key.hpp>

#include <bit>

namespace muster::streams {
namespace {

using CurrentValue = protocol::StreamsGroupCurrentMemberAssignmentValue;
using GroupValue = protocol::StreamsGroupMetadataValue;
using MemberValue = protocol::StreamsGroupMemberMetadataValue;
using TargetValue = protocol::StreamsGroupTargetAssignmentMemberValue;
using CurrentKey = protocol::StreamsGroupCurrentMemberAssignmentKey;
using MemberKey = protocol::StreamsGroupMemberMetadataKey;
using TargetKey = protocol::StreamsGroupTargetAssignmentMemberKey;
using TargetMetadataKey = protocol::StreamsGroupTargetAssignmentMetadataKey;

std::vector<CurrentValue::TaskIds> with_epochs(const ActiveTasks& tasks) {
  return groups::with_epochs(to_grouped<CurrentValue::TaskIds>(tasks), tasks);
}

std::vector<CurrentValue::TaskIds> without_epochs(const Tasks& tasks) {
  auto out = to_grouped<CurrentValue::TaskIds>(tasks);
  for (auto& group : out) group.assignment_epochs.reset();
  return out;
}

MemberValue to_value(const MemberMetadata& metadata) {
  MemberValue value;
  value.instance_id = metadata.instance_id;
  value.rack_id = metadata.rack_id;
  value.client_id = metadata.client_id;
  value.client_host = metadata.client_host;
  value.rebalance_timeout_ms = metadata.rebalance_timeout_ms;
  value.topology_epoch = metadata.topology_epoch;
  value.process_id = metadata.process_id;
  value.user_endpoint.reset();
  if (metadata.user_endpoint) {
    auto& endpoint = value.user_endpoint.emplace();
    endpoint.host = metadata.user_endpoint->host;
    endpoint.port = metadata.user_endpoint->port;
  }
  for (const auto& [key, tag] : metadata.client_tags) value.client_tags.push_back({key, tag});
  return value;
}

// The schema has no tagged fields of its own, so `value` ends with a count of 0.
void append_classic(const groups::ClassicMemberMetadata& classic, protocol::Buffer& value) {
  protocol::Buffer field;
  {
    protocol::Writer out(field);
    out.write_int32(classic.session_timeout_ms);
    out.write_count(classic.supported_protocols.size(), true);
    for (const auto& one : classic.supported_protocols) {
      out.write_string(one.name, true);
      out.write_bytes(one.metadata, true);
    }
  }
  groups::append_tagged_field(value, value.size() - 1, classic_member_tag, field);
}

GroupValue to_value(const GroupMetadata& metadata) {
  GroupValue value;
  value.epoch = metadata.epoch;
  value.metadata_hash = std::bit_cast<std::int64_t>(metadata.metadata_hash);
  value.validated_topology_epoch = metadata.validated_topology_epoch;
  auto& configs = value.last_assignment_configs.emplace();
  for (const auto& [key, config] : metadata.last_assignment_configs) {
    configs.push_back({key, config});
  }
  value.stored_description_topology_epoch = metadata.stored_description_topology_epoch;
  value.failed_description_topology_epoch = metadata.failed_description_topology_epoch;
  return value;
}

}  // namespace

void RecordBatch::member_metadata(std::string_view member, const MemberMetadata& metadata) {
  const auto value = to_value(metadata);
  protocol::Buffer bytes = protocol::encode_value(value);
  if (metadata.classic) append_classic(*metadata.classic, bytes);
  groups::append_join_time(metadata.joined_ms, value, bytes);
  add({protocol::encode_key(MemberKey{group_, member}), std::move(bytes)});
}

void RecordBatch::topology(const Topology& topology) {
  put(protocol::StreamsGroupTopologyKey{group_}, to_value(topology));
}

void RecordBatch::group_metadata(const GroupMetadata& metadata) {
  put(protocol::StreamsGroupMetadataKey{group_}, to_value(metadata));
}

void RecordBatch::target(std::string_view member, const TasksByRole& target) {
  put(TargetKey{group_, member}, TargetValue{to_grouped<TargetValue::TaskIds>(target.active),
                                             to_grouped<TargetValue::TaskIds>(target.standby),
                                             to_grouped<TargetValue::TaskIds>(target.warmup)});
}

void RecordBatch::current(std::string_view member, const CurrentAssignment& current) {
  CurrentValue value;
  value.member_epoch = current.epoch;
  value.previous_member_epoch = current.previous_epoch;
  value.state = static_cast<std::int8_t>(current.state);
  value.active_tasks = with_epochs(current.assigned.active);
  value.standby_tasks = without_epochs(current.assigned.standby);
  value.warmup_tasks = without_epochs(current.assigned.warmup);
  value.active_tasks_pending_revocation = with_epochs(current.pending_revocation.active);
  value.standby_tasks_pending_revocation = without_epochs(current.pending_revocation.standby);
  value.warmup_tasks_pending_revocation = without_epochs(current.pending_revocation.warmup);
  put(CurrentKey{group_, member}, value);
}

void RecordBatch::description(const DescriptionUpdate& update) {
  add({description_key(group_), description_value(update)});
}

void RecordBatch::whole_group(const Group& group) {
  for (const auto& [id, member] : group.members()) {
    if (member.metadata) member_metadata(id, *member.metadata);
  }
  if (group.topology) topology(*group.topology);
  group_metadata(group.metadata);
  for (const auto& [id, tasks] : group.targets()) target(id, tasks);
  target_metadata(group.assignment_epoch, group.assignment_timestamp_ms, group.made_by);
  for (const auto& [id, member] : group.members()) current(id, member.current);
  if (group.description) add({description_key(group_), *group.description});
}

void RecordBatch::remove_whole_group(const Group& group) {
  for (const auto& [id, member] : group.members()) remove(CurrentKey{group_, id});
  for (const auto& [id, member] : group.members()) remove(TargetKey{group_, id});
  remove(TargetMetadataKey{group_});
  for (const auto& [id, member] : group.members()) remove(MemberKey{group_, id});
  // Before the group, which it would bring back.
  if (group.description) add({description_key(group_), std::nullopt});
  remove(protocol::StreamsGroupMetadataKey{group_});
  remove(protocol::StreamsGroupTopologyKey{group_});
}

}  // namespace muster::streams
