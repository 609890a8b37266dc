#include "author/offline/plugin_file.hpp"

#include "config/name_list.hpp"
#include "config/nearest_name.hpp"
#include "plugins/inspect.hpp"
#include "plugins/isolation/supervised_child.hpp"
#include "plugins/library.hpp"

#include <algorithm>

namespace muster::host::offline {

std::expected<PluginFile, std::string> PluginFile::open(const std::filesystem::path& path,
                                                        const LoaderKeys& keys) {
  const RegistryEnvironment environment = registry_environment({});
  if (needs_loader(path)) {
    const auto found = inspect_source(path, keys, environment);
    isolation::await_children();
    if (!found) return std::unexpected(found.error());
    return PluginFile{path, found->source->loader, found->descriptor, found->source};
  }
  const auto manifest = inspect_library(path, environment, keys);
  if (!manifest) return std::unexpected(manifest.error());
  const auto copy = PrivateCopy::of(manifest->library);
  if (!copy) return std::unexpected(copy.error());
  const auto probed = probe_once(**copy, environment);
  if (!probed) return std::unexpected((*copy)->naming_original(probed.error()));
  ProcessSettings settings;
  settings.library = (*copy)->path();
  const auto descriptor = describe_isolated(settings);
  isolation::await_children();
  if (!descriptor) {
    return std::unexpected(path.string() + ": " + (*copy)->naming_original(descriptor.error()));
  }
  if (const auto same = compare(*manifest, **descriptor); !same) {
    return std::unexpected(same.error());
  }
  std::error_code ignored;
  return PluginFile{is_directory(path, ignored) ? path / manifest->library.filename() : path, *copy,
                    *descriptor};
}

std::expected<PluginFile, std::string> PluginFile::open_in_process(
    const std::filesystem::path& path, const LoaderKeys& keys) {
  PluginFile file{path, nullptr, nullptr, nullptr, true};
  std::error_code ignored;
  std::filesystem::path library = std::filesystem::absolute(path, ignored);
  if (needs_loader(path)) {
    const auto source = Source::find(path, keys, registry_environment({}).search_path);
    if (!source) return std::unexpected(source.error());
    file.source = std::make_shared<Source>(*source);
    library = source->loader->original();
  } else if (const auto good = refuse_loader_keys(keys); !good) {
    return std::unexpected(path.string() + ": " + good.error());
  } else if (is_directory(path, ignored)) {
    const auto manifest = inspect_library(path, registry_environment({}));
    if (!manifest) return std::unexpected(manifest.error());
    library = manifest->library;
    file.path /= library.filename();
  }
  // A debugger finds the debug information only in the original.
  auto descriptor = Library::descriptor_in(library);
  if (descriptor && file.source) {
    descriptor = run_loader(**descriptor, file.source->request, file.source->file->path());
  }
  if (!descriptor) return std::unexpected(path.string() + ": " + descriptor.error());
  // It needs no owner, because the library stays mapped.
  file.descriptor = {std::shared_ptr<void>(), *descriptor};
  return file;
}

std::map<std::string, const muster_option*> PluginFile::options() const {
  std::map<std::string, const muster_option*> all;
  for (const muster_export& exported : exports()) {
    for (const muster_option& option : std::span(exported.options, exported.option_count)) {
      all.emplace(option.name, &option);
    }
  }
  return all;
}

Manifest PluginFile::outline() const {
  Manifest manifest;
  manifest.library = path;
  manifest.id = descriptor->id;
  for (const muster_export& exported : exports()) {
    manifest.exports.push_back({exported.interface_id, exported.name, {}, {}});
  }
  return manifest;
}

std::expected<OptionTexts, std::string> read_sets(const Names& sets,
                                                  std::span<const PluginFile> plugins,
                                                  Names known) {
  for (const PluginFile& plugin : plugins) {
    for (const auto& [name, option] : plugin.options()) {
      if (std::ranges::count(known, name) == 0) known.push_back(name);
    }
  }
  OptionTexts values;
  for (const std::string& set : sets) {
    const std::size_t equals = set.find('=');
    if (equals == std::string::npos) return std::unexpected("--set: expected NAME=VALUE");
    const std::string name = set.substr(0, equals);
    if (std::ranges::count(known, name) == 0) {
      return std::unexpected(
          "--set: unknown option '" + name + "'" +
          suggestion_and_choices(name, known, "the declared options are: " + listed(known)));
    }
    values[name] = set.substr(equals + 1);
  }
  return values;
}

}  // namespace muster::host::offline
