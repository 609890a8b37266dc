// Replaces UNKNOWN_MEMBER_ID for the clients that it harms. Steering, moves and restores send that
// error to healthy members. See docs/decisions/what-clients-survive.md. One for each connection;
// not thread-safe.
//
// - @platformatic/kafka on KIP-848 would not join again, so it gets FENCED_MEMBER_EPOCH for a
//   heartbeat and STALE_MEMBER_EPOCH for a commit.
// - Kafka Streams leaves when its commit is refused, and crashes if a heartbeat gets the error
//   meanwhile. So it first gets a retriable one, for about half of Kafka's heartbeat interval.
#pragma once

#include "net/client_profile.hpp"
#include "runtime/bytes.hpp"

#include <optional>

namespace muster::host {

class RemovalErrors {
 public:
  void on_request(const ClientProfile& client, const muster_request& request);
  // Returns the response that the client gets instead, if there is one.
  [[nodiscard]] std::optional<Buffer> amend(std::int16_t api_key, std::int16_t version, Bytes body,
                                            std::int64_t now_ms);

 private:
  std::optional<std::int64_t> unknown_since_ms_;
  bool is_platformatic_ = false;
  bool has_tasks_ = false;  // Otherwise Streams commits nothing, and a move must not wait for it.
};

}  // namespace muster::host
