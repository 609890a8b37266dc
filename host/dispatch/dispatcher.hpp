// From a request to whoever answers it: the host itself, the broker plugin, or the shard of a key.
//
// Threads: [any] after `open`; nothing here is written afterwards but counters and caches.
#pragma once

#include "dispatch/api_table.hpp"
#include "dispatch/mirror_hint.hpp"
#include "dispatch/route_parts.hpp"
#include "dispatch/upstream_versions.hpp"
#include "runtime/shard.hpp"

#include <base/log_throttle.hpp>

#include <bitset>
#include <deque>
#include <expected>
#include <functional>
#include <map>
#include <set>

namespace muster::host {

class ApiVersions;
class FindCoordinator;
class GroupSelection;

// The shards that a connection's requests reached, so that they hear of its end.
using TouchedShards = std::map<const Space*, std::vector<bool>>;

struct DispatcherParts {
  Broker broker;
  Metadata* metadata = nullptr;
  std::atomic<std::uint64_t>* request_ids = nullptr;
  const ApiVersions* api_versions = nullptr;
  FindCoordinator* find_coordinator = nullptr;
  std::function<void(std::uint64_t)> close_connection;
  Verdicts* verdicts = nullptr;  // null unless the broker can ask
  // Names this process in the handles of its clients. If it is empty, they get none.
  std::string handle_prefix{};
};

// [any] Takes the requests for shards if other hosts own some of them (host/dispatch/cluster).
class ShardRouter {
 public:
  virtual ~ShardRouter() = default;
  struct Target {
    Space& space;
    std::uint32_t shard;
    const ApiClaimants& api;
    // Whether `disconnected` is still to come for the request's connection. If that is not certain,
    // the request is refused unless `connected` was called for it and `disconnected` was not.
    bool is_connected;
  };
  virtual void submit(const Target& target, const muster_request& request, ReplyTo to) = 0;
  virtual void connected(const muster_request& request) = 0;
  virtual void disconnected(std::uint64_t connection, ClosedBy closed_by) = 0;
  virtual void release_heartbeat(std::uint64_t connection) = 0;
  // Returns false if the id is not that of another host's client.
  virtual bool close_remote(std::uint64_t connection) = 0;
};

class Dispatcher : public Caller {
 public:
  explicit Dispatcher(DispatcherParts parts)
      : parts_(std::move(parts)), relays_(parts_.broker.relays()) {}

  // [control] While starting. Empty: fine; otherwise one sentence why not.
  [[nodiscard]] std::string add_space(Space& space);
  // [control] After the last space.
  [[nodiscard]] std::expected<void, std::string> finish();
  // [control] While starting. Declares an internal topic that receives no records.
  void add_unmirrored(const std::string& topic, Observer& observer) {
    mirror_hints_.emplace_back(topic, observer);
  }
  // [control] Before `finish`. Without a handler, the Reload API is unknown.
  using Handler = std::function<void(const muster_request&, ReplyTo)>;
  void on_reload(Handler handler) { reload_ = std::move(handler); }
  // [control] Before `finish`. Likewise for DescribeHosts. The handler gets only the requests of
  // callers that may describe the cluster; with a null `authorize`, all may.
  void on_describe_hosts(Handler handler, const muster_authorize_v1* authorize) {
    describe_hosts_ = std::move(handler);
    authorize_ = authorize;
  }
  // [control] While starting. Clients' requests must then be dispatched with `touched`.
  void set_router(ShardRouter& router) { router_ = &router; }
  // [control] While starting. Without it, slow calls run on the caller's thread.
  void set_executor(Executor& executor) { executor_ = &executor; }
  void set_limits(const RequestLimits& limits) { limits_ = limits; }

  // [control] While starting. SASL requests from this listener go to the broker.
  void add_sasl_listener(std::string name) { sasl_listeners_.insert(std::move(name)); }

  // [control] While starting, if upstream.groups is set.
  void set_selection(const GroupSelection& selection) { selection_ = &selection; }
  const GroupSelection* selection() const { return selection_; }

