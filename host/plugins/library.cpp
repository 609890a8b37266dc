// Library: the only user of Boost.DLL.
#include "plugins/library.hpp"

#include "plugins/private_copy.hpp"
#include "plugins/table_check.hpp"

#define BOOST_DLL_USE_STD_FS
#include <boost/dll/shared_library.hpp>

#include <dlfcn.h>
#include <link.h>

#include <cstring>
#include <map>
#include <memory>
#include <mutex>
#include <string_view>
#include <vector>

namespace muster::host {
namespace {

namespace dll = boost::dll;

template <class T>
using Result = std::expected<T, std::string>;

// Boost wraps dlopen's own sentence in three layers of brackets.
std::string dlopen_reason(std::string_view what) {
  constexpr std::string_view before = "dlerror system message: ";
  const std::size_t at = what.find(before);
  if (at == std::string_view::npos) return std::string(what);
  what.remove_prefix(at + before.size());
  return std::string(what.substr(0, what.rfind(')')));
}

// The throwing overload is the one that keeps dlopen's reason. What is mapped stays mapped until
// the process ends: code of a plugin may still be queued or running somewhere.
Result<dll::shared_library*> map(const std::filesystem::path& file) {
  try {
    static std::mutex mutex;
    static auto& mapped = *new std::vector<std::unique_ptr<dll::shared_library>>;
    auto library = std::make_unique<dll::shared_library>(
        file, dll::load_mode::rtld_now | dll::load_mode::rtld_local);
    const std::lock_guard lock(mutex);
    return mapped.emplace_back(std::move(library)).get();
  } catch (const std::exception& error) {
    return std::unexpected("cannot load the library: " + dlopen_reason(error.what()));
  }
}

Result<const muster_plugin*> ask(muster_plugin_entry_fn entry) {
  try {
    return entry(MUSTER_ABI_MAJOR);
  } catch (const std::exception& error) {
    return std::unexpected(std::string("the entry point threw an exception: ") + error.what());
  } catch (...) {
    return std::unexpected("the entry point threw an exception");
  }
}

// The entry is pure: it must say the same whenever it is asked.
Result<const muster_plugin*> ask_twice(muster_plugin_entry_fn entry) {
  const auto first = ask(entry);
  if (!first) return first;
  if (*first == nullptr) {
    return std::unexpected("the entry point returned NULL for plugin ABI " +
                           std::to_string(MUSTER_ABI_MAJOR) + "." +
                           std::to_string(MUSTER_ABI_MINOR));
  }
  const std::uint32_t size = (*first)->struct_size;
  const std::uint32_t exports = (*first)->export_count;
  const auto second = ask(entry);
  if (!second) return second;
  if (*second != *first || (*second)->struct_size != size || (*second)->export_count != exports) {
    return std::unexpected("the entry point returned a different descriptor on a second call");
  }
  return first;
}

Result<const muster_plugin*> load_descriptor(const std::filesystem::path& file) {
  const auto library = map(file);
  if (!library) return std::unexpected(library.error());
  if (!(*library)->has(MUSTER_PLUGIN_ENTRY_NAME)) {
    return std::unexpected("not a plugin: the library does not export " MUSTER_PLUGIN_ENTRY_NAME);
  }
  const auto descriptor =
      ask_twice(&(*library)->get<const muster_plugin*(std::uint32_t)>(MUSTER_PLUGIN_ENTRY_NAME));
  if (!descriptor) return descriptor;
  if (auto good = check_descriptor(**descriptor); !good) return std::unexpected(good.error());
  return descriptor;
}

// Backtraces, dladdr, sanitizers and debuggers all read the name in the loader's list. The former
// name is not freed, because another thread may be reading it.
void rename_mapping(const std::filesystem::path& copy) {
  const std::filesystem::path original = original_of(copy);
  if (original.empty()) return;
  void* handle = ::dlopen(copy.c_str(), RTLD_NOW | RTLD_NOLOAD);
  link_map* entry = nullptr;
  if (handle == nullptr || ::dlinfo(handle, RTLD_DI_LINKMAP, &entry) != 0) return;
  if (char* name = ::strdup(original.c_str())) entry->l_name = name;
}

}  // namespace

Result<const muster_plugin*> Library::descriptor_in(const std::filesystem::path& file) {
  auto descriptor = load_descriptor(file);
  if (descriptor) rename_mapping(file);
  return descriptor;
}

std::expected<Library, std::string> Library::load(const std::filesystem::path& file) {
  const auto descriptor = descriptor_in(file);
  if (!descriptor) return std::unexpected(file.string() + ": " + descriptor.error());
  return Library(file, *descriptor);
}

std::expected<Library, std::string> Library::load(const PrivateCopy& copy) {
  static std::mutex mutex;  // guards loaded
  static std::map<std::pair<std::filesystem::path, std::uint64_t>, const muster_plugin*> loaded;
  const std::lock_guard lock(mutex);
  const muster_plugin*& known = loaded[{copy.original(), copy.hash()}];
  if (known == nullptr) {
    const auto library = load(copy.path());
    if (!library) return std::unexpected(copy.naming_original(library.error()));
    known = &library->descriptor();
  }
  return Library(copy.original(), known);
}

}  // namespace muster::host
