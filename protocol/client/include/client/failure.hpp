// The one error type of the client library.
#pragma once

#include <expected>
#include <string>

namespace muster::client {

enum class Cause {
  settings,     // a setting or a file on this side is wrong
  unreachable,  // no connection, no response in time, or the connection was lost
  protocol,     // the peer does not speak Kafka's protocol, or not with this security protocol
  certificate,  // either side refused the other's certificate
  login,        // the SASL login failed
  too_old,      // the peer lacks an API, or every version of it that we can use
};

struct Failure {
  Cause cause = Cause::unreachable;
  std::string what;  // one sentence without a full stop; never contains a secret
};

template <class Value>
using Result = std::expected<Value, Failure>;

[[nodiscard]] inline std::unexpected<Failure> fail(Cause cause, std::string what) {
  return std::unexpected(Failure{cause, std::move(what)});
}

}  // namespace muster::client
