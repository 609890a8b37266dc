// The offloads of a shard. One runs at a time per key, and the newest request for that key waits.
#pragma once

#include "runtime/offload.hpp"
#include "runtime/shard/shard_core.hpp"

namespace muster::host {

class Offloads {
 public:
  explicit Offloads(ShardCore& shard) : shard_(shard) {}

  // Starts those of its decision. `caller` is the request that was decided, or null.
  void start(const Life& life, const PendingRequest* caller);
  void on_due(std::uint64_t id);
  // Forgets the incarnation's offloads but arms their deadlines again: a worker that hangs must
  // still be replaced, or the pool would lose it for good.
  void abort();
  void discard() { jobs_.clear(); }
  std::uint32_t waiting() const { return waiting_; }  // [any]

 private:
  struct Running {
    std::uint64_t id = 0;
    std::optional<OffloadRequest> again;
  };

  static ShardToken token_of(std::uint64_t id) { return {ShardToken::Kind::offload, 0, id}; }
  void start_job(const Life& life, OffloadRequest request, Inquiry inquiry = {});
  // Asks for the verdicts that the job missed, and then repeats it with new input.
  void settle(std::uint64_t id);
  void repeat(std::uint64_t id, Inquiry inquiry);
  void finish(std::uint64_t id, const OffloadOutcome& outcome);

  ShardCore& shard_;
  std::map<std::pair<std::uint32_t, std::string>, Running> running_;  // by plugin and key
  std::map<std::uint64_t, std::shared_ptr<OffloadJob>> jobs_;  // by id, also of past incarnations
  std::uint64_t last_id_ = 0;
  std::atomic<std::uint32_t> waiting_{0};
};

}  // namespace muster::host
