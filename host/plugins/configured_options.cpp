#include "plugins/configured_options.hpp"

#include "config/environment.hpp"
#include "config/host_settings.hpp"
#include "config/nearest_name.hpp"
#include "plugins/isolation/isolation.hpp"

#include <muster/abi/broker.h>
#include <muster/abi/store.h>
#include <muster/abi/task_assignor.h>
#include <base/export_name.hpp>

#include <algorithm>

namespace muster::host {
namespace {

class OptionResolver {
 public:
  OptionResolver(const HostConfig& config, const Registry& registry)
      : config_(config), registry_(registry), names_(setting_names()) {
    result_.input = {registry.option_declarers(), {}, config.features, false, config.group_tables};
    std::ranges::copy(kafka_setting_names(), std::back_inserter(names_));
    names_.push_back(std::string(feature_prefix) + std::string(metadata_version));
    for (const muster_option& option : host_options()) options_.emplace(option.name, &option);
    for (const RegistryEntry& plugin : registry.entries()) {
      for (const muster_export& exported : plugin.exports()) declare(exported);
    }
    for (const auto& [name, option] : options_) {
      if (std::ranges::count(names_, std::string(feature_prefix) + name) == 0) {
        names_.push_back(name);
      }
    }
  }

  ConfiguredOptions resolve() {
    for (const ConfiguredValue& value : config_.options) add(value);
    if (!ignored_.empty()) {
      result_.warnings.push_back(config_.source +
                                 ": ignored what Muster has no option for: " + ignored_);
    }
    for (const auto& [name, option] : options_) {
      if (name.ends_with(".assignors") && option->type == MUSTER_OPTION_LIST &&
          option->names != nullptr && is_assignor_interface(option->names)) {
        prefer_assignors(*option);
      }
    }
    warn_of_unbound("store", MUSTER_IFACE_STORE, registry_.bound_store());
    warn_of_unbound("broker", MUSTER_IFACE_BROKER, registry_.bound_broker());
    return std::move(result_);
  }

 private:
  static constexpr std::string_view feature_prefix = "features.";

  void declare(const muster_export& exported) {
    for (const muster_option& option : std::span(exported.options, exported.option_count)) {
      if (option.scope == MUSTER_OPTION_HOST) options_.emplace(option.name, &option);
    }
    for (const muster_feature& feature : std::span(exported.features, exported.feature_count)) {
      names_.push_back(std::string(feature_prefix) + feature.name);
    }
  }

  void add(ConfiguredValue value) {
    if (value.may_be_unknown && value.origin.layer() == Layer::environment) {
      const std::string variable = value.name;
      value.name = name_of_variable(variable, names_);
      if (value.name.empty()) return warn_of_variable(variable);
      if (value.name.starts_with(feature_prefix)) return add_feature(value);
    } else if (value.may_be_unknown && !options_.contains(value.name)) {
      return warn_of_property(value);
    }
    if (value.name == log_dir_option) value.text = expand_home(value.text);
    result_.input.values.push_back(std::move(value));
  }

  void add_feature(const ConfiguredValue& value) {
    FeatureSetting& feature = result_.input.features[value.name.substr(feature_prefix.size())];
    if (feature.origin.layer() == Layer::command_line) return;
    // No feature has a negative level, so building the options reports what is not a number.
    feature = {parse_whole_number(value.text).value_or(-1), value.origin};
  }

  void warn_of_variable(const std::string& variable) {
    const std::string nearest = nearest_variable(variable, names_);
    if (nearest.empty()) return;
    result_.warnings.push_back("ignored the environment variable " + variable + "; did you mean " +
                               nearest + "?");
  }

