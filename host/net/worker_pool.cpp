#include "net/worker_pool.hpp"

#include <base/survival.hpp>

#include <algorithm>
#include <iterator>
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
  return static_cast<std::size_t>(std::ranges::count(admitted | std::views::values, true));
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

WorkerPool::WorkerPool(std::size_t workers) : workers_(workers) {
  while (threads_.size() < workers) threads_.emplace_back([this] { work(); });
}

WorkerPool::~WorkerPool() { stop(); }

void WorkerPool::stop() {
  std::deque<std::shared_ptr<Job>> dropped;
  std::vector<std::thread> joined;
  {
    const std::lock_guard lock(mutex_);
    stopping_ = true;
    dropped.swap(ready_);
    for (auto& [assignor, lane] : lanes_) {
      std::ranges::move(lane.waiting, std::back_inserter(dropped));
      lane.waiting.clear();
    }
    joined.swap(threads_);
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
    lock.unlock();
    base::survive("a worker's job", [&job] { job->run(); });
    lock.lock();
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
  for (auto job = lane.waiting.begin();
       job != lane.waiting.end() && lane.admitted.size() < limit;) {
    if (!lane.has_room_for_group((*job)->lane())) {
      ++job;
      continue;
    }
    lane.admitted.emplace(job->get(), false);
    ++admitted_;
    ready_.push_back(std::move(*job));
    job = lane.waiting.erase(job);
    changed_.notify_one();
  }
  if (lane.admitted.empty() && lane.waiting.empty()) lanes_.erase(assignor);
  try {
    while (threads_.size() < admitted_) threads_.emplace_back([this] { work(); });
  } catch (const std::system_error&) {
    // At the process's thread limit, the job waits for an existing thread or for its deadline.
  }
}

void WorkerPool::run(std::shared_ptr<Job> job) {
  const JobLane of = job->lane();
  const std::lock_guard lock(mutex_);
  if (stopping_) return;
  Lane& lane = lanes_[of.assignor];
  lane.workers = of.workers;
  lane.waiting.push_back(std::move(job));
  admit(of.assignor);
}

void WorkerPool::abandon(const std::shared_ptr<Job>& job) {
  const void* const assignor = job->lane().assignor;
  const std::lock_guard lock(mutex_);
  if (stopping_) return;
  if (std::erase(ready_, job) != 0) return release(*job);
  Lane& lane = lanes_[assignor];
  std::erase(lane.waiting, job);
  if (const auto found = lane.admitted.find(job.get()); found != lane.admitted.end()) {
    found->second = true;
  }
  admit(assignor);
}

}  // namespace muster::host
