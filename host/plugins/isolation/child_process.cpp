#include "plugins/isolation/child_process.hpp"

#include "plugins/isolation/isolation.hpp"
#include "runtime/assignors/assignor.hpp"

#include <base/subprocess.hpp>

#include <unistd.h>

#include <csignal>
#include <system_error>
#include <thread>

namespace muster::host::isolation {

void ChildProcess::spawn(const std::filesystem::path& executable, const std::string& name,
                         const std::vector<int>& fds) {
  // Scripts parse the host's standard output.
  std::vector descriptors{base::null_device, STDERR_FILENO, STDERR_FILENO};
  static_assert(command_fd == 3);
  for (const int fd : fds) descriptors.push_back(fd);
  descriptors.at(crash_fd) = crash_.fd();
  pid_ = base::spawn_child({.program = executable,
                            .arguments = {"muster-assignor", isolated_child_flag, name.c_str()},
                            .descriptors = std::move(descriptors),
                            .own_session = true});
  try {
    group_.emplace(pid_);
  } catch (const std::system_error& error) {
    kill({process_unavailable, error.what()});
    base::reap_child(pid_);
    throw;
  }
}

void ChildProcess::reap() {
  await_end();
  base::reap_child(pid_);
}

std::optional<Fault> ChildProcess::ended() {
  const std::lock_guard lock(mutex_);
  if (cause_) return cause_;
  const auto how = base::child_end(pid_);
  if (!how) return std::nullopt;
  Fault cause{process_died, "the assignor process " + how->text("was killed by"), crash_.record()};
  // If the kernel has discarded the status, it has also released the process id.
  return how->is_known ? end(std::move(cause)) : cause_.emplace(std::move(cause));
}

void ChildProcess::send_signal(int number) {
  const std::lock_guard lock(mutex_);
  if (!cause_) ::kill(pid_, number);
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

}  // namespace muster::host::isolation
