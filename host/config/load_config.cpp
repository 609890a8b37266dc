// load_config: the defaults, a file, the environment, the command line, then the checks.
#include "config/config_reader.hpp"
#include "config/container.hpp"
#include "config/environment.hpp"
#include "config/host_config.hpp"
#include "config/option_value.hpp"
#include "config/rebind.hpp"

#include <base/ascii.hpp>
#include <base/text_file.hpp>

#include <map>

namespace muster::host {

// config/embedded.toml, put into the program by the build.
extern const std::string_view builtin_config;

namespace {

std::filesystem::path folder_of(const ConfigSource& source) {
  return source.file ? source.file->parent_path() : std::filesystem::path();
}

// What the file says by its lines, then what --set says; otherwise as it was found.
void sort_by_line(ConfigErrors& errors, const std::string& file) {
  std::multimap<std::pair<bool, int>, ConfigError> ordered;
  for (ConfigError& error : errors.errors) {
    const std::pair key(error.origin.file != file, error.origin.line);
    ordered.emplace(key, std::move(error));
  }
  errors.errors.clear();
  for (auto& [key, error] : ordered) errors.errors.push_back(std::move(error));
}

// What follows the name, or stands in its place, may be a secret.
ConfigErrors malformed_sets(const std::vector<std::string>& sets) {
  ConfigErrors errors;
  for (const std::string& set : sets) {
    const std::string name = set.substr(0, set.find_first_of("=: \t\n"));
    if (!name.empty() && set.starts_with(name + "=")) continue;
    const Origin origin{name.contains('.') ? "--set " + name : "--set", 0};
    errors.errors.push_back({origin, "must be NAME=VALUE", false});
  }
  return errors;
}

}  // namespace

Layer Origin::layer() const {
  if (file.empty() || file == builtin_source) return Layer::defaults;
  if (line == 0 && file.starts_with("--")) return Layer::command_line;
  return line == 0 && file.starts_with(variable_prefix) ? Layer::environment : Layer::file;
}

std::string Origin::to_string() const {
  return line > 0 ? file + ":" + std::to_string(line) : file;
}

std::string ConfigErrors::to_string() const {
  std::string text;
  for (const ConfigError& error : errors) {
    if (!text.empty()) text += '\n';
    text += error.origin.to_string();
    if (!error.origin.file.empty()) text += ": ";
    text += error.message;
  }
  return text;
}

std::string_view to_string(ValueKind kind) {
  switch (kind) {
    case ValueKind::boolean: return "a boolean";
    case ValueKind::integer: return "an integer";
    case ValueKind::floating: return "a floating-point number";
    case ValueKind::string: return "a string";
    case ValueKind::list: break;
  }
  return "a list";
}

std::expected<HostConfig, ConfigErrors> load_config(const ConfigSource& source) {
  // This comes first, because the value of `--set NAME VALUE` is taken for the file.
  if (auto errors = malformed_sets(source.sets); !errors.errors.empty()) {
    return std::unexpected(std::move(errors));
  }
  HostConfig config;
  config.read_from = source;
  config.source = source.file ? source.file->string() : builtin_source;
  const auto text = source.file ? base::read_text_file(*source.file) : std::string();
  if (!text)
    return std::unexpected(
        ConfigErrors{{{{config.source, 0}, "cannot be read: " + text.error(), false}}});
  const bool is_properties =
      source.file && base::upper_case(source.file->extension().string()) == ".PROPERTIES";
  const auto root = parse_toml(is_properties ? "" : *text, config.source);
  if (!root) return std::unexpected(root.error());
  ConfigErrors errors;
  ConfigReader reader(config, errors, folder_of(source));
  const TomlNode* const defaults = root->find("defaults");
  config.has_defaults = defaults == nullptr || defaults->as_boolean() != false;
  if (config.has_defaults) reader.read_defaults(parse_toml(builtin_config, builtin_source).value());
  if (is_properties) {
    reader.read_properties(parse_properties(*text));
  } else {
    reader.read(*root);
  }
  apply_container_listener(config);
  reader.read_environment(source.environment);
  reader.read_command_line(source);
  find_data_in_volume(config);
  rebind(config, *root, errors);
  reader.finish();
  if (errors.errors.empty()) return config;
  sort_by_line(errors, config.source);
  return std::unexpected(std::move(errors));
}

}  // namespace muster::host
