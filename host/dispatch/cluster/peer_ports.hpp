// What forwarding needs from the network. host/net provides it over TCP and TLS, and
// tests/simulation from a seed.
#pragma once

#include <cstddef>
#include <functional>
#include <memory>
#include <string>

#include "runtime/bytes.hpp"

namespace muster::host {

// One end of a connection between two hosts. It carries whole messages, in order. [any]
class PeerLink {
 public:
  virtual ~PeerLink() = default;
  // Queues the message, also before the connection is made. It never blocks and never calls the
  // handler. After the link's end it does nothing.
  virtual void send(Buffer message) = 0;
  // Ends the link after one attempt to write what is queued. The handler's `ended` follows later.
  virtual void close() = 0;
  // The bytes that `send` has taken and the network has not.
  [[nodiscard]] virtual std::size_t unsent_bytes() const = 0;
};

struct LinkEnd {
  // The attempt to connect was refused, so no process listens at the address.
  bool is_refused = false;
  std::string why;
  bool is_untrusted = false;  // one side has refused the other's certificate
};

// Is called one call at a time, on any thread, and never from within a call to the link or the
// network. It must not block. The link keeps it until `ended` returns.
class LinkHandler {
 public:
  virtual ~LinkHandler() = default;
  virtual void received(Bytes message) = 0;    // borrowed
  virtual void ended(const LinkEnd& end) = 0;  // once, last
};

// [any]
class PeerNetwork {
 public:
  virtual ~PeerNetwork() = default;
  // Connects to "host:port" in the background. Every failure is reported through `ended`.
  virtual std::shared_ptr<PeerLink> dial(const std::string& address,
                                         std::shared_ptr<LinkHandler> handler) = 0;
};

// [any] Takes a link that another host has dialled, after its TLS handshake.
using AcceptLink = std::function<std::shared_ptr<LinkHandler>(std::shared_ptr<PeerLink> link)>;

}  // namespace muster::host
