// The connections of a Cluster to one broker or bootstrap server, and the calls that wait for them.
// Only the cluster's thread uses it, except where a function says otherwise.
#pragma once

#include <atomic>
#include <deque>
#include <mutex>

#include "cluster/broker_link.hpp"
#include "cluster/call_queue.hpp"

namespace muster::client {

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

  // Any thread.
  [[nodiscard]] std::shared_ptr<const BrokerAddress> address() const;
  [[nodiscard]] bool avoided() const { return steady_now() < avoided_until_.load(); }

 private:
  struct Pending;
  using Queue = CallQueue<std::shared_ptr<Pending>>;

  void publish(BrokerAddress address);
  void resolved(const Address& name, Result<std::vector<Endpoint>> endpoints);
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
  std::deque<Queue> queues_;  // by Pool
  std::vector<std::shared_ptr<BrokerLink>>
      idle_;  // also muted ones; the last was used most recently
  std::size_t connecting_ = 0;
  bool resolving_ = false;
  SteadyTime resolved_at_;
  std::optional<Failure> failure_;  // of the latest attempt to connect
  std::chrono::milliseconds backoff_{0};
  SteadyTime retry_at_;
  boost::asio::steady_timer retry_timer_;
  boost::asio::steady_timer hold_timer_;  // runs until the first hold ends
};

}  // namespace muster::client
