#include "plugins/isolation/process_group.hpp"

#include "plugins/isolation/channel.hpp"

#include <fcntl.h>
#include <unistd.h>

#include <charconv>
#include <cinttypes>
#include <csignal>
#include <cstdio>
#include <filesystem>
#include <fstream>
#include <system_error>

namespace muster::host::isolation {
namespace {

// A search reads all of /proc, because not every kernel lists the children of a process.
constexpr std::chrono::milliseconds search_interval{200};

base::Descriptor open_statm(pid_t pid) {
  const std::string path = "/proc/" + std::to_string(pid) + "/statm";
  return base::Descriptor(::open(path.c_str(), O_RDONLY | O_CLOEXEC));
}

std::int64_t anonymous_bytes(const base::Descriptor& statm) {
  std::array<char, 256> text{};
  std::int64_t resident = 0;
  std::int64_t shared = 0;
  if (::pread(statm.get(), text.data(), text.size() - 1, 0) <= 0 ||
      std::sscanf(text.data(), "%*s %" SCNd64 " %" SCNd64, &resident, &shared) != 2) {
    return 0;
  }
  return (resident - shared) * ::sysconf(_SC_PAGESIZE);
}

}  // namespace

ProcessGroup::ProcessGroup(pid_t leader) : leader_(leader), leader_statm_(open_statm(leader)) {
  checked(leader_statm_.get(), "cannot open /proc/PID/statm");
  // When one end of a pipe closes, the kernel signals the owner of the other end.
  std::array<int, 2> ends{};
  checked(::pipe2(ends.data(), O_CLOEXEC), "pipe2");
  lifeline_ = {base::Descriptor(ends[0]), base::Descriptor(ends[1])};
  for (const int end : ends) {
    ::fcntl(end, F_SETOWN, -leader);
    ::fcntl(end, F_SETSIG, SIGKILL);
    ::fcntl(end, F_SETFL, O_ASYNC);
  }
}

std::int64_t ProcessGroup::memory_bytes() {
  const std::lock_guard lock(mutex_);
  if (const auto now = std::chrono::steady_clock::now(); now >= next_search_) {
    next_search_ = now + search_interval;
    find_members();
  }
  std::int64_t bytes = anonymous_bytes(leader_statm_);
  for (const pid_t pid : others_) {
    if (::getpgid(pid) == leader_) bytes += anonymous_bytes(open_statm(pid));
  }
  return bytes;
}

void ProcessGroup::forget_members() {
  const std::lock_guard lock(mutex_);
  next_search_ = {};
}

void ProcessGroup::find_members() {
  // The last field is the latest process id. While it stays, an idle host need not search.
  std::string latest;
  for (std::ifstream load("/proc/loadavg"); load >> latest;) {
  }
  if (latest.size() > 1 && latest == latest_pid_) return;
  latest_pid_ = latest;
  others_.clear();
  std::error_code error;
  for (std::filesystem::directory_iterator at("/proc", error), end; at != end;
       at.increment(error)) {
    const std::string name = at->path().filename();
    pid_t pid = 0;
    std::from_chars(name.data(), name.data() + name.size(), pid);
    if (pid > 0 && pid != leader_ && ::getpgid(pid) == leader_) others_.push_back(pid);
  }
}

}  // namespace muster::host::isolation
