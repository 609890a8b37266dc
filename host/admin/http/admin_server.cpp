// AdminServer: Asio waits, client::Stream moves the bytes and Beast's parser reads them (its own
// stream operations would take this file a quarter of a minute to compile).
#include "admin/http/admin_server.hpp"

#include <base/survival.hpp>
#include <base/threads.hpp>
#include <client/stream.hpp>

#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/beast/http/empty_body.hpp>
#include <boost/beast/http/parser.hpp>

#include <algorithm>
#include <array>
#include <chrono>
#include <limits>
#include <optional>
#include <thread>
#include <utility>
#include <vector>

namespace muster::host {
namespace {

namespace asio = boost::asio;
namespace http = boost::beast::http;
using asio::ip::tcp;
using boost::system::error_code;

constexpr std::chrono::seconds patience{10};
// How long a request may wait for its handler's response.
constexpr std::chrono::seconds handler_patience{60};
constexpr std::chrono::seconds slow_handler_patience = std::chrono::hours(3);
constexpr std::uint32_t most_header_bytes = 8192;  // of the fields
// It fits the longest group id, 32,767 bytes, with every byte escaped.
constexpr std::uint32_t most_request_line_bytes = 100'000;
// Between two tries to accept where the process has no file descriptor left, or the like.
constexpr std::chrono::milliseconds accept_again{100};
// The host reserves file descriptors for this many: see net/connection_quota.cpp.
constexpr std::size_t most_sessions = 32;

constexpr std::size_t route_threads = 4;
constexpr std::size_t most_scrapes = 8;
// A new connection then replaces one that waits for no handler.
static_assert(AdminServer::most_route_requests + most_scrapes < most_sessions);

// What the sessions share.
struct Serving {
  explicit Serving(AdminHandlers given) : handlers(std::move(given)) {
    add_own_route("/healthz", [this] { return probe_response(handlers.check_health(), "ok\n"); });
    add_own_route("/readyz", [this] { return probe_response(handlers.check_ready(), "ready\n"); });
    add_own_route("/metrics", [this] {
      return AdminResponse{.type = "text/plain; version=0.0.4; charset=utf-8",
                           .body = handlers.metrics_text()};
    });
  }

  static AdminResponse probe_response(const AdminHandlers::Probe& probe, const char* fine) {
    if (probe) return {.body = fine};
    return error_response(HttpStatus::unavailable, probe.error());
  }

  void add_own_route(std::string path, std::function<AdminResponse()> respond) {
    handlers.routes.add({.path = std::move(path),
                         .ignores_query = true,
                         .handler = [respond](const AdminRequest&) { return respond(); }});
  }

  AdminHandlers handlers;
  // A scrape can enter a shard, whose clients must not wait for a thread of low priority.
  base::TaskQueue scrapes{1, most_scrapes};
  base::TaskQueue workers{route_threads, AdminServer::most_route_requests, lower_thread_priority};
};

HttpMethod method_of(http::verb verb) {
  if (verb == http::verb::get || verb == http::verb::head) return HttpMethod::get;
  return verb == http::verb::post ? HttpMethod::post : HttpMethod::other;
}

AdminResponse too_long(HttpStatus status, const std::string& what, std::uint32_t limit) {
  return error_response(status, what + " exceeds the limit of " + std::to_string(limit) + " bytes");
}

std::string serialize(const AdminResponse& response, bool keep_alive, bool head) {
  const auto status = static_cast<unsigned>(response.status);
  std::string text = "HTTP/1.1 " + std::to_string(status) + " ";
  text += std::string(http::obsolete_reason(http::int_to_status(status))) + "\r\n";
  const auto add_field = [&](std::string_view name, std::string_view value) {
    if (!value.empty()) text.append(name).append(": ").append(value).append("\r\n");
  };
  add_field("Content-Type", response.type);
  add_field("Content-Length", std::to_string(response.body.size()));
  add_field("Cache-Control", response.etag.empty() ? "no-store" : "no-cache");
  add_field("ETag", response.etag);
  add_field("Location", response.location);
  add_field("Allow", response.allow);
  if (response.status == HttpStatus::unauthorized) add_field("WWW-Authenticate", "Bearer");
  text += security_header_lines;
  add_field("Connection", keep_alive ? "keep-alive" : "close");
  text += "\r\n";
  if (!head && response.status != HttpStatus::not_modified) text += response.body;
  return text;
}

// One client. Lives as long as one of its operations waits.
class Session : public std::enable_shared_from_this<Session> {
 public:
  Session(tcp::socket socket, Serving& serving)
      : socket_(std::move(socket)),
        stream_(socket_.native_handle()),
        timer_(socket_.get_executor()),
        serving_(serving) {}

