// Partial failures. The hosts run the real Linkage on their real routers, beside a model of the
// store's pings and of the coordinator of their group.
#include "several_hosts.hpp"

#include <algorithm>

namespace muster::simulation {
namespace {

// Hosts learn of a rebalance from their next heartbeat.
constexpr std::int64_t hosts_rebalance_ms = 300;
constexpr std::int64_t hosts_hearing_ms = 1500;
// After this time without progress, the Kafka store loses a shard and takes it again.
constexpr std::int64_t log_timeout_ms = 20'000;

}  // namespace

void SeveralHosts::inject_cut() {
  const std::size_t one = random_.below(nodes_.size());
  const std::size_t broker = random_.below(brokers);
  const std::int64_t ms = random_.between(100, random_.chance(300) ? 60'000 : 15'000);
  switch (random_.below(12)) {
    case 0: return freeze_broker(broker, ms);
    case 1: return stall_group(ms);
    case 2: return hang(one, random_.between(100, 12'000));
    case 3: return void(links_.reset_some_link());
    case 4:
    case 5:
    case 6: return cut_hosts(one, random_.below(nodes_.size()), ms, random_.chance(500));
    default: return cut_broker(one, broker, ms, random_.chance(500));
  }
}

void SeveralHosts::cut_broker(std::size_t number, std::size_t broker, std::int64_t ms,
                              bool writes_arrive) {
  Node& node = *nodes_[number];
  tell(node, "is cut from broker " + std::to_string(broker) + (writes_arrive ? " one way" : "") +
                 " for " + std::to_string(ms) + " ms");
  BrokerCut& cut = node.cuts.at(broker);
  if (clock.now_ms >= cut.silent_until_ms)
    cut.silent_from_ms = clock.now_ms + random_.between(750, 1250);
  cut.until_ms = std::max(cut.until_ms, clock.now_ms + ms);
  // TCP has backed off meanwhile.
  cut.silent_until_ms = cut.until_ms + random_.between(0, std::min<std::int64_t>(ms / 2, 3000));
  cut.writes_arrive = writes_arrive;
}

void SeveralHosts::freeze_broker(std::size_t broker, std::int64_t ms) {
  for (const auto& node : nodes_) cut_broker(node->number, broker, ms, false);
}

void SeveralHosts::stall_group(std::int64_t ms) {
  trace.add("the hosts' group stalls for " + std::to_string(ms) + " ms");
  stalled_until_ms_ = std::max(stalled_until_ms_, clock.now_ms + ms);
}

void SeveralHosts::cut_hosts(std::size_t from, std::size_t to, std::int64_t ms, bool is_mutual) {
  if (from == to) return;
  const std::string& a = nodes_[from]->port->address;
  const std::string& b = nodes_[to]->port->address;
  tell(*nodes_[from], "is cut from " + nodes_[to]->id + (is_mutual ? "" : " one way") + " for " +
                          std::to_string(ms) + " ms");
  links_.cut(a, b);
  if (is_mutual) links_.cut(b, a);
  after(ms, nullptr, [this, &a, &b] {
    links_.heal(a, b);
    links_.heal(b, a);
  });
}

void SeveralHosts::hang(std::size_t number, std::int64_t ms) {
  Node& node = *nodes_[number];
  if (!node.host->is_running()) return;
  tell(node, "hangs for " + std::to_string(ms) + " ms");
  node.host->pause();
  node.port->is_paused = true;
  list_running();
  after(ms, nullptr, [this, &node] { resume(node); });
}

bool SeveralHosts::has_shards(std::size_t number) const {
  return std::ranges::count(table_.owners, number) != 0;
}

bool SeveralHosts::reaches_group(const Node& node) const {
  return node.host->is_running() &&
         clock.now_ms >= std::max(node.cuts.front().until_ms, node.away_until_ms);
}

bool SeveralHosts::reaches_log(const Node& node, std::uint32_t shard) const {
  return clock.now_ms >= std::max(node.cuts.at(shard % brokers).until_ms, stalled_until_ms_);
}

void SeveralHosts::pass_watching(std::int64_t ms) {
  const std::int64_t until_ms = clock.now_ms + ms;
  while (is_watching_ && watched_at_ms_ + host::Router::tick_ms <= until_ms) {
    watched_at_ms_ += host::Router::tick_ms;
    Deployment::pass(watched_at_ms_ - clock.now_ms);
    for (const auto& node : nodes_) {
      if (node->host->is_running()) watch(*node);
    }
    coordinate();
    while (step()) {
    }
    if (std::ranges::all_of(nodes_, [](const auto& one) { return one->linkage.reach().is_aside; }))
      trace.violated("all hosts have stepped aside");
    is_watching_ = delays_ != Delays::none || rebalance_due_ms_ ||
                   table_.members.size() != nodes_.size() ||
                   std::ranges::any_of(nodes_, [](const auto& one) {
                     return one->linkage.is_unlinked() || !one->linkage.why_closed().empty() ||
                            !one->linkage.reach().silent_peers.empty();
                   });
  }
  Deployment::pass(until_ms - clock.now_ms);
}

// What Deployment::follow_links does in a real host.
void SeveralHosts::watch(Node& node) {
  const std::int64_t now_ms = node.ticked_at_ms = clock.now_ms;
  node.router->tick();
  host::Contacts contacts;
  for (std::int32_t broker = 0; const BrokerCut& cut : node.cuts) {
    contacts.brokers.push_back(
        {broker++, cut.silent_from_ms <= now_ms && now_ms < cut.silent_until_ms, "kafka"});
  }
  if (now_ms < node.confirmed_at_ms + hosts_hearing_ms) contacts.flags = MUSTER_CONTACT_HEARS_GROUP;
  if (now_ms > node.confirmed_at_ms + lease_ms) contacts.flags = MUSTER_CONTACT_LOST_GROUP;
  for (std::uint32_t shard = 0; shard < shards(); ++shard) {
    if (const BrokerCut& cut = node.cuts.at(shard % brokers);
        cut.writes_arrive && now_ms < cut.until_ms)
      node.host->store.land_first(shard, SIZE_MAX);
    const bool is_stuck = node.host->store.owns(shard) && !reaches_log(node, shard);
    if (node.without_log[shard].count(is_stuck, host::Router::tick_ms) < log_timeout_ms) continue;
    give_up(node, shard, 0);
    follow_table(node, shard);
  }

  const bool was_unlinked = node.linkage.is_unlinked();
  // Like all that is pending, a host's time aside ends when the faults do.
  const bool hurries = delays_ == Delays::none && was_unlinked && is_connected();
  for (const std::string& id :
       node.linkage.step(node.router->peers(), node.router->reaches(), contacts,
                         hurries ? host::BackOff::longest_ms : host::Router::tick_ms)) {
    tell(node, "removes " + id);
    Node& removed = **std::ranges::find(nodes_, id, [](const auto& one) { return one->id; });
    if (!reaches_group(node)) continue;
    removed.is_in_group = false;
    removed.away_until_ms = now_ms + random_.between(100, 600);
  }
  node.router->set_reach(node.linkage.reach());
  if (node.linkage.is_unlinked() != was_unlinked)
    tell(node, was_unlinked ? "is a member" : "steps aside, since " + node.linkage.problem());
  if (node.linkage.is_unlinked() && !was_unlinked) {
    ++node.times_aside;
    trace.count("stepped aside");
  }
  if (!node.linkage.why_closed().empty()) network_.close(*node.host);
}

// A rebalance ends once every host that is still in the group has joined.
void SeveralHosts::coordinate() {
  const std::int64_t now_ms = clock.now_ms;
  std::map<std::size_t, std::uint32_t> flags;
  bool have_all_joined = now_ms >= stalled_until_ms_;
  for (const auto& node : nodes_) {
    if (reaches_group(*node)) node->heard_at_ms = now_ms;
    node->is_in_group = reaches_group(*node) ||
                        (node->is_in_group && now_ms < node->heard_at_ms + hosts_session_ms);
    if (!node->is_in_group) continue;
    have_all_joined &= reaches_group(*node);
    flags[node->number] =
        reaches_group(*node) ? node->linkage.flags() : table_.link_flags[node->number];
  }
  if (flags != table_.link_flags && !rebalance_due_ms_)
    rebalance_due_ms_ = now_ms + hosts_rebalance_ms;
  if (rebalance_due_ms_ && now_ms >= *rebalance_due_ms_ && have_all_joined && !flags.empty()) {
    rebalance_due_ms_.reset();
    table_.members.clear();
    for (const auto& [number, own] : flags)
      table_.members[number] = (own & MUSTER_PEER_LEAVING) != 0;
    table_.link_flags = std::move(flags);
    rebalance();
  }
  if (rebalance_due_ms_ || now_ms < stalled_until_ms_) return;
  for (const auto& node : nodes_) {
    if (reaches_group(*node)) node->confirmed_at_ms = now_ms;
  }
}

}  // namespace muster::simulation
