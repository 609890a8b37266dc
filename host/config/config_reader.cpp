// ConfigReader: tables, one by one.
#include "config/config_reader.hpp"

#include "config/nearest_name.hpp"
#include "config/option_value.hpp"

#include <algorithm>

namespace muster::host {
namespace {

using Kind = TomlNode::Kind;

const std::vector<std::string> table_names{"admin",  "bind",     "features", "group",   "host",
                                           "limits", "listener", "log",      "options", "peer",
                                           "plugin", "plugins",  "rebind"};

std::string join(const std::string& prefix, const std::string& key) {
  return prefix.empty() ? key : prefix + "." + key;
}

std::string_view wanted_text(SettingType type) {
  switch (type) {
    case SettingType::integer: return "an integer";
    case SettingType::list: return "a list of strings";
    case SettingType::string: break;
  }
  return "a string";
}

bool is_string_list(const TomlNode& node) {
  return node.kind == Kind::array &&
         std::ranges::all_of(node.items, [](const TomlNode& i) { return i.kind == Kind::string; });
}

std::vector<std::string> texts_of(const TomlNode& list) {
  std::vector<std::string> texts;
  texts.reserve(list.items.size());
  for (const TomlNode& item : list.items) texts.push_back(item.text);
  return texts;
}

// A dotted key outside any table, such as node.id, is a table to TOML as well.
bool is_mistyped_table(const TomlNode& node) {
  if (node.kind == Kind::array) return !is_string_list(node);
  if (node.kind != Kind::table) return false;
  return node.members.empty() || node.members.front().node.origin.line != node.origin.line;
}

}  // namespace

// The options in the built-in file only repeat the defaults that the plugins declare.
void ConfigReader::read_defaults(const TomlNode& root) {
  read(root);
  config_.options.clear();
}

void ConfigReader::read(const TomlNode& root) {
  for (const auto& [name, node] : root.members) {
    if (name == "rebind") continue;  // see rebind.hpp
    if (name == "options" && node.kind == Kind::table) {
      read_options("", node);
    } else if (name == "features" && node.kind == Kind::table) {
      read_features("", node);
    } else if (name == "plugin") {
      read_plugins(node);
    } else if (name == "group") {
      read_group_tables(node);
    } else if (name == "listener") {
      read_listeners(node);
    } else if (name == "defaults") {
      if (!node.as_boolean()) fail(node.origin, "'defaults' must be true or false");
    } else if (name == "plugins" && node.kind == Kind::array) {
      fail(node.origin, "'plugins' must be a table; to add a plugin, write [[plugin]]");
    } else if (std::ranges::find(table_names, name) != table_names.end()) {
      if (node.kind == Kind::table) {
        read_table(name, node);
      } else {
        fail(node.origin, "'" + name + "' must be a table: [" + name + "]");
      }
    } else if (is_mistyped_table(node)) {
      fail(node.origin, "unknown table '" + name + "'" + did_you_mean(name, table_names));
    } else {
      read_stray("", name, node);
    }
  }
  apply_kafka_settings();
}

void ConfigReader::read_table(const std::string& table, const TomlNode& node) {
  for (const auto& [key, value] : node.members) read_stray(table, key, value);
}

// Reads a key that may be in the wrong table. If its meaning is beyond doubt, it is applied.
void ConfigReader::read_stray(const std::string& table, const std::string& key,
                              const TomlNode& node) {
  const std::string name = join(table, key);
  if (node.kind == Kind::table && !node.members.empty()) {
    for (const auto& [part, value] : node.members) read_stray(table, join(key, part), value);
    return;
  }
  if (read_known(name, node) || read_known(key, node)) return;
  std::string advice = equivalent_setting(key);
  if (advice.empty()) advice = did_you_mean(name, setting_names());
  // A dotted key that begins with a table's name, such as log.retention.ms, has lost that part.
  if (advice.empty() && (key.contains('.') || table == "log")) advice = options_advice;
  fail(node.origin, "unknown setting '" + name + "'" + advice);
}

// Returns false if `name` is neither a setting nor Kafka's name for one.
bool ConfigReader::read_known(const std::string& name, const TomlNode& node) {
  if (const Setting* setting = find_setting(name)) {
    read_setting(*setting, node);
  } else if (!is_kafka_setting(name)) {
    return false;
  } else if (node.kind == Kind::string || node.kind == Kind::integer) {
    kafka_settings_[name] = {node.text, node.origin};
  } else if (is_string_list(node)) {
    kafka_settings_[name] = {join_list(texts_of(node)), node.origin};
  } else {
    fail(node.origin,
         "'" + name + "' must be a string, but is " + std::string(to_string(node.kind)));
  }
  return true;
}

void ConfigReader::read_setting(const Setting& setting, const TomlNode& node) {
  SettingValue value{node.text, node.as_integer().value_or(0), {}, folder_, node.origin};
  bool fits = node.kind == Kind::string;
  switch (setting.type) {
    case SettingType::string:
      fits = fits || (node.kind == Kind::boolean && setting.default_text == "off");
      break;
    case SettingType::integer: fits = node.as_integer().has_value(); break;
    case SettingType::list:
      value.items = fits ? split_list(node.text) : texts_of(node);
      fits = fits || is_string_list(node);
      break;
  }
  if (fits) return apply(setting, std::move(value));
  fail(node.origin, "'" + std::string(setting.name) + "' must be " +
                        std::string(wanted_text(setting.type)) + ", but is " +
                        std::string(to_string(node.kind)));
}

void ConfigReader::apply(const Setting& setting, SettingValue value) {
  const std::string quoted = "'" + std::string(setting.name) + "'";
  if (setting.type == SettingType::integer &&
      (value.integer < setting.min || value.integer > setting.max)) {
    return fail(value.origin, quoted + " must be between " + std::to_string(setting.min) + " and " +
                                  std::to_string(setting.max) + ", but is " +
                                  std::to_string(value.integer));
  }
  config_.origins[std::string(setting.name)] = value.origin;
  config_.given_settings[std::string(setting.name)] =
      setting.type == SettingType::integer ? std::to_string(value.integer)
      : setting.type == SettingType::list  ? join_list(value.items)
                                           : value.text;
  if (auto good = setting.apply(config_, value); !good) {
    fail(value.origin, quoted + " " + good.error());
  }
}

void ConfigReader::apply_listener(std::size_t index, std::string_view key, const std::string& text,
                                  const Origin& origin) {
  config_.origins[listener_setting(index, key)] = origin;
  const SettingValue value{text, 0, {}, origin.layer() == Layer::file ? folder_ : "", origin};
  if (auto good = set_listener(config_.listeners[index], key, value); !good) {
    fail(origin, "'listener." + std::string(key) + "' " + good.error());
  }
}

void ConfigReader::clear_listeners() {
  config_.listeners.clear();
  std::erase_if(config_.origins,
                [](const auto& entry) { return entry.first.starts_with("listener."); });
}

void ConfigReader::read_listeners(const TomlNode& node) {
  if (node.kind == Kind::table) return read_listener(0, node);
  if (node.kind != Kind::array || node.items.empty()) {
    return fail(node.origin, "'listener' must be a table: [listener], or several: [[listener]]");
  }
  clear_listeners();
  for (const TomlNode& item : node.items) {
    config_.listeners.emplace_back();
    read_listener(config_.listeners.size() - 1, item);
  }
}

void ConfigReader::read_listener(std::size_t index, const TomlNode& node) {
  if (node.kind != Kind::table) return fail(node.origin, "a listener must be a table");
  const std::vector<std::string> keys(listener_keys.begin(), listener_keys.end());
  for (const auto& [key, value] : node.members) {
    const std::string quoted = "'listener." + key + "'";
    const bool is_key = std::ranges::count(keys, key) != 0;
    if (is_key && value.kind == Kind::string) {
      apply_listener(index, key, value.text, value.origin);
    } else if ((key == "node_ports" || key == "proxy_protocol_from") && is_string_list(value)) {
      apply_listener(index, key, join_list(texts_of(value)), value.origin);
    } else if (is_key && value.kind != Kind::table) {
      fail(value.origin,
           quoted + " must be a string, but is " + std::string(to_string(value.kind)));
    } else if (value.kind != Kind::table && !nearest_name(key, keys).empty()) {
      fail(value.origin, "unknown setting " + quoted + did_you_mean(key, keys));
    } else {
      read_stray("listener", key, value);
    }
  }
}

void ConfigReader::read_features(const std::string& prefix, const TomlNode& node) {
  for (const auto& [key, value] : node.members) {
    const std::string name = join(prefix, key);
    if (value.kind == Kind::table) {
      read_features(name, value);
    } else if (!value.as_integer()) {
      fail(value.origin, "the level of feature '" + name + "' must be an integer, but is " +
                             std::string(to_string(value.kind)));
    } else {
      config_.features[name] = {*value.as_integer(), value.origin};
    }
  }
}

// Quoted and nested spellings of a dotted name meet here: all are joined with dots.
void ConfigReader::read_options(const std::string& prefix, const TomlNode& node) {
  for (const auto& [key, value] : node.members) {
    const std::string name = join(prefix, key);
    if (value.kind == Kind::table) {
      read_options(name, value);
    } else if (!config_.has_defaults || !read_known(name, value)) {
      // In a file that stands alone, a name such as log.dirs may be an option of its own broker.
      read_value("option", name, value, config_.options);
    }
  }
}

void ConfigReader::read_value(const std::string& noun, const std::string& name,
                              const TomlNode& node, std::vector<ConfiguredValue>& values) {
  const std::string subject = noun + " '" + name + "'";
  const auto before = std::ranges::find(values, name, &ConfiguredValue::name);
  if (before != values.end()) {
    return fail(node.origin,
                subject + " is set twice, first in line " + std::to_string(before->origin.line));
  }
  ConfiguredValue value{name, ValueKind::string, node.text, {}, false, node.origin};
  switch (node.kind) {
    case Kind::boolean: value.kind = ValueKind::boolean; break;
    case Kind::integer: value.kind = ValueKind::integer; break;
    case Kind::floating: value.kind = ValueKind::floating; break;
    case Kind::string: break;
    case Kind::array:
      if (!is_string_list(node)) {
        return fail(node.origin, subject + " may only list strings");
      }
      value.kind = ValueKind::list;
      value.items = texts_of(node);
      value.text = join_list(value.items);
      break;
    case Kind::date:
    case Kind::table:
      return fail(node.origin, subject + " cannot be " + std::string(to_string(node.kind)));
  }
  values.push_back(std::move(value));
}

void ConfigReader::fail(const Origin& origin, std::string message) {
  errors_.errors.push_back({origin, std::move(message), false});
}

}  // namespace muster::host
