#include "start_offsets.hpp"

#include <muster/protocol/steering.hpp>

#include <deque>
#include <map>
#include <utility>

namespace muster::upstream_offsets {
namespace {

void drop_if(protocol::UnreadPartitions& starts, const auto& holds) {
  for (auto& topic : starts.topics) {
    std::erase_if(topic.partitions, [&](const auto& one) { return holds(topic.name, one); });
  }
  std::erase_if(starts.topics, [](const auto& topic) { return topic.partitions.empty(); });
}

}  // namespace

protocol::UnreadPartitions wanted_starts(const protocol::GroupSide::Move& record) {
  auto starts = protocol::decode<protocol::UnreadPartitions>(record.unread, 0)
                    .value_or(protocol::UnreadPartitions{});
  drop_if(starts, [&](std::string_view, const auto& one) {
    return !one.was_empty && !record.assumes_latest;
  });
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

protocol::UnreadPartitions without_committed(protocol::UnreadPartitions starts,
                                             const FetchedOffsets& offsets) {
  std::map<std::pair<std::string_view, std::int32_t>, std::int64_t> committed;
  for (const auto& topic : offsets.topics) {
    for (const auto& one : topic.partitions) {
      committed[{topic.name, one.partition_index}] =
          one.error_code == 0 ? one.committed_offset : INT64_MAX;
    }
  }
  drop_if(starts, [&](std::string_view topic, const auto& one) {
    const auto found = committed.find({topic, one.index});
    return found != committed.end() && protocol::is_usable_offset(found->second, one);
  });
  return starts;
}

std::string starts_text(const protocol::UnreadPartitions& starts) {
  constexpr std::size_t most_bytes = 1000;
  std::string text;
  for (const auto& topic : starts.topics) {
    for (const auto& one : topic.partitions) {
      if (text.size() > most_bytes) return text + " and more";
      text += sdk::text(text.empty() ? "" : ", ", topic.name, ':', one.index, " at ", one.end);
    }
  }
  return text;
}

SideCall starts_call(std::string_view group, const protocol::UnreadPartitions& starts,
                     const Move& move) {
  constexpr std::int16_t first_version_with_epochs = 9;
  std::deque<std::string> metadata;
  protocol::OffsetCommitRequest request{.group_id = group};
  for (const auto& topic : starts.topics) {
    request.topics.emplace_back().name = topic.name;
    for (const auto& one : topic.partitions) {
      request.topics.back().partitions.push_back(
          {.partition_index = one.index,
           .committed_offset = one.end,
           .committed_metadata = metadata.emplace_back(protocol::metadata_of_unread(one))});
    }
  }
  for (const auto& [id, member] : move.members()) {
    if (member.epoch <= 0 || member.is_released) continue;
    request.member_id = id;
    request.generation_id_or_member_epoch = member.epoch;
    if (!member.instance.empty()) request.group_instance_id = member.instance;
    if (member.speaks == GroupProtocol::classic) break;
    return side_call(request, first_version_with_epochs);
  }
  return side_call(request);
}

}  // namespace muster::upstream_offsets
