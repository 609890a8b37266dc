// Threads for slow work: assignors, regular expressions, shard loading and slow requests. Any
// thread.
//
// Each assignor and each SlowLane has a lane, and all other jobs share one. A lane admits a limited
// number of jobs at a time, in order, and every admitted job gets a thread, so no lane delays
// another. Threads are started on demand and last until stop().
//
// While slow runs hold half of an assignor's workers, its waiting jobs take turns on spare ones.
// So groups for which it hangs do not hold up the others (docs/decisions/running-assignors.md).
#pragma once

#include "runtime/ports.hpp"
#include "runtime/time_slice.hpp"

#include <chrono>
#include <condition_variable>
#include <deque>
#include <map>
#include <mutex>
#include <thread>
#include <vector>

namespace muster::host {

class WorkerPool {
 public:
  // How many workers of a lane may hang at one time before no more are replaced.
  static constexpr std::size_t written_off_max = 8;
  // The limit of an assignor's lane, unless `workers` is higher.
  static constexpr std::size_t assignor_workers = 8;
  // How many workers of an assignor one group may occupy, including abandoned ones.
  static constexpr std::size_t group_workers = 3;
  // The same for all suspect groups together.
  static constexpr std::size_t suspect_workers = assignor_workers / 2;
  static constexpr std::size_t spare_workers = 4;
  // Spare workers with slow runs that cannot be ended are replaced, up to this many in all.
  static constexpr std::size_t spare_workers_max = 32;
  // How often a job gets a spare worker. Each turn is twice as long as the one before.
  static constexpr int turns_max = 3;
  static constexpr std::chrono::seconds usual_slice{1};

  // `workers` is the limit of the shared lane. A run is slow after `slice`, which is also the
  // length of a first turn. Without it, there are no spare workers.
  explicit WorkerPool(std::size_t workers, TimeSlice::Duration slice = {});
  ~WorkerPool();
  WorkerPool(const WorkerPool&) = delete;
  WorkerPool& operator=(const WorkerPool&) = delete;

  void run(std::shared_ptr<Job> job);
  void abandon(const std::shared_ptr<Job>& job);
  // Starts no more jobs and waits for those that run, written off or not: what they run in goes
  // next. How long that may take is the caller's business.
  void stop();
  // Workers that are past their deadline right now.
  std::size_t written_off() const;
  // Whether the calling thread belongs to a pool.
  static bool is_current();

 private:
  struct Waiting {
    std::shared_ptr<Job> job;
    int turns = 0;  // that it has used up
  };
  struct Admitted {
    std::chrono::steady_clock::time_point since;
    int turns = 0;
    bool is_spare = false;
    bool is_abandoned = false;
    TimeSlice slice;
  };
  struct Lane {
    using Queue = std::deque<Waiting>;

    Queue waiting;
    std::map<const Job*, Admitted> admitted;
    std::size_t workers = 0;  // as in JobLane

    std::size_t abandoned() const;
    bool has_room_for_group(const JobLane& of) const;
    // The newest of the jobs with the fewest turns that may have a spare worker, or the end.
    Queue::iterator next_for_spare();
  };

  void work();
  // Admits what the lane has room for, and erases the lane if it is unused. Requires `mutex_`.
  void admit(const void* assignor);
  // Hands out spare workers, and limits the turns on them. Requires `mutex_`, as does the next.
  void share_spares(Lane& lane);
  Lane::Queue::iterator give_worker(Lane& lane, const Lane::Queue::iterator& job, bool is_spare);
  void revisit_lanes();
  // Takes an admitted job out of its lane. Requires `mutex_`.
  void release(const Job& job);

  const std::size_t workers_;
  const TimeSlice::Duration slice_;
  mutable std::mutex mutex_;  // Guards the members below.
  std::condition_variable changed_;
  std::map<const void*, Lane> lanes_;       // by JobLane::assignor
  std::deque<std::shared_ptr<Job>> ready_;  // admitted, but not yet running
  std::size_t admitted_ = 0;
  std::vector<std::thread> threads_;
  bool stopping_ = false;
  std::jthread ticker_;  // notices slow runs; starts when a group first has to wait
};

}  // namespace muster::host
