// This host's membership of the hosts' group, a classic group on the upstream cluster.
//
// The member joins, syncs, and then sends heartbeats until the group rebalances. Whichever member
// leads a generation admits the hosts and assigns the shards, and every admitted host receives the
// whole table. A table stays in force until the next one, also if the group has no coordinator
// or has removed this host, since the log fences an owner that has missed a change.
#pragma once

#include <chrono>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include <client/cluster_routes.hpp>

#include "hosts/table.hpp"

namespace muster::kafka_store {

struct MembershipConfig {
  std::string group;
  std::uint32_t shards = 0;
  std::chrono::milliseconds session_timeout{6'000};
  std::chrono::milliseconds heartbeat_interval{250};
};

// The first three are required. They run on the cluster's thread, and never inside a call of
// Membership.
struct MembershipEvents {
  // Replaces the table, which always lists this host. A host that the leader no longer admits gets
  // a table of generation 0 without owners, and joins again.
  std::function<void(const Table&)> assigned;
  // This host cannot take part, and has left the group. No event follows.
  std::function<void(const std::string& why)> refused;
  // For the log: why the group cannot be reached, once for each cause. An empty text reports that
  // it can be reached again.
  std::function<void(const std::string& why)> trouble;
  // The table of the latest `assigned` was the group's current one at this time.
  std::function<void(std::chrono::steady_clock::time_point)> confirmed{};
  // The coordinator has removed this host, which joins again.
  std::function<void()> removed{};
};

// Construct, use and destroy it on the cluster's thread; it may also be destroyed after the cluster
// has stopped. Destruction drops pending callbacks and sends nothing.
class Membership {
 public:
  // Starts to join.
  Membership(client::Cluster& cluster, client::Routes& routes, MembershipConfig config, Host own,
             MembershipEvents events);
  Membership(const Membership&) = delete;
  Membership& operator=(const Membership&) = delete;
  ~Membership();

  // Publishes new flags or details through a rebalance. The other fields of `own` are ignored.
  void update(const Host& own);
  // Removes that host from the group, if the table lists it, and joins the rebalance at once.
  void unreachable(const std::string& id);
  // Calls `done` once the coordinator has accepted a Heartbeat or SyncGroup that was sent after
  // this call. The table of the latest `assigned` is then the group's current one.
  void confirm(client::Cluster::Task done);
  // Leaves the group. No event follows. `done` runs within about two seconds, also if the upstream
  // is down.
  void leave(client::Cluster::Task done);

 private:
  class Member;
  std::shared_ptr<Member> member_;
};

// Calls `done` on the cluster's thread with the members of `group`, ordered by address. If the
// coordinator does not tell a member's metadata, it has no id, and the address that it connects
// from. Any thread may call this.
using MembersListed = std::move_only_function<void(client::Result<std::vector<Host>>)>;
void list_members(client::Cluster& cluster, client::Routes& routes, std::string group,
                  std::chrono::milliseconds timeout, MembersListed done);

// Fails if a broker would refuse a host's JoinGroup for its rights or its session timeout. It joins
// nothing. It blocks, so it must not run on the cluster's thread.
[[nodiscard]] client::Result<void> try_joining(client::Cluster& cluster,
                                               const client::Topology& topology,
                                               const MembershipConfig& config);

}  // namespace muster::kafka_store
