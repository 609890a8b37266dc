// Reads a group's offsets, and finds the member and the end offset of each partition.
#include "admin/operations/group_reading.hpp"

#include "admin/operations/log_offsets.hpp"

#include <muster/protocol/messages/describe_share_group_offsets_request.hpp>
#include <muster/protocol/messages/describe_share_group_offsets_response.hpp>
#include <muster/protocol/messages/offset_fetch_request.hpp>
#include <muster/protocol/messages/offset_fetch_response.hpp>

#include <array>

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

using Batch = std::span<const GroupRow* const>;

template <class Response, class Request>
std::vector<Outcome<OffsetRows>> ask_for_rows(Client& client, Batch batch, const Request& request,
                                              std::int16_t newest = Request::max_version) {
  const auto reply = client.ask_loaded<Response>(request, error_of_group<Response>, newest);
  if (!reply) return {batch.size(), std::unexpected(reply.error())};
  const std::string api = client::api_name(Request::api_key);
  std::vector<Outcome<OffsetRows>> all(batch.size(),
                                       std::unexpected(Failure{api + " left the group out"}));
  for (const GroupOffsets& group : offsets_in(reply->message)) {
    const auto asked = std::ranges::find(batch, group.id, &GroupRow::id);
    if (asked == batch.end()) continue;
    Outcome<OffsetRows>& rows = all[static_cast<std::size_t>(asked - batch.begin())];
    if (group.error != 0) {
      rows = std::unexpected(kafka_failure(api, group.error));
      continue;
    }
    rows = OffsetRows();
    for (const PartitionOffset& at : group.partitions) {
      if (at.error == 0) (*rows)[{std::string(at.topic), at.partition}] = OffsetRow::of(at);
    }
  }
  return all;
}

std::vector<Outcome<OffsetRows>> read_offset_rows(Client& client, Batch batch) {
  std::vector<std::string_view> ids;
  for (const GroupRow* group : batch) ids.emplace_back(group->id);
  if (batch.front()->type == "share") {
    return ask_for_rows<protocol::DescribeShareGroupOffsetsResponse>(client, batch,
                                                                     share_offsets_request(ids));
  }
  if (client.version_of<protocol::OffsetFetchRequest>(last_fetch_by_name) < first_fetch_of_groups) {
    return {batch.size(),
            std::unexpected(Failure{"the server is too old to list all offsets of a group"})};
  }
  return ask_for_rows<protocol::OffsetFetchResponse>(client, batch, committed_offsets_request(ids),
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
  return std::move(read_committed(client, std::array{&group}).front());
}

std::vector<Outcome<CommittedOffsets>> read_committed(Client& client, Batch batch) {
  std::vector<Outcome<CommittedOffsets>> all;
  for (const Outcome<OffsetRows>& rows : read_offset_rows(client, batch)) {
    all.push_back(rows.transform([](const OffsetRows& read) {
      CommittedOffsets found;
      for (const auto& [key, row] : read) {
        if (row.committed) found.emplace(key, *row.committed);
      }
      return found;
    }));
  }
  return all;
}

void find_owners(GroupDescription& description) {
  OffsetRows rows;
  add_owners(description, rows);
  for (OffsetRow& row : description.offsets) row.member = rows[{row.topic, row.partition}].member;
}

void read_offsets(Client& client, GroupDescription& description) {
  const GroupRow& group = description.group;
  auto rows = std::move(read_offset_rows(client, std::array{&group}).front());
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
