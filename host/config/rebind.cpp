#include "config/rebind.hpp"

#include "config/environment.hpp"
#include "config/nearest_name.hpp"

#include <algorithm>

namespace muster::host {

// config/rebind.toml, put into the program by the build.
extern const std::string_view builtin_rebind;

namespace {

const std::vector<std::string> rebind_keys{"if_bound",       "if_set",  "remove",
                                           "remove_default", "replace", "unless_bound"};

// Each plugin is given by its id or by the name of its definition.
struct RebindRule {
  Origin origin;
  std::string if_set;
  std::string if_bound;
  std::string unless_bound;
  std::vector<std::pair<std::string, std::string>> replace;
  std::vector<std::string> remove;
  std::vector<std::string> remove_default;
};

// The error says what the value must be.
std::expected<void, const char*> read_rebind_key(RebindRule& rule, std::string_view key,
                                                 const TomlNode& node) {
  const auto is_name = [](const TomlNode& value) {
    return value.kind == TomlNode::Kind::string && !value.text.empty();
  };
  if (key == "replace") {
    if (node.kind != TomlNode::Kind::table ||
        !std::ranges::all_of(node.members, is_name, &TomlMember::node)) {
      return std::unexpected(R"(a table of "OLD" = "NEW", with each id in quotes)");
    }
    for (const auto& [old, with] : node.members) rule.replace.emplace_back(old, with.text);
  } else if (key.starts_with("remove")) {
    if (node.kind != TomlNode::Kind::array || !std::ranges::all_of(node.items, is_name)) {
      return std::unexpected("a list of plugin names or ids");
    }
    auto& list = key == "remove" ? rule.remove : rule.remove_default;
    for (const TomlNode& item : node.items) list.push_back(item.text);
  } else {
    if (!is_name(node)) return std::unexpected("a name in quotes");
    auto& name = key == "if_set"     ? rule.if_set
                 : key == "if_bound" ? rule.if_bound
                                     : rule.unless_bound;
    name = node.text;
  }
  return {};
}

std::vector<RebindRule> read_rebind_rules(const TomlNode& root, ConfigErrors& errors) {
  const TomlNode* tables = root.find("rebind");
  if (tables == nullptr) return {};
  const auto is_table = [](const TomlNode& node) { return node.kind == TomlNode::Kind::table; };
  if (tables->kind != TomlNode::Kind::array || !std::ranges::all_of(tables->items, is_table)) {
    errors.errors.push_back({tables->origin, "'rebind' must be an array of tables: [[rebind]]"});
    return {};
  }
  std::vector<RebindRule> rules;
  for (const TomlNode& table : tables->items) {
    RebindRule& rule = rules.emplace_back();
    rule.origin = table.origin;
    for (const auto& [key, node] : table.members) {
      const std::string quoted = "'" + key + "' of a [[rebind]]";
      if (std::ranges::count(rebind_keys, key) == 0) {
        errors.errors.push_back(
            {node.origin, "unknown key " + quoted + did_you_mean(key, rebind_keys)});
      } else if (const auto good = read_rebind_key(rule, key, node); !good) {
        errors.errors.push_back({node.origin, quoted + " must be " + good.error()});
      }
    }
  }
  return rules;
}

std::vector<RebindRule> builtin_rebind_rules() {
  ConfigErrors none;
  return read_rebind_rules(parse_toml(builtin_rebind, builtin_source).value(), none);
}

// A rule with a misspelt plugin would never match. The built-in rules may name absent ones.
void check_rebind_names(const HostConfig& config, const std::vector<RebindRule>& rules,
                        ConfigErrors& errors) {
  std::vector<std::string> known;
  for (const PluginDefinition& plugin : config.plugins) {
    known.insert(known.end(), {plugin.name, plugin.id});
  }
  for (const RebindRule& rule : rules) {
    for (const auto& [old, with] : rule.replace) known.push_back(with);
  }
  for (const RebindRule& rule : rules) {
    const auto check = [&](const std::string& name) {
      if (name.empty() || std::ranges::count(known, name) != 0) return;
      errors.errors.push_back({rule.origin, "a [[rebind]] names '" + name +
                                                "', which no [[plugin]] defines" +
                                                did_you_mean(name, known)});
    };
    if (rule.origin.layer() == Layer::defaults) continue;
    check(rule.if_bound);
    check(rule.unless_bound);
    for (const auto& [old, with] : rule.replace) check(old);
    std::ranges::for_each(rule.remove, check);
    std::ranges::for_each(rule.remove_default, check);
  }
}

class Rebinder {
 public:
  explicit Rebinder(HostConfig& config) : config_(config) {}

