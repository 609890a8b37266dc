// Loads a shard's incarnations on a worker, one at a time. The store requires that, and an
// incarnation that closes withdraws its group configs, which would remove those of a newer one too.
#pragma once

#include "runtime/shard/shard_core.hpp"

namespace muster::host {

class ShardLoader {
 public:
  using Done = std::function<void(std::unique_ptr<Life>, const LoadResult&)>;

  // `done` runs in the shard's turn, for the last `start` only.
  ShardLoader(ShardCore& shard, Done done) : shard_(shard), done_(std::move(done)) {}

  void start(std::uint64_t epoch) {
    started_us_ = shard_.space.clock->monotonic_us();
    wanted_epoch_ = epoch;
    ++number_;
    if (!is_running_) run();
  }
  void cancel() { wanted_epoch_.reset(); }
  std::int64_t elapsed_us() const { return shard_.space.clock->monotonic_us() - started_us_; }

 private:
  struct Load : Job {
    Load(ShardLoader& by, std::unique_ptr<Life> empty) : loader(by), life(std::move(empty)) {}
    void run() override {
      LoadResult result{MUSTER_INTERNAL, "the load failed unexpectedly"};
      base::survive("the load of a shard", [&] { result = life->load(); });
      Task event = [&by = loader, loaded = std::move(life), how = std::move(result)]() mutable {
        by.finish(std::move(loaded), how);
      };
      loader.shard_.queue.push(ShardCore::Lane::urgent, std::move(event), ShardCore::Pace::slow);
    }
    ShardLoader& loader;
    std::unique_ptr<Life> life;
  };

  void run() {
    shard_.space.executor->run(std::make_shared<Load>(
        *this, std::make_unique<Life>(shard_.space, shard_.index, number_, *wanted_epoch_)));
    is_running_ = true;
  }
  void finish(std::unique_ptr<Life> life, const LoadResult& result) {
    is_running_ = false;
    if (!wanted_epoch_) return;
    if (life->number == number_) return done_(std::move(life), result);
    life.reset();
    run();
  }

  ShardCore& shard_;
  const Done done_;
  std::optional<std::uint64_t> wanted_epoch_;
  std::uint64_t number_ = 0;  // of the newest incarnation
  bool is_running_ = false;   // perhaps for an incarnation that is no longer wanted
  std::int64_t started_us_ = 0;
};

}  // namespace muster::host
