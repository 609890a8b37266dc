// The values that go in and out of a Cluster: calls, their results, and the addresses of brokers.
#pragma once

#include <sys/socket.h>

#include <chrono>
#include <cstdint>
#include <expected>
#include <functional>
#include <string>
#include <utility>
#include <vector>

#include <muster/protocol/codec.hpp>

namespace muster::client {

// In place of a node id: whichever broker can be reached.
inline constexpr std::int32_t any_node = -1;

// A broker serves one connection serially, so calls that it holds back get pools of their own.
enum class Pool : std::uint8_t { quick, joins, polls };

struct Call {
  std::int16_t api_key = 0;
  // The call uses the highest version in this range that the broker supports.
  std::int16_t min_version = 0;
  std::int16_t max_version = 0;
  // Appends the request body. It runs on the cluster's thread, so it must own what it reads.
  std::function<void(std::int16_t version, protocol::Buffer& out)> write;
  Pool pool = Pool::quick;
  // Covers the wait for a connection and for the response.
  std::chrono::milliseconds timeout{10'000};
};

// A call that sends `request`, whose strings and bytes must stay valid until the call has ended.
template <class Request>
Call call_of(Request request, std::int16_t min_version, std::int16_t max_version) {
  return {.api_key = Request::api_key,
          .min_version = min_version,
          .max_version = max_version,
          .write = [request = std::move(request)](std::int16_t version, protocol::Buffer& out) {
            protocol::encode(request, version, out);
          }};
}

struct Response {
  std::int32_t node = any_node;  // any_node if a bootstrap server responded
  std::int16_t version = 0;
  protocol::Buffer frame;
  std::size_t body_offset = 0;

  [[nodiscard]] protocol::Bytes body() const { return protocol::Bytes{frame}.subspan(body_offset); }
};

struct CallFailure {
  enum class Kind : std::uint8_t {
    unreachable,  // no connection could be made in time
    tls,          // the TLS handshake failed, or the certificate was not accepted
    login,        // the broker refused the login
    version,      // the broker supports no version in the call's range
    unknown,      // the request was written, but no response came
  };

  Kind kind = Kind::unreachable;
  std::string message;  // names the broker and the cause
};

using CallResult = std::expected<Response, CallFailure>;
using CallDone = std::move_only_function<void(CallResult)>;

struct SocketAddress {
  sockaddr_storage storage{};
  socklen_t size = 0;

  [[nodiscard]] const sockaddr* get() const { return reinterpret_cast<const sockaddr*>(&storage); }
};

// A broker or a bootstrap server, with what its host name last resolved to.
struct BrokerAddress {
  std::int32_t node = any_node;  // any_node for a bootstrap server
  std::string host;              // the name that its certificate must have
  std::int32_t port = 0;
  std::vector<SocketAddress> resolved;  // to be tried in order
};

}  // namespace muster::client
