// Which plugins this host has, and in which state. Owner: host/plugins.
//
// Threads: load is [control]; afterwards reading is [any].
#pragma once

#include "config/export_names.hpp"
#include "config/host_config.hpp"
#include "config/options.hpp"
#include "plugins/private_copy.hpp"

#include <muster/abi/plugin.h>

#include <chrono>
#include <cstdint>
#include <expected>
#include <filesystem>
#include <memory>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace muster::host {

struct Source;

enum class LoadState { loaded, disabled, refused };
[[nodiscard]] std::string_view to_string(LoadState state);

// One thing that a loaded plugin offers. All pointers are good for the life of the registry.
struct Export {
  std::string definition;  // the [[plugin]] name
  std::string name;        // the export's own name
  std::string interface_id;
  const void* table = nullptr;
  const muster_export* declaration = nullptr;
};

struct PluginStatus {
  std::string definition;
  std::string id;
  std::string version;
  std::string license;
  std::filesystem::path file;
  std::uint64_t content_hash = 0;
  LoadState state = LoadState::disabled;
  std::string why;  // why it is not loaded, in one sentence
  bool optional = false;
  std::vector<std::string> exports;  // "INTERFACE NAME"
  bool isolated = false;             // its assignors run in child processes
  AssignorSettings assignors;
  bool has_loader = false;  // it is a script or jar

  [[nodiscard]] bool built_in() const { return !has_loader && is_built_in_id(id); }
};

struct RegistryEntry {
  PluginStatus status;
  Origin origin;
  Provider provider = Provider::user;
  std::shared_ptr<const muster_plugin> descriptor;  // null unless it is loaded
  std::shared_ptr<const PrivateCopy> copy;          // null once nothing needs it
  bool preferred = false;                           // see PluginDefinition
  std::shared_ptr<const Source> source;  // of a script or jar; `copy` is then that of its loader

  [[nodiscard]] std::span<const muster_export> exports() const;
};

// The changes to plugins other than assignors, which a reload does not apply.
struct DeferredPlugins {
  std::vector<std::string> changes;  // "plugin 'NAME' (added)"
  std::set<std::string> options;     // that the manifests of added and changed plugins declare
};

// What a host needs to find and try plugins.
struct RegistryEnvironment {
  std::filesystem::path executable;  // run as `EXECUTABLE plugin probe FILE`; empty: no probing
  std::filesystem::path cache_dir;   // what was probed before; empty: probe each time
  std::vector<std::filesystem::path> search_path;
  std::chrono::milliseconds probe_patience{2000};
  bool can_isolate = false;  // whether the running binary can be the child of an isolated assignor
};
// This process's executable, the search path of the configuration or else the default one beside
// the executable, the user's cache folder.
[[nodiscard]] RegistryEnvironment registry_environment(const HostConfig& config);

class Registry {
 public:
  struct Impl;

  // Loads all enabled definitions. A plugin that is not optional and cannot be loaded is an error.
  // For a reload, `running` supplies the unchanged plugins and all that export more than assignors.
  [[nodiscard]] static std::expected<std::unique_ptr<Registry>, ConfigErrors> load(
      const HostConfig& config, const RegistryEnvironment& environment,
      const Registry* running = nullptr);
  // What would become of each definition, whatever [bind] says.
  [[nodiscard]] static std::vector<PluginStatus> survey(const HostConfig& config,
                                                        const RegistryEnvironment& environment);
  ~Registry();
  Registry(const Registry&) = delete;
  Registry& operator=(const Registry&) = delete;

  // In the order of the definitions, then of the exports.
  [[nodiscard]] std::vector<Export> find_exports(std::string_view interface_id) const;

  [[nodiscard]] ExportNames export_names() const;

  // What [bind] names, in its order; optional plugins that are not there are left out.
  [[nodiscard]] const std::vector<Export>& bound_groups() const;
  [[nodiscard]] const Export& bound_store() const;
  [[nodiscard]] const Export& bound_broker() const;

  [[nodiscard]] const std::vector<RegistryEntry>& entries() const;
  [[nodiscard]] const DeferredPlugins& deferred() const;

  // For Options::build.
  [[nodiscard]] std::vector<OptionDeclarer> option_declarers() const;

  [[nodiscard]] std::vector<PluginStatus> statuses() const;

 private:
  explicit Registry(std::unique_ptr<Impl> impl);
  std::unique_ptr<Impl> impl_;
};

// The values of options and features from all sources, and what to tell the operator about them.
struct ConfiguredOptions {
  OptionsInput input;
  std::vector<std::string> notes;
  std::vector<std::string> warnings;
};

// Everything that a host is composed of, checked: what both `serve` and `check` start from.
struct Composition {
  std::unique_ptr<Registry> registry;
  std::unique_ptr<Options> options;
  ConfiguredOptions configured = {};
};
[[nodiscard]] std::expected<Composition, ConfigErrors> compose(
    const HostConfig& config, const RegistryEnvironment& environment);

}  // namespace muster::host
