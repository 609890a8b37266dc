// Observes processes through /proc.
#pragma once

#include <sys/types.h>

#include <chrono>
#include <filesystem>
#include <fstream>
#include <functional>
#include <set>
#include <string>
#include <thread>

namespace muster::testing {

inline bool eventually(const std::function<bool()>& holds) {
  const auto until = std::chrono::steady_clock::now() + std::chrono::seconds(30);
  while (!holds()) {
    if (std::chrono::steady_clock::now() > until) return false;
    std::this_thread::sleep_for(std::chrono::milliseconds(10));
  }
  return true;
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
