// Uses one shard as the host does, and keeps what the store must hold for it.
#pragma once

#include "author/store_check/store_driver.hpp"

#include <expected>

namespace muster::host::store_check {

void apply_batch(Contents& contents, std::uint64_t sequence, const Batch& batch);
// The error describes the first difference.
[[nodiscard]] std::expected<void, std::string> check_contents(const Contents& expected,
                                                              const Contents& loaded);

class ShardModel {
 public:
  ShardModel(StoreDriver& store, ShardId id) : store_(store), id_(std::move(id)) {}

  // Loads the shard at its latest epoch and takes the result as the model. As in the host, the next
  // sequence follows that of the last live record.
  const Contents& load();
  // Settles and loads. Fails the check unless the shard matches the model; `when` starts the
  // reason.
  void verify(const std::string& when);

  // Starts a commit with the next sequences, and applies it to the model.
  Commit& begin(Batch batch, std::function<void(muster_code)> on_done = {});
  // Waits until at most `in_flight` commits remain, and fails the check unless they succeed.
  void settle(std::size_t in_flight = 0);
  void write(Batch batch);

  [[nodiscard]] const ShardId& id() const { return id_; }
  [[nodiscard]] std::uint64_t epoch() const { return epoch_; }
  [[nodiscard]] std::uint64_t next_sequence() const { return next_sequence_; }

 private:
  StoreDriver& store_;
  ShardId id_;
  std::uint64_t epoch_ = 0;
  std::uint64_t next_sequence_ = 0;
  Contents contents_;
  std::deque<const Commit*> in_flight_;
};

// Opens a space and loads each of its shards.
[[nodiscard]] std::vector<ShardModel> open_shards(StoreDriver& store, const std::string& space,
                                                  std::uint32_t count);

}  // namespace muster::host::store_check