  // The first read performs the TLS handshake.
  void open() {
    error_code error;
    socket_.non_blocking(true, error);
    const auto& tls = serving_.handlers.tls;
    if (error || (tls && !stream_.start_tls(tls()))) return close();
    start();
  }

  // The time is for the whole request: a client that sends a byte now and then gets no more.
  void start() {
    parser_.emplace();
    parser_->header_limit(std::numeric_limits<std::uint32_t>::max());  // `parse` has the limits.
    parser_->body_limit(std::numeric_limits<std::uint64_t>::max());    // A body is never parsed.
    input_.erase(0, std::exchange(parsed_, 0));
    close_after(patience);
    if (!input_.empty()) return parse();
    read();
  }

  bool is_open() const { return socket_.is_open(); }
  auto deadline() const { return timer_.expiry(); }
  void evict() { close(); }

 private:
  void close_after(std::chrono::seconds limit) {
    timer_.expires_after(limit);
    timer_.async_wait([self = shared_from_this()](error_code error) {
      if (!error) self->close();
    });
  }

  // Takes `step` once the socket is ready for what the stream wants; `ok` only yields the thread.
  void resume(client::IoStatus status, void (Session::*step)()) {
    const auto go_on = [self = shared_from_this(), step](error_code error = {}) {
      if (error || !self->is_open()) return self->close();
      ((*self).*step)();
    };
    switch (status) {
      case client::IoStatus::ok: asio::post(socket_.get_executor(), go_on); break;
      case client::IoStatus::want_read: socket_.async_wait(tcp::socket::wait_read, go_on); break;
      case client::IoStatus::want_write: socket_.async_wait(tcp::socket::wait_write, go_on); break;
      default: close();
    }
  }

  void read() {
    auto* const bytes = reinterpret_cast<std::uint8_t*>(buffer_.data());
    const client::Io io = stream_.read(std::span(bytes, buffer_.size()));
    input_.append(buffer_.data(), io.bytes);
    if (io.status == client::IoStatus::error &&
        stream_.failure().cause == client::Cause::protocol && !has_read_) {
      return refuse_plaintext();
    }
    has_read_ = has_read_ || io.bytes != 0;
    resume(io.status, io.status == client::IoStatus::ok ? &Session::parse : &Session::read);
  }

  // Someone who forgot the s of https:// can read this, and a TLS client has failed anyway.
  void refuse_plaintext() {
    stream_ = client::Stream(socket_.native_handle());
    send(error_response(HttpStatus::bad_request, "this port uses TLS; use https://"), false);
  }

  void parse() {
    head_ = input_.starts_with("HEAD ");
    error_code error;
    if (!parser_->is_header_done()) parsed_ += parser_->put(asio::buffer(input_) + parsed_, error);
    const bool incomplete =
        error == http::error::need_more || (!error && !parser_->is_header_done());
    // Beast has one limit for both, which does not count the lines of earlier calls.
    const std::size_t header_bytes = incomplete ? input_.size() : parsed_;
    const std::size_t line_bytes = std::min(input_.find('\n'), header_bytes);
    if (line_bytes > most_request_line_bytes) {
      return send(too_long(HttpStatus::uri_too_long, "the request line", most_request_line_bytes),
                  false);
    }
    if (header_bytes - line_bytes > most_header_bytes) {
      return send(too_long(HttpStatus::header_too_large, "the request header", most_header_bytes),
                  false);
    }
    if (incomplete) return read();
    if (!error) return awaits_first_chunk() ? read() : route();
    send(error_response(HttpStatus::bad_request, "malformed request: " + error.message()), false);
  }

