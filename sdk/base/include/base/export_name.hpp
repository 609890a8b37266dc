// How a name such as `uniform` or `task-balance/balanced` is looked up among loaded exports.
// host/config/export_names.hpp decides which of them are qualified. Any thread.
#pragma once

#include <algorithm>
#include <string>
#include <string_view>

namespace muster::base {

// The two parts of PLUGIN/NAME. Both return a bare name as it is.
inline std::string_view plugin_in(std::string_view name) { return name.substr(0, name.find('/')); }
inline std::string_view bare_name(std::string_view name) { return name.substr(name.find('/') + 1); }

// Returns PLUGIN/NAME, or NAME if `plugin` is empty.
inline std::string full_name(std::string_view plugin, std::string_view name) {
  return std::string(plugin).append(plugin.empty() ? "" : "/").append(name);
}

// Kafka lets its assignors be named by class, too. Such a name means the built-in one.
inline std::string_view without_class(std::string_view name) {
  if (name == "org.apache.kafka.coordinator.group.assignor.RangeAssignor") return "range";
  if (name == "org.apache.kafka.coordinator.group.assignor.SimpleAssignor") return "simple";
  if (name == "org.apache.kafka.coordinator.group.assignor.UniformAssignor") return "uniform";
  return name;
}

// As PLUGIN, it selects the built-in export whatever the configuration calls its plugin. If none is
// loaded, NAME counts alone.
inline constexpr std::string_view any_built_in = "org.muster";

// Returns a name that prefers the built-in export of a bare name, and a full name as it is.
inline std::string built_in_namesake(std::string_view name) {
  return full_name(bare_name(name) == name ? any_built_in : "", name);
}

// An export has an `interface_id`, a full `name`, `is_qualified` if only that selects it, and
// `is_built_in()`.
template <class Export>
std::string_view shortest_name(const Export& exported) {
  const std::string_view name = exported.name;
  return exported.is_qualified ? name : bare_name(name);
}

// Returns an iterator to the export that `name` selects. `all` holds exports, or pointers to them,
// in the order of the configuration.
template <class Exports>
auto find_export(const Exports& all, std::string_view interface_id, std::string_view name) {
  const auto first_where = [&](const auto& holds) {
    return std::ranges::find_if(all, [&](const auto& element) {
      if constexpr (requires { *element; }) {
        return element->interface_id == interface_id && holds(*element);
      } else {
        return element.interface_id == interface_id && holds(element);
      }
    });
  };
  std::string_view wanted = without_class(name);
  if (wanted != name || plugin_in(name) == any_built_in) {
    wanted = bare_name(wanted);
    const auto built_in = first_where(
        [&](const auto& one) { return one.is_built_in() && bare_name(one.name) == wanted; });
    if (built_in != all.end()) return built_in;
  }
  return first_where(
      [&](const auto& one) { return one.name == wanted || base::shortest_name(one) == wanted; });
}

}  // namespace muster::base
