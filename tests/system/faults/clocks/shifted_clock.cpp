// Preloaded into a host, shifts its wall clock. CLOCK_SHIFT names a symbolic link whose target is
// the shift in seconds.
#include <sys/syscall.h>
#include <unistd.h>

#include <array>
#include <cstdlib>
#include <ctime>

extern "C" [[gnu::visibility("default")]] int clock_gettime(clockid_t id, timespec* time) noexcept {
  // A sanitizer's allocator calls this, so it must not allocate, as dlsym does.
  const auto result = static_cast<int>(::syscall(SYS_clock_gettime, id, time));
  if (result != 0 || id != CLOCK_REALTIME) return result;
  const char* const link = std::getenv("CLOCK_SHIFT");  // NOLINT(concurrency-mt-unsafe)
  if (link == nullptr) return 0;
  std::array<char, 32> seconds{};
  if (::readlink(link, seconds.data(), seconds.size() - 1) > 0) {
    time->tv_sec += std::strtol(seconds.data(), nullptr, 10);
  }
  return 0;
}
