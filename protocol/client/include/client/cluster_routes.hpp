// Which broker leads a partition and which coordinates a group, as caches in front of a Cluster.
#pragma once

#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <unordered_map>

#include <client/cluster.hpp>

namespace muster::client {

// One Metadata response for all topics.
struct Topology {
  struct Broker {
    Address address;  // the real one
    std::optional<std::string> rack;
    Address advertised{};
  };
  struct Partition {
    std::int32_t leader = -1;  // -1 if there is none
    std::int32_t leader_epoch = -1;
    std::vector<std::int32_t> replicas{};
  };
  struct Topic {
    std::string name;
    protocol::Uuid id;
    bool internal = false;
    std::vector<Partition> partitions;
  };

  [[nodiscard]] const Topic* find(std::string_view name) const;
  [[nodiscard]] const Topic* find(const protocol::Uuid& id) const;
  // The leader of the group's partition of __consumer_offsets, or -1.
  [[nodiscard]] std::int32_t coordinator_of(std::string_view group) const;

  std::int32_t source = any_node;  // who responded; any_node for a bootstrap server
  std::string cluster_id;
  std::int32_t controller = -1;
  std::map<std::int32_t, Broker> brokers;  // those that are up
  std::map<std::string, Topic, std::less<>> topics;
  std::unordered_map<protocol::Uuid, std::string> names;
  std::string topic_without_id;  // one of those that `topics` lacks for that reason, if any
};

// Any thread may call any function. Callbacks run on the cluster's thread. Stop the cluster before
// destroying this.
class Routes {
 public:
  using Refresh = std::expected<std::shared_ptr<const Topology>, CallFailure>;
  using Refreshed = std::move_only_function<void(const Refresh&)>;

  // Both are optional.
  struct Hooks {
    // Decides whether a response may be used, for example by its cluster id.
    std::function<Result<void>(const Topology&)> vet{};
    std::function<void(const Refresh&)> on_refresh{};
  };

  // A group's coordinator is forgotten after `idle` without a call. The default outlasts the pause
  // between a placeholder's heartbeats.
  Routes(Cluster& cluster, Hooks hooks, std::chrono::milliseconds idle = std::chrono::seconds(75))
      : cluster_(cluster), hooks_(std::move(hooks)), idle_(idle) {}

  // Null before the first successful refresh.
  [[nodiscard]] std::shared_ptr<const Topology> topology() const;
  // Calls `done` with the result of a Metadata request that is sent after this call. Concurrent
  // callers share one request, and there is a pause between two requests.
  void refresh(Refreshed done = nullptr);

  // Sends `call` to the group's coordinator. If the cluster names none, any broker gets it, so that
  // the caller sees the cause in the form of that API.
  void call_coordinator(std::string group, ClusterCall call, CallDone done);
  // Reports a response with NOT_COORDINATOR or COORDINATOR_NOT_AVAILABLE.
  void coordinator_moved(std::string group);

 private:
  struct GroupCall;
  struct Coordinator {
    std::int32_t node;
    std::chrono::steady_clock::time_point used;
  };

  void send_refresh();
  Refresh adopt(const CallResult& result);
  void route(const std::shared_ptr<GroupCall>& call);
  void forget_idle_coordinators();
  void look_up(const std::shared_ptr<GroupCall>& call);
  void send(const std::shared_ptr<GroupCall>& call, std::int32_t node, bool cached);

  Cluster& cluster_;
  const Hooks hooks_;
  const std::chrono::milliseconds idle_;
  mutable std::mutex mutex_;  // guards topology_
  std::shared_ptr<const Topology> topology_;
  // Only the cluster's thread uses the rest.
  std::vector<Refreshed> waiting_;
  bool refresh_wanted_ = false;
  bool refreshing_ = false;  // includes the pause after a request
  std::unordered_map<std::string, Coordinator> coordinators_;
  bool is_forgetting_ = false;  // forget_idle_coordinators is scheduled
};

}  // namespace muster::client
