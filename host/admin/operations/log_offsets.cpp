#include "admin/operations/log_offsets.hpp"

#include <muster/protocol/messages/list_offsets_request.hpp>
#include <muster/protocol/messages/list_offsets_response.hpp>
#include <muster/protocol/messages/metadata_request.hpp>
#include <muster/protocol/messages/metadata_response.hpp>

#include <set>

namespace muster::host {
namespace {

Reading no_offset(std::int16_t error) {
  return std::unexpected(Failure{error_name(error), ExitCode::failed, error});
}

// Stores the results in `offsets`. Returns the partitions that another broker leads.
Outcome<TopicPartitions> ask_for_offsets(Client& client, const TopicPartitions& partitions,
                                         std::int64_t timestamp, bool read_committed,
                                         PartitionOffsets& offsets) {
  TopicPartitions elsewhere;
  if (partitions.empty()) return elsewhere;
  auto request = log_offsets_request(partitions, timestamp);
  request.isolation_level = read_committed ? 1 : 0;
  const auto reply = client.ask<protocol::ListOffsetsResponse>(request);
  if (!reply) return std::unexpected(reply.error());
  for (const PartitionOffset& at : offsets_in(reply->message)) {
    offsets[{std::string(at.topic), at.partition}] =
        at.error == 0 ? at.offset : no_offset(at.error);
    if (at.error == code_of(Error::not_leader_or_follower)) {
      elsewhere[std::string(at.topic)].push_back(at.partition);
    }
  }
  return elsewhere;
}

}  // namespace

Outcome<std::map<client::Address, TopicPartitions>> split_by_leader(
    Client& client, const TopicPartitions& partitions) {
  protocol::MetadataRequest request;
  request.allow_auto_topic_creation = false;
  for (const auto& [name, indexes] : partitions) request.topics->emplace_back().name = name;
  const auto reply = client.ask<protocol::MetadataResponse>(request);
  if (!reply) return std::unexpected(reply.error());
  std::map<std::int32_t, client::Address> brokers;
  for (const auto& broker : reply->message.brokers) {
    brokers[broker.node_id] = {std::string(broker.host), static_cast<std::uint16_t>(broker.port)};
  }
  std::map<client::Address, TopicPartitions> split;
  for (const auto& topic : reply->message.topics) {
    const auto wanted = partitions.find(std::string(topic.name.value_or("")));
    if (wanted == partitions.end()) continue;
    const std::set indexes(wanted->second.begin(), wanted->second.end());
    for (const auto& partition : topic.partitions) {
      const auto leader = brokers.find(partition.leader_id);
      if (leader == brokers.end() || !indexes.contains(partition.partition_index)) continue;
      split[leader->second][wanted->first].push_back(partition.partition_index);
    }
  }
  return split;
}

Outcome<PartitionOffsets> list_offsets(Client& client, const TopicPartitions& partitions,
                                       std::int64_t timestamp, bool read_committed) {
  PartitionOffsets offsets;
  const auto elsewhere = ask_for_offsets(client, partitions, timestamp, read_committed, offsets);
  if (!elsewhere) return std::unexpected(elsewhere.error());
  if (elsewhere->empty() || client.is_local()) return offsets;
  const auto leaders = split_by_leader(client, *elsewhere);
  if (!leaders) return std::unexpected(leaders.error());
  for (const auto& [address, led] : *leaders) {
    const auto leader = client.broker(address);
    if (leader && ask_for_offsets(**leader, led, timestamp, read_committed, offsets)) continue;
    const Reading error = no_offset(code_of(Error::broker_not_available));
    for (const auto& [topic, indexes] : led) {
      for (const std::int32_t index : indexes) offsets[{topic, index}] = error;
    }
  }
  return offsets;
}

TopicPartitions partitions_in(std::span<OffsetRow* const> rows) {
  TopicPartitions all;
  for (const OffsetRow* row : rows) all[row->topic].push_back(row->partition);
  for (auto& [topic, partitions] : all) {
    std::ranges::sort(partitions);
    partitions.erase(std::ranges::unique(partitions).begin(), partitions.end());
  }
  return all;
}

Reading offset_of(const PartitionOffsets& offsets, const OffsetRow& row) {
  const auto found = offsets.find({row.topic, row.partition});
  return found != offsets.end() ? found->second : std::unexpected(Failure{"not in the response"});
}

Outcome<void> read_log_ranges(Client& client, std::span<OffsetRow* const> rows) {
  const auto ends = list_offsets(client, partitions_in(rows), latest_timestamp);
  std::vector<OffsetRow*> behind;
  for (OffsetRow* row : rows) {
    row->end = ends ? offset_of(*ends, *row) : std::unexpected(Failure{"not told"});
    if (row->end && row->position().value_or(0) < *row->end) behind.push_back(row);
  }
  if (!ends) return std::unexpected(ends.error());
  const auto starts = list_offsets(client, partitions_in(behind), earliest_timestamp);
  if (!starts) return std::unexpected(starts.error());
  for (OffsetRow* row : behind) row->start = offset_of(*starts, *row).value_or(0);
  return {};
}

}  // namespace muster::host
