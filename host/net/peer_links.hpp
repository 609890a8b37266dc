// Links between hosts: TCP, optionally with mutual TLS, carrying messages with a length prefix.
// Each link lives on one thread of the IoPool. All methods are [any].
#pragma once

#include "dispatch/cluster/peer_ports.hpp"
#include "net/io_pool.hpp"

#include <client/socket.hpp>
#include <client/tls.hpp>

#include <atomic>
#include <chrono>
#include <optional>

namespace muster::host {

class PeerLinks : public PeerNetwork {
 public:
  static constexpr std::size_t largest_message = std::size_t{1} << 30;
  static constexpr std::size_t most_accepted = 1024;

  struct Parts {
    IoPool& pool;
    // The context for a new link, or nothing for plaintext.
    std::function<std::optional<client::TlsContext>(client::TlsRole)> tls;
    AcceptLink accept;
    // Reports a connection that was closed before `accept` got it.
    std::function<void(std::string_view remote_host, std::string_view why)> refused;
    std::chrono::milliseconds setup_timeout{5000};  // for the connect and the TLS handshake
  };

  // It must outlive the threads of the pool.
  explicit PeerLinks(Parts parts) : parts_(std::move(parts)) {}

  std::shared_ptr<PeerLink> dial(const std::string& address,
                                 std::shared_ptr<LinkHandler> handler) override;
  // Takes a connection that the peer listener has accepted.
  void adopt(client::Descriptor socket, std::string remote_host);

 private:
  class Link;

  Parts parts_;
  std::atomic<std::size_t> accepted_{0};
};

}  // namespace muster::host
