// One client connection: it decides when to read, hands requests on, and writes their responses in
// request order. Its members do the separate jobs, and call it only through completion handlers.
//
// Life cycle: after start(), a PROXY header and TLS, run() reads frames as far as the login, the
// broker's order and the limits allow. The connection passes through the values of Phase, never
// backwards. The shards and the broker hear of its end after its last request has reached them.
//
// Threads: the public methods are [any], except start(). All else runs on the connection's context.
// A worker dispatches a slow request straight from the input buffer, so run() reads nothing and
// keeps that buffer until the worker has returned, even if the connection is closed meanwhile.
#pragma once

#include "net/answer_queue.hpp"
#include "net/broker_order.hpp"
#include "net/client_handle.hpp"
#include "net/client_timing.hpp"
#include "net/cross_thread.hpp"
#include "net/frames.hpp"
#include "net/login_guard.hpp"
#include "net/relay_order.hpp"
#include "net/removal_errors.hpp"
#include "net/response_writer.hpp"
#include "net/version_report.hpp"
#include "runtime/repeats.hpp"

#include <muster/protocol/request_header.hpp>

#include <expected>

namespace muster::host {

// What all connections of a server share.
struct ConnectionShared {
  ServerParts parts;
  HostMemory memory{parts.limits.in_flight_bytes};
  std::function<void(std::uint64_t)> ended = {};
  // Counts a proxied connection for its client's address, or refuses it.
  std::function<std::expected<void, std::string>(const ConnectionIdentity&)> attribute = {};
  ClientWaits::Table client_waits = {};
};

class Connection : public AnswerSink, public std::enable_shared_from_this<Connection> {
 public:
  Connection(boost::asio::io_context& context, StreamSocket socket,
             std::shared_ptr<ConnectionShared> shared, ConnectionIdentity identity)
      : context_(context),
        shared_(std::move(shared)),
        identity_(std::move(identity)),
        transport_(std::move(socket), identity_.role) {}

  void start();
  void deliver(std::uint64_t slot, Answer answer) override;
  void authenticated(std::uint64_t slot, std::string_view principal,
                     std::int64_t lifetime_ms) override {
    mailbox_.exchange_grant(LoginGrant{slot, std::string(principal), lifetime_ms});
  }
  [[nodiscard]] bool takes_files() const override { return true; }
  void close();
  void drain();
  [[nodiscard]] std::int32_t node() const { return node_; }  // that the client has connected to
  void close_if_idle(std::int64_t since_ms);
  // Call it on the connection's context, where a PROXY header may change it.
  const std::string& client_host() const { return identity_.client_host; }

 private:
  enum class Phase : std::uint8_t {
    open,
    draining,  // reads nothing more, and closes once all requests are answered
    closing,   // closes once the writer's bytes are sent
    closed,
  };
  enum class FetchDelay : std::uint8_t { none, due, served };

  void post(auto task);
  // Returns a callback for any thread, which posts `task` if the connection still exists.
  std::function<void()> poster(auto task);
  boost::asio::awaitable<void> sleep(std::chrono::steady_clock::duration longest);

  boost::asio::awaitable<void> run();
  void take_proxy_header(const Transport::Proxied& header);
  void note_missing_node(std::int16_t api_key);
  // Within the limits of this connection; and of the host.
  bool has_room() const;
  bool may_read() const;
  boost::asio::awaitable<void> wait_for_room();
  void resume();
  // Where to read to. Empty if the frame must wait for the budget, or the connection was closed.
  std::span<std::uint8_t> frame_space();
  void release_frame();
  // Handles whole frames while the limits allow. False: an illegal one, nothing more may be read.
  bool handle_frames();
  bool confirm_login();
  bool must_wait(const ApiEntry& api);
  bool waits_for_order() const { return broker_order_.blocks() || relay_order_.blocks(); }
  void release_heartbeat();
  bool handle_frame(Bytes frame, protocol::RequestPrefix prefix, const ApiEntry& api,
                    std::int64_t read_us);
  bool repeat_response(const muster_request& request, const ResponseShape& shape,
                       ReplyTiming timing);
  bool refuse(std::string_view why) const;

  void take(std::uint64_t slot, Answer answer);
  bool relay(std::uint64_t slot, const muster_request& request);
  void flush();
  void await_writable();
  void watch_for_stall();

  void advance(Phase phase) { phase_ = std::max(phase_, phase); }
  void evict(std::string_view why);
  void shut();
  void report_end();

  boost::asio::io_context& context_;
  const std::shared_ptr<ConnectionShared> shared_;
  const ServerParts& parts_ = shared_->parts;
  ConnectionIdentity identity_;  // only a PROXY header changes it
  RequestTally& tally_ = parts_.observer->tally_of(&context_);
  Transport transport_;
  std::atomic<std::int32_t> node_{transport_.node()};  // A TLS handshake may name another.
  LoginGuard guard_{context_, parts_, identity_};
  std::shared_ptr<ClientHandle> handle_;  // null unless the broker asks for its rights
  Frames frames_{guard_.frame_limit()};
  BrokerOrder broker_order_{parts_.broker_relays};
  RelayOrder relay_order_;
  VersionReport versions_{*parts_.observer, identity_};
  ClientProfile profile_ = unnamed_client;
  ClientTiming timing_{profile_, shared_->client_waits};
  RemovalErrors removal_errors_;
  Repeats repeats_;
  RequestRunner runner_{context_, parts_};
  Mailbox mailbox_;
  AnswerQueue answers_;
  MemoryAccount memory_{shared_->memory, identity_.id};
  StallCheck stall_{context_};
  ResponseWriter writer_{transport_, stall_};

  Phase phase_ = Phase::open;
  ClosedBy closed_by_ = ClosedBy::host;
  std::optional<std::uint64_t> held_slot_;  // of the last request, if a shard may hold it
  std::atomic<std::int64_t> active_ms_{parts_.clock->monotonic_ms()};
  boost::asio::steady_timer sleep_{context_};  // cancelled to wake run()
  boost::system::error_code woken_;
  FetchDelay fetch_delay_ = FetchDelay::none;
  bool handling_ = false;  // answers are collected for one flush()
  bool owes_end_ = false;  // report_end() waits for the worker
  bool noted_missing_node_ = false;
  bool waits_for_room_ = false;
  bool asked_host_ = false;   // the host-wide limit will call back
  bool left_frames_ = false;  // the limits left frames unhandled that may be whole
};

}  // namespace muster::host
