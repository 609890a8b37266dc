// Transactional commits, markers and the coordinator's responses, for an OffsetsRig.
#pragma once

#include <muster/protocol/messages/add_partitions_to_txn_response.hpp>
#include <muster/protocol/messages/txn_offset_commit_request.hpp>
#include <muster/protocol/messages/write_txn_markers_request.hpp>

#include "offsets_rig.hpp"

namespace muster::offsets {

inline constexpr std::string_view internal_topic = "__consumer_offsets";

struct Sender {
  std::int64_t id = 7;
  std::int16_t epoch = 0;
};

inline protocol::TxnOffsetCommitRequest transactional_request(OffsetsRig& rig, Sender sender,
                                                              std::string_view group,
                                                              const std::vector<Line>& lines) {
  protocol::TxnOffsetCommitRequest out{"tx", group, sender.id, sender.epoch};
  for (const auto& topic : rig.commit_request(group, lines).topics) {
    out.topics.push_back({topic.name, topic.topic_id, {}});
    for (const auto& one : topic.partitions) {
      out.topics.back().partitions.push_back({one.partition_index, one.committed_offset,
                                              one.committed_leader_epoch, one.committed_metadata});
    }
  }
  return out;
}

struct MarkerSpec {
  Sender sender;
  bool commit = true;
  std::int8_t transaction_version = 2;
  std::int32_t coordinator_epoch = 0;
};

inline protocol::WriteTxnMarkersRequest marker_request(const MarkerSpec& marker) {
  return {{{marker.sender.id,
            marker.sender.epoch,
            marker.commit,
            {{internal_topic, {0}}},
            marker.coordinator_epoch,
            marker.transaction_version}}};
}

inline Buffer coordinator_response(Error error, std::int32_t partition = 0) {
  protocol::AddPartitionsToTxnResponse response;
  response.results_by_transaction.push_back({"tx", {{internal_topic, {{partition, code(error)}}}}});
  Buffer body;
  protocol::encode(response, 5, body);
  return body;
}

inline Outcome reply_with(OffsetsRig& rig, std::uint64_t token, const Buffer& body,
                          Error failure = Error::none) {
  const muster_bytes part = testing::to_bytes(body);
  muster_reply reply{};
  reply.struct_size = sizeof reply;
  reply.kafka_error = code(failure);
  reply.parts = &part;
  reply.part_count = 1;
  return rig.on_reply(token, reply);
}

}  // namespace muster::offsets
