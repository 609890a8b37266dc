#include "cli/client/client_trial.hpp"

#include "cli/remote_scope.hpp"
#include "net/addresses.hpp"
#include "net/credentials.hpp"
#include "net/io_pool.hpp"

#include <client/issuer.hpp>
#include <client/stream.hpp>

#include <sys/socket.h>

#include <array>

namespace muster::host {
namespace {

std::unexpected<Failure> client_would_fail(const std::string& why) {
  return std::unexpected(Failure{"the client would not work: " + why, ExitCode::configuration});
}

// Returns the certificate that the listener gets from the client, which is DER or empty.
std::expected<std::string, std::string> shake_hands_in_memory(const client::TlsFiles& files,
                                                              const client::TlsContext& listener,
                                                              const std::string& host) {
  const auto context = client::TlsContext::load(client::TlsRole::client, files);
  if (!context) return std::unexpected(context.error().what);
  std::array<int, 2> ends{};
  if (::socketpair(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0, ends.data()) != 0) {
    return std::unexpected("cannot create a socket pair");
  }
  client::Stream caller{client::Descriptor(ends[0])};
  client::Stream server{client::Descriptor(ends[1])};
  auto started = caller.start_tls(*context, host);
  if (started) started = server.start_tls(listener);
  if (!started) return std::unexpected(started.error().what);
  // Each round moves a flight of the handshake, or a socket buffer of it.
  constexpr int rounds_max = 100;
  for (int round = 0; round < rounds_max; ++round) {
    bool done = true;
    for (const auto& [side, name] : {std::pair{&caller, "the client"}, {&server, "the listener"}}) {
      const client::IoStatus status = side->handshake().status;
      if (status == client::IoStatus::error || status == client::IoStatus::closed) {
        return std::unexpected(std::string(name) +
                               " ends the TLS handshake: " + side->failure().what);
      }
      done = done && status == client::IoStatus::ok;
    }
    if (done) return server.peer_subject() ? client::own_certificate(*context) : "";
  }
  return std::unexpected("the TLS handshake does not end");
}

struct Entrance {
  std::string address;
  std::string certificate;
};

// The first listener that takes the client, or the one that its bootstrap.servers names.
Outcome<Entrance> find_entrance(const HostConfig& config, const CommandConfig& client) {
  const auto credentials = read_credentials(config, {}, SystemClock().wall_ms());
  if (!credentials) return std::unexpected(Failure{credentials.error(), ExitCode::configuration});
  const client::SecurityProtocol protocol = client.settings.protocol;
  std::optional<Outcome<Entrance>> best;
  for (std::size_t at = 0; at < config.listeners.size(); ++at) {
    const ListenerConfig& listener = config.listeners[at];
    if (listener.uses_tls != uses_tls(protocol) || listener.uses_sasl != uses_sasl(protocol))
      continue;
    const Address advertised = advertised_address(listener, listener.bind);
    Outcome<Entrance> entrance = Entrance{host_and_port(advertised), ""};
    const bool is_named = client.bootstrap_servers.contains(entrance->address);
    if (const auto& own = credentials->listeners[at]) {
      auto certificate = shake_hands_in_memory(client.settings.tls, own->context, advertised.host);
      if (certificate) {
        entrance->certificate = std::move(*certificate);
      } else {
        entrance = client_would_fail("at listener '" + listener.name + "', " + certificate.error());
      }
    }
    if (is_named) return entrance;
    if (!best || (!*best && entrance)) best = std::move(entrance);
  }
  if (best) return std::move(*best);
  return client_would_fail("its security.protocol is " + std::string(name(protocol)) +
                           ", which no listener has");
}

}  // namespace

Outcome<PreparedTrial> prepare_trial(const HostConfig& config, const TrialRequest& request) {
  std::string topics;
  for (const std::string& topic : request.topics) topics += (topics.empty() ? "" : ",") + topic;
  PreparedTrial trial{{{std::string(trial_group_option), request.group},
                       {"upstream.check.topics", topics},
                       {"upstream.check.transactional.id", request.transactional_id}},
                      ""};
  if (request.command_config.empty()) return trial;

  const auto client = read_command_config(request.command_config);
  if (!client) return std::unexpected(client.error());
  const auto entrance = find_entrance(config, *client);
  if (!entrance) return std::unexpected(entrance.error());
  const client::ClientSettings& login = client->settings;
  const client::Result<std::string> secret =
      login.oauth_message ? login.oauth_message() : login.password;
  if (!secret) return client_would_fail(secret.error().what);
  const auto set = [&](const std::string& name, std::string_view value) {
    trial.options["upstream.check.client." + name] = value;
  };
  set("outcome", request.expect_denied ? "denied" : "allowed");
  set("id", client::to_base64(login.client_id));
  set("mechanism", login.oauth_message ? client::oauth_mechanism : name(login.mechanism));
  set("username", client::to_base64(login.user));
  set("secret", client::to_base64(*secret));
  set("certificate", client::to_base64(entrance->certificate));

  trial.success = request.command_config + ": ";
  if (request.expect_denied) {
    trial.success += "the login is denied every right that was tried, at every broker";
  } else {
    trial.success += "the client can use the group '" + request.group +
                     "' with bootstrap.servers=" + entrance->address +
                     (topics.empty() ? "; no topic was tried, so add --topic" : "");
  }
  return trial;
}

}  // namespace muster::host
