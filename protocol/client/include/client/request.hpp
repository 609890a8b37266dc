// A typed request: encode it, send it through any transport, and decode the response. Nothing here
// does I/O. cluster_call.hpp has the asynchronous form.
#pragma once

#include <client/framing.hpp>

#include <muster/protocol/codec.hpp>

#include <functional>

namespace muster::client {

// A response. The views in the message point into the bytes, so move it instead of copying it.
template <class Response>
struct Reply {
  protocol::Buffer bytes;
  Response message{};
};

// Sends a request's body, and blocks until it has the response's body.
using Transport = std::function<Result<protocol::Buffer>(Call call, protocol::Buffer body)>;

// The result points into `body`. `peer` names the sender in a failure, which has Cause::protocol.
template <class Response>
[[nodiscard]] Result<Response> decode_response(protocol::Bytes body, std::int16_t version,
                                               std::string_view peer) {
  auto message = protocol::decode<Response>(body, version);
  if (!message) return std::unexpected(unreadable_response(Response::api_key, peer));
  return std::move(*message);
}

// An error code within the response is not a failure.
template <class Response, class Request>
[[nodiscard]] Result<Reply<Response>> ask(const Transport& transport, const Request& request,
                                          std::int16_t version, std::string_view peer) {
  static_assert(Request::api_key == Response::api_key);
  protocol::Buffer body;
  protocol::encode(request, version, body);
  auto bytes = transport(call_of<Request>(version), std::move(body));
  if (!bytes) return std::unexpected(bytes.error());
  auto message = decode_response<Response>(*bytes, version, peer);
  if (!message) return std::unexpected(message.error());
  return Reply<Response>{std::move(*bytes), std::move(*message)};
}

}  // namespace muster::client
