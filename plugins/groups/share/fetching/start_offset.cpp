#include "fetching/start_offset.hpp"

#include <common/parse.hpp>
#include <muster/protocol/codec.hpp>
#include <muster/protocol/messages/list_offsets_response.hpp>

#include <algorithm>

#include "list_index.hpp"

namespace muster::share {
namespace {

using protocol::Error;
using protocol::ListOffsetsRequest;
using protocol::ListOffsetsResponse;

}  // namespace

protocol::Buffer list_offsets_body(std::span<const TopicPartition> ids, std::int64_t timestamp,
                                   const sdk::Metadata& metadata) {
  ListOffsetsRequest request;
  request.replica_id = -1;
  ListIndex topics(request.topics, &ListOffsetsRequest::ListOffsetsTopic::name);
  for (const TopicPartition& id : ids) {
    const auto topic = metadata.by_id(sdk::Uuid{id.topic_id.bytes});
    if (!topic) continue;
    auto found = topics.find(topic->name());
    if (found == request.topics.end()) {
      request.topics.push_back({topic->name(), {}});
      found = std::prev(request.topics.end());
    }
    auto& partition = found->partitions.emplace_back();
    partition.partition_index = id.partition;
    partition.timestamp = timestamp;
  }
  return encode_message(request, list_offsets_version);
}

OffsetsReply::OffsetsReply(const sdk::Reply& reply, const sdk::Metadata& metadata) {
  const protocol::Buffer body = groups::joined_body(reply);
  const auto response = protocol::decode<ListOffsetsResponse>(body, list_offsets_version);
  if (reply.kafka_error() != 0 || !response) {
    failed_ = Error::offset_not_available;
    return;
  }
  for (const auto& answered : response->topics) {
    const auto topic = metadata.by_name(answered.name);
    if (!topic) continue;
    for (const auto& partition : answered.partitions) {
      const TopicPartition id{{topic->id().bytes}, partition.partition_index};
      std::expected<std::int64_t, Error> result = partition.offset;
      if (partition.error_code != 0) {
        result = std::unexpected(static_cast<Error>(partition.error_code));
      } else if (partition.offset < 0) {
        result = std::unexpected(Error::offset_not_available);
      }
      results_.insert_or_assign(id, result);
    }
  }
}

std::expected<std::int64_t, Error> OffsetsReply::of(const TopicPartition& id) const {
  const auto found = results_.find(id);
  return found == results_.end() ? std::unexpected(failed_) : found->second;
}

}  // namespace muster::share
