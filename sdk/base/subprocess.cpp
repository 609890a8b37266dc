#include <base/subprocess.hpp>

#include <base/descriptor.hpp>

#include <fcntl.h>
#include <spawn.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>
#include <system_error>
#include <thread>

namespace muster::base {

pid_t spawn_child(ChildCommand command) {
  // A source below its target would be overwritten before its turn, so a higher copy replaces it.
  std::vector<Descriptor> copies;
  int target = 0;
  for (int& source : command.descriptors) {
    if (source != null_device && source < target) {
      source = copies.emplace_back(::fcntl(source, F_DUPFD_CLOEXEC, target)).get();
      if (source < 0) throw std::system_error(errno, std::generic_category(), "fcntl");
    }
    ++target;
  }
  posix_spawn_file_actions_t actions;
  ::posix_spawn_file_actions_init(&actions);
  target = 0;
  for (const int source : command.descriptors) {
    if (source == null_device) {
      ::posix_spawn_file_actions_addopen(&actions, target++, "/dev/null", O_RDWR, 0);
    } else {
      ::posix_spawn_file_actions_adddup2(&actions, source, target++);
    }
  }
  ::posix_spawn_file_actions_addclosefrom_np(&actions, target);
  posix_spawnattr_t attributes;
  ::posix_spawnattr_init(&attributes);
  if (command.own_session) ::posix_spawnattr_setflags(&attributes, POSIX_SPAWN_SETSID);

  command.arguments.push_back(nullptr);
  pid_t pid = -1;
  const int error = ::posix_spawn(&pid, command.program.c_str(), &actions, &attributes,
                                  const_cast<char* const*>(command.arguments.data()), environ);
  ::posix_spawnattr_destroy(&attributes);
  ::posix_spawn_file_actions_destroy(&actions);
  if (error != 0) throw std::system_error(error, std::generic_category(), command.program);
  return pid;
}

std::string ChildEnd::text(std::string_view by_signal) const {
  if (!is_known) return "ended";
  if (signal == 0) return "exited with status " + std::to_string(status);
  const char* const name = ::sigabbrev_np(signal);
  return std::string(by_signal) +
         (name == nullptr ? " signal " + std::to_string(signal) : std::string(" SIG") + name);
}

std::optional<ChildEnd> child_end(pid_t pid) {
  siginfo_t info{};
  if (::waitid(P_PID, static_cast<id_t>(pid), &info, WEXITED | WNOHANG | WNOWAIT) != 0) {
    return ChildEnd{.is_known = false};
  }
  if (info.si_pid == 0) return std::nullopt;
  return info.si_code == CLD_EXITED ? ChildEnd{.status = info.si_status}
                                    : ChildEnd{.signal = info.si_status};
}

std::optional<ChildEnd> await_child(pid_t pid, std::chrono::milliseconds patience,
                                    const std::function<std::uint64_t()>& progress) {
  auto deadline = std::chrono::steady_clock::now() + patience;
  for (std::uint64_t seen = 0;; std::this_thread::sleep_for(std::chrono::milliseconds(1))) {
    if (const auto end = child_end(pid)) return end;
    const auto now = std::chrono::steady_clock::now();
    const std::uint64_t current = progress ? progress() : 0;
    if (std::exchange(seen, current) != current) deadline = now + patience;
    if (now > deadline) return std::nullopt;
  }
}

void reap_child(pid_t pid) {
  while (::waitpid(pid, nullptr, 0) < 0 && errno == EINTR) {
  }
}

}  // namespace muster::base
