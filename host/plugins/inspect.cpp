#include "plugins/inspect.hpp"

#include "plugins/isolation/isolation.hpp"
#include "plugins/library.hpp"
#include "plugins/probe.hpp"

#include <array>
#include <span>
#include <utility>

namespace muster::host {
namespace {

// The keys are those that sdk/cmake/manifest.c writes.
std::map<std::string, std::string> manifest_row(const muster_option& option) {
  constexpr std::array types{"bool", "int64", "float64", "string", "list"};
  const std::pair<const char*, const char*> fields[] = {
      {"name", option.name},
      {"type", types.at(static_cast<std::size_t>(option.type))},
      {"scope", option.scope == MUSTER_OPTION_GROUP ? "group" : "host"},
      {"internal", (option.flags & MUSTER_OPTION_INTERNAL) != 0 ? "true" : nullptr},
      {"secret", declares_secret(option) ? "true" : nullptr},
      {"follows_leaders", (option.flags & MUSTER_OPTION_FOLLOWS_LEADERS) != 0 ? "true" : nullptr},
      {"default", declares_secret(option) ? nullptr : option.default_value},
      {"min", option.min},
      {"max", option.max},
      {"one_of", option.one_of},
      {"default_of", option.default_of},
      {"min_of", option.min_of},
      {"max_of", option.max_of},
      {"above", option.above},
      {"names", option.names},
      {"doc", option.doc}};
  std::map<std::string, std::string> row;
  for (const auto& [key, value] : fields) {
    if (value != nullptr) row.emplace(key, value);
  }
  return row;
}

Manifest manifest_of(const muster_plugin& plugin, const std::filesystem::path& library) {
  const auto text = [](const char* value) { return value == nullptr ? "" : value; };
  Manifest manifest;
  manifest.file = manifest.library = library;
  manifest.id = text(plugin.id);
  manifest.version = text(plugin.version);
  manifest.license = text(plugin.license);
  manifest.abi = std::to_string(plugin.abi_major) + "." + std::to_string(plugin.abi_minor);
  for (const muster_export& exported : std::span(plugin.exports, plugin.export_count)) {
    ManifestExport& entry = manifest.exports.emplace_back();
    entry.interface_id = exported.interface_id;
    entry.name = exported.name;
    for (const muster_option& option : std::span(exported.options, exported.option_count)) {
      entry.options.push_back(manifest_row(option));
    }
    for (const muster_feature& feature : std::span(exported.features, exported.feature_count)) {
      entry.features.push_back({{"name", feature.name},
                                {"min", std::to_string(feature.min)},
                                {"max", std::to_string(feature.max)},
                                {"default", std::to_string(feature.default_level)}});
    }
  }
  return manifest;
}

// The library may turn out to be an isolated assignor, so the host must not map it for this.
std::expected<Manifest, std::string> ask_library(const std::filesystem::path& library,
                                                 const RegistryEnvironment& environment) {
  const auto copy = PrivateCopy::of(library);
  if (!copy) return std::unexpected(copy.error());
  if (const auto good = probe_once(**copy, environment); !good) {
    return std::unexpected((*copy)->naming_original(good.error()));
  }
  if (!environment.can_isolate) {
    const auto loaded = Library::load(**copy);
    if (!loaded) return std::unexpected(loaded.error());
    return manifest_of(loaded->descriptor(), library);
  }
  ProcessSettings settings;
  settings.library = (*copy)->path();
  const auto descriptor = describe_isolated(settings);
  if (!descriptor) {
    return std::unexpected(library.string() + ": " + (*copy)->naming_original(descriptor.error()));
  }
  return manifest_of(**descriptor, library);
}

}  // namespace

std::expected<Manifest, std::string> inspect_library(const std::filesystem::path& path,
                                                     const RegistryEnvironment& environment,
                                                     const LoaderKeys& keys) {
  if (needs_loader(path)) {
    const auto inspected = inspect_source(path, keys, environment);
    if (!inspected) return std::unexpected(inspected.error());
    return manifest_of(*inspected->descriptor, inspected->source->request.path);
  }
  if (const auto good = refuse_loader_keys(keys); !good) {
    return std::unexpected(path.string() + ": " + good.error());
  }
  namespace fs = std::filesystem;
  std::error_code ignored;
  if (!fs::exists(path, ignored)) return std::unexpected(path.string() + " does not exist");
  fs::path library = fs::absolute(path, ignored);
  if (fs::is_directory(library, ignored)) {
    library = library_in(library.has_filename() ? library : library.parent_path());
    if (library.empty()) {
      return std::unexpected(path.string() +
                             " is a directory with no library or several; name the .so file");
    }
  }
  const fs::path folder = library.parent_path();
  if (!fs::exists(folder / manifest_name, ignored)) return ask_library(library, environment);
  auto beside = read_manifest(library);
  if (library_in(folder) == library) return beside;
  auto own = ask_library(library, environment);
  return own && beside && beside->id == own->id ? beside : own;
}

std::expected<InspectedSource, std::string> inspect_source(const std::filesystem::path& path,
                                                           const LoaderKeys& keys,
                                                           const RegistryEnvironment& environment,
                                                           std::int64_t memory_mb) {
  auto found = Source::find(path, keys, environment.search_path);
  if (!found) return std::unexpected(found.error());
  const auto source = std::make_shared<Source>(std::move(*found));
  if (!environment.can_isolate) {
    return std::unexpected(path.string() + " needs a child process, which this host cannot start");
  }
  ProcessSettings settings;
  settings.library = source->loader->path();
  settings.source = source;
  settings.memory_mb = memory_mb;
  const auto descriptor = describe_isolated(settings, &source->request);
  if (!descriptor) {
    const std::string& why = descriptor.error();
    // A loader may start with the place itself, as in "mine.py:3: ".
    for (const std::string& name : {source->request.path, path.filename().string()}) {
      if (why.starts_with(name + ":"))
        return std::unexpected(path.string() + why.substr(name.size()));
    }
    return std::unexpected(path.string() + ": " + why);
  }
  if (const auto good = source->copy_kept_files(); !good) return std::unexpected(good.error());
  return InspectedSource{source, *descriptor};
}

std::expected<void, std::string> refuse_loader_keys(const LoaderKeys& keys) {
  if (keys == LoaderKeys()) return {};
  const std::string key = !keys.class_name.empty()  ? "class"
                          : !keys.classpath.empty() ? "classpath"
                                                    : "interpreter";
  return std::unexpected("'" + key + "' applies only to a script or jar, and this is a library");
}

std::expected<void, std::string> probe_once(const PrivateCopy& copy,
                                            const RegistryEnvironment& environment) {
  ProbeCache cache(environment.cache_dir);
  if (environment.executable.empty() || cache.knows(copy.hash())) return {};
  auto good = probe_in_child({environment.executable, copy.path(), environment.probe_patience});
  if (good) cache.add(copy.hash());
  return good;
}

}  // namespace muster::host
