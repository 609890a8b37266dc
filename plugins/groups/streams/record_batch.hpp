// The records that a decision collects before it is sure of them: a request that fails leaves no
// trace. In Kafka's formats, version 0 each; owner: one decision. [shard]
#pragma once

#include <common/record_batch.hpp>

#include <cstdint>
#include <string_view>

#include "membership/group.hpp"
#include "topology/description_record.hpp"

namespace muster::streams {

class RecordBatch : public groups::RecordBatch {
 public:
  explicit RecordBatch(std::string_view group) : groups::RecordBatch(group) {}

  // In the order in which a heartbeat writes them.
  void member_metadata(std::string_view member, const MemberMetadata& metadata);
  void topology(const Topology& topology);
  void group_metadata(const GroupMetadata& metadata);
  void target(std::string_view member, const TasksByRole& target);
  void target_metadata(std::int32_t epoch, std::int64_t timestamp_ms);
  void current(std::string_view member, const CurrentAssignment& current);
  void description(const DescriptionUpdate& update);

  // In the order Kafka removes a member: what it has, what it is meant to have, itself.
  void remove_member(std::string_view member);

  // A whole group as if written now, and its tombstones; in Kafka's order.
  void whole_group(const Group& group);
  void remove_whole_group(const Group& group);
};

}  // namespace muster::streams
