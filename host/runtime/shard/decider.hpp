// Takes a decision through its steps: ask the protocol, check, replay, commit, start the effects,
// respond. It owns the parts in which the effects are in flight.
#pragma once

#include <base/log_throttle.hpp>
#include "runtime/shard/offloads.hpp"
#include "runtime/shard/parked_requests.hpp"

namespace muster::host {

class Decider {
 public:
  explicit Decider(ShardCore& shard) : shard_(shard) {}

  void serve(Life& life, ShardRequest request);
  bool carry_out(ProtocolShard& by, const char* callback);  // as ShardCore::carry_out
  void on_due(const ShardToken& token);
  void refuse_parked(Error error, std::string_view why) { parked_.refuse_all(error, why); }
  // Ends all that the incarnation has in flight, and refuses the requests among it.
  void abort(Error error, std::string_view why);
  // Releases all that belongs to plugins, without responding.
  void discard() {
    commits_.discard();
    offloads_.discard();
    parked_.discard();
  }
  std::uint32_t offloads_waiting() const { return offloads_.waiting(); }  // [any]

 private:
  // `owner` owns the id but has not served this request. It may be GroupDirectory::nobody.
  void decide(ProtocolShard& by, ShardRequest request, int owner);
  // If the decision does not fit in one batch of the store, logs and returns a message.
  std::optional<std::string> oversize_batch(const ProtocolShard& by, const char* callback);
  // Replays and commits a checked decision and starts its effects. After an error the shard has
  // failed, and `life` is gone.
  muster_code apply(Life& life, const muster_request* caller);

  ShardCore& shard_;
  OutgoingCalls calls_{shard_};
  CommitPipeline commits_{shard_, calls_};
  ParkedRequests parked_{shard_, commits_};
  Offloads offloads_{shard_};
  base::LogThrottle oversize_log_;
};

}  // namespace muster::host
