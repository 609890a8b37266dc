// AdminServer: Asio waits, client::Stream moves the bytes and Beast's parser reads them (its own
// stream operations would take this file a quarter of a minute to compile).
#include "observe/admin_server.hpp"

#include "observe/valid_text.hpp"

#include <client/stream.hpp>

#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/beast/http/empty_body.hpp>
#include <boost/beast/http/parser.hpp>

#include <algorithm>
#include <array>
#include <charconv>
#include <chrono>
#include <limits>
#include <optional>
#include <thread>
#include <vector>

namespace muster::host {
namespace {

namespace asio = boost::asio;
namespace http = boost::beast::http;
using asio::ip::tcp;
using boost::system::error_code;

constexpr std::chrono::seconds patience{10};
constexpr std::uint32_t most_header_bytes = 8192;
// Between two tries to accept where the process has no file descriptor left, or the like.
constexpr std::chrono::milliseconds accept_again{100};
// The host reserves file descriptors for this many: see net/connection_quota.cpp.
constexpr std::size_t most_sessions = 32;

struct Answer {
  http::status status = http::status::ok;
  std::string_view type = "text/plain; charset=utf-8";
  std::string body;
};

constexpr std::string_view groups_path = "/api/v1/groups/";

// Of a path: %2F and the like. What is no such escape stays.
std::string unescaped(std::string_view text) {
  std::string out;
  for (std::size_t i = 0; i < text.size(); ++i) {
    unsigned value = 0;
    const char* digits = text.data() + i + 1;
    if (text[i] == '%' && text.size() - i > 2 &&
        std::from_chars(digits, digits + 2, value, 16).ptr == digits + 2) {
      out += static_cast<char>(value);
      i += 2;
    } else {
      out += text[i];
    }
  }
  return out;
}

Answer group_answer(std::string_view path, const AdminHandlers& handlers) {
  auto json = handlers.group_json(unescaped(path.substr(groups_path.size())));
  if (!json) return {.status = http::status::not_found, .body = "group not found\n"};
  return {.type = "application/json", .body = *std::move(json)};
}

Answer only_reads() {
  return {.status = http::status::method_not_allowed, .body = "only GET and HEAD are supported\n"};
}

// Every request passes here before it is routed. Without a token only GET and HEAD do, so a route
// that changes state must use another method.
std::optional<Answer> refusal(bool reads, std::string_view path, std::string_view authorization,
                              const AdminHandlers& handlers) {
  constexpr std::string_view scheme = "Bearer ";
  const bool is_open =
      reads && (!handlers.accepts_token || path == "/healthz" || path == "/readyz");
  if (is_open) return std::nullopt;
  if (!handlers.accepts_token) return only_reads();
  if (boost::beast::iequals({authorization.data(), std::min(scheme.size(), authorization.size())},
                            {scheme.data(), scheme.size()})) {
    const std::size_t token = authorization.find_first_not_of(' ', scheme.size());
    if (handlers.accepts_token(authorization.substr(std::min(token, authorization.size()))))
      return std::nullopt;
  }
  return Answer{.status = http::status::unauthorized,
                .body = "send the token of admin.token_file as 'Authorization: Bearer TOKEN'\n"};
}

Answer route(bool reads, std::string_view path, const AdminHandlers& handlers) {
  if (!reads) return only_reads();
  if (path == "/healthz") {
    const std::string why = handlers.unhealthy();
    if (why.empty()) return {.body = "ok\n"};
    return {.status = http::status::service_unavailable, .body = why + "\n"};
  }
  if (path == "/readyz") {
    const std::string why = handlers.not_ready();
    if (why.empty()) return {.body = "ready\n"};
    return {.status = http::status::service_unavailable, .body = why + "\n"};
  }
  if (path == "/metrics") {
    return {.type = "text/plain; version=0.0.4; charset=utf-8", .body = handlers.metrics_text()};
  }
  if (path == "/api/v1/plugins") {
    return {.type = "application/json", .body = handlers.plugins_json()};
  }
  if (path.starts_with(groups_path)) return group_answer(path, handlers);
  return {.status = http::status::not_found,
          .body =
              "not found; the routes are /healthz, /readyz, /metrics, /api/v1/plugins and "
              "/api/v1/groups/ID\n"};
}

// Removes the query, and the scheme and authority of a target in absolute form.
std::string_view path_of(std::string_view target) {
  target = target.substr(0, target.find('?'));
  if (!target.starts_with("http://") && !target.starts_with("https://")) return target;
  return target.substr(std::min(target.find('/', target.find("//") + 2), target.size()));
}

Answer rejection(error_code error) {
  if (error == http::error::header_limit) {
    return {.status = http::status::request_header_fields_too_large,
            .body = "the request header exceeds the limit of " + std::to_string(most_header_bytes) +
                    " bytes\n"};
  }
  return {.status = http::status::bad_request,
          .body = "malformed request: " + error.message() + "\n"};
}

std::string serialize(Answer answer, bool keep_alive, bool head) {
  // The reason for an error can quote a path or a plugin's message.
  if (answer.status != http::status::ok) answer.body = printable_lines(answer.body);
  std::string text = "HTTP/1.1 " + std::to_string(static_cast<int>(answer.status)) + " ";
  text += std::string(http::obsolete_reason(answer.status));
  text += "\r\nContent-Type: " + std::string(answer.type);
  text += "\r\nContent-Length: " + std::to_string(answer.body.size());
  if (answer.status == http::status::method_not_allowed) text += "\r\nAllow: GET, HEAD";
  if (answer.status == http::status::unauthorized) text += "\r\nWWW-Authenticate: Bearer";
  text += keep_alive ? "\r\nConnection: keep-alive\r\n\r\n" : "\r\nConnection: close\r\n\r\n";
  return head ? text : text + answer.body;
}

// One client. Lives as long as one of its operations waits.
class Session : public std::enable_shared_from_this<Session> {
 public:
  Session(tcp::socket socket, const AdminHandlers& handlers)
      : socket_(std::move(socket)),
        stream_(socket_.native_handle()),
        timer_(socket_.get_executor()),
        handlers_(handlers) {}

