#include "service/setup_check.hpp"

#include <algorithm>
#include <future>
#include <set>

#include <client/connection.hpp>
#include <muster/protocol/errors.hpp>
#include <muster/protocol/messages/api_versions_request.hpp>
#include <muster/protocol/messages/api_versions_response.hpp>
#include <muster/protocol/messages/sasl_handshake_request.hpp>
#include <muster/protocol/messages/sasl_handshake_response.hpp>

#include "acls/authorizer_watch.hpp"
#include "broker_configs.hpp"
#include "obstacles/fronting.hpp"
#include "obstacles/rules.hpp"
#include "relay/apis.hpp"
#include "service/broker_trials.hpp"
#include "service/excluded_groups.hpp"
#include "service/fronting_check.hpp"
#include "service/pattern_check.hpp"
#include "service/rights_check.hpp"

namespace muster::gateway {
namespace {

constexpr std::chrono::milliseconds probe_timeout{5'000};

client::Result<client::Connection> connect_with(const client::Credentials& credentials,
                                                const client::Address& address) {
  return client::Connection::open(address, credentials.settings, probe_timeout,
                                  credentials.tls ? &*credentials.tls : nullptr);
}

// Connects as the relay does for a client: without Muster's certificate or login.
client::Result<client::Connection> connect_as_client(const ServiceClient& upstream,
                                                     const client::Address& address) {
  const auto tls = upstream.relay_tls();
  client::ClientSettings settings;
  settings.client_id = service_client_id;
  if (tls) settings.protocol = client::SecurityProtocol::ssl;
  return client::Connection::open(address, settings, probe_timeout, tls.get());
}

// A SASL listener closes the connection at a request without a login, and gives no reason.
std::optional<std::string> login_demand(const ServiceClient& upstream, const Settings& settings) {
  for (const client::Address& server : settings.bootstrap) {
    auto connection = connect_as_client(upstream, server);
    if (!connection) continue;
    const auto reply =
        connection->call<protocol::SaslHandshakeResponse>(protocol::SaslHandshakeRequest{}, {1, 1});
    constexpr auto on_sasl_listener = protocol::code(protocol::Error::unsupported_sasl_mechanism);
    if (!reply || reply->message.error_code != on_sasl_listener) return std::nullopt;
    std::string offered;
    for (const std::string_view mechanism : reply->message.mechanisms) {
      offered.append(offered.empty() ? "" : ", ").append(mechanism);
    }
    return sdk::text(server.text(), " requires a SASL login (", offered,
                     "), but upstream.security.protocol is ",
                     client::name(settings.service.protocol));
  }
  return std::nullopt;
}

// A plaintext listener closes the connection during the TLS handshake, as a balancer without
// backends does. Only the former responds to ApiVersions, which is all that this sends.
std::optional<std::string> plaintext_demand(const Settings& settings) {
  constexpr std::chrono::milliseconds timeout{1'000};
  client::ClientSettings plain;
  plain.client_id = service_client_id;
  for (const client::Address& server : settings.bootstrap) {
    if (!client::Connection::open(server, plain, timeout, nullptr)) continue;
    return sdk::text(server.text(), " does not use TLS, but upstream.security.protocol is ",
                     client::name(settings.service.protocol));
  }
  return std::nullopt;
}

bool share_an_ip_address(const client::Address& one, const client::Address& other) {
  const auto first = client::resolve(one);
  const auto second = client::resolve(other);
  return first && second &&
         std::ranges::find_first_of(*first, *second, {}, &client::Endpoint::storage,
                                    &client::Endpoint::storage) != first->end();
}

// Returns the topology without the brokers that fail. All are tried at once, since each may take
// the whole timeout.
client::Topology check_brokers(ServiceClient& upstream, client::Topology topology,
                               const sdk::Findings& findings) {
  std::map<std::int32_t, std::future<client::CallResult>> results;
  for (const auto& [node, broker] : topology.brokers) {
    std::promise<client::CallResult> promise;
    results.emplace(node, promise.get_future());
    upstream.call(node, client::cluster_call(protocol::ApiVersionsRequest{}, 0, 2),
                  [promise = std::move(promise)](client::CallResult&& result) mutable {
                    promise.set_value(std::move(result));
                  });
  }
  std::set<std::string> reported;
  for (auto& [node, future] : results) {
    const client::CallResult result = future.get();
    if (!result) {
      findings.damage(sdk::text("upstream broker ", node, ": ", result.error().what));
      topology.brokers.erase(node);
      continue;
    }
    const auto offer =
        protocol::decode<protocol::ApiVersionsResponse>(result->body(), result->version);
    const std::string unknown = offer ? unknown_versions(offer->api_keys) : "";
    if (unknown.empty() || !reported.insert(unknown).second) continue;
    findings.note(sdk::text("upstream broker ", node, " offers requests that Muster does not know ",
                            "and will not relay: ", unknown,
                            "; a client that needs them must connect directly"));
  }
  return topology;
}

// Names each bootstrap server that does not work. That fails the check only if none does.
void check_bootstrap(const Settings& settings, const client::Routes::Refresh& contact,
                     const sdk::Findings& findings) {
  if (!contact) findings.damage("cannot use the upstream: " + contact.error().what);
  if (settings.bootstrap.size() == 1) return;
  const client::Credentials service = settings.read_secrets().service;
  for (const client::Address& server : settings.bootstrap) {
    const auto connection = connect_with(service, server);
    if (connection || (!contact && connection.error().what == contact.error().what)) continue;
    const std::string finding = "upstream bootstrap server: " + connection.error().what;
    contact ? findings.note(finding) : findings.damage(finding);
  }
}

void check_obstacles(const sdk::Host& host, const Settings& settings, ServiceClient& upstream,
                     const client::Topology& reached, const sdk::Findings& findings) {
  const auto report = [&](const ObstacleList& obstacles) {
    for (const auto& [severity, text, place] : obstacles) {
      severity == Obstacle::Severity::warning ? findings.note(place + text)
                                              : findings.damage(place + text);
    }
  };
  const auto topology = upstream.routes().topology();
  report(port_obstacles(host.listeners(), *topology, [&](const auto& listener, std::int32_t node) {
    return !settings.needs_port(node) || host.node_address(listener, node).has_value();
  }));
  report(topic_id_obstacles(*topology));
  ConfigsByNode brokers;
  for (const auto& [node, broker] : reached.brokers) {
    brokers[node] = BrokerConfigs::read(upstream.call_and_wait(node, broker_configs_call(node)),
                                        upstream.address_of(node).get());
  }
  report(config_obstacles(brokers, *topology, settings));
  if (!settings.fronted.empty()) {
    const FrontingRules arrangement(host, settings.fronted, *topology);
    report(arrangement.bypasses());
    report(arrangement.others(brokers));
  }
  const auto readable =
      std::ranges::find_if(brokers, [](const auto& entry) { return entry.second.failure.empty(); });
  if (readable == brokers.end()) return;
  report(quota_obstacles(upstream.call_and_wait(readable->first, quotas_call()),
                         readable->second.own_ip, settings));
}

}  // namespace

client::Routes::Refresh first_contact(ServiceClient& upstream, const Settings& settings) {
  client::Routes::Refresh contact = upstream.refresh_and_wait();
  std::optional<std::string> demand;
  if (contact) {
    demand = upstream.relay_refusal();
  } else if (contact.error().sent && !upstream.uses_sasl()) {
    demand = login_demand(upstream, settings);
  } else if (contact.error().cause == client::Cause::unreachable && upstream.relay_tls()) {
    demand = plaintext_demand(settings);
  }
  if (!demand) return contact;
  return std::unexpected(client::CallFailure{{client::Cause::settings, std::move(*demand)}});
}

void try_secrets(Upstream& upstream, const Secrets& secrets) {
  const auto broker = upstream.address_of(client::any_node);
  if (!broker) return;
  muster::upstream::try_credentials(secrets.service, broker->address);
  if (!secrets.relay_tls) return;
  const auto tried = secrets.relay_tls->try_at(broker->address);
  if (tried || tried.error().cause != client::Cause::settings) return;
  throw sdk::Failure(MUSTER_INVALID_ARGUMENT, tried.error().what);
}

std::optional<std::string> own_address(const sdk::Host& host, const Settings& settings) {
  for (const sdk::Listener& listener : host.listeners()) {
    const sdk::Endpoint own = host.advertised(listener.name);
    for (const client::Address& server : settings.bootstrap) {
      if (own.port != server.port || !share_an_ip_address(server, {own.host, server.port}))
        continue;
      return sdk::text("the upstream ", server.text(), " is this Muster's own listener '",
                       listener.name,
                       "'; name the Kafka brokers, or give the listener another port");
    }
  }
  return std::nullopt;
}

void check_upstream(const sdk::Host& host, const Settings& settings,
                    const AclSettings& acl_settings, const Trial& trial,
                    const sdk::Findings& findings) {
  ServiceClient upstream(host, settings, {});
  const client::Routes::Refresh contact = first_contact(upstream, settings);
  if (!contact) {
    if (const auto loop = own_address(host, settings)) return findings.damage(*loop);
  }
  check_bootstrap(settings, contact, findings);
  if (!contact) return;
  const client::Topology reached = check_brokers(upstream, **contact, findings);
  check_obstacles(host, settings, upstream, reached, findings);
  UpstreamAcls acls(host, acl_settings, upstream);
  AuthorizerWatch authorizer(host, acl_settings, settings.verdict_lifetime, upstream);
  // Each names the rights on the cluster that it lacks.
  const bool asks = acl_settings.asks;
  for (const std::string& problem : asks ? authorizer.check() : acls.check()) {
    findings.damage(problem);
  }
  if (!acls.doubt().empty()) findings.note(acls.doubt());
  try {
    ExcludedGroups(host, settings.configured_name, upstream).check(findings);
    check_rights(upstream, reached, trial.needs, findings);
    check_patterns(host, upstream, reached, findings);
    const TrialSetup setup{upstream, settings, reached, asks ? nullptr : &acls,
                           sdk::Selection(host).is_selective()};
    check_fronting(host, setup, trial, findings);
    if (!reached.brokers.empty()) try_brokers(setup, trial, findings);
  } catch (const sdk::Failure& failure) {
    findings.damage(failure.what());
  }
  upstream.stop();
}

}  // namespace muster::gateway
