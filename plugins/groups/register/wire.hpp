// The protocol's messages, shared by the plugin and the console consumer. The format is in
// docs/register-consumers.md.
#pragma once

#include "codec.hpp"

namespace muster::registration {

struct ApiKeys {
  std::int16_t lookup = 30000;
  std::int16_t register_consumer = 30001;
  std::int16_t heartbeat = 30002;
};

// The values that decide when a silent consumer is dead.
struct Timing {
  std::int32_t session_timeout_ms = 0;
  std::int32_t frequency = 0;
  std::int32_t threshold = 0;

  // Multiplying first keeps 3 x (1000 ms / 3) at 1000 ms. The frequency must be positive.
  [[nodiscard]] std::int64_t dead_after_ms() const {
    return std::int64_t{threshold} * session_timeout_ms / frequency;
  }
  [[nodiscard]] bool is_valid() const {
    return frequency >= 1 && frequency <= session_timeout_ms && threshold >= 1 &&
           dead_after_ms() <= std::numeric_limits<std::int32_t>::max();
  }
  static void fields(auto& io, auto& self) {
    io(self.session_timeout_ms, self.frequency, self.threshold);
  }
  friend bool operator==(const Timing&, const Timing&) = default;
};

struct LookupRequest {
  std::string_view client_id{}, group{};

  static void fields(auto& io, auto& self) { io(self.client_id, self.group); }
};

struct LookupResponse {
  std::int16_t error = 0;
  std::int32_t node_id = -1;
  std::string host{};
  std::int32_t port = -1;
  std::int32_t coordinator_epoch = -1;
  std::int32_t generation = -1;

  static void fields(auto& io, auto& self) {
    io(self.error, self.node_id, self.host, self.port, self.coordinator_epoch, self.generation);
  }
};

struct RegisterRequest {
  std::string_view group{}, consumer_host{};
  Timing timing{};  // version 0 has only the session timeout
  std::vector<std::string> topics{};

  static void fields(auto& io, auto& self) {
    io(self.group, self.consumer_host, self.timing.session_timeout_ms, self.topics);
    if (io.version >= 1) io(self.timing.frequency, self.timing.threshold);
  }
};

struct TopicPartition {
  std::string topic{};
  std::int32_t partition = 0;

  static void fields(auto& io, auto& self) { io(self.topic, self.partition); }
  friend auto operator<=>(const TopicPartition&, const TopicPartition&) = default;
};

struct RegisterResponse {
  std::int16_t error = 0;
  std::int32_t generation = -1;
  std::string group{}, consumer{};
  std::vector<TopicPartition> partitions{};

  static void fields(auto& io, auto& self) {
    io(self.error, self.generation, self.group, self.consumer, self.partitions);
  }
};

struct HeartbeatRequest {
  std::string_view group{};
  std::int32_t generation = -1;
  std::string_view consumer{};

  static void fields(auto& io, auto& self) { io(self.group, self.generation, self.consumer); }
};

struct HeartbeatResponse {
  std::string_view group{};
  std::int32_t generation = -1;
  std::string_view consumer{};
  std::int16_t error = 0;

  static void fields(auto& io, auto& self) {
    io(self.group, self.generation, self.consumer, self.error);
  }
};

}  // namespace muster::registration
