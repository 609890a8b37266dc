#include "net/server.hpp"

#include "net/addresses.hpp"
#include "net/connection.hpp"
#include "net/connection_quota.hpp"
#include "net/io_contexts.hpp"
#include "net/local_socket.hpp"

#include <boost/asio/basic_socket_acceptor.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/post.hpp>

#include <sys/socket.h>

#include <algorithm>
#include <map>
#include <thread>
#include <unordered_map>
#include <unordered_set>

namespace muster::host {
namespace {

namespace asio = boost::asio;
using asio::ip::tcp;
using Stream = asio::generic::stream_protocol;

constexpr std::int64_t sweep_ms_min = 100;
constexpr std::int64_t sweep_ms_max = 30000;
// Between two tries to accept where the process has no file descriptor left, or the like.
constexpr std::chrono::milliseconds accept_again{100};
constexpr std::chrono::milliseconds longest_drain_pauses{2'000};

// None: not of the Internet, but of the local socket.
std::optional<tcp::endpoint> tcp_endpoint(const Stream::endpoint& generic) {
  if (generic.protocol().family() == AF_UNIX) return std::nullopt;
  tcp::endpoint endpoint;
  if (generic.size() > endpoint.capacity()) return std::nullopt;
  std::memcpy(endpoint.data(), generic.data(), generic.size());
  endpoint.resize(generic.size());
  return endpoint;
}

// An IPv4 client has the same name on a dual-stack listener as on an IPv4 one.
std::string client_host_of(asio::ip::address address) {
  if (address.is_v6() && address.to_v6().is_v4_mapped()) {
    address = asio::ip::make_address_v4(asio::ip::v4_mapped, address.to_v6());
  }
  return "/" + address.to_string();
}

bool is_proxy_of(const PortRole& role, const asio::ip::address& address) {
  const base::IpAddress ip = address.is_v4()
                                 ? base::IpAddress::from_bytes(address.to_v4().to_bytes())
                                 : base::IpAddress::from_bytes(address.to_v6().to_bytes());
  return std::ranges::any_of(role.proxies,
                             [&](const base::IpRange& range) { return range.contains(ip); });
}

}  // namespace

struct Server::Impl : std::enable_shared_from_this<Server::Impl> {
  struct Listener {
    Listener(PortRole its_role, asio::io_context& context)
        : role(std::move(its_role)), acceptor(context), again(context) {}

    PortRole role;
    asio::basic_socket_acceptor<Stream> acceptor;
    asio::steady_timer again;
  };

  explicit Impl(ServerParts its_parts)
      : parts(its_parts),
        shared(std::make_shared<ConnectionShared>(its_parts)),
        sweep(its_parts.pool->contexts().all.front()) {}

  asio::io_context& front() const { return parts.pool->contexts().all.front(); }
  void start_accepting(Listener& listener);
  void accept(Listener& listener);
  void accept_later(Listener& listener);
  void admit(const Listener& listener, asio::io_context& context, Stream::socket socket);
  void sweep_idle();
  std::vector<std::shared_ptr<Connection>> all() const;

