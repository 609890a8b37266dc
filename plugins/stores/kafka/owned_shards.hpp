// The shards of one space that this host owns or is taking.
//
// A shard that becomes wanted is claimed at once, in parallel with the others, and one that is no
// longer wanted is released. After a loss, a wanted shard is claimed again only when `confirm` has
// called back, so a deposed host cannot keep taking a shard from its owner. Until then the host
// keeps its copy of the state, which the next take restores if the log has lost it. A shard that is
// damaged and has no copy is only read, until an operator has replaced it.
//
// The host serves a shard while the log is owned and its lease lasts.
//
// Only the store's thread may use this, and it must outlive that thread.
#pragma once

#include <map>
#include <set>

#include <base/log_throttle.hpp>
#include <muster/sdk/store.hpp>

#include "log/lease.hpp"
#include "log/shard_log.hpp"
#include "store_metrics.hpp"
#include "topic/state_topic.hpp"
#include "topic/stored_ends.hpp"

namespace muster::kafka_store {

class OwnedShards {
 public:
  struct Hooks {
    // A shard whose lease is renewed after its end is gained again, with the same epoch.
    std::function<void(std::uint32_t shard, std::uint64_t epoch)> gained;
    std::function<void(std::uint32_t shard)> lost;  // only after `gained`
    // Reports that a wanted shard was lost or could not be taken.
    std::function<void(const sdk::Failure&)> failed;
    // Runs the task once `want` has been told the current assignment, or never.
    std::function<void(client::Cluster::Task)> confirm;
    // As muster_sharing_events has them.
    std::function<void(std::uint32_t shard, std::int64_t until_us, std::int64_t earlier_until_us)>
        leased;
    std::function<void(std::uint32_t shard, bool is_damaged)> damaged;
  };

  OwnedShards(const sdk::Host& host, StateTopic& topic, std::uint32_t count, LogSettings settings,
              Hooks hooks);

  void want(std::uint32_t shard, bool wanted);
  // The table that `want` was last told had arrived at `table_at`, and was in force at `at`.
  void renew(Lease::Time at, Lease::Time table_at);
  // Gives up all shards at once, without an event, and fails their unfinished commits.
  void close();
  // As `close`, but first gives the logs a moment for their last check, and longer for a repair.
  void release_all(client::Cluster::Task done);
  // Call it each second. It looks for later claims, for harm to the logs and for ended leases.
  void tick();
  // Writes every owned shard again.
  void repair_all(std::string_view harm);
  // Takes every wanted shard again, since the topic is another one.
  void retake_all(const std::string& why);

  void commit(std::uint32_t shard, std::uint64_t epoch, EncodedCommit commit, CommitCallback done);
  void load(std::uint32_t shard, std::uint64_t epoch, StateCallback done);

  [[nodiscard]] bool serves(std::uint32_t shard) const { return shards_[shard].is_served; }
  [[nodiscard]] Tenures tenures() const;  // of the shards that are served and need no repair
  [[nodiscard]] bool serves_all() const;
  [[nodiscard]] bool serves_none_of_its_own() const;  // false if it is to own none
  [[nodiscard]] StoreMetrics& metrics() { return metrics_; }

 private:
  struct Shard {
    std::unique_ptr<ShardLog> log;
    std::optional<StateCopy> copy;  // while there is no log
    Lease lease;
    Tenure tenure;
    std::int64_t earlier_until_us = 0;  // the end of earlier leases on the host's clock
    bool wanted = false;
    bool gained = false;
    bool is_served = false;  // between the hooks `gained` and `lost`
    bool is_damaged = false;
    bool is_harmed = false;  // the log is known to lack what this host has in memory
    bool releasing = false;
    std::uint64_t turn = 0;  // rises with each change of `wanted`, which cancels a pending retake
    std::chrono::milliseconds pause{0};  // before the next retake
    Partition::Clock::time_point gained_at{};

    // Whether only this host's memory has the state.
    [[nodiscard]] bool is_at_risk() const {
      return (log && log->is_repairing()) || (is_harmed && !is_damaged);
    }
  };

  void take(std::uint32_t index);
  void retire(std::uint32_t index);
  void abandon_repair(std::uint32_t index);
  void await_releases(Lease::Time since, client::Cluster::Task done);
  LogEvents events_of(std::uint32_t index);
  void gained(std::uint32_t index, std::uint64_t epoch, LogEvents::Duration elapsed);
  void follow_lease(std::uint32_t index);
  void follow_earlier_leases(std::uint32_t index);
  void give_lease_up(std::uint32_t index, const StateCopy& last);
  void lost(std::uint32_t index, const Loss& loss);
  void report_loss(std::uint32_t index, const Loss& loss, bool was_gained);
  void set_damaged(std::uint32_t index, bool is_damaged);
  void retake(std::uint32_t index, LossCause cause);
  void await_replacement(std::uint32_t index);
  void poll(Partition::Edge edge);
  void scrub();

  const sdk::Host host_;
  StateTopic& topic_;
  LogSettings settings_;
  const Hooks hooks_;
  StoreMetrics metrics_;
  std::vector<Shard> shards_;
  std::uint64_t ticks_ = 0;
  int releases_in_flight_ = 0;
  bool is_closing_ = false;
  std::uint32_t scrubbed_ = 0;                                // the last shard
  std::set<std::pair<std::int32_t, Partition::Edge>> polls_;  // ListOffsets in flight, by leader
  std::map<LossCause, base::LogThrottle> failure_logs_;
};

// Returns a text for a claim that names `who` and that no other claim has.
[[nodiscard]] std::string unique_claimant(std::string_view who);

}  // namespace muster::kafka_store
