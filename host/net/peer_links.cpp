#include "net/peer_links.hpp"

#include "net/frames.hpp"
#include "net/io_contexts.hpp"

#include <client/stream.hpp>

#include <boost/asio/connect.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/steady_timer.hpp>

#include <mutex>

namespace muster::host {

namespace asio = boost::asio;

// Until `open_`, a link connects and makes its TLS handshake. Then it always reads, and writes
// whatever `send` has queued. Its pending operations keep it alive.
class PeerLinks::Link : public PeerLink, public std::enable_shared_from_this<Link> {
 public:
  Link(PeerLinks& links, asio::io_context& context, std::shared_ptr<LinkHandler> handler)
      : links_(links),
        context_(context),
        is_dialled_(handler != nullptr),
        handler_(std::move(handler)) {}

  // [any] Runs `step` on the link's thread, unless the link has ended by then.
  template <class Step>
  void later(Step step) {
    asio::post(context_, [self = shared_from_this(), step = std::move(step)]() mutable {
      if (!self->has_ended_) std::invoke(step, *self);
    });
  }

  void connect(const std::string& text) {
    const auto address = client::parse_address(text);
    if (!address) return end(address.error().what);
    limit_setup();
    resolver_.async_resolve(
        address->host, std::to_string(address->port), Tcp::resolver::numeric_service,
        [self = shared_from_this()](const ErrorCode& error, const Resolved& found) {
          if (error) return self->end("cannot resolve its name: " + error.message());
          if (!self->has_ended_) self->connect_to(found);
        });
  }

  void serve(client::Descriptor socket, std::string remote_host) {
    remote_host_ = std::move(remote_host);
    ErrorCode error;
    // The protocol matters only for operations that this class does not use on such a socket.
    if (socket_.assign(Tcp::v4(), socket.get(), error)) return end(error.message());
    socket.release();
    limit_setup();
    start(client::TlsRole::server);
  }

  void send(Buffer message) override {
    {
      const std::lock_guard lock(mutex_);
      if (is_closing_) return;
      for (const int shift : {24, 16, 8, 0})
        queued_.push_back(static_cast<std::uint8_t>(message.size() >> shift));
      queued_.insert(queued_.end(), message.begin(), message.end());
      unsent_ += message.size() + 4;
      if (std::exchange(is_flushing_, true)) return;
    }
    later(&Link::flush);
  }

  void close() override {
    if (const std::lock_guard lock(mutex_); std::exchange(is_closing_, true)) return;
    later([](Link& link) {
      link.flush();
      link.end("closed by this host");
    });
  }

  std::size_t unsent_bytes() const override { return unsent_; }

 private:
  using ErrorCode = boost::system::error_code;
  using Tcp = asio::ip::tcp;
  using Resolved = Tcp::resolver::results_type;

  // A busy link must not starve the client connections of its thread.
  static constexpr int reads_per_turn = 16;
  static constexpr std::size_t kept_buffer_bytes = std::size_t{1} << 20;

  void limit_setup() {
    timer_.expires_after(links_.parts_.setup_timeout);
    timer_.async_wait([self = shared_from_this()](const ErrorCode& error) {
      if (error || self->is_open_) return;
      self->end(self->stream_.is_tls() ? "the TLS handshake timed out"
                                       : "the attempt to connect timed out");
    });
  }

  void connect_to(const Resolved& found) {
    asio::async_connect(socket_, found,
                        [self = shared_from_this()](const ErrorCode& error, const Tcp::endpoint&) {
                          if (error) {
                            return self->end("cannot connect: " + error.message(),
                                             error == asio::error::connection_refused);
                          }
                          if (!self->has_ended_) self->start(client::TlsRole::client);
                        });
  }

  void start(client::TlsRole role) {
    ErrorCode error;
    if (socket_.non_blocking(true, error) || socket_.set_option(Tcp::no_delay(true), error))
      return end(error.message());
    stream_ = client::Stream(socket_.native_handle());
    if (const auto tls = links_.parts_.tls(role)) {
      if (const auto started = stream_.start_tls(*tls); !started) return end(started.error().what);
    }
    handshake();
  }

  void handshake() {
    if (!succeeded(stream_.handshake(), &Link::handshake)) return;
    timer_.cancel();
    is_open_ = true;
    if (!is_dialled_) handler_ = links_.parts_.accept(shared_from_this());
    flush();
    read();
  }