  ServerParts parts;
  std::shared_ptr<ConnectionShared> shared;
  std::optional<LocalSocketFile> local_file;
  asio::steady_timer sweep;
  mutable std::mutex mutex;  // guards the members below; the front context runs each Listener
  std::deque<Listener> listeners;
  std::unordered_map<std::uint64_t, std::shared_ptr<Connection>> connections;
  std::unordered_set<std::uint64_t> unattributed;  // those that count as unknown_client_host
  std::unordered_set<std::uint64_t> local;         // those of the local socket
  ConnectionQuota quota{parts.limits, parts.connection_capacity};
  std::uint64_t last_id = 0;
  bool accepting = false;
  bool draining = false;
};

Server::Server(ServerParts parts) : impl_(std::make_shared<Impl>(parts)) {
  impl_->shared->ended = [weak = std::weak_ptr(impl_)](std::uint64_t id) {
    const auto impl = weak.lock();
    if (!impl) return;
    const std::lock_guard lock(impl->mutex);
    if (const auto ended = impl->connections.extract(id)) {
      impl->local.erase(id);
      const bool is_attributed = impl->unattributed.erase(id) == 0;
      impl->quota.remove(is_attributed ? ended.mapped()->client_host()
                                       : std::string(unknown_client_host));
    }
  };
  impl_->shared->attribute = [weak = std::weak_ptr(impl_)](const ConnectionIdentity& who) {
    const auto impl = weak.lock();
    if (!impl) return std::expected<void, std::string>();
    const std::lock_guard lock(impl->mutex);
    auto counted = impl->quota.attribute(who.client_host);
    if (counted) impl->unattributed.erase(who.id);
    return counted;
  };
}

Server::~Server() = default;

std::expected<Address, std::string> Server::bind(const Address& address, PortRole role) {
  const auto failure = [&](const std::string& why) {
    return std::unexpected("cannot listen on " + host_and_port(address) + ": " + why);
  };
  const auto ip = resolve_host(address.host);
  if (!ip) return failure(ip.error());
  boost::system::error_code error;
  const tcp::endpoint endpoint(asio::ip::make_address(*ip, error), address.port);
  if (error) return failure(error.message());
  Impl::Listener made(std::move(role), impl_->front());
  made.acceptor.open(endpoint.protocol(), error);
  if (!error) made.acceptor.set_option(asio::socket_base::reuse_address(true), error);
  if (!error) made.acceptor.bind(endpoint, error);
  if (!error) made.acceptor.listen(asio::socket_base::max_listen_connections, error);
  if (error) return failure(error.message());
  const auto bound = tcp_endpoint(made.acceptor.local_endpoint(error));
  if (error || !bound) return failure(error.message());
  const std::lock_guard lock(impl_->mutex);
  if (impl_->draining) return failure("the host is shutting down");
  Impl::Listener& kept = impl_->listeners.emplace_back(std::move(made));
  if (impl_->accepting) impl_->start_accepting(kept);
  return Address{*ip, bound->port()};
}

std::string Server::bind_local(const std::filesystem::path& path, const std::string& listener) {
  boost::system::error_code error;
  Impl::Listener made({.listener = listener}, impl_->front());
  made.acceptor.open(Stream(AF_UNIX, 0), error);
  if (error) return error.message();
  auto file = LocalSocketFile::bind(made.acceptor.native_handle(), path);
  if (!file) return file.error();
  made.acceptor.listen(asio::socket_base::max_listen_connections, error);
  if (error) return "cannot listen on '" + path.string() + "': " + error.message();
  impl_->local_file.emplace(std::move(*file));
  const std::lock_guard lock(impl_->mutex);
  impl_->listeners.push_back(std::move(made));
  return {};
}

void Server::accept() {
  const std::lock_guard lock(impl_->mutex);
  impl_->accepting = true;
  for (Impl::Listener& listener : impl_->listeners) impl_->start_accepting(listener);
  if (impl_->parts.limits.connections_max_idle_ms > 0) impl_->sweep_idle();
}

void Server::Impl::start_accepting(Listener& listener) {
  asio::post(front(), [self = shared_from_this(), &listener] { self->accept(listener); });
}

// The new socket belongs to the context it will live on from the start.
void Server::Impl::accept(Listener& listener) {
  asio::io_context& context = parts.pool->contexts().next();
  listener.acceptor.async_accept(
      context, [self = shared_from_this(), &listener, &context](
                   const boost::system::error_code& error, Stream::socket socket) {
        if (error == asio::error::operation_aborted || !listener.acceptor.is_open()) return;
        if (error) {
          self->parts.observer->accept_failed(error.message());
          self->accept_later(listener);
          return;
        }
        self->admit(listener, context, std::move(socket));
        self->accept(listener);
      });
}

void Server::Impl::accept_later(Listener& listener) {
  listener.again.expires_after(accept_again);
  listener.again.async_wait(
      [self = shared_from_this(), &listener](const boost::system::error_code& error) {
        if (!error && listener.acceptor.is_open()) self->accept(listener);
      });
}

void Server::Impl::admit(const Listener& listener, asio::io_context& context,
                         Stream::socket socket) {
  boost::system::error_code error;
  const auto remote = socket.remote_endpoint(error);
  if (error) return;
  ConnectionIdentity identity;
  identity.role = listener.role;
  const auto peer = tcp_endpoint(remote);
  identity.client_host = peer ? client_host_of(peer->address()) : std::string(local_client_host);
  identity.is_proxied = peer && is_proxy_of(listener.role, peer->address());
  if (listener.role.adopt) {
    client::Descriptor released(socket.release(error));
    if (!error) listener.role.adopt(std::move(released), identity.client_host);
    return;
  }
  std::shared_ptr<Connection> connection;
  {
    const std::lock_guard lock(mutex);
    if (draining) return;
    const auto counted =
        quota.add(identity.is_proxied ? std::string(unknown_client_host) : identity.client_host);
    if (!counted) {
      parts.observer->closed_by_limit(identity.client_host, counted.error());
      return;
    }
    identity.id = ++last_id;
    if (identity.is_proxied) unattributed.insert(identity.id);
    if (!peer) local.insert(identity.id);
    connection = std::make_shared<Connection>(context, std::move(socket), shared, identity);
    connections.emplace(identity.id, connection);
  }
  asio::post(context, [connection] { connection->start(); });
}

std::vector<std::shared_ptr<Connection>> Server::Impl::all() const {
  std::vector<std::shared_ptr<Connection>> list;
  const std::lock_guard lock(mutex);
  list.reserve(connections.size());
  for (const auto& [id, connection] : connections) list.push_back(connection);
  return list;
}

void Server::Impl::sweep_idle() {
  const std::int64_t idle = parts.limits.connections_max_idle_ms;
  sweep.expires_after(std::chrono::milliseconds(std::clamp(idle / 4, sweep_ms_min, sweep_ms_max)));
  sweep.async_wait([self = shared_from_this(), idle](const boost::system::error_code& error) {
    if (error) return;
    const std::int64_t since = self->parts.clock->monotonic_ms() - idle;
    for (const auto& connection : self->all()) connection->close_if_idle(since);
    self->sweep_idle();
  });
}

void Server::drain(std::chrono::milliseconds gap) {
  {
    const std::lock_guard lock(impl_->mutex);
    impl_->draining = true;
  }
  asio::post(impl_->front(), [impl = impl_] {
    // Before nobody listens on it: the next host may take over a file only after that.
    impl->local_file.reset();
    const std::lock_guard lock(impl->mutex);
    for (Impl::Listener& listener : impl->listeners) {
      boost::system::error_code ignored;
      listener.acceptor.close(ignored);
      listener.again.cancel();
    }
    impl->sweep.cancel();
  });
  std::map<std::int32_t, std::vector<std::shared_ptr<Connection>>> by_node;
  for (const auto& connection : impl_->all()) by_node[connection->node()].push_back(connection);
  for (const auto& [node, connections] : by_node) {
    if (node != by_node.begin()->first)
      std::this_thread::sleep_for(std::min(gap, longest_drain_pauses / std::ssize(by_node)));
    for (const auto& connection : connections) connection->drain();
  }
}

bool Server::is_draining() const {
  const std::lock_guard lock(impl_->mutex);
  return impl_->draining;
}

std::size_t Server::connections() const {
  const std::lock_guard lock(impl_->mutex);
  return impl_->connections.size();
}

void Server::close_connection(std::uint64_t connection) {
  std::shared_ptr<Connection> found;
  {
    const std::lock_guard lock(impl_->mutex);
    const auto at = impl_->connections.find(connection);
    if (at == impl_->connections.end()) return;
    found = at->second;
  }
  found->close();
}

std::size_t Server::close_clients() {
  std::vector<std::shared_ptr<Connection>> clients;
  {
    const std::lock_guard lock(impl_->mutex);
    for (const auto& [id, connection] : impl_->connections) {
      if (!impl_->local.contains(id)) clients.push_back(connection);
    }
  }
  for (const auto& connection : clients) connection->close();
  return clients.size();
}

std::uint64_t Server::in_flight_bytes() const { return impl_->shared->memory.unanswered.bytes(); }
std::uint64_t Server::receiving_bytes() const { return impl_->shared->memory.receiving.bytes(); }
std::uint64_t Server::unsent_bytes() const { return impl_->shared->memory.unsent; }

}  // namespace muster::host