  // Many of Kafka's other keys resemble one of Muster's, so only a slip of the pen gets advice.
  void warn_of_property(const ConfiguredValue& value) {
    constexpr std::size_t slip = 2;
    std::string advice = equivalent_setting(value.name);
    if (const std::string nearest = nearest_name(value.name, names_, slip); !nearest.empty()) {
      advice = "; did you mean '" + nearest + "'?";
    }
    if (advice.empty()) {
      // The rest of a value that lacks its backslash is read as a name, and may be a secret.
      const bool is_name = value.name.contains('.') && !value.text.empty() &&
                           value.name.find_first_not_of(
                               "abcdefghijklmnopqrstuvwxyz0123456789._-") == std::string::npos;
      ignored_ += ignored_.empty() ? "" : ", ";
      ignored_ += is_name ? value.name : "line " + std::to_string(value.origin.line);
      return;
    }
    result_.warnings.push_back(value.origin.to_string() + ": ignored '" + value.name + "'" +
                               advice);
  }

  [[nodiscard]] const RegistryEntry* preferred_plugin(const Export& exported) const {
    for (const RegistryEntry& plugin : registry_.entries()) {
      if (plugin.preferred && plugin.status.definition == exported.definition) return &plugin;
    }
    return nullptr;
  }

  void prefer_assignors(const muster_option& option) {
    const std::vector<Export> exports = registry_.find_exports(option.names);
    const ExportNames names = registry_.export_names();
    const auto entry_of = [&](const Export& exported) -> const ExportNames::Entry& {
      return *names.find(option.names, base::full_name(exported.definition, exported.name));
    };
    std::vector<std::string> list;
    const auto add = [&](const ExportNames::Entry& entry) {
      std::string name = names.unique_name(entry);
      if (std::ranges::count(list, name) == 0) list.push_back(std::move(name));
    };
    Origin origin;
    for (const Export& exported : exports) {
      const RegistryEntry* plugin = preferred_plugin(exported);
      if (plugin == nullptr) continue;
      if (list.empty()) origin = plugin->origin;
      add(entry_of(exported));
    }
    if (list.empty() || keeps_explicit_list(option.name, list.front())) return;
    const char* standard = option.default_value == nullptr ? "" : option.default_value;
    for (const std::string& name : split_list(standard)) {
      const auto* entry = names.find(option.names, names.built_in_name(option.names, name));
      if (entry != nullptr) add(*entry);
    }
    // Once it is set, this list also limits the groups' choice.
    if (option.names == std::string_view(MUSTER_IFACE_TASK_ASSIGNOR)) {
      for (const Export& exported : exports) add(entry_of(exported));
    }
    result_.notes.push_back("--plugin makes '" + list.front() +
                            "' the default assignor: " + option.name + "=" + join_list(list));
    result_.input.values.push_back(
        {option.name, ValueKind::list, join_list(list), list, false, origin});
  }

  bool keeps_explicit_list(const std::string& option, const std::string& assignor) {
    const auto& values = result_.input.values;
    const auto last =
        std::ranges::find(values.rbegin(), values.rend(), option, &ConfiguredValue::name);
    if (last == values.rend()) return false;
    if (!(last->text + ",").starts_with(assignor + ",")) {
      result_.warnings.push_back("--plugin does not make '" + assignor +
                                 "' the default assignor, because " + last->origin.to_string() +
                                 " sets " + option + " to " + last->text);
    }
    return true;
  }

  void warn_of_unbound(const std::string& kind, const char* interface_id, const Export& bound) {
    for (const Export& exported : registry_.find_exports(interface_id)) {
      if (preferred_plugin(exported) == nullptr || exported.definition == bound.definition)
        continue;
      result_.warnings.push_back("the " + kind + " of plugin '" + exported.definition +
                                 "' is not in use; to use it, add --set bind." + kind + "=" +
                                 exported.definition);
    }
  }

  const HostConfig& config_;
  const Registry& registry_;
  std::map<std::string, const muster_option*> options_;  // of host scope
  std::vector<std::string> names_;                       // all that can be set
  std::string ignored_;
  ConfiguredOptions result_;
};

}  // namespace

ConfiguredOptions configured_options(const HostConfig& config, const Registry& registry) {
  return OptionResolver(config, registry).resolve();
}

}  // namespace muster::host
