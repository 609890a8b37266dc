#include <base/durable_file.hpp>

#include <fcntl.h>
#include <unistd.h>

#include <cassert>
#include <cerrno>
#include <system_error>

namespace muster::base {
namespace {

std::unexpected<std::string> cannot(std::string_view action, const std::filesystem::path& path,
                                    int error) {
  return std::unexpected("cannot " + std::string(action) + " " + path.string() + ": " +
                         std::generic_category().message(error));
}

// Holds a directory open, so that a lack of descriptors shows before anything in it is changed.
class OpenDirectory {
 public:
  explicit OpenDirectory(const std::filesystem::path& path)
      : descriptor_(::open(path.empty() ? "." : path.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC)),
        // Nobody can sync a directory that may be written but not read.
        is_usable_(descriptor_.get() >= 0 || errno == EACCES) {}

  [[nodiscard]] bool is_usable() const { return is_usable_; }
  // Some network file systems do not sync directories, and say so with EINVAL.
  [[nodiscard]] bool sync() const {
    return is_usable_ &&
           (descriptor_.get() < 0 || ::fsync(descriptor_.get()) == 0 || errno == EINVAL);
  }

 private:
  Descriptor descriptor_;
  bool is_usable_;
};

}  // namespace

PendingFile::~PendingFile() {
  if (descriptor_.get() >= 0 && !published_) ::unlink(temporary_.c_str());
}

FileResult PendingFile::create(Place place) {
  assert(descriptor_.get() < 0);
  if (place == Place::own_directory) {
    temporary_ = target_.string() + ".new";
    descriptor_ = Descriptor(::open(temporary_.c_str(), O_WRONLY | O_CREAT | O_CLOEXEC, 0644));
  } else {
    temporary_ = target_.string() + ".partial-XXXXXX";
    descriptor_ = Descriptor(::mkostemp(temporary_.data(), O_CLOEXEC));
  }
  if (descriptor_.get() < 0) return last_error();
  stream_.open(temporary_, std::ios::binary | std::ios::trunc);
  return check();
}

FileResult PendingFile::check() const { return stream_ ? FileResult() : last_error(); }

FileResult PendingFile::publish() {
  assert(descriptor_.get() >= 0 && !published_);
  stream_.close();
  if (!stream_ || ::fsync(descriptor_.get()) != 0) return last_error();
  const OpenDirectory directory(target_.parent_path());
  if (!directory.is_usable() || ::rename(temporary_.c_str(), target_.c_str()) != 0) {
    return last_error();
  }
  published_ = true;
  return directory.sync() ? FileResult() : last_error();
}

std::unexpected<std::string> PendingFile::last_error() const {
  return cannot("write", target_, errno);
}

FileResult replace_file(const std::filesystem::path& file, std::string_view contents) {
  PendingFile pending(file);
  if (FileResult created = pending.create(PendingFile::Place::own_directory); !created) {
    return created;
  }
  pending.stream() << contents;
  if (FileResult written = pending.check(); !written) return written;
  return pending.publish();
}

FileResult sync_directory(const std::filesystem::path& directory) {
  const OpenDirectory opened(directory);
  return opened.sync() ? FileResult() : cannot("sync", directory, errno);
}

std::expected<std::optional<std::string>, std::string> read_stored_line(
    const std::filesystem::path& file, std::string_view remedy) {
  std::ifstream in(file, std::ios::binary);
  if (!in && errno == ENOENT) return std::nullopt;
  if (!in) return cannot("read", file, errno);
  std::string line;
  if (std::getline(in, line)) return line;
  if (in.bad()) return cannot("read", file, errno);
  return std::unexpected(file.string() + " is empty; " + std::string(remedy));
}

}  // namespace muster::base
