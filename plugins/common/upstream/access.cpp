#include <upstream/access.hpp>

#include <base/ascii.hpp>
#include <base/log_throttle.hpp>
#include <client/connection.hpp>
#include <muster/protocol/apis.hpp>

namespace muster::upstream {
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
void check_security(const Access& settings) {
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
  const bool has_password = !service.user.empty() || !settings.password_file.empty();
  if (client::uses_sasl(service.protocol)) {
    if (settings.tokens) {
      if (!has_password) return;
      refuse_setting(
          "OAUTHBEARER takes the user from the token; remove upstream.sasl.username and "
          "upstream.sasl.password.file");
    }
    if (!service.user.empty() && !settings.password_file.empty()) return;
    refuse_setting("upstream.security.protocol ", protocol,
                   " needs upstream.sasl.username and upstream.sasl.password.file");
  }
  if (has_password || settings.tokens) {
    refuse_setting("an upstream.sasl option is set, but upstream.security.protocol is ", protocol,
                   "; set it to SASL_SSL or SASL_PLAINTEXT");
  }
}

bool is_local_host(std::string_view host) {
  return host == "localhost" || host == "::1" ||
         (host.starts_with("127.") &&
          host.find_first_not_of("0123456789.") == std::string_view::npos);
}

void read_oauth(const sdk::Options& options, Access& settings) {
  const std::string prefix = "upstream.sasl.oauthbearer.";
  const auto text_of = [&](const char* name) {
    return std::string(sdk::StringOption(options, prefix + name)());
  };
  client::OAuthSettings& oauth = settings.oauth;
  const std::string url = text_of("token.endpoint.url");
  oauth.client_id = text_of("client.id");
  settings.client_secret_file = text_of("client.secret.file");
  oauth.scope = text_of("scope");
  oauth.urlencodes_header = sdk::BoolOption(options, prefix + "header.urlencode")();
  oauth.ca = text_of("ca.location");
  oauth.token_file = text_of("token.file");
  for (const std::string_view extension : sdk::ListOption(options, prefix + "extensions")()) {
    oauth.extensions.emplace_back(extension);
  }
  const bool has_issuer =
      oauth.urlencodes_header ||
      !(url + oauth.client_id + settings.client_secret_file + oauth.scope + oauth.ca.path).empty();
  if (!settings.tokens) {
    if (!has_issuer && oauth.token_file.empty() && oauth.extensions.empty()) return;
    refuse_setting(
        "an upstream.sasl.oauthbearer option is set; set upstream.sasl.mechanism to OAUTHBEARER");
  }
  if (const auto valid = client::check_extensions(oauth.extensions); !valid) {
    refuse_setting(prefix, "extensions: ", valid.error().what);
  }
  if (!oauth.token_file.empty()) {
    if (!has_issuer) return;
    refuse_setting(prefix,
                   "token.file replaces the token issuer; remove it or the issuer's options");
  }
  if (url.empty() || oauth.client_id.empty() || settings.client_secret_file.empty()) {
    refuse_setting("OAUTHBEARER needs ", prefix, "token.endpoint.url, ", prefix, "client.id and ",
                   prefix, "client.secret.file, or else ", prefix, "token.file");
  }
  oauth.endpoint = setting_value(client::parse_token_endpoint(url), prefix + "token.endpoint.url");
  if (oauth.endpoint.uses_tls) return;
  const bool is_exposed =
      client::uses_tls(settings.service.protocol) && !is_local_host(oauth.endpoint.address.host);
  if (is_exposed || !oauth.ca.empty()) {
    refuse_setting(prefix,
                   "token.endpoint.url would send the client secret unencrypted; use https");
  }
}

void use_client_secret(const Access& settings) {
  client::OAuthSettings oauth = settings.oauth;
  if (oauth.token_file.empty()) {
    oauth.client_secret = setting_value(client::read_secret(settings.client_secret_file),
                                        "upstream.sasl.oauthbearer.client.secret.file");
  }
  const auto used = settings.tokens->use(std::move(oauth));
  if (used) return;
  const bool of_ca = used.error().cause == client::Cause::certificate;
  refuse_setting("upstream.sasl.oauthbearer", of_ca ? ".ca.location: " : ": ", used.error().what);
}

struct NeededApi {
  std::int16_t key, version;
};

// The newest things that Muster cannot do without: fetching and describing by topic id, and
// the batched OffsetFetch. Kafka has them all since 3.1.
constexpr NeededApi needed_apis[] = {
    {protocol::api::metadata, 12}, {protocol::api::fetch, 13}, {protocol::api::offset_fetch, 8}};

}  // namespace

