// What may happen to hosts and their links, and what must hold of the routers afterwards.
#include "several_hosts.hpp"

#include <algorithm>

namespace muster::simulation {
namespace {

constexpr std::size_t hosts_max = 4;

}  // namespace

// At least one host stays that is not leaving.
void SeveralHosts::inject_fault() {
  if (pace_ == Pace::lockstep) return inject_lockstep_fault();
  if (has_cuts_) return inject_cut();
  const std::vector<Node*> all = before(Phase::ended);
  Node& node = *all[random_.below(all.size())];
  const Node& other = *all[random_.below(all.size())];
  const auto shard = static_cast<std::uint32_t>(random_.below(shards()));
  const bool can_go = node.phase != Phase::serving || before(Phase::leaving).size() > 1;
  const bool is_running = node.host->is_running();
  switch (random_.below(14)) {
    case 0: return can_go ? crash(node, random_.below(3)) : void();
    case 1: return can_go && is_running && node.phase == Phase::serving ? leave(node) : void();
    case 2:
      if (all.size() < hosts_max) start("machine" + std::to_string(++addresses_) + ":9093");
      return;
    case 3: return is_running ? pause(node) : void();
    case 4: return cut_off(node);
    case 5:
    case 6: return disturb_links(node, other);
    case 7: return void(links_.reset_some_link());
    case 8:
    case 9: return move_shard(shard, random_.chance(850) ? &node : nullptr);
    default:
      if (is_running) fail_commit(*node.host, shard, random_);
  }
}

void SeveralHosts::inject_lockstep_fault() {
  const std::vector<Node*> all = before(Phase::ended);
  Node& node = *all[random_.below(all.size())];
  const bool is_owner = std::ranges::count(table_.owners, node.number) != 0;
  is_owner ? void(links_.reset_some_link()) : crash(node, 0);
}

void SeveralHosts::crash(Node& node, std::size_t landed) {
  // In lockstep, no time passes in which the peers could notice silence.
  const bool is_silent = delays_ == Delays::long_ones && random_.chance(300);
  tell(node, is_silent ? "loses power" : "is killed");
  for (std::uint32_t shard = 0; shard < shards(); ++shard)
    node.host->store.land_first(shard, landed);
  end(node, is_silent);
  after(delays_ == Delays::none ? 0 : hosts_session_ms, nullptr, [this, &node] { expel(node); });
  after(delay(15000), nullptr, [this, &node] { start(node.port->address); });
}

void SeveralHosts::pause(Node& node) {
  const std::int64_t for_ms = random_.between(100, 12000);
  tell(node, "is paused for " + std::to_string(for_ms) + " ms");
  node.host->pause();
  node.port->is_paused = true;
  list_running();
  if (for_ms > hosts_session_ms) after(hosts_session_ms, nullptr, [this, &node] { expel(node); });
  after(for_ms, nullptr, [this, &node] { resume(node); });
}

void SeveralHosts::resume(Node& node) {
  if (node.phase == Phase::ended) return;
  tell(node, "resumes");
  node.port->is_paused = false;
  node.host->resume();
  list_running();
}

// The host loses the group, but its clients and its peers still reach it.
void SeveralHosts::cut_off(Node& node) {
  if (clock.now_ms < node.away_until_ms) return;
  const std::int64_t for_ms = random_.between(1000, 14000);
  tell(node, "is cut off from the group for " + std::to_string(for_ms) + " ms");
  node.away_until_ms = clock.now_ms + for_ms;
  expel(node);
  after(for_ms, &node, [this, &node] { join(node); });
}

void SeveralHosts::disturb_links(const Node& from, const Node& to) {
  if (&from == &to) return;
  const std::string& a = from.port->address;
  const std::string& b = to.port->address;
  const std::int64_t for_ms = random_.between(100, 10000);
  const std::size_t kind = random_.below(3);
  if (kind == 0) {
    tell(to, "refuses connections from " + from.id);
    ever_refused_.emplace(a, b);
    links_.refuse(a, b);
    links_.reset_some_link();
    return after(for_ms, nullptr, [this, &a, &b] { links_.admit(a, b); });
  }
  const bool is_mutual = kind == 1;
  tell(from, "is cut from " + to.id + (is_mutual ? " in both directions" : " in one direction"));
  links_.cut(a, b);
  if (is_mutual) links_.cut(b, a);
  after(for_ms, nullptr, [this, &a, &b] {
    links_.heal(a, b);
    links_.heal(b, a);
  });
}

// Without `to`, the shard has no owner for a while.
void SeveralHosts::move_shard(std::uint32_t shard, const Node* to) {
  if (to == nullptr) {
    table_.owners[shard].reset();
    after(delay(10000), nullptr, [this] { rebalance(); });
  } else if (to->phase == Phase::serving && table_.members.contains(to->number)) {
    table_.owners[shard] = to->number;
  }
  publish();
}

// Every event that is pending happens now, in its order.
void SeveralHosts::calm_down() {
  delays_ = Delays::none;
  links_.heal_all();
  stalled_until_ms_ = 0;
  for (const auto& node : nodes_) {
    node->away_until_ms = node->last_table_due_ms = 0;
    node->cuts = {};
  }
  for (auto& [due, event] : std::exchange(events_, {}))
    events_.emplace(clock.now_ms, std::move(event));
  // A store that lost a shard during its load claims it again with the next table.
  publish();
}

void SeveralHosts::reload(std::uint32_t shard, std::size_t landed) {
  Node& owner = *nodes_[table_.owners[shard].value()];
  std::vector<Node*> others = before(Phase::leaving);
  std::erase(others, &owner);
  if (pace_ == Pace::lockstep && random_.chance(500)) {
    crash(owner, landed);
  } else {
    give_up(owner, shard, landed);
    move_shard(shard, others.empty() ? &owner : others[random_.below(others.size())]);
  }
  settle();
}

void SeveralHosts::check_at_rest() {
  if (!is_connected()) trace.violated("the hosts are not connected and ready");
  for (const Node* node : before(Phase::ended)) check_router(*node);
  audit_.check_connections(network_);
}

void SeveralHosts::check_router(const Node& node) {
  const auto require = [&](bool holds, const char* what) {
    if (!holds) trace.violated(node.id + " has not come to rest: " + what);
  };
  require(node.phase == Phase::serving, "it is still leaving");
  const host::RouterCounters counters = node.router->counters();
  require(counters.holding + counters.holding_bytes == 0, "it holds requests");
  require(counters.forwarded == counters.responded + counters.abandoned + counters.in_flight,
          "forwarded requests are not accounted for");
  // A share consumer's last fetch waits for records.
  require(pace_ == Pace::lockstep || (counters.in_flight == 0 && node.router->is_idle()),
          "its router is not idle");
  const host::RouterStatus status = node.router->status();
  require(status.peers.size() == table_.members.size(), "it lists other hosts than the table");
  for (std::uint32_t shard = 0; shard < shards(); ++shard) {
    const host::ShardStatus& known = status.spaces.front().shards.at(shard);
    require(known.owner != MUSTER_NO_OWNER &&
                status.peers.at(static_cast<std::size_t>(known.owner)).id ==
                    nodes_[table_.owners[shard].value()]->id,
            "it reports a wrong owner");
    require(known.epoch == disk_->logs[shard].epoch, "it reports a wrong epoch");
  }
}

void SeveralHosts::check_end() {
  network_.drop_all();
  settle();
  check_at_rest();
  for (const Node* node : before(Phase::ended)) {
    const bool is_empty = node->router->counters().remote_clients == 0 && node->router->is_idle();
    if (!is_empty) trace.violated(node->id + " keeps something of clients that are gone");
  }
  stop();
}

void SeveralHosts::count_paths(const Node& node) {
  const host::RouterCounters counters = node.router->counters();
  trace.count("forwarded", counters.forwarded);
  trace.count("abandoned with a link", counters.abandoned);
  trace.count("held", counters.held);
  trace.count("held too long", counters.hold_timeouts);
  trace.count("refused by a full hold", counters.hold_overflows);
  trace.count("links broken", counters.links_broken);
  trace.count("hellos refused", counters.hellos_refused);
  trace.count("clients dropped with a link", counters.clients_dropped);
}

}  // namespace muster::simulation
