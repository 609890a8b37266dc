#include "net/worker_pool.hpp"

#include <base/survival.hpp>
#include <base/threads.hpp>

#include <algorithm>
#include <ranges>
#include <system_error>

// Null unless the process has jemalloc.
extern "C" [[gnu::weak]] int mallctl(const char* name, void* old_value, std::size_t* old_size,
                                     void* new_value, std::size_t new_size);

namespace muster::host {
namespace {

// An arena keeps freed memory for a while. Large requests go to one worker after another, so with
// an arena for each they would not reuse it, and the peak would be higher.
void share_arena_with_other_workers() {
  unsigned arena = 0;
  if (mallctl != nullptr) mallctl("thread.arena", nullptr, nullptr, &arena, sizeof arena);
}

constinit thread_local bool is_pool_thread = false;

}  // namespace

bool WorkerPool::is_current() { return is_pool_thread; }

std::size_t WorkerPool::Lane::abandoned() const {
  return static_cast<std::size_t>(
      std::ranges::count(admitted | std::views::values, true, &Admitted::is_abandoned));
}

bool WorkerPool::Lane::has_room_for_group(const JobLane& of) const {
  std::size_t of_group = 0;
  std::size_t suspects = 0;
  for (const Job* job : admitted | std::views::keys) {
    const JobLane other = job->lane();
    if (!of.group.empty() && other.group == of.group && other.options == of.options) ++of_group;
    if (of.is_suspect && other.is_suspect) ++suspects;
  }
  return of_group < group_workers && suspects < suspect_workers;
}

WorkerPool::Lane::Queue::iterator WorkerPool::Lane::next_for_spare() {
  auto best = waiting.end();
  int fewest = turns_max;
  for (auto at = waiting.end(); at != waiting.begin() && fewest > 0;) {
    if ((--at)->turns >= fewest) continue;
    const JobLane of = at->job->lane();
    if (of.group.empty() || of.is_suspect || !has_room_for_group(of)) continue;
    best = at;
    fewest = at->turns;
  }
  return best;
}

WorkerPool::WorkerPool(std::size_t workers, TimeSlice::Duration slice)
    : workers_(workers), slice_(slice) {
  while (threads_.size() < workers) threads_.emplace_back([this] { work(); });
}

WorkerPool::~WorkerPool() { stop(); }

void WorkerPool::stop() {
  std::deque<std::shared_ptr<Job>> dropped;
  std::vector<std::thread> joined;
  std::jthread ticker;
  {
    const std::lock_guard lock(mutex_);
    stopping_ = true;
    dropped.swap(ready_);
    for (auto& [assignor, lane] : lanes_) {
      for (Waiting& waiting : lane.waiting) dropped.push_back(std::move(waiting.job));
      lane.waiting.clear();
    }
    joined.swap(threads_);
    ticker.swap(ticker_);
  }
  changed_.notify_all();
  for (std::thread& thread : joined) thread.join();
}

std::size_t WorkerPool::written_off() const {
  const std::lock_guard lock(mutex_);
  std::size_t count = 0;
  for (const auto& [assignor, lane] : lanes_) count += lane.abandoned();
  return count;
}

void WorkerPool::work() {
  is_pool_thread = true;
  share_arena_with_other_workers();
  for (;;) {
    std::shared_ptr<Job> job;  // Destroyed outside the lock, because that may call a plugin.
    std::unique_lock lock(mutex_);
    changed_.wait(lock, [&] { return stopping_ || !ready_.empty(); });
    if (stopping_) return;
    job = std::move(ready_.front());
    ready_.pop_front();
    Lane& lane = lanes_.at(job->lane().assignor);
    Admitted& place = lane.admitted.at(job.get());
    TimeSlice::current = place.is_spare ? &place.slice : nullptr;
    lock.unlock();
    base::survive("a worker's job", [&job] { job->run(); });
    lock.lock();
    TimeSlice::current = nullptr;
    if (place.slice.has_ended && !place.is_abandoned && !stopping_) {
      lane.waiting.push_back({job, place.turns + 1});
    }
    release(*job);
  }
}

void WorkerPool::release(const Job& job) {
  const void* const assignor = job.lane().assignor;
  admitted_ -= lanes_[assignor].admitted.erase(&job);
  admit(assignor);
}

void WorkerPool::admit(const void* assignor) {
  if (stopping_) return;
  Lane& lane = lanes_[assignor];
  const std::size_t usual = assignor == nullptr ? workers_ : std::max(workers_, assignor_workers);
  const std::size_t limit =
      (lane.workers != 0 ? lane.workers : usual) + std::min(lane.abandoned(), written_off_max);
  const auto spares = static_cast<std::size_t>(
      std::ranges::count(lane.admitted | std::views::values, true, &Admitted::is_spare));
  for (auto at = lane.waiting.begin();
       at != lane.waiting.end() && lane.admitted.size() - spares < limit;) {
    at = lane.has_room_for_group(at->job->lane()) ? give_worker(lane, at, false) : at + 1;
  }
  const bool has_spares = slice_.count() != 0 && assignor != nullptr && lane.workers == 0;
  if (has_spares) share_spares(lane);
  const bool needs_ticker = has_spares && !lane.waiting.empty() && !ticker_.joinable();
  if (lane.admitted.empty() && lane.waiting.empty()) lanes_.erase(assignor);
  try {
    while (threads_.size() < admitted_) threads_.emplace_back([this] { work(); });
    if (needs_ticker) {
      ticker_ = base::start_periodic_thread(slice_ / std::chrono::milliseconds(4),
                                            [this](const std::stop_token&) { revisit_lanes(); });
    }
  } catch (const std::system_error&) {
    // At the process's thread limit, the job waits for an existing thread or for its deadline.
  }
}

WorkerPool::Lane::Queue::iterator WorkerPool::give_worker(Lane& lane,
                                                          const Lane::Queue::iterator& job,
                                                          bool is_spare) {
  Admitted& place = lane.admitted[job->job.get()];
  place.since = std::chrono::steady_clock::now();
  place.turns = job->turns;
  place.is_spare = is_spare;
  ++admitted_;
  ready_.push_back(std::move(job->job));
  changed_.notify_one();
  return lane.waiting.erase(job);
}

void WorkerPool::share_spares(Lane& lane) {
  const auto now = std::chrono::steady_clock::now();
  std::size_t slow = 0;
  std::size_t stuck = 0;
  std::vector<Admitted*> spares;
  for (Admitted& place : lane.admitted | std::views::values) {
    const bool is_slow = now - place.since >= slice_;
    if (!place.is_spare) {
      if (is_slow) ++slow;
    } else if (is_slow && !place.slice.is_in_child) {
      ++stuck;
    } else {
      spares.push_back(&place);
    }
  }
  const bool is_held_up = 2 * slow >= std::max(workers_, assignor_workers);
  auto next = is_held_up ? lane.next_for_spare() : lane.waiting.end();
  for (std::size_t used = spares.size();
       next != lane.waiting.end() && used < spare_workers && used + stuck < spare_workers_max;
       ++used) {
    give_worker(lane, next, true);
    next = lane.next_for_spare();
  }
  // A turn ends only for a job that waits and has had no more turns.
  std::size_t wanted = next == lane.waiting.end() ? 0 : lane.waiting.size();
  for (Admitted* const place : spares) {
    const bool gives_way = wanted > 0 && next->turns <= place->turns;
    place->slice.limit = gives_way ? slice_ * (1 << next->turns) : TimeSlice::Duration::max();
    if (gives_way) --wanted;
  }
}

void WorkerPool::revisit_lanes() {
  const std::lock_guard lock(mutex_);
  for (const auto& [assignor, lane] : lanes_) {
    if (!lane.waiting.empty()) admit(assignor);  // It erases no lane that has a job.
  }
}

void WorkerPool::run(std::shared_ptr<Job> job) {
  const JobLane of = job->lane();
  const std::lock_guard lock(mutex_);
  if (stopping_) return;
  Lane& lane = lanes_[of.assignor];
  lane.workers = of.workers;
  lane.waiting.push_back({std::move(job)});
  admit(of.assignor);
}

void WorkerPool::abandon(const std::shared_ptr<Job>& job) {
  const void* const assignor = job->lane().assignor;
  const std::lock_guard lock(mutex_);
  if (stopping_) return;
  if (std::erase(ready_, job) != 0) return release(*job);
  Lane& lane = lanes_[assignor];
  std::erase_if(lane.waiting, [&](const Waiting& waiting) { return waiting.job == job; });
  if (const auto found = lane.admitted.find(job.get()); found != lane.admitted.end()) {
    found->second.is_abandoned = true;
  }
  admit(assignor);
}

}  // namespace muster::host
