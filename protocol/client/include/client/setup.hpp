// What a client does on a new connection, after the TLS handshake: ApiVersions, then the SASL login
// if the settings ask for one. It does no I/O, so blocking and asynchronous callers share it:
//
//   while (!setup.done()) {
//     send(setup.request());
//     frame = receive(response_size(prefix, peer, ConnectionSetup::response_limit));
//     if (the peer closed the connection) return setup.closed();
//     if (auto step = setup.receive(frame); !step) return step.error();
//   }
#pragma once

#include <client/framing.hpp>
#include <client/settings.hpp>

#include <chrono>

namespace muster::client {

class ConnectionSetup {
 public:
  static constexpr std::size_t response_limit = std::size_t{1} << 20;

  // `peer` names the broker in failures.
  ConnectionSetup(const ClientSettings& settings, std::string peer);

  [[nodiscard]] bool done() const { return step_ == Step::done; }
  // The next frame to send, with its size. Valid until receive() is called.
  [[nodiscard]] protocol::Bytes request() const { return request_; }
  // Takes the response to request(), without its size. After a failure, close the connection.
  [[nodiscard]] Result<void> receive(protocol::Bytes frame);
  // What it means that the peer closed the connection instead of responding.
  [[nodiscard]] Failure closed() const;

  // The results, once done().
  [[nodiscard]] const BrokerVersions& versions() const { return versions_; }
  // The broker closes the connection at the first request after this time. Zero means no limit.
  [[nodiscard]] std::chrono::milliseconds session_lifetime() const { return session_lifetime_; }

 private:
  enum class Step { versions, handshake, authenticate, done };

  template <class Request>
  void prepare(Step step, const Request& request, std::int16_t version);
  void ask_versions(std::int16_t version);
  Result<void> ask_authenticate();
  Result<void> receive_versions(protocol::Bytes body);
  Result<void> receive_handshake(protocol::Bytes body);
  Result<void> receive_authenticate(protocol::Bytes body);
  Failure login_failure(std::string_view why) const;

  SecurityProtocol protocol_;
  std::string_view mechanism_;
  std::string user_;  // empty with OAUTHBEARER
  std::string client_id_;
  std::string peer_;
  std::optional<SaslLogin> login_;  // for PLAIN and SCRAM
  std::function<Result<std::string>()> oauth_message_;
  Step step_ = Step::versions;
  Call call_;
  protocol::Buffer request_;
  BrokerVersions versions_;
  std::chrono::milliseconds session_lifetime_{0};
};

// Adds the peer to the failure of a Stream: "TLS connection to PEER failed: ...".
[[nodiscard]] Failure stream_failure(const Failure& failure, std::string_view peer);

}  // namespace muster::client
