// The metrics of ownership and forwarding (docs/cluster.md).
#pragma once

#include "dispatch/cluster/router.hpp"
#include "observe/metrics.hpp"

#include <algorithm>

namespace muster::host {

inline void set_deployment_metrics(Metrics& metrics, const RouterStatus& status,
                                   const RouterCounters& counters) {
  const auto gauge = [&](const MetricName& name, auto value) {
    metrics.gauge(name).set(static_cast<double>(value));
  };
  const auto total = [&](const MetricName& name, auto value) {
    metrics.fractional_counter(name).set(static_cast<double>(value));
  };
  gauge({"muster_hosts", "Hosts of the deployment"}, status.peers.size());
  gauge({"muster_peers_unreachable", "Hosts to which this host has no link"},
        std::ranges::count_if(status.peers,
                              [](const PeerStatus& peer) { return !peer.problem.empty(); }));
  gauge({"muster_hosts_unlinked", "Hosts that get no shards, because they lack links"},
        std::ranges::count_if(status.peers, &PeerStatus::is_unlinked));
  for (const SpaceStatus& space : status.spaces) {
    const std::string labels = metric_label("space", space.name);
    gauge({"muster_ownership_generation", "Generation of the ownership table", labels},
          space.generation);
    gauge({"muster_shards_assigned", "Shards that the ownership table gives to this host", labels},
          std::ranges::count_if(space.shards, [&](const ShardStatus& shard) {
            return shard.owner >= 0 && status.peers[static_cast<std::size_t>(shard.owner)].is_self;
          }));
    gauge({"muster_shards_unavailable", "Shards that this host can neither serve nor forward to",
           labels},
          std::ranges::count_if(space.shards, [](const ShardStatus& shard) {
            return shard.state != ShardState::active;
          }));
    gauge({"muster_shards_damaged", "Shards that no host can read", labels},
          std::ranges::count(space.shards, ShardState::damaged, &ShardStatus::state));
  }

  total({"muster_forwarded_requests_total", "Requests sent to another host"}, counters.forwarded);
  total({"muster_forwarded_responses_total", "Responses received from another host"},
        counters.responded);
  total({"muster_forwarded_seconds_total", "Time until those responses, long polls included"},
        static_cast<double>(counters.round_trip_us) / 1e6);
  total({"muster_peer_requests_total", "Requests received from another host"}, counters.received);
  total({"muster_held_requests_total", "Requests that waited for an owner, a link or a load"},
        counters.held);
  constexpr std::string_view failed = "muster_forwarding_failures_total";
  constexpr std::string_view failed_help = "Requests that could not be served or forwarded";
  total({failed, failed_help, "cause=link_ended"}, counters.abandoned);
  total({failed, failed_help, "cause=timeout"}, counters.hold_timeouts);
  total({failed, failed_help, "cause=limit"}, counters.hold_overflows);
  total({"muster_peer_links_broken_total", "Working links to another host that ended"},
        counters.links_broken);
  total({"muster_peer_hellos_refused_total", "Links refused for their version, deployment or host"},
        counters.hellos_refused);
  total({"muster_peer_clients_dropped_total", "Clients disconnected because a link ended"},
        counters.clients_dropped);
  gauge({"muster_forwarded_in_flight", "Forwarded requests without a response yet"},
        counters.in_flight);
  gauge({"muster_holding_requests", "Requests that wait now"}, counters.holding);
  gauge({"muster_holding_bytes", "Bytes of the requests that wait now"}, counters.holding_bytes);
  gauge({"muster_peer_clients", "Connections of other hosts that have used shards here"},
        counters.remote_clients);
  gauge({"muster_peer_unsent_bytes", "Bytes queued on links to other hosts"},
        counters.unsent_bytes);
}

}  // namespace muster::host
