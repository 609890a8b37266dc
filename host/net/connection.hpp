// One client connection: reads frames, hands requests on, writes answers in request order.
//
// Threads: everything runs on the connection's own context but `deliver`, `authenticated`, `close`
// and `drain`, which are [any]. Answers made elsewhere lie in a mailbox and are fetched by one post
// for as many as come meanwhile. A worker dispatches a slow request from the input buffer. Until it
// has returned, the connection reads and dispatches nothing else, and leaves `touched_` to it.
#pragma once

#include "dispatch/dispatcher.hpp"
#include "net/answer_queue.hpp"
#include "net/broker_order.hpp"
#include "net/frame_budget.hpp"
#include "net/frames.hpp"
#include "net/in_flight.hpp"
#include "net/login.hpp"
#include "net/server.hpp"

#include <client/stream.hpp>

#include <boost/asio/awaitable.hpp>
#include <boost/asio/generic/stream_protocol.hpp>
#include <boost/asio/steady_timer.hpp>

namespace muster::host {

// TCP, or the local socket.
using StreamSocket = boost::asio::generic::stream_protocol::socket;

// What all connections of a server share.
struct ConnectionShared {
  ServerParts parts;
  InFlight in_flight;
  FrameBudget frame_budget;
  std::atomic<std::uint64_t> unsent_bytes{0};
  std::function<void(std::uint64_t)> ended;

  explicit ConnectionShared(ServerParts its_parts)
      : parts(its_parts),
        in_flight(its_parts.limits.in_flight_bytes),
        frame_budget(its_parts.limits.in_flight_bytes) {}

  std::uint64_t unsent_limit() const { return parts.limits.in_flight_bytes / 2; }
  bool unsent_full() const { return unsent_bytes.load(std::memory_order_relaxed) > unsent_limit(); }
};

struct ConnectionIdentity {
  std::uint64_t id = 0;
  PortRole role;
  std::string client_host;  // "/127.0.0.1"
};

class Connection : public AnswerSink, public std::enable_shared_from_this<Connection> {
 public:
  Connection(boost::asio::io_context& context, StreamSocket socket,
             std::shared_ptr<ConnectionShared> shared, ConnectionIdentity identity);
  ~Connection() override;

  void start();
  void deliver(std::uint64_t slot, Answer answer) override;
  void authenticated(std::uint64_t slot, std::string_view principal,
                     std::int64_t lifetime_ms) override;
  [[nodiscard]] bool takes_files() const override { return true; }
  void close();
  void drain();
  void close_if_idle(std::int64_t since_ms);
  const std::string& client_host() const { return identity_.client_host; }

 private:
  boost::asio::awaitable<void> run();
  // Handles whole frames while the limits allow. False: an illegal one, nothing more may be read.
  bool handle_frames();
  bool handle_frame(Bytes frame, std::int64_t read_us);
  void dispatch(const ApiEntry& api, const muster_request& request, ReplyTo to);
  boost::asio::awaitable<void> await_worker();
  void worker_returned(bool has_failed);
  // Tells the broker and the shards, after the connection's last request has reached them.
  void report_end();
  // Whether `frame` must wait until the broker has answered the earlier requests.
  bool waits_for_broker(Bytes frame);
  // Within the limits of this connection; and of the host.
  bool has_room() const;
  bool may_read() const;
  boost::asio::awaitable<void> wait_for_room();
  void resume();
  // Looks whether the peer is gone, where reading would not show it.
  bool hung_up();

  // Limits the size of frames, and the time, until the client has shaken hands and logged in.
  void expect_login();
  // Dispatches a request if the login allows it. False: nothing more may be read.
  bool dispatch_guarded(const ApiEntry& api, const muster_request& request, ReplyTo to);
  // As take(), for the answer that the login awaits.
  void take_login_step(std::uint64_t slot, Answer answer);
  void report(ClientFault fault, std::string_view why);

  // These return false or 0 if nothing more can be read.
  boost::asio::awaitable<bool> shake_hands();
  boost::asio::awaitable<bool> await_socket(client::IoStatus status);
  boost::asio::awaitable<std::size_t> read_tls(std::span<std::uint8_t> into);
  std::size_t send_tls(boost::system::error_code& error);

  // Where to read to. Empty if the frame must wait for the budget, or the connection was closed.
  std::span<std::uint8_t> frame_space();
  void release_frame();
  // Updates the host-wide sum of unsent responses. May close the connection.
  void count_unsent();
  // Whether `frame` is a Fetch that must go through delay_fetch() first.
  bool defers(Bytes frame);
  boost::asio::awaitable<void> delay_fetch();
  // Exempts the current interval from the check for a stalled client.
  void excuse_stall();
  void watch_for_stall();
  void evict(std::string_view why);

  void take(std::uint64_t slot, Answer answer);
  void fetch_mailbox();
  void flush();
  bool send_now();
  std::size_t send_some(boost::system::error_code& error);
  void send_rest();
  void shut();

  boost::asio::io_context& context_;
  StreamSocket socket_;
  std::shared_ptr<ConnectionShared> shared_;
  const ConnectionIdentity identity_;
  RequestTally& tally_;
  boost::asio::steady_timer room_;  // cancelled when there is room to read again
  boost::asio::steady_timer stall_check_;
  boost::asio::steady_timer login_timer_;  // the time limit, or the delay after a failure
  Login login_;
  BrokerOrder broker_order_;
  std::unique_ptr<client::Stream> tls_;  // null without TLS
  Frames frames_;
  AnswerQueue answers_;
  TouchedShards touched_;
  OutBuffer out_;
  OutBuffer sending_;
  std::size_t sent_ = 0;
  std::size_t counted_bytes_ = 0;  // of ours in the host-wide sum
  std::size_t unsent_bytes_ = 0;   // our share of ConnectionShared::unsent_bytes
  std::size_t moved_bytes_ = 0;    // received or sent since the last stall check
  enum class Reservation : std::uint8_t { none, queued, granted };
  Reservation reservation_ = Reservation::none;
  enum class FetchDelay : std::uint8_t { none, due, served };
  FetchDelay fetch_delay_ = FetchDelay::none;
  bool has_large_fetch_ = false;  // its session may make small Fetch requests slow too
  bool awaits_worker_ = false;
  bool owes_end_ = false;  // report_end() waits for the worker
  bool shakes_hands_ = false;
  bool delays_failure_ = false;  // the response to a failed login is held back
  bool watches_stall_ = false;
  bool handling_ = false;
  bool writing_ = false;
  bool closing_ = false;  // after what is in the buffers
  bool shut_ = false;
  bool draining_ = false;  // reads nothing more; closes once what is owed is out
  bool deaf_ = false;      // our own doing: the socket gives nothing more to read
  bool waits_for_room_ = false;
  bool asked_host_ = false;      // the host-wide limit will call back
  bool stalled_frames_ = false;  // the limits left frames unhandled that may be whole
  std::atomic<std::int64_t> active_ms_;

  struct Delivered {
    std::uint64_t slot;
    OwnedAnswer answer;
  };
  std::mutex mailbox_mutex_;  // guards the two members below
  std::vector<Delivered> mailbox_;
  std::optional<LoginGrant> grant_;
};

}  // namespace muster::host
