// What the configuration takes from the process's environment: MUSTER_* variables and `~`.
#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace muster::host {

inline constexpr std::string_view variable_prefix = "MUSTER_";

// The MUSTER_* variables of this process as NAME=VALUE, sorted.
[[nodiscard]] std::vector<std::string> muster_variables();

// "MUSTER_HOST_DATA_DIR" for "host.data_dir".
[[nodiscard]] std::string variable_of(std::string_view name);

// The one of `names` that `variable` sets, or an empty string.
[[nodiscard]] std::string name_of_variable(std::string_view variable,
                                           std::span<const std::string> names);

// The variable of one of `names` that `variable` is probably meant to be, or an empty string.
[[nodiscard]] std::string nearest_variable(std::string_view variable,
                                           std::span<const std::string> names);

// Replaces a leading `~` or `~/` with $HOME, if that is set. A path that exists as it is written
// stays, because earlier releases took `~` literally and may have stored data there.
[[nodiscard]] std::string expand_home(const std::string& path);

}  // namespace muster::host
