// Reads a group's offsets, and finds the member and the end offset of each partition.
#include "admin/operations/group_reading.hpp"

#include "admin/operations/log_offsets.hpp"

#include <muster/protocol/messages/describe_share_group_offsets_request.hpp>
#include <muster/protocol/messages/describe_share_group_offsets_response.hpp>
#include <muster/protocol/messages/offset_fetch_request.hpp>
#include <muster/protocol/messages/offset_fetch_response.hpp>

namespace muster::host {
namespace {

// Committed offsets, and the partitions that somebody has without one.
using OffsetRows = std::map<std::pair<std::string, std::int32_t>, OffsetRow>;

OffsetRow& row_at(OffsetRows& rows, const std::string& topic, std::int32_t partition) {
  OffsetRow& row = rows[{topic, partition}];
  row.topic = topic;
  row.partition = partition;
  return row;
}

template <class Response, class Request>
Outcome<OffsetRows> ask_for_rows(Client& client, const Request& request,
                                 std::int16_t newest = Request::max_version) {
  const auto reply = client.ask_loaded<Response>(request, error_of_group<Response>, newest);
  if (!reply) return std::unexpected(reply.error());
  OffsetRows rows;
  for (const GroupOffsets& group : offsets_in(reply->message)) {
    if (group.error != 0) {
      return std::unexpected(kafka_failure(client::api_name(Request::api_key), group.error));
    }
    for (const PartitionOffset& at : group.partitions) {
      if (at.error == 0) rows[{std::string(at.topic), at.partition}] = OffsetRow::of(at);
    }
  }
  return rows;
}

Outcome<OffsetRows> read_offset_rows(Client& client, const GroupRow& group) {
  const std::string_view ids[] = {group.id};
  if (group.type == "share") {
    return ask_for_rows<protocol::DescribeShareGroupOffsetsResponse>(client,
                                                                     share_offsets_request(ids));
  }
  if (client.version_of<protocol::OffsetFetchRequest>(last_fetch_by_name) < first_fetch_of_groups) {
    return std::unexpected(Failure{"the server is too old to list all offsets of a group"});
  }
  return ask_for_rows<protocol::OffsetFetchResponse>(client, committed_offsets_request(ids),
                                                     last_fetch_by_name);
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

Outcome<CommittedOffsets> read_committed(Client& client, const GroupRow& group) {
  const auto rows = read_offset_rows(client, group);
  if (!rows) return std::unexpected(rows.error());
  CommittedOffsets found;
  for (const auto& [key, row] : *rows) {
    if (row.committed) found.emplace(key, *row.committed);
  }
  return found;
}

void find_owners(GroupDescription& description) {
  OffsetRows rows;
  add_owners(description, rows);
  for (OffsetRow& row : description.offsets) row.member = rows[{row.topic, row.partition}].member;
}

void read_offsets(Client& client, GroupDescription& description) {
  const GroupRow& group = description.group;
  auto rows = read_offset_rows(client, group);
  if (!rows) {
    description.offsets_unknown = rows.error().what;
    return;
  }
  add_owners(description, *rows);
  std::vector<OffsetRow*> asked;
  for (auto& [key, row] : *rows) asked.push_back(&row);
  if (const auto read = read_log_ranges(client, asked); !read) {
    description.ends_unknown = read.error().what;
  }
  for (auto& [key, row] : *rows) {
    // An input topic can have fewer partitions than its sub-topology has tasks.
    if (group.type == "streams" && !row.committed && row.lacks_partition()) continue;
    description.offsets.push_back(std::move(row));
  }
}

}  // namespace muster::host
