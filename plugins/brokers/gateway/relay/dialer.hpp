// Opens a connection to an upstream node without blocking: the TCP connect, then the TLS handshake.
// It tries each address of the node, and for client::any_node several brokers.
//
// Threads: the watch's own.
#pragma once

#include "upstream.hpp"

#include <memory>
#include <vector>

#include <client/stream.hpp>
#include <muster/sdk/host.hpp>
#include <muster/sdk/io.hpp>

namespace muster::gateway {

// How often a connection that waits for a broker asks whether that is silent.
inline constexpr std::int64_t silence_check_ms = 250;
// It first waits for longer than the usual poll.
inline constexpr std::int64_t silence_suspicion_ms = 750;

// Whether `status` means that the peer has closed or reset the stream without giving a reason.
inline bool stream_was_cut(const client::Stream& stream, client::IoStatus status) {
  return status == client::IoStatus::closed ||
         (status == client::IoStatus::error &&
          stream.failure().cause == client::Cause::unreachable);
}

class Dialer {
 public:
  enum class Progress : std::uint8_t { waiting, connected, failed };

  // The dialer uses the watch's descriptor and timer until it has connected `stream` or failed.
  Dialer(const sdk::Host& host, Upstream& upstream, std::int32_t node, sdk::Watch& watch,
         client::Stream& stream)
      : host_(host), upstream_(upstream), node_(node), watch_(watch), stream_(stream) {}

  // `certificate` is the client's, as DER, or empty.
  [[nodiscard]] Progress start(std::string_view certificate);
  // Call it for the watch's descriptor and timer events while the result is `waiting`.
  [[nodiscard]] Progress advance(std::uint32_t event);
  // The broker that was connected to.
  [[nodiscard]] const std::shared_ptr<const client::BrokerAddress>& broker() const {
    return tried_.back();
  }

 private:
  enum class Phase : std::uint8_t { finding, connecting, handshaking };

  Progress try_next();
  bool pick_broker();
  Progress handshake();
  Progress retry_after(std::string_view why);
  void start_timeout(std::int64_t timeout_ms);
  bool keeps_waiting();
  bool waits_out_refusal();

  const sdk::Host& host_;
  Upstream& upstream_;
  std::int32_t node_;
  sdk::Watch& watch_;
  client::Stream& stream_;
  std::shared_ptr<const client::TlsContext> tls_;  // null without TLS
  Phase phase_ = Phase::finding;
  std::vector<std::shared_ptr<const client::BrokerAddress>> tried_;
  std::size_t next_endpoint_ = 0;  // of the last broker in `tried_`
  std::int64_t deadline_ms_ = 0;   // of the phase
  int lookups_ = 0;
  int timeouts_ = 0;
  int refusals_ = 0;
};

}  // namespace muster::gateway
