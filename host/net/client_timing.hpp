// Finds out from a client's profile and its connection's traffic how long its classic heartbeats
// may be held, and when its assignment must not change. See docs/decisions/hand-over.md. One for
// each connection; not thread-safe.
#pragma once

#include "net/client_profile.hpp"
#include "net/offset_lookup.hpp"
#include "runtime/answer.hpp"

#include <optional>

namespace muster::host {

class ClientTiming {
 public:
  ClientTiming(const ClientProfile& client, ClientWaits::Table& table)
      : client_(client), table_(table) {}

  ReplyTiming on_request(const muster_request& request, std::int64_t now_ms);
  // Only for a client that resets twice.
  void on_response(std::int16_t api_key, std::int16_t version, Bytes body, std::int64_t now_ms);
  // Whether the last request is one whose hold the next request ends.
  [[nodiscard]] bool holds_until_next_request() const { return held_since_ms_.has_value(); }

 private:
  // Whether the client sends requests while its heartbeat is held.
  enum class Pipelining : std::uint8_t { unknown, seen, absent };

  void watch_pipelining(std::int16_t api_key, std::int64_t now_ms);
  void time_heartbeat(const muster_request& request, std::int64_t now_ms, ReplyTiming& timing);

  const ClientProfile& client_;
  ClientWaits::Table& table_;
  std::shared_ptr<ClientWaits> waits_;  // from the first request after ApiVersions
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
  Pipelining pipelining_ = Pipelining::unknown;
  bool has_versions_ = false;
  bool is_off_rhythm_ = false;  // the time until the next heartbeat is not its interval
};

}  // namespace muster::host
