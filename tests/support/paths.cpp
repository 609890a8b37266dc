#include "support/paths.hpp"

namespace muster::testing {

std::string source_path(const std::string& relative) { return MUSTER_SOURCE_DIR "/" + relative; }

std::string build_path(const std::string& relative) { return MUSTER_BUILD_DIR "/" + relative; }

}  // namespace muster::testing
