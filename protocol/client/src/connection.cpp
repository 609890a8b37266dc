#include <client/connection.hpp>

namespace muster::client {

Connection::Connection(Stream stream, std::string peer, std::string client_id, Timeout timeout)
    : stream_(std::move(stream)),
      peer_(std::move(peer)),
      client_id_(std::move(client_id)),
      timeout_(timeout) {}

Result<Connection> Connection::open(const Address& address, const ClientSettings& settings,
                                    Timeout timeout, const TlsContext* tls) {
  std::optional<TlsContext> context;
  if (uses_tls(settings.protocol)) {
    auto loaded = tls != nullptr ? *tls : TlsContext::load(TlsRole::client, settings.tls);
    if (!loaded) return std::unexpected(loaded.error());
    context = std::move(*loaded);
  }
  auto socket = connect_within(address, timeout);
  if (!socket) return std::unexpected(socket.error());
  Stream stream(std::move(*socket));
  if (context) {
    if (auto started = stream.start_tls(*context, address.host); !started) {
      return std::unexpected(started.error());
    }
  }
  return open(std::move(stream), address.text(), settings, timeout);
}

Result<Connection> Connection::open(Stream stream, std::string peer, const ClientSettings& settings,
                                    Timeout timeout) {
  ConnectionSetup setup(settings, peer);
  Connection connection(std::move(stream), std::move(peer), settings.client_id, timeout);
  const Deadline until = std::chrono::steady_clock::now() + timeout;
  for (Io io; (io = connection.stream_.handshake()).status != IoStatus::ok;) {
    if (auto ready = connection.await(io, until); !ready) return std::unexpected(ready.error());
  }
  while (!setup.done()) {
    const auto frame = connection.round_trip(setup.request(), ConnectionSetup::response_limit);
    if (!frame) return std::unexpected(connection.closed_by_peer_ ? setup.closed() : frame.error());
    if (auto step = setup.receive(*frame); !step) return std::unexpected(step.error());
  }
  connection.versions_ = setup.versions();
  return connection;
}

Result<protocol::Buffer> Connection::exchange(Call call, protocol::Bytes body) {
  return exchange_while(call, body, {});
}

Result<protocol::Buffer> Connection::exchange_while(Call call, protocol::Bytes body,
                                                    const std::function<bool()>& keeps_waiting) {
  last_correlation_id_ = last_correlation_id_ % INT32_MAX + 1;
  call.correlation_id = last_correlation_id_;
  protocol::Buffer request;
  append_request(call, client_id_, body, request);
  auto frame = round_trip(request, response_bytes_max, keeps_waiting);
  if (!frame) return frame;
  const auto rest = response_body(call, *frame, peer_);
  if (!rest) return std::unexpected(rest.error());
  frame->erase(frame->begin(), frame->end() - std::ssize(*rest));
  return frame;
}

Result<void> Connection::await(Io io, Deadline until) {
  if (io.status == IoStatus::ok) return {};
  if (io.status == IoStatus::want_read || io.status == IoStatus::want_write) {
    if (ready_before(stream_.descriptor(), io.status == IoStatus::want_write, until)) return {};
    return no_response(peer_, timeout_);
  }
  closed_by_peer_ = io.status == IoStatus::closed && stream_.failure().cause == Cause::unreachable;
  if (!closed_by_peer_) return std::unexpected(stream_failure(stream_.failure(), peer_));
  return fail(Cause::unreachable, "the connection to " + peer_ + " was closed without a response");
}

Result<void> Connection::receive(std::span<std::uint8_t> into, Deadline until) {
  while (!into.empty()) {
    const Io io = stream_.read(into);
    if (auto ready = await(io, until); !ready) return ready;
    into = into.subspan(io.bytes);
  }
  return {};
}

Result<protocol::Buffer> Connection::round_trip(protocol::Bytes frame, std::size_t limit,
                                                const std::function<bool()>& keeps_waiting) {
  Deadline until = std::chrono::steady_clock::now() + timeout_;
  for (Stream::Piece rest = frame; !rest.empty();) {
    const Io io = stream_.write(rest);
    if (auto ready = await(io, until); !ready) return std::unexpected(ready.error());
    rest = rest.subspan(io.bytes);
  }
  for (bool is_ready = !keeps_waiting; !is_ready;) {
    is_ready = ready_before(stream_.descriptor(), /*writable=*/false, until);
    if (!is_ready && !keeps_waiting()) break;
    until = std::chrono::steady_clock::now() + timeout_;
  }
  protocol::Buffer bytes(size_prefix_bytes);
  if (auto got = receive(bytes, until); !got) return std::unexpected(got.error());
  const auto size = response_size(bytes, peer_, limit);
  if (!size) return std::unexpected(size.error());
  bytes.resize(*size);
  if (auto got = receive(bytes, until); !got) return std::unexpected(got.error());
  return bytes;
}

}  // namespace muster::client
