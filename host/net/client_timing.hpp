// Finds out from a connection's requests how slow its link is, and how long its classic heartbeats
// may be held. See docs/decisions/hand-over.md. One for each connection; not thread-safe.
#pragma once

#include "runtime/answer.hpp"

#include <muster/protocol/apis.hpp>
#include <muster/protocol/messages/api_versions_request.hpp>

#include <algorithm>
#include <optional>

namespace muster::host {

class ClientTiming {
 public:
  static constexpr std::int64_t longest_hold_ms = 2900;
  // The response must arrive before the next heartbeat is due.
  static constexpr std::int64_t margin_ms = 100;
  static constexpr std::int64_t longest_round_trip_ms = 2000;

  ReplyTiming on_request(const muster_request& request, std::int64_t now_ms) {
    // A client sends nothing until it has its versions, so that pause includes one round trip.
    if (const auto since_ms = std::exchange(versions_sent_ms_, std::nullopt)) {
      round_trip_ms_ = std::min(now_ms - *since_ms, longest_round_trip_ms);
    }
    ReplyTiming timing;
    // Only librdkafka uses the heartbeat interval as a timeout. A JVM's pause is mostly its start.
    if (software_ == Software::librdkafka) timing.round_trip_ms = narrow(round_trip_ms_);
    if (request.api_key == protocol::api::api_versions) {
      if (!has_asked_) software_ = software_of(request);
    } else if (request.api_key == protocol::api::sync_group) {
      last_ms_ = now_ms;
      has_synced_ = true;
    } else if (request.api_key == protocol::api::heartbeat && software_ != Software::other) {
      // A rebalance interrupts the rhythm.
      if (last_ms_ && (!has_synced_ || interval_ms_ == 0)) interval_ms_ = now_ms - *last_ms_;
      last_ms_ = now_ms;
      has_synced_ = false;
      timing.hold_ms =
          narrow(std::min(interval_ms_ - margin_ms - timing.round_trip_ms, longest_hold_ms));
    }
    return timing;
  }
  void on_versions_sent(std::int64_t now_ms) {
    if (!has_asked_) versions_sent_ms_ = now_ms;
    has_asked_ = software_ != Software::other;
  }

 private:
  enum class Software : std::uint8_t { other, java, librdkafka };

  static std::uint16_t narrow(std::int64_t ms) {
    return static_cast<std::uint16_t>(std::max<std::int64_t>(ms, 0));
  }
  static Software software_of(const muster_request& request) {
    using protocol::ApiVersionsRequest;
    constexpr std::size_t body_bytes_max = 1024;
    if (request.version < 0 || request.version > ApiVersionsRequest::max_version ||
        request.body.size > body_bytes_max) {
      return Software::other;
    }
    const auto message =
        protocol::decode<ApiVersionsRequest>(from_abi(request.body), request.version);
    const std::string_view name = message ? message->client_software_name : "";
    if (name == "apache-kafka-java") return Software::java;
    return name.contains("rdkafka") || name.starts_with("confluent-kafka") ? Software::librdkafka
                                                                           : Software::other;
  }

  std::optional<std::int64_t> versions_sent_ms_;
  std::optional<std::int64_t> last_ms_;  // of the last Heartbeat or SyncGroup
  std::int64_t round_trip_ms_ = 0;
  std::int64_t interval_ms_ = 0;
  Software software_ = Software::other;
  bool has_asked_ = false;  // and has named known software
  bool has_synced_ = false;
};

}  // namespace muster::host