  // Otherwise it has ended the link, or has arranged for `again` to run when it can go on.
  bool succeeded(client::Io io, void (Link::*again)()) {
    using enum client::IoStatus;
    if (io.status == ok) return true;
    if (io.status == closed || io.status == error) {
      end(stream_.failure().what);
      return false;
    }
    socket_.async_wait(io.status == want_read ? Tcp::socket::wait_read : Tcp::socket::wait_write,
                       [self = shared_from_this(), again](const ErrorCode&) {
                         if (!self->has_ended_) std::invoke(again, *self);
                       });
    return false;
  }

  void read() {
    for (int reads = 0; reads < reads_per_turn && !has_ended_; ++reads) {
      const client::Io io = stream_.read(frames_.space());
      if (!succeeded(io, &Link::read)) return;
      frames_.arrived(io.bytes);
      while (const auto message = frames_.next()) handler_->received(*message);
      // The first bytes of a TLS record, read as a length, are within the limit.
      if (!stream_.is_tls() && !has_received_ && frames_.begins_like_tls())
        return end("the other host uses TLS, but this one has no peer.certificate");
      if (frames_.broken()) return end("received a message with an invalid length");
      has_received_ = true;
    }
    later(&Link::read);
  }

  void flush() {
    while (is_open_ && !has_ended_) {
      if (written_ == writing_.size()) {
        written_ = 0;
        writing_.clear();
        if (writing_.capacity() > kept_buffer_bytes) writing_ = {};
        const std::lock_guard lock(mutex_);
        writing_.swap(queued_);
        is_flushing_ = !writing_.empty();
        if (!is_flushing_) return;
      }
      const client::Io io = stream_.write(Bytes(writing_).subspan(written_));
      if (!succeeded(io, &Link::flush)) return;
      written_ += io.bytes;
      unsent_ -= io.bytes;
    }
  }

  void end(const std::string& why, bool is_refused = false) {
    if (std::exchange(has_ended_, true)) return;
    {
      const std::lock_guard lock(mutex_);
      is_closing_ = true;
      queued_ = {};
    }
    writing_ = {};
    frames_.clear();
    if (is_open_) stream_.shutdown();
    ErrorCode ignored;
    (void)socket_.close(ignored);
    timer_.cancel();
    resolver_.cancel();
    if (!is_dialled_) --links_.accepted_;
    if (const auto handler = std::exchange(handler_, nullptr)) {
      handler->ended({is_refused, why, stream_.failure().cause == client::Cause::certificate});
    } else {
      links_.parts_.refused(remote_host_, why);
    }
  }

  PeerLinks& links_;
  asio::io_context& context_;
  const bool is_dialled_;

  std::mutex mutex_;  // guards the next three members
  Buffer queued_;
  bool is_flushing_ = false;  // `flush` is to run, or waits for the socket
  bool is_closing_ = false;
  std::atomic<std::size_t> unsent_{0};

  // Only the link's thread uses the rest.
  std::shared_ptr<LinkHandler> handler_;
  std::string remote_host_;
  Tcp::resolver resolver_{context_};
  Tcp::socket socket_{context_};
  asio::steady_timer timer_{context_};
  client::Stream stream_;
  Frames frames_{largest_message};
  Buffer writing_;
  std::size_t written_ = 0;
  bool is_open_ = false;
  bool has_received_ = false;
  bool has_ended_ = false;
};

std::shared_ptr<PeerLink> PeerLinks::dial(const std::string& address,
                                          std::shared_ptr<LinkHandler> handler) {
  auto link = std::make_shared<Link>(*this, parts_.pool.contexts().next(), std::move(handler));
  link->later([address](Link& self) { self.connect(address); });
  return link;
}

void PeerLinks::adopt(client::Descriptor socket, std::string remote_host) {
  if (++accepted_ > most_accepted) {
    --accepted_;
    return parts_.refused(remote_host, "the peer listener has too many connections");
  }
  std::make_shared<Link>(*this, parts_.pool.contexts().next(), nullptr)
      ->later([socket = std::move(socket), host = std::move(remote_host)](Link& self) mutable {
        self.serve(std::move(socket), std::move(host));
      });
}

}  // namespace muster::host
