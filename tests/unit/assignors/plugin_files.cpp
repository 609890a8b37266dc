#include "plugin_files.hpp"
#include "support/paths.hpp"

namespace muster::assignors {

std::string plugin_file(const std::string& name) { return muster::testing::plugin_path(name); }

std::string vector_file(const std::string& name) {
  return muster::testing::source_path("tests/vectors/assignors/" + name + ".txt.gz");
}

}  // namespace muster::assignors
