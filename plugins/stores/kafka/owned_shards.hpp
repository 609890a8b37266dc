// The shards of one space that this host owns or is taking.
//
// A shard that becomes wanted is claimed at once, in parallel with the others, and one that is no
// longer wanted is released. After a loss, a wanted shard is claimed again only when `confirm` has
// called back, so a deposed host cannot keep taking a shard from its owner.
//
// Only the store's thread may use this, and it must outlive that thread.
#pragma once

#include <map>
#include <set>

#include <base/log_throttle.hpp>
#include <muster/sdk/store.hpp>

#include "log/shard_log.hpp"
#include "store_metrics.hpp"
#include "topic/state_topic.hpp"

namespace muster::kafka_store {

class OwnedShards {
 public:
  struct Hooks {
    std::function<void(std::uint32_t shard, std::uint64_t epoch)> gained;
    std::function<void(std::uint32_t shard)> lost;  // only after `gained`
    // Reports that a wanted shard was lost or could not be taken.
    std::function<void(const sdk::Failure&)> failed;
    // Runs the task once `want` has been told the current assignment, or never.
    std::function<void(client::Cluster::Task)> confirm;
  };

  OwnedShards(const sdk::Host& host, StateTopic& topic, std::uint32_t count, LogSettings settings,
              Hooks hooks);

  void want(std::uint32_t shard, bool wanted);
  // Gives up all shards at once, without an event, and fails their unfinished commits.
  void close();
  // Call it each second. It asks each leader for the ends of the logs, which shows later claims.
  void tick();

  void commit(std::uint32_t shard, std::uint64_t epoch, EncodedCommit commit, CommitCallback done);
  void load(std::uint32_t shard, std::uint64_t epoch, StateCallback done);

  [[nodiscard]] bool owns(std::uint32_t shard) const { return shards_[shard].gained; }
  [[nodiscard]] bool owns_all() const;
  [[nodiscard]] StoreMetrics& metrics() { return metrics_; }

 private:
  struct Shard {
    std::unique_ptr<ShardLog> log;
    bool wanted = false;
    bool gained = false;
    bool releasing = false;
    std::uint64_t turn = 0;  // rises with each change of `wanted`, which cancels a pending retake
    std::chrono::milliseconds pause{0};  // before the next retake
    Partition::Clock::time_point gained_at{};
  };

  void take(std::uint32_t index);
  void gained(std::uint32_t index, std::uint64_t epoch, LogEvents::Duration elapsed);
  void lost(std::uint32_t index, const Loss& loss);
  void retake(std::uint32_t index, LossCause cause);

  const sdk::Host host_;
  StateTopic& topic_;
  const LogSettings settings_;
  const Hooks hooks_;
  StoreMetrics metrics_;
  std::vector<Shard> shards_;
  std::set<std::int32_t> polled_leaders_;  // those with a ListOffsets request in flight
  std::map<LossCause, base::LogThrottle> failure_logs_;
};

}  // namespace muster::kafka_store
