// A member of a share group, for the heartbeat load.
#pragma once

#include <muster/protocol/messages/share_group_heartbeat_request.hpp>
#include <muster/protocol/messages/share_group_heartbeat_response.hpp>

#include "heartbeats/load.hpp"

namespace muster::bench {

struct ShareProtocol {
  using Request = protocol::ShareGroupHeartbeatRequest;
  using Response = protocol::ShareGroupHeartbeatResponse;
  static constexpr std::int16_t version = 1;

  class Member {
   public:
    Member(std::string group, std::string id, std::string topic)
        : group_(std::move(group)), id_(std::move(id)), topic_(std::move(topic)) {}

    // Sends a full heartbeat. Returns true if the member has partitions and its epoch is unchanged.
    bool bring_to_target(KafkaConnection& connection) {
      Request request = steady();
      request.subscribed_topic_names = {{topic_}};
      protocol::Buffer body;
      const auto response = connection.ask<Response>(request, version, body);
      if (is_to_be_retried(response.error_code)) return false;
      if (response.error_code != 0) {
        throw std::runtime_error("heartbeat error " + std::to_string(response.error_code));
      }
      if (response.assignment) assigned_ = !response.assignment->topic_partitions.empty();
      return std::exchange(epoch_, response.member_epoch) == response.member_epoch && assigned_;
    }

    [[nodiscard]] Request steady() const {
      Request request;
      request.group_id = group_;
      request.member_id = id_;
      request.member_epoch = epoch_;
      return request;
    }

   private:
    std::string group_, id_, topic_;
    std::int32_t epoch_ = 0;
    bool assigned_ = false;
  };
};

}  // namespace muster::bench
