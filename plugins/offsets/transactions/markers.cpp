#include "markers.hpp"

#include <limits>
#include <map>
#include <set>

#include <muster/protocol/messages/write_txn_markers_response.hpp>

#include "records.hpp"
#include "state_records.hpp"

namespace muster::offsets {

namespace {

using protocol::Error;
using protocol::WriteTxnMarkersRequest;
using protocol::WriteTxnMarkersResponse;
using Marker = WriteTxnMarkersRequest::WritableTxnMarker;

// A marker with more records than this is applied in steps, one for each time that it is sent.
constexpr std::size_t marker_step_bytes = std::size_t{4} << 20;

// From this transaction version, a marker has a higher epoch than the transaction that it ends.
bool bumps_epoch(const Marker& marker) { return marker.transaction_version >= 2; }

bool may_write_markers(const sdk::Host& host, const sdk::Request& request) {
  const auto may = [&](sdk::Operation operation) {
    return host.allowed({request.principal(), request.client_host()}, operation,
                        sdk::Resource::cluster, "kafka-cluster");
  };
  return may(sdk::Operation::alter) || may(sdk::Operation::cluster_action);
}

// `error_of(topic, partition)` gives each result.
template <class ErrorOf>
WriteTxnMarkersResponse marker_results(const WriteTxnMarkersRequest& message, ErrorOf&& error_of) {
  WriteTxnMarkersResponse response;
  for (const Marker& marker : message.markers) {
    response.markers.push_back({marker.producer_id, {}});
    for (const auto& topic : marker.topics) {
      auto& result = response.markers.back().topics.emplace_back();
      result.name = topic.name;
      for (const std::int32_t partition : topic.partition_indexes) {
        result.partitions.push_back({partition, code(error_of(topic.name, partition))});
      }
    }
  }
  return response;
}

Error check_marker(const Marker& marker, const Producer& producer) {
  if (marker.producer_epoch < producer.epoch) return Error::invalid_producer_epoch;
  // This is a late copy of the previous transaction's marker, and must not end the open one.
  if (bumps_epoch(marker) && marker.producer_epoch == producer.epoch && producer.in_transaction &&
      marker.producer_epoch != std::numeric_limits<std::int16_t>::max()) {
    return Error::invalid_producer_epoch;
  }
  return marker.coordinator_epoch < producer.coordinator_epoch
             ? Error::transaction_coordinator_fenced
             : Error::none;
}

// A marker that bumps the epoch fences the commits of its transaction by that alone. One that waits
// with the new epoch belongs to the next transaction.
void overtake_waiting(const Transactions& transactions, const Marker& marker, sdk::Decision& out) {
  if (bumps_epoch(marker)) return;
  for (const auto& [token, waiting] : transactions.waiting) {
    if (waiting.producer_id != marker.producer_id || waiting.overtaken ||
        waiting.producer_epoch > marker.producer_epoch) {
      continue;
    }
    WaitingCommit overtaken = waiting;
    overtaken.overtaken = true;
    note_waiting(token, &overtaken, out);
  }
}

Error apply_marker(const ShardView& view, const Marker& marker, sdk::Decision& out) {
  const Transactions& transactions = view.offsets.transactions;
  const Error error = check_marker(marker, transactions.producer(marker.producer_id));
  if (error != Error::none) return error;
  const Producer closed{marker.producer_epoch, marker.coordinator_epoch, false,
                        view.shard.now_ms()};
  emit_producer(marker.producer_id, &closed, out);
  overtake_waiting(transactions, marker, out);
  OffsetEmitter emitter{out};
  std::size_t bytes = 0;
  for (const PendingOffsets::Entry* entry : transactions.pending.of_producer(marker.producer_id)) {
    // The sender retries, and the rest stays unstable until then.
    if (bytes >= marker_step_bytes) return Error::not_leader_or_follower;
    const auto& [key, offset] = *entry;
    if (marker.transaction_result && !offset.superseded) {
      bytes += emit_pending(key, nullptr, out);
      bytes += emitter.emit(key.place(), offset.value);
      bytes += supersede(transactions.pending, key.place(), offset.rank, out);
    } else {
      bytes += discard_pending(view, key, out);
    }
  }
  return Error::none;
}

}  // namespace

void route_markers(const sdk::Request& request, sdk::RouteSink& out) {
  auto message = decode_body<WriteTxnMarkersRequest>(request);
  WriteTxnMarkersRequest for_broker;
  for (Marker& marker : message.markers) {
    std::set<std::int32_t> shards;
    std::vector<WriteTxnMarkersRequest::WritableTxnMarkerTopic> others;
    for (auto& topic : marker.topics) {
      if (topic.name == offsets_topic) {
        shards.insert(topic.partition_indexes.begin(), topic.partition_indexes.end());
      } else {
        others.push_back(std::move(topic));
      }
    }
    for (const std::int32_t shard : shards) {
      marker.topics = {{offsets_topic, {shard}}};
      out.shard(OffsetsProtocol::shard_space, static_cast<std::uint32_t>(shard),
                encode_message(WriteTxnMarkersRequest{{marker}}, request.version()));
    }
    if (others.empty()) continue;
    marker.topics = std::move(others);
    for_broker.markers.push_back(std::move(marker));
  }
  if (for_broker.markers.empty()) return;
  out.part(sdk::Scope::topic, for_broker.markers.front().topics.front().name,
           encode_message(for_broker, request.version()));
}

void join_markers(const sdk::Request& request, sdk::Parts parts, sdk::BytesSink& out) {
  using Partitions = std::vector<WriteTxnMarkersResponse::WritableTxnMarkerPartitionResult>;
  std::map<std::int64_t, std::map<std::string_view, Partitions>> merged;
  for (const sdk::Bytes part : parts) {
    const auto response = protocol::decode<WriteTxnMarkersResponse>(part, request.version());
    if (!response) throw sdk::Failure(MUSTER_INTERNAL, "cannot decode a partial response");
    for (const auto& marker : response->markers) {
      for (const auto& topic : marker.topics) {
        Partitions& into = merged[marker.producer_id][topic.name];
        into.insert(into.end(), topic.partitions.begin(), topic.partitions.end());
      }
    }
  }
  WriteTxnMarkersResponse whole;
  for (auto& [producer_id, topics] : merged) {
    whole.markers.push_back({producer_id, {}});
    for (auto& [name, partitions] : topics) {
      whole.markers.back().topics.push_back({name, std::move(partitions)});
    }
  }
  out.write(encode_message(whole, request.version()));
}

void refuse_markers(const sdk::Host& host, const sdk::Request& request, std::int16_t kafka_error,
                    sdk::BytesSink& out) {
  const auto message = decode_body<WriteTxnMarkersRequest>(request);
  const bool allowed = may_write_markers(host, request);
  const auto error = static_cast<Error>(kafka_error);
  const auto error_of = [&](std::string_view topic, std::int32_t partition) {
    if (!allowed) return Error::cluster_authorization_failed;
    if (error == Error::not_coordinator) {
      const auto metadata = host.metadata();
      const auto known = (*metadata).by_name(topic);
      if (!known || static_cast<std::uint32_t>(partition) >= known->partition_count()) {
        return Error::unknown_topic_or_partition;
      }
    }
    // The sender addresses a partition's leader, and knows no errors of coordinators.
    const bool of_coordinator = error == Error::not_coordinator ||
                                error == Error::coordinator_not_available ||
                                error == Error::coordinator_load_in_progress;
    return of_coordinator ? Error::not_leader_or_follower : error;
  };
  out.write(encode_message(marker_results(message, error_of), request.version()));
}

void write_marker(const ShardView& view, const sdk::Request& request,
                  WriteTxnMarkersRequest& message, sdk::Decision& out) {
  if (message.markers.size() != 1) {
    throw sdk::Failure(MUSTER_INVALID_ARGUMENT, "a shard takes one marker at a time");
  }
  const Error error = may_write_markers(view.protocol.host, request)
                          ? apply_marker(view, message.markers.front(), out)
                          : Error::cluster_authorization_failed;
  respond(marker_results(message, [&](std::string_view, std::int32_t) { return error; }), request,
          out);
}

}  // namespace muster::offsets
