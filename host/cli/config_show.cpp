// `muster config show`: each value in force and where it came from.
#include "cli/commands.hpp"
#include "cli/config_loading.hpp"
#include "cli/text_table.hpp"
#include "config/host_settings.hpp"
#include "config/listener_settings.hpp"
#include "net/addresses.hpp"
#include "plugins/source.hpp"

#include <base/secrets.hpp>
#include <client/secret.hpp>

#include <nlohmann/json.hpp>

#include <array>
#include <ostream>

namespace muster::host {
namespace {

using Shown = nlohmann::ordered_json;

Shown shown(Shown value, const Origin& origin) {
  constexpr std::array layers{"default", "file", "environment", "command-line"};
  Shown entry;
  entry["value"] = std::move(value);
  entry["source"] = layers.at(static_cast<std::size_t>(origin.layer()));
  entry["origin"] = origin.layer() == Layer::defaults ? Shown() : Shown(origin.to_string());
  return entry;
}

// Where the text that was given is not yet the value, this is what the host makes of it.
Shown setting_value(const HostConfig& config, const Setting& setting) {
  if (setting.name == "admin.allowed_hosts") return config.admin_allowed_hosts;
  if (setting.name == "admin.bind") return config.admin ? host_and_port(*config.admin) : "";
  if (setting.name == "admin.certificate") return config.admin_tls.certificate.string();
  if (setting.name == "admin.key") return config.admin_tls.key.string();
  if (setting.name == "admin.token_file") return config.admin_token_file.string();
  if (setting.name == "host.data_dir") return config.data_dir.string();
  if (setting.name == "host.threads") return config.threads;
  if (setting.name == "host.check_border") return config.check_border ? "on" : "off";
  if (setting.name == "log.format") return config.log_format == LogFormat::json ? "json" : "text";
  if (setting.name == "log.level") {
    constexpr std::array levels{"debug", "info", "warn", "error"};
    return levels.at(static_cast<std::size_t>(config.log_level));
  }
  if (setting.name == "plugins.search_path") {
    const auto folders = registry_environment(config).search_path;
    return std::vector<std::string>(folders.begin(), folders.end());
  }
  const std::string text = setting_text(config, setting);
  return setting.type == SettingType::integer ? Shown(parse_whole_number(text).value_or(0))
                                              : Shown(text);
}

void show_listeners(const HostConfig& config, Shown& settings) {
  for (std::size_t i = 0; i < config.listeners.size(); ++i) {
    const ListenerConfig& listener = config.listeners[i];
    const std::string prefix = i == 0 ? "listener." : "listener." + listener.name + ".";
    for (const std::string_view key : listener_keys) {
      const std::string value = key == "bind" ? host_and_port(listener.bind)
                                : key == "advertised"
                                    ? host_and_port(advertised_address(listener, listener.bind))
                                    : listener_text(listener, key);
      settings[prefix + std::string(key)] =
          shown(value, origin_of_setting(config, listener_setting(i, key)));
    }
  }
}

// The origin is the last plugin that added itself, if there is one.
Shown show_bound_groups(const HostConfig& config, const Registry& registry) {
  std::vector<std::string> names;
  Origin origin = origin_of_setting(config, "bind.groups");
  for (const Export& bound : registry.bound_groups()) {
    const std::string full = bound.definition + "/" + bound.name;
    const auto lists = [&](const std::string& name) {
      return std::ranges::count(config.bind.groups, name, &BoundName::name) != 0;
    };
    const std::string& name = lists(full) ? full : bound.definition;
    if (std::ranges::count(names, name) == 0) names.push_back(name);
    for (const RegistryEntry& plugin : registry.entries()) {
      if (!lists(name) && plugin.status.definition == name) origin = plugin.origin;
    }
  }
  return shown(names, origin);
}

Shown show_settings(const HostConfig& config, const Registry& registry) {
  Shown settings;
  show_listeners(config, settings);
  for (const Setting& setting : host_settings()) {
    if (setting.name.starts_with("listener.")) continue;
    settings[std::string(setting.name)] =
        setting.name == "bind.groups"
            ? show_bound_groups(config, registry)
            : shown(setting_value(config, setting), origin_of_setting(config, setting.name));
  }
  return settings;
}

Shown show_plugins(const HostConfig& config, const Registry& registry) {
  Shown plugins = Shown::object();
  for (const RegistryEntry& plugin : registry.entries()) {
    const PluginStatus& status = plugin.status;
    Shown value;
    value["id"] = status.id;
    value["version"] = status.version;
    value["state"] = to_string(status.state);
    value["path"] = status.file.string();
    value["optional"] = status.optional;
    value["isolation"] = status.isolated ? "process" : "none";
    value["deadline_ms"] = status.assignors.deadline_ms != 0 ? status.assignors.deadline_ms
                                                             : config.assignor_deadline_ms;
    value["memory_mb"] = status.assignors.memory_mb;
    if (plugin.source) {
      value["class"] = plugin.source->request.class_name;
      value["classpath"] = plugin.source->request.classpath;
      value["interpreter"] = plugin.source->request.interpreter;
    }
    plugins[status.definition] = shown(std::move(value), plugin.origin);
  }
  return plugins;
}

Shown typed_value(const muster_option& option, const OptionValue& value) {
  if (value.none) return nullptr;
  switch (option.type) {
    case MUSTER_OPTION_BOOL: return value.boolean;
    case MUSTER_OPTION_INT64: return value.integer;
    case MUSTER_OPTION_FLOAT64: return value.floating;
    case MUSTER_OPTION_LIST: return value.items;
    default: return value.text;
  }
}

Shown show_options(const Composition& composition) {
  const Options& options = *composition.options;
  Shown all;
  for (const OptionInfo& first : options.all()) {
    const OptionInfo* of_host = options.find_in_scope(first.declaration->name, MUSTER_OPTION_HOST);
    if (of_host == nullptr) continue;
    const OptionInfo& info = *of_host;
    const muster_option& option = *info.declaration;
    const bool hidden =
        (option.flags & MUSTER_OPTION_INTERNAL) != 0 && !options.is_configured(info);
    if (hidden || options.features().find(option.name)) {
      continue;
    }
    Origin origin;
    for (const ConfiguredValue& value : composition.configured.input.values) {
      if (value.name == option.name && options.is_configured(info)) origin = value.origin;
    }
    const OptionValue value = options.evaluate(info, {});
    Shown typed = typed_value(option, value);
    if (info.is_secret && !value.text.empty()) {
      const std::string placeholder(base::hidden_value);
      typed = typed.is_array() ? Shown::array({placeholder}) : Shown(placeholder);
      if (origin.layer() == Layer::command_line) origin.file = std::string("--set ") + option.name;
    }
    all[option.name] = shown(std::move(typed), origin);
  }
  return all;
}

Shown show_features(const Composition& composition) {
  const auto& given = composition.configured.input.features;
  Shown features;
  for (const FeatureLevel& feature : composition.options->features().all()) {
    const auto at = given.find(feature.name);
    features[feature.name] = shown(feature.level, at == given.end() ? Origin() : at->second.origin);
  }
  return features;
}

// In the order of the file, which decides between tables.
Shown show_group_tables(const HostConfig& config, const Options& options) {
  Shown tables = Shown::array();
  for (const GroupTable& table : config.group_tables) {
    Shown configs = Shown::object();
    for (const ConfiguredValue& value : table.configs) {
      configs[value.name] =
          shown(client::quotable(value.name, options.shown(value.name, value.text)), value.origin);
    }
    tables.push_back({{"match", table.match}, {"config", std::move(configs)}});
  }
  return tables;
}

void hide_secrets(Shown& section) {
  for (const auto& entry : section.items()) {
    Shown& value = entry.value()["value"];
    const auto hide = [&](Shown& text) {
      if (text.is_string()) text = client::quotable(entry.key(), text.get<std::string>());
    };
    hide(value);
    if (value.is_array()) std::for_each(value.begin(), value.end(), hide);
  }
}

std::string cell_of(const Shown& value) {
  if (value.is_string()) return value.get<std::string>();
  if (value.is_array()) return join_list(value.get<std::vector<std::string>>());
  if (!value.is_object()) return value.is_null() ? "" : value.dump();
  std::string text = cell_of(value["id"]) + " ";
  if (value["state"] != "loaded") return text + "(" + cell_of(value["state"]) + ")";
  return text + cell_of(value["version"]) + (value["isolation"] == "process" ? " (isolated)" : "");
}

// The value comes last, because it can be long.
void print_section(const char* title, const Shown& section, std::ostream& out) {
  TextTable table({{title}, {"SOURCE"}, {"VALUE"}});
  for (const auto& [name, entry] : section.items()) {
    const std::string origin = entry["origin"].is_null() ? "default" : cell_of(entry["origin"]);
    const bool is_argument = entry["source"] == "command-line";
    table.add(
        {name, is_argument ? origin.substr(0, origin.find(' ')) : origin, cell_of(entry["value"])});
  }
  table.print(out);
}

}  // namespace

ExitCode show_command(const ConfigSource& source, bool json, const Streams& streams) {
  const auto loaded = load_and_compose(source, streams);
  if (!loaded) return loaded.error();
  const auto& [config, composition] = *loaded;
  Shown all;
  all["config"] = config.source;
  all["defaults"] = config.has_defaults;
  all["settings"] = show_settings(config, *composition.registry);
  all["plugins"] = show_plugins(config, *composition.registry);
  all["options"] = show_options(composition);
  all["features"] = show_features(composition);
  all["groups"] = show_group_tables(config, *composition.options);
  hide_secrets(all["settings"]);
  hide_secrets(all["options"]);
  if (json) {
    print_json(all, streams.out);
    return ExitCode::ok;
  }
  if (!config.has_defaults) {
    streams.out << config.source << " stands alone: it gets no default plugins or bindings.\n\n";
  }
  print_section("SETTING", all["settings"], streams.out);
  print_section("PLUGIN", all["plugins"], streams.out << "\n");
  print_section("OPTION", all["options"], streams.out << "\n");
  print_section("FEATURE", all["features"], streams.out << "\n");
  for (const Shown& table : all["groups"]) {
    streams.out << "\n[[group]] " << printable(cell_of(table["match"])) << "\n";
    print_section("CONFIG", table["config"], streams.out);
  }
  return ExitCode::ok;
}

}  // namespace muster::host
