// Asks the upstream about the hosts' group, without joining it.
#include <algorithm>

#include <muster/protocol/messages/describe_groups_request.hpp>
#include <muster/protocol/messages/describe_groups_response.hpp>
#include <muster/protocol/messages/join_group_request.hpp>
#include <muster/protocol/messages/join_group_response.hpp>

#include "hosts/group_format.hpp"
#include "hosts/group_responses.hpp"
#include "hosts/membership.hpp"

namespace muster::kafka_store {

void list_members(client::Cluster& cluster, client::Routes& routes, std::string group,
                  std::chrono::milliseconds timeout, MembersListed done) {
  const auto id = std::make_shared<const std::string>(std::move(group));
  client::ClusterCall call =
      client::cluster_call(protocol::DescribeGroupsRequest{.groups = {*id}}, 0, 5);
  call.timeout = timeout;
  const auto deadline = std::chrono::steady_clock::now() + timeout;
  routes.call_coordinator(
      *id, std::move(call),
      [&cluster, &routes, id, deadline,
       done = std::move(done)](const client::CallResult& result) mutable {
        const auto response =
            client::decode_response<protocol::DescribeGroupsResponse>(result, coordinator_peer);
        if (!response) return done(std::unexpected(response.error()));
        const protocol::Error error = response->groups.size() == 1
                                          ? protocol::Error{response->groups[0].error_code}
                                          : protocol::Error::unknown_server_error;
        if (error == protocol::Error::none) {
          std::vector<Host> hosts;
          for (const auto& member : response->groups[0].members) {
            const auto metadata = decode_metadata(member.member_metadata);
            hosts.push_back(metadata ? metadata->host
                                     : Host{.address = std::string(member.client_host)});
          }
          std::ranges::sort(hosts, {}, &Host::address);
          return done(std::move(hosts));
        }
        if (coordinator_is_elsewhere(error)) routes.coordinator_moved(*id);
        const auto left = std::chrono::floor<std::chrono::milliseconds>(
            deadline - std::chrono::steady_clock::now() - group_retry_pause);
        if (!protocol::retriable(error) || left < group_retry_pause) {
          return done(client::fail(
              protocol::retriable(error) ? client::Cause::unreachable : client::Cause::settings,
              "cannot describe the group '" + *id + "': " + explain_group_error(error)));
        }
        cluster.after(group_retry_pause,
                      [&cluster, &routes, id, left, done = std::move(done)]() mutable {
                        list_members(cluster, routes, *id, left, std::move(done));
                      });
      });
}

// No member has this id. Every broker is asked, because looking up the coordinator may create
// __consumer_offsets.
client::Result<void> try_joining(client::Cluster& cluster, const client::Topology& topology,
                                 const MembershipConfig& config) {
  const auto session_ms = static_cast<std::int32_t>(config.session_timeout.count());
  const protocol::JoinGroupRequest request{.group_id = config.group,
                                           .session_timeout_ms = session_ms,
                                           .rebalance_timeout_ms = session_ms,
                                           .member_id = "0-muster-check",
                                           .protocol_type = hosts_protocol_type,
                                           .protocols = {{hosts_protocol_name, {}}}};
  for (const auto& [node, broker] : topology.brokers) {
    const auto result = cluster.call_and_wait(node, client::cluster_call(request, 4, 9));
    const auto response =
        client::decode_response<protocol::JoinGroupResponse>(result, broker.address.text());
    if (!response) return std::unexpected(response.error());
    const protocol::Error error{response->error_code};
    if (error == protocol::Error::none || error == protocol::Error::unknown_member_id ||
        protocol::retriable(error)) {
      continue;
    }
    return client::fail(client::Cause::settings,
                        "cannot join the group '" + config.group +
                            "': " + explain_group_error(error, config.session_timeout));
  }
  return {};
}

}  // namespace muster::kafka_store
