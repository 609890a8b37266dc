#include "admin/operations/first_readable.hpp"

#include "admin/operations/client.hpp"
#include "admin/operations/log_offsets.hpp"

#include <muster/protocol/messages/fetch_request.hpp>

#include <algorithm>
#include <utility>

namespace muster::host {
namespace {

Outcome<Client*> client_of_leader(Client& client, const TopicPartitions& one_partition) {
  if (client.is_local()) return &client;
  // Only the leader tells offsets.
  const auto ends = list_offsets(client, one_partition, latest_timestamp);
  if (!ends) return std::unexpected(ends.error());
  for (const auto& [partition, end] : *ends) {
    if (!end) return std::unexpected(end.error());
  }
  const auto leaders = split_by_leader(client, one_partition);
  if (!leaders) return std::unexpected(leaders.error());
  // Behind a tunnel, the first broker may be a leader whose own address cannot be reached.
  return leaders->empty() ? &client : client.broker(leaders->begin()->first).value_or(&client);
}

}  // namespace

Outcome<FirstReadable> first_readable(Client& client,
                                      const std::pair<std::string, std::int32_t>& partition,
                                      std::int64_t offset, ReadIsolation isolation) {
  constexpr int most_fetches = 1000;
  const std::string what = "cannot read " + partition.first + "-" +
                           std::to_string(partition.second) + " at offset " +
                           std::to_string(offset);
  const TopicPartitions named{{partition.first, {partition.second}}};
  protocol::FetchRequest request;
  request.isolation_level = static_cast<std::int8_t>(isolation);
  request.topics.emplace_back().topic = partition.first;
  auto& asked = request.topics.back().partitions.emplace_back();
  asked.partition = partition.second;
  asked.partition_max_bytes = request.max_bytes = 1 << 20;
  Client* broker = &client;
  bool has_sought_leader = false;
  for (int fetches = 0; fetches < most_fetches; ++fetches) {
    asked.fetch_offset = offset;
    const auto reply = broker->ask<protocol::FetchResponse>(request, newest_fetch_by_name);
    if (!reply) return std::unexpected(reply.error());
    const auto& topics = reply->message.responses;
    if (topics.empty() || topics.front().partitions.empty()) {
      return std::unexpected(Failure{what + ": the response lacks the partition"});
    }
    const auto& fetched = topics.front().partitions.front();
    // A follower responds too, but may lack the newest records.
    if (!has_sought_leader && fetched.records.value_or(protocol::Bytes{}).empty()) {
      has_sought_leader = true;
      auto leader = client_of_leader(client, named);
      if (!leader) {
        leader.error().what.insert(0, what + " from its leader: ");
        return std::unexpected(leader.error());
      }
      if (std::exchange(broker, *leader) != *leader) continue;
    }
    if (fetched.error_code == code_of(Error::offset_out_of_range)) {
      auto starts = list_offsets(client, named, earliest_timestamp).value_or(PartitionOffsets{});
      offset = std::max(offset, starts[partition].value_or(offset));
      if (offset > asked.fetch_offset) continue;
    }
    if (fetched.error_code != 0) return std::unexpected(kafka_failure(what, fetched.error_code));
    const Readable found = readable_in(fetched, offset);
    if (found.batch) {
      const protocol::Bytes bytes = found.batch->bytes();
      return FirstReadable{{bytes.begin(), bytes.end()}, found.offset};
    }
    if (found.offset == offset) {
      const bool is_held = isolation == ReadIsolation::read_committed &&
                           std::max(offset, fetched.last_stable_offset) < fetched.high_watermark;
      return FirstReadable{{}, offset, is_held};
    }
    offset = found.offset;
  }
  return std::unexpected(
      Failure{what + ": there is no record to read before offset " + std::to_string(offset)});
}

}  // namespace muster::host
