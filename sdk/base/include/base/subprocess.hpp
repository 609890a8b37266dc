// Starts a child process, waits for it and describes how it ended. A child keeps its process id
// until `reap_child`, so its parent can send signals to that id until then.
#pragma once

#include <sys/types.h>

#include <chrono>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace muster::base {

inline constexpr int null_device = -1;

struct ChildCommand {
  std::string program;
  std::vector<const char*> arguments;  // starting with the child's name
  // These become the child's descriptors 0, 1, 2 and so on, and it inherits no others.
  std::vector<int> descriptors;
  bool own_session = false;  // If so, it leads a process group and gets no signal from a terminal.
};

// Throws std::system_error.
[[nodiscard]] pid_t spawn_child(ChildCommand command);

struct ChildEnd {
  // "exited with status 3", or `by_signal` followed by a name such as " SIGSEGV".
  [[nodiscard]] std::string text(std::string_view by_signal) const;

  int signal = 0;  // 0 if it exited
  int status = 0;
  bool is_known = true;  // The kernel discards both if this process ignores SIGCHLD.
};

// Returns nothing while the child runs.
[[nodiscard]] std::optional<ChildEnd> child_end(pid_t pid);
// Returns nothing if the child still runs after `patience`, which starts anew whenever `progress`
// returns another number.
[[nodiscard]] std::optional<ChildEnd> await_child(
    pid_t pid, std::chrono::milliseconds patience,
    const std::function<std::uint64_t()>& progress = {});
// Waits without a limit.
void reap_child(pid_t pid);

}  // namespace muster::base
