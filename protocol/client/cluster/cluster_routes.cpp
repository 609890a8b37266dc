#include <client/cluster_routes.hpp>

#include <algorithm>

#include <muster/protocol/coordinator_partition.hpp>
#include <muster/protocol/errors.hpp>
#include <muster/protocol/messages/find_coordinator_request.hpp>
#include <muster/protocol/messages/find_coordinator_response.hpp>
#include <muster/protocol/messages/metadata_request.hpp>
#include <muster/protocol/messages/metadata_response.hpp>

namespace muster::client {
namespace {

using RouteClock = std::chrono::steady_clock;
using std::chrono::milliseconds;

constexpr milliseconds shortest_refresh_pause{50};
constexpr milliseconds longest_refresh_pause{1'000};
constexpr milliseconds lookup_pause{100};
// A new cluster needs a moment to create __consumer_offsets.
constexpr int lookup_attempts = 30;
constexpr std::size_t coordinators_cached_max = 100'000;

// A broker whose view lags must not take a partition back to an earlier leader.
Topology::Topic to_topic(const protocol::MetadataResponse::MetadataResponseTopic& listed,
                         const Topology::Topic* before) {
  Topology::Topic topic{std::string(*listed.name), listed.topic_id, listed.is_internal, {}};
  topic.partitions.resize(listed.partitions.size());
  for (const auto& partition : listed.partitions) {
    const auto index = static_cast<std::size_t>(partition.partition_index);
    if (index >= topic.partitions.size()) continue;
    topic.partitions[index] = {partition.leader_id, partition.leader_epoch,
                               partition.replica_nodes};
  }
  for (std::size_t index = 0; before != nullptr && index < before->partitions.size(); ++index) {
    const Topology::Partition& known = before->partitions[index];
    if (index == topic.partitions.size()) topic.partitions.push_back(known);
    const std::int32_t epoch = topic.partitions[index].leader_epoch;
    if (epoch >= 0 && epoch < known.leader_epoch) topic.partitions[index] = known;
  }
  return topic;
}

Topology to_topology(const protocol::MetadataResponse& response, const Topology* before) {
  Topology next;
  next.cluster_id = response.cluster_id.value_or("");
  next.controller = response.controller_id;
  for (const auto& broker : response.brokers) {
    if (broker.node_id < 0) continue;
    next.brokers[broker.node_id] = {
        {std::string(broker.host), static_cast<std::uint16_t>(broker.port)},
        std::optional<std::string>(broker.rack)};
  }
  for (const auto& topic : response.topics) {
    if (!topic.name || topic.partitions.empty()) continue;
    if (topic.topic_id.is_zero()) {
      next.topic_without_id = *topic.name;
      continue;
    }
    next.names.emplace(topic.topic_id, *topic.name);
    next.topics.emplace(
        *topic.name, to_topic(topic, before == nullptr ? nullptr : before->find(topic.topic_id)));
  }
  return next;
}

}  // namespace

const Topology::Topic* Topology::find(std::string_view name) const {
  const auto found = topics.find(name);
  return found == topics.end() ? nullptr : &found->second;
}

const Topology::Topic* Topology::find(const protocol::Uuid& id) const {
  const auto found = names.find(id);
  return found == names.end() ? nullptr : find(found->second);
}

std::int32_t Topology::coordinator_of(std::string_view group) const {
  const Topic* const offsets = find("__consumer_offsets");
  if (offsets == nullptr) return -1;
  const auto count = static_cast<std::uint32_t>(offsets->partitions.size());
  return offsets->partitions[protocol::coordinator_partition(group, count)].leader;
}

std::shared_ptr<const Topology> Routes::topology() const {
  const std::lock_guard lock(mutex_);
  return topology_;
}

void Routes::refresh(Refreshed done) {
  cluster_.post([this, done = std::move(done)]() mutable {
    if (done) waiting_.push_back(std::move(done));
    refresh_wanted_ = true;
    if (!refreshing_) send_refresh();
  });
}

void Routes::send_refresh() {
  refreshing_ = std::exchange(refresh_wanted_, false);
  if (!refreshing_) return;
  protocol::MetadataRequest request;
  request.topics.reset();
  request.allow_auto_topic_creation = false;
  constexpr std::int16_t first_with_topic_ids = 10;
  cluster_.call(any_node, cluster_call(request, first_with_topic_ids, 12),
                [this, started = RouteClock::now(),
                 callers = std::exchange(waiting_, {})](const CallResult& result) mutable {
                  // The pause grows with the cost of the request, which is large in a large
                  // cluster.
                  const auto took = std::chrono::ceil<milliseconds>(RouteClock::now() - started);
                  cluster_.after(std::clamp(took, shortest_refresh_pause, longest_refresh_pause),
                                 [this] { send_refresh(); });
                  const Refresh refreshed = adopt(result);
                  if (hooks_.on_refresh) hooks_.on_refresh(refreshed);
                  for (Refreshed& caller : callers) caller(refreshed);
                });
}

Routes::Refresh Routes::adopt(const CallResult& result) {
  if (!result) return std::unexpected(result.error());
  const auto response = decode_response<protocol::MetadataResponse>(result, "a broker");
  if (!response) return std::unexpected(CallFailure{response.error()});
  auto next = std::make_shared<Topology>(to_topology(*response, topology().get()));
  next->source = result->node;
  for (auto& [node, broker] : next->brokers) {
    broker.advertised = broker.address;
    broker.address = cluster_.real_address(node, broker.advertised);
  }
  if (next->brokers.empty()) {
    return std::unexpected(CallFailure{{Cause::unreachable, "the cluster lists no live broker"}});
  }
  if (hooks_.vet) {
    if (auto usable = hooks_.vet(*next); !usable)
      return std::unexpected(CallFailure{usable.error()});
  }
  std::map<std::int32_t, Address> live;
  for (const auto& [node, broker] : next->brokers) live.emplace(node, broker.address);
  cluster_.set_brokers(std::move(live));
  const std::lock_guard lock(mutex_);
  topology_ = next;
  return next;
}

struct Routes::GroupCall {
  std::string group;
  ClusterCall call;
  CallDone done;
  RouteClock::time_point deadline;
  int lookups = 0;

