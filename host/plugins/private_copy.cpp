#include "plugins/private_copy.hpp"

#include "plugins/probe.hpp"

#include <elf.h>
#include <fcntl.h>
#include <sys/file.h>
#include <sys/mman.h>
#include <unistd.h>

#include <algorithm>
#include <atomic>
#include <cerrno>
#include <cstring>
#include <optional>
#include <string_view>
#include <system_error>
#include <utility>

namespace muster::host {
namespace {

namespace fs = std::filesystem;

[[noreturn]] void throw_errno(const std::string& what) {
  throw std::system_error(errno, std::generic_category(), what);
}

// Where the last segment ends. Returns nothing if `start` lacks the ELF program headers.
std::optional<std::uint64_t> end_of_segments(std::string_view start) {
  Elf64_Ehdr file{};
  if (start.size() < sizeof file || !start.starts_with(ELFMAG)) return std::nullopt;
  std::memcpy(&file, start.data(), sizeof file);
  if (file.e_ident[EI_CLASS] != ELFCLASS64 || file.e_phoff > start.size()) return std::nullopt;
  const std::uint64_t headers_end = file.e_phoff + file.e_phnum * sizeof(Elf64_Phdr);
  if (headers_end > start.size()) return std::nullopt;
  std::uint64_t end = headers_end;
  for (std::uint64_t at = file.e_phoff; at < headers_end; at += sizeof(Elf64_Phdr)) {
    Elf64_Phdr segment{};
    std::memcpy(&segment, &start[at], sizeof segment);
    if (segment.p_filesz != 0) end = std::max(end, segment.p_offset + segment.p_filesz);
  }
  return end;
}

// How many directories above its own the library looks for files, as in $ORIGIN/../lib. Returns
// nothing if it never asks where it is.
std::optional<int> parent_levels_used(std::string_view image) {
  std::optional<int> most;
  for (const std::string_view word : {"$ORIGIN", "${ORIGIN}", "dladdr"}) {
    std::string_view rest = image;
    // string_view::find stops at each first letter, which costs a tenth of a host's start.
    while (const void* found = ::memmem(rest.data(), rest.size(), word.data(), word.size())) {
      rest = {static_cast<const char*>(found) + word.size(), rest.data() + rest.size()};
      int levels = 0;
      for (; rest.starts_with("/.."); ++levels) rest.remove_prefix(3);
      most = std::max(most.value_or(0), levels);
    }
  }
  return most;
}

// dlopen returns an earlier library of the same name, and descriptor numbers are reused. So the
// path spells out a serial number in components that do not change its meaning.
std::string unique_path_of(int file) {
  static std::atomic<std::uint64_t> copies{0};
  std::string path = "/proc/self/fd/";
  for (std::uint64_t bits = ++copies; bits != 0; bits /= 2) path += bits % 2 == 0 ? "./" : "../fd/";
  return path + std::to_string(file);
}

}  // namespace

std::expected<std::shared_ptr<const PrivateCopy>, std::string> PrivateCopy::of(
    const fs::path& original) {
  std::string image;
  std::optional<std::uint64_t> needed;
  const auto hash = content_hash(original, [&](std::string_view block) {
    if (image.empty()) {
      needed = end_of_segments(block);
      // The headers may claim any size, so the file's own size limits it.
      std::error_code unknown;
      const std::uint64_t size = fs::file_size(original, unknown);
      if (!unknown) image.reserve(std::min(needed.value_or(size), size));
    }
    image += needed ? block.substr(0, *needed - image.size()) : block;
  });
  if (!hash) return std::unexpected(hash.error());
  if (image.size() < needed.value_or(0)) {
    return std::unexpected(original.string() +
                           ": the library is truncated; it may still be being written");
  }
  const auto held = holding(image, original, *hash);
  if (!held) return std::unexpected(held.error());
  const std::shared_ptr<PrivateCopy>& copy = *held;
  const auto levels = parent_levels_used(image);
  if (!levels) return copy;
  // Without a mirror, only a library that really has a dependency in $ORIGIN fails to load.
  std::error_code ignored;
  for (const fs::path& folder : {fs::temp_directory_path(ignored), fs::path("/dev/shm")}) {
    if (folder.empty()) continue;
    try {
      copy->mirror(folder, *levels);
      break;
    } catch (const std::system_error& error) {
      copy->mirror_.reset();
      copy->mirror_lock_ = {};
      copy->mirror_error_ = error.what();
    }
  }
  return copy;
}

std::expected<std::shared_ptr<const PrivateCopy>, std::string> PrivateCopy::of_source(
    const fs::path& original) {
  std::string image;
  const auto hash = content_hash(original, [&](std::string_view block) { image += block; });
  if (!hash) return std::unexpected(hash.error());
  return holding(image, original, *hash);
}

std::expected<std::shared_ptr<PrivateCopy>, std::string> PrivateCopy::holding(
    const std::string& image, const fs::path& original, std::uint64_t hash) {
  std::shared_ptr<PrivateCopy> copy(new PrivateCopy);
  copy->original_ = original;
  copy->hash_ = hash;
  try {
    copy->store(image);
  } catch (const std::system_error& error) {
    return std::unexpected(original.string() + ": cannot make a private copy: " + error.what());
  }
  return copy;
}

void PrivateCopy::store(const std::string& image) {
  // The name tells children where the original is.
  constexpr std::size_t longest_name = 249;
  const std::string name =
      original_.string().size() <= longest_name ? original_.string() : "plugin";
  file_ = base::Descriptor(::memfd_create(name.c_str(), MFD_CLOEXEC | MFD_ALLOW_SEALING));
  if (file_.get() < 0) throw_errno("memfd_create");
  for (std::size_t at = 0; at < image.size();) {
    const ssize_t written = ::write(file_.get(), &image[at], image.size() - at);
    if (written < 0 && errno != EINTR) throw_errno("write");
    if (written > 0) at += static_cast<std::size_t>(written);
  }
  if (::fcntl(file_.get(), F_ADD_SEALS, F_SEAL_WRITE | F_SEAL_SHRINK | F_SEAL_GROW) != 0)
    throw_errno("seal");
  path_ = unique_path_of(file_.get());
}

void PrivateCopy::mirror(const fs::path& folder, int parent_levels) {
  const fs::path& root = mirror_.emplace("muster-plugin", folder).path();
  // systemd-tmpfiles leaves a locked directory alone.
  mirror_lock_ = base::Descriptor(::open(root.c_str(), O_RDONLY | O_CLOEXEC));
  if (mirror_lock_.get() >= 0) (void)::flock(mirror_lock_.get(), LOCK_EX | LOCK_NB);

  fs::path real = fs::canonical(fs::absolute(original_).parent_path()) / original_.filename();
  const fs::path link = root / real.relative_path();
  fs::create_directories(link.parent_path());
  fs::create_symlink(fs::canonical("/proc/self") / "fd" / std::to_string(file_.get()), link);
  for (int level = 0; level <= parent_levels && real.has_relative_path(); ++level) {
    for (const auto& entry : fs::directory_iterator(
             real.parent_path(), fs::directory_options::skip_permission_denied)) {
      if (entry.path() != real)
        fs::create_symlink(entry.path(), root / entry.path().relative_path());
    }
    real = real.parent_path();
  }
  path_ = link;
}

std::string PrivateCopy::naming_original(std::string message) const {
  if (!is_mirrored() && !mirror_error_.empty()) {
    message += "; $ORIGIN needs a writable TMPDIR: " + mirror_error_;
  }
  return replace_path(std::move(message), path_.string(), original_.string());
}

fs::path original_of(const fs::path& path) {
  constexpr std::string_view before = "/memfd:";
  constexpr std::string_view after = " (deleted)";
  std::error_code ignored;
  std::string target = fs::read_symlink(path, ignored).string();
  if (target.starts_with("/proc/")) target = fs::read_symlink(target, ignored).string();
  if (!target.starts_with(before) || !target.ends_with(after)) return {};
  const fs::path name = target.substr(before.size(), target.size() - before.size() - after.size());
  return name.has_parent_path() ? name : fs::path();
}

std::string replace_path(std::string text, const std::string& from, const std::string& to) {
  for (auto at = text.find(from); at != std::string::npos; at = text.find(from, at + to.size())) {
    text.replace(at, from.size(), to);
  }
  return text;
}

}  // namespace muster::host
