// Observes processes through /proc.
#pragma once

#include <sys/types.h>

#include <filesystem>
#include <fstream>
#include <set>
#include <string>

#include "support/eventually.hpp"

namespace muster::testing {

// The memory limit of a child that is to exceed it. A sanitizer's own memory counts towards it.
#if defined(MUSTER_UNDER_ASAN)
constexpr int child_memory_mb = 512;
#elif defined(MUSTER_UNDER_TSAN)
constexpr int child_memory_mb = 192;
#else
constexpr int child_memory_mb = 64;
#endif

inline std::string memory_limit_text() {
  return "memory limit of " + std::to_string(child_memory_mb) + " MB";
}

inline std::filesystem::path proc_of(pid_t pid) { return "/proc/" + std::to_string(pid); }

// Includes children that have ended and were not reaped.
inline std::set<pid_t> children_of(pid_t parent) {
  std::set<pid_t> children;
  for (const auto& entry : std::filesystem::directory_iterator("/proc")) {
    std::string stat;  // "PID (NAME) STATE PARENT ..."
    std::getline(std::ifstream(entry.path() / "stat"), stat);
    const std::size_t at = stat.rfind(") ");
    if (at != std::string::npos && std::stoi(stat.substr(at + 4)) == parent) {
      children.insert(std::stoi(stat));
    }
  }
  return children;
}

inline std::ptrdiff_t open_files_of(pid_t pid) {
  return std::distance(std::filesystem::directory_iterator(proc_of(pid) / "fd"), {});
}

}  // namespace muster::testing
