// Sends a shard's batches to the store and then to the mirror, in order. Whatever leaves the shard
// waits here until the batches before it are durable. Too much uncommitted data stalls the queue.
#pragma once

#include <variant>

#include "runtime/shard/outgoing_calls.hpp"

namespace muster::host {

class CommitPipeline {
 public:
  struct Response {
    ShardRequest request;
    OwnedAnswer answer;
  };
  struct Close {
    std::uint64_t connection;
  };
  using Output = std::variant<Response, OutgoingCalls::Call, Close>;

  CommitPipeline(ShardCore& shard, OutgoingCalls& calls) : shard_(shard), calls_(calls) {}

  // Commits the records of the life's decision. If the store fails at once, the shard has failed
  // too, and the result is the store's error.
  [[nodiscard]] muster_code commit(Life& life);
  void send(Output output);
  void respond(ShardRequest request, Answer answer);  // copies nothing unless it must wait
  // Refuses the held responses and forgets the incarnation's batches.
  void abort(Error error, std::string_view why);
  void discard() { held_.clear(); }

 private:
  // A batch that is not durable yet, or is and waits for those before it.
  struct Uncommitted {
    std::int64_t started_ms = 0;
    std::size_t bytes = 0;
    std::vector<MirrorRecord> mirrored{};
    bool is_done = false;
    bool awaits_mirror = false;
  };
  struct Commit;

  bool durable() const { return durable_batch_ == queued_batch_; }
  Uncommitted& uncommitted(std::uint64_t batch);
  static void commit_done(void* owner, muster_code code);
  void committed(const Commit& commit);
  void mirror_stored();
  void release_durable();
  void release(Output output);
  void refuse_held(std::uint64_t from_batch, Error error, std::string_view why);

  ShardCore& shard_;
  OutgoingCalls& calls_;
  std::uint64_t life_ = 0;  // the number of the incarnation that the batches belong to, or 0
  std::uint64_t queued_batch_ = 0;
  std::uint64_t durable_batch_ = 0;
  std::uint64_t mirrored_batch_ = 0;     // the last one that was handed to the mirror
  std::deque<Uncommitted> uncommitted_;  // from durable_batch_ + 1 to queued_batch_
  std::size_t uncommitted_bytes_ = 0;
  std::deque<std::pair<std::uint64_t, Output>> held_;  // with the batch that each waits for
  std::vector<muster_record> records_;                 // reused by every commit
};

}  // namespace muster::host
