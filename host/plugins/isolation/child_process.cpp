#include "plugins/isolation/child_process.hpp"

#include "plugins/isolation/isolation.hpp"
#include "runtime/assignors/assignor.hpp"

#include <base/subprocess.hpp>

#include <fcntl.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <cinttypes>
#include <csignal>
#include <cstdio>
#include <system_error>
#include <thread>

namespace muster::host::isolation {

void ChildProcess::spawn(const std::filesystem::path& executable, const std::string& name,
                         const std::vector<int>& fds) {
  // Scripts parse the host's standard output.
  std::vector descriptors{base::null_device, STDERR_FILENO, STDERR_FILENO};
  static_assert(command_fd == 3);
  for (const int fd : fds) descriptors.push_back(fd);
  pid_ = base::spawn_child({.program = executable,
                            .arguments = {"muster-assignor", isolated_child_flag, name.c_str()},
                            .descriptors = std::move(descriptors),
                            .own_session = true});

  const std::string statm = "/proc/" + std::to_string(pid_) + "/statm";
  statm_ = base::Descriptor(::open(statm.c_str(), O_RDONLY | O_CLOEXEC));
  if (statm_.get() < 0) {
    const std::string why = std::generic_category().message(errno);
    kill({process_unavailable, "cannot open " + statm + ": " + why});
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
  Fault cause{process_died, "the assignor process " + how->text("was killed by")};
  // If the kernel has discarded the status, it has also released the process id.
  return how->is_known ? end(std::move(cause)) : cause_.emplace(std::move(cause));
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
