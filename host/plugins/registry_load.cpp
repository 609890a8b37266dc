// Registry::load: definitions to files, files to libraries, bindings to exports.
#include "config/nearest_name.hpp"
#include "plugins/inspect.hpp"
#include "plugins/isolation/isolation.hpp"
#include "plugins/registry_impl.hpp"

#include <muster/abi/broker.h>
#include <muster/abi/group_protocol.h>
#include <muster/abi/store.h>

#include <algorithm>
#include <utility>

namespace muster::host {
namespace {

namespace fs = std::filesystem;
using Verdict = std::expected<void, std::string>;

std::string text_of(const std::vector<fs::path>& folders) {
  std::string text;
  for (const fs::path& folder : folders) text += (text.empty() ? "" : ", ") + folder.string();
  return text.empty() ? "which is empty" : text;
}

constexpr auto is_assignor = [](const auto& exported) {
  return is_assignor_interface(exported.interface_id);
};

// Whether a reload has to keep the plugin as it is.
bool is_permanent(const RegistryEntry* entry) {
  return entry != nullptr && !std::ranges::all_of(entry->exports(), is_assignor);
}

class RegistryLoader {
 public:
  RegistryLoader(const HostConfig& config, const RegistryEnvironment& environment,
                 Registry::Impl& registry, Registry::Impl* running = nullptr)
      : config_(config),
        environment_(environment),
        registry_(registry),
        running_(running),
        definitions_(config.plugins),
        scanned_(scan(environment.search_path)) {}

  void load_all() {
    replace_namesakes();
    for (const PluginDefinition& definition : definitions_) add(definition);
    if (running_ == nullptr) return;
    for (const RegistryEntry& before : running_->entries) {
      if (!is_permanent(&before)) continue;
      RegistryEntry* entry = registry_.find(before.status.definition);
      if (entry == nullptr) entry = &registry_.entries.emplace_back();
      if (entry->descriptor) continue;
      *entry = before;
      defer(before, "removed");
    }
  }

  ConfigErrors load_and_bind() {
    load_all();
    for (const BoundName& bound : config_.bind.groups) bind_group(bound);
    for (const PluginDefinition& definition : definitions_) bind_added_groups(definition);
    bind_one("store", config_.bind.store, MUSTER_IFACE_STORE, registry_.store);
    bind_one("broker", config_.bind.broker, MUSTER_IFACE_BROKER, registry_.broker);
    return std::move(errors_);
  }

 private:
  void add(const PluginDefinition& definition) {
    RegistryEntry& entry = registry_.entries.emplace_back();
    PluginStatus& status = entry.status;
    entry.origin = definition.origin;
    entry.preferred = definition.preferred;
    status.definition = definition.name;
    status.id = definition.id;
    status.optional = definition.optional;
    if (!definition.enabled) return;
    const RegistryEntry* before = running_ == nullptr ? nullptr : running_->find(definition.name);
    if (before != nullptr && !before->descriptor) before = nullptr;
    const Verdict good = load(definition, before, entry);
    if (good) return;
    status.state = LoadState::refused;
    status.why = good.error();
    // A broken library must not retire the working one, even if it is optional.
    if (!definition.optional || before != nullptr) {
      errors_.errors.push_back({definition.origin,
                                "plugin '" + definition.name + "' was rejected: " + status.why,
                                true});
    }
  }

  // `before` is the loaded plugin of that name in the running host, if there is one.
  Verdict load(const PluginDefinition& definition, const RegistryEntry* before,
               RegistryEntry& entry) {
    if (needs_loader(definition.path)) return load_source(definition, before, entry);
    if (Verdict good = refuse_loader_keys(definition.loader_keys); !good) return good;
    PluginStatus& status = entry.status;
    auto manifest = find(definition);
    if (!manifest) return std::unexpected(manifest.error());
    status.file = manifest->library;
    status.version = manifest->version;
    status.license = manifest->license;
    if (!definition.id.empty() && definition.id != manifest->id) {
      return std::unexpected(manifest->file.string() + " declares id '" + manifest->id +
                             "', not '" + definition.id + "'");
    }
    status.id = manifest->id;
    if (Verdict good = choose_isolation(definition, *manifest, status); !good) return good;
    const auto copy = PrivateCopy::of(status.file);
    if (!copy) return std::unexpected(copy.error());
    status.content_hash = (*copy)->hash();

    const bool only_assignors = std::ranges::all_of(manifest->exports, is_assignor);
    const bool unchanged = before != nullptr &&
                           before->status.content_hash == status.content_hash &&
                           before->status.isolated == status.isolated;
    if (!unchanged && running_ != nullptr && (!only_assignors || is_permanent(before))) {
      defer_loading(*manifest, before, entry);
      return {};
    }
    auto descriptor = unchanged ? before->descriptor : describe(**copy, status, only_assignors);
    if (!descriptor) return std::unexpected((*copy)->naming_original(descriptor.error()));
    if (Verdict good = compare(*manifest, **descriptor); !good) {
      return std::unexpected(good.error() +
                             "; install the plugin.toml that was built with the library");
    }
    entry.descriptor = std::move(*descriptor);
    // A mapped library goes on using its mirror. New children get one of today's folder.
    const bool stays_mapped = unchanged && !(status.isolated && only_assignors);
    if (status.isolated || (*copy)->is_mirrored()) entry.copy = stays_mapped ? before->copy : *copy;
    mark_loaded(definition, entry);
    return {};
  }

