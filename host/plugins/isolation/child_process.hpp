// A child as the operating system sees it: its start, its memory and its end.
#pragma once

#include "plugins/backtrace.hpp"
#include "plugins/isolation/channel.hpp"
#include "plugins/isolation/process_group.hpp"

#include <sys/types.h>

#include <filesystem>
#include <mutex>
#include <optional>
#include <vector>

namespace muster::host::isolation {

using SteadyClock = std::chrono::steady_clock;

// Why a child cannot serve a call.
struct Fault {
  muster_code code;  // one of the process_... codes
  std::string text;
  std::string crash_record = {};  // for backtrace_lines
};

// After `spawn`, any thread may use it. The first cause of the process's end is the one reported.
class ChildProcess {
 public:
  // `fds` become command_fd and those that follow it, except crash_fd. The kernel kills the child
  // when the calling thread ends, so that thread also calls `reap`. Throws std::system_error.
  void spawn(const std::filesystem::path& executable, const std::string& name,
             const std::vector<int>& fds);
  // Waits as `await_end` does, and releases the process id.
  void reap();

  // Returns why the process ended, or nothing if it runs.
  std::optional<Fault> ended();
  // Sends a signal to the process alone, unless it has ended.
  void send_signal(int number);
  // Kills the process and the processes that it started.
  Fault kill(Fault cause);
  // For a process whose channel has closed. Kills it unless it ends within a second.
  Fault await_end();

  [[nodiscard]] ProcessGroup& group() { return *group_; }

 private:
  Fault end(Fault cause);

  pid_t pid_ = -1;
  CrashFile crash_;
  std::optional<ProcessGroup> group_;
  std::mutex mutex_;            // Guards cause_.
  std::optional<Fault> cause_;  // Once it is set, pid_ may belong to another process.
};

}  // namespace muster::host::isolation
