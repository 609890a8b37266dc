// The records that a decision collects before it is sure of them: a request that fails leaves no
// trace. In Kafka's formats, version 0 each; owner: one decision. [shard]
#pragma once

#include <common/record_batch.hpp>
#include <muster/protocol/records/streams_group_current_member_assignment_key.hpp>
#include <muster/protocol/records/streams_group_member_metadata_key.hpp>
#include <muster/protocol/records/streams_group_metadata_key.hpp>
#include <muster/protocol/records/streams_group_target_assignment_member_key.hpp>
#include <muster/protocol/records/streams_group_target_assignment_metadata_key.hpp>
#include <muster/protocol/records/streams_group_target_assignment_metadata_value.hpp>

#include <cstdint>
#include <string_view>

#include "membership/group.hpp"
#include "topology/description_record.hpp"

namespace muster::streams {

// Kafka's member record has no field for what a classic member brings, so Muster adds this tagged
// field: the session timeout, and the name and metadata of each protocol. Other readers skip it.
inline constexpr std::uint32_t classic_member_tag = 32700;

struct RecordTypes {
  static constexpr std::string_view name = "streams";
  static constexpr std::int16_t steering_type = 0x3083;
  using GroupKey = protocol::StreamsGroupMetadataKey;
  using MemberKey = protocol::StreamsGroupMemberMetadataKey;
  using CurrentKey = protocol::StreamsGroupCurrentMemberAssignmentKey;
  using TargetKey = protocol::StreamsGroupTargetAssignmentMemberKey;
  using TargetMetadataKey = protocol::StreamsGroupTargetAssignmentMetadataKey;
  using TargetMetadataValue = protocol::StreamsGroupTargetAssignmentMetadataValue;
};

class RecordBatch : public groups::MemberRecords<RecordTypes> {
 public:
  using MemberRecords::MemberRecords;

  // In the order in which a heartbeat writes them.
  void member_metadata(std::string_view member, const MemberMetadata& metadata);
  void topology(const Topology& topology);
  void group_metadata(const GroupMetadata& metadata);
  void target(std::string_view member, const TasksByRole& target);
  void current(std::string_view member, const CurrentAssignment& current);
  void description(const DescriptionUpdate& update);

  // Adds a record of the classic protocol.
  using MemberRecords::add;

  // A whole group as if written now, and its tombstones; in Kafka's order.
  void whole_group(const Group& group);
  void remove_whole_group(const Group& group);
};

}  // namespace muster::streams
