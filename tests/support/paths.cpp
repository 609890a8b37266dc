#include "support/paths.hpp"

#include <cstdlib>

namespace muster::testing {

std::string source_path(const std::string& relative) { return MUSTER_SOURCE_DIR "/" + relative; }

// MUSTER_BUILD names another build directory or an installation's prefix, as in host.py.
std::string build_path(const std::string& relative) {
  const char* const given = ::secure_getenv("MUSTER_BUILD");
  return std::string(given != nullptr ? given : MUSTER_BUILD_DIR) + "/" + relative;
}

}  // namespace muster::testing
