// This host as one of several (docs/cluster.md): it joins a shared store, the router and the links.
// A host whose store is not shared has no router, and only describes itself.
//
// Life cycle: `prepare` once the listeners are open, `join` before any space opens, `hand_over` and
// `close` at shutdown, and `stop` before the store is destroyed.
//
// Threads: [control], except where a method says [any].
#pragma once

#include "dispatch/cluster/router.hpp"
#include "dispatch/group_selection.hpp"
#include "net/peer_links.hpp"
#include "service/assignor_agreement.hpp"
#include "service/instances.hpp"
#include "service/linkage/linkage.hpp"
#include "service/listeners.hpp"

#include <muster/abi/rollout.h>
#include <base/log_throttle.hpp>

#include <expected>
#include <thread>

namespace muster::host {

class Deployment {
 public:
  struct Parts {
    const HostConfig& config;
    Log& log;
    Metrics& metrics;
    Clock& clock;
    Observer& observer;
    IoPool& pool;
    Listeners& listeners;
    const std::vector<std::unique_ptr<Space>>& spaces;
    GroupSelection& selection;
  };

  explicit Deployment(Parts parts);

  [[nodiscard]] const muster_rollout_v1* rollout() const { return &rollout_; }

  // Checks the settings and binds the peer listener.
  [[nodiscard]] std::expected<void, std::string> prepare(const Composition& composition,
                                                         Instances& instances);
  // After `prepare`, for `muster check`: tries the links to running hosts.
  [[nodiscard]] std::expected<void, std::string> rehearse(std::vector<std::string>& warnings) const;
  // `on_refused` is called once, on any thread, if this host cannot go on.
  [[nodiscard]] std::expected<void, std::string> join(
      Dispatcher& dispatcher, std::function<void(std::string why)> on_refused,
      std::function<void(Bytes, ReplyTo)> reload);
  // [any] Publishes new details. Call it before other assignors are put in force.
  void describe_as(Buffer details);
  // [any] Has the store read its secrets again.
  [[nodiscard]] std::expected<void, std::string> reload_store() const;
  // [any] As Router::reload_peer.
  void reload_peer(std::string_view id, Bytes body, PeerReloaded done);

  // [any] Whether another host would take this one's shards and clients.
  [[nodiscard]] bool has_successor() const { return has_successor_; }
  // Waits until other hosts have this one's shards, or there is no other host.
  void hand_over(std::int64_t deadline_ms);
  // Whether nothing is in flight between this host and another.
  [[nodiscard]] bool is_idle() const { return !router_ || router_->is_idle(); }
  // Refuses the requests that other hosts have not responded to, and ends the links.
  void close();
  void stop();

  // The rest is [any].
  [[nodiscard]] const std::string& id() const { return id_; }
  [[nodiscard]] bool is_shared() const { return store_ != nullptr; }
  [[nodiscard]] bool assignors_differ() const {
    return assignors_ != AssignorAgreement::State::agreed;
  }
  // Requires a shared store. A host stays ready while it loads shards that it takes over, or a load
  // balancer would drop all surviving hosts at once.
  [[nodiscard]] std::expected<void, std::string> check_ready() const;
  // Requires a shared store. Whether each shard of the deployment is served or known to be damaged.
  [[nodiscard]] bool is_settled() const;
  void describe(const ReplyTo& to) const;
  void update_metrics() const;

 private:
  static constexpr std::uint64_t first_remote_connection = std::uint64_t{1} << 62;
  static constexpr std::int64_t link_log_interval_ms = 10000;

  muster_peer own_peer() const;
  RouterStatus lone_status() const;
  void assigned(const muster_ownership& table);
  void compare_assignors(std::unique_lock<std::mutex> lock);
  void refuse(std::string why);
  void take_contacts(std::span<const muster_broker_contact> brokers, std::uint32_t flags);
  Contacts current_contacts();
  void follow_links();
  void close_clients(std::string_view why);
  void refused_link(std::string_view remote_host, std::string_view why);

  Parts parts_;
  const muster_shared_store_v1* store_ = nullptr;
  void* store_self_ = nullptr;
  std::string name_;
  std::string id_;
  Address advertised_;
  std::string address_;
  std::string requirements_;
  muster_rollout_v1 rollout_{};
  muster_sharing_events events_{};
  std::function<void(std::string)> on_refused_;
  mutable std::atomic<bool> was_ready_{false};
  std::atomic<bool> is_refused_{false};
  std::atomic<bool> has_table_{false};
  std::atomic<bool> was_admitted_{false};   // a table has had this host with its links
  std::atomic<bool> is_sidelined_{false};   // the table has other hosts, and this one as unlinked
  std::atomic<bool> has_successor_{false};  // another host that is not leaving
  std::atomic<AssignorAgreement::State> assignors_{AssignorAgreement::State::agreed};
  std::atomic<std::uint64_t> last_connection_{first_remote_connection};
  base::LogThrottle link_log_{1, link_log_interval_ms};
  // Only the ticker uses these three.
  Linkage linkage_;
  std::int64_t sidelined_ms_ = 0;
  std::int64_t closed_ms_ = 0;

  // Keeps the calls of the store's `update` in order, which may call `assigned`.
  std::mutex update_mutex_;
  bool is_leaving_ = false;                      // guarded by update_mutex_
  std::uint32_t link_flags_ = linkage_.flags();  // the same
  mutable std::mutex mutex_;  // guards the next seven; `details_` is written under both mutexes
  Buffer details_;
  AssignorAgreement agreement_;
  std::string link_problem_;
  std::string why_closed_;
  Contacts contacts_;
  std::int64_t contacts_age_ms_ = 0;
  base::LogThrottle closing_log_{1, link_log_interval_ms};

  PeerLinks links_;
  std::optional<Router> router_;
  std::jthread ticker_;
};

}  // namespace muster::host
