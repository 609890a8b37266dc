#include "plugins/isolation/child_process.hpp"

#include "plugins/isolation/isolation.hpp"
#include "runtime/assignors/assignor.hpp"

#include <fcntl.h>
#include <spawn.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <cinttypes>
#include <csignal>
#include <cstdio>
#include <system_error>
#include <thread>

namespace muster::host::isolation {
namespace {

std::string end_text(const siginfo_t& info) {
  const std::string number = std::to_string(info.si_status);
  if (info.si_code == CLD_EXITED) return "the assignor process exited with status " + number;
  const char* const name = ::sigabbrev_np(info.si_status);
  return "the assignor process was killed by " +
         (name == nullptr ? "signal " + number : std::string("SIG") + name);
}

}  // namespace

void ChildProcess::spawn(const std::filesystem::path& executable, const std::string& name,
                         const std::vector<int>& fds) {
  // The copies lie above the targets, so that no dup2 overwrites the source of the next.
  std::vector<base::Descriptor> copies(fds.size());
  for (std::size_t i = 0; i < fds.size(); ++i) {
    copies[i] =
        base::Descriptor(checked(::fcntl(fds[i], F_DUPFD_CLOEXEC, library_fd + 1), "fcntl"));
  }
  posix_spawn_file_actions_t actions;
  ::posix_spawn_file_actions_init(&actions);
  ::posix_spawn_file_actions_addopen(&actions, STDIN_FILENO, "/dev/null", O_RDONLY, 0);
  // Scripts parse the host's standard output.
  ::posix_spawn_file_actions_adddup2(&actions, STDERR_FILENO, STDOUT_FILENO);
  int target = command_fd;
  for (const base::Descriptor& copy : copies)
    ::posix_spawn_file_actions_adddup2(&actions, copy.get(), target++);
  ::posix_spawn_file_actions_addclosefrom_np(&actions, target);

  // In its own session, the child gets no signal from the terminal.
  posix_spawnattr_t attributes;
  ::posix_spawnattr_init(&attributes);
  ::posix_spawnattr_setflags(&attributes, POSIX_SPAWN_SETSID);

  const std::array<const char*, 4> arguments{"muster-assignor", isolated_child_flag, name.c_str(),
                                             nullptr};
  const int error = ::posix_spawn(&pid_, executable.c_str(), &actions, &attributes,
                                  const_cast<char* const*>(arguments.data()), environ);
  ::posix_spawnattr_destroy(&attributes);
  ::posix_spawn_file_actions_destroy(&actions);
  if (error != 0) throw std::system_error(error, std::generic_category(), executable.string());

  const std::string statm = "/proc/" + std::to_string(pid_) + "/statm";
  statm_ = base::Descriptor(::open(statm.c_str(), O_RDONLY | O_CLOEXEC));
  if (statm_.get() < 0) {
    const std::string why = std::generic_category().message(errno);
    kill({process_unavailable, "cannot open " + statm + ": " + why});
  }
}

void ChildProcess::reap() {
  await_end();
  while (::waitpid(pid_, nullptr, 0) < 0 && errno == EINTR) {
  }
}

std::optional<Fault> ChildProcess::ended() {
  const std::lock_guard lock(mutex_);
  if (cause_) return cause_;
  siginfo_t info{};
  if (::waitid(P_PID, static_cast<id_t>(pid_), &info, WEXITED | WNOHANG | WNOWAIT) != 0) {
    // The host was started with SIGCHLD ignored, so the kernel has discarded the status.
    cause_ = Fault{process_died, "the assignor process ended"};
  } else if (info.si_pid != 0) {
    end({process_died, end_text(info)});
  }
  return cause_;
}

Fault ChildProcess::kill(Fault cause) {
  const std::lock_guard lock(mutex_);
  return cause_ ? *cause_ : end(std::move(cause));
}

Fault ChildProcess::end(Fault cause) {
  ::kill(-pid_, SIGKILL);
  return cause_.emplace(std::move(cause));
}

Fault ChildProcess::await_end() {
  const auto until = SteadyClock::now() + std::chrono::seconds(1);
  while (!ended() && SteadyClock::now() < until) {
    std::this_thread::sleep_for(std::chrono::milliseconds(1));
  }
  return kill({process_died, "the assignor process closed its connection to the host"});
}

std::int64_t ChildProcess::memory_bytes() const {
  std::array<char, 256> text{};
  std::int64_t resident = 0;
  std::int64_t shared = 0;
  if (::pread(statm_.get(), text.data(), text.size() - 1, 0) <= 0 ||
      std::sscanf(text.data(), "%*s %" SCNd64 " %" SCNd64, &resident, &shared) != 2) {
    return 0;
  }
  return (resident - shared) * ::sysconf(_SC_PAGESIZE);
}

}  // namespace muster::host::isolation
