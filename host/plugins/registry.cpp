// Registry: lookups, states, and the composition of plugins and options.
#include "plugins/registry.hpp"

#include "config/container.hpp"
#include "plugins/configured_options.hpp"
#include "plugins/registry_impl.hpp"

#include <algorithm>

namespace muster::host {

std::string_view to_string(LoadState state) {
  switch (state) {
    case LoadState::loaded: return "loaded";
    case LoadState::disabled: return "disabled";
    case LoadState::refused: break;
  }
  return "refused";
}

std::span<const muster_export> RegistryEntry::exports() const {
  if (!descriptor) return {};
  return {descriptor->exports, descriptor->export_count};
}

Registry::Registry(std::unique_ptr<Impl> impl) : impl_(std::move(impl)) {}
Registry::~Registry() = default;

RegistryEntry* Registry::Impl::find(std::string_view definition) {
  const auto at = std::ranges::find(
      entries, definition, [](const RegistryEntry& entry) { return entry.status.definition; });
  return at == entries.end() ? nullptr : &*at;
}

std::vector<Export> Registry::Impl::exports_of(const RegistryEntry& entry,
                                               std::string_view interface_id) const {
  std::vector<Export> out;
  for (const muster_export& exported : entry.exports()) {
    if (exported.interface_id != interface_id) continue;
    out.push_back(
        {entry.status.definition, exported.name, exported.interface_id, exported.table, &exported});
  }
  return out;
}

std::vector<Export> Registry::find_exports(std::string_view interface_id) const {
  std::vector<Export> out;
  for (const RegistryEntry& entry : impl_->entries) {
    for (Export& exported : impl_->exports_of(entry, interface_id)) {
      out.push_back(std::move(exported));
    }
  }
  return out;
}

ExportNames Registry::export_names() const { return export_names_of(option_declarers()); }

const std::vector<Export>& Registry::bound_groups() const { return impl_->groups; }
const Export& Registry::bound_store() const { return impl_->store; }
const Export& Registry::bound_broker() const { return impl_->broker; }
const std::vector<RegistryEntry>& Registry::entries() const { return impl_->entries; }
const DeferredPlugins& Registry::deferred() const { return impl_->deferred; }

std::vector<OptionDeclarer> Registry::option_declarers() const {
  std::vector<OptionDeclarer> out;
  for (const RegistryEntry& entry : impl_->entries) {
    if (!entry.descriptor) continue;
    OptionDeclarer& declarer = out.emplace_back(
        OptionDeclarer{entry.status.definition, {}, entry.descriptor, entry.provider});
    for (const muster_export& exported : entry.exports()) declarer.exports.push_back(&exported);
  }
  return out;
}

std::vector<PluginStatus> Registry::statuses() const {
  std::vector<PluginStatus> out;
  for (const RegistryEntry& entry : impl_->entries) out.push_back(entry.status);
  return out;
}

std::expected<Composition, ConfigErrors> compose(const HostConfig& config,
                                                 const RegistryEnvironment& environment) {
  auto registry = Registry::load(config, environment);
  if (!registry) return std::unexpected(std::move(registry.error()));
  ConfiguredOptions configured = configured_options(config, **registry);
  auto options = Options::build(configured.input);
  if (!options) return std::unexpected(std::move(options.error()));
  for (const std::string& warning : (*options)->warnings()) configured.warnings.push_back(warning);
  std::ranges::move(container_warnings(config), std::back_inserter(configured.warnings));
  if ((*registry)->bound_groups().empty()) {
    configured.warnings.emplace_back(
        "bind.groups names no group protocol, so this host coordinates no group");
  }
  return Composition{std::move(*registry), std::move(*options), std::move(configured)};
}

}  // namespace muster::host
