#include "net/io_pool.hpp"

#include "net/io_contexts.hpp"
#include "net/worker_pool.hpp"
#include "runtime/shard.hpp"

#include <base/survival.hpp>

#include <boost/asio/post.hpp>
#include <boost/asio/steady_timer.hpp>

#include <array>
#include <chrono>
#include <queue>
#include <thread>

namespace muster::host {
namespace {

constexpr std::int64_t tick_ms = 500;
constexpr std::int64_t pause_ms_min = 1000;
// If the whole machine stood still, TCP can take this long to send the waiting requests again.
constexpr std::int64_t after_pause_ms = 120'000;
constexpr std::size_t slow_workers_min = 4;

// Only their addresses matter.
constexpr std::array<char, std::to_underlying(SlowLane::shard) + 1> slow_lane_keys{};

class SlowJob final : public Job {
 public:
  SlowJob(JobLane lane, Task task) : lane_(lane), task_(std::move(task)) {}

  // What the task holds is freed before the lane admits the next one.
  void run() override { std::exchange(task_, nullptr)(); }
  [[nodiscard]] JobLane lane() const override { return lane_; }

 private:
  JobLane lane_;
  Task task_;
};

}  // namespace

std::int64_t SystemClock::wall_ms() {
  return std::chrono::duration_cast<std::chrono::milliseconds>(
             std::chrono::system_clock::now().time_since_epoch())
      .count();
}

std::int64_t SystemClock::monotonic_us() {
  return std::chrono::duration_cast<std::chrono::microseconds>(
             std::chrono::steady_clock::now().time_since_epoch())
      .count();
}

struct IoPool::Impl {
  Impl(std::size_t thread_count, std::size_t worker_count, Clock& its_clock)
      : clock(its_clock),
        contexts(thread_count),
        timer(contexts.all.front()),
        workers(worker_count, WorkerPool::usual_slice) {}

  struct Wake {
    std::int64_t at;
    Shard* shard;
    bool operator>(const Wake& other) const { return at > other.at; }
  };

  std::int64_t report_pause();
  void arm();
  void fired();

  Clock& clock;
  IoContexts contexts;
  boost::asio::steady_timer timer;  // used on the first context's thread only
  // When that thread is due to read the clock again, and when it last found a pause.
  std::atomic<std::int64_t> expected_by{no_deadline};
  std::atomic<std::int64_t> resumed_at{INT64_MIN};
  std::mutex mutex;
  std::priority_queue<Wake, std::vector<Wake>, std::greater<>> wakes;
  std::atomic<std::int64_t> asked{no_deadline};  // the time the timer is set to, or about to be
  std::function<void(std::int64_t)> paused;
  std::vector<std::thread> threads;
  WorkerPool workers;
};

IoPool::IoPool(std::size_t threads, std::size_t workers, Clock& clock)
    : impl_(std::make_unique<Impl>(threads, workers, clock)) {}

IoPool::~IoPool() { stop(); }

IoContexts& IoPool::contexts() { return impl_->contexts; }

void IoPool::on_pause(std::function<void(std::int64_t)> callback) {
  impl_->paused = std::move(callback);
}

// report_pause() writes the two times in the opposite order, so one of them shows the pause.
bool IoPool::has_just_paused(std::int64_t now_ms) const {
  return now_ms - pause_ms_min > impl_->expected_by || now_ms - after_pause_ms < impl_->resumed_at;
}

void IoPool::start() {
  boost::asio::post(impl_->contexts.all.front(), [impl = impl_.get()] { impl->arm(); });
  for (auto& context : impl_->contexts.all) {
    impl_->threads.emplace_back([&context] {
      IoContexts::current() = &context;
      base::keep_running("an I/O thread", [&context] { context.run(); });
    });
  }
}

void IoPool::stop() {
  for (auto& context : impl_->contexts.all) context.stop();
  for (auto& thread : impl_->threads) thread.join();
  impl_->threads.clear();
  impl_->workers.stop();
}

std::size_t IoPool::workers_written_off() const { return impl_->workers.written_off(); }

void IoPool::post(Task task) {
  boost::asio::io_context* const mine = IoContexts::current();
  auto& context = mine != nullptr ? *mine : impl_->contexts.next();
  boost::asio::post(context, [kept = std::move(task)]() mutable { kept(); });
}

bool IoPool::is_worker() const { return WorkerPool::is_current(); }

void IoPool::post_slow(SlowLane lane, Task task) {
  const std::size_t threads = impl_->contexts.all.size();
  // A huge request can take hundreds of megabytes while it is handled.
  const std::size_t workers =
      lane == SlowLane::huge ? threads : std::max(threads, slow_workers_min);
  const JobLane of{.assignor = &slow_lane_keys[std::to_underlying(lane)], .workers = workers};
  impl_->workers.run(std::make_shared<SlowJob>(of, std::move(task)));
}

void IoPool::run(std::shared_ptr<Job> job) { impl_->workers.run(std::move(job)); }

void IoPool::abandon(const std::shared_ptr<Job>& job) { impl_->workers.abandon(job); }

void IoPool::wake_at(Shard& shard, std::int64_t monotonic_ms) {
  {
    const std::lock_guard lock(impl_->mutex);
    impl_->wakes.push({monotonic_ms, &shard});
  }
  if (monotonic_ms >= impl_->asked.load(std::memory_order_relaxed)) return;
  boost::asio::post(impl_->contexts.all.front(), [impl = impl_.get()] { impl->arm(); });
}

// Reports the time that this thread has lost since the last call, and returns the current time.
std::int64_t IoPool::Impl::report_pause() {
  const std::int64_t now = clock.monotonic_ms();
  const std::int64_t expected = expected_by;
  const bool has_paused = now - pause_ms_min > expected;
  if (has_paused) resumed_at = now;
  expected_by = now;
  if (has_paused && paused) paused(now - expected);
  return now;
}

// On the first context's thread.
void IoPool::Impl::arm() {
  const std::int64_t now = report_pause();
  std::int64_t at = now + tick_ms;
  {
    const std::lock_guard lock(mutex);
    if (!wakes.empty()) at = std::min(at, wakes.top().at);
    asked = at;
  }
  // A shard with a backlog asks for times that have passed, and that is no pause.
  expected_by = std::max(at, now);
  timer.expires_at(std::chrono::steady_clock::time_point(std::chrono::milliseconds(at)));
  timer.async_wait([this](const boost::system::error_code& error) {
    if (!error && !base::survive("a timer", [this] { fired(); })) arm();
  });
}

void IoPool::Impl::fired() {
  const std::int64_t now = report_pause();
  for (;;) {
    Shard* shard = nullptr;
    {
      const std::lock_guard lock(mutex);
      if (wakes.empty() || wakes.top().at > now) break;
      shard = wakes.top().shard;
      wakes.pop();
    }
    shard->wake();
  }
  arm();
}

}  // namespace muster::host
