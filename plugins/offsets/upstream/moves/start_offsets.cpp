#include "start_offsets.hpp"

#include <set>
#include <utility>

namespace muster::upstream_offsets {

protocol::UnreadPartitions wanted_starts(const protocol::GroupSide::Move& record) {
  auto starts = protocol::decode<protocol::UnreadPartitions>(record.unread, 0)
                    .value_or(protocol::UnreadPartitions{});
  for (auto& topic : starts.topics) {
    std::erase_if(topic.partitions,
                  [&](const auto& one) { return !one.was_empty && !record.assumes_latest; });
  }
  std::erase_if(starts.topics, [](const auto& topic) { return topic.partitions.empty(); });
  return starts;
}

SideCall offsets_call(std::string_view group, bool require_stable) {
  protocol::OffsetFetchRequest request;
  request.require_stable = require_stable;
  request.groups.push_back({.group_id = group, .topics = std::nullopt});
  return side_call(request);
}

std::optional<FetchedOffsets> read_offsets(const Reply& reply) {
  auto response = reply.decode<protocol::OffsetFetchResponse>(by_name_version);
  if (!response || response->groups.size() != 1 || response->groups.front().error_code != 0) {
    return std::nullopt;
  }
  return std::move(response->groups.front());
}

std::optional<SideCall> starts_call(std::string_view group,
                                    const protocol::UnreadPartitions& starts,
                                    const FetchedOffsets& offsets, const Move& move) {
  constexpr std::int16_t first_version_with_epochs = 9;
  std::set<std::pair<std::string_view, std::int32_t>> committed;
  for (const auto& topic : offsets.topics) {
    for (const auto& one : topic.partitions) {
      if (one.committed_offset >= 0 || one.error_code != 0) {
        committed.emplace(topic.name, one.partition_index);
      }
    }
  }
  protocol::OffsetCommitRequest request{.group_id = group};
  for (const auto& topic : starts.topics) {
    for (const auto& one : topic.partitions) {
      if (committed.contains({topic.name, one.index})) continue;
      if (request.topics.empty() || request.topics.back().name != topic.name) {
        request.topics.emplace_back().name = topic.name;
      }
      request.topics.back().partitions.push_back({one.index, one.end});
    }
  }
  if (request.topics.empty()) return std::nullopt;
  for (const auto& [id, member] : move.members()) {
    if (member.epoch <= 0) continue;
    request.member_id = id;
    request.generation_id_or_member_epoch = member.epoch;
    if (!member.instance.empty()) request.group_instance_id = member.instance;
    if (member.speaks == GroupProtocol::classic) break;
    return side_call(request, first_version_with_epochs);
  }
  return side_call(request);
}

}  // namespace muster::upstream_offsets
