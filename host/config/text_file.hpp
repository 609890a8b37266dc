// Reads a configuration file as editors save it: in UTF-8, or in UTF-16 with a byte order mark.
#pragma once

#include <expected>
#include <filesystem>
#include <string>
#include <string_view>

namespace muster::host {

// The content in UTF-8 without a byte order mark. The error does not name the file.
[[nodiscard]] std::expected<std::string, std::string> read_text_file(
    const std::filesystem::path& file);

// An unpaired surrogate becomes U+FFFD.
[[nodiscard]] std::string utf8_of(std::u16string_view text);

}  // namespace muster::host