  [[nodiscard]] milliseconds time_left() const {
    return std::chrono::ceil<milliseconds>(deadline - RouteClock::now());
  }
};

void Routes::call_coordinator(std::string group, ClusterCall call, CallDone done) {
  const auto deadline = RouteClock::now() + call.timeout;
  cluster_.post([this, pending = std::make_shared<GroupCall>(GroupCall{
                           std::move(group), std::move(call), std::move(done), deadline})] {
    route(pending);
  });
}

void Routes::route(const std::shared_ptr<GroupCall>& call) {
  const auto cached = coordinators_.find(call->group);
  if (cached == coordinators_.end()) return look_up(call);
  if (const auto known = topology(); known && !known->brokers.contains(cached->second.node)) {
    return look_up(call);
  }
  cached->second.used = RouteClock::now();
  send(call, cached->second.node, true);
}

void Routes::forget_idle_coordinators() {
  const auto oldest = RouteClock::now() - idle_;
  if (std::erase_if(coordinators_, [&](const auto& one) { return one.second.used < oldest; }) != 0)
    coordinators_.rehash(0);
  is_forgetting_ = !coordinators_.empty();
  if (is_forgetting_) cluster_.after(idle_ / 5, [this] { forget_idle_coordinators(); });
}

void Routes::look_up(const std::shared_ptr<GroupCall>& call) {
  ++call->lookups;
  // Version 3 is the last with a single key. The callback keeps the key alive.
  ClusterCall find = cluster_call(protocol::FindCoordinatorRequest{.key = call->group}, 1, 3);
  find.timeout = call->time_left();
  find.client_id = call->call.client_id;
  cluster_.call(any_node, std::move(find), [this, call](const CallResult& result) {
    if (!result) {
      CallFailure failure = result.error();
      failure.sent = false;  // only the lookup was
      return call->done(std::unexpected(std::move(failure)));
    }
    const auto found =
        protocol::decode<protocol::FindCoordinatorResponse>(result->body(), result->version);
    if (found && found->error_code == 0 && found->node_id >= 0) {
      cluster_.learn_broker(found->node_id,
                            {std::string(found->host), static_cast<std::uint16_t>(found->port)});
      if (coordinators_.size() >= coordinators_cached_max) coordinators_.clear();
      coordinators_[call->group] = {found->node_id, RouteClock::now()};
      if (!is_forgetting_) forget_idle_coordinators();
      // Keeps Topology::coordinator_of in step, also when this lookup created the offsets topic.
      const auto known = topology();
      const bool behind = known && known->coordinator_of(call->group) != found->node_id;
      if (behind && (call->lookups > 1 || known->find("__consumer_offsets") != nullptr)) refresh();
      return send(call, found->node_id, false);
    }
    const bool passing = found && protocol::retriable(protocol::Error{found->error_code});
    if (passing && call->lookups < lookup_attempts && call->time_left() > 2 * lookup_pause) {
      return cluster_.after(lookup_pause, [this, call] { route(call); });
    }
    send(call, any_node, false);
  });
}

void Routes::send(const std::shared_ptr<GroupCall>& call, std::int32_t node, bool cached) {
  call->call.timeout = call->time_left();
  cluster_.call(node, call->call, [this, call, cached](CallResult&& result) {
    if (!result && result.error().cause != Cause::too_old && !result.error().is_throttled()) {
      coordinators_.erase(call->group);
      if (cached && !result.error().sent && call->time_left().count() > 0) return look_up(call);
    }
    call->done(std::move(result));
  });
}

void Routes::coordinator_moved(std::string group) {
  cluster_.post([this, group = std::move(group)] { coordinators_.erase(group); });
}

}  // namespace muster::client
