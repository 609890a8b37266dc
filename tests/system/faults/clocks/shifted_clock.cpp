// Preloaded into a host, shifts its wall clock. CLOCK_SHIFT names a symbolic link whose target is
// the shift in seconds.
#include <dlfcn.h>
#include <unistd.h>

#include <array>
#include <cstdlib>
#include <ctime>

extern "C" [[gnu::visibility("default")]] int clock_gettime(clockid_t id, timespec* time) noexcept {
  using Function = int (*)(clockid_t, timespec*);
  static const auto real = reinterpret_cast<Function>(::dlsym(RTLD_NEXT, "clock_gettime"));
  static const char* const link = std::getenv("CLOCK_SHIFT");  // NOLINT(concurrency-mt-unsafe)
  const int result = real(id, time);
  if (result != 0 || id != CLOCK_REALTIME || link == nullptr) return result;
  std::array<char, 32> seconds{};
  if (::readlink(link, seconds.data(), seconds.size() - 1) > 0) {
    time->tv_sec += std::strtol(seconds.data(), nullptr, 10);
  }
  return 0;
}
