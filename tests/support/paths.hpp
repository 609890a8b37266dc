// Locations in the source tree and the build tree. Only paths.cpp is compiled with them, so a
// clone in another folder finds every other test file in the compiler cache.
#pragma once

#include <string>

namespace muster::testing {

std::string source_path(const std::string& relative);
std::string build_path(const std::string& relative);

inline std::string program_path(const std::string& name) { return build_path("bin/" + name); }

inline std::string plugin_path(const std::string& name) {
  return build_path("plugins/" + name + "/" + name + ".so");
}

inline std::string bad_plugin_path(const std::string& name) {
  return build_path("bad_plugins/" + name + "/" + name + ".so");
}

}  // namespace muster::testing
