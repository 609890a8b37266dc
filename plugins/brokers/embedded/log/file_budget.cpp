#include "log/file_budget.hpp"

#include <sys/resource.h>

#include <algorithm>
#include <mutex>
#include <unordered_map>

namespace muster::embedded {
namespace {

std::size_t open_file_limit() {
  rlimit limit{};
  return ::getrlimit(RLIMIT_NOFILE, &limit) == 0 ? limit.rlim_cur : 1024;
}

struct PinnedFiles {
  const std::size_t limit = open_file_limit() / 16;
  std::mutex mutex;  // guards pins
  std::unordered_map<const void*, std::size_t> pins;
};

}  // namespace

std::size_t cached_files_limit() { return std::clamp<std::size_t>(open_file_limit() / 8, 4, 512); }

std::shared_ptr<const void> pin_file(const std::shared_ptr<const void>& file) {
  // One count for the process, like the limit that it protects.
  static const auto all = std::make_shared<PinnedFiles>();
  {
    const std::lock_guard lock(all->mutex);
    if (all->pins.size() >= all->limit && !all->pins.contains(file.get())) return nullptr;
    ++all->pins[file.get()];
  }
  const auto unpin = [file, pinned = all](const void*) {
    const std::lock_guard lock(pinned->mutex);
    if (--pinned->pins[file.get()] == 0) pinned->pins.erase(file.get());
  };
  return {file.get(), unpin};
}

}  // namespace muster::embedded
