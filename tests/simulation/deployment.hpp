// The hosts of a run as a world sees them: one host, or several that share a store and forward
// requests to each other (hosts/several_hosts.hpp). Tests only; one thread.
#pragma once

#include <memory>
#include <optional>
#include <vector>

#include "network.hpp"

namespace muster::simulation {

// With cuts, the only faults are those of links and hangs, and the hosts decide who steps aside.
enum class Hosts : std::uint8_t { one, several, several_without_fencing, several_with_cuts };

// In lockstep, links and changes of ownership take no time, and `inject_fault` spares the owners.
enum class Pace : std::uint8_t { free, lockstep };

class Deployment {
 protected:
  std::shared_ptr<Stage> stage_ = std::make_shared<Stage>();

 public:
  explicit Deployment(std::uint32_t shards) : shards_(shards) {}
  virtual ~Deployment() = default;
  Deployment(const Deployment&) = delete;
  Deployment& operator=(const Deployment&) = delete;

  std::uint32_t shards() const { return shards_; }
  std::uint32_t shard_of(std::string_view group) const;
  // The hosts that are neither paused nor stopped.
  const std::vector<SimHost*>& running() const { return running_; }
  bool has_posted() const;
  void jump_clock(std::uint64_t seed, std::int64_t max_ms) { stage_->jump_clock(seed, max_ms); }
  void hold_timers(bool holds) { stage_->holds_timers = holds; }
  // Reports a shard that a host serves although its store has lost it.
  void check_ownership() const;

  virtual Network& network() = 0;
  // Applies `change` to every host, including those that start later.
  virtual void on_every_host(std::function<void(SimHost&)> change) = 0;
  // Requires that no fault is in progress.
  virtual SimHost& owner_of(std::uint32_t shard) = 0;
  // Identifies the load of the group's shard that serves the current request, if one does.
  virtual std::optional<std::uint64_t> load_serving(std::string_view group) = 0;
  virtual void pass(std::int64_t ms);
  // The earliest time at which a host has something to do.
  virtual std::int64_t next_due() const;
  virtual void inject_fault() = 0;
  // Ends all faults.
  virtual void calm_down() = 0;
  // Loads the shard anew, on another host if there is one. Of the batches that wait, the first
  // `landed` become durable.
  virtual void reload(std::uint32_t shard, std::size_t landed) = 0;
  // Stops all hosts, so that none calls into a world that is being destroyed.
  virtual void stop() = 0;

  // The rest matters only with several hosts.
  virtual bool has_several_hosts() const { return false; }
  virtual void start_chaos() {}
  // Delivers messages between hosts or runs an event of one. Returns false if nothing is due.
  virtual bool step() { return false; }
  virtual bool is_connected() const { return true; }
  virtual void start_rolling_restart() {}
  virtual bool is_restarting() const { return false; }
  virtual void check_at_rest() {}
  // Disconnects all clients, and checks that nothing of them is left.
  virtual void check_end() {}

  testing::ManualClock& clock = stage_->clock;
  Trace& trace = stage_->trace;

 protected:
  std::vector<SimHost*> running_;

 private:
  std::uint32_t shards_;
};

std::unique_ptr<Deployment> deploy(const SimSettings& settings, Hosts hosts, Random& random,
                                   Pace pace = Pace::free);

// Fails the shard's oldest waiting commit, if it has one.
void fail_commit(SimHost& host, std::uint32_t shard, Random& random);

}  // namespace muster::simulation
