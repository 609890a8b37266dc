#include "runtime/plugin_call.hpp"

#include <atomic>
#include <csignal>
#include <memory>
#include <mutex>

namespace muster::host {
namespace {

// Lets the crash report run after a plugin has overflowed the thread's stack.
class SignalStack {
 public:
  SignalStack() {
    constexpr std::size_t size = 64 << 10;
    stack_t stack{};
    // Sanitizers install their own.
    if (::sigaltstack(nullptr, &stack) != 0 || (stack.ss_flags & SS_DISABLE) == 0) return;
    memory_ = std::make_unique_for_overwrite<char[]>(size);
    stack = {memory_.get(), 0, size};
    ::sigaltstack(&stack, nullptr);
  }
  ~SignalStack() {
    const stack_t none{nullptr, SS_DISABLE, 0};
    if (memory_) ::sigaltstack(&none, nullptr);
  }

 private:
  std::unique_ptr<char[]> memory_;
};

// Written by its own thread only.
struct ThreadCall {
  std::atomic<const char*> plugin{nullptr};
  std::atomic<const char*> callback{nullptr};
  std::atomic<bool> may_block{false};
  std::atomic<std::uint64_t> id{0};

  CallSite read() const { return {plugin, callback, may_block}; }
  void write(CallSite to) {
    id.store(id + 1, std::memory_order_release);
    callback.store(to.callback, std::memory_order_release);
    may_block.store(to.may_block, std::memory_order_release);
    plugin.store(to.plugin, std::memory_order_release);
  }
};

constinit thread_local ThreadCall thread_call;

struct CallingThreads {
  std::mutex mutex;  // Guards the members below.
  std::vector<const ThreadCall*> calls;
  std::uint64_t registered = 0;
};

// Never destroyed: an abandoned worker may end after main has returned.
CallingThreads& calling_threads() {
  static auto* const threads = new CallingThreads;
  return *threads;
}

class CallingThread {
 public:
  CallingThread() {
    constexpr int bits_of_call_count = 44;
    const std::lock_guard lock(calling_threads().mutex);
    thread_call.id = ++calling_threads().registered << bits_of_call_count;
    calling_threads().calls.push_back(&thread_call);
  }
  ~CallingThread() {
    const std::lock_guard lock(calling_threads().mutex);
    std::erase(calling_threads().calls, &thread_call);
  }

 private:
  SignalStack stack_;
};

}  // namespace

PluginCall::PluginCall(CallSite entered) : outer_(thread_call.read()) {
  thread_local const CallingThread registration;
  thread_call.write(entered);
}

PluginCall::~PluginCall() { thread_call.write(outer_); }

CallSite current_plugin_call() noexcept { return thread_call.read(); }

std::vector<RunningCall> sample_plugin_calls() {
  std::vector<RunningCall> running;
  const std::lock_guard lock(calling_threads().mutex);
  for (const ThreadCall* call : calling_threads().calls) {
    // The id is written first and read last, so an unchanged id vouches for the site.
    const CallSite at = call->read();
    if (at.plugin != nullptr && at.callback != nullptr && !at.may_block)
      running.push_back({call->id, at});
  }
  return running;
}

}  // namespace muster::host
