// Errors for @platformatic/kafka on KIP-848. It does not join again after UNKNOWN_MEMBER_ID, which
// steering, moves and restores send to healthy members. See docs/decisions/what-clients-survive.md.
// One for each connection; not thread-safe.
#pragma once

#include "runtime/bytes.hpp"

#include <muster/abi/request.h>

#include <cstdint>
#include <optional>

namespace muster::host {

class RejoinErrors {
 public:
  // The client names itself only on its first connection. On the others, its member id shows it.
  void on_request(const muster_request& request);
  // Returns that client's response with FENCED_MEMBER_EPOCH in place of the error if it is a
  // heartbeat's, and with STALE_MEMBER_EPOCH if it is a commit's. Returns nothing for any other.
  [[nodiscard]] std::optional<Buffer> amend(std::int16_t api_key, std::int16_t version,
                                            Bytes body) const;

 private:
  enum class Client : std::uint8_t { unknown, platformatic, other };

  Client client_ = Client::unknown;
};

}  // namespace muster::host