  // A reload also loads what has not changed, because its data files or packages may have.
  Verdict load_source(const PluginDefinition& definition, const RegistryEntry* before,
                      RegistryEntry& entry) {
    PluginStatus& status = entry.status;
    status.has_loader = status.isolated = true;
    status.file = definition.path;
    status.assignors = definition.assignors;
    if (std::exchange(status.assignors.isolation, std::nullopt) == Isolation::none) {
      return std::unexpected(
          "isolation = \"none\" does not apply to a script or jar, which always runs in a child "
          "process");
    }
    const auto found = inspect_source(definition.path, definition.loader_keys, environment_,
                                      status.assignors.memory_mb);
    if (!found) return std::unexpected(found.error());
    const muster_plugin& plugin = *found->descriptor;
    if (!definition.id.empty() && definition.id != plugin.id) {
      return std::unexpected(definition.path.string() + " declares id '" + plugin.id + "', not '" +
                             definition.id + "'");
    }
    if (is_permanent(before)) {
      defer_loading({}, before, entry);
      return {};
    }
    status.file = found->source->request.path;
    status.id = plugin.id;
    status.version = plugin.version;
    status.license = plugin.license;
    status.content_hash = found->source->identity();
    entry.descriptor = found->descriptor;
    entry.source = found->source;
    entry.copy = entry.source->loader;
    mark_loaded(definition, entry);
    return {};
  }

  static void mark_loaded(const PluginDefinition& definition, RegistryEntry& entry) {
    entry.provider = provider_of(definition, entry.status.id);
    for (const muster_export& exported : entry.exports()) {
      entry.status.exports.push_back(exported.interface_id + std::string(" ") + exported.name);
    }
    entry.status.state = LoadState::loaded;
  }

  Verdict choose_isolation(const PluginDefinition& definition, const Manifest& manifest,
                           PluginStatus& status) const {
    status.assignors = definition.assignors;
    const auto chosen = std::exchange(status.assignors.isolation, std::nullopt);
    if (std::ranges::none_of(manifest.exports, is_assignor)) {
      if (chosen != Isolation::process && status.assignors == AssignorSettings()) return {};
      return std::unexpected(
          "isolation, deadline_ms and memory_mb apply only to assignors, and it exports none");
    }
    // An assignor may share state with the other exports of its library, which run in the host.
    const bool by_default =
        !status.built_in() && std::ranges::all_of(manifest.exports, is_assignor);
    status.isolated =
        environment_.can_isolate && (chosen ? chosen == Isolation::process : by_default);
    return {};
  }

  // Maps the library only if some of its code has to run in the host.
  std::expected<std::shared_ptr<const muster_plugin>, std::string> describe(
      const PrivateCopy& copy, const PluginStatus& status, bool only_assignors) {
    if (Verdict good = probe_once(copy, environment_); !good) return std::unexpected(good.error());
    if (status.isolated && only_assignors) {
      ProcessSettings settings;
      settings.library = copy.path();
      settings.memory_mb = status.assignors.memory_mb;
      auto descriptor = describe_isolated(settings);
      if (!descriptor) return std::unexpected(status.file.string() + ": " + descriptor.error());
      return descriptor;
    }
    const auto library = Library::load(copy);
    if (!library) return std::unexpected(library.error());
    // It needs no owner, because the library stays mapped.
    return std::shared_ptr<const muster_plugin>(std::shared_ptr<void>(), &library->descriptor());
  }

  void defer_loading(const Manifest& manifest, const RegistryEntry* before, RegistryEntry& entry) {
    if (before != nullptr) {
      entry = *before;
    } else {
      entry.status.why = "it is loaded at the next restart";
    }
    defer(entry, before != nullptr ? "changed" : "added");
    for (const ManifestExport& exported : manifest.exports) {
      for (const auto& option : exported.options) {
        if (option.contains("name")) registry_.deferred.options.insert(option.at("name"));
      }
    }
  }

  void defer(const RegistryEntry& entry, const char* how) {
    registry_.deferred.changes.push_back("plugin '" + entry.status.definition + "' (" + how + ")");
  }

  // A library without a name of its own takes the place of the plugin that is found by its id.
  void replace_namesakes() {
    for (auto plugin = definitions_.begin(); plugin != definitions_.end();) {
      auto replaced = definitions_.end();
      if (!plugin->named && plugin->enabled && !plugin->path.empty() &&
          !needs_loader(plugin->path)) {
        const auto manifest = find(*plugin);
        replaced = std::ranges::find_if(definitions_, [&](const PluginDefinition& other) {
          return manifest && other.path.empty() && other.id == manifest->id;
        });
      }
      if (replaced == definitions_.end()) {
        ++plugin;
        continue;
      }
      plugin->name = replaced->name;
      *replaced = *plugin;
      plugin = definitions_.erase(plugin);
    }
  }

