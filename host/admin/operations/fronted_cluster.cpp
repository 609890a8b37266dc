#include "admin/operations/fronted_cluster.hpp"

#include <client/fronting.hpp>
#include <muster/protocol/messages/metadata_request.hpp>
#include <muster/protocol/messages/metadata_response.hpp>

#include <algorithm>
#include <functional>
#include <vector>

namespace muster::host {
namespace {

client::Result<client::ServerRole> role_at(const client::Address& address, const Target& target) {
  constexpr std::chrono::milliseconds timeout{2'000};
  return client::ask_role(address, target.settings, std::min(timeout, target.patience));
}

// A few brokers that coordinate groups. If the user may not see which do, it takes the highest
// ids, because fronted brokers are usually added last.
std::vector<client::Address> likely_coordinators(protocol::MetadataResponse metadata) {
  constexpr std::size_t most = 3;
  using Broker = protocol::MetadataResponse::MetadataResponseBroker;
  for (const auto& topic : metadata.topics) {
    if (topic.partitions.empty()) continue;
    std::erase_if(metadata.brokers, [&](const Broker& broker) {
      return std::ranges::none_of(topic.partitions, [&](const auto& partition) {
        return partition.leader_id == broker.node_id;
      });
    });
  }
  std::ranges::sort(metadata.brokers, std::greater{}, &Broker::node_id);
  std::vector<client::Address> addresses;
  for (const Broker& broker : metadata.brokers) {
    if (addresses.size() == most) break;
    addresses.push_back({std::string(broker.host), static_cast<std::uint16_t>(broker.port)});
  }
  return addresses;
}

std::unexpected<Failure> wrong_server(const std::string& why, const client::ServerRole& role) {
  return std::unexpected(Failure{why + "; use Muster's bootstrap address, --server " +
                                 role.bootstrap + ", or a host's --data-dir"});
}

Outcome<void> refuse_data_broker(Client& client, const Target& target, const std::string& server) {
  protocol::MetadataRequest request{.allow_auto_topic_creation = false};
  request.topics->push_back({{}, "__consumer_offsets"});
  const auto reply = client.ask<protocol::MetadataResponse>(request);
  if (!reply) return std::unexpected(reply.error());
  for (const auto& address : likely_coordinators(reply->message)) {
    const auto role = role_at(address, target);
    if (!role || role->fronted_node.empty()) continue;
    return wrong_server(server + " is a data broker, which knows nothing of Muster's groups",
                        *role);
  }
  return {};
}

}  // namespace

Outcome<void> refuse_fronted_cluster(Client& client, const Target& target) {
  if (client.is_local() || !client.version_of<protocol::MetadataRequest>()) return {};
  const auto listed = client.ask<protocol::MetadataResponse>(protocol::MetadataRequest{});
  // The command's own request explains a closed connection better.
  if (!listed && client.was_closed()) return client.reconnect();
  if (!listed) return std::unexpected(listed.error());
  if (listed->message.brokers.size() < 2) return {};
  for (const auto& server : target.servers) {
    const auto role = role_at(server, target);
    if (!role) continue;
    if (!role->is_gateway) return refuse_data_broker(client, target, server.text());
    if (role->fronted_node.empty()) break;
    return wrong_server(server.text() + " stands for broker " + role->fronted_node +
                            ", and has only its groups and Kafka's group configs",
                        *role);
  }
  return {};
}

}  // namespace muster::host
