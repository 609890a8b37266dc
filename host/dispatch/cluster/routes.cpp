#include "dispatch/cluster/routes.hpp"

#include "dispatch/cluster/peer.hpp"
#include "dispatch/dispatcher.hpp"

#include <algorithm>
#include <cassert>
#include <set>

namespace muster::host {

Routes::Routes(RouterContext& context) : context_(context) {
  for (Space* space : context.parts.dispatcher->spaces()) {
    OfSpace& routes = spaces_.emplace_back(space->size());
    for (std::uint32_t i = 0; i < space->size(); ++i) {
      routes[i].space = space;
      routes[i].index = i;
    }
  }
}

Routes::OfSpace* Routes::find(std::string_view space) {
  const auto found = std::ranges::find_if(
      spaces_, [&](const OfSpace& routes) { return routes.front().space_name() == space; });
  return found == spaces_.end() ? nullptr : &*found;
}

ShardRoute& Routes::at(const Space& space, std::uint32_t shard) {
  const auto found = std::ranges::find_if(
      spaces_, [&](const OfSpace& routes) { return routes.front().space == &space; });
  assert(found != spaces_.end());
  return (*found)[shard];
}

LinkLane Routes::lane_of(std::uint64_t connection) const {
  return connection == 0 ? LinkLane::groups : clients.at(connection).lane;
}

Routes::Step Routes::next_step(const HeldRequest& held) const {
  const ShardPlace& place = *held.request.place;
  const std::uint64_t connection = held.request.connection();
  if (context_.is_closed) return Step::closed;
  if (connection != 0 && !clients.contains(connection)) return Step::client_gone;
  if (place.is_here) return place.shard().settled() ? Step::serve : Step::wait;
  if (held.sender_generation) {
    return held.sender_generation > place.generation ? Step::wait : Step::not_owner;
  }
  const bool can_forward = place.owner != nullptr && place.owner->can_take(lane_of(connection));
  return can_forward ? Step::forward : Step::wait;
}

void Routes::submit(RouterLock& lock, ShardRoute& route, RoutedRequest request,
                    std::optional<std::uint64_t> sender_generation) {
  HeldQueue& queue = sender_generation ? route.forwarded : route.own;
  HeldRequest held{std::move(request), sender_generation, 0};
  const Step step = next_step(held);
  const bool keeps_order = step == Step::serve || step == Step::forward;
  if (step == Step::wait || (keeps_order && !queue.is_clear())) {
    hold(lock, queue, std::move(held));
    update_direct(route);
  } else if (step == Step::serve) {
    lock.afterwards([served = std::move(held.request)]() mutable {
      served.place->shard().submit(*served.pending.request, *served.api,
                                   std::move(served.pending.to));
    });
  } else {
    pass_on(lock, step, std::move(held.request));
  }
}

void Routes::pass_on(RouterLock& lock, Step step, RoutedRequest request) {
  const ShardPlace& place = *request.place;
  if (step == Step::forward) {
    const LinkLane lane = lane_of(request.connection());
    return place.owner->forward(lock, std::move(request), lane);
  }
  const auto [error, why] = [&]() -> std::pair<Error, std::string_view> {
    if (step == Step::closed) {
      return {Error::coordinator_not_available, "the coordinator is shutting down"};
    }
    if (step == Step::client_gone) return {Error::not_coordinator, "the connection is closing"};
    if (step == Step::not_owner) {
      return {Error::not_coordinator, "the group's shard has moved to another host"};
    }
    // A protocol may take a load for proof that a member's session is safe. That holds only once
    // the store has handed the shard over, since this host's table may be stale.
    if (place.is_here && place.shard().epoch() != 0) {
      return {Error::coordinator_load_in_progress, "the group's shard is loading"};
    }
    if (place.is_here && place.shard().is_damaged()) {
      return {Error::coordinator_not_available, "the group's shard is damaged; see Muster's log"};
    }
    if (place.is_here) {
      return {Error::coordinator_not_available, "the store has not handed over the group's shard"};
    }
    return {Error::coordinator_not_available,
            place.owner == nullptr ? "no host owns the group's shard"
                                   : "the host that owns the group's shard cannot be reached"};
  }();
  refuse_routed(lock, std::move(request), error, why);
}

void Routes::hold(RouterLock& lock, HeldQueue& queue, HeldRequest held) {
  RouterCounters& counters = context_.counters;
  const RouterLimits& limits = context_.parts.limits;
  if (counters.holding >= limits.held_requests || counters.holding_bytes >= limits.held_bytes) {
    ++counters.hold_overflows;
    return refuse_routed(lock, std::move(held.request), Error::coordinator_not_available,
                         "too many requests are waiting for their shards");
  }
  held.request.pending.keep();
  held.deadline_ms = context_.parts.clock->monotonic_ms() + limits.hold_ms;
  ++counters.held;
  ++counters.holding;
  counters.holding_bytes += held.request.pending.stored->size();
  queue.requests.push_back(std::move(held));
}

std::vector<RoutedRequest> Routes::take_ready(RouterLock& lock, HeldQueue& queue) {
  std::vector<RoutedRequest> batch;
  for (; !queue.requests.empty(); queue.requests.pop_front()) {
    HeldRequest& held = queue.requests.front();
    const Step step = next_step(held);
    if (step == Step::wait) {
      if (context_.parts.clock->monotonic_ms() < held.deadline_ms) break;
      ++context_.counters.hold_timeouts;
    }
    --context_.counters.holding;
    context_.counters.holding_bytes -= held.request.pending.stored->size();
    if (step == Step::serve) {
      batch.push_back(std::move(held.request));
    } else {
      pass_on(lock, step, std::move(held.request));
    }
  }
  queue.is_releasing = !batch.empty();
  return batch;
}

void Routes::release(RouterLock& lock, ShardRoute& route) {
  for (HeldQueue* queue : {&route.own, &route.forwarded}) {
    if (queue->is_releasing) continue;  // that thread looks at the queue again
    std::vector<RoutedRequest> batch = take_ready(lock, *queue);
    if (batch.empty()) continue;
    lock.afterwards([this, &route, queue, ready = std::move(batch)]() mutable {
      serve_released(route, *queue, std::move(ready));
    });
  }
  update_direct(route);
}

void Routes::serve_released(ShardRoute& route, HeldQueue& queue, std::vector<RoutedRequest> batch) {
  Shard& shard = route.shard();
  while (!batch.empty()) {
    std::set<std::uint64_t> connections;
    for (RoutedRequest& request : std::exchange(batch, {})) {
      if (request.connection() != 0) connections.insert(request.connection());
      shard.submit(*request.pending.request, *request.api, std::move(request.pending.to));
    }
    RouterLock lock(context_);
    // The news of a client's end may have overtaken its request.
    for (const std::uint64_t connection : connections) {
      if (clients.contains(connection)) continue;
      lock.afterwards([&shard, connection] { shard.disconnected(connection); });
    }
    batch = take_ready(lock, queue);
    update_direct(route);
  }
}

void Routes::update_direct(ShardRoute& route) const {
  route.is_direct = route.is_here && route.own.is_clear() && !context_.is_closed;
}

void Routes::release_all(RouterLock& lock) {
  for (OfSpace& routes : spaces_) {
    for (ShardRoute& route : routes) release(lock, route);
  }
}

void Routes::discard() {
  for (OfSpace& routes : spaces_) {
    for (ShardRoute& route : routes) {
      route.own.requests.clear();
      route.forwarded.requests.clear();
    }
  }
}

}  // namespace muster::host
