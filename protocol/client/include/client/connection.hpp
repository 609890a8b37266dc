// A blocking connection to one broker, with one request in flight. One thread at a time may use it.
// After any failure but Cause::too_old the connection is unusable.
#pragma once

#include <client/request.hpp>
#include <client/setup.hpp>
#include <client/stream.hpp>

namespace muster::client {

class Connection {
 public:
  using Timeout = std::chrono::milliseconds;

  // Tries each IP address of the host, then runs the TLS handshake and ConnectionSetup. `timeout`
  // bounds the connect, the handshake and each later call. The TLS files are read unless `tls` is
  // given.
  [[nodiscard]] static Result<Connection> open(const Address& address,
                                               const ClientSettings& settings, Timeout timeout,
                                               const TlsContext* tls = nullptr);
  // The same on a stream that is connected already, such as a Unix socket.
  [[nodiscard]] static Result<Connection> open(Stream stream, std::string peer,
                                               const ClientSettings& settings, Timeout timeout);

  [[nodiscard]] const std::string& peer() const { return peer_; }
  [[nodiscard]] const BrokerVersions& versions() const { return versions_; }
  // Whether the last failure was that the broker closed the connection.
  [[nodiscard]] bool closed_by_peer() const { return closed_by_peer_; }

  // Sends a body and returns the response's body. The connection sets the correlation id.
  [[nodiscard]] Result<protocol::Buffer> exchange(Call call, protocol::Bytes body);
  // The same for a response that may take longer than the timeout. Each time that has passed
  // without a byte, `keeps_waiting` decides whether it starts anew.
  [[nodiscard]] Result<protocol::Buffer> exchange_while(Call call, protocol::Bytes body,
                                                        const std::function<bool()>& keeps_waiting);

  // Uses the newest version in `ours` that the broker supports.
  template <class Response, class Request>
  [[nodiscard]] Result<Reply<Response>> call(const Request& request,
                                             VersionRange ours = {Request::min_version,
                                                                  Request::max_version}) {
    const auto version = versions_.choose(Request::api_key, ours, peer_);
    if (!version) return std::unexpected(version.error());
    return ask<Response>(std::bind_front(&Connection::exchange, this), request, *version, peer_);
  }

 private:
  using Deadline = std::chrono::steady_clock::time_point;

  Connection(Stream stream, std::string peer, std::string client_id, Timeout timeout);
  // Waits for what `io` asks for, or turns it into a failure.
  Result<void> await(Io io, Deadline until);
  Result<void> receive(std::span<std::uint8_t> into, Deadline until);
  Result<protocol::Buffer> round_trip(protocol::Bytes frame, std::size_t limit,
                                      const std::function<bool()>& keeps_waiting = {});

  Stream stream_;
  std::string peer_;
  std::string client_id_;
  Timeout timeout_;
  BrokerVersions versions_;
  std::int32_t last_correlation_id_ = 0;
  bool closed_by_peer_ = false;
};

}  // namespace muster::client
