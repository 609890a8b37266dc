// One client's connection to the upstream. A link is created at the client's first relayed request
// or probe, connects, and then passes requests on as they come, without waiting for responses. It
// ends when either side closes or fails, and then closes the other. The client's login and the
// order of its writes belong to that connection. Only a bootstrap link that has neither at stake
// connects again, to get away from a silent broker.
//
// Threads: the public functions may be called from any thread. All else runs on the watch's thread,
// which is normally that of the client's connection.
#pragma once

#include "probes/inquiry.hpp"
#include "relay/dialer.hpp"
#include "relay/login.hpp"
#include "relay/request_queue.hpp"
#include "relay/responder.hpp"
#include "relay/response_frames.hpp"

#include <list>
#include <mutex>

#include <client/framing.hpp>

namespace muster::gateway {

class Link;

// What all links of a relay share.
struct LinkContext {
  sdk::Host host;
  sdk::Io io;
  Upstream& upstream;
  Responder responder;
  sdk::Metric connections;
  // Drops the link of a client. It is called when no further request can concern that link.
  std::function<void(std::uint64_t connection, const Link& link)> forget;
  Login::Accepts logins;
  sdk::Metric probes_sent, unknown_verdicts;
};

// Must be owned by a shared_ptr until it calls `forget`, or until the I/O threads have stopped.
class Link : public std::enable_shared_from_this<Link> {
 public:
  Link(LinkContext& context, const sdk::Request& first);

  void handle(const sdk::Request& request, sdk::Answer answer);
  void ask(probes::Inquiry inquiry);
  void client_gone();

 private:
  enum class State : std::uint8_t { fresh, dialing, open, ended };

  struct Outgoing {
    std::int16_t api_key = 0;
    std::int16_t version = 0;
    std::optional<std::string_view> client_id;
    sdk::Bytes body;
    std::uint64_t id = 0;
    RequestQueue::BodyOwner owner{};  // null if the body is borrowed
  };
  struct CopiedRequest {
    explicit CopiedRequest(const Outgoing& request);
    [[nodiscard]] Outgoing view() const;

    Outgoing numbers;  // without the client id and the body
    std::optional<std::string> client_id;
    RequestQueue::BodyOwner body;
  };
  // A request that waits for its response.
  struct Pending {
    client::Call call;
    std::optional<sdk::Answer> answer;  // none for a keep-alive or a probe
    bool validate_only = false;
    bool overtaken = false;  // a later request of the client was sent before it
    std::move_only_function<void(sdk::Bytes)> read{};  // takes the response to a probe
    std::unique_ptr<CopiedRequest> copy{};             // if another broker could respond as well
  };

  template <class Step>
  void run(Step step);
  void on_event(std::uint32_t event);
  void take_mail();
  void abandon_writes();
  void dial();
  void relay(const Outgoing& request, sdk::Answer answer);
  void relay_login(const Outgoing& request, sdk::Answer answer);
  void send(const Outgoing& request, std::optional<sdk::Answer> answer);
  void send_probe(const probes::Probe& probe, std::optional<std::string_view> client_id,
                  std::move_only_function<void(sdk::Bytes)> read);
  void write(const client::Call& call, const Outgoing& request,
             std::optional<sdk::Answer> unanswered);
  void send_inquiries();
  void send_inquiry(const std::shared_ptr<probes::Inquiry>& inquiry);
  void on_dialed(Dialer::Progress progress);
  void on_status(client::IoStatus status);
  void receive();
  bool pause_if_client_lags();
  void on_response(ResponseFrames::Frame frame);
  void on_login_response(sdk::Bytes body, sdk::Answer answer);
  void confirm_login(sdk::Answer answer, std::optional<protocol::Buffer> last_response);
  void begin_session(const Login::Session& session, sdk::Answer& answer);
  std::unique_ptr<LentResponse> lend(client::Block block);
  void on_timer();
  void watch_broker();
  bool leave_silent_broker();
  void redial();
  bool has_session_for(std::int64_t margin_ms) const;
  bool is_spent() const;
  void end_as_spent();
  void fail(std::string_view why);
  void end(bool close_client = true);
  std::int64_t now_ms() const { return context_.host.monotonic_us() / 1000; }

  LinkContext& context_;
  const std::uint64_t connection_;
  const std::int32_t node_;
  const std::string listener_;
  std::string certificate_;  // the client's, while the link may dial

  State state_ = State::fresh;
  std::unique_ptr<Dialer> dialer_;
  std::shared_ptr<const client::BrokerAddress> broker_;
  std::string peer_;  // the broker's address, for messages
  client::Stream stream_;
  RequestQueue requests_;
  ResponseFrames responses_;
  std::list<Pending> pending_;
  std::list<probes::Inquiry> inquiries_;  // that wait for a login or a Fetch
  Login login_{context_.logins};
  std::optional<CopiedRequest> keep_alive_;  // the client's own ApiVersions request
  std::int64_t login_ms_ = 0;                // of the latest accepted step of a login
  std::int64_t session_lifetime_ms_ = 0;
  std::int64_t active_ms_ = 0;
  std::int64_t awaited_ms_ = 0;  // since when the broker has owed a response and sent nothing
  bool is_watching_ = false;     // the timer is set for `leave_silent_broker`
  std::uint64_t newest_request_ = 0;
  std::uint32_t correlation_id_ = 0;
  bool responded_ = false;    // the upstream has sent a valid response
  bool only_configs_ = true;  // all requests so far were probes, or of the config APIs
  bool lingering_ = false;    // the client is gone, but its last requests are still being served

  std::mutex mutex_;  // guards the members below; the watch's thread may use `watch_` without it
  std::vector<std::pair<CopiedRequest, sdk::Answer>> mail_;  // requests from other threads
  std::list<probes::Inquiry> mailed_inquiries_;
  std::size_t lent_bytes_ = 0;  // of responses that the host has not sent yet
  bool paused_ = false;
  bool gone_ = false;
  std::optional<sdk::Watch> watch_;  // empty once the link has ended; destroyed before `stream_`
};

}  // namespace muster::gateway
