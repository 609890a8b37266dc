// The one way to create or replace a file that must survive a power failure: write a temporary
// file, sync it, rename it and sync the directory. A reader finds the whole old or the whole new
// contents, so an empty file is damage. Every error is a sentence that names the file.
#pragma once

#include <base/descriptor.hpp>

#include <cstdint>
#include <expected>
#include <filesystem>
#include <fstream>
#include <optional>
#include <string>
#include <string_view>

namespace muster::base {

using FileResult = std::expected<void, std::string>;

// A file that gets its name when it is complete and durable. Until then the target is unchanged,
// and the destructor removes what was written. One thread at a time.
class PendingFile {
 public:
  enum class Place : std::uint8_t {
    // The caller is the directory's only writer. It writes TARGET.new, so that the next attempt
    // removes what a crash has left.
    own_directory,
    // It writes TARGET.partial-XXXXXX with mode 0600, which cannot be another's file.
    any_directory,
  };

  explicit PendingFile(std::filesystem::path target) : target_(std::move(target)) {}
  ~PendingFile();
  PendingFile(const PendingFile&) = delete;
  PendingFile& operator=(const PendingFile&) = delete;

  // Call it once, before the others.
  [[nodiscard]] FileResult create(Place place);
  [[nodiscard]] std::ostream& stream() { return stream_; }
  // Reports a failed write. Call it right after writing, while errno has the cause.
  [[nodiscard]] FileResult check() const;
  // If only the sync of the directory fails, the target has the new contents despite the error.
  [[nodiscard]] FileResult publish();

 private:
  [[nodiscard]] std::unexpected<std::string> last_error() const;

  std::filesystem::path target_;
  std::string temporary_;
  std::ofstream stream_;
  Descriptor descriptor_;
  bool published_ = false;
};

// The caller must be the only writer of the file's directory.
[[nodiscard]] FileResult replace_file(const std::filesystem::path& file, std::string_view contents);

// Makes the directory's present entries survive a power failure.
[[nodiscard]] FileResult sync_directory(const std::filesystem::path& directory);

// The first line of a file that `replace_file` wrote, or nothing if there is no such file. An empty
// file is an error, whose text ends with `remedy`.
[[nodiscard]] std::expected<std::optional<std::string>, std::string> read_stored_line(
    const std::filesystem::path& file, std::string_view remedy);

}  // namespace muster::base
