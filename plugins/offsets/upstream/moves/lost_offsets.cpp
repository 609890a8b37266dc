#include "lost_offsets.hpp"

#include <set>
#include <utility>

namespace muster::upstream_offsets {

std::optional<SideCall> lost_offsets_call(std::string_view group, const FetchedOffsets& before,
                                          const FetchedOffsets& after,
                                          const Membership& placeholder) {
  std::set<std::pair<std::string_view, std::int32_t>> kept;
  for (const auto& topic : after.topics) {
    for (const auto& one : topic.partitions) kept.emplace(topic.name, one.partition_index);
  }
  protocol::OffsetCommitRequest request{.group_id = group,
                                        .generation_id_or_member_epoch = placeholder.generation,
                                        .member_id = placeholder.member_id,
                                        .group_instance_id = placeholder_instance};
  for (const auto& topic : before.topics) {
    for (const auto& one : topic.partitions) {
      if (one.committed_offset < 0 || kept.contains({topic.name, one.partition_index})) continue;
      if (request.topics.empty() || request.topics.back().name != topic.name) {
        request.topics.emplace_back().name = topic.name;
      }
      request.topics.back().partitions.push_back(
          {one.partition_index, one.committed_offset, one.committed_leader_epoch, one.metadata});
    }
  }
  return request.topics.empty() ? std::nullopt : std::optional{side_call(request)};
}

}  // namespace muster::upstream_offsets
