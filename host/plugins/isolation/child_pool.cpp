#include "plugins/isolation/child_pool.hpp"

#include "plugins/backtrace.hpp"
#include "runtime/assignors/assignor.hpp"
#include "runtime/time_slice.hpp"

#include <algorithm>
#include <cassert>
#include <utility>

namespace muster::host::isolation {
namespace {

constexpr std::chrono::milliseconds min_back_off{100};
constexpr std::chrono::milliseconds max_back_off{5000};
// Most runs end sooner than a new child would be ready.
constexpr std::chrono::milliseconds wait_for_busy_child{10};
// How long spare children, and the fault counts of groups, are kept without use.
constexpr std::chrono::seconds retention{60};

Fault host_failure(const std::exception& error) {
  return {process_unavailable, std::string("cannot run the assignor process: ") + error.what()};
}

}  // namespace

void BackOff::record(const Fault& fault, SteadyClock::time_point now) {
  cause_ = fault.text;
  until_ = now + next_delay_;
  next_delay_ = std::clamp(2 * next_delay_, min_back_off, max_back_off);
}

std::optional<Fault> BackOff::refusal(SteadyClock::time_point now) const {
  if (now >= until_) return std::nullopt;
  return Fault{process_unavailable, "backing off after repeated faults: " + cause_};
}

std::expected<void, Fault> ChildPool::open() {
  // The child enforces the start deadline itself, and names it in the fault.
  auto child = acquire(2 * spec_.settings.time_to_start());
  if (!child) return std::unexpected(child.error());
  release(std::move(*child));
  return {};
}

void ChildPool::close() {
  const std::lock_guard lock(mutex_);
  assert(busy_ == 0);
  is_closed_ = true;
  idle_.clear();
  spec_.settings.keep_alive.reset();
}

CallResult ChildPool::run_for(const std::string& group, const Call& call) {
  std::unique_lock lock(mutex_);
  if (const auto found = groups_.find(group); found != groups_.end()) {
    if (auto refusal = found->second.refusal(SteadyClock::now())) return std::unexpected(*refusal);
  }
  lock.unlock();
  CallResult result = run(call);
  lock.lock();
  if (result) {
    groups_.erase(group);
  } else if (result.error().code != process_unavailable) {
    groups_[group].record(result.error(), SteadyClock::now());
  }
  return result;
}

CallResult ChildPool::run(const Call& call) {
  if (TimeSlice::current != nullptr) TimeSlice::current->is_in_child = true;
  auto acquired = acquire(spec_.settings.deadline);
  if (!acquired) return std::unexpected(acquired.error());
  Child child = std::move(*acquired);
  CallResult result;
  try {
    result = call(*child);
  } catch (const std::exception& error) {
    result = std::unexpected(host_failure(error));
  }
  const bool bloated = result && child->is_bloated();
  if (bloated) warn("the assignor process is replaced because it retains much of its memory limit");
  if (!result || bloated || child->is_spent()) child.reset();
  release(std::move(child));
  return result;
}

std::expected<ChildPool::Child, Fault> ChildPool::acquire(std::chrono::milliseconds limit) {
  const auto until = SteadyClock::now() + limit;
  const auto ready = [&] { return !idle_.empty() && idle_.back().child->started(); };
  const auto ready_or_none_busy = [&] { return ready() || busy_ == 0; };
  std::unique_lock lock(mutex_);
  released_.wait_for(lock, wait_for_busy_child, ready_or_none_busy);
  drop_ended();
  while (!ready()) {
    if (const auto fault = advance_start(lock)) {
      // Some plugins can only have one instance, because `create` takes a lock or a port.
      released_.wait_until(lock, until, ready_or_none_busy);
      if (!ready()) return std::unexpected(*fault);
    } else if (!ready() && SteadyClock::now() >= until) {
      return std::unexpected(Fault{process_unavailable, "the assignor process is still starting"});
    }
  }
  ++busy_;
  return take_idle();
}

std::optional<Fault> ChildPool::advance_start(std::unique_lock<std::mutex>& lock) {
  Child child = take_idle();
  if (auto refusal = starts_.refusal(SteadyClock::now()); refusal && !child) return refusal;
  lock.unlock();
  std::optional<CallResult> waited;
  try {
    if (!child) {
      child = std::make_unique<SupervisedChild>(spec_, [weak = weak_from_this()](const Fault* end) {
        const auto pool = weak.lock();
        if (!pool) return;
        pool->tick();
        if (end != nullptr) pool->log_backtrace(*end);
      });
    }
    waited = child->await_start(wait_for_busy_child);
  } catch (const std::exception& error) {
    waited = std::unexpected(host_failure(error));
  }
  lock.lock();
  if (!waited) {
    idle_.insert(idle_.begin(), {std::move(child), SteadyClock::now()});
    return std::nullopt;
  }
  const CallResult& created = *waited;
  if (created && created->code == MUSTER_OK) {
    starts_ = {};
    idle_.push_back({std::move(child), SteadyClock::now()});
    return std::nullopt;
  }
  Fault fault{process_unavailable, created ? created->text : created.error().text};
  if (!created) fault.crash_record = created.error().crash_record;
  if (fault.text.empty()) fault.text = "the plugin gave no error message";
  starts_.record(fault, SteadyClock::now());
  return fault;
}

ChildPool::Child ChildPool::take_idle() {
  if (idle_.empty()) return nullptr;
  Child child = std::move(idle_.back().child);
  idle_.pop_back();
  return child;
}

void ChildPool::release(Child child) {
  const std::lock_guard lock(mutex_);
  if (child) idle_.push_back({std::move(child), SteadyClock::now()});
  --busy_;
  released_.notify_all();
}

void ChildPool::tick() {
  const std::lock_guard lock(mutex_);
  drop_ended();
  const auto expired = SteadyClock::now() - retention;
  while (idle_.size() > 1 && idle_.front().since < expired) idle_.erase(idle_.begin());
  std::erase_if(groups_, [&](const auto& group) { return group.second.until() < expired; });
}

// Many groups may crash in one place, and each retries, so a repetition is left out.
void ChildPool::log_backtrace(const Fault& end) {
  if (end.crash_record.empty() || spec_.settings.on_crash) return;
  std::unique_lock lock(mutex_);
  if (std::exchange(logged_crash_, end.crash_record) == end.crash_record) return;
  lock.unlock();
  const auto lines = backtrace_lines(end.crash_record, spec_.settings.library);
  lock.lock();
  if (is_closed_) return;
  for (const std::string& line : lines) warn("backtrace of the assignor process: " + line);
}

void ChildPool::drop_ended() {
  std::erase_if(idle_, [&](const IdleChild& idle) {
    const auto fault = idle.child->ended();
    if (fault) warn(fault->text + " between runs");
    return fault.has_value();
  });
}

void ChildPool::warn(const std::string& text) const {
  constexpr std::string_view id = MUSTER_SERVICE_LOG;
  const auto* const log = static_cast<const muster_log_v1*>(
      spec_.host->get_service(spec_.host->self, {id.data(), id.size()}));
  const std::string line = text + " assignor=" + spec_.name;
  if (log != nullptr) log->write(log->self, MUSTER_LOG_WARN, {line.data(), line.size()});
}

}  // namespace muster::host::isolation
