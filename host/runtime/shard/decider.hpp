// Takes a decision through its steps: ask the protocol, check, replay, commit, start the effects,
// respond. It owns the parts in which the effects are in flight.
#pragma once

#include <base/log_throttle.hpp>
#include "runtime/shard/disconnects.hpp"
#include "runtime/shard/held_heartbeats.hpp"
#include "runtime/shard/held_requests.hpp"
#include "runtime/shard/offloads.hpp"
#include "runtime/shard/parked_requests.hpp"

namespace muster::host {

class Decider {
 public:
  explicit Decider(ShardCore& shard) : shard_(shard) {}

  void on_loaded(Life& life);
  // Writes or deletes the mark. Returns false if the shard has failed, and `life` is gone.
  [[nodiscard]] bool store_relay_mark(Life& life, bool is_marked);
  void serve(ShardRequest request) {  // requires an active shard
    Attempt first{std::move(request)};
    attempt(first);
  }
  bool carry_out(ProtocolShard& by, const char* callback);  // as ShardCore::carry_out
  void on_due(const ShardToken& token);
  void on_timer(const Deadlines::Timer& timer);
  void release_heartbeat(std::uint64_t connection) { heartbeats_.release(connection); }
  // The members' next heartbeats name their new disconnect timeouts.
  void reconfigured(std::string_view group) { disconnects_.forget(group); }
  void refuse_waiting(Error error, std::string_view why) {
    heartbeats_.refuse_all(error, why);
    disconnects_.clear();
    parked_.refuse_all(error, why);
    held_.refuse_all(error, why);
  }
  // Served later, its requests would leave behind what lasts as long as the connection.
  void disconnected(std::uint64_t connection, ClosedBy closed_by) {
    held_.refuse(connection, Error::not_coordinator, "the connection is closing");
    heartbeats_.disconnected(connection);
    disconnects_.disconnected(connection, closed_by);
  }
  // Ends all that the incarnation has in flight, and refuses the requests among it.
  void abort(Error error, std::string_view why);
  // Releases all that belongs to plugins, without responding.
  void discard() {
    commits_.discard();
    offloads_.discard();
    parked_.discard();
    held_.discard();
    heartbeats_.discard();
  }
  std::uint32_t offloads_waiting() const { return offloads_.waiting(); }  // [any]

 private:
  // How a step has left the request.
  enum class Step : std::uint8_t { passed, finished, held };

  void attempt(Attempt& attempt);
  Step route(Life& life, Attempt& attempt);
  // The steps before the group's own protocol: check_join, and a protocol that screens the API.
  Step admit(Life& life, Attempt& attempt);
  // `is_start` selects the protocols with `checks_starts`, or else the others.
  Step check_join(Life& life, Attempt& attempt, bool is_start, Error& verdict);
  // `owner` owns the id but has not served this request. It may be GroupDirectory::nobody.
  Step decide(ProtocolShard& by, Attempt& attempt, int owner);
  Step refuse(const Attempt& attempt, Error error, std::string_view why) const;
  void on_reply(const ShardToken& token, OutgoingCalls::Reply reply, Inquiry inquiry);
  // If the decision does not fit in one batch of the store, logs and returns a message.
  std::optional<std::string> oversize_batch(const ProtocolShard& by, const char* callback);
  // Replays and commits a checked decision and starts its effects. After an error the shard has
  // failed, and `life` is gone.
  muster_code apply(Life& life, const PendingRequest* pending);

  ShardCore& shard_;
  OutgoingCalls calls_{shard_, [this](const ShardToken& token, OutgoingCalls::Reply reply) {
                         on_reply(token, std::move(reply), {});
                       }};
  CommitPipeline commits_{shard_, calls_};
  ParkedRequests parked_{shard_, commits_};
  HeldRequests held_{shard_, [this](Attempt& held) { attempt(held); }};
  HeldHeartbeats heartbeats_{shard_, [this](ShardRequest held) { serve(std::move(held)); }};
  Disconnects disconnects_{shard_};
  Offloads offloads_{shard_};
  base::LogThrottle oversize_log_;
};

}  // namespace muster::host
