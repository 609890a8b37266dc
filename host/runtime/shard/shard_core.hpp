// What the parts of a shard share, and all that they may ask of it. The parts have no locks: unless
// a method in this folder is marked otherwise, it runs in the shard's turn.
#pragma once

#include "runtime/kafka_error.hpp"
#include "runtime/life.hpp"
#include "runtime/shard/deadlines.hpp"
#include "runtime/shard/serial_queue.hpp"
#include "runtime/stored_request.hpp"

namespace muster::host {

struct ShardRequest {
  PendingRequest pending;
  const ApiClaimants* api;
};

// The error for the requests of a shard that was unloaded because of `cause`.
inline Error error_after_unload(muster_code cause) {
  return cause == MUSTER_FENCED ? Error::not_coordinator : Error::coordinator_not_available;
}

class ShardCore {
 public:
  using Lane = SerialQueue::Lane;
  using Pace = SerialQueue::Pace;

  ShardCore(const SpaceContext& its_space, std::uint32_t its_index, Shard& shard)
      : space(its_space),
        index(its_index),
        queue(*its_space.executor, [this] { recover(); }),
        deadlines(its_space, shard, queue) {}
  virtual ~ShardCore() = default;

  // Returns the incarnation, or null unless the shard is active.
  virtual Life* serving() const = 0;
  virtual void refuse(const ShardRequest& request, Error error, std::string_view why) const = 0;
  // Unloads the shard, which destroys its Life and every ProtocolShard.
  virtual void fail(muster_code code, std::string_view why) = 0;
  // After an exception, the state in memory may be half changed, so it is loaded again.
  virtual void recover() = 0;
  // Carries out what a callback without a request has decided. Returns false if the decision was
  // rejected, or if the shard has failed.
  virtual bool carry_out(ProtocolShard& by, const char* callback) = 0;
  // Asks an optional callback for a decision and carries it out.
  template <class Callback, class... Arguments>
  bool run(ProtocolShard& by, Callback callback, const char* name, Arguments... arguments) {
    return !offers(by.protocol.table, callback) ||
           (by.life.ask(by, callback, name, arguments...) && carry_out(by, name));
  }
  // Whether another host could take the shard without this one knowing.
  bool is_shared() const { return leased_until_ms.load(std::memory_order_relaxed) != no_deadline; }
  // [any] Without a lease, another host may have the shard and expel its members.
  bool has_lease() const {
    const std::int64_t until_ms = leased_until_ms.load(std::memory_order_relaxed);
    return until_ms == no_deadline || space.clock->monotonic_ms() < until_ms;
  }

  const SpaceContext& space;
  const std::uint32_t index;
  SerialQueue queue;
  Deadlines deadlines;
  std::atomic<std::int64_t> leased_until_ms{no_deadline};
};

}  // namespace muster::host
