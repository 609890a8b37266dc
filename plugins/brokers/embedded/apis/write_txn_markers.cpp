// WriteTxnMarkers: ends transactions in partitions. The transaction coordinator sends it, and so
// does an admin client that aborts a hanging transaction.
#include "apis/handlers.hpp"

#include <array>
#include <forward_list>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include <muster/protocol/messages/write_txn_markers_request.hpp>
#include <muster/protocol/messages/write_txn_markers_response.hpp>

namespace muster::embedded {
namespace {

using protocol::WriteTxnMarkersRequest;
using protocol::WriteTxnMarkersResponse;

// The markers of one request. It outlives the request if they wait for a sync.
class MarkerWrites {
 public:
  void write(const Core& core, const WriteTxnMarkersRequest::WritableTxnMarker& asked,
             bool allowed) {
    const Marker marker{asked.producer_id, asked.producer_epoch, asked.coordinator_epoch,
                        asked.transaction_result, asked.transaction_version >= 2};
    const Topics topics = core.topics.current();
    auto& result = response_.markers.emplace_back();
    result.producer_id = asked.producer_id;
    for (const auto& asked_topic : asked.topics) {
      auto& topic_result = result.topics.emplace_back();
      topic_result.name = names_.emplace_front(asked_topic.name);
      const Topic* topic = topics->by_name(asked_topic.name);
      for (const std::int32_t index : asked_topic.partition_indexes) {
        const Error error =
            allowed ? write_one(core, topic, index, marker) : Error::cluster_authorization_failed;
        topic_result.partitions.push_back({index, protocol::code(error)});
      }
    }
  }

  // The coordinator forgets a transaction after this response, so the markers are confirmed first.
  void finish(GroupCommit& group_commit, std::int16_t version, sdk::Answer answer) && {
    wake(std::exchange(wakeups_, {}));
    const GroupCommit::Partitions partitions = std::move(unconfirmed_);
    group_commit.await(partitions, [self = std::move(*this), version, later = std::move(answer)](
                                       std::span<const Error> errors) mutable {
      for (std::size_t i = 0; i < errors.size(); ++i) {
        if (errors[i] == Error::none) continue;
        const auto [marker, topic, partition] = self.places_[i];
        self.response_.markers[marker].topics[topic].partitions[partition].error_code =
            protocol::code(errors[i]);
      }
      later.owned(encode_message(self.response_, version));
    });
  }

 private:
  // Its result becomes the next partition of the response's last topic.
  Error write_one(const Core& core, const Topic* topic, std::int32_t index, const Marker& marker) {
    const auto* partition = topic == nullptr ? nullptr : topic->partition(index);
    if (partition == nullptr) return Error::unknown_topic_or_partition;
    if (marker.producer_id < 0 || marker.producer_epoch < 0) return Error::invalid_request;
    Appended appended =
        (*partition)
            ->append_marker(marker, {.now = BrokerTime(core.host),
                                     .flush_messages = topic->config->flush_messages,
                                     .segment_bytes = topic->config->roll_bytes});
    if (!appended.fault.empty()) core.host.error("cannot write to the log: ", appended.fault);
    wakeups_.merge(appended.wakeups);
    if (appended.awaits_sync) {
      const auto& topics = response_.markers.back().topics;
      unconfirmed_.push_back(*partition);
      places_.push_back(
          {response_.markers.size() - 1, topics.size() - 1, topics.back().partitions.size()});
    }
    return appended.error;
  }

  WriteTxnMarkersResponse response_;
  std::forward_list<std::string> names_;  // to which the response points
  Wakeups wakeups_;
  GroupCommit::Partitions unconfirmed_;
  std::vector<std::array<std::size_t, 3>> places_;  // of their results in the response
};

}  // namespace

void handle_write_txn_markers(Core& core, const sdk::Request& request, sdk::Answer& answer) {
  const auto body = protocol::decode<WriteTxnMarkersRequest>(request.body(), request.version());
  if (!body) return answer.close();
  const bool allowed = core.may_cluster(request, sdk::Operation::alter) ||
                       core.may_cluster(request, sdk::Operation::cluster_action);
  MarkerWrites writes;
  for (const auto& asked : body->markers) writes.write(core, asked, allowed);
  std::move(writes).finish(core.group_commit, request.version(), std::move(answer));
}

}  // namespace muster::embedded
