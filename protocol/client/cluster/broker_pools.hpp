// The connections of a Cluster to one broker or bootstrap server, and the calls that wait for them.
// Only the cluster's thread uses it, except where a function says otherwise.
#pragma once

#include <atomic>
#include <deque>
#include <mutex>

#include "cluster/broker_link.hpp"
#include "cluster/call_queue.hpp"

namespace muster::client {

// The cheapest request, which a broker serves by itself.
[[nodiscard]] ClusterCall ping_call();

class BrokerPools {
 public:
  // What all brokers of a cluster share.
  struct Shared {
    boost::asio::io_context& io;
    boost::asio::io_context& resolver;  // its threads may block
    const ClusterConfig& config;
  };

  BrokerPools(const Shared& shared, std::int32_t node, const Address& address);

  // `done` may run before this returns.
  void call(ClusterCall call, SteadyTime deadline, CallDone done);
  void move_to(const Address& address);
  // Resolves the name in the background. The previous result stays in use if that fails.
  void resolve();
  void avoid();
  // Closes the idle connections, and allows a new attempt to connect at once.
  void start_afresh();
  // Closes connections that are no longer usable, and resolves the name again if that is due.
  void sweep();
  // Pings a broker that keeps its callers waiting, and finds out whether it is silent. Call it
  // several times a second. `is_listed`: by the cluster's metadata.
  void watch(bool is_listed);
  // Whether a call or a connection of someone else waits for the broker.
  [[nodiscard]] bool is_awaited() const;
  // Fails the calls of a silent broker that the cluster no longer lists.
  void drop();

  // Any thread.
  [[nodiscard]] std::shared_ptr<const BrokerAddress> address() const;
  [[nodiscard]] bool avoided() const { return is_silent() || steady_now() < avoided_until_.load(); }
  [[nodiscard]] Liveness liveness() const { return liveness_; }
  [[nodiscard]] bool is_silent() const { return liveness_ != Liveness::responsive; }
  void suspect();

 private:
  struct Pending;
  using Queue = CallQueue<std::shared_ptr<Pending>>;

  void publish(BrokerAddress address);
  void resolved(const Address& name, Result<std::vector<Endpoint>> endpoints);
  void enqueue(Queue& queue, ClusterCall call, SteadyTime deadline, CallDone done);
  void heard();
  void abandon_calls(bool all, std::string_view why);
  void dispatch();
  std::shared_ptr<BrokerLink> take_idle();
  void send(const Queue::Taken& taken, std::shared_ptr<BrokerLink> link);
  void throttle(const Pending& answered, std::chrono::milliseconds time);
  void release_holds();
  [[nodiscard]] std::unexpected<CallFailure> throttled(const ClusterCall& call,
                                                       std::chrono::milliseconds time) const;
  void expire(const std::shared_ptr<Pending>& pending);
  void connect();
  void connect_failed(const Failure& failure);
  [[nodiscard]] bool has_links() const;

  const Shared shared_;
  mutable std::mutex mutex_;  // guards address_, which only the cluster's thread changes
  std::shared_ptr<const BrokerAddress> address_;
  std::atomic<SteadyTime> avoided_until_{};
  Holds holds_;
  std::atomic<SteadyTime> suspected_until_{};
  std::atomic<Liveness> liveness_{Liveness::responsive};
  SteadyTime heard_at_;
  std::optional<SteadyTime> pinged_at_;  // of the first ping since then
  bool is_pinging_ = false;
  std::list<std::shared_ptr<Pending>> calls_;  // that have not ended, oldest first
  std::deque<Queue> queues_;                   // by Pool, and then one for pings
  std::vector<std::shared_ptr<BrokerLink>>
      idle_;  // also muted ones; the last was used most recently
  std::size_t connecting_ = 0;
  SteadyTime connecting_since_;  // when that was last 0
  bool resolving_ = false;
  SteadyTime resolved_at_;
  std::optional<Failure> failure_;  // of the latest attempt to connect
  std::chrono::milliseconds backoff_{0};
  SteadyTime retry_at_;
  boost::asio::steady_timer retry_timer_;
  boost::asio::steady_timer hold_timer_;  // runs until the first hold ends
};

}  // namespace muster::client
