#include "observe/process_metrics.hpp"

#include <sys/resource.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cstdint>
#include <ctime>
#include <filesystem>
#include <fstream>
#include <optional>
#include <sstream>

// jemalloc's control function, which is null in a process with another allocator.
extern "C" [[gnu::weak]] int mallctl(const char* name, void* old_value, std::size_t* old_size,
                                     void* new_value, std::size_t new_size);

namespace muster::host {
namespace {

std::optional<std::size_t> allocated_bytes() {
  if (mallctl == nullptr) return std::nullopt;
  std::uint64_t epoch = 1;  // Writing it refreshes the statistics.
  mallctl("epoch", nullptr, nullptr, &epoch, sizeof epoch);
  std::size_t bytes = 0;
  std::size_t size = sizeof bytes;
  if (mallctl("stats.allocated", &bytes, &size, nullptr, 0) != 0) return std::nullopt;
  return bytes;
}

double seconds_on(clockid_t clock) {
  timespec time{};
  ::clock_gettime(clock, &time);
  return static_cast<double>(time.tv_sec) + static_cast<double>(time.tv_nsec) / 1e9;
}

struct ProcessStat {
  double threads = 0;
  double start_ticks = 0;  // since the machine started
  double virtual_bytes = 0;
  double resident_pages = 0;
};

// Reads fields 20 to 24 of /proc/self/stat. Field 2, the command, is in parentheses and may
// contain spaces.
bool read_process_stat(ProcessStat& stat) {
  std::string text;
  std::getline(std::ifstream("/proc/self/stat"), text, '\0');
  std::istringstream fields(text.substr(text.rfind(')') + 1));
  std::string skipped;
  for (int field = 3; field < 20; ++field) fields >> skipped;
  fields >> stat.threads >> skipped >> stat.start_ticks >> stat.virtual_bytes >>
      stat.resident_pages;
  return !fields.fail();
}

}  // namespace

ProcessMetrics::ProcessMetrics(Metrics& metrics) : metrics_(metrics) {
  ProcessStat stat;
  if (!read_process_stat(stat)) return;
  const double boot_time = seconds_on(CLOCK_REALTIME) - seconds_on(CLOCK_BOOTTIME);
  metrics_.gauge({"process_start_time_seconds", "Unix time at which the process started"})
      .set(boot_time + stat.start_ticks / static_cast<double>(::sysconf(_SC_CLK_TCK)));
}

void ProcessMetrics::update() {
  metrics_.fractional_counter({"process_cpu_seconds_total", "User and system CPU time"})
      .set(seconds_on(CLOCK_PROCESS_CPUTIME_ID));
  if (ProcessStat stat; read_process_stat(stat)) {
    metrics_.gauge({"process_resident_memory_bytes", "Resident memory"})
        .set(stat.resident_pages * static_cast<double>(::sysconf(_SC_PAGESIZE)));
    metrics_.gauge({"process_virtual_memory_bytes", "Virtual memory"}).set(stat.virtual_bytes);
    metrics_.gauge({"process_threads", "Threads of the process"}).set(stat.threads);
  }
  if (const auto bytes = allocated_bytes()) {
    metrics_.gauge({"muster_allocated_bytes", "Memory that is allocated and not yet freed"})
        .set(static_cast<double>(*bytes));
  }
  if (rlimit files{}; ::getrlimit(RLIMIT_NOFILE, &files) == 0) {
    metrics_.gauge({"process_max_fds", "Limit on open file descriptors"})
        .set(static_cast<double>(files.rlim_cur));
  }
  count_descriptors();
}

// Since Linux 6.2 the directory's size is the count. Before that it must be listed, which is slow
// with many connections, so a listing is reused for 200 times as long as it took.
void ProcessMetrics::count_descriptors() {
  constexpr const char* directory = "/proc/self/fd";
  struct stat status{};
  if (::stat(directory, &status) != 0) return;
  auto count = status.st_size;
  if (count == 0) {
    const auto started = std::chrono::steady_clock::now();
    if (started < next_listing_) return;
    std::error_code error;
    std::filesystem::directory_iterator entry(directory, error);
    for (; !error && entry != end(entry); entry.increment(error)) ++count;
    if (error) return;
    --count;  // the listing's own descriptor
    next_listing_ = started + (std::chrono::steady_clock::now() - started) * 200;
  }
  metrics_.gauge({"process_open_fds", "Open file descriptors"}).set(static_cast<double>(count));
}

}  // namespace muster::host
