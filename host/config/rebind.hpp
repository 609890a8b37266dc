// The [[rebind]] rules, by which options such as cluster.name change what a configuration binds.
#pragma once

#include "config/host_config.hpp"
#include "config/toml_document.hpp"

#include <string>
#include <string_view>

namespace muster::host {

// Applies the rules of the file `root`, and then the built-in ones (config/rebind.toml).
void rebind(HostConfig& config, const TomlNode& root, ConfigErrors& errors);

// The id of the first plugin that the built-in rules bind if `option` is set, or an empty string.
[[nodiscard]] std::string plugin_bound_by(std::string_view option);

}  // namespace muster::host
