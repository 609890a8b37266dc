// Tracks which plugin callback each thread is running, for the watchdog and the crash report.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

namespace muster::host {

// The strings must live as long as the plugin's instance.
struct CallSite {
  const char* plugin = nullptr;  // Null: the thread is in no callback.
  const char* callback = nullptr;
  bool may_block = false;
};

inline CallSite site(const std::string& plugin, const char* callback) {
  return {plugin.c_str(), callback, false};
}

// A callback that is allowed to take long, so the watchdog ignores it.
inline CallSite blocking_site(const std::string& plugin, const char* callback) {
  return {plugin.c_str(), callback, true};
}

// Marks the calling thread as running a callback for this object's lifetime. Calls may nest.
class PluginCall {
 public:
  explicit PluginCall(CallSite entered);
  ~PluginCall();
  PluginCall(const PluginCall&) = delete;
  PluginCall& operator=(const PluginCall&) = delete;

 private:
  CallSite outer_;
};

// The innermost callback of the calling thread. Async-signal-safe.
CallSite current_plugin_call() noexcept;

struct RunningCall {
  // Unique in the process. It changes whenever the thread enters or leaves a callback.
  std::uint64_t id = 0;
  CallSite site;
};

// [any] The innermost callback of each thread, except those that may block. A site can be torn
// unless the previous sample had the same id.
std::vector<RunningCall> sample_plugin_calls();

}  // namespace muster::host
