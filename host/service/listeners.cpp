#include "service/listeners.hpp"

#include "config/host_settings.hpp"
#include "config/listener_settings.hpp"
#include "config/local_socket.hpp"
#include "service/read_token.hpp"

#include <base/ip_range.hpp>

#include <algorithm>

namespace muster::host {
namespace {

constexpr std::int64_t node_port_retry_ms = 1000;

std::string text_of_option(const Options& options, std::string_view name) {
  const OptionInfo* const option = options.find(name);
  return option == nullptr ? "" : options.text(*option).value_or("");
}

// The upstream's brokers on this machine's loopback interface. A listener in the place of one that
// is down would relay to itself.
std::vector<PortUse> local_upstream_ports(const Options& options) {
  std::vector<PortUse> ports;
  for (const std::string& item :
       split_list(text_of_option(options, "upstream.bootstrap.servers"))) {
    const auto endpoint = parse_endpoint(item);
    if (!endpoint || !base::is_loopback(endpoint->address.host)) continue;
    const Address& address = endpoint->address;
    ports.push_back({"the upstream (" + host_and_port(address) + ")",
                     {resolve_host(address.host).value_or(""), address.port}});
  }
  return ports;
}

// Whether clients log in, or the host does at its upstream.
bool has_logins(const HostConfig& config, const Options& options) {
  const auto identifies_clients = [](const ListenerConfig& listener) {
    return listener.uses_sasl || listener.tls.client_auth != ClientAuth::none;
  };
  return std::ranges::any_of(config.listeners, identifies_clients) ||
         !text_of_option(options, "upstream.sasl.username").empty() ||
         !text_of_option(options, "upstream.ssl.certificate.location").empty();
}

bool enforces_acls(const Options& options) {
  const std::string authorizer = text_of_option(options, "authorizer.class.name");
  return !authorizer.empty() && authorizer != "none";
}

// A peer is believed about the principal of each request, the host's own included. Fails if
// that would give someone rights.
std::expected<void, std::string> check_peer_exposure(const HostConfig& config,
                                                     const Options& options) {
  if (config.peer.uses_tls || !has_logins(config, options)) return {};
  return std::unexpected(
      "anyone who reaches the peer listener could act as any user without a "
      "login; set peer.certificate, peer.key and peer.ca");
}

constexpr std::string_view bind_advice =
    "; choose another port for Muster, as in --set listener.bind=127.0.0.1:19092";
constexpr std::string_view token_advice = "; correct that and restart, or set admin.token_file";

}  // namespace

void Listeners::prepare_read_token(const Options& options, DataFolder& data_folder) {
  const HostConfig& config = parts_.config;
  requires_read_token_ = config.admin && config.admin_token_file.empty() &&
                         (has_logins(config, options) || enforces_acls(options));
  if (!requires_read_token_) return;
  const std::filesystem::path file = read_token_in(config.data_dir);
  std::string why = data_folder.claim();
  if (why.empty() && parts_.rehearsal_warnings == nullptr) {
    if (const auto made = ensure_read_token(file); !made) why = made.error();
  }
  if (!why.empty())
    return warn("cannot prepare a token for the admin listener: " + why +
                std::string(token_advice));
  std::error_code ignored;
  parts_.log.info("host", "the admin listener requires a token; this one permits only reading",
                  {{"file", std::filesystem::absolute(file, ignored).string()}});
}

std::expected<void, std::string> Listeners::open(ServerParts server, const Broker& broker,
                                                 const Options& options) {
  const HostConfig& config = parts_.config;
  relays_ = broker.relays();
  server.limits = config.limits;
  server.broker_relays = relays_;
  server.connection_capacity = connection_capacity(open_files_, config, relays_);
  const std::uint64_t wanted = config.limits.max_connections;
  if (wanted > server.connection_capacity && wanted != LimitsConfig{}.max_connections) {
    parts_.log.warn("net", "the open file limit lowers max.connections; raise ulimit -n",
                    {{"open_files", open_files_}, {"connections", server.connection_capacity}});
  }
  parts_.metrics.gauge({"muster_connections_max", "Client connections that the host accepts"})
      .set(static_cast<double>(std::min(wanted, server.connection_capacity)));

  for (const char* option : upstream_file_options) {
    upstream_files_[option] = text_of_option(options, option);
  }
  auto credentials = read_credentials();
  if (!credentials) return std::unexpected(credentials.error());
  const std::lock_guard lock(mutex_);
  server_ = std::make_unique<Server>(server);
  ports_ = configured_ports(config);
  for (PortUse& upstream : local_upstream_ports(options)) {
    const auto own = std::span(ports_).first(config.listeners.size());
    if (const PortUse* listener = find_port_use(own, upstream.address)) {
      return std::unexpected(listener->user + " has the address of " + upstream.user +
                             std::string(bind_advice));
    }
    ports_.push_back(std::move(upstream));
  }
  for (const ListenerConfig& listener : config.listeners) {
    if (listener.uses_sasl && !broker.authenticates()) {
      return std::unexpected("listener '" + listener.name + "' requires SASL, which the broker '" +
                             broker.name + "' does not serve");
    }
    if (!listener.node_hosts.empty() && !relays_) {
      warn("listener '" + listener.name + "' has node_hosts, which only a gateway uses");
    }
    const auto bound = bind(bound_.size(), listener.bind, MUSTER_NO_NODE);
    if (!bound) return std::unexpected(bound.error() + std::string(relays_ ? bind_advice : ""));
    bound_.push_back({listener, *bound, advertised_address(listener, *bound)});
  }
  for (const std::string& warning : listener_warnings(bound_)) warn(warning);
  install_credentials(std::move(*credentials));
  warn_of_unencrypted_token();
  return {};
}

std::expected<Credentials, std::string> Listeners::read_credentials() const {
  auto all = host::read_credentials(parts_.config, upstream_files_, parts_.clock.wall_ms());
  if (!all || !requires_read_token_) return all;
  const std::filesystem::path file = read_token_in(parts_.config.data_dir);
  std::error_code ignored;
  if (parts_.rehearsal_warnings != nullptr && !exists(file, ignored)) return all;
  // Nobody has asked for this file, so it must not stop the host or a certificate's renewal.
  if (const auto token = read_admin_token(file, all->warnings)) {
    all->read_token = *token;
  } else {
    all->warnings.push_back("the admin listener serves only health checks: " + token.error());
  }
  return all;
}

std::vector<std::string> Listeners::changes_in(const Credentials& wanted) const {
  const auto in_use = credentials();
  std::vector<std::string> lines;
  const auto compare = [&](const auto& before, const auto& after, const std::string& certificate,
                           const std::string& cas) {
    if (!before || !after) return;
    if (!after->has_certificate_of(*before)) lines.push_back("replaced the " + certificate);
    if (!after->has_cas_of(*before)) lines.push_back("replaced the " + cas);
  };
  for (std::size_t i = 0; i < bound_.size(); ++i) {
    const std::string of = " of listener '" + bound_[i].config.name + "'";
    compare(in_use->listeners[i], wanted.listeners[i], "certificate" + of, "client_ca" + of);
  }
  compare(in_use->admin, wanted.admin, "admin listener's certificate", "admin listener's CAs");
  compare(in_use->peer, wanted.peer, "peer listener's certificate", "CAs of peer.ca");
  for (const auto& [option, digest] : wanted.upstream_digests) {
    const auto before = in_use->upstream_digests.find(option);
    if (before != in_use->upstream_digests.end() && before->second == digest) continue;
    lines.push_back("replaced the contents of " + option);
  }
  if (wanted.admin_token != in_use->admin_token || wanted.read_token != in_use->read_token)
    lines.emplace_back("replaced the admin token");
  return lines;
}

void Listeners::use_credentials(Credentials credentials) {
  install_credentials(std::move(credentials));
  const std::lock_guard lock(mutex_);
  for (const auto& [key, port] : nodes_) warn_of_uncovered_node(key.first, key.second);
}

void Listeners::warn_of_uncovered_node(std::size_t listener, std::int32_t node) {
  const ListenerConfig& config = bound_[listener].config;
  if (config.node_hosts.empty()) return;
  const std::string name = host_of_node(config.node_hosts, node);
  if (credentials()->listeners[listener]->covers(name)) return;
  const std::string remedy = "add that name or *" + name.substr(name.find('.'));
  warn("listener '" + config.name + "' advertises upstream node " + std::to_string(node) + " as " +
       name + ", which its certificate does not name, so clients that verify host names fail; " +
       remedy + " to the certificate");
}

void Listeners::install_credentials(Credentials credentials) {
  for (const std::string& warning : credentials.warnings) warn(warning);
  const auto set_expiry = [&](const std::string& listener, const ServerCertificate& certificate) {
    parts_.metrics
        .gauge({"muster_tls_certificate_expiry_seconds",
                "Unix time at which a listener's certificate expires",
                metric_label("listener", listener)})
        .set(static_cast<double>(certificate.expiry_s));
  };
  for (std::size_t i = 0; i < bound_.size(); ++i) {
    const std::optional<ServerCertificate>& certificate = credentials.listeners[i];
    if (!certificate) continue;
    const BoundListener& listener = bound_[i];
    set_expiry(listener.config.name, *certificate);
    if (certificate->covers(listener.advertised.host)) continue;
    warn("listener '" + listener.config.name + "' advertises the host " + listener.advertised.host +
         ", which its certificate does not name, so clients that verify host names fail; set "
         "listener.advertised to a name in the certificate");
  }
  if (credentials.admin) set_expiry("admin", *credentials.admin);
  if (credentials.peer) set_expiry("peer", *credentials.peer);
  auto shared = std::make_shared<const Credentials>(std::move(credentials));
  const std::lock_guard lock(credentials_mutex_);
  credentials_.swap(shared);
}

std::shared_ptr<const Credentials> Listeners::credentials() const {
  const std::lock_guard lock(credentials_mutex_);
  return credentials_;
}

void Listeners::warn_of_unencrypted_token() {
  const HostConfig& config = parts_.config;
  if (!config.admin || (config.admin_token_file.empty() && !requires_read_token_)) return;
  if (!config.admin_tls.certificate.empty() || base::is_loopback(config.admin->host)) return;
  warn("the admin token crosses the network unencrypted; set admin.certificate");
}

std::expected<void, std::string> Listeners::try_admin_port() const {
  const auto bound = try_binding(*parts_.config.admin, *parts_.rehearsal_warnings);
  if (bound) return {};
  return std::unexpected("the admin listener " + bound.error());
}

std::expected<Address, std::string> Listeners::open_peer(
    const Options& options, std::function<void(client::Descriptor, std::string)> adopt) {
  const ListenerConfig& peer = parts_.config.peer;
  if (auto safe = check_peer_exposure(parts_.config, options); !safe)
    return std::unexpected(safe.error());
  const std::string user = "the peer listener (" + host_and_port(peer.bind) + ")";
  const std::lock_guard lock(mutex_);
  if (const PortUse* other =
          find_port_use(ports_, {resolve_host(peer.bind.host).value_or(""), peer.bind.port})) {
    return std::unexpected(other->user + " and " + user + " cannot share a port");
  }
  const auto bound =
      parts_.rehearsal_warnings != nullptr
          ? try_binding(peer.bind, *parts_.rehearsal_warnings)
          : server_->bind(peer.bind, {.listener = peer.name, .adopt = std::move(adopt)});
  if (!bound) return std::unexpected("the peer listener " + bound.error() + "; set peer.bind");
  ports_.push_back({user, *bound});
  if (!peer.uses_tls && !base::is_loopback(bound->host)) {
    warn(
        "anyone who reaches the peer listener can change any group, regardless of ACLs; set "
        "peer.certificate, peer.key and peer.ca");
  }
  return advertised_address(peer, *bound);
}

std::optional<client::TlsContext> Listeners::peer_tls(client::TlsRole role) const {
  const auto in_use = credentials();
  if (!in_use->peer) return std::nullopt;
  return role == client::TlsRole::server ? in_use->peer->context : in_use->peer_client;
}

void Listeners::open_local_socket(DataFolder& data_folder) {
  const std::filesystem::path path = local_socket_in(parts_.config.data_dir);
  // Only the host that holds the folder may remove a stale socket.
  std::string why = data_folder.claim();
  if (why.empty()) why = server_->bind_local(path, parts_.config.listeners.front().name);
  if (why.empty()) {
    parts_.log.info("host", "listening", {{"socket", path.string()}});
  } else {
    parts_.log.warn("host", "no local socket: `muster topic` and `muster group` need --server",
                    {{"why", why}});
  }
}

void Listeners::accept() {
  server_->accept();
  for (const BoundListener& listener : bound_) {
    parts_.log.info("host", "listening",
                    {{"listener", listener.config.name},
                     {"host", listener.config.bind.host},
                     {"port", listener.bound.port}});
  }
}

void Listeners::close() {
  std::unique_ptr<Server> server;
  const std::lock_guard lock(mutex_);
  server.swap(server_);
}

std::size_t Listeners::close_clients() {
  const std::lock_guard lock(mutex_);
  return server_ ? server_->close_clients() : 0;
}

std::expected<Address, std::string> Listeners::bind(std::size_t listener, const Address& address,
                                                    std::int32_t node) {
  if (parts_.rehearsal_warnings != nullptr) return try_binding(address, *parts_.rehearsal_warnings);
  const ListenerConfig& config = parts_.config.listeners[listener];
  PortRole role{config.name, node, config.uses_sasl};
  if (config.uses_tls) {
    role.tls = [this, listener] { return credentials()->listeners[listener]->context; };
    // Without a copy of the certificate, an upstream would take the client for someone else.
    const bool is_copied = !upstream_files_.at(upstream_issuer_option).empty();
    role.certificate_names_client = !config.uses_sasl && (!relays_ || is_copied);
  }
  if (!config.node_hosts.empty()) {
    role.node_by_name = [this, listener](std::string_view name) {
      return node_by_name(listener, name);
    };
  }
  role.proxies = config.proxy_protocol_from;
  return server_->bind(address, std::move(role));
}

// Only nodes that the broker has named are served, so clients cannot make up node ids.
std::optional<std::int32_t> Listeners::node_by_name(std::size_t listener, std::string_view name) {
  const auto node = node_of_host(parts_.config.listeners[listener].node_hosts, name);
  if (!node) return MUSTER_NO_NODE;
  const std::lock_guard lock(mutex_);
  return nodes_.contains({listener, *node}) ? node : std::nullopt;
}

std::optional<Address> Listeners::node_address(std::string_view listener, std::int32_t node) {
  const std::lock_guard lock(mutex_);
  const auto found = std::ranges::find_if(bound_, [&](const BoundListener& candidate) {
    return listener.empty() || candidate.config.name == listener;
  });
  if (!server_ || found == bound_.end() || node < 0) return std::nullopt;
  const auto index = static_cast<std::size_t>(found - bound_.begin());
  NodePort& port = nodes_[{index, node}];
  if (!port.advertised && !found->config.node_hosts.empty()) {
    port.advertised = {host_of_node(found->config.node_hosts, node), found->advertised.port};
    warn_of_uncovered_node(index, node);
  }
  if (port.advertised || server_->is_draining()) return port.advertised;
  const std::int64_t now_ms = parts_.clock.monotonic_ms();
  if (now_ms < port.retry_ms) return std::nullopt;

  const auto advertised = bind_node(index, node);
  if (advertised) return port.advertised = *advertised;
  port.retry_ms = now_ms + node_port_retry_ms;
  if (std::exchange(port.problem, advertised.error()) != advertised.error()) {
    const std::string id = std::to_string(node);
    warn("listener '" + found->config.name + "' has no port for upstream node " + id +
         ", so its clients cannot reach that node: " + port.problem +
         "; choose a port with node_ports = \"" + id + ":PORT\"");
  }
  return std::nullopt;
}

std::expected<Address, std::string> Listeners::bind_node(std::size_t listener, std::int32_t node) {
  const BoundListener& bootstrap = bound_[listener];
  const auto port = node_port(bootstrap.config, node);
  if (!port) return std::unexpected(port.error());
  // The IP address, because resolving a name could block the caller.
  const Address wanted{bootstrap.bound.host, *port};
  if (const PortUse* user = find_port_use(ports_, wanted)) {
    return std::unexpected("port " + std::to_string(*port) + " belongs to " + user->user);
  }
  if (const auto fits = advertised_node_address(bootstrap, *port); *port != 0 && !fits) return fits;
  const auto bound = bind(listener, wanted, node);
  if (!bound) return bound;
  const std::string& name = bootstrap.config.name;
  ports_.push_back({"node " + std::to_string(node) + " of listener '" + name + "'", *bound});
  parts_.log.info("net", "opened a port for an upstream node",
                  {{"listener", name}, {"node", node}, {"port", bound->port}});
  return advertised_node_address(bootstrap, bound->port);
}

void Listeners::warn(const std::string& message) {
  parts_.log.warn("net", message);
  if (parts_.rehearsal_warnings != nullptr) parts_.rehearsal_warnings->push_back(message);
}

}  // namespace muster::host
