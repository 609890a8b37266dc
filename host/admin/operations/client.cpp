#include "admin/operations/client.hpp"

#include "config/local_socket.hpp"
#include "config/muster_apis.hpp"
#include "config/old_releases.hpp"

#include <muster/protocol/apis.hpp>
#include <muster/protocol/messages/describe_assignor_request.hpp>
#include <muster/protocol/messages/describe_hosts_request.hpp>
#include <muster/protocol/messages/describe_hosts_response.hpp>
#include <muster/protocol/messages/rebalance_group_request.hpp>
#include <muster/protocol/messages/reload_request.hpp>

#include <sys/socket.h>
#include <sys/un.h>

#include <cerrno>
#include <system_error>

namespace muster::host {
namespace {

using client::Cause;

Failure connect_failure(const client::Failure& failure) {
  switch (failure.cause) {
    case Cause::settings: return {failure.what, ExitCode::configuration};
    case Cause::login:
    case Cause::too_old: return {failure.what, ExitCode::failed};
    default: return {failure.what, ExitCode::unreachable};
  }
}

std::string no_host(const Target& target, int error) {
  const std::string folder = "'" + target.data_dir.string() + "'";
  switch (error) {
    case ENOENT:
      return "no host is running in " + folder +
             "; start one there with `muster serve`, or select another with --data-dir or --server";
    case ECONNREFUSED:
      return "no host is running in " + folder + " any more; start one there with `muster serve`";
    case EAGAIN: return "the host in " + folder + " is not accepting connections";
    default:
      return "'" + target.text() + "' cannot be opened: " + std::generic_category().message(error);
  }
}

client::Result<client::Connection> connect_locally(const Target& target) {
  const std::string path = target.text();
  if (path.size() >= socket_path_bytes_max) {
    return fail(Cause::unreachable, "'" + path + "' is too long for a Unix socket path, " +
                                        "so no host can listen there; use --server");
  }
  sockaddr_un address{};
  address.sun_family = AF_UNIX;
  path.copy(address.sun_path, path.size());
  client::Descriptor socket(::socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0));
  // A Unix socket connects at once or not at all.
  if (socket.get() < 0 ||
      ::connect(socket.get(), reinterpret_cast<const sockaddr*>(&address), sizeof address) != 0) {
    return fail(Cause::unreachable, no_host(target, errno));
  }
  return client::Connection::open(client::Stream(std::move(socket)), path, {}, target.patience);
}

// Starts with the first server that responds soon, so that a silent one costs little time.
std::vector<client::Address> responsive_first(const Target& target) {
  constexpr std::chrono::milliseconds soon{1'000};
  std::vector<client::Address> servers = target.servers;
  if (servers.size() == 1) return servers;
  client::ClientSettings no_login = target.settings;
  no_login.protocol = uses_tls(no_login.protocol) ? client::SecurityProtocol::ssl
                                                  : client::SecurityProtocol::plaintext;
  const auto responds = [&](const client::Address& server) {
    const auto opened = client::Connection::open(server, no_login, std::min(soon, target.patience));
    return opened || opened.error().cause != Cause::unreachable;
  };
  std::ranges::rotate(servers, std::ranges::find_if(servers, responds));
  return servers;
}

bool needs_coordinator(std::int16_t key) {
  namespace api = protocol::api;
  return key == api::describe_groups || key == api::consumer_group_describe ||
         key == api::streams_group_describe || key == api::share_group_describe ||
         key == api::offset_fetch || key == api::offset_commit || key == api::delete_groups ||
         key == api::describe_share_group_offsets || key == api::alter_share_group_offsets;
}

// Whether a second copy of the request changes neither its effect nor its response.
bool is_repeatable(std::int16_t key) {
  namespace api = protocol::api;
  return key != api::create_topics && key != api::delete_topics && key != api::create_partitions &&
         key != api::delete_groups && key != api::offset_delete &&
         key != api::delete_share_group_offsets && key != api::produce && key != steer_group_key &&
         key != protocol::ReloadRequest::api_key;
}

// A host that stops closes its connections, and a balancer leads the next one to another host.
client::Result<client::Connection> open_twice(const client::Address& server, const Target& target) {
  const auto soon = std::chrono::steady_clock::now() + target.patience / 4;
  auto opened = client::Connection::open(server, target.settings, target.patience);
  const bool tries_again = !opened && opened.error().cause == Cause::unreachable &&
                           std::chrono::steady_clock::now() < soon;
  return tries_again ? client::Connection::open(server, target.settings, target.patience)
                     : std::move(opened);
}

// Another host that has no links has no shards either, so it gets no request.
std::string objection_to_hosts(const protocol::DescribeHostsResponse& listed, std::string peer) {
  for (const auto& host : listed.hosts) {
    const std::string_view release = old_release_of(host.version);
    if (release.empty() || (host.unlinked && !host.responded)) continue;
    if (!host.responded) peer = host.address;
    return "the host at " + peer + " runs " + too_old_text(release) +
           "; upgrade it, or use the `muster` command of its release";
  }
  return {};
}

}  // namespace

std::string Target::text() const {
  return servers.empty() ? local_socket_in(data_dir).string() : servers.front().text();
}

std::optional<AssignorProbe> AssignorProbe::of(client::Call call, protocol::Bytes body) {
  if (call.api_key != protocol::RebalanceGroupRequest::api_key) return std::nullopt;
  const auto request = protocol::decode<protocol::RebalanceGroupRequest>(body, call.version);
  // A count is only for a warning, which must not hold up its command.
  if (!request || request->count_only || request->sample_only) return std::nullopt;
  protocol::DescribeAssignorRequest describe;
  describe.group_id = request->group_id;
  describe.brief = true;
  AssignorProbe probe{client::call_of<protocol::DescribeAssignorRequest>(0),
                      {},
                      std::chrono::steady_clock::now() + longest_wait};
  protocol::encode(describe, 0, probe.body);
  return probe;
}

Outcome<Client> Client::connect(const Target& target) {
  if (target.servers.empty()) {
    auto connection = connect_locally(target);
    if (!connection) return std::unexpected(connect_failure(connection.error()));
    return Client(std::move(*connection), target);
  }
  Failure all{"", ExitCode::unreachable};
  for (const client::Address& server : responsive_first(target)) {
    auto connection = open_twice(server, target);
    if (connection) return Client(std::move(*connection), target);
    const Failure failure = connect_failure(connection.error());
    if (failure.code != ExitCode::unreachable) return std::unexpected(failure);
    all.what += (all.what.empty() ? "" : "; ") + failure.what;
  }
  return std::unexpected(std::move(all));
}

std::function<Outcome<Client>()> Client::factory() const {
  return [target = target_, own = own_host_]() -> Outcome<Client> {
    if (own.exchange) return Client(own, target.patience);
    return connect(target);
  };
}

Outcome<void> Client::reconnect() {
  auto fresh = connect(target_);
  if (!fresh) return std::unexpected(fresh.error());
  connection_ = std::move(fresh->connection_);
  return {};
}

Outcome<void> Client::move_to(const client::Address& address) {
  target_.servers = {address};
  return reconnect();
}

Outcome<Client*> Client::broker(const client::Address& address) {
  const auto [at, is_new] = brokers_.try_emplace(address);
  Outcome<std::unique_ptr<Client>>& known = at->second;
  if (is_new) {
    Target other = target_;
    other.servers = {address};
    if (auto connected = connect(other)) {
      known = std::make_unique<Client>(std::move(*connected));
    } else {
      known = std::unexpected(connected.error());
    }
  }
  if (!known) return std::unexpected(known.error());
  return known->get();
}

bool Client::has_third_party_apis() const {
  return std::ranges::any_of(
      versions().apis, [](const auto& api) { return protocol::find_api(api.first) == nullptr; });
}

Outcome<std::int16_t> Client::common_version(std::int16_t api_key,
                                             client::VersionRange ours) const {
  // These are not advertised. A server that lacks one closes the connection.
  if (is_muster_api(api_key)) return ours.min;
  const client::BrokerVersions& theirs = versions();
  if (const auto version = theirs.choose(api_key, ours, peer())) return *version;
  return std::unexpected(
      Failure{"the host at " + peer() + " does not support " + client::api_name(api_key) +
              (theirs.apis.contains(api_key) ? " in any version that this command supports" : "")});
}

client::Result<protocol::Buffer> Client::exchange(client::Call call, protocol::Buffer body) {
  if (coordinator_ != nullptr && needs_coordinator(call.api_key)) {
    return coordinator_->exchange(call, std::move(body));
  }
  if (!connection_) return own_host_.exchange(call, std::move(body));
  auto response = exchange_if_supported(call, body);
  if (!response && is_repeatable(call.api_key) && was_closed() && !is_local() && reconnect()) {
    return exchange_if_supported(call, body);
  }
  return response;
}

// The question goes ahead of the first of Muster's own requests. Kafka closes the connection, as it
// would for that request. A user who may not describe the cluster gets an empty list.
client::Result<protocol::Buffer> Client::exchange_if_supported(client::Call call,
                                                               const protocol::Buffer& body) {
  using Request = protocol::DescribeHostsRequest;
  if (!too_old_ && is_muster_api(call.api_key) && call.api_key != Request::api_key) {
    const auto send = [this](client::Call question, const protocol::Buffer& bytes) {
      return connection_->exchange(question, bytes);
    };
    const auto listed = client::ask<protocol::DescribeHostsResponse>(send, Request{}, 0, peer());
    if (!listed) return std::unexpected(listed.error());
    too_old_ = objection_to_hosts(listed->message, peer());
  }
  // Kafka's requests fail too, or a command would go on as if this were Kafka.
  if (too_old_ && !too_old_->empty()) return fail(Cause::too_old, *too_old_);
  const auto probe = AssignorProbe::of(call, body);
  if (!probe) return connection_->exchange(call, body);
  // A connection responds in order, so the probe needs its own.
  return connection_->exchange_while(call, body, [&] {
    if (std::chrono::steady_clock::now() > probe->until) return false;
    auto other = connect(target_);
    return other && other->exchange(probe->call, probe->body).has_value();
  });
}

Failure Client::explain(const client::Failure& failure) const {
  if (failure.cause == Cause::protocol || failure.cause == Cause::too_old) return {failure.what};
  std::string what = failure.what;
  if (was_closed()) {
    what += "; check that it is a Kafka listener";
    if (may_need_login()) what += " and whether it requires a login (see --command-config)";
  }
  return {what, ExitCode::unreachable};
}

}  // namespace muster::host
