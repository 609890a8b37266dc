// The records that a decision collects before it is sure of them: a request that fails leaves no
// trace. In Kafka's formats; owner: one decision. [shard]
#pragma once

#include <common/record_batch.hpp>
#include <muster/protocol/records/consumer_group_current_member_assignment_key.hpp>
#include <muster/protocol/records/consumer_group_member_metadata_key.hpp>
#include <muster/protocol/records/consumer_group_metadata_key.hpp>
#include <muster/protocol/records/consumer_group_target_assignment_member_key.hpp>
#include <muster/protocol/records/consumer_group_target_assignment_metadata_key.hpp>
#include <muster/protocol/records/consumer_group_target_assignment_metadata_value.hpp>

#include <cstdint>
#include <string_view>

#include "membership/group.hpp"

namespace muster::consumer {

struct RecordTypes {
  static constexpr std::string_view name = "consumer";
  static constexpr std::int16_t steering_type = 0x3081;
  using GroupKey = protocol::ConsumerGroupMetadataKey;
  using MemberKey = protocol::ConsumerGroupMemberMetadataKey;
  using CurrentKey = protocol::ConsumerGroupCurrentMemberAssignmentKey;
  using TargetKey = protocol::ConsumerGroupTargetAssignmentMemberKey;
  using TargetMetadataKey = protocol::ConsumerGroupTargetAssignmentMetadataKey;
  using TargetMetadataValue = protocol::ConsumerGroupTargetAssignmentMetadataValue;
};

class RecordBatch : public groups::MemberRecords<RecordTypes> {
 public:
  using MemberRecords::MemberRecords;

  void member_metadata(std::string_view member, const MemberMetadata& metadata);
  void group_epoch(std::int32_t epoch, std::uint64_t metadata_hash);
  void target(std::string_view member, const Partitions& target);
  void current(std::string_view member, const CurrentAssignment& current);
  void regex(std::string_view regex, const ResolvedRegex& resolved);

  void remove_regex(std::string_view regex);
  void remove_partition_metadata();
  void remove_target_metadata();
  void remove_group_epoch();

  // A whole group as if written now, its tombstones, and those of an empty one; in Kafka's order.
  void whole_group(const Group& group);
  void remove_whole_group(const Group& group);
  void remove_empty_group(const Group& group);

  // Adds a record of the classic protocol.
  using MemberRecords::add;
};

}  // namespace muster::consumer