  // The first read performs the TLS handshake.
  void open() {
    error_code error;
    socket_.non_blocking(true, error);
    if (error || (handlers_.tls && !stream_.start_tls(handlers_.tls()))) return close();
    start();
  }

  // The time is for the whole request: a client that sends a byte now and then gets no more.
  void start() {
    parser_.emplace();
    parser_->header_limit(most_header_bytes);
    parser_->body_limit(std::numeric_limits<std::uint64_t>::max());  // A body is never parsed.
    header_bytes_ = 0;
    timer_.expires_after(patience);
    timer_.async_wait([self = shared_from_this()](error_code error) {
      if (!error) self->close();
    });
    if (filled_ > 0) return parse();
    read();
  }

  bool is_open() const { return socket_.is_open(); }
  auto deadline() const { return timer_.expiry(); }
  void evict() { close(); }

 private:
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
    const client::Io io = stream_.read(std::span(bytes, buffer_.size()).subspan(filled_));
    filled_ += io.bytes;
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
    send({.status = http::status::bad_request, .body = "this port uses TLS; use https://\n"},
         false);
  }

  void parse() {
    if (header_bytes_ == 0) head_ = std::string_view(buffer_.data(), filled_).starts_with("HEAD ");
    error_code error;
    const std::size_t used = parser_->put(asio::buffer(buffer_.data(), filled_), error);
    std::copy(buffer_.begin() + static_cast<std::ptrdiff_t>(used),
              buffer_.begin() + static_cast<std::ptrdiff_t>(filled_), buffer_.begin());
    filled_ -= used;
    header_bytes_ += used;
    const bool incomplete =
        error == http::error::need_more || (!error && !parser_->is_header_done());
    // Beast's own limit does not count the lines that it consumed in earlier calls.
    if (header_bytes_ + (incomplete ? filled_ : 0) > most_header_bytes) {
      return send(rejection(http::error::header_limit), false);
    }
    if (incomplete) return read();
    if (error) return send(rejection(error), false);
    respond();
  }

