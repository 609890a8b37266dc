// ConfigReader: the layers that consist of NAME=VALUE texts, which are a server.properties, the
// environment and the command line.
#include "config/config_reader.hpp"
#include "config/container.hpp"
#include "config/environment.hpp"
#include "config/option_value.hpp"
#include "config/options.hpp"

#include <base/ascii.hpp>
#include <client/secret.hpp>

#include <algorithm>

namespace muster::host {
namespace {

ConfiguredValue untyped_option(const std::string& name, const std::string& text,
                               const Origin& origin, bool may_be_unknown) {
  return {name, ValueKind::string, text, {}, true, origin, may_be_unknown};
}

// Java would keep them, and create a directory with quotes in its name.
std::string_view without_quotes(std::string_view text) {
  const bool quoted = text.size() >= 2 && text.front() == '"' && text.back() == '"';
  return quoted ? text.substr(1, text.size() - 2) : text;
}

}  // namespace

void ConfigReader::read_properties(const std::vector<Property>& properties) {
  const bool has_log_dirs = std::ranges::count(properties, "log.dirs", &Property::name) != 0;
  for (const Property& property : properties) {
    const Origin origin{config_.source, property.line};
    const std::string value(without_quotes(base::trim(property.value)));
    if (property.name == "log.dir") {
      // In Kafka it is only the fallback for log.dirs.
      if (!has_log_dirs) assign("log.dirs", value, origin);
    } else if (property.name == "authorizer.class.name" && !value.empty()) {
      // A broker without this option must refuse it, or every client could do everything.
      config_.options.push_back(untyped_option(property.name, value, origin, false));
    } else if (property.name.starts_with('[')) {
      fail(origin, "a .properties file has no tables; if this is TOML, rename the file");
    } else if (!assign(property.name, value, origin)) {
      config_.options.push_back(untyped_option(property.name, value, origin, true));
    }
  }
  apply_kafka_settings();
}

// The options of plugins are not known yet, so their variables keep their names until they are.
void ConfigReader::read_environment(const std::vector<std::string>& variables) {
  std::vector<std::string> names = setting_names();
  std::ranges::copy(kafka_setting_names(), std::back_inserter(names));
  std::ranges::copy(named_listener_settings(), std::back_inserter(names));
  for (const muster_option& option : host_options()) names.emplace_back(option.name);
  for (const std::string& entry : variables) {
    const std::size_t equals = entry.find('=');
    if (!entry.starts_with(variable_prefix) || equals == std::string::npos) continue;
    const Origin origin{entry.substr(0, equals), 0};
    if (origin.file == volume_variable) continue;
    const std::string text = entry.substr(equals + 1);
    const std::string name = name_of_variable(origin.file, names);
    if (name.empty()) {
      config_.options.push_back(untyped_option(origin.file, text, origin, true));
    } else if (!assign(name, text, origin)) {
      config_.options.push_back(untyped_option(name, text, origin, false));
    }
  }
  apply_kafka_settings();
}

void ConfigReader::read_command_line(const ConfigSource& source) {
  for (const std::string& assignment : source.sets) set(assignment);
  apply_kafka_settings();
  std::vector<LoaderKeys> keys = source.loader_keys;
  if (keys.size() > source.plugins.size()) {
    fail({}, "--class, --classpath and --interpreter require --plugin");
  }
  keys.resize(source.plugins.size());
  for (std::size_t i = 0; i < keys.size(); ++i) add_library(source.plugins[i], keys[i]);
}

void ConfigReader::set(const std::string& assignment) {
  const std::size_t equals = assignment.find('=');
  const std::string name = assignment.substr(0, equals);
  const std::string text = assignment.substr(equals + 1);
  const Origin origin{"--set " + (client::may_be_secret(name, text) ? name : assignment), 0};
  // With a file that stands alone, a name such as log.dirs may be an option of its own broker.
  const bool is_option = !config_.has_defaults && is_kafka_setting(name);
  if (is_option || !assign(name, text, origin)) {
    config_.options.push_back(untyped_option(name, text, origin, false));
  }
}

// Returns false if `name` can only be an option.
bool ConfigReader::assign(const std::string& name, const std::string& text, const Origin& origin) {
  if (const Setting* setting = find_setting(name)) {
    const bool in_file = origin.layer() == Layer::file;
    SettingValue value{text, 0, split_list(text), in_file ? folder_ : "", origin};
    const auto number = parse_whole_number(text);
    if (setting->type == SettingType::integer && !number) {
      fail(origin, "'" + name + "' must be an integer");
    } else {
      value.integer = number.value_or(0);
      apply(*setting, std::move(value));
    }
    return true;
  }
  if (is_kafka_setting(name)) {
    kafka_settings_[name] = {text, origin};
    return true;
  }
  const std::vector<std::string> named = named_listener_settings();
  if (const auto at = std::ranges::find(named, name); at != named.end()) {
    const auto index = static_cast<std::size_t>(at - named.begin());
    apply_listener(index / listener_keys.size(), listener_keys[index % listener_keys.size()], text,
                   origin);
    return true;
  }
  constexpr std::string_view features = "features.";
  if (!name.starts_with(features)) return false;
  const std::string feature = name.substr(features.size());
  if (const auto level = parse_whole_number(text)) {
    config_.features[feature] = {*level, origin};
  } else {
    fail(origin, "the level of feature '" + feature + "' must be an integer");
  }
  return true;
}

// A listener.NAME.KEY is taken for an option until `listeners` of its layer has created NAME.
void ConfigReader::apply_late_listener_settings() {
  const std::vector<std::string> named = named_listener_settings();
  std::erase_if(config_.options, [&](const ConfiguredValue& value) {
    const bool is_variable = value.name.starts_with(variable_prefix);
    const std::string name = is_variable ? name_of_variable(value.name, named) : value.name;
    return std::ranges::count(named, name) != 0 && assign(name, value.text, value.origin);
  });
}

// listener.NAME.KEY, by listener and then by key.
std::vector<std::string> ConfigReader::named_listener_settings() const {
  std::vector<std::string> names;
  for (const ListenerConfig& listener : config_.listeners) {
    for (const std::string_view key : listener_keys) {
      names.push_back("listener." + listener.name + "." + std::string(key));
    }
  }
  return names;
}

}  // namespace muster::host
