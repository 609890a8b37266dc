// One host a folder: flock on a file in it that says whose it is; see data_folder.hpp.
#include "service/data_folder.hpp"

#include "config/local_socket.hpp"

#include <base/durable_file.hpp>
#include <base/private_directory.hpp>
#include <base/temporary_directory.hpp>

#include <fcntl.h>
#include <sys/file.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <charconv>
#include <system_error>

namespace muster::host {
namespace {

namespace fs = std::filesystem;

std::string reason(int error) { return std::generic_category().message(error); }

std::string cannot_write(const fs::path& root, int error) {
  return "the data directory " + root.string() + " cannot be written: " + reason(error);
}

// The pid that is written there; empty while the other host is just about to write it.
std::string read_pid(int file) {
  std::array<char, 32> text{};
  const ssize_t size = ::pread(file, text.data(), text.size(), 0);
  if (size <= 0) return {};
  const char* const end = text.data() + size;
  long pid = 0;
  const auto [rest, error] = std::from_chars(text.data(), end, pid);
  if (error != std::errc()) return {};
  return {static_cast<const char*>(text.data()), rest};
}

// It only tells people who holds the folder, so a full disk is no reason to fail here.
void write_pid(int file) {
  const std::string pid = std::to_string(::getpid()) + "\n";
  if (::ftruncate(file, 0) == 0) (void)!::pwrite(file, pid.data(), pid.size(), 0);
}

// A plugin's file `name` names the deployment, and the broker reads it before that plugin exists.
void copy_name_files(const fs::path& root, const fs::path& scratch) {
  std::error_code ignored;
  for (const fs::directory_entry& entry : fs::directory_iterator(root, ignored)) {
    if (!fs::is_regular_file(entry.path() / "name", ignored)) continue;
    const fs::path folder = scratch / entry.path().filename();
    fs::create_directory(folder, ignored);
    fs::copy_file(entry.path() / "name", folder / "name", ignored);
  }
}

}  // namespace

std::error_code why_unwritable(const fs::path& folder) {
  std::error_code error;
  const fs::path wanted = fs::absolute(folder, error);
  fs::path present = wanted;
  while (!fs::exists(fs::symlink_status(present, error)) && present.has_relative_path()) {
    if (error != std::errc::no_such_file_or_directory) return error;
    present = present.parent_path();
  }
  if (!fs::is_directory(present, error)) return std::make_error_code(std::errc::not_a_directory);
  if (::access(present.c_str(), W_OK | X_OK) != 0) return {errno, std::generic_category()};
  if (present == wanted) return {};
  // Permissions do not tell whether the file system takes a new directory.
  try {
    const base::TemporaryDirectory trial(".muster", present);
  } catch (const std::system_error& failure) {
    return failure.code();
  }
  return {};
}

std::optional<bool> is_used_by_a_host(const fs::path& root) {
  const base::Descriptor file(::open((root / data_lock_name).c_str(), O_RDONLY | O_CLOEXEC));
  if (file.get() < 0) return std::nullopt;
  if (::flock(file.get(), LOCK_SH | LOCK_NB) == 0) return false;
  return errno == EWOULDBLOCK ? std::optional(true) : std::nullopt;
}

DataFolder::DataFolder(fs::path root, fs::path scratch)
    : root_(fs::absolute(root).lexically_normal()), scratch_(std::move(scratch)) {
  if (!scratch_.empty()) copy_name_files(root_, scratch_);
}

std::string DataFolder::fault() const {
  const std::lock_guard hold(mutex_);
  return fault_;
}

std::expected<fs::path, std::string> DataFolder::folder_of(const std::string& definition) {
  const std::lock_guard hold(mutex_);
  const fs::path folder = root_ / definition;
  std::string why = take();
  used_.insert(definition);
  if (why.empty() && bound_.contains(definition)) {
    if (auto safe = check_state(root_, definition, bound_); !safe) why = safe.error();
  }
  if (why.empty()) why = make(folder);
  if (why.empty() && !scratch_.empty()) copy_id_files(folder, scratch_ / definition);
  if (why.empty()) return scratch_.empty() ? folder : scratch_ / definition;
  fault_ = why;
  return std::unexpected(why);
}

void DataFolder::protect(PluginNames bound) {
  const std::lock_guard hold(mutex_);
  bound_ = std::move(bound);
}

std::expected<void, std::string> DataFolder::use_shared_store(const std::string& store) {
  const std::lock_guard hold(mutex_);
  shared_store_ = store;
  return check_shared_state(root_, store, bound_);
}

std::vector<std::string> DataFolder::record_state() {
  const std::lock_guard hold(mutex_);
  std::vector<std::string> warnings;
  const auto warn_unless = [&](const base::FileResult& marked) {
    if (!marked) warnings.push_back(marked.error());
  };
  for (const std::string& plugin : used_) {
    if (bound_.contains(plugin)) warn_unless(mark_state(root_, plugin));
  }
  // Such a host can run without a data directory; the local socket reports why it has none.
  const bool marks_shared = !shared_store_.empty() && take().empty();
  if (marks_shared) warn_unless(mark_store(root_, shared_store_, true));
  for (const std::string& name : unused_state(root_, used_)) {
    warnings.push_back((root_ / name).string() +
                       " holds state, but no plugin uses it as its data directory");
  }
  return warnings;
}

std::string DataFolder::claim() {
  const std::lock_guard hold(mutex_);
  return take();
}

std::string DataFolder::take() {
  std::string why = make(root_);
  return why.empty() ? lock() : why;
}

std::string DataFolder::make(const fs::path& folder) const {
  std::error_code error;
  if (scratch_.empty()) {
    error = base::create_private_directory(folder);
  } else {
    error = why_unwritable(folder);
    if (!error && folder != root_) fs::create_directory(scratch_ / folder.filename(), error);
  }
  return error ? cannot_write(root_, error.value()) : std::string();
}

std::string DataFolder::lock() {
  if (locked_.get() >= 0) return {};
  if (!scratch_.empty()) {
    const bool usable =
        ::access((root_ / data_lock_name).c_str(), R_OK | W_OK) == 0 || errno == ENOENT;
    return usable ? std::string() : cannot_write(root_, errno);
  }
  base::Descriptor file(
      ::open((root_ / data_lock_name).c_str(), O_RDWR | O_CREAT | O_CLOEXEC, 0644));
  if (file.get() < 0) return cannot_write(root_, errno);
  if (::flock(file.get(), LOCK_EX | LOCK_NB) == 0) {
    write_pid(file.get());
    locked_ = std::move(file);
    return {};
  }
  const int error = errno;
  const std::string pid = read_pid(file.get());
  if (error != EWOULDBLOCK) {
    return "the data directory " + root_.string() + " cannot be locked: " + reason(error);
  }
  return "the data directory " + root_.string() + " is in use by the host with pid " +
         (pid.empty() ? "(unknown)" : pid) +
         "; stop that host first. Each host needs its own host.data_dir";
}

}  // namespace muster::host
