// The one way to read a file that a user has written. An error states only the cause. The caller
// names the file, because a path may be a misplaced secret. No error quotes the contents.
#pragma once

#include <cstddef>
#include <expected>
#include <filesystem>
#include <string>

namespace muster::base {

using FileContents = std::expected<std::string, std::string>;

// Returns the UTF-8 text without a byte order mark. Refuses any other encoding, and a NUL byte,
// which is the only sign of UTF-16 without a mark.
[[nodiscard]] FileContents read_text_file(const std::filesystem::path& file,
                                          std::size_t max_mib = 4);
// The same for an open file, such as the standard input.
[[nodiscard]] FileContents read_text(int descriptor, std::size_t max_mib);

// For formats that need not be text, such as key stores.
[[nodiscard]] FileContents read_binary_file(const std::filesystem::path& file,
                                            std::size_t max_mib = 4);

}  // namespace muster::base
