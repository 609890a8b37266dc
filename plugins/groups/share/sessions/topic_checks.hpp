// Whether a request's caller may read a partition, and whether there is one. Looks each topic up
// once. Owner: one slot. [shard]
#pragma once

#include <muster/protocol/errors.hpp>
#include <muster/sdk/group_protocol.hpp>
#include <muster/sdk/host.hpp>

#include <cstdint>
#include <map>

#include "topic_partition.hpp"

namespace muster::share {

class TopicChecks {
 public:
  TopicChecks(const sdk::Principal& who, const sdk::Host& host, const sdk::Metadata& metadata)
      : who_(who), host_(host), metadata_(metadata) {}
  TopicChecks(const sdk::Request& request, const sdk::Host& host, const sdk::Metadata& metadata)
      : TopicChecks(sdk::Principal{request.principal(), request.client_host()}, host, metadata) {}

  // Kafka's order: unknown id, not allowed, no such partition.
  protocol::Error check(const TopicPartition& id) {
    const Known& topic = look_up(id.topic_id);
    if (topic.error != protocol::Error::none) return topic.error;
    const bool is_there = id.partition >= 0 && id.partition < topic.partitions;
    return is_there ? protocol::Error::none : protocol::Error::unknown_topic_or_partition;
  }
  bool is_known(const protocol::Uuid& topic_id) {
    return look_up(topic_id).error != protocol::Error::unknown_topic_id;
  }

 private:
  struct Known {
    protocol::Error error = protocol::Error::unknown_topic_id;
    std::int32_t partitions = 0;
  };

  const Known& look_up(const protocol::Uuid& topic_id) {
    if (last_ != nullptr && last_id_ == topic_id) return *last_;
    const auto [at, is_new] = known_.try_emplace(topic_id);
    last_id_ = topic_id;
    last_ = &at->second;
    if (!is_new) return *last_;
    const auto topic = metadata_.by_id(sdk::Uuid{topic_id.bytes});
    if (!topic) return *last_;
    const bool may = host_.allowed(who_, sdk::Operation::read, sdk::Resource::topic, topic->name());
    *last_ = {may ? protocol::Error::none : protocol::Error::topic_authorization_failed,
              static_cast<std::int32_t>(topic->partition_count())};
    return *last_;
  }

  const sdk::Principal who_;
  const sdk::Host& host_;
  sdk::Metadata metadata_;
  std::map<protocol::Uuid, Known> known_;
  protocol::Uuid last_id_;
  Known* last_ = nullptr;
};

}  // namespace muster::share
