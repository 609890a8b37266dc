// Writes the markers of a prepared transaction, and retries until every partition has its marker.
#include <algorithm>
#include <bit>

#include <muster/protocol/messages/write_txn_markers_request.hpp>
#include <muster/protocol/messages/write_txn_markers_response.hpp>
#include <muster/sdk/text.hpp>

#include "apis.hpp"
#include "turn.hpp"

namespace muster::transactions {
namespace {

using protocol::WriteTxnMarkersRequest;
using protocol::WriteTxnMarkersResponse;

constexpr std::int16_t markers_version = 2;
// docs/decisions/transactions.md says why this is a constant.
constexpr std::int32_t coordinator_epoch = 0;
constexpr std::uint32_t first_retry_ms = 10;
constexpr std::uint32_t longest_retry_ms = 1000;
// How long the Complete record waits for the id's next record, to share a commit with it.
constexpr std::uint32_t completion_delay_ms = 50;

bool is_deleted(const Turn& turn, std::string_view topic, std::int32_t partition) {
  const auto found = turn.shard.metadata().by_name(topic);
  return !found || static_cast<std::uint32_t>(partition) >= found->partition_count();
}

// Whether sending the marker again would change nothing.
bool is_settled(const Turn& turn, const Job& job, std::string_view topic, std::int32_t partition,
                Error error) {
  switch (error) {
    case Error::none:
    case Error::unsupported_for_message_format:
    case Error::unsupported_version: return true;
    case Error::unknown_topic_or_partition: return is_deleted(turn, topic, partition);
    case Error::invalid_producer_epoch:
    case Error::transaction_coordinator_fenced:
      // Kafka leaves this transaction to a newer coordinator. Here there is none.
      turn.plugin.host.warn("a partition refused a transaction marker, because it knows a newer ",
                            "epoch; check it with kafka-transactions.sh find-hanging: id=", job.id,
                            " topic=", topic, " partition=", partition, " error=", name(error));
      return true;
    default: return false;
  }
}

// Removes the partitions that `response` settles, and returns the reason why others remain.
Error drop_settled(const Turn& turn, const Job& job, protocol::Bytes response,
                   WriteTxnMarkersRequest::WritableTxnMarker& marker) {
  Error reason = Error::network_exception;
  const auto results = protocol::decode<WriteTxnMarkersResponse>(response, markers_version);
  if (!results) return reason;
  Partitions settled;
  std::vector<std::int32_t> numbers;
  for (const auto& result : results->markers) {
    for (const auto& topic : result.topics) {
      numbers.clear();
      for (const auto& partition : topic.partitions) {
        const auto error = static_cast<Error>(partition.error_code);
        if (is_settled(turn, job, topic.name, partition.partition_index, error)) {
          numbers.push_back(partition.partition_index);
        } else {
          reason = error;
        }
      }
      insert(settled, topic.name, numbers);
    }
  }
  for (auto& topic : marker.topics) {
    std::erase_if(topic.partition_indexes,
                  [&](std::int32_t partition) { return contains(settled, topic.name, partition); });
  }
  std::erase_if(marker.topics, [](const auto& topic) { return topic.partition_indexes.empty(); });
  return reason;
}

void complete_in_memory(Turn& turn, std::string_view id) {
  if (turn.table.unstored().empty()) turn.out.timer(completions_timer, completion_delay_ms);
  note_completion(id, turn.context.now_ms, turn.out);
}

}  // namespace

void start_markers(Turn& turn, std::uint64_t token, std::string_view id,
                   const Transaction& prepared, std::int16_t version) {
  if (prepared.partitions.empty()) return complete_in_memory(turn, id);
  WriteTxnMarkersRequest request;
  auto& marker = request.markers.emplace_back();
  marker.producer_id = prepared.producer.id;
  marker.producer_epoch = prepared.producer.epoch;
  marker.transaction_result = prepared.is_commit();
  marker.coordinator_epoch = coordinator_epoch;
  marker.transaction_version = static_cast<std::int8_t>(prepared.version);
  for (const auto& [topic, numbers] : prepared.partitions)
    marker.topics.push_back({topic, numbers});
  const Job job{Job::Kind::markers, version, std::string{id},
                encode_message(request, markers_version)};
  note_job(token, job, turn.out);
  send_markers(turn, token, job);
}

void send_markers(Turn& turn, std::uint64_t token, const Job& job) {
  turn.out.call({token, true, WriteTxnMarkersRequest::api_key, markers_version, job.body});
}

void release_end(Turn& turn, std::uint64_t token, const Job& job) {
  if (job.version == Job::no_request) return;
  const Producer next = successor(turn.table.all().at(job.id));
  turn.out.complete(token, end_response(Error::none, next, job.version));
}

void on_markers_reply(Turn& turn, std::uint64_t token, const Job& job, protocol::Bytes response) {
  // The outcome is durable, so the producer need not wait for retries.
  release_end(turn, token, job);
  auto request = parsed<WriteTxnMarkersRequest>(job.body, markers_version);
  auto& marker = request.markers.front();
  const Error reason = drop_settled(turn, job, response, marker);
  if (marker.topics.empty()) {
    erase_job(token, turn.out);
    return complete_in_memory(turn, job.id);
  }
  const std::uint32_t failures = job.failures + 1;
  note_job(token,
           {job.kind, Job::no_request, job.id, encode_message(request, markers_version), failures},
           turn.out);
  turn.out.timer(sdk::text(markers_timer_prefix, token),
                 std::min(first_retry_ms << std::min(job.failures, 10U), longest_retry_ms));
  turn.plugin.marker_retries.add(1);
  // A few failures are usual while shards load.
  if (failures >= 8 && std::has_single_bit(failures)) {
    turn.plugin.host.warn("cannot write transaction markers, and will retry: id=", job.id,
                          " topic=", marker.topics.front().name, " attempts=", failures,
                          " error=", name(reason));
  }
}

}  // namespace muster::transactions
