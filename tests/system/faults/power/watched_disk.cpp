// Preloaded into a host, notes what its syncs have made durable, so that a test can discard the
// rest. WATCHED_DISK names a directory with these entries:
//
//   journal  gets a line after each sync that passes: "f INODE SIZE PATH" for a file, and
//            "d INODE NAME..." for a directory. Both are as they were when the sync began.
//   pins/    gets a hard link to each synced file, so that no other file gets its inode
//   boot     replaces the kernel's boot id, if it exists
//   delay    a symbolic link to a number of microseconds that each sync takes, in place of the real
//            sync. Without it, the real sync runs.
//   fail     while it exists, the syncs of segments fail with EIO
//   hold     while it exists, the syncs of segments wait
#include <dlfcn.h>
#include <fcntl.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <cerrno>
#include <chrono>
#include <cstdio>
#include <cstdlib>
#include <filesystem>
#include <string>
#include <string_view>
#include <thread>

namespace {

namespace fs = std::filesystem;

fs::path control(const std::string& name) {
  return fs::path(std::getenv("WATCHED_DISK")) / name;  // NOLINT(concurrency-mt-unsafe)
}

bool is_set(const char* name) { return ::access(control(name).c_str(), F_OK) == 0; }

std::string describe(const struct stat& status, const fs::path& path) {
  const std::string inode = std::to_string(status.st_ino);
  std::error_code ignored;
  if (!S_ISDIR(status.st_mode)) {
    fs::create_hard_link(path, control("pins") / inode, ignored);
    return "f " + inode + " " + std::to_string(status.st_size) + " " + path.string() + "\n";
  }
  std::string line = "d " + inode;
  for (const auto& entry : fs::directory_iterator(path, ignored))
    line.append(" ").append(entry.path().filename().string());
  return line + "\n";
}

int watched_sync(long call, int file) {
  struct stat status{};
  if (::fstat(file, &status) != 0) return -1;
  std::error_code error;
  const fs::path path = fs::read_symlink("/proc/self/fd/" + std::to_string(file), error);
  const std::string line = describe(status, path);
  const bool is_segment = path.string().contains("/segments/");
  while (is_segment && is_set("hold")) std::this_thread::sleep_for(std::chrono::milliseconds(1));
  if (is_segment && is_set("fail")) {
    errno = EIO;
    return -1;
  }
  if (const fs::path delay = fs::read_symlink(control("delay"), error); !error) {
    std::this_thread::sleep_for(std::chrono::microseconds(std::stol(delay.string())));
  } else if (::syscall(call, file) != 0) {
    return -1;
  }
  static const int journal = ::open(control("journal").c_str(), O_WRONLY | O_APPEND | O_CLOEXEC);
  return ::write(journal, line.data(), line.size()) == std::ssize(line) ? 0 : -1;
}

FILE* open_stream(const char* function, const char* path, const char* mode) {
  const auto open =
      reinterpret_cast<FILE* (*)(const char*, const char*)>(::dlsym(RTLD_NEXT, function));
  const bool is_boot =
      std::string_view(path) == "/proc/sys/kernel/random/boot_id" && is_set("boot");
  return open(is_boot ? control("boot").c_str() : path, mode);
}

}  // namespace

extern "C" {

[[gnu::visibility("default")]] int fsync(int file) { return watched_sync(SYS_fsync, file); }

[[gnu::visibility("default")]] int fdatasync(int file) { return watched_sync(SYS_fdatasync, file); }

// std::ifstream calls one of these two.
[[gnu::visibility("default")]] FILE* fopen(const char* path, const char* mode) {
  return open_stream("fopen", path, mode);
}

[[gnu::visibility("default")]] FILE* fopen64(const char* path, const char* mode) {
  return open_stream("fopen64", path, mode);
}
}
