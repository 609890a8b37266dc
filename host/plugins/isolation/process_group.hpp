// A child together with the processes that it starts, such as an interpreter. Any thread may use
// it.
#pragma once

#include <base/descriptor.hpp>

#include <sys/types.h>

#include <array>
#include <chrono>
#include <cstdint>
#include <mutex>
#include <string>
#include <vector>

namespace muster::host::isolation {

// The kernel kills the whole group when this object goes, however the host ends.
class ProcessGroup {
 public:
  // Throws std::system_error.
  explicit ProcessGroup(pid_t leader);

  // Resident anonymous memory. Unlike RLIMIT_AS and RLIMIT_DATA, it ignores the address space that
  // allocators, language runtimes and sanitizers only reserve. A new process counts within 200 ms.
  [[nodiscard]] std::int64_t memory_bytes();
  // Makes the next `memory_bytes` count all new processes.
  void forget_members();

 private:
  void find_members();

  pid_t leader_;
  std::array<base::Descriptor, 2> lifeline_;
  base::Descriptor leader_statm_;
  std::mutex mutex_;           // Guards the members below.
  std::vector<pid_t> others_;  // the group without its leader
  std::chrono::steady_clock::time_point next_search_;
  std::string latest_pid_;  // of the machine, at the last search
};

}  // namespace muster::host::isolation
