// ConfigReader: the form of the [[group]] tables. Their configs are checked in options_tables.cpp,
// once the plugins have declared them.
#include "config/config_reader.hpp"
#include "config/group_patterns.hpp"
#include "config/nearest_name.hpp"

#include <algorithm>
#include <array>
#include <span>

namespace muster::host {

void ConfigReader::read_group_tables(const TomlNode& node) {
  const bool is_table = node.kind == TomlNode::Kind::table;
  if (node.kind == TomlNode::Kind::array) {
    for (const TomlNode& item : node.items) read_group_table(item);
  } else if (is_table && !node.members.empty() && node.find("match") == nullptr &&
             node.find("config") == nullptr) {
    read_stray("", "group", node);  // An option such as group.consumer.assignors lacks [options].
  } else {
    fail(node.origin, "'group' must be an array of tables: [[group]]");
  }
}

void ConfigReader::read_group_table(const TomlNode& node) {
  if (node.kind != TomlNode::Kind::table) {
    return fail(node.origin, "a group must be a table: [[group]]");
  }
  GroupTable& table = config_.group_tables.emplace_back();
  table.origin = node.origin;
  for (const auto& [key, value] : node.members) {
    if (key == "match") {
      read_group_match(table, value);
    } else if (key == "config" && value.kind == TomlNode::Kind::table) {
      for (const auto& [name, config] : value.members) read_group_config(table, name, config);
    } else if (key == "config") {
      fail(value.origin, "'config' of a [[group]] must be a table: config.NAME = VALUE");
    } else {
      const std::array<std::string, 2> keys{"match", "config"};
      fail(value.origin, "unknown key '" + key + "' of a [[group]]" +
                             suggestion_and_choices(key, keys, "it takes match and config.NAME"));
    }
  }
  // TOML has gathered the dotted keys by their first parts.
  std::ranges::stable_sort(table.configs, {},
                           [](const ConfiguredValue& config) { return config.origin.line; });
  if (node.find("match") == nullptr) {
    fail(node.origin, R"(a [[group]] needs a 'match', such as match = "billing-*")");
  }
}

void ConfigReader::read_group_match(GroupTable& table, const TomlNode& node) {
  const std::string subject = "'match' of a [[group]]";
  const bool is_list = node.kind == TomlNode::Kind::array;
  if (is_list && node.items.empty()) return fail(node.origin, subject + " must not be empty");
  for (const TomlNode& item : is_list ? std::span(node.items) : std::span(&node, 1)) {
    if (item.kind != TomlNode::Kind::string) {
      fail(item.origin, subject + " must be a string or a list of strings, but " +
                            (is_list ? "lists " : "is ") + std::string(to_string(item.kind)));
    } else if (const auto good = check_group_pattern(item.text, subject); !good) {
      fail(item.origin, good.error());
    } else {
      table.match.push_back(item.text);
    }
  }
}

// As in [options], the parts of a name may be quoted together or nested.
void ConfigReader::read_group_config(GroupTable& table, const std::string& name,
                                     const TomlNode& node) {
  if (node.members.empty()) return read_value("group config", name, node, table.configs);
  const std::string prefix = name + ".";
  for (const auto& [key, value] : node.members) read_group_config(table, prefix + key, value);
}

}  // namespace muster::host