  void respond() {
    const auto& request = parser_->get();
    const std::string_view target(request.target().data(), request.target().size());
    Answer answer;
    try {
      const bool reads =
          request.method() == http::verb::get || request.method() == http::verb::head;
      const auto field = request[http::field::authorization];
      const std::string_view path = path_of(target);
      auto refused = refusal(reads, path, {field.data(), field.size()}, handlers_);
      answer = refused ? std::move(*refused) : route(reads, path, handlers_);
    } catch (const std::exception& error) {
      answer = {.status = http::status::internal_server_error,
                .body = std::string(error.what()) + "\n"};
    }
    // No route reads a body, so a request that has one is the last of its connection.
    send(std::move(answer), request.keep_alive() && parser_->is_done());
  }

  void send(Answer answer, bool keep_alive) {
    out_ = serialize(std::move(answer), keep_alive, head_);
    written_ = 0;
    keep_alive_ = keep_alive;
    write();
  }

  void write() {
    const auto* const bytes = reinterpret_cast<const std::uint8_t*>(out_.data());
    const client::Io io = stream_.write(std::span(bytes, out_.size()).subspan(written_));
    written_ += io.bytes;
    if (written_ < out_.size()) return resume(io.status, &Session::write);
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
    timer_.cancel(ignored);
    socket_.shutdown(tcp::socket::shutdown_both, ignored);
    socket_.close(ignored);
  }

  tcp::socket socket_;
  client::Stream stream_;
  asio::steady_timer timer_;
  const AdminHandlers& handlers_;
  std::optional<http::request_parser<http::empty_body>> parser_;
  std::array<char, 2 * most_header_bytes> buffer_{};
  std::size_t filled_ = 0;
  std::size_t header_bytes_ = 0;  // of the current request, consumed by the parser
  bool head_ = false;
  bool has_read_ = false;
  bool keep_alive_ = false;
  std::string out_;
  std::size_t written_ = 0;
};

}  // namespace

struct AdminServer::Impl {
  AdminHandlers handlers;
  asio::io_context context{1};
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
    const auto session = std::make_shared<Session>(std::move(socket), handlers);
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
      admit(std::move(socket));
      accept();
    });
  }

  void listen(const std::string& host, std::uint16_t wanted_port) {
    tcp::resolver resolver(context);
    const tcp::endpoint endpoint =
        resolver.resolve(host, std::to_string(wanted_port), tcp::resolver::passive)->endpoint();
    acceptor.open(endpoint.protocol());
    acceptor.set_option(tcp::acceptor::reuse_address(true));
    acceptor.bind(endpoint);
    acceptor.listen();
    port = acceptor.local_endpoint().port();
  }
};

std::expected<std::unique_ptr<AdminServer>, std::string> AdminServer::start(
    const std::string& host, std::uint16_t port, AdminHandlers handlers) {
  auto impl = std::make_unique<Impl>();
  impl->handlers = std::move(handlers);
  try {
    impl->listen(host, port);
  } catch (const boost::system::system_error& error) {
    return std::unexpected("the admin listener cannot bind " + host + ":" + std::to_string(port) +
                           ": " + error.code().message());
  }
  impl->accept();
  impl->thread = std::thread([context = &impl->context] { context->run(); });
  return std::unique_ptr<AdminServer>(new AdminServer(std::move(impl)));
}

AdminServer::AdminServer(std::unique_ptr<Impl> impl) : impl_(std::move(impl)) {}

AdminServer::~AdminServer() {
  impl_->context.stop();
  impl_->thread.join();
}

std::uint16_t AdminServer::port() const { return impl_->port; }

}  // namespace muster::host