  std::optional<std::string_view> header(std::string_view name) const {
    const auto& request = parser_->get();
    const auto field = request.find(boost::beast::string_view(name.data(), name.size()));
    if (field == request.end()) return std::nullopt;
    return std::string_view(field->value().data(), field->value().size());
  }

  // Some clients and proxies send a POST without a body as one empty chunk.
  static constexpr std::string_view last_chunk = "0\r\n";
  bool awaits_first_chunk() const {
    return parser_->chunked() && !header("Expect") && input_.size() - parsed_ < last_chunk.size();
  }
  bool has_body() const {
    return parser_->chunked() ? !std::string_view(input_).substr(parsed_).starts_with(last_chunk)
                              : !parser_->is_done();
  }

  void route() {
    const auto& request = parser_->get();
    const HttpMethod method = method_of(request.method());
    const std::string target(request.target().data(), request.target().size());
    const std::string_view path = path_of_target(target);
    const AdminRoutes& routes = serving_.handlers.routes;
    Audience audience = routes.is_static(target) ? Audience::browsers : Audience::token_holders;
    if (path == "/healthz" || path == "/readyz") audience = Audience::probes;
    const AdminAccess& access = serving_.handlers.access;
    const HeaderLookup fields = std::bind_front(&Session::header, this);
    if (auto refusal = admin_refusal(access, method, audience, fields)) {
      return respond(*std::move(refusal));
    }
    if (audience != Audience::token_holders) {
      AdminResponse response = routes.respond(method, target);
      // Plugins write the reasons, which can name groups and topics.
      const bool has_reason = audience == Audience::probes && response.status != HttpStatus::ok;
      if (has_reason && !may_read(access, fields))
        response = error_response(response.status, "failing; send the admin token to see why");
      return respond(std::move(response));
    }

    // Only the listener's thread may own the session, which its timer keeps alive meanwhile.
    auto task = [&routes, method, target, with_body = has_body(), weak = weak_from_this(),
                 own = socket_.get_executor()] {
      if (weak.expired()) return;
      asio::post(own, [weak, response = routes.respond(method, target, with_body)]() mutable {
        const auto self = weak.lock();
        if (!self || !self->is_open()) return;
        self->close_after(patience);
        self->respond(std::move(response));
      });
    };
    base::TaskQueue& queue = path == "/metrics" ? serving_.scrapes : serving_.workers;
    if (queue.post(std::move(task)))
      return close_after(routes.is_slow(target) ? slow_handler_patience : handler_patience);
    respond(error_response(HttpStatus::unavailable,
                           "the admin listener has too many requests in progress; try again"));
  }

  void respond(AdminResponse response) {
    if (!response.etag.empty() && header("If-None-Match").value_or("").contains(response.etag)) {
      response.status = HttpStatus::not_modified;
    }
    // No route reads a body, so a request that has one is the last of its connection.
    send(response, parser_->get().keep_alive() && parser_->is_done());
  }

  void send(const AdminResponse& response, bool keep_alive) {
    out_ = serialize(response, keep_alive, head_);
    written_ = 0;
    keep_alive_ = keep_alive;
    write();
  }

  void write() {
    const auto* const bytes = reinterpret_cast<const std::uint8_t*>(out_.data());
    const client::Io io = stream_.write(std::span(bytes, out_.size()).subspan(written_));
    written_ += io.bytes;
    if (written_ < out_.size()) return resume(io.status, &Session::write);
    std::string().swap(out_);  // An idle connection does not keep a large response.
    if (keep_alive_) return resume(io.status, &Session::start);
    stream_.shutdown();
    error_code ignored;
    socket_.shutdown(tcp::socket::shutdown_send, ignored);
    discard_input();
  }

