#include "plugin_files.hpp"

#include <dlfcn.h>

#include <stdexcept>

#include "support/paths.hpp"

namespace muster::simulation {

const muster_export& built_plugin(const std::string& name) {
  void* const library = dlopen(muster::testing::plugin_path(name).c_str(), RTLD_NOW | RTLD_LOCAL);
  if (library == nullptr) throw std::runtime_error(dlerror());
  const auto entry =
      reinterpret_cast<muster_plugin_entry_fn>(dlsym(library, MUSTER_PLUGIN_ENTRY_NAME));
  return entry(MUSTER_ABI_MAJOR)->exports[0];
}

}  // namespace muster::simulation
