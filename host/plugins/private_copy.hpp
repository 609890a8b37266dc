// A copy of a plugin library in a sealed memory file, so that overwriting or deleting the original
// affects neither the host nor the children that it starts later. [control]
//
// It holds only what the loader maps, without debug information. A library that finds other files
// relative to itself is loaded through a temporary directory of links that mirrors its own.
#pragma once

#include <base/descriptor.hpp>
#include <base/temporary_directory.hpp>

#include <cstdint>
#include <expected>
#include <filesystem>
#include <memory>
#include <optional>
#include <string>

namespace muster::host {

class PrivateCopy {
 public:
  [[nodiscard]] static std::expected<std::shared_ptr<const PrivateCopy>, std::string> of(
      const std::filesystem::path& original);
  // For a script or jar, which is copied whole and never mirrored.
  [[nodiscard]] static std::expected<std::shared_ptr<const PrivateCopy>, std::string> of_source(
      const std::filesystem::path& original);

  // What to load. No other copy of this process ever has the same path.
  [[nodiscard]] const std::filesystem::path& path() const { return path_; }
  [[nodiscard]] const std::filesystem::path& original() const { return original_; }
  // The content_hash of the whole original.
  [[nodiscard]] std::uint64_t hash() const { return hash_; }
  // Whether the library may need `path` after it is mapped.
  [[nodiscard]] bool is_mirrored() const { return mirror_.has_value(); }
  // Returns `message` with the original's path in place of the copy's, and with the reason why a
  // mirror is missing.
  [[nodiscard]] std::string naming_original(std::string message) const;

 private:
  PrivateCopy() = default;
  static std::expected<std::shared_ptr<PrivateCopy>, std::string> holding(
      const std::string& image, const std::filesystem::path& original, std::uint64_t hash);
  // Both throw std::system_error.
  void store(const std::string& image);
  void mirror(const std::filesystem::path& folder, int parent_levels);

  std::filesystem::path original_;
  std::filesystem::path path_;
  std::string mirror_error_;
  std::uint64_t hash_ = 0;
  base::Descriptor file_;
  base::Descriptor mirror_lock_;
  std::optional<base::TemporaryDirectory> mirror_;
};

// For a child process: the original of the private copy at `path`, or an empty path if it is
// unknown.
[[nodiscard]] std::filesystem::path original_of(const std::filesystem::path& path);

// Returns `text` with `to` in place of each `from`.
[[nodiscard]] std::string replace_path(std::string text, const std::string& from,
                                       const std::string& to);

}  // namespace muster::host
