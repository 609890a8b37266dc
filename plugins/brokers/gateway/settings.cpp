#include "settings.hpp"

#include <muster/sdk/selection.hpp>

namespace muster::gateway {

Settings Settings::read(const sdk::Options& options) {
  const auto duration_of = [&](std::string_view name) {
    return std::chrono::milliseconds(sdk::Int64Option(options, name)());
  };
  Settings settings{
      Access::read(options, service_client_id), duration_of("upstream.metadata.interval.ms"),
      duration_of("upstream.topic.deletion.delay.ms"), !upstream::cluster_name(options).empty(),
      duration_of("upstream.verdict.lifetime.ms")};
  settings.placeholder_session = duration_of("upstream.offsets.session.timeout.ms");
  settings.configured_name = upstream::configured_deployment_name(options);
  settings.state_name = upstream::state_name(upstream::cluster_name(options), "groups");
  settings.relay_tls = RelayTlsSettings::read(options, settings.service);
  if (settings.relay_tls.subjects && !client::uses_sasl(settings.service.protocol) &&
      !AclSettings::read(options).asks) {
    throw sdk::Failure(MUSTER_INVALID_ARGUMENT,
                       "a copy of the ACLs cannot tell which user the upstream derives from a "
                       "certificate; with the issuing CA, set upstream.authorization to ask");
  }
  return settings;
}

Secrets Settings::read_secrets() const {
  Secrets secrets{read_credentials(), nullptr};
  if (secrets.service.tls) {
    secrets.relay_tls = std::make_shared<const RelayTls>(relay_tls, secrets.service);
  }
  return secrets;
}

void Settings::check_selection(const sdk::Host& host) const {
  if (fronted.empty() || sdk::Selection(host).is_selective()) return;
  throw sdk::Failure(MUSTER_INVALID_ARGUMENT,
                     "upstream.fronted requires upstream.groups, because every group of the "
                     "cluster then connects to Muster; list those that it should coordinate");
}

void Settings::check_listeners(const std::vector<sdk::Listener>& listeners) const {
  for (const sdk::Listener& listener : listeners) {
    if (listener.sasl == client::uses_sasl(service.protocol)) continue;
    throw sdk::Failure(
        MUSTER_INVALID_ARGUMENT,
        sdk::text("listener '", listener.name, listener.sasl ? "' uses" : "' does not use",
                  " SASL, but upstream.security.protocol is ", client::name(service.protocol),
                  "; clients log in at the upstream through Muster, so ",
                  listener.sasl ? "name a SASL listener of the upstream, or remove SASL here"
                                : "set the listener's security to SASL_SSL or SASL_PLAINTEXT"));
  }
}

}  // namespace muster::gateway
