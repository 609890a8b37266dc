// WriteTxnMarkers: ends transactions in partitions. The transaction coordinator sends it, and so
// does an admin client that aborts a hanging transaction.
#include "apis/handlers.hpp"

#include <muster/protocol/messages/write_txn_markers_request.hpp>
#include <muster/protocol/messages/write_txn_markers_response.hpp>

namespace muster::embedded {
namespace {

using protocol::WriteTxnMarkersRequest;
using protocol::WriteTxnMarkersResponse;

Error write_marker(const Core& core, const Topic* topic, std::int32_t index, const Marker& marker,
                   Wakeups& wakeups) {
  const auto* partition = topic == nullptr ? nullptr : topic->partition(index);
  if (partition == nullptr) return Error::unknown_topic_or_partition;
  if (marker.producer_id < 0 || marker.producer_epoch < 0) return Error::invalid_request;
  Appended appended = (*partition)
                          ->append_marker(marker, {.now = BrokerTime(core.host),
                                                   .flush_messages = topic->config->flush_messages,
                                                   .segment_bytes = topic->config->roll_bytes});
  if (!appended.fault.empty()) core.host.error("cannot write to the log: ", appended.fault);
  wakeups.merge(appended.wakeups);
  return appended.error;
}

}  // namespace

void handle_write_txn_markers(Core& core, const sdk::Request& request, sdk::Answer& answer) {
  const auto body = protocol::decode<WriteTxnMarkersRequest>(request.body(), request.version());
  if (!body) return answer.close();
  const bool allowed = core.may_cluster(request, sdk::Operation::alter) ||
                       core.may_cluster(request, sdk::Operation::cluster_action);
  const Topics topics = core.topics.current();
  WriteTxnMarkersResponse response;
  Wakeups wakeups;
  for (const auto& asked : body->markers) {
    const Marker marker{asked.producer_id, asked.producer_epoch, asked.coordinator_epoch,
                        asked.transaction_result, asked.transaction_version >= 2};
    auto& result = response.markers.emplace_back();
    result.producer_id = asked.producer_id;
    for (const auto& asked_topic : asked.topics) {
      auto& topic_result = result.topics.emplace_back();
      topic_result.name = asked_topic.name;
      const Topic* topic = topics->by_name(asked_topic.name);
      for (const std::int32_t index : asked_topic.partition_indexes) {
        const Error error = allowed ? write_marker(core, topic, index, marker, wakeups)
                                    : Error::cluster_authorization_failed;
        topic_result.partitions.push_back({index, protocol::code(error)});
      }
    }
  }
  wake(wakeups);
  reply(request, answer, response);
}

}  // namespace muster::embedded
