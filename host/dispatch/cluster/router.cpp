// The router's tables, its peers and accepted links, and the events that drive them.
#include "dispatch/cluster/router.hpp"

#include "dispatch/cluster/accepted_link.hpp"
#include "dispatch/cluster/peer.hpp"
#include "dispatch/dispatcher.hpp"
#include "runtime/api_kinds.hpp"

#include <base/log_throttle.hpp>

#include <algorithm>
#include <span>

namespace muster::host {
namespace {

LinkLane lane_for_api(std::int16_t key) {
  return is_delivery_api(key) ? LinkLane::records : LinkLane::groups;
}

struct OwnershipTable {
  std::vector<PeerStatus> peers;
  std::vector<std::string> owners;  // an id for each shard, or empty
};

OwnershipTable copy_table(const muster_ownership& table, std::string_view own_id) {
  OwnershipTable copy;
  for (const muster_peer* peer : std::span(table.peers, table.peer_count)) {
    const Bytes details = from_abi(peer->details);
    const bool is_unlinked = (peer->flags & MUSTER_PEER_UNLINKED) != 0;
    copy.peers.push_back({.id = std::string(from_abi(peer->id)),
                          .address = std::string(from_abi(peer->address)),
                          .details = {details.begin(), details.end()},
                          .is_self = from_abi(peer->id) == own_id,
                          .is_leaving = (peer->flags & MUSTER_PEER_LEAVING) != 0 && !is_unlinked,
                          .problem = {},
                          .is_unlinked = is_unlinked,
                          .roll_call = (peer->flags & MUSTER_PEER_ROLL_CALL) != 0});
  }
  for (const std::int32_t owner : std::span(table.owners, table.shard_count)) {
    const auto index = static_cast<std::uint32_t>(owner);
    copy.owners.push_back(index < table.peer_count ? copy.peers[index].id : std::string());
  }
  return copy;
}

ShardStatus status_of_place(const ShardPlace& place) {
  if (place.owner != nullptr) return place.owner->status_of(place);
  if (!place.is_here) return {};
  if (place.shard().is_damaged()) return {.state = ShardState::damaged};
  return {.epoch = place.shard().epoch(),
          .state = place.shard().active() ? ShardState::active : ShardState::loading};
}

}  // namespace

std::string_view name_of(ShardState state) {
  switch (state) {
    case ShardState::unowned: return "unowned";
    case ShardState::loading: return "loading";
    case ShardState::active: return "active";
    case ShardState::damaged: return "damaged";
    case ShardState::unknown: break;
  }
  return "unknown";
}

class Router::Impl final : public ShardRouter, public AcceptedLink::Owner {
 public:
  explicit Impl(RouterParts its_parts)
      : context(std::make_shared<RouterContext>(std::move(its_parts))),
        parts(context->parts),
        routes(*context),
        ticked_ms(parts.clock->monotonic_ms()) {}

  void submit(const Target& target, const muster_request& request, ReplyTo to) override;
  void connected(const muster_request& request) override;
  void disconnected(std::uint64_t connection, ClosedBy closed_by) override;
  void release_heartbeat(std::uint64_t connection) override;
  bool close_remote(std::uint64_t connection) override;
  void link_accepted(RouterLock& lock, AcceptedLink& link) override;
  void link_refused(const std::string& message) override;

  // These require the mutex.
  void note_client(const muster_request& request);
  [[nodiscard]] std::map<std::string, PeerStatus> listed_peers() const;
  [[nodiscard]] std::vector<PeerStatus> linked_peers() const;
  void update_peers(RouterLock& lock);
  void update_routes(Routes::OfSpace& of_space);
  [[nodiscard]] LinkStatus own_status();
  [[nodiscard]] Reaches heard_reaches() const;
  void exchange_reaches(std::int64_t elapsed_ms, bool keeps_alive);