  const ApiTable& apis() const { return apis_; }
  // The version must be one that the table has (ApiVersions: any).
  void dispatch(const muster_request& request, ReplyTo to, TouchedShards* touched = nullptr);
  // Passes a request that got AnswerKind::relay to the broker. If it returns false, the request
  // must wait for another answer.
  [[nodiscard]] bool relay(const muster_request& request, ReplyTo to);
  void call(InternalCall call, ReplyTo to) override;
  // For a call that every shard serves: sends it to one shard, and merges such responses.
  void call_shard(const InternalCall& call, std::uint32_t shard, ReplyTo to);
  [[nodiscard]] bool join_shards(const InternalCall& call, const std::vector<muster_bytes>& parts,
                                 Buffer& out) const;
  void close_connection(std::uint64_t connection) override;
  void disconnected(std::uint64_t connection, const TouchedShards& touched,
                    ClosedBy closed_by = ClosedBy::host);
  // As Shard::release_heartbeat, on whichever host holds it.
  void release_heartbeat(std::uint64_t connection, const TouchedShards& touched);
  // Called with each new snapshot, before the shards are.
  void metadata_changed(const MetadataSnapshot& snapshot);
  Space* find_space(std::string_view name) const;
  std::vector<Space*> spaces() const;
  std::uint64_t next_request_id() const {
    return parts_.request_ids->fetch_add(1, std::memory_order_relaxed) + 1;
  }
  // False while the ACLs that would decide the request are missing or out of date.
  bool can_authorize(const muster_request& request) const;
  static constexpr std::string_view no_acls = "the coordinator has no current ACLs";
  Verdicts* verdicts() const { return parts_.verdicts; }
  // Returns nothing unless the broker asks for its clients' rights.
  std::string handle_for(std::uint64_t connection) const;
  // As muster_broker_v1.ask.
  void ask(const muster_request& client, std::span<const Question> questions, bool is_refresh,
           VerdictsDone done) const;

 private:
  struct SpaceEntry {
    Space* space;
    std::unique_ptr<std::atomic<bool>>
        ready;  // the topic exists: Kafka serves the space from then on
  };

  // A request, or a part of one, on its way.
  struct Passing {
    const ApiEntry& api;
    const muster_request& request;
    ReplyTo to;
    TouchedShards* touched;
  };

  muster_request request_of(const InternalCall& call) const;  // it points into `call`
  const std::string& creator_name(const ApiEntry& api) const;
  // dispatcher_built_in.cpp
  void serve_built_in(const ApiEntry& api, const muster_request& request, ReplyTo to);
  void serve_dropped(const muster_request& request, ReplyTo to, TouchedShards* touched);
  void describe_hosts(const muster_request& request, ReplyTo to);
  void relay_api_versions(const muster_request& request, ReplyTo to);
  // dispatcher_selection.cpp. The first two return false if the request goes on to its shard.
  bool divert(const Passing& whole, const RouteParts& routed);
  bool divert_config(const Passing& keyed, std::string_view group);
  bool is_for_fronted_node(const muster_request& request) const;
  void ask_upstream_versions(muster_request request, ReplyTo to);
  // dispatcher_verdicts.cpp
  // Calls `then` on any thread, with MUSTER_ALLOWED if the client has all of the rights.
  using Authorized = std::move_only_function<void(const muster_request&, std::uint8_t verdict)>;
  void authorize(const muster_request& request, std::vector<Question> rights, Authorized then,
                 Inquiry inquiry = {});
  void find_coordinator_for(const muster_request& request, ReplyTo to);

  void call_here(const InternalCall& call, ReplyTo to);
  void each_touched(const TouchedShards& touched, const std::function<void(Shard&)>& tell) const;
  void to_broker(const muster_request& request, ReplyTo to);
  void route(Passing whole);
  void fan_out(const Passing& whole, std::vector<RoutePart> routed);
  void to_each_shard(const Passing& whole, const RoutePart& part, std::uint32_t shard);
  // Returns false after refusing a request that exceeds a limit.
  bool admit(const muster_request& request, const ReplyTo& to, std::uint32_t copies = 1);
  void log_limit(const muster_request& request, const std::string& why);
  void to_part(const Passing& whole, const RoutePart& part, const ReplyTo& to);
  void to_group(Passing keyed);
  void to_resource(Passing keyed);
  void to_shard(Passing keyed, Space& space, std::uint32_t shard);
  void refuse(const Passing& passing, Error error, std::string_view why);
  bool join(const ApiEntry& api, const muster_request& request,
            const std::vector<muster_bytes>& parts, Buffer& out) const;
  bool ready(const Space& space) const;

  DispatcherParts parts_;
  bool relays_;
  std::set<std::string, std::less<>> sasl_listeners_;
  Handler reload_;
  Handler describe_hosts_;
  const muster_authorize_v1* authorize_ = nullptr;
  const GroupSelection* selection_ = nullptr;
  UpstreamVersions upstream_versions_;
  ShardRouter* router_ = nullptr;
  Executor* executor_ = nullptr;
  RequestLimits limits_;
  base::LogThrottle limit_log_;
  ApiTable apis_;
  std::deque<MirrorHint> mirror_hints_;
  std::vector<SpaceEntry> spaces_;
};

}  // namespace muster::host
