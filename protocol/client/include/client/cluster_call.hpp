// The values that go in and out of a Cluster: calls, their results, and the addresses of brokers.
#pragma once

#include <chrono>
#include <cstdint>
#include <expected>
#include <functional>
#include <string>
#include <utility>
#include <vector>

#include <client/request.hpp>
#include <client/socket.hpp>

namespace muster::client {

// In place of a node id: whichever broker can be reached.
inline constexpr std::int32_t any_node = -1;

// A broker serves one connection serially, so each call in flight takes a connection. Each pool
// limits its calls to one broker, and slow calls therefore cannot hold up quick ones.
enum class Pool : std::uint8_t { quick, records, joins, polls };

struct ClusterCall {
  std::int16_t api_key = 0;
  // The call uses the highest version in this range that the broker supports.
  std::int16_t min_version = 0;
  std::int16_t max_version = 0;
  // Appends the request body. It runs on the cluster's thread, so it must own what it reads.
  std::function<void(std::int16_t version, protocol::Buffer& out)> write;
  Pool pool = Pool::quick;
  // Covers the wait for a connection and for the response.
  std::chrono::milliseconds timeout{10'000};
  // False for a Produce with acks=0, which ends with an empty response once it is written.
  bool has_response = true;
  // Optional. If it returns false when the call's turn comes, the call fails without being sent.
  std::function<bool()> still_wanted{};
  // The broker charges the call to this id's quota. Empty stands for the id in the settings.
  std::string client_id{};
  // After a throttled response, calls with that client id and API wait for the throttle's end. If
  // this is false, the call fails at once instead.
  bool waits_for_throttle = true;
  // If this is false, the call fails once its broker is silent, and not only once it is dropped.
  bool waits_for_silent_broker = true;
  // For any_node: the broker to try first.
  std::int32_t preferred_node = any_node;
};

// Whether every broker serves this API, and a second copy of a request does no harm.
[[nodiscard]] bool is_repeatable(std::int16_t api_key);

enum class Liveness : std::uint8_t {
  responsive,  // as far as is known
  silent,      // it has not responded to a ping, and there is another broker
  dropped,     // it is silent, and the cluster no longer lists it
};

// A call that sends `request`, whose strings and bytes must stay valid until the call has ended.
template <class Request>
ClusterCall cluster_call(Request request, std::int16_t min_version, std::int16_t max_version) {
  return {.api_key = Request::api_key,
          .min_version = min_version,
          .max_version = max_version,
          .write = [request = std::move(request)](std::int16_t version, protocol::Buffer& out) {
            protocol::encode(request, version, out);
          }};
}

struct CallResponse {
  std::int32_t node = any_node;  // any_node if a bootstrap server responded
  std::int16_t version = 0;
  protocol::Buffer frame{};
  std::size_t body_offset = 0;
  std::chrono::milliseconds throttle{0};  // as the response states it

  [[nodiscard]] protocol::Bytes body() const { return protocol::Bytes{frame}.subspan(body_offset); }
};

struct CallFailure : Failure {
  bool sent = false;  // the broker may have executed the request
  // Positive if a throttle kept the call from being sent: how long the caller should pause.
  std::chrono::milliseconds throttle{0};

  [[nodiscard]] bool is_throttled() const { return throttle.count() > 0; }
};

using CallResult = std::expected<CallResponse, CallFailure>;
using CallDone = std::move_only_function<void(CallResult)>;

// The response points into `result`.
template <class Response>
[[nodiscard]] Result<Response> decode_response(const CallResult& result, std::string_view peer) {
  if (!result) return std::unexpected<Failure>(result.error());
  return decode_response<Response>(result->body(), result->version, peer);
}

// Makes the call through anything that has Cluster's `call`. `done` gets a Result<Response>, whose
// strings and bytes are valid until it returns.
template <class Response, class Brokers, class Done>
void ask(Brokers& brokers, std::int32_t node, ClusterCall call, Done done) {
  brokers.call(node, std::move(call), [done = std::move(done)](const CallResult& result) mutable {
    done(decode_response<Response>(result, "a broker"));
  });
}

// A broker or a bootstrap server, with what its host name last resolved to.
struct BrokerAddress {
  std::int32_t node = any_node;  // any_node for a bootstrap server
  Address address{};
  std::vector<Endpoint> resolved{};  // to be tried in order
};

}  // namespace muster::client
