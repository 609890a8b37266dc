// Decides for each request whether it is served here, forwarded, held or refused, and releases held
// requests in their order of arrival.
//
// Threads: every member requires the router's mutex, unless it says otherwise.
#pragma once

#include "dispatch/cluster/link_messages.hpp"
#include "dispatch/cluster/router_context.hpp"

#include <deque>
#include <unordered_map>

namespace muster::host {

class AcceptedLink;

struct HeldRequest {
  RoutedRequest request;
  std::optional<std::uint64_t> sender_generation;  // set if another host has forwarded it
  std::int64_t deadline_ms = 0;
};

struct HeldQueue {
  std::deque<HeldRequest> requests;
  bool is_releasing = false;  // a thread is submitting earlier requests to the shard

  [[nodiscard]] bool is_clear() const { return requests.empty() && !is_releasing; }
};

struct ShardRoute : ShardPlace {
  // Separate queues, so that a request that waits for a newer table delays no client of this host.
  HeldQueue own;
  HeldQueue forwarded;
  // [any] The shard is assigned here and `own` is clear, so requests need not take the mutex.
  std::atomic<bool> is_direct{false};
};

// A connection that has requests held or forwarded, or one of another host.
struct RoutedClient {
  LinkLane lane = LinkLane::groups;  // one for all its requests, which keeps them in order
  AcceptedLink* link = nullptr;      // set if it is another host's
  std::uint64_t remote_id = 0;       // its connection id there
};

class Routes {
 public:
  explicit Routes(RouterContext& context);

  // [any] The sets of spaces and shards never change.
  using OfSpace = std::vector<ShardRoute>;
  [[nodiscard]] std::deque<OfSpace>& spaces() { return spaces_; }
  [[nodiscard]] OfSpace* find(std::string_view space);
  [[nodiscard]] ShardRoute& at(const Space& space, std::uint32_t shard);

  // A held request is refused if its connection is no longer in this map.
  std::unordered_map<std::uint64_t, RoutedClient> clients;

  // The request may be borrowed until `lock` has run its tasks.
  void submit(RouterLock& lock, ShardRoute& route, RoutedRequest request,
              std::optional<std::uint64_t> sender_generation);
  // Passes on the held requests that need not wait any longer. Call it after a change of the route,
  // its shard or its owner's links.
  void release(RouterLock& lock, ShardRoute& route);
  void release_all(RouterLock& lock);
  // Drops the held requests without a response.
  void discard();

 private:
  enum class Step : std::uint8_t { serve, forward, wait, not_owner, client_gone, closed };

  [[nodiscard]] Step next_step(const HeldRequest& held) const;
  [[nodiscard]] LinkLane lane_of(std::uint64_t connection) const;
  // Any step but `serve`. `wait` refuses the request.
  void pass_on(RouterLock& lock, Step step, RoutedRequest request);
  void hold(RouterLock& lock, HeldQueue& queue, HeldRequest held);
  // Returns the requests that the shard is to get, and marks the queue as releasing if there are
  // any.
  std::vector<RoutedRequest> take_ready(RouterLock& lock, HeldQueue& queue);
  // Without the mutex.
  void serve_released(ShardRoute& route, HeldQueue& queue, std::vector<RoutedRequest> batch);
  void update_direct(ShardRoute& route) const;

  RouterContext& context_;
  std::deque<OfSpace> spaces_;
};

}  // namespace muster::host
