// File operations for startup, recovery and repair. They throw an exception that names the file.
#pragma once

#include <cstdint>
#include <filesystem>
#include <string>
#include <vector>

#include <base/descriptor.hpp>
#include <muster/protocol/types.hpp>

namespace muster::database {

class File {
 public:
  enum class Mode : std::uint8_t { read, write };  // `write` creates a missing file

  explicit File(std::filesystem::path path, Mode mode = Mode::read);

  [[nodiscard]] std::int64_t size() const;
  void read(std::int64_t at, std::span<std::uint8_t> into) const;
  [[nodiscard]] protocol::Buffer read_all() const;
  void write(std::int64_t at, protocol::Bytes bytes) const;
  void truncate(std::int64_t size) const;
  void allocate(std::int64_t size) const;
  void sync() const;
  void sync_file_system() const;
  // Returns false if someone else holds the lock. Closing the file releases it.
  [[nodiscard]] bool try_lock() const;

 private:
  [[noreturn]] void fail(const char* action, int error) const;

  const std::filesystem::path path_;
  const base::Descriptor descriptor_;
};

// The entries in order of their names; none if the directory does not exist.
std::vector<std::filesystem::path> list(const std::filesystem::path& folder);
// Creates the directory and its parents so that they survive a power failure.
void create_durably(const std::filesystem::path& folder);
// Creates the first unused `before-repair-N` in `folder`.
std::filesystem::path create_backup_folder(const std::filesystem::path& folder);
// Throws unless `folder` has room for `bytes` plus 1 MiB, and a few file descriptors are free.
void probe_writing(const std::filesystem::path& folder, std::int64_t bytes);
// Changes with every boot of the machine. Empty if the system does not provide it.
std::string boot_id();

}  // namespace muster::database