Access Access::read(const sdk::Options& options, std::string_view client_id) {
  const auto text_of = [&](std::string_view name) {
    return std::string(sdk::StringOption(options, name)());
  };
  Access settings;
  constexpr std::string_view servers = "upstream.bootstrap.servers";
  for (const std::string_view server : sdk::ListOption(options, servers)()) {
    settings.bootstrap.push_back(setting_value(client::parse_address(server), servers));
  }
  if (settings.bootstrap.empty()) {
    refuse_setting(servers, " is empty; name the Kafka cluster with --upstream HOST:PORT");
  }
  for (const std::string_view entry : sdk::ListOption(options, "upstream.fronted")()) {
    const auto added = client::add_real_address(settings.fronted, entry);
    if (!added) refuse_setting("upstream.fronted: ", added.error().what);
  }
  client::ClientSettings& service = settings.service;
  service.client_id = client_id;
  // The host has checked both against their declared values, without regard to case.
  service.protocol = client::parse_security_protocol(text_of("upstream.security.protocol")).value();
  const std::string mechanism = base::upper_case(text_of("upstream.sasl.mechanism"));
  if (mechanism == client::oauth_mechanism) {
    settings.tokens = std::make_shared<client::TokenSource>();
    service.oauth_message = [tokens = settings.tokens] { return tokens->message(); };
  } else {
    service.mechanism = client::parse_mechanism(mechanism).value();
  }
  service.tls.ca = text_of("upstream.ssl.ca.location");
  service.tls.certificate = text_of("upstream.ssl.certificate.location");
  service.tls.key = text_of("upstream.ssl.key.location");
  service.user = text_of("upstream.sasl.username");
  settings.password_file = text_of("upstream.sasl.password.file");
  read_oauth(options, settings);
  check_security(settings);
  return settings;
}

client::Credentials Access::read_credentials() const {
  client::Credentials credentials{service, std::nullopt};
  if (client::uses_tls(service.protocol)) credentials.tls = load_tls(service.tls);
  if (tokens) {
    use_client_secret(*this);
  } else if (client::uses_sasl(service.protocol)) {
    credentials.settings.password =
        setting_value(client::read_secret(password_file), "upstream.sasl.password.file");
  }
  return credentials;
}

void Access::log_renewals(const sdk::Host& host) const {
  if (!tokens) return;
  tokens->observe([host, throttle = std::make_shared<base::LogThrottle>(1, 30'000),
                   recovery_due = false](const client::Failure* failure) mutable {
    if (failure == nullptr) {
      if (std::exchange(recovery_due, false)) host.info("the service principal has a new token");
    } else if (throttle->allows(host.monotonic_us() / 1000)) {
      recovery_due = true;
      host.warn("cannot renew the service principal's token: ", failure->what);
    }
  });
}

client::TlsContext load_tls(const client::TlsFiles& files) {
  return setting_value(client::TlsContext::load(client::TlsRole::client, files), "upstream.ssl");
}

void try_credentials(const client::Credentials& credentials, const client::Address& broker) {
  if (credentials.settings.protocol == client::SecurityProtocol::plaintext) return;
  const auto connection =
      client::Connection::open(broker, credentials.settings, std::chrono::seconds(5),
                               credentials.tls ? &*credentials.tls : nullptr);
  if (connection) return;
  const client::Failure& failure = connection.error();
  if (failure.cause != client::Cause::login && failure.cause != client::Cause::certificate) return;
  refuse_setting("the new secrets for the upstream do not work: ", failure.what);
}

client::Result<void> vet_broker(const client::BrokerVersions& versions, std::string_view peer) {
  if (versions.features.contains(gateway_feature)) {
    return client::fail(
        client::Cause::settings,
        sdk::text(peer,
                  " is this Muster or another Muster gateway; set "
                  "upstream.bootstrap.servers to the Kafka brokers, and "
                  "upstream.fronted to the real address of each that advertises Muster"));
  }
  for (const NeededApi& needed : needed_apis) {
    const auto found = versions.apis.find(needed.key);
    const std::string api = client::api_name(needed.key);
    if (found == versions.apis.end()) {
      return client::fail(client::Cause::protocol,
                          sdk::text(peer, " does not offer ", api,
                                    "; check that it is a broker's listener, not a controller's"));
    }
    if (found->second.max >= needed.version) continue;
    return client::fail(
        client::Cause::too_old,
        sdk::text(peer, " is too old: it offers ", api, " up to version ", found->second.max,
                  ", and Muster needs version ", needed.version, " of Kafka 3.1 or later"));
  }
  return {};
}

}  // namespace muster::upstream
