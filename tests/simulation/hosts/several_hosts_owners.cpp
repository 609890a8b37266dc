// How tables reach the hosts, and how their stores claim and give up shards.
#include "several_hosts.hpp"

#include <algorithm>

namespace muster::simulation {

// Also publishes that a member is leaving.
void SeveralHosts::join(Node& node) {
  if (clock.now_ms < node.away_until_ms) return;
  const bool is_leaving = node.phase != Phase::serving;
  const auto known = table_.members.find(node.number);
  if (known != table_.members.end() && known->second == is_leaving) return;
  table_.members[node.number] = is_leaving;
  rebalance();
}

// A host that still runs joins again as soon as it can.
void SeveralHosts::expel(Node& node) {
  if (table_.members.erase(node.number) == 0) return;
  rebalance();
  if (node.phase == Phase::ended) return;
  tell(node, "is expelled");
  after(delay(3000), &node, [this, &node] { join(node); });
}

void SeveralHosts::rebalance() {
  table_.rebalance(random_);
  publish();
}

void SeveralHosts::publish() {
  std::string text = "table " + std::to_string(++table_.generation) + ":";
  for (const auto& owner : table_.owners) text += " " + (owner ? nodes_[*owner]->id : "nobody");
  trace.add(text);
  for (const auto& [number, is_leaving] : table_.members) {
    Node& node = *nodes_[number];
    if (node.phase == Phase::ended) continue;
    node.last_table_due_ms =
        std::max({node.last_table_due_ms, node.away_until_ms, clock.now_ms + delay(4000)});
    after(node.last_table_due_ms - clock.now_ms, &node,
          [this, &node, table = table_] { assign(node, table); });
  }
}

void SeveralHosts::assign(Node& node, const OwnerTable& table) {
  tell(node, "gets table " + std::to_string(table.generation));
  node.table = table;
  std::deque<muster_peer> peers;
  std::vector<const muster_peer*> listed;
  std::vector<std::int32_t> owners(shards(), MUSTER_NO_OWNER);
  for (const auto& [number, is_leaving] : table.members) {
    for (std::uint32_t shard = 0; shard < shards(); ++shard) {
      if (table.owners[shard] == number) owners[shard] = static_cast<std::int32_t>(listed.size());
    }
    muster_peer& peer = peers.emplace_back();
    peer.struct_size = sizeof peer;
    peer.flags = is_leaving ? MUSTER_PEER_LEAVING : 0;
    if (table.link_flags.contains(number)) peer.flags |= table.link_flags.at(number);
    peer.id = host::to_abi(std::string_view(nodes_[number]->id));
    peer.address = host::to_abi(std::string_view(nodes_[number]->port->address));
    listed.push_back(&peer);
  }
  node.router->assigned({sizeof(muster_ownership), host::to_abi(std::string_view("groups")),
                         table.generation, listed.data(), static_cast<std::uint32_t>(listed.size()),
                         owners.data(), shards()});
  for (std::uint32_t shard = 0; shard < shards(); ++shard) {
    after(delay(500), &node, [this, &node, shard] { follow_table(node, shard); });
  }
}

// The table may be out of date, and then a claim deposes the rightful owner.
void SeveralHosts::follow_table(Node& node, std::uint32_t shard) {
  const bool is_assigned = node.table.owners[shard] == node.number;
  if (is_assigned == node.host->store.owns(shard)) return;
  if (is_assigned && !reaches_log(node, shard))
    return after(250, &node, [this, &node, shard] { follow_table(node, shard); });
  is_assigned ? claim(node, shard) : give_up(node, shard, random_.below(3));
}

void SeveralHosts::claim(Node& node, std::uint32_t shard) {
  const bool is_late = table_.owners[shard] != node.number;
  tell(node, "claims shard " + std::to_string(shard) + (is_late ? " too late" : ""));
  for (Node* other : before(Phase::ended)) {
    if (!other->host->store.owns(shard) || other->deposed_at_ms.contains(shard)) continue;
    tell(*other, "is deposed and runs on");
    other->host->store.land_first(shard, random_.below(3));
    other->deposed_at_ms[shard] = clock.now_ms;
    const std::int64_t notices_ms = reaches_log(*other, shard)
                                        ? std::max(delay(5000), other->away_until_ms - clock.now_ms)
                                        : lease_ms;
    after(notices_ms, other, [this, other, shard] {
      if (!other->deposed_at_ms.contains(shard)) return;
      give_up(*other, shard, 0);
      // A store claims a shard again only after the group has confirmed its assignment.
      after(delay(1000), other, [this, other, shard] {
        if (other->table.generation == table_.generation) follow_table(*other, shard);
      });
    });
  }
  node.host->store.regain(shard);
}

void SeveralHosts::give_up(Node& node, std::uint32_t shard, std::size_t landed) {
  tell(node, "gives up shard " + std::to_string(shard));
  node.host->store.lose(shard, landed);
  node.deposed_at_ms.erase(shard);
}

void SeveralHosts::unreachable(const Node& by, std::string_view id) {
  Node& node = **std::ranges::find(nodes_, id, [](const auto& one) { return one->id; });
  tell(by, "reports " + node.id + " as unreachable");
  if (node.phase != Phase::ended &&
      !ever_refused_.contains({by.port->address, node.port->address})) {
    trace.violated(node.id + " is reported as ended, but has refused no connection");
  }
  after(delay(500), nullptr, [this, &node] { expel(node); });
}

}  // namespace muster::simulation