  const std::shared_ptr<RouterContext> context;
  const RouterParts& parts;
  Routes routes;
  std::map<std::string, OwnershipTable, std::less<>> tables;  // by space
  std::map<std::string, Peer, std::less<>> peers;             // by id, without this host
  std::vector<std::shared_ptr<AcceptedLink>> accepted;
  std::int64_t ticked_ms;
  std::int64_t keep_alive_at_ms = 0;
  bool is_status_stale = false;
  std::optional<Reach> own_reach;
  bool is_reach_new = false;
  std::map<std::string, base::LogThrottle> refusal_logs;  // by message
};

void Router::Impl::note_client(const muster_request& request) {
  if (request.connection == 0) return;
  routes.clients.try_emplace(request.connection, RoutedClient{lane_for_api(request.api_key)});
}

void Router::Impl::submit(const Target& target, const muster_request& request, ReplyTo to) {
  ShardRoute& route = routes.at(target.space, target.shard);
  if (route.is_direct && route.shard().settled()) {
    return route.shard().submit(request, target.api, std::move(to));
  }
  RouterLock lock(*context);
  if (target.is_connected) note_client(request);
  routes.submit(lock, route, {&route, &target.api, {&request, nullptr, std::move(to)}}, {});
}

void Router::Impl::connected(const muster_request& request) {
  const RouterLock lock(*context);
  note_client(request);
}

void Router::Impl::release_heartbeat(std::uint64_t connection) {
  const RouterLock lock(*context);
  const auto client = routes.clients.find(connection);
  if (client == routes.clients.end()) return;
  for (auto& [id, peer] : peers) peer.release_heartbeat(connection, client->second.lane);
}

void Router::Impl::disconnected(std::uint64_t connection, ClosedBy closed_by) {
  const RouterLock lock(*context);
  const auto client = routes.clients.extract(connection);
  if (!client) return;
  context->former_users.erase(connection);
  for (auto& [id, peer] : peers) peer.client_gone(connection, client.mapped().lane, closed_by);
}

bool Router::Impl::close_remote(std::uint64_t connection) {
  const RouterLock lock(*context);
  const auto found = routes.clients.find(connection);
  if (found == routes.clients.end() || found->second.link == nullptr) return false;
  found->second.link->send(LinkCloseClient{found->second.remote_id});
  return true;
}

void Router::Impl::link_accepted(RouterLock& lock, AcceptedLink& link) {
  // Requests that are still on their way in the former link must not follow those of the new one.
  for (const auto& other : accepted) {
    if (other.get() != &link && other->is_up() && other->peer_id() == link.peer_id() &&
        other->lane() == link.lane()) {
      other->end(lock, {});
    }
  }
  if (link.lane() == LinkLane::groups) link.send(own_status());
}

// A refused host dials again every second.
void Router::Impl::link_refused(const std::string& message) {
  constexpr std::int64_t quiet_ms = 60'000;
  constexpr std::size_t most_messages = 64;
  if (context->is_closed) return;
  const std::int64_t now_ms = parts.clock->monotonic_ms();
  std::erase_if(refusal_logs, [&](const auto& one) { return one.second.is_idle(now_ms); });
  if (refusal_logs.size() < most_messages &&
      refusal_logs.try_emplace(message, 1, quiet_ms).first->second.allows(now_ms)) {
    parts.observer->log(MUSTER_LOG_WARN, message);
  }
}

LinkStatus Router::Impl::own_status() {
  LinkStatus status;
  for (const Routes::OfSpace& of_space : routes.spaces()) {
    for (const ShardRoute& route : of_space) {
      const std::uint64_t epoch = route.shard().epoch();
      if (epoch == 0 && !route.shard().is_damaged()) continue;
      status.shards.push_back({route.space_name(), route.index, epoch, route.shard().active()});
    }
  }
  return status;
}

Reaches Router::Impl::heard_reaches() const {
  Reaches all;
  for (const auto& [id, heard] : context->reaches) all.emplace(id, heard.reach);
  return all;
}

// A host that the group has removed has only the links that it dials, so both directions are used.
void Router::Impl::exchange_reaches(std::int64_t elapsed_ms, bool keeps_alive) {
  for (auto& [id, heard] : context->reaches) heard.age_ms += elapsed_ms;
  std::erase_if(context->reaches,
                [](const auto& one) { return one.second.age_ms >= peer_suspicion_ms; });
  if (!own_reach || !(std::exchange(is_reach_new, false) || keeps_alive)) return;
  const LinkMessage message = *own_reach;
  for (auto& [id, peer] : peers) peer.tell(message);
  for (const auto& link : accepted) {
    if (link->is_up() && link->lane() == LinkLane::groups) link->send(message);
  }
}

std::map<std::string, PeerStatus> Router::Impl::listed_peers() const {
  std::map<std::string, PeerStatus> listed;
  for (const auto& [space, table] : tables) {
    for (const PeerStatus& peer : table.peers) {
      listed.try_emplace(peer.id, peer).first->second.is_leaving |= peer.is_leaving;
    }
  }
  return listed;
}

std::vector<PeerStatus> Router::Impl::linked_peers() const {
  std::vector<PeerStatus> all;
  for (auto& [id, listed] : listed_peers()) {
    if (const auto peer = peers.find(id); peer != peers.end()) {
      listed.problem = peer->second.problem();
      listed.is_untrusted = peer->second.is_untrusted();
      listed.has_ended = peer->second.has_ended();
      listed.silent_ms = peer->second.silent_ms();
    }
    listed.has_dialled = std::ranges::any_of(accepted, [&from = id](const auto& link) {
      return link->is_up() && link->peer_id() == from;
    });
    all.push_back(std::move(listed));
  }
  return all;
}

void Router::Impl::update_peers(RouterLock& lock) {
  const auto listed = listed_peers();
  for (auto at = peers.begin(); at != peers.end();) {
    const auto found = listed.find(at->first);
    if (found != listed.end() && found->second.address == at->second.address()) {
      ++at;
      continue;
    }
    at->second.close(lock);
    for (const auto& link : accepted) {
      if (link->is_up() && link->peer_id() == at->first) link->end(lock, {});
    }
    at = peers.erase(at);
  }
  const auto release = [this](RouterLock& held) { routes.release_all(held); };
  context->too_old.clear();
  for (const auto& [id, peer] : listed) {
    if (peer.is_self) continue;
    if (auto why = parts.why_too_old(peer.details); !why.empty())
      context->too_old.emplace(id, std::move(why));
    peers.try_emplace(id, context, peer, release).first->second.set_leaving(peer.is_leaving);
  }
  // It may have dialled before this host had the table.
  for (const auto& link : accepted) {
    if (context->too_old.contains(link->peer_id())) link->end(lock, {});
  }
  for (Routes::OfSpace& of_space : routes.spaces()) update_routes(of_space);
  for (auto& [id, peer] : peers) {
    peer.drop_former_users(lock);
    // They may wait there for a broker that it cannot reach.
    if (listed.at(id).is_unlinked) peer.refuse_moved(lock);
  }
}

void Router::Impl::update_routes(Routes::OfSpace& of_space) {
  const auto table = tables.find(of_space.front().space_name());
  for (ShardRoute& route : of_space) {
    const std::string_view owner =
        table == tables.end() ? std::string_view() : table->second.owners[route.index];
    const auto peer = peers.find(owner);
    route.is_here = !owner.empty() && owner == parts.id;
    route.owner = peer == peers.end() ? nullptr : &peer->second;
  }
}

Router::Router(RouterParts parts) : impl_(std::make_unique<Impl>(std::move(parts))) {
  impl_->parts.dispatcher->set_router(*impl_);
  for (Routes::OfSpace& of_space : impl_->routes.spaces()) {
    of_space.front().space->share([impl = impl_.get(), &of_space](std::uint32_t shard) {
      RouterLock lock(*impl->context);
      impl->is_status_stale = true;
      impl->routes.release(lock, of_space[shard]);
    });
  }
}

Router::~Router() {
  const RouterLock lock(*impl_->context);
  for (const auto& link : impl_->accepted) link->discard();
  impl_->peers.clear();
  impl_->routes.discard();
}

void Router::assigned(const muster_ownership& table) {
  RouterLock lock(*impl_->context);
  if (impl_->context->is_closed) return;
  const std::string space(from_abi(table.space));
  Routes::OfSpace* const of_space = impl_->routes.find(space);
  if (of_space == nullptr || of_space->size() != table.shard_count) {
    return impl_->parts.observer->log(
        MUSTER_LOG_ERROR, "ignored the store's table of " + std::to_string(table.shard_count) +
                              " shards for '" + space + "', since this host has no such space");
  }
  impl_->tables[space] = copy_table(table, impl_->parts.id);
  for (ShardRoute& route : *of_space) route.generation = table.generation;
  impl_->update_peers(lock);
  impl_->routes.release_all(lock);
}

std::shared_ptr<LinkHandler> Router::accept(std::shared_ptr<PeerLink> link) {
  const RouterLock lock(*impl_->context);
  auto handler =
      std::make_shared<AcceptedLink>(impl_->context, std::move(link), impl_->routes, *impl_);
  if (impl_->context->is_closed) {
    handler->discard();
  } else {
    impl_->accepted.push_back(handler);
  }
  return handler;
}

void Router::tick() {
  Impl& impl = *impl_;
  RouterLock lock(*impl.context);
  if (impl.context->is_closed) return;
  const std::int64_t interval_ms = impl.parts.limits.status_interval_ms;
  const std::int64_t now_ms = impl.parts.clock->monotonic_ms();
  // A late tick means that this process was paused, which says nothing about its peers.
  const std::int64_t elapsed_ms =
      std::min(now_ms - std::exchange(impl.ticked_ms, now_ms), interval_ms);
  const bool keeps_alive = now_ms >= impl.keep_alive_at_ms;
  if (keeps_alive) impl.keep_alive_at_ms = now_ms + interval_ms;
  for (auto& [id, peer] : impl.peers) {
    peer.tick(lock, elapsed_ms);
    if (keeps_alive) peer.keep_alive(lock);
  }
  for (const auto& link : impl.accepted) link->tick(lock, elapsed_ms);
  std::erase_if(impl.accepted, [](const auto& link) { return link->has_ended(); });
  if (std::exchange(impl.is_status_stale, false) || keeps_alive) {
    const LinkMessage status = impl.own_status();
    const LinkMessage empty = LinkStatus{};
    for (const auto& link : impl.accepted) {
      if (link->is_up()) link->send(link->lane() == LinkLane::groups ? status : empty);
    }
  }
  impl.exchange_reaches(elapsed_ms, keeps_alive);
  impl.routes.release_all(lock);
}

void Router::set_reach(const Reach& own) {
  const RouterLock lock(*impl_->context);
  if (impl_->own_reach == own) return;
  impl_->own_reach = own;
  impl_->is_reach_new = true;
}

Reaches Router::reaches() const {
  const RouterLock lock(*impl_->context);
  return impl_->heard_reaches();
}

void Router::reload_peer(std::string_view id, Bytes body, PeerReloaded done) {
  RouterLock lock(*impl_->context);
  const auto peer = impl_->peers.find(id);
  if (peer != impl_->peers.end()) return peer->second.reload(lock, body, std::move(done));
  lock.afterwards([done = std::move(done)]() mutable {
    done(std::unexpected("it is no longer a host of the deployment"));
  });
}

std::vector<PeerStatus> Router::peers() const {
  const RouterLock lock(*impl_->context);
  return impl_->linked_peers();
}

RouterStatus Router::status() const {
  const RouterLock lock(*impl_->context);
  RouterStatus status{impl_->linked_peers(), {}, impl_->heard_reaches()};
  if (impl_->own_reach) status.reaches[impl_->parts.id] = *impl_->own_reach;
  for (const Routes::OfSpace& of_space : impl_->routes.spaces()) {
    const ShardRoute& first = of_space.front();
    const auto table = impl_->tables.find(first.space_name());
    SpaceStatus space{
        first.space_name(), table != impl_->tables.end(), first.generation.value_or(0), {}};
    for (const ShardRoute& route : of_space) {
      ShardStatus& shard = space.shards.emplace_back(status_of_place(route));
      if (shard.state == ShardState::unowned) continue;
      const auto owner =
          std::ranges::find(status.peers, table->second.owners[route.index], &PeerStatus::id);
      shard.owner = static_cast<std::int32_t>(owner - status.peers.begin());
    }
    status.spaces.push_back(std::move(space));
  }
  return status;
}

RouterCounters Router::counters() const {
  const RouterLock lock(*impl_->context);
  RouterCounters counters = impl_->context->counters;
  for (const auto& [id, peer] : impl_->peers) peer.add_to(counters);
  for (const auto& link : impl_->accepted) {
    if (link->has_ended()) continue;
    counters.remote_clients += link->client_count();
    counters.unsent_bytes += link->unsent_bytes();
  }
  return counters;
}

std::expected<void, std::string> Router::check_ready() const {
  const RouterLock lock(*impl_->context);
  for (const Routes::OfSpace& of_space : impl_->routes.spaces()) {
    const std::string& space = of_space.front().space_name();
    if (!impl_->tables.contains(space)) {
      return std::unexpected("this host has not joined the hosts that share '" + space + "'");
    }
    const auto own = std::ranges::count_if(of_space, &ShardRoute::is_here);
    const bool serves_any = std::ranges::any_of(of_space, [](const ShardRoute& route) {
      return status_of_place(route).state == ShardState::active;
    });
    const auto loading = std::ranges::count_if(of_space, [&](const ShardRoute& route) {
      return route.is_here && !route.shard().active() &&
             !(serves_any && route.shard().is_damaged());
    });
    if (loading == 0) continue;
    return std::unexpected(std::to_string(loading) + " of this host's " + std::to_string(own) +
                           " shards of '" + space + "' are not loaded");
  }
  return {};
}

std::uint32_t Router::assigned_here() const {
  const RouterLock lock(*impl_->context);
  std::uint32_t count = 0;
  for (const Routes::OfSpace& of_space : impl_->routes.spaces()) {
    count += static_cast<std::uint32_t>(std::ranges::count_if(of_space, &ShardRoute::is_here));
  }
  return count;
}

bool Router::is_idle() const {
  // In this order, since a response is queued before it stops being owed.
  if (impl_->context->owed != 0) return false;
  const RouterCounters now = counters();
  return now.holding == 0 && now.in_flight == 0 && now.unsent_bytes == 0;
}

void Router::close() {
  Impl& impl = *impl_;
  {
    // The refusals of other hosts' requests are sent when this lock is released.
    RouterLock lock(*impl.context);
    impl.context->is_closed = true;
    impl.routes.release_all(lock);
  }
  RouterLock lock(*impl.context);
  impl.tables.clear();
  impl.update_peers(lock);
  for (const auto& link : std::exchange(impl.accepted, {})) link->end(lock, {});
}

}  // namespace muster::host
