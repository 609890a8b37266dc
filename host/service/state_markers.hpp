// Detects state that a start would silently leave behind. An empty file NAME.in-use in the data
// directory says that the subdirectory NAME holds the state of a store or broker.
#pragma once

#include <filesystem>
#include <set>
#include <string>

namespace muster::host {

using PluginNames = std::set<std::string>;

// The subdirectories that hold state, except those of `used`.
PluginNames unused_state(const std::filesystem::path& root, const PluginNames& used);

// Why `plugin`, one of the `bound` store and broker, must not start; empty if it may.
std::string check_state(const std::filesystem::path& root, const std::string& plugin,
                        const PluginNames& bound);

// Marks the subdirectory of `plugin` if it holds anything. False if the marker cannot be created.
bool mark_state(const std::filesystem::path& root, const std::string& plugin);

}  // namespace muster::host
