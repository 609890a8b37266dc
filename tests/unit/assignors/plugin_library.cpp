// Opens plugins' libraries. Tests and benches only.
#include "plugin_library.hpp"

#include <dlfcn.h>

#include <cstring>
#include <stdexcept>

#include "plugin_files.hpp"

namespace muster::assignors {
namespace {

const void* get_service(void*, muster_str id) {
  return sdk::to_view(id) == MUSTER_SERVICE_RUN_OUTPUT ? run_output().table() : nullptr;
}

void copy_message(void* self, muster_str message) {
  static_cast<std::string*>(self)->assign(message.data, message.size);
}

}  // namespace

// Libraries stay open, as they do in a host.
const muster_plugin& load_plugin(const std::string& name, const std::string& interface_id) {
  void* const library = dlopen(plugin_file(name).c_str(), RTLD_NOW | RTLD_LOCAL);
  if (library == nullptr) throw std::runtime_error(dlerror());
  void* const symbol = dlsym(library, MUSTER_PLUGIN_ENTRY_NAME);
  if (symbol == nullptr) throw std::runtime_error(dlerror());
  muster_plugin_entry_fn entry;
  std::memcpy(&entry, &symbol, sizeof entry);
  const muster_plugin* const plugin = entry(MUSTER_ABI_MAJOR);
  const bool has_own_name = plugin->export_count == 1 && plugin->exports[0].name == name;
  if (plugin->id != "org.muster.assignor." + name || !(has_own_name || name == "task-balance") ||
      plugin->exports[0].interface_id != interface_id) {
    throw std::runtime_error(name + " is not what its library offers");
  }
  return *plugin;
}

testing::FakeRunOutput& run_output() {
  static testing::FakeRunOutput output;
  return output;
}

const muster_host& host_of_assignors() {
  static constexpr muster_host host = {
      sizeof(muster_host), MUSTER_ABI_MAJOR, MUSTER_ABI_MINOR, "test", nullptr, get_service};
  return host;
}

muster_error_sink errors_into(std::string& message) {
  return {sizeof(muster_error_sink), &message, copy_message};
}

}  // namespace muster::assignors
