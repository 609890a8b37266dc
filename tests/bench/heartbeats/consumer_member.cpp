#include "heartbeats/consumer_member.hpp"

namespace muster::bench {

bool ConsumerProtocol::Member::bring_to_target(KafkaConnection& connection) {
  Request request = steady();
  request.rebalance_timeout_ms = 60000;
  request.subscribed_topic_names = {{topic_}};
  request.topic_partitions.emplace();
  for (const Partitions& owned : owned_) {
    request.topic_partitions->push_back({owned.topic, owned.partitions});
  }
  protocol::Buffer answer;
  const auto response = connection.ask<Response>(request, version, answer);
  if (is_to_be_retried(response.error_code)) return false;
  if (response.error_code != 0) {
    throw std::runtime_error("heartbeat error " + std::to_string(response.error_code));
  }
  std::vector<Partitions> owned = owned_;
  if (response.assignment) {
    owned.clear();
    for (const auto& topic : response.assignment->topic_partitions) {
      owned.push_back({topic.topic_id, topic.partitions});
    }
  }
  const bool same = owned == owned_ && response.member_epoch == epoch_;
  owned_ = std::move(owned);
  epoch_ = response.member_epoch;
  // The topic has a partition for each member, but another host learns of it seconds later.
  return same && !owned_.empty();
}

ConsumerProtocol::Request ConsumerProtocol::Member::steady() const {
  Request request;
  request.group_id = group_;
  request.member_id = id_;
  request.member_epoch = epoch_;
  return request;
}

}  // namespace muster::bench
