// ConfigReader: [[plugin]] tables and --plugin, and how they combine with the default plugins.
#include "config/config_reader.hpp"
#include "config/environment.hpp"
#include "config/export_names.hpp"
#include "config/nearest_name.hpp"

#include <algorithm>
#include <array>
#include <cctype>
#include <fstream>
#include <ranges>
#include <set>

namespace muster::host {
namespace {

const std::vector<std::string> plugin_keys{"class", "classpath",   "deadline_ms", "enabled",
                                           "id",    "interpreter", "isolation",   "memory_mb",
                                           "name",  "optional",    "path"};

// "mine" for libmine.so, mine/mine.so and org.example.mine.
std::string derived_name(const PluginDefinition& plugin) {
  std::string name = plugin.id.substr(plugin.id.rfind('.') + 1);
  if (!plugin.path.empty()) {
    const std::filesystem::path path =
        plugin.path.has_filename() ? plugin.path : plugin.path.parent_path();
    name = path.filename().string();
    name = name.substr(0, name.find('.'));
    if (name.starts_with("lib") && name != path.parent_path().filename() && !needs_loader(path)) {
      name.erase(0, 3);
    }
  }
  std::ranges::replace_if(
      name, [](unsigned char c) { return std::isalnum(c) == 0 && c != '-'; }, '_');
  return name.empty() ? "plugin" : name;
}

}  // namespace

void LoaderKeys::add_classpath(std::string_view entries, const std::filesystem::path& folder) {
  for (const auto entry : std::views::split(entries, ':')) {
    if (entry.empty()) continue;
    classpath.push_back(folder / expand_home(std::string(entry.begin(), entry.end())));
  }
}

void LoaderKeys::set_interpreter(const std::string& program, const std::filesystem::path& folder) {
  interpreter = program;
  if (program.contains('/')) interpreter = (folder.empty() ? "." : folder) / expand_home(program);
}

bool needs_loader(const std::filesystem::path& path) {
  std::error_code ignored;
  if (!path.has_extension() || path.extension() == ".so" ||
      path.filename().string().contains(".so.") || is_directory(path, ignored)) {
    return false;
  }
  constexpr std::array elf_magic{'\x7f', 'E', 'L', 'F'};
  std::array<char, elf_magic.size()> start{};
  if (is_regular_file(path, ignored)) std::ifstream(path).read(start.data(), start.size());
  return start != elf_magic;
}

void ConfigReader::read_plugins(const TomlNode& node) {
  if (node.kind != TomlNode::Kind::array) {
    return fail(node.origin, "'plugin' must be an array of tables: [[plugin]]");
  }
  for (const TomlNode& item : node.items) read_plugin(item);
}

void ConfigReader::read_plugin(const TomlNode& node) {
  if (node.kind != TomlNode::Kind::table)
    return fail(node.origin, "a plugin must be a table: [[plugin]]");
  const TomlNode* name = node.find("name");
  const TomlNode* id = node.find("id");
  auto standard = std::ranges::find_if(config_.plugins, [&](const PluginDefinition& other) {
    if (other.origin.layer() != Layer::defaults) return false;
    return name != nullptr ? other.name == name->text : id != nullptr && other.id == id->text;
  });
  // The order of two plugins can decide what a name means, so a new default must not change it.
  if (standard != config_.plugins.end() && name != nullptr && always_gives_way(*standard) &&
      (node.find("path") != nullptr || (id != nullptr && id->text != standard->id))) {
    config_.plugins.erase(standard);
    standard = config_.plugins.end();
  }
  const bool is_new = standard == config_.plugins.end();
  PluginDefinition& plugin = is_new ? config_.plugins.emplace_back() : *standard;
  if (is_new) plugin.named = name != nullptr;
  // A library that replaces a default plugin may have an id of its own.
  if (node.find("path") != nullptr) plugin.id.clear();
  if (plugin.id.empty() || (id != nullptr && id->text != plugin.id)) plugin.optional = false;
  plugin.origin = node.origin;
  for (const auto& [key, value] : node.members) read_plugin_key(plugin, key, value);
}

void ConfigReader::read_plugin_key(PluginDefinition& plugin, std::string_view key,
                                   const TomlNode& node) {
  const std::string quoted = "'" + std::string(key) + "' of a [[plugin]]";
  const auto wrong = [&](std::string_view wanted) {
    fail(node.origin, quoted + " must be " + std::string(wanted) + ", but is " +
                          std::string(to_string(node.kind)));
  };
  const auto read_number = [&](std::int64_t& out, std::int64_t min, std::int64_t max) {
    if (!node.as_integer()) return wrong("an integer");
    out = *node.as_integer();
    if (out >= min && out <= max) return;
    fail(node.origin, quoted + " must be between " + std::to_string(min) + " and " +
                          std::to_string(max) + ", but is " + std::to_string(out));
  };
  if (key == "enabled" || key == "optional") {
    if (!node.as_boolean()) return wrong("a boolean");
    (key == "enabled" ? plugin.enabled : plugin.optional) = *node.as_boolean();
  } else if (key == "name" || key == "id" || key == "path" || key == "class" ||
             key == "interpreter") {
    if (node.kind != TomlNode::Kind::string) return wrong("a string");
    if (node.text.empty()) return fail(node.origin, quoted + " must not be empty");
    if (key == "name") plugin.name = node.text;
    if (key == "id") plugin.id = node.text;
    if (key == "path") plugin.path = (folder_ / expand_home(node.text)).lexically_normal();
    if (key == "class") plugin.loader_keys.class_name = node.text;
    if (key == "interpreter") plugin.loader_keys.set_interpreter(node.text, folder_);
  } else if (key == "classpath") {
    if (node.kind == TomlNode::Kind::string) {
      return plugin.loader_keys.add_classpath(node.text, folder_);
    }
    if (node.kind != TomlNode::Kind::array) return wrong("a string or a list of strings");
    for (const TomlNode& item : node.items) read_plugin_key(plugin, key, item);
  } else if (key == "isolation") {
    if (node.kind != TomlNode::Kind::string) return wrong("a string");
    if (node.text != "process" && node.text != "none") {
      return fail(node.origin,
                  quoted + " must be one of process, none, but is '" + node.text + "'");
    }
    plugin.assignors.isolation = node.text == "process" ? Isolation::process : Isolation::none;
  } else if (key == "deadline_ms") {
    read_number(plugin.assignors.deadline_ms, 1, 3600000);
  } else if (key == "memory_mb") {
    read_number(plugin.assignors.memory_mb, 16, 1048576);
  } else if (node.kind == TomlNode::Kind::table || key.contains('.')) {
    fail(node.origin, "unknown key " + quoted + options_advice);
  } else {
    const std::string nearest = did_you_mean(key, plugin_keys);
    fail(node.origin,
         "unknown key " + quoted + (nearest.empty() ? equivalent_setting(key) : nearest));
  }
}

void ConfigReader::add_library(const std::filesystem::path& library, const LoaderKeys& keys) {
  const Origin origin{"--plugin " + library.string(), 0};
  if (library.empty()) return fail(origin, "must name a plugin library");
  const std::filesystem::path path = expand_home(library.string());
  auto plugin = std::ranges::find_if(config_.plugins, [&](const PluginDefinition& other) {
    std::error_code ignored;
    return std::filesystem::equivalent(other.path, path, ignored) &&
           (keys.class_name.empty() || keys.class_name == other.loader_keys.class_name);
  });
  if (plugin == config_.plugins.end()) {
    plugin = config_.plugins.insert(plugin, {"", "", path.lexically_normal(), true, false, origin});
    plugin->named = false;
  }
  if (!keys.class_name.empty()) plugin->loader_keys.class_name = keys.class_name;
  if (!keys.classpath.empty()) plugin->loader_keys.classpath = keys.classpath;
  if (!keys.interpreter.empty()) plugin->loader_keys.interpreter = keys.interpreter;
  plugin->enabled = plugin->binds_groups = plugin->preferred = true;
}

// A derived name never replaces another plugin, because unrelated libraries may share a file name.
// The exception is a plugin that gives way.
void ConfigReader::name_plugins() {
  std::set<std::string> library_names;
  std::set<std::string> script_names;
  for (const PluginDefinition& plugin : config_.plugins) {
    if (plugin.named) continue;
    (needs_loader(plugin.path) ? script_names : library_names).insert(derived_name(plugin));
  }
  std::erase_if(config_.plugins, [&](const PluginDefinition& plugin) {
    return (gives_way(plugin) && library_names.contains(plugin.name)) ||
           (always_gives_way(plugin) && script_names.contains(plugin.name));
  });
  const auto is_taken = [&](const std::string& name) {
    return name == "host" || name == "unknown" ||
           std::ranges::count(config_.plugins, name, &PluginDefinition::name) != 0;
  };
  const auto groups = config_.origins.find("bind.groups");
  const bool default_groups =
      groups != config_.origins.end() && groups->second.layer() == Layer::defaults;
  for (PluginDefinition& plugin : config_.plugins) {
    plugin.binds_groups |= default_groups && plugin.origin.layer() == Layer::file;
    if (plugin.named || (plugin.id.empty() && plugin.path.empty())) continue;
    const std::string base = derived_name(plugin);
    std::string name = base;
    for (int number = 2; is_taken(name); ++number) name = base + "-" + std::to_string(number);
    plugin.name = name;
  }
}

}  // namespace muster::host
