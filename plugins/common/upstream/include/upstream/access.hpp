// How Muster reaches the upstream as the service principal: the options, and the files that they
// name.
#pragma once

#include <algorithm>
#include <array>
#include <string>
#include <vector>

#include <client/cluster.hpp>
#include <client/oauth.hpp>
#include <muster/sdk/host.hpp>
#include <muster/sdk/options.hpp>
#include <upstream/client_ids.hpp>

namespace muster::upstream {

inline constexpr muster_option access_options[] = {
    sdk::list_option("upstream.bootstrap.servers")
        .doc("Brokers of the Kafka cluster that Muster coordinates for, as HOST:PORT.")
        .since("0.1.0"),
    sdk::list_option("upstream.fronted")
        .doc("Brokers that advertise Muster, each as NODE=HOST:PORT with its real address.")
        .since("0.1.0"),
    sdk::string_option("upstream.security.protocol")
        .by_default("PLAINTEXT")
        .one_of("PLAINTEXT,SSL,SASL_PLAINTEXT,SASL_SSL")
        .doc("The security protocol of the upstream's listener.")
        .since("0.1.0"),
    sdk::string_option("upstream.ssl.ca.location")
        .doc("PEM file with the CAs of the upstream's certificates. Without it, the system's.")
        .since("0.1.0"),
    sdk::string_option("upstream.ssl.certificate.location")
        .doc("PEM file with the certificate for Muster's own calls. Relayed clients never use it.")
        .since("0.1.0"),
    sdk::string_option("upstream.ssl.key.location")
        .doc("PEM file with the private key of that certificate.")
        .since("0.1.0"),
    sdk::string_option("upstream.sasl.mechanism")
        .by_default("PLAIN")
        .one_of("PLAIN,SCRAM-SHA-256,SCRAM-SHA-512,OAUTHBEARER")
        .doc("How the service principal logs in.")
        .since("0.1.0"),
    sdk::string_option("upstream.sasl.username")
        .doc("The user name of the service principal, which makes Muster's own calls.")
        .since("0.1.0"),
    sdk::string_option("upstream.sasl.password.file")
        .doc("File whose only line is the service principal's password.")
        .since("0.1.0"),
    sdk::string_option("upstream.sasl.oauthbearer.token.endpoint.url")
        .doc("The URL at which the service principal gets its OAuth tokens.")
        .since("0.1.0"),
    sdk::string_option("upstream.sasl.oauthbearer.client.id")
        .doc("The service principal's client id at the token issuer.")
        .since("0.1.0"),
    sdk::string_option("upstream.sasl.oauthbearer.client.secret.file")
        .doc("File whose only line is the secret of that client id.")
        .since("0.1.0"),
    sdk::bool_option("upstream.sasl.oauthbearer.header.urlencode")
        .by_default("false")
        .doc("Whether the client id and secret are URL-encoded, as RFC 6749 and Keycloak expect.")
        .since("0.1.0"),
    sdk::string_option("upstream.sasl.oauthbearer.scope")
        .doc("The scope to ask the token issuer for.")
        .since("0.1.0"),
    sdk::string_option("upstream.sasl.oauthbearer.ca.location")
        .doc("PEM file with the CAs of the token issuer's certificate. Without it, the system's.")
        .since("0.1.0"),
    sdk::string_option("upstream.sasl.oauthbearer.token.file")
        .doc("File with a token that another program renews, instead of a token endpoint.")
        .since("0.1.0"),
    sdk::list_option("upstream.sasl.oauthbearer.extensions")
        .doc("SASL extensions to send with the token, each as NAME=VALUE.")
        .since("0.1.0"),
};

// The options of a plugin that reads an Access.
template <std::size_t Size>
constexpr auto access_options_and(const muster_option (&own)[Size]) {
  std::array<muster_option, std::size(access_options) + Size> all{};
  std::ranges::copy(own, std::ranges::copy(access_options, all.begin()).out);
  return all;
}

// The functions throw sdk::Failure with a message that names the option or the file.
struct Access {
  [[nodiscard]] static Access read(const sdk::Options& options, std::string_view client_id);
  // With OAUTHBEARER it blocks to fetch a token. An issuer that is down only fails the logins.
  [[nodiscard]] client::Credentials read_credentials() const;
  // From now on, failures to renew the token are logged.
  void log_renewals(const sdk::Host& host) const;

  std::vector<client::Address> bootstrap;
  client::RealAddresses fronted;   // for ClusterConfig::real_addresses
  client::ClientSettings service;  // without the password
  std::string password_file;
  client::OAuthSettings oauth;  // without the secret
  std::string client_secret_file;
  std::shared_ptr<client::TokenSource> tokens;  // null unless the mechanism is OAUTHBEARER
};

// Loads a client's TLS files. Throws sdk::Failure.
[[nodiscard]] client::TlsContext load_tls(const client::TlsFiles& files);

// Connects to `broker` with new credentials, and throws sdk::Failure if it refuses them. A broker
// that cannot be reached is no reason to.
void try_credentials(const client::Credentials& credentials, const client::Address& broker);

// A gateway lists this feature only to a service principal, which then refuses it.
inline constexpr std::string_view gateway_feature = client::gateway_feature;
static_assert(gateway_client_id == client::gateway_client_id);
inline constexpr std::string_view store_client_id = "muster-store";

// For ClusterConfig::vet. Refuses a gateway, a controller and a broker that is too old.
[[nodiscard]] client::Result<void> vet_broker(const client::BrokerVersions& versions,
                                              std::string_view peer);

}  // namespace muster::upstream