  // Closing with unread input resets the connection, and the client could lose the response.
  void discard_input() {
    socket_.async_read_some(asio::buffer(buffer_),
                            [self = shared_from_this()](error_code error, std::size_t) {
                              if (error) return self->close();
                              self->discard_input();
                            });
  }

  void close() {
    error_code ignored;
    timer_.cancel();
    socket_.shutdown(tcp::socket::shutdown_both, ignored);
    socket_.close(ignored);
  }

  tcp::socket socket_;
  client::Stream stream_;
  asio::steady_timer timer_;
  Serving& serving_;
  std::optional<http::request_parser<http::empty_body>> parser_;
  std::array<char, 2 * most_header_bytes> buffer_{};
  std::string input_;  // from the start of the current request
  std::size_t parsed_ = 0;
  bool head_ = false;
  bool has_read_ = false;
  bool keep_alive_ = false;
  std::string out_;
  std::size_t written_ = 0;
};

}  // namespace

struct AdminServer::Impl {
  explicit Impl(AdminHandlers handlers) : serving(std::move(handlers)) {}

  asio::io_context context{1};
  Serving serving;  // Its threads post to `context`, so they end first.
  tcp::acceptor acceptor{context};
  asio::steady_timer again{context};
  std::uint16_t port = 0;
  std::thread thread;

  std::vector<std::weak_ptr<Session>> sessions;

  // At the limit the connection closest to its timeout is closed, so a health probe always gets in.
  void admit(tcp::socket socket) {
    std::erase_if(sessions,
                  [](const auto& weak) { return weak.expired() || !weak.lock()->is_open(); });
    if (sessions.size() >= most_sessions) {
      const auto deadline = [](const auto& weak) { return weak.lock()->deadline(); };
      std::ranges::min_element(sessions, {}, deadline)->lock()->evict();
    }
    const auto session = std::make_shared<Session>(std::move(socket), serving);
    sessions.push_back(session);
    session->open();
  }

  void accept() {
    acceptor.async_accept([this](error_code error, tcp::socket socket) {
      if (error == asio::error::operation_aborted) return;
      if (error) {
        again.expires_after(accept_again);
        again.async_wait([this](error_code) { accept(); });
        return;
      }
      accept();
      admit(std::move(socket));
    });
  }

  void listen(const std::string& host, std::uint16_t wanted_port) {
    tcp::resolver resolver(context);
    const tcp::endpoint endpoint =
        resolver.resolve(host, std::to_string(wanted_port), tcp::resolver::passive)
            .begin()
            ->endpoint();
    acceptor.open(endpoint.protocol());
    acceptor.set_option(tcp::acceptor::reuse_address(true));
    acceptor.bind(endpoint);
    acceptor.listen();
    port = acceptor.local_endpoint().port();
  }
};

std::expected<std::unique_ptr<AdminServer>, std::string> AdminServer::start(
    const std::string& host, std::uint16_t port, AdminHandlers handlers) {
  auto impl = std::make_unique<Impl>(std::move(handlers));
  try {
    impl->listen(host, port);
  } catch (const boost::system::system_error& error) {
    return std::unexpected("the admin listener cannot bind " + host + ":" + std::to_string(port) +
                           ": " + error.code().message());
  }
  impl->accept();
  impl->thread = std::thread([context = &impl->context] {
    base::keep_running("the admin listener", [context] { context->run(); });
  });
  return std::unique_ptr<AdminServer>(new AdminServer(std::move(impl)));
}

AdminServer::AdminServer(std::unique_ptr<Impl> impl) : impl_(std::move(impl)) {}

AdminServer::~AdminServer() {
  impl_->context.stop();
  impl_->thread.join();
  error_code ignored;
  impl_->acceptor.close(ignored);
}

std::uint16_t AdminServer::port() const { return impl_->port; }

}  // namespace muster::host
