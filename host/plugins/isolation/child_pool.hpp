// The children of one isolated assignor. Any thread may use it.
//
// Each call has a child to itself, so a fault only fails the call that caused it. The pool grows to
// the number of concurrent calls, and shrinks to one child when the others stay idle. Failed starts
// delay the next start. Faults during a call only delay further calls for the same group.
#pragma once

#include "plugins/isolation/supervised_child.hpp"

#include <condition_variable>
#include <map>
#include <memory>
#include <mutex>
#include <vector>

namespace muster::host::isolation {

// Counts consecutive faults. The first is free; then the delay doubles from 100 ms up to 5 s.
class BackOff {
 public:
  void record(const Fault& fault, SteadyClock::time_point now);
  // Returns the fault to report instead of making an attempt, if it is too early for one.
  [[nodiscard]] std::optional<Fault> refusal(SteadyClock::time_point now) const;
  [[nodiscard]] SteadyClock::time_point until() const { return until_; }

 private:
  std::chrono::milliseconds next_delay_{0};
  SteadyClock::time_point until_;
  std::string cause_;
};

class ChildPool : public std::enable_shared_from_this<ChildPool> {
 public:
  using Call = std::function<CallResult(SupervisedChild&)>;

  explicit ChildPool(ChildSpec spec) : spec_(std::move(spec)) {}

  // Starts the first child.
  std::expected<void, Fault> open();
  // Ends the children. No call may be in flight. Afterwards the pool no longer uses the host.
  void close();

  CallResult run(const Call& call);
  // The same, subject to the back-off of `group`, which is any key that identifies one.
  CallResult run_for(const std::string& group, const Call& call);

 private:
  using Child = std::unique_ptr<SupervisedChild>;

  struct IdleChild {
    Child child;
    SteadyClock::time_point since;
  };

  // Returns a started child: a new one or a released one, whichever is ready first.
  std::expected<Child, Fault> acquire(std::chrono::milliseconds limit);
  // Briefly serves a starting child, which it spawns if none is idle, and leaves it in idle_.
  std::optional<Fault> advance_start(std::unique_lock<std::mutex>& lock);
  Child take_idle();
  void release(Child child);
  void tick();
  void log_backtrace(const Fault& end);
  void drop_ended();
  void warn(const std::string& text) const;

  ChildSpec spec_;
  std::condition_variable released_;
  std::mutex mutex_;             // Guards the members below.
  std::vector<IdleChild> idle_;  // starting children first, the next to be used last
  int busy_ = 0;
  bool is_closed_ = false;
  std::string logged_crash_;
  BackOff starts_;
  std::map<std::string, BackOff> groups_;
};

}  // namespace muster::host::isolation
