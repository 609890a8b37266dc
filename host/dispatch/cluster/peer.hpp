// Another host of the table, as the destination of requests: the links that this host dials to it,
// the requests in flight on them, and the clients that have used them.
//
// Threads: every member requires the router's mutex.
#pragma once

#include "dispatch/cluster/link_messages.hpp"
#include "dispatch/cluster/router_context.hpp"

#include <base/log_throttle.hpp>

#include <array>
#include <map>

namespace muster::host {

class Peer {
 public:
  // Dials both lanes. `on_up` is called whenever a lane starts to take requests.
  Peer(std::shared_ptr<RouterContext> context, const PeerStatus& listed,
       std::function<void(RouterLock&)> on_up);
  // Closes the links and drops the requests in flight; call `close` first to refuse them.
  ~Peer();
  Peer(const Peer&) = delete;
  Peer& operator=(const Peer&) = delete;

  [[nodiscard]] const std::string& address() const { return address_; }
  // The end of a leaving host's links is expected, and not logged as a warning.
  void set_leaving(bool is_leaving) { is_leaving_ = is_leaving; }
  // Why a lane has no link, or empty.
  [[nodiscard]] std::string problem() const;
  [[nodiscard]] bool is_untrusted() const { return is_untrusted_; }
  [[nodiscard]] bool has_ended() const { return has_ended_; }
  // For how long it has sent nothing in the lane `groups`, as `tick` has counted.
  [[nodiscard]] std::int64_t silent_ms() const { return silent_ms_; }
  // What the peer last reported of a shard that it owns. `owner` is left unset.
  [[nodiscard]] ShardStatus status_of(const ShardPlace& place) const;
  void add_to(RouterCounters& counters) const;

  [[nodiscard]] bool can_take(LinkLane lane) const;
  // Requires `can_take`.
  void forward(RouterLock& lock, RoutedRequest request, LinkLane lane);
  void reload(RouterLock& lock, Bytes body, PeerReloaded done);
  void client_gone(std::uint64_t connection, LinkLane lane, ClosedBy closed_by);
  void release_heartbeat(std::uint64_t connection, LinkLane lane);
  // Disconnects the clients that this peer's shards have taken for gone, if it has a link again and
  // still owns them. Call it when the table has changed.
  void drop_former_users(RouterLock& lock);
  // Refuses the requests in flight to shards that it no longer owns.
  void refuse_moved(RouterLock& lock);

  void tell(const LinkMessage& message);  // in the lane `groups`, if that is up
  // Ends silent links and dials those that are due.
  void tick(RouterLock& lock, std::int64_t elapsed_ms);
  // Sends the keep-alive, and refuses the requests in flight whose clients have gone.
  void keep_alive(RouterLock& lock);
  // Refuses the requests in flight and ends the links. The peer must be destroyed next.
  void close(RouterLock& lock);

 private:
  class DialledLink;
  struct InFlight {
    RoutedRequest request;
    std::int64_t sent_us = 0;
  };
  struct Lane {
    LinkLane name = LinkLane::groups;
    std::shared_ptr<DialledLink> link;  // null between attempts
    std::string problem = "connecting";
    std::int64_t dial_at_ms = 0;  // the earliest time for the next attempt
    std::int64_t back_off_ms = 0;
    std::map<std::uint64_t, InFlight> in_flight;    // by number
    std::map<std::uint64_t, PeerReloaded> reloads;  // by number
    // The shards that each client has used, by connection id.
    std::map<std::uint64_t, std::vector<const ShardPlace*>> users;
    bool has_lost_users = false;
  };

  Lane& lane_of(LinkLane name) { return lanes_.at(static_cast<std::size_t>(name)); }
  void dial(Lane& lane);
  void link_up(RouterLock& lock, Lane& lane);
  void link_ended(RouterLock& lock, Lane& lane, const LinkEnd& how, bool was_up);
  void take_status(const LinkStatus& status);
  void take_response(RouterLock& lock, Lane& lane, const LinkResponse& response);
  void close_client(RouterLock& lock, std::uint64_t connection) const;
  void abandon(RouterLock& lock, Lane& lane);
  void refuse_if(RouterLock& lock, Lane& lane, std::string_view why,
                 const std::function<bool(const RoutedRequest&)>& is_refused);
  void log(int level, const std::string& before, const std::string& after) const;

  const std::shared_ptr<RouterContext> context_;
  const std::string id_;
  const std::string address_;
  const std::function<void(RouterLock&)> on_up_;
  std::array<Lane, 2> lanes_;
  std::uint64_t last_number_ = 0;
  std::int64_t silent_ms_ = 0;
  bool is_leaving_ = false;
  bool is_untrusted_ = false;    // as of the last attempt to link
  bool is_known_alive_ = false;  // a link has worked, and `unreachable` was not reported since
  bool has_ended_ = false;       // `unreachable` was reported, and no link has worked since
  std::string logged_problem_;
  base::LogThrottle unsupported_log_;
  std::map<std::pair<const Space*, std::uint32_t>, ShardStatus> reported_;
};

}  // namespace muster::host
