#include "isolation/child_pool.hpp"

#include "assignors/assignor.hpp"

#include <algorithm>
#include <cassert>

namespace muster::host::isolation {
namespace {

constexpr std::chrono::milliseconds min_back_off{100};
constexpr std::chrono::milliseconds max_back_off{5000};
// Most runs end sooner than a new child would be ready.
constexpr std::chrono::milliseconds wait_for_busy_child{10};
// How long spare children, and the fault counts of groups, are kept without use.
constexpr std::chrono::seconds retention{60};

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
  const CallResult result =
      run([](SupervisedChild&) { return Completion{}; }, spec_.settings.start_deadline);
  if (!result) return std::unexpected(result.error());
  return {};
}

void ChildPool::close() {
  const std::lock_guard lock(mutex_);
  assert(busy_ == 0);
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

CallResult ChildPool::run(const Call& call) { return run(call, spec_.settings.deadline); }

CallResult ChildPool::run(const Call& call, std::chrono::milliseconds start_limit) {
  auto acquired = acquire();
  if (!acquired) return std::unexpected(acquired.error());
  Child child = std::move(*acquired);
  try {
    const auto ready = start(child, start_limit);
    CallResult result = ready ? call(*child) : std::unexpected(ready.error());
    if (ready && !result) {
      child.reset();
    } else if (ready && child->is_bloated()) {
      warn("the assignor process is replaced because it retains much of its memory limit");
      child.reset();
    }
    release(std::move(child));
    return result;
  } catch (const std::exception& error) {
    release(nullptr);
    return std::unexpected(Fault{process_unavailable,
                                 std::string("cannot run the assignor process: ") + error.what()});
  }
}

std::expected<ChildPool::Child, Fault> ChildPool::acquire() {
  std::unique_lock lock(mutex_);
  released_.wait_for(lock, wait_for_busy_child, [&] { return !idle_.empty() || busy_ == 0; });
  drop_ended();
  Child child;
  if (!idle_.empty()) {
    child = std::move(idle_.back().child);
    idle_.pop_back();
  } else if (auto refusal = starts_.refusal(SteadyClock::now())) {
    return std::unexpected(*refusal);
  }
  ++busy_;
  return child;
}

std::expected<void, Fault> ChildPool::start(Child& child, std::chrono::milliseconds limit) {
  if (!child) {
    child = std::make_unique<SupervisedChild>(spec_, [weak = weak_from_this()] {
      if (const auto pool = weak.lock()) pool->tick();
    });
  }
  if (child->started()) return {};
  const auto waited = child->await_start(limit);
  if (!waited) {
    return std::unexpected(Fault{process_unavailable, "the assignor process is still starting"});
  }
  const CallResult& created = *waited;
  const std::lock_guard lock(mutex_);
  if (created && created->code == MUSTER_OK) {
    starts_ = {};
    return {};
  }
  child.reset();
  Fault fault{process_unavailable, created ? created->text : created.error().text};
  if (fault.text.empty()) fault.text = "the plugin gave no error message";
  starts_.record(fault, SteadyClock::now());
  return std::unexpected(fault);
}

void ChildPool::release(Child child) {
  const std::lock_guard lock(mutex_);
  if (child) {
    const auto place = child->started() ? idle_.end() : idle_.begin();
    idle_.insert(place, {std::move(child), SteadyClock::now()});
  }
  --busy_;
  released_.notify_one();
}

void ChildPool::tick() {
  const std::lock_guard lock(mutex_);
  drop_ended();
  const auto expired = SteadyClock::now() - retention;
  while (idle_.size() > 1 && idle_.front().since < expired) idle_.erase(idle_.begin());
  std::erase_if(groups_, [&](const auto& group) { return group.second.until() < expired; });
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
