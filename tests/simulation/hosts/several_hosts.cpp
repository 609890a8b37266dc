// Processes and time.
#include "several_hosts.hpp"

#include <algorithm>

namespace muster::simulation {
namespace {

// Routers are ticked whenever time passes, and an idle run lets no more than this pass at once.
constexpr std::int64_t longest_tick_ms = 1500;
constexpr std::int64_t drain_ms = 1000;

}  // namespace

SeveralHosts::SeveralHosts(const SimSettings& settings, Hosts kind, Pace pace)
    : Deployment(settings.shards),
      settings_(settings),
      has_cuts_(kind == Hosts::several_with_cuts),
      pace_(pace),
      random_(Random(settings.seed + 2).next()),
      audit_(trace, settings.shards,
             [this](std::size_t number, std::uint32_t shard) {
               const Node& node = *nodes_[number];
               Execution execution{.epoch = node.host->space().shard(shard).epoch(),
                                   .load = number << 32 | node.host->store.loads(shard)};
               if (node.deposed_at_ms.contains(shard)) {
                 execution.deposed_at_ms = node.deposed_at_ms.at(shard);
               }
               return execution;
             }),
      network_(trace,
               {[this]() -> SimHost& {
                  std::vector<Node*> open = before(Phase::draining);
                  const auto is_closed = [](Node* one) {
                    return !one->linkage.why_closed().empty();
                  };
                  if (!std::ranges::all_of(open, is_closed)) std::erase_if(open, is_closed);
                  return *open[random_.below(open.size())]->host;
                },
                [this](const SimHost& host, muster_request& request, Network::Executed executed) {
                  audit_.accepted(node_of(host).number, request, std::move(executed));
                }}) {
  disk_->has_fencing = kind != Hosts::several_without_fencing;
  table_.owners.resize(shards());
  links_.delay_ms = [this] { return random_.chance(900) ? 0 : delay(3000); };
  if (pace == Pace::free && !has_cuts_ && random_.chance(200)) {
    limits_.held_requests = 2;
    limits_.unsent_bytes = 300;
  }
  for (std::int64_t left = random_.between(2, 3); left > 0; --left) {
    start("machine" + std::to_string(++addresses_) + ":9093");
  }
  settle();
}

SeveralHosts::Node& SeveralHosts::start(const std::string& address) {
  Node& node = *nodes_.emplace_back(std::make_unique<Node>());
  node.number = nodes_.size() - 1;
  node.id = "host" + std::to_string(node.number);
  node.ticked_at_ms = clock.now_ms;
  tell(node, "starts at " + address);
  SimSettings settings = settings_;
  settings.seed = random_.next();
  node.host = std::make_unique<SimHost>(
      settings, stage_,
      Sharing{node.id, disk_,
              [this, &node](const host::Protocol& one) { return audit_.wrap(node.number, one); },
              [this, &node](std::uint64_t connection) { network_.close(*node.host, connection); }});
  node.port = &links_.listen(address);
  const host::SpaceContext& context = node.host->space().context();
  node.router = std::make_unique<host::Router>(host::RouterParts{
      .id = node.id,
      .deployment = "sim",
      .dispatcher = &node.host->dispatcher(),
      .network = node.port,
      .clock = context.clock,
      .observer = context.observer,
      .next_connection_id = [&node] { return ++node.last_connection; },
      .unreachable = [this, &node](std::string_view id) { unreachable(node, id); },
      .limits = limits_});
  node.port->accept = [&node](std::shared_ptr<host::PeerLink> link) {
    return node.router->accept(std::move(link));
  };
  node.port->on_send = [this, &node](host::Bytes bytes) {
    audit_.sent_to_peer(node.number, bytes);
  };
  node.host->store.is_cut = [this, &node](std::uint32_t shard) {
    return !reaches_log(node, shard);
  };
  node.host->open();
  for (const auto& change : changes_) change(*node.host);
  list_running();
  after(delay(2000), &node, [this, &node] { join(node); });
  return node;
}

void SeveralHosts::leave(Node& node) {
  tell(node, "is asked to leave");
  node.phase = Phase::leaving;
  after(delay(1000), &node, [this, &node] {
    join(node);
    go_on_leaving(node);
  });
}

// Follows the life cycle that host::Router describes.
void SeveralHosts::go_on_leaving(Node& node) {
  if (node.phase == Phase::leaving && node.router->assigned_here() == 0) {
    tell(node, "drains");
    node.phase = Phase::draining;
    node.phase_since_ms = clock.now_ms;
    for (std::uint32_t shard = 0; shard < shards(); ++shard)
      node.host->space().shard(shard).drain();
  } else if (node.phase == Phase::draining &&
             (node.router->is_idle() || clock.now_ms >= node.phase_since_ms + drain_ms)) {
    tell(node, "exits");
    network_.close(*node.host);
    node.router->close();
    end(node, false);
    expel(node);
    if (node.on_exit) node.on_exit();
    return;
  }
  after(host::Router::tick_ms, &node, [this, &node] { go_on_leaving(node); });
}

void SeveralHosts::end(Node& node, bool is_silent) {
  count_paths(node);
  node.phase = Phase::ended;
  network_.close(*node.host);
  links_.shut(*node.port, is_silent);
  node.router->close();
  node.host->stop();
  std::erase_if(events_, [&node](const auto& event) { return event.second.node == &node; });
  list_running();
}

void SeveralHosts::stop() {
  for (Node* node : before(Phase::ended)) end(*node, true);
}

void SeveralHosts::start_chaos() {
  delays_ = has_cuts_ ? Delays::short_ones : Delays::long_ones;
  if (!has_cuts_ || std::exchange(is_watching_, true)) return;
  watched_at_ms_ = clock.now_ms;
  for (const auto& node : nodes_) node->heard_at_ms = node->confirmed_at_ms = clock.now_ms;
}

void SeveralHosts::start_rolling_restart() {
  trace.add("a rolling restart begins");
  delays_ = Delays::short_ones;
  restart_next(nodes_.size());
}

// Like an operator, it waits until all hosts are ready before it stops the next one.
void SeveralHosts::restart_next(std::size_t first_new) {
  const std::vector<Node*> all = before(Phase::ended);
  const auto is_ready = [](const Node* node) { return node->router->check_ready().has_value(); };
  if (!std::ranges::all_of(all, is_ready)) {
    return after(100, nullptr, [this, first_new] { restart_next(first_new); });
  }
  Node& oldest = *all.front();
  if (oldest.number >= first_new) {
    trace.add("the rolling restart is complete");
    delays_ = Delays::none;
    return;
  }
  // A single host cannot be replaced without an outage, so another one starts first.
  if (all.size() == 1) {
    start("machine" + std::to_string(++addresses_) + ":9093");
    return restart_next(first_new);
  }
  oldest.on_exit = [this, first_new, address = oldest.port->address] {
    after(random_.between(0, 3000), nullptr, [this, first_new, address] {
      start(address);
      restart_next(first_new);
    });
  };
  leave(oldest);
}

void SeveralHosts::on_every_host(std::function<void(SimHost&)> change) {
  for (Node* node : before(Phase::ended)) {
    node->host->when_running([change, &host = *node->host] { change(host); });
  }
  changes_.push_back(std::move(change));
}

SimHost& SeveralHosts::owner_of(std::uint32_t shard) {
  return *nodes_[table_.owners[shard].value()]->host;
}

std::optional<std::uint64_t> SeveralHosts::load_serving(std::string_view /*group*/) {
  return network_.execution().transform([](const Execution& one) { return one.load; });
}

void SeveralHosts::pass(std::int64_t ms) {
  if (is_watching_) return pass_watching(ms);
  Deployment::pass(ms);
  for (const auto& node : nodes_) {
    if (!node->host->is_running() || clock.now_ms < node->ticked_at_ms + host::Router::tick_ms)
      continue;
    node->ticked_at_ms = clock.now_ms;
    node->router->tick();
  }
}

std::int64_t SeveralHosts::next_due() const {
  std::int64_t due = std::min(Deployment::next_due(), links_.next_due());
  const auto event = std::ranges::find_if(events_, can_run, &decltype(events_)::value_type::second);
  if (event != events_.end()) due = std::min(due, event->first);
  if (is_watching_) return std::min(due, watched_at_ms_ + host::Router::tick_ms);
  const std::int64_t tick_ms = is_restarting() ? 4 * host::Router::tick_ms : longest_tick_ms;
  for (const auto& node : nodes_) {
    if (node->host->is_running()) due = std::min(due, node->ticked_at_ms + tick_ms);
  }
  return due;
}

bool SeveralHosts::step() {
  const bool has_delivered = links_.step();
  for (auto at = events_.begin(); at != events_.end() && at->first <= clock.now_ms; ++at) {
    if (!can_run(at->second)) continue;
    events_.extract(at).mapped().run();
    return true;
  }
  return has_delivered;
}

void SeveralHosts::settle() {
  do {
    for (SimHost* host : running_) host->settle();
  } while (step());
}

bool SeveralHosts::is_connected() const {
  return std::ranges::all_of(before(Phase::ended), [](const Node* node) {
    const host::RouterStatus status = node->router->status();
    return node->router->check_ready().has_value() &&
           std::ranges::all_of(status.peers, &std::string::empty, &host::PeerStatus::problem) &&
           std::ranges::all_of(status.spaces.front().shards, [](const host::ShardStatus& shard) {
             return shard.state == host::ShardState::active;
           });
  });
}

std::int64_t SeveralHosts::delay(std::int64_t longest_ms) {
  switch (delays_) {
    case Delays::none: return 0;
    case Delays::short_ones: return random_.between(0, longest_ms / 20);
    case Delays::long_ones:
      return random_.between(0, random_.chance(300) ? longest_ms : longest_ms / 10);
  }
  return 0;
}

void SeveralHosts::after(std::int64_t ms, Node* node, std::function<void()> run) {
  events_.emplace(clock.now_ms + ms, Event{node, std::move(run)});
}

bool SeveralHosts::can_run(const Event& event) {
  return event.node == nullptr || event.node->host->is_running();
}

void SeveralHosts::list_running() {
  running_.clear();
  for (const auto& node : nodes_) {
    if (node->host->is_running()) running_.push_back(node->host.get());
  }
}

std::vector<SeveralHosts::Node*> SeveralHosts::before(Phase phase) const {
  std::vector<Node*> out;
  for (const auto& node : nodes_) {
    if (node->phase < phase) out.push_back(node.get());
  }
  return out;
}

SeveralHosts::Node& SeveralHosts::node_of(const SimHost& host) {
  return **std::ranges::find(nodes_, &host, [](const auto& node) { return node->host.get(); });
}

}  // namespace muster::simulation
