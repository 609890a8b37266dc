#include "service/fronting_check.hpp"

#include <algorithm>

#include <client/fronting.hpp>
#include <muster/protocol/messages/metadata_request.hpp>
#include <muster/protocol/messages/metadata_response.hpp>
#include <muster/sdk/selection.hpp>

#include "obstacles/fronting.hpp"

namespace muster::gateway {
namespace {

// A listener names the addresses of its namesakes, and Muster passes those on to clients.
bool is_bootstrap_listener(const TrialSetup& setup, std::int32_t node) {
  const protocol::MetadataRequest no_topics{.allow_auto_topic_creation = false};
  const auto result = setup.upstream.call_and_wait(node, client::cluster_call(no_topics, 12, 12));
  const auto metadata = client::decode_response<protocol::MetadataResponse>(result, "the broker");
  // The broker's trial reports a failure.
  if (!metadata) return true;
  const client::Address& advertised = setup.topology.brokers.at(node).advertised;
  return std::ranges::any_of(metadata->brokers, [&](const auto& broker) {
    return broker.node_id == node && broker.host == advertised.host &&
           broker.port == advertised.port;
  });
}

void try_fronted_address(const TrialSetup& setup, std::int32_t node, const std::string& subject,
                         const sdk::Findings& findings) {
  constexpr std::chrono::milliseconds timeout{3'000};
  const auto role =
      client::ask_role(setup.topology.brokers.at(node).advertised, setup.settings.service, timeout,
                       setup.upstream.relay_tls().get());
  if (!role) {
    findings.note(sdk::text(subject, ", where Muster does not respond (", role.error().what,
                            "); check again when the hosts and their balancer run"));
  } else if (!role->is_gateway) {
    findings.damage(subject + ", which leads to a broker; point it at Muster's hosts");
  } else if (role->fronted_node != sdk::text(node)) {
    findings.damage(subject +
                    ", where Muster does not front that node; check the balancer's "
                    "ports, and upstream.fronted on the running hosts");
  }
}

}  // namespace

void check_fronting(const sdk::Host& host, const TrialSetup& setup, const Trial& trial,
                    const sdk::Findings& findings) {
  const Settings& settings = setup.settings;
  if (settings.fronted.empty()) return;
  // Only the host knows how many others run.
  sdk::Selection(host).front();
  const FrontingRules arrangement(host, settings.fronted, setup.topology);
  for (const auto& [node, broker] : setup.topology.brokers) {
    if (!settings.fronted.contains(node)) continue;
    if (!is_bootstrap_listener(setup, node)) {
      findings.damage(
          sdk::text("upstream.fronted gives node ", node, " the address ", broker.address.text(),
                    ", which belongs to another listener than upstream.bootstrap.servers"));
    }
    const auto listener = arrangement.listener_at(node, broker.advertised);
    if (!listener) continue;
    const std::string subject =
        sdk::text("fronted broker ", node, " advertises ", broker.advertised.text());
    const auto certificate = trial.certificates.find(listener->name);
    if (listener->tls != client::uses_tls(settings.service.protocol)) {
      findings.damage(sdk::text(subject, " to clients that use ",
                                client::name(settings.service.protocol), "; give listener '",
                                listener->name, "' the same security"));
    } else if (certificate != trial.certificates.end() &&
               !client::certificate_covers(certificate->second, broker.advertised.host)) {
      findings.damage(sdk::text(subject, ", but the certificate of listener '", listener->name,
                                "' lacks the name ", broker.advertised.host));
    }
    try_fronted_address(setup, node, subject, findings);
  }
}

}  // namespace muster::gateway
