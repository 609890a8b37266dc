// The requests of the growth benchmark. Each waits for its response and throws on an error.
#pragma once

#include <muster/protocol/messages/streams_group_heartbeat_request.hpp>

#include <span>
#include <string>
#include <vector>

#include "client/kafka_client.hpp"

namespace muster::bench {

using Subtopologies = std::vector<protocol::StreamsGroupHeartbeatRequest::Subtopology>;

class Requests {
 public:
  explicit Requests(KafkaConnection& connection) : connection_(connection) {}

  void create_topics(std::span<const std::string> topics);
  void grow_topic(std::string_view topic);
  void configure_topic(std::string_view topic);
  void delete_topic(std::string_view topic);
  // Descending commits and ascending deletions are the worst orders for a sorted array.
  void commit(std::string_view group, std::string_view topic, int partitions);
  void delete_offsets(std::string_view group, std::string_view topic, int partitions);
  void join_consumer(std::string_view group, std::string_view member, std::string_view topic);
  void join_share(std::string_view group, std::string_view member, std::string_view topic);
  void join_streams(std::string_view group, std::string_view member, Subtopologies topology);

 private:
  template <class Response, class Request>
  Response ask(const Request& request, std::int16_t version) {
    return connection_.ask<Response>(request, version, response_);
  }

  KafkaConnection& connection_;
  protocol::Buffer response_;
};

}  // namespace muster::bench
