// The records of a share group that a decision collects before it is sure of them, in Kafka's
// formats. Owner: one decision. [shard]
#pragma once

#include <common/record_batch.hpp>
#include <muster/protocol/records/share_group_current_member_assignment_key.hpp>
#include <muster/protocol/records/share_group_member_metadata_key.hpp>
#include <muster/protocol/records/share_group_metadata_key.hpp>
#include <muster/protocol/records/share_group_target_assignment_member_key.hpp>
#include <muster/protocol/records/share_group_target_assignment_metadata_key.hpp>
#include <muster/protocol/records/share_group_target_assignment_metadata_value.hpp>

#include <cstdint>
#include <string_view>

#include "membership/group.hpp"

namespace muster::share {

struct RecordTypes {
  static constexpr std::string_view name = "share";
  static constexpr std::int16_t steering_type = 0x3082;
  using GroupKey = protocol::ShareGroupMetadataKey;
  using MemberKey = protocol::ShareGroupMemberMetadataKey;
  using CurrentKey = protocol::ShareGroupCurrentMemberAssignmentKey;
  using TargetKey = protocol::ShareGroupTargetAssignmentMemberKey;
  using TargetMetadataKey = protocol::ShareGroupTargetAssignmentMetadataKey;
  using TargetMetadataValue = protocol::ShareGroupTargetAssignmentMetadataValue;
};

class RecordBatch : public groups::MemberRecords<RecordTypes> {
 public:
  using MemberRecords::MemberRecords;

  void member_metadata(std::string_view member, const MemberMetadata& metadata);
  void group_epoch(std::int32_t epoch, std::uint64_t metadata_hash);
  void target(std::string_view member, const groups::Partitions& target);
  void current(std::string_view member, const CurrentAssignment& current);
  void state_partitions(const StatePartitions& state);

  // A whole group as if written now, and its tombstones; in Kafka's order.
  void whole_group(const Group& group);
  void remove_whole_group(const Group& group);
};

}  // namespace muster::share
