// Threads for slow work: assignors, regular expressions, shard loading and slow requests. Any
// thread.
//
// Each assignor and each SlowLane has a lane, and all other jobs share one. A lane admits a limited
// number of jobs at a time, in order, and every admitted job gets a thread, so no lane delays
// another. Threads are started on demand and last until stop().
#pragma once

#include "runtime/ports.hpp"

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

  // `workers` is the limit of the shared lane.
  explicit WorkerPool(std::size_t workers);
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
  struct Lane {
    std::deque<std::shared_ptr<Job>> waiting;
    std::map<const Job*, bool> admitted;  // true: abandoned
    std::size_t workers = 0;              // as in JobLane

    std::size_t abandoned() const;
    bool has_room_for_group(const JobLane& of) const;
  };

  void work();
  // Admits what the lane has room for, and erases the lane if it is unused. Requires `mutex_`.
  void admit(const void* assignor);
  // Takes an admitted job out of its lane. Requires `mutex_`.
  void release(const Job& job);

  const std::size_t workers_;
  mutable std::mutex mutex_;  // Guards the members below.
  std::condition_variable changed_;
  std::map<const void*, Lane> lanes_;       // by JobLane::assignor
  std::deque<std::shared_ptr<Job>> ready_;  // admitted, but not yet running
  std::size_t admitted_ = 0;
  std::vector<std::thread> threads_;
  bool stopping_ = false;
};

}  // namespace muster::host
