// Finds out from a connection's traffic whether its client bears a short heartbeat interval, how
// long its classic heartbeats may be held, when its assignment must not change, and whether it
// commits in order. See docs/decisions/hand-over.md. One for each connection; not thread-safe.
#pragma once

#include "net/offset_lookup.hpp"
#include "runtime/answer.hpp"

#include <optional>

namespace muster::host {

class ClientTiming {
 public:
  explicit ClientTiming(FetchWaits& waits) : lookup_(waits) {}

  ReplyTiming on_request(const muster_request& request, std::int64_t now_ms);
  void on_response(std::int16_t api_key, std::int16_t version, Bytes body, std::int64_t now_ms);
  // Whether `on_response` has a use for the responses of this API.
  [[nodiscard]] bool follows(std::int16_t api_key) const;
  // Whether the last request is one whose hold the next request ends.
  [[nodiscard]] bool holds_until_next_request() const { return held_since_ms_.has_value(); }

 private:
  enum class Software : std::uint8_t { other, java, franz_go, librdkafka };
  // Whether the client sends requests while its heartbeat is held.
  enum class Pipelining : std::uint8_t { unknown, seen, absent };

  static Software software_of(const muster_request& request);
  void watch_pipelining(std::int16_t api_key, std::int64_t now_ms);
  void time_heartbeat(const muster_request& request, std::int64_t now_ms, ReplyTiming& timing);

  OffsetLookup lookup_;
  std::optional<std::int64_t> versions_sent_ms_;
  std::optional<std::int64_t> last_ms_;        // of the last Heartbeat or SyncGroup
  std::optional<std::int64_t> held_since_ms_;  // of a heartbeat in flight that may be held
  std::optional<std::int64_t> hold_ended_ms_;  // until the next request
  std::int64_t last_hold_ms_ = 0;
  std::int64_t unheld_until_ms_ = 0;
  std::int64_t blocked_ms_ = 0;  // the sum of the holds for which a request seems to have waited
  std::int64_t round_trip_ms_ = 0;
  std::int64_t interval_ms_ = 0;
  Software software_ = Software::other;
  Pipelining pipelining_ = Pipelining::unknown;
  bool has_asked_ = false;      // and has named known software
  bool is_off_rhythm_ = false;  // the time until the next heartbeat is not its interval
};

}  // namespace muster::host
