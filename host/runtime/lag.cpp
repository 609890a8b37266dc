#include "runtime/lag.hpp"

#include <muster/protocol/messages/describe_share_group_offsets_request.hpp>
#include <muster/protocol/messages/describe_share_group_offsets_response.hpp>
#include <muster/protocol/messages/list_offsets_request.hpp>
#include <muster/protocol/messages/list_offsets_response.hpp>
#include <muster/protocol/messages/offset_fetch_request.hpp>
#include <muster/protocol/messages/offset_fetch_response.hpp>

#include <base/names.hpp>

#include <algorithm>

namespace muster::host {
namespace {

void add_unless_absent(GroupOffsets& group, const PartitionOffset& found) {
  constexpr std::int64_t absent = -1;
  if (found.error != 0 || found.offset != absent) group.partitions.push_back(found);
}

// `entry` is a group of the response, or the response itself if it is about one group.
template <class Entry>
GroupOffsets committed_offsets_in(std::string_view id, const Entry& entry) {
  GroupOffsets group{id, entry.error_code};
  if (base::is_state_name(id)) return group;  // Its offsets only carry metadata.
  for (const auto& topic : entry.topics) {
    for (const auto& at : topic.partitions) {
      add_unless_absent(group, {topic.name, at.partition_index, at.error_code, at.committed_offset,
                                at.metadata.value_or("")});
    }
  }
  return group;
}

}  // namespace

protocol::OffsetFetchRequest committed_offsets_request(std::span<const std::string_view> groups) {
  protocol::OffsetFetchRequest request{.topics = std::nullopt};
  if (groups.size() == 1) request.group_id = groups.front();
  for (const std::string_view id : groups) {
    request.groups.push_back({.group_id = id, .topics = std::nullopt});
  }
  return request;
}

protocol::DescribeShareGroupOffsetsRequest share_offsets_request(
    std::span<const std::string_view> groups) {
  protocol::DescribeShareGroupOffsetsRequest request;
  for (const std::string_view id : groups) {
    request.groups.push_back({.group_id = id, .topics = std::nullopt});
  }
  return request;
}

protocol::ListOffsetsRequest log_offsets_request(const TopicPartitions& partitions,
                                                 std::int64_t timestamp) {
  protocol::ListOffsetsRequest request{.replica_id = -1, .timeout_ms = 5000};
  for (const auto& [name, indexes] : partitions) {
    auto& topic = request.topics.emplace_back();
    topic.name = name;
    for (const std::int32_t index : indexes) {
      topic.partitions.push_back({.partition_index = index, .timestamp = timestamp});
    }
  }
  return request;
}

std::vector<GroupOffsets> offsets_in(const protocol::OffsetFetchResponse& response) {
  std::vector<GroupOffsets> groups;
  if (response.groups.empty()) groups.push_back(committed_offsets_in({}, response));
  for (const auto& entry : response.groups) {
    groups.push_back(committed_offsets_in(entry.group_id, entry));
  }
  return groups;
}

std::vector<GroupOffsets> offsets_in(const protocol::DescribeShareGroupOffsetsResponse& response) {
  std::vector<GroupOffsets> groups;
  for (const auto& entry : response.groups) {
    GroupOffsets& group = groups.emplace_back(GroupOffsets{entry.group_id, entry.error_code});
    for (const auto& topic : entry.topics) {
      for (const auto& at : topic.partitions) {
        PartitionOffset found{topic.topic_name, at.partition_index, at.error_code, at.start_offset};
        if (at.lag >= 0) found.lag = at.lag;
        add_unless_absent(group, found);
      }
    }
  }
  return groups;
}

std::vector<PartitionOffset> offsets_in(const protocol::ListOffsetsResponse& response) {
  std::vector<PartitionOffset> offsets;
  for (const auto& topic : response.topics) {
    for (const auto& at : topic.partitions) {
      offsets.push_back({topic.name, at.partition_index, at.error_code, at.offset});
    }
  }
  return offsets;
}

std::int64_t lag_between(std::int64_t committed, std::int64_t end) {
  // A client can commit any number, and a negative one could overflow.
  const std::int64_t position = std::max<std::int64_t>(committed, 0);
  return end > position ? end - position : 0;
}

}  // namespace muster::host
