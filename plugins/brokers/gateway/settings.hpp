// The gateway's options, and the files that they name.
#pragma once

#include <chrono>
#include <memory>
#include <string>
#include <vector>

#include <muster/sdk/host.hpp>
#include <muster/sdk/options.hpp>
#include <upstream/access.hpp>
#include <upstream/deployment.hpp>
#include <upstream/placeholder_names.hpp>
#include <upstream/placeholder_sessions.hpp>

#include "acls/upstream_acls.hpp"
#include "relay/relay_tls.hpp"

namespace muster::gateway {

inline constexpr auto gateway_options = upstream::access_options_and({
    relay_certificate_option,
    relay_key_option,
    issuer_certificate_option,
    issuer_key_option,
    issuer_subjects_option,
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
    authorization_option,
    sdk::int_option("upstream.verdict.lifetime.ms")
        .by_default("14000")
        .range("1000", "600000")
        .doc("How long a verdict that Muster has asked for lasts, and so a revoked right. A share "
             "consumer's fetches use a verdict for at most 1.8 s.")
        .since("0.1.0"),
    verify_configs_option,
    allow_hosts_option,
    acls::super_users_option,
    acls::allow_everyone_option,
    upstream::cluster_name_option,
    upstream::deployment_name_option,
    upstream::placeholder_session_option,
});

// The client id of the service principal's connections.
inline constexpr std::string_view service_client_id = upstream::gateway_client_id;

// What the files contain.
struct Secrets {
  client::Credentials service;
  std::shared_ptr<const RelayTls> relay_tls;  // null without TLS
};

// The functions throw sdk::Failure with a message that names the option or the file.
struct Settings : upstream::Access {
  [[nodiscard]] static Settings read(const sdk::Options& options);
  [[nodiscard]] Secrets read_secrets() const;
  // Clients log in at the upstream through Muster, so both must use SASL or neither.
  void check_listeners(const std::vector<sdk::Listener>& listeners) const;
  // Fronted brokers bring every group of the cluster to Muster, so groups must be opted in.
  void check_selection(const sdk::Host& host) const;
  // Whether clients reach this broker through Muster.
  [[nodiscard]] bool needs_port(std::int32_t node) const {
    return fronted.empty() || fronted.contains(node);
  }

  std::chrono::milliseconds metadata_interval{};
  std::chrono::milliseconds deletion_delay{};
  bool has_cluster_name = false;
  std::chrono::milliseconds verdict_lifetime{};
  RelayTlsSettings relay_tls{};
  std::chrono::milliseconds placeholder_session{};
  std::string configured_name{};  // of the deployment; empty if that has a generated one
  std::string state_name{};       // of the state topic and the hosts' group, if `has_cluster_name`
};

}  // namespace muster::gateway
