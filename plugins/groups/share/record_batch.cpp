// Records in Kafka's formats, version 0 each. [shard]
#include "record_batch.hpp"

#include <common/tagged_fields.hpp>
#include <muster/protocol/records/share_group_current_member_assignment_value.hpp>
#include <muster/protocol/records/share_group_member_metadata_value.hpp>
#include <muster/protocol/records/share_group_metadata_value.hpp>
#include <muster/protocol/records/share_group_state_partition_metadata_key.hpp>
#include <muster/protocol/records/share_group_target_assignment_member_value.hpp>

#include <bit>
#include <utility>

namespace muster::share {
namespace {

using CurrentKey = protocol::ShareGroupCurrentMemberAssignmentKey;
using CurrentValue = protocol::ShareGroupCurrentMemberAssignmentValue;
using GroupKey = protocol::ShareGroupMetadataKey;
using MemberKey = protocol::ShareGroupMemberMetadataKey;
using StateKey = protocol::ShareGroupStatePartitionMetadataKey;
using TargetKey = protocol::ShareGroupTargetAssignmentMemberKey;
using TargetMetadataKey = protocol::ShareGroupTargetAssignmentMetadataKey;
using TargetValue = protocol::ShareGroupTargetAssignmentMemberValue;

protocol::ShareGroupMemberMetadataValue to_value(const MemberMetadata& metadata) {
  protocol::ShareGroupMemberMetadataValue value;
  value.rack_id = metadata.rack_id;
  value.client_id = metadata.client_id;
  value.client_host = metadata.client_host;
  value.subscribed_topic_names.assign(metadata.names().begin(), metadata.names().end());
  return value;
}

}  // namespace

void RecordBatch::member_metadata(std::string_view member, const MemberMetadata& metadata) {
  const auto value = to_value(metadata);
  protocol::Buffer bytes = protocol::encode_value(value);
  groups::append_join_time(metadata.joined_ms, value, bytes);
  add({protocol::encode_key(MemberKey{group_, member}), std::move(bytes)});
}

void RecordBatch::group_epoch(std::int32_t epoch, std::uint64_t metadata_hash) {
  put(GroupKey{group_},
      protocol::ShareGroupMetadataValue{epoch, std::bit_cast<std::int64_t>(metadata_hash)});
}

void RecordBatch::target(std::string_view member, const groups::Partitions& target) {
  put(TargetKey{group_, member},
      TargetValue{groups::to_grouped<TargetValue::TopicPartition>(target)});
}

void RecordBatch::current(std::string_view member, const CurrentAssignment& current) {
  CurrentValue value;
  value.member_epoch = current.epoch;
  value.previous_member_epoch = current.previous_epoch;
  value.state = static_cast<std::int8_t>(current.state);
  value.assigned_partitions = groups::to_grouped<CurrentValue::TopicPartitions>(current.assigned);
  put(CurrentKey{group_, member}, value);
}

void RecordBatch::state_partitions(const StatePartitions& state) {
  protocol::Buffer bytes = protocol::encode_value(to_value(state));
  append_copies(state.copies, bytes);
  add({protocol::encode_key(StateKey{group_}), std::move(bytes)});
}

void RecordBatch::whole_group(const Group& group) {
  for (const auto& [id, member] : group.members()) member_metadata(id, member.metadata);
  group_epoch(group.epoch, group.metadata_hash);
  for (const auto& [id, partitions] : group.targets()) target(id, partitions);
  target_metadata(group.assignment_epoch, group.assignment_timestamp_ms, group.made_by);
  for (const auto& [id, member] : group.members()) current(id, member.current);
  if (group.state_partitions()) state_partitions(*group.state_partitions());
}

void RecordBatch::remove_whole_group(const Group& group) {
  for (const auto& [id, member] : group.members()) remove(CurrentKey{group_, id});
  for (const auto& [id, target] : group.targets()) remove(TargetKey{group_, id});
  remove(TargetMetadataKey{group_});
  for (const auto& [id, member] : group.members()) remove(MemberKey{group_, id});
  remove(StateKey{group_});
  remove(GroupKey{group_});
}

}  // namespace muster::share
