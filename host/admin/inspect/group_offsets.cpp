// Reads a group's offsets, and finds the member and the end offset of each partition.
#include "admin/inspect/group_reading.hpp"

#include "admin/inspect/log_offsets.hpp"

#include <muster/protocol/messages/describe_share_group_offsets_request.hpp>
#include <muster/protocol/messages/describe_share_group_offsets_response.hpp>
#include <muster/protocol/messages/offset_fetch_request.hpp>
#include <muster/protocol/messages/offset_fetch_response.hpp>

namespace muster::host {
namespace {

using protocol::OffsetFetchResponse;

constexpr std::int16_t groups_version = 8;  // from which OffsetFetch takes groups
constexpr std::int16_t newest_by_name = 9;  // the last one that names topics instead of their ids
constexpr std::int64_t no_offset = -1;

// Committed offsets, and the partitions that somebody has without one.
using OffsetRows = std::map<std::pair<std::string, std::int32_t>, OffsetRow>;

OffsetRow& row_at(OffsetRows& rows, const std::string& topic, std::int32_t partition) {
  OffsetRow& row = rows[{topic, partition}];
  row.topic = topic;
  row.partition = partition;
  return row;
}

Outcome<OffsetRows> committed_offsets(Client& client, const std::string& id) {
  protocol::OffsetFetchRequest request;
  auto& group = request.groups.emplace_back();
  group.group_id = id;
  group.topics = std::nullopt;
  const auto version = client.version_of<protocol::OffsetFetchRequest>(newest_by_name);
  if (!version || *version < groups_version) {
    return std::unexpected(Failure{"the host is too old to list all offsets of a group"});
  }
  const auto reply = client.ask_loaded<OffsetFetchResponse>(
      request, error_of_group<OffsetFetchResponse>, newest_by_name);
  if (!reply) return std::unexpected(reply.error());
  OffsetRows rows;
  for (const auto& told : reply->message.groups) {
    if (told.error_code != 0) return std::unexpected(kafka_failure("OffsetFetch", told.error_code));
    for (const auto& topic : told.topics) {
      for (const auto& partition : topic.partitions) {
        if (partition.error_code != 0 || partition.committed_offset == no_offset) continue;
        OffsetRow& row = row_at(rows, std::string(topic.name), partition.partition_index);
        row.committed = partition.committed_offset;
        row.metadata = partition.metadata.value_or("");
      }
    }
  }
  return rows;
}

// Of a share group: all below its start offset is done with.
Outcome<OffsetRows> start_offsets(Client& client, const std::string& id) {
  using Response = protocol::DescribeShareGroupOffsetsResponse;
  protocol::DescribeShareGroupOffsetsRequest request;
  request.groups.push_back({id, std::nullopt});
  const auto reply = client.ask_loaded<Response>(request, error_of_group<Response>);
  if (!reply) return std::unexpected(reply.error());
  OffsetRows rows;
  for (const auto& told : reply->message.groups) {
    if (told.error_code != 0) {
      return std::unexpected(kafka_failure("DescribeShareGroupOffsets", told.error_code));
    }
    for (const auto& topic : told.topics) {
      for (const auto& partition : topic.partitions) {
        if (partition.error_code != 0 || partition.start_offset == no_offset) continue;
        OffsetRow& row = row_at(rows, std::string(topic.topic_name), partition.partition_index);
        row.committed = partition.start_offset;
        if (partition.lag >= 0) row.told_lag = partition.lag;
      }
    }
  }
  return rows;
}

void add_owners(const GroupDescription& description, OffsetRows& rows) {
  std::map<std::string, std::vector<std::string>> inputs;
  for (const auto& [id, subtopology] : description.subtopologies) inputs[id] = subtopology.inputs();
  for (const MemberRow& member : description.members) {
    for (const PartitionsByTopic* held : {&member.active(), &member.revoking}) {
      for (const auto& [name, partitions] : *held) {
        for (const std::string& topic : member.tasks ? inputs[name] : std::vector{name}) {
          for (const std::int32_t partition : partitions) {
            std::string& members = row_at(rows, topic, partition).member;
            members += (members.empty() ? "" : ",") + member.id;
          }
        }
      }
    }
  }
}

}  // namespace

void read_offsets(Client& client, GroupDescription& description) {
  const GroupRow& group = description.group;
  auto rows =
      group.type == "share" ? start_offsets(client, group.id) : committed_offsets(client, group.id);
  if (!rows) {
    description.offsets_unknown = rows.error().what;
    return;
  }
  add_owners(description, *rows);
  TopicPartitions asked;
  for (const auto& [key, row] : *rows) asked[key.first].push_back(key.second);
  const auto ends = list_offsets(client, asked, latest_timestamp);
  if (!ends) description.ends_unknown = ends.error().what;
  const std::unexpected no_partition(
      error_name(protocol::code(protocol::Error::unknown_topic_or_partition)));
  for (auto& [key, row] : *rows) {
    if (!ends) {
      row.end = std::unexpected("not told");
    } else if (const auto at = ends->find(key); at != ends->end()) {
      row.end = at->second;
    }
    // An input topic can have fewer partitions than its sub-topology has tasks.
    if (group.type == "streams" && !row.committed && row.end == no_partition) continue;
    description.offsets.push_back(std::move(row));
  }
}

}  // namespace muster::host
