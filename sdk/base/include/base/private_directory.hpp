// The one way to create a directory for records or group state.
#pragma once

#include <filesystem>
#include <system_error>

namespace muster::base {

// Creates the directory and its missing parents with mode 0700, so that they survive a power
// failure. A directory that exists keeps its mode.
[[nodiscard]] std::error_code create_private_directory(const std::filesystem::path& directory);

}  // namespace muster::base
