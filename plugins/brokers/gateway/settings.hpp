// The gateway's options, and the files that they name.
#pragma once

#include <chrono>
#include <memory>
#include <string>
#include <vector>

#include <client/cluster.hpp>
#include <muster/sdk/host.hpp>
#include <muster/sdk/options.hpp>

#include "acls/upstream_acls.hpp"

namespace muster::gateway {

inline constexpr muster_option gateway_options[] = {
    sdk::list_option("upstream.bootstrap.servers")
        .doc("Brokers of the Kafka cluster that Muster coordinates for, as HOST:PORT.")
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
        .one_of("PLAIN,SCRAM-SHA-256,SCRAM-SHA-512")
        .doc("How the service principal logs in.")
        .since("0.1.0"),
    sdk::string_option("upstream.sasl.username")
        .doc("The user name of the service principal, which makes Muster's own calls.")
        .since("0.1.0"),
    sdk::string_option("upstream.sasl.password.file")
        .doc("File whose only line is the service principal's password.")
        .since("0.1.0"),
    sdk::int_option("upstream.metadata.interval.ms")
        .by_default("5000")
        .range("50", "60000")
        .doc("How often Muster asks the upstream for its brokers and topics.")
        .since("0.1.0"),
    sdk::int_option("upstream.topic.deletion.delay.ms")
        .by_default("30000")
        .range("0", "3600000")
        .doc("How long the upstream must deny a topic's id before groups treat it as deleted.")
        .since("0.1.0"),
    verify_configs_option,
    allow_hosts_option,
    acls::super_users_option,
    acls::allow_everyone_option,
};

// The client id of the service principal's connections.
inline constexpr std::string_view service_client_id = "muster-gateway";

// What the files contain.
struct Secrets {
  client::Credentials service;
  std::shared_ptr<const client::TlsContext> relay_tls;  // null without TLS
};

// The functions throw sdk::Failure with a message that names the option or the file.
struct Settings {
  [[nodiscard]] static Settings read(const sdk::Options& options);
  [[nodiscard]] Secrets read_secrets() const;
  // Clients log in at the upstream through Muster, so both must use SASL or neither.
  void check_listeners(const std::vector<sdk::Listener>& listeners) const;

  std::vector<client::Address> bootstrap;
  client::ClientSettings service;  // without the password
  std::string password_file;
  std::chrono::milliseconds metadata_interval{};
  std::chrono::milliseconds deletion_delay{};
};

}  // namespace muster::gateway