  void apply(const RebindRule& rule) {
    if (!rule.if_set.empty() && !has_option(rule.if_set)) return;
    if (!rule.if_bound.empty() && find_bound(rule.if_bound) == nullptr) return;
    if (!rule.unless_bound.empty() && find_bound(rule.unless_bound) != nullptr) return;
    for (const auto& [old, with] : rule.replace) {
      if (BoundName* bound = find_bound(old)) replace(*bound, with, rule.origin);
    }
    for (const std::string& name : rule.remove) remove(name, /*only_default=*/false);
    for (const std::string& name : rule.remove_default) remove(name, /*only_default=*/true);
  }

 private:
  static bool is_called(const PluginDefinition& plugin, const std::string& name) {
    return plugin.id == name || plugin.name == name;
  }

  [[nodiscard]] bool has_option(const std::string& option) const {
    return std::ranges::any_of(config_.options, [&](const ConfiguredValue& value) {
      return value.name == option || value.name == variable_of(option);
    });
  }

  [[nodiscard]] std::vector<PluginDefinition>::iterator plugin_of(const BoundName& bound) const {
    return std::ranges::find(config_.plugins, bound.name.substr(0, bound.name.find('/')),
                             &PluginDefinition::name);
  }

  [[nodiscard]] bool binds(const BoundName& bound, const std::string& name) const {
    const auto plugin = plugin_of(bound);
    return plugin != config_.plugins.end() && is_called(*plugin, name);
  }

  [[nodiscard]] BoundName* find_bound(const std::string& name) const {
    if (binds(config_.bind.broker, name)) return &config_.bind.broker;
    if (binds(config_.bind.store, name)) return &config_.bind.store;
    for (BoundName& group : config_.bind.groups) {
      if (binds(group, name)) return &group;
    }
    return nullptr;
  }

  void replace(BoundName& bound, const std::string& with, const Origin& rule) {
    const auto old = plugin_of(bound);
    const Origin origin = rule.layer() == Layer::defaults ? old->origin : rule;
    config_.plugins.erase(old);
    auto plugin = std::ranges::find_if(
        config_.plugins, [&](const PluginDefinition& other) { return is_called(other, with); });
    if (plugin == config_.plugins.end()) {
      plugin = config_.plugins.insert(plugin, {"", with, {}, true, false, origin});
    }
    if (plugin->name.empty()) plugin->name = with.substr(with.rfind('.') + 1);
    plugin->named = true;
    bound.name = plugin->name;
  }

  void remove(const std::string& name, bool only_default) {
    auto& groups = config_.bind.groups;
    const auto bound =
        std::ranges::find_if(groups, [&](const BoundName& group) { return binds(group, name); });
    if (bound == groups.end() || (only_default && bound->origin.layer() != Layer::defaults)) return;
    config_.plugins.erase(plugin_of(*bound));
    groups.erase(bound);
  }

  HostConfig& config_;
};

}  // namespace

void rebind(HostConfig& config, const TomlNode& root, ConfigErrors& errors) {
  std::vector<RebindRule> rules = read_rebind_rules(root, errors);
  std::ranges::move(builtin_rebind_rules(), std::back_inserter(rules));
  check_rebind_names(config, rules, errors);
  for (const RebindRule& rule : rules) Rebinder(config).apply(rule);
}

std::string plugin_bound_by(std::string_view option) {
  for (const RebindRule& rule : builtin_rebind_rules()) {
    if (rule.if_set == option && !rule.replace.empty()) return rule.replace.front().second;
  }
  return {};
}

}  // namespace muster::host