  std::expected<Manifest, std::string> find(const PluginDefinition& definition) {
    if (!definition.path.empty()) {
      const auto [at, is_new] = inspected_.try_emplace(definition.path);
      if (is_new) at->second = inspect_library(definition.path, environment_);
      return at->second;
    }
    const auto at = std::ranges::find(scanned_.manifests, definition.id, &Manifest::id);
    if (at != scanned_.manifests.end()) return *at;
    std::vector<std::string> known;
    for (const Manifest& manifest : scanned_.manifests) known.push_back(manifest.id);
    const std::string meant = did_you_mean(definition.id, known);
    const std::string folders = text_of(environment_.search_path);
    std::string message =
        "no plugin with the id '" + definition.id + "' is on the search path" +
        (meant.empty() ? " (" + folders + ")" : meant + " The search path is " + folders);
    for (const std::string& error : scanned_.errors) message += "; skipped: " + error;
    return std::unexpected(message);
  }

  // What stands behind a bound name; empty, with an error where it must not be.
  std::vector<Export> resolve(const BoundName& bound, const char* interface_id, bool needed) {
    const std::size_t slash = bound.name.find('/');
    const std::string definition = bound.name.substr(0, slash);
    const RegistryEntry* entry = registry_.find(definition);
    if (entry == nullptr) return {};
    if (entry->status.state != LoadState::loaded) {
      const bool said = entry->status.state == LoadState::refused && !entry->status.optional;
      if (needed && !said) {
        const std::string why = entry->status.why.empty() ? "" : ": " + entry->status.why;
        const std::string state = std::string(to_string(entry->status.state)) + why;
        if (bound.origin.file == builtin_source) {
          fail(entry->origin, "[bind] must name another plugin in place of the default '" +
                                  definition + "', which is " + state);
        } else {
          fail(bound.origin, "'" + definition + "' is required here, but is " + state);
        }
      }
      return {};
    }
    std::vector<Export> found = registry_.exports_of(*entry, interface_id);
    if (slash != std::string::npos) {
      std::erase_if(found, [&](const Export& e) { return e.name != bound.name.substr(slash + 1); });
    }
    if (found.empty()) {
      fail(bound.origin, "plugin '" + definition + "' exports no " + interface_id +
                             (slash == std::string::npos ? "" : " of that name: " + bound.name));
    }
    return found;
  }

  void bind_group(const BoundName& bound) {
    for (Export& exported : resolve(bound, MUSTER_IFACE_GROUP_PROTOCOL, false)) {
      registry_.groups.push_back(std::move(exported));
    }
  }

  void bind_added_groups(const PluginDefinition& definition) {
    if (!definition.binds_groups ||
        std::ranges::count(registry_.groups, definition.name, &Export::definition) != 0) {
      return;
    }
    std::ranges::move(
        registry_.exports_of(*registry_.find(definition.name), MUSTER_IFACE_GROUP_PROTOCOL),
        std::back_inserter(registry_.groups));
  }

  void bind_one(std::string_view what, const BoundName& bound, const char* interface_id,
                Export& target) {
    const std::vector<Export> found = resolve(bound, interface_id, true);
    if (found.size() > 1) {
      fail(bound.origin, "'bind." + std::string(what) + "' is ambiguous: use " + bound.name + "/" +
                             found[0].name + " or " + bound.name + "/" + found[1].name);
    }
    if (!found.empty()) target = found.front();
  }

  void fail(const Origin& origin, std::string message) {
    errors_.errors.push_back({origin, std::move(message), false});
  }

  const HostConfig& config_;
  const RegistryEnvironment& environment_;
  Registry::Impl& registry_;
  Registry::Impl* running_;  // null unless this is a reload
  std::vector<PluginDefinition> definitions_;
  std::map<fs::path, std::expected<Manifest, std::string>> inspected_;
  ScannedManifests scanned_;
  ConfigErrors errors_;
};

}  // namespace

std::expected<std::unique_ptr<Registry>, ConfigErrors> Registry::load(
    const HostConfig& config, const RegistryEnvironment& environment, const Registry* running) {
  auto impl = std::make_unique<Impl>();
  ConfigErrors errors = RegistryLoader(config, environment, *impl,
                                       running == nullptr ? nullptr : running->impl_.get())
                            .load_and_bind();
  if (!errors.errors.empty()) return std::unexpected(std::move(errors));
  return std::unique_ptr<Registry>(new Registry(std::move(impl)));
}

std::vector<PluginStatus> Registry::survey(const HostConfig& config,
                                           const RegistryEnvironment& environment) {
  Registry registry(std::make_unique<Impl>());
  RegistryLoader(config, environment, *registry.impl_).load_all();
  return registry.statuses();
}

}  // namespace muster::host
