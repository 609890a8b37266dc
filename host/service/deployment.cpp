#include "service/deployment.hpp"

#include "config/rebind.hpp"
#include "runtime/shard.hpp"
#include "service/deployment_metrics.hpp"
#include "service/host_details.hpp"
#include "service/link_check.hpp"
#include "service/storage.hpp"

#include <base/ascii.hpp>
#include <base/threads.hpp>

#include <algorithm>
#include <random>

namespace muster::host {
namespace {

constexpr std::chrono::milliseconds hand_over_step{5};
// Each new host lacks its links for a moment, which is no cause for a warning.
constexpr std::int64_t linking_ms = 2000;
constexpr std::int64_t unlinked_log_interval_ms = 30'000;
constexpr std::int64_t contacts_lifetime_ms = 1000;
// Clients come back until the balancer has noticed, so the first closings follow each other
// quickly.
constexpr std::int64_t quick_closing_ms = 500;
constexpr std::int64_t slow_closing_ms = 2000;
const MetricName stepped_aside{
    "muster_stepped_aside_total",
    "Times that this host gave up its shards, because it had lost a broker or another host"};
const MetricName turned_away{
    "muster_clients_turned_away_total",
    "Connections closed because this host was cut off from the brokers or other hosts"};

std::string new_host_id() {
  std::random_device random;
  return base::hex_number(std::uniform_int_distribution<std::uint64_t>()(random));
}

// Hosts that do not share their store would each coordinate the same groups on their own.
std::expected<void, std::string> check_unshared(const HostConfig& config, const std::string& name,
                                                const std::string& store) {
  const std::string but = "' is set, but hosts cannot share the store '" + store + "'; ";
  if (!name.empty()) {
    return std::unexpected("'" + std::string(cluster_name_option) + but + "bind the plugin " +
                           plugin_bound_by(cluster_name_option));
  }
  for (const auto& [setting, text] : config.given_settings) {
    if (setting.starts_with("peer."))
      return std::unexpected("'" + setting + but + "set the option " +
                             std::string(cluster_name_option));
  }
  return {};
}

}  // namespace

Deployment::Deployment(Parts parts)
    : parts_(parts),
      id_(new_host_id()),
      links_({parts.pool, std::bind_front(&Listeners::peer_tls, &parts.listeners),
              [this](std::shared_ptr<PeerLink> link) { return router_->accept(std::move(link)); },
              std::bind_front(&Deployment::refused_link, this)}) {
  rollout_ = {sizeof rollout_, this, [](void* self) -> std::int32_t {
                return static_cast<Deployment*>(self)->assignors_differ() ? 1 : 0;
              }};
  events_ = {sizeof events_,
             this,
             [](void* self, const muster_ownership* table) {
               static_cast<Deployment*>(self)->assigned(*table);
             },
             [](void* self, muster_str why) {
               static_cast<Deployment*>(self)->refuse(std::string(from_abi(why)));
             },
             [](void* self, muster_str space, std::uint32_t index, std::int64_t until_us,
                std::int64_t earlier_until_us) {
               Shard* const shard = find_shard(static_cast<Deployment*>(self)->parts_.spaces,
                                               from_abi(space), index);
               if (shard != nullptr) shard->leased(until_us / 1000, earlier_until_us / 1000);
             },
             [](void* self, muster_str space, std::uint32_t index, std::int32_t is_damaged) {
               Shard* const shard = find_shard(static_cast<Deployment*>(self)->parts_.spaces,
                                               from_abi(space), index);
               if (shard != nullptr) shard->set_damaged(is_damaged != 0);
             },
             [](void* self, muster_str why) {
               static_cast<Deployment*>(self)->close_clients(from_abi(why));
             },
             [](void* self, const muster_broker_contact* brokers, std::uint32_t count,
                std::uint32_t flags) {
               static_cast<Deployment*>(self)->take_contacts({brokers, count}, flags);
             }};
}

void Deployment::refuse(std::string why) {
  if (!is_refused_.exchange(true)) on_refused_(std::move(why));
}

std::expected<void, std::string> Deployment::prepare(const Composition& composition,
                                                     Instances& instances) {
  const Registry& registry = *composition.registry;
  const Options& options = *composition.options;
  details_ = host_details(registry, instances.assignor_instances().in_force(), options);
  agreement_.set_own(assignors_hash(details_));
  if (options.find(cluster_name_option) != nullptr) name_ = options.string(cluster_name_option);
  store_ = shared_store_of(registry);
  if (store_ == nullptr)
    return check_unshared(parts_.config, name_, registry.bound_store().definition);
  if (!instances.broker().relays()) {
    return std::unexpected(
        "hosts that share a store need a common Kafka cluster, but the broker '" +
        instances.broker().name + "' relays to none; set upstream.bootstrap.servers");
  }
  store_self_ = instances.store().self;
  requirements_ = host_requirements(parts_.config, registry);
  const auto address =
      parts_.listeners.open_peer(options, std::bind_front(&PeerLinks::adopt, &links_));
  if (!address) return std::unexpected(address.error());
  advertised_ = *address;
  address_ = host_and_port(*address);
  return {};
}

std::expected<void, std::string> Deployment::rehearse(std::vector<std::string>& warnings) const {
  std::vector<RunningHost> running;
  const auto add = [](void* list, const muster_peer* peer) {
    if (peer->id.size == 0 || (peer->flags & MUSTER_PEER_LEAVING) != 0) return;
    static_cast<std::vector<RunningHost>*>(list)->push_back(
        {std::string(from_abi(peer->id)), std::string(from_abi(peer->address))});
  };
  ErrorText error;
  if (store_ != nullptr && offers(store_, &muster_shared_store_v1::peers) &&
      store_->peers(store_self_, to_abi(parts_.spaces.front()->context().name), &running, add,
                    error.sink()) != MUSTER_OK) {
    warnings.push_back("the links to running hosts were not tried: " + error.text());
  }
  if (parts_.selection.is_fronted() && running.size() < 2) {
    warnings.emplace_back(
        "every group of the cluster depends on Muster, and at most a single host runs; run several "
        "with one cluster.name");
  }
  if (store_ == nullptr) return {};
  return check_links({parts_.config.peer, name_, id_, advertised_,
                      parts_.listeners.peer_tls(client::TlsRole::client)},
                     running, warnings);
}

std::expected<void, std::string> Deployment::join(Dispatcher& dispatcher,
                                                  std::function<void(std::string)> on_refused,
                                                  std::function<void(Bytes, ReplyTo)> reload) {
  if (store_ == nullptr) return {};
  on_refused_ = std::move(on_refused);
  // Otherwise an alert would miss the first increase.
  for (const MetricName& name : {turned_away, stepped_aside}) parts_.metrics.counter(name).add(0);
  router_.emplace(
      RouterParts{id_,
                  name_,
                  &dispatcher,
                  &links_,
                  &parts_.clock,
                  &parts_.observer,
                  [this] { return ++last_connection_; },
                  [this](std::string_view id) { store_->unreachable(store_self_, to_abi(id)); },
                  {},
                  std::move(reload),
                  why_too_old});
  ticker_ = base::start_periodic_thread(Router::tick_ms, [this](const auto&) {
    router_->tick();
    if (has_table_) follow_links();
    compare_assignors(std::unique_lock(mutex_));
  });
  parts_.log.info("cluster", "joining the deployment",
                  {{"name", name_}, {"host", id_}, {"peer", address_}});
  const std::lock_guard lock(update_mutex_);
  const muster_peer own = own_peer();
  ErrorText error;
  if (store_->share(store_self_, &own, &events_, error.sink()) == MUSTER_OK) return {};
  return std::unexpected("the store cannot be shared: " + error.text());
}

muster_peer Deployment::own_peer() const {
  return {sizeof(muster_peer),
          link_flags_ | (is_leaving_ ? MUSTER_PEER_LEAVING : 0),
          to_abi(std::string_view(id_)),
          to_abi(std::string_view(address_)),
          to_abi(std::string_view(requirements_)),
          to_abi(Bytes(details_))};
}

void Deployment::assigned(const muster_ownership& table) {
  std::vector<AssignorAgreement::Other> others;
  std::map<std::string, GroupPatterns> with_other_groups;
  bool has_successor = false;
  bool is_unlinked = false;
  std::string too_old;
  for (const muster_peer* peer : std::span(table.peers, table.peer_count)) {
    if (from_abi(peer->id) == id_) {
      is_unlinked = (peer->flags & MUSTER_PEER_UNLINKED) != 0;
      if (!is_unlinked) was_admitted_ = true;
      continue;
    }
    if (const std::string why = why_too_old(from_abi(peer->details));
        !why.empty() && (peer->flags & MUSTER_PEER_LEAVING) == 0) {
      too_old = "the host at " + std::string(from_abi(peer->address)) + " " + why;
    }
    others.push_back({std::string(from_abi(peer->id)), std::string(from_abi(peer->address)),
                      assignors_hash(from_abi(peer->details))});
    if (auto groups = opted_in_groups(from_abi(peer->details));
        groups != parts_.selection.patterns()) {
      with_other_groups.emplace(from_abi(peer->address), std::move(groups));
    }
    has_successor |= (peer->flags & MUSTER_PEER_LEAVING) == 0;
  }
  // Whoever comes later stays out. This host has had no shard, so it has written nothing to one.
  if (!too_old.empty() && !was_admitted_) return refuse(std::move(too_old));
  has_successor_ = has_successor;
  // A table without shards for this host must not make it ready.
  const bool is_sidelined = is_unlinked && !others.empty();
  if (is_sidelined) is_sidelined_ = true;
  if (table.generation != 0) {
    parts_.selection.set_differing_hosts(std::move(with_other_groups));
    std::unique_lock lock(mutex_);
    agreement_.set_others(std::move(others), parts_.clock.monotonic_ms());
    compare_assignors(std::move(lock));
  }
  router_->assigned(table);
  is_sidelined_ = is_sidelined;
  has_table_ = table.generation != 0;
}

void Deployment::take_contacts(std::span<const muster_broker_contact> brokers,
                               std::uint32_t flags) {
  const std::lock_guard lock(mutex_);
  contacts_ = {{}, flags};
  contacts_age_ms_ = 0;
  for (const muster_broker_contact& one : brokers)
    contacts_.brokers.push_back({one.node, one.is_silent != 0, std::string(from_abi(one.address))});
}

// A store that has stalled must not vouch for a broker.
Contacts Deployment::current_contacts() {
  const std::lock_guard lock(mutex_);
  contacts_age_ms_ += Router::tick_ms;
  if (contacts_age_ms_ <= contacts_lifetime_ms) return contacts_;
  return {{}, contacts_.flags & ~MUSTER_CONTACT_HEARS_GROUP};
}

void Deployment::follow_links() {
  const std::uint32_t former_flags = linkage_.flags();
  const bool was_unlinked = linkage_.is_unlinked();
  const std::vector<std::string> removed =
      linkage_.step(router_->peers(), router_->reaches(), current_contacts(), Router::tick_ms);
  router_->set_reach(linkage_.reach());
  const std::string why_closed = linkage_.why_closed();
  const std::string& problem = linkage_.problem();
  if (linkage_.is_foreign()) {
    return refuse("other hosts run with the cluster.name '" + name_ +
                  "' and refuse this one, since " + problem + "; " +
                  std::string(other_deployment_advice));
  }
  {
    const std::lock_guard lock(mutex_);
    link_problem_ = problem;
    why_closed_ = why_closed;
  }
  if (linkage_.is_unlinked() && !was_unlinked) {
    parts_.metrics.counter(stepped_aside).add();
    parts_.log.warn("cluster", "stepping aside, since " + problem);
  }
  for (const std::string& id : removed) {
    parts_.log.warn("cluster", "removing a host that hangs or cannot reach the hosts' group",
                    {{"host", id}});
    store_->unreachable(store_self_, to_abi(std::string_view(id)));
  }
  if (linkage_.flags() != former_flags) {
    const std::lock_guard lock(update_mutex_);
    link_flags_ = linkage_.flags();
    const muster_peer own = own_peer();
    store_->update(store_self_, &own);
  }
  sidelined_ms_ = is_sidelined_ && !problem.empty() ? sidelined_ms_ + Router::tick_ms : 0;
  if (sidelined_ms_ % unlinked_log_interval_ms == linking_ms) {
    parts_.log.error("cluster", "this host gets no shards, since " + problem);
  }
  const std::int64_t pause_ms = closed_ms_ < slow_closing_ms ? quick_closing_ms : slow_closing_ms;
  if (!why_closed.empty() && closed_ms_ % pause_ms == 0) close_clients(why_closed);
  closed_ms_ = why_closed.empty() ? 0 : closed_ms_ + Router::tick_ms;
}

// A load balancer may keep the connections of a host that is not ready.
void Deployment::close_clients(std::string_view why) {
  const std::size_t closed = parts_.listeners.close_clients();
  if (closed == 0) return;
  parts_.metrics.counter(turned_away).add(closed);
  if (const std::lock_guard lock(mutex_); !closing_log_.allows(parts_.clock.monotonic_ms())) return;
  parts_.log.warn("cluster", "closing the clients' connections, so that they use another host",
                  {{"connections", closed}, {"why", why}});
}

void Deployment::compare_assignors(std::unique_lock<std::mutex> lock) {
  const auto state = agreement_.state(parts_.clock.monotonic_ms());
  if (assignors_.exchange(state) == state) return;
  lock.unlock();
  if (state == AssignorAgreement::State::differing) {
    return parts_.log.info("cluster",
                           "the hosts' assignors differ; stable groups keep their assignments");
  }
  if (state == AssignorAgreement::State::awaiting_return) {
    return parts_.log.info(
        "cluster", "a host with other assignors has left; stable groups wait for its return",
        {{"at_most_ms", AssignorAgreement::absence_ms}});
  }
  parts_.log.info("cluster", "the hosts' assignors agree again");
  for (const auto& space : parts_.spaces) space->reconfigured({});
}

void Deployment::describe_as(Buffer details) {
  const std::lock_guard updating(update_mutex_);
  std::unique_lock lock(mutex_);
  if (details == details_) return;
  details_ = std::move(details);
  agreement_.set_own(assignors_hash(details_));
  compare_assignors(std::move(lock));
  const muster_peer own = own_peer();
  if (router_) store_->update(store_self_, &own);
}

std::expected<void, std::string> Deployment::reload_store() const {
  if (store_ == nullptr || !offers(store_, &muster_shared_store_v1::reload)) return {};
  ErrorText error;
  if (store_->reload(store_self_, error.sink()) == MUSTER_OK) return {};
  return std::unexpected("the store: " + error.text());
}

void Deployment::reload_peer(std::string_view id, Bytes body, PeerReloaded done) {
  if (!router_) return done(std::unexpected("it is not a host of this deployment"));
  router_->reload_peer(id, body, std::move(done));
}

void Deployment::hand_over(std::int64_t deadline_ms) {
  if (!router_ || is_refused_) return;
  {
    const std::lock_guard lock(update_mutex_);
    is_leaving_ = true;
    const muster_peer own = own_peer();
    store_->update(store_self_, &own);
  }
  const std::int64_t since = parts_.clock.monotonic_ms();
  const auto elapsed_ms = [&] { return parts_.clock.monotonic_ms() - since; };
  const std::uint32_t shards = router_->assigned_here();
  while (router_->assigned_here() != 0 && has_successor_ && elapsed_ms() < deadline_ms)
    std::this_thread::sleep_for(hand_over_step);
  if (const std::uint32_t left = router_->assigned_here(); left == 0) {
    parts_.log.info("cluster", "handed over", {{"shards", shards}, {"ms", elapsed_ms()}});
  } else if (has_successor_) {
    parts_.log.warn("cluster", "the hand-over timed out; the shards move after this host's exit",
                    {{"shards", left}});
  }
}

void Deployment::close() {
  if (router_) router_->close();
}

void Deployment::stop() {
  ticker_ = {};
  close();
}

std::expected<void, std::string> Deployment::check_ready() const {
  if (const std::lock_guard lock(mutex_); !why_closed_.empty()) return std::unexpected(why_closed_);
  if (is_sidelined_ && !was_ready_) {
    const std::lock_guard lock(mutex_);
    return std::unexpected(link_problem_.empty()
                               ? "this host waits for its shards"
                               : "this host gets no shards, since " + link_problem_);
  }
  const RouterStatus status = router_->status();
  for (const SpaceStatus& space : status.spaces) {
    const auto damaged = std::ranges::count(space.shards, ShardState::damaged, &ShardStatus::state);
    if (damaged == 0 || damaged != std::ssize(space.shards)) continue;
    return std::unexpected(
        "all shards of '" + space.name +
        "' are damaged; restore a backup with `muster state import FILE --damaged`, or start "
        "afresh with `muster state discard --damaged`");
  }
  if (was_ready_) return {};
  auto ready = router_->check_ready();
  if (ready) was_ready_ = true;
  return ready;
}

bool Deployment::is_settled() const {
  return std::ranges::all_of(router_->status().spaces, [](const SpaceStatus& space) {
    return std::ranges::all_of(space.shards, [](const ShardStatus& shard) {
      return shard.state == ShardState::active || shard.state == ShardState::damaged;
    });
  });
}

RouterStatus Deployment::lone_status() const {
  RouterStatus status;
  const std::lock_guard lock(mutex_);
  status.peers.push_back({id_, address_, details_, true, false, {}});
  for (const auto& space : parts_.spaces) {
    SpaceStatus& described = status.spaces.emplace_back();
    described.name = space->context().name;
    for (std::uint32_t i = 0; i < space->size(); ++i) {
      const Shard& shard = space->shard(i);
      described.shards.push_back(
          {0, shard.epoch(), shard.active() ? ShardState::active : ShardState::loading});
    }
  }
  return status;
}

void Deployment::describe(const ReplyTo& to) const {
  to.body(describe_hosts(name_, router_ ? router_->status() : lone_status(),
                         parts_.selection.hindrance(true)));
}

void Deployment::update_metrics() const {
  if (!router_) return;
  set_deployment_metrics(parts_.metrics, router_->status(), router_->counters());
  parts_.metrics
      .gauge({"muster_assignors_differ", "1 while the hosts' assignors or their settings differ"})
      .set(assignors_differ() ? 1 : 0);
}

void Deployment::refused_link(std::string_view remote_host, std::string_view why) {
  parts_.metrics
      .counter({"muster_peer_handshakes_failed_total",
                "Connections to the peer listener that ended before they became a link"})
      .add();
  if (!link_log_.allows(parts_.clock.monotonic_ms())) return;
  parts_.log.warn("cluster", "refused a connection to the peer listener",
                  {{"from", remote_host}, {"why", why}});
}

}  // namespace muster::host
