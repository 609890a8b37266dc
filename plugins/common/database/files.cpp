#include <database/files.hpp>

#include <fcntl.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <fstream>
#include <list>

#include <base/private_directory.hpp>
#include <muster/sdk/failure.hpp>
#include <muster/sdk/text.hpp>

namespace muster::database {

namespace fs = std::filesystem;

File::File(fs::path path, Mode mode)
    : path_(std::move(path)),
      descriptor_(::open(path_.c_str(),
                         O_CLOEXEC | (mode == Mode::read ? O_RDONLY : O_RDWR | O_CREAT), 0644)) {
  if (descriptor_.get() < 0) fail("open", errno);
}

void File::fail(const char* action, int error) const {
  throw sdk::Failure(MUSTER_UNAVAILABLE, sdk::text("cannot ", action, " ", path_.string(), ": ",
                                                   std::generic_category().message(error)));
}

std::int64_t File::size() const {
  struct stat status{};
  if (::fstat(descriptor_.get(), &status) != 0) fail("get the size of", errno);
  return status.st_size;
}

void File::read(std::int64_t at, std::span<std::uint8_t> into) const {
  while (!into.empty()) {
    const ssize_t done = ::pread(descriptor_.get(), into.data(), into.size(), at);
    if (done < 0 && errno == EINTR) continue;
    if (done <= 0) fail("read", done < 0 ? errno : ENODATA);
    into = into.subspan(static_cast<std::size_t>(done));
    at += done;
  }
}

protocol::Buffer File::read_all() const {
  protocol::Buffer bytes(static_cast<std::size_t>(size()));
  read(0, bytes);
  return bytes;
}

void File::write(std::int64_t at, protocol::Bytes bytes) const {
  while (!bytes.empty()) {
    const ssize_t done = ::pwrite(descriptor_.get(), bytes.data(), bytes.size(), at);
    if (done < 0 && errno == EINTR) continue;
    if (done <= 0) fail("write", done < 0 ? errno : ENOSPC);
    bytes = bytes.subspan(static_cast<std::size_t>(done));
    at += done;
  }
}

void File::truncate(std::int64_t size) const {
  if (::ftruncate(descriptor_.get(), size) != 0) fail("truncate", errno);
}

void File::allocate(std::int64_t size) const {
  if (const int error = ::posix_fallocate(descriptor_.get(), 0, size)) fail("write", error);
}

void File::sync() const {
  if (::fsync(descriptor_.get()) != 0) fail("sync", errno);
}

void File::sync_file_system() const {
  if (::syncfs(descriptor_.get()) != 0) fail("sync the file system of", errno);
}

// Some network file systems cannot lock a directory. RocksDB's own lock still applies there.
bool File::try_lock() const {
  return ::flock(descriptor_.get(), LOCK_EX | LOCK_NB) == 0 || errno != EWOULDBLOCK;
}

std::vector<fs::path> list(const fs::path& folder) {
  std::vector<fs::path> paths;
  if (!fs::exists(folder)) return paths;
  for (const auto& entry : fs::directory_iterator(folder)) paths.push_back(entry.path());
  std::ranges::sort(paths);
  return paths;
}

void create_durably(const fs::path& folder) {
  if (const std::error_code error = base::create_private_directory(folder)) {
    throw sdk::Failure(MUSTER_UNAVAILABLE, sdk::text("the directory ", folder.string(),
                                                     " cannot be created: ", error.message()));
  }
}

fs::path create_backup_folder(const fs::path& folder) {
  for (int number = 1;; ++number) {
    fs::path backup = folder / sdk::text("before-repair-", number);
    if (fs::exists(backup)) continue;
    create_durably(backup);
    return backup;
  }
}

void probe_writing(const fs::path& folder, std::int64_t bytes) {
  constexpr std::size_t spare_descriptors = 8;
  constexpr std::int64_t spare_bytes = 1 << 20;
  std::list<File> held;
  while (held.size() < spare_descriptors) held.emplace_back(folder);
  const File probe(folder / "PROBE", File::Mode::write);
  fs::remove(folder / "PROBE");
  probe.allocate(bytes + spare_bytes);
  probe.sync();
}

std::string boot_id() {
  std::string id;
  std::getline(std::ifstream("/proc/sys/kernel/random/boot_id"), id);
  return id;
}

}  // namespace muster::database
