// The token that a host with logins makes for its admin listener if admin.token_file is not set. It
// permits only reading, and is kept in the data directory. [any]
#pragma once

#include <base/durable_file.hpp>

#include <filesystem>

namespace muster::host {

[[nodiscard]] inline std::filesystem::path read_token_in(const std::filesystem::path& data_dir) {
  return data_dir / "admin-read.token";
}

// Writes a random token with mode 0600. A file that exists keeps its contents, and gets that mode
// if other users have access to it.
[[nodiscard]] base::FileResult ensure_read_token(const std::filesystem::path& file);

}  // namespace muster::host
