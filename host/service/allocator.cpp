// See allocator.hpp.
#include "service/allocator.hpp"

#include <algorithm>
#include <cstddef>
#include <thread>

#if defined(__GLIBC__)
#include <malloc.h>
#endif

// Null unless the process has jemalloc.
extern "C" [[gnu::weak]] int mallctl(const char* name, void* old_value, std::size_t* old_size,
                                     void* new_value, std::size_t new_size);

namespace muster::host {

void keep_little_freed_memory() {
#if defined(__GLIBC__)
  constexpr int kib = 1024;
  const auto cores = static_cast<int>(std::thread::hardware_concurrency());
  ::mallopt(M_ARENA_MAX, std::max(2, cores));
  // Blocks of this size come from the system and go back to it at once: those of RocksDB's memory
  // tables do. Saying it ends the learning; frames of requests are smaller as a rule.
  ::mallopt(M_MMAP_THRESHOLD, 512 * kib);
  ::mallopt(M_TRIM_THRESHOLD, 256 * kib);
#endif
}

void return_freed_memory() {
  if (mallctl == nullptr) return;
  mallctl("thread.tcache.flush", nullptr, nullptr, nullptr, 0);
  mallctl("arena.4096.purge", nullptr, nullptr, nullptr, 0);  // 4096 is MALLCTL_ARENAS_ALL.
}

}  // namespace muster::host
