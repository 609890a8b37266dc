#include <base/private_directory.hpp>

#include <base/durable_file.hpp>

#include <sys/stat.h>

#include <cerrno>

namespace muster::base {

std::error_code create_private_directory(const std::filesystem::path& directory) {
  namespace fs = std::filesystem;
  std::error_code ignored;
  if (fs::is_directory(directory, ignored)) return {};
  const fs::path parent = directory.parent_path();
  if (!parent.empty() && parent != directory) {
    if (const std::error_code error = create_private_directory(parent)) return error;
  }
  if (::mkdir(directory.c_str(), S_IRWXU) != 0) {
    if (errno != EEXIST) return {errno, std::generic_category()};
    // Another thread or process may have created it meanwhile.
    if (!fs::is_directory(directory, ignored))
      return std::make_error_code(std::errc::not_a_directory);
  }
  if (!sync_directory(parent)) return {errno, std::generic_category()};
  return {};
}

}  // namespace muster::base
