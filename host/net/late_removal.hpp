// Tells Kafka Streams of its removal no sooner than Kafka's heartbeat interval would on average.
//
// A removed instance whose commit is refused leaves and joins again. It crashes if a heartbeat gets
// UNKNOWN_MEMBER_ID while it is leaving, which Muster's short interval makes likely. See
// docs/decisions/what-clients-survive.md. One for each connection; not thread-safe.
#pragma once

#include "runtime/bytes.hpp"

#include <muster/abi/request.h>

#include <cstdint>
#include <optional>

namespace muster::host {

class LateRemoval {
 public:
  static constexpr std::int64_t delay_ms = 2'000;

  void on_request(const muster_request& request);
  // Whether `amend` must see the responses of this API.
  [[nodiscard]] bool follows(std::int16_t api_key) const;
  // Returns a retriable response in place of UNKNOWN_MEMBER_ID during the delay, or nothing.
  [[nodiscard]] std::optional<Buffer> amend(std::int16_t version, Bytes body, std::int64_t now_ms);

 private:
  bool is_java_ = false;
  bool has_tasks_ = false;  // Otherwise it commits nothing, and a move must not wait for it.
  std::optional<std::int64_t> unknown_since_ms_;
};

}  // namespace muster::host
