#include "settings.hpp"

#include <algorithm>
#include <cctype>

namespace muster::gateway {
namespace {

template <class... Pieces>
[[noreturn]] void refuse_setting(const Pieces&... pieces) {
  throw sdk::Failure(MUSTER_INVALID_ARGUMENT, sdk::text(pieces...));
}

template <class Value>
Value setting_value(client::Result<Value> result, std::string_view option) {
  if (!result) refuse_setting(option, ": ", result.error().what);
  return std::move(*result);
}

// An option that the security protocol ignores would leave the connections less secure than meant.
void check_security(const Settings& settings) {
  const client::ClientSettings& service = settings.service;
  const std::string_view protocol = client::name(service.protocol);
  const client::TlsFiles& tls = service.tls;
  if (!client::uses_tls(service.protocol) &&
      !(tls.ca.empty() && tls.certificate.empty() && tls.key.empty())) {
    refuse_setting("an upstream.ssl option is set, but upstream.security.protocol is ", protocol,
                   "; set it to SSL or SASL_SSL");
  }
  if (tls.certificate.empty() && !tls.key.empty()) {
    refuse_setting("upstream.ssl.key.location needs upstream.ssl.certificate.location");
  }
  if (client::uses_sasl(service.protocol)) {
    if (!service.user.empty() && !settings.password_file.empty()) return;
    refuse_setting("upstream.security.protocol ", protocol,
                   " needs upstream.sasl.username and upstream.sasl.password.file");
  }
  if (!service.user.empty() || !settings.password_file.empty()) {
    refuse_setting("an upstream.sasl option is set, but upstream.security.protocol is ", protocol,
                   "; set it to SASL_SSL or SASL_PLAINTEXT");
  }
}

}  // namespace

Settings Settings::read(const sdk::Options& options) {
  const auto text_of = [&](std::string_view name) {
    return std::string(sdk::StringOption(options, name)());
  };
  const auto duration_of = [&](std::string_view name) {
    return std::chrono::milliseconds(sdk::Int64Option(options, name)());
  };
  Settings settings;
  constexpr std::string_view servers = "upstream.bootstrap.servers";
  for (const std::string_view server : sdk::ListOption(options, servers)()) {
    settings.bootstrap.push_back(setting_value(client::parse_address(server), servers));
  }
  if (settings.bootstrap.empty()) {
    refuse_setting(servers, " is empty; name the Kafka cluster with --upstream HOST:PORT");
  }
  client::ClientSettings& service = settings.service;
  service.client_id = service_client_id;
  // The host has checked both against their declared values, without regard to case.
  service.protocol = client::parse_security_protocol(text_of("upstream.security.protocol")).value();
  std::string mechanism = text_of("upstream.sasl.mechanism");
  std::ranges::transform(mechanism, mechanism.begin(),
                         [](unsigned char letter) { return std::toupper(letter); });
  service.mechanism = client::parse_mechanism(mechanism).value();
  service.tls.ca = text_of("upstream.ssl.ca.location");
  service.tls.certificate = text_of("upstream.ssl.certificate.location");
  service.tls.key = text_of("upstream.ssl.key.location");
  service.user = text_of("upstream.sasl.username");
  settings.password_file = text_of("upstream.sasl.password.file");
  settings.metadata_interval = duration_of("upstream.metadata.interval.ms");
  settings.deletion_delay = duration_of("upstream.topic.deletion.delay.ms");
  check_security(settings);
  return settings;
}

Secrets Settings::read_secrets() const {
  Secrets secrets{{service, std::nullopt}, nullptr};
  if (client::uses_sasl(service.protocol)) {
    secrets.service.settings.password =
        setting_value(client::read_secret(password_file), "upstream.sasl.password.file");
  }
  if (client::uses_tls(service.protocol)) {
    const auto load = [](const client::TlsFiles& files) {
      return setting_value(client::TlsContext::load(client::TlsRole::client, files),
                           "upstream.ssl");
    };
    secrets.service.tls = load(service.tls);
    secrets.relay_tls = std::make_shared<const client::TlsContext>(
        service.tls.certificate.empty() ? *secrets.service.tls : load({.ca = service.tls.ca}));
  }
  return secrets;
}

void Settings::check_listeners(const std::vector<sdk::Listener>& listeners) const {
  for (const sdk::Listener& listener : listeners) {
    if (listener.sasl == client::uses_sasl(service.protocol)) continue;
    refuse_setting("listener '", listener.name, listener.sasl ? "' uses" : "' does not use",
                   " SASL, but upstream.security.protocol is ", client::name(service.protocol),
                   "; clients log in at the upstream through Muster, so ",
                   listener.sasl ? "name a SASL listener of the upstream, or remove SASL here"
                                 : "set the listener's security to SASL_SSL or SASL_PLAINTEXT");
  }
}

}  // namespace muster::gateway
