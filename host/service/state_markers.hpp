// Detects state that a start would silently leave behind. An empty file NAME.in-use in the data
// directory says that the subdirectory NAME holds the state of a store or broker. An empty file
// NAME.shared says that the groups are in the shared store NAME, outside the data directory.
#pragma once

#include <expected>
#include <filesystem>
#include <set>
#include <string>

namespace muster::host {

using PluginNames = std::set<std::string>;

// The subdirectories that hold state, except those of `used`.
PluginNames unused_state(const std::filesystem::path& root, const PluginNames& used);

// Whether `plugin`, one of the `bound` store and broker, may start.
std::expected<void, std::string> check_state(const std::filesystem::path& root,
                                             const std::string& plugin, const PluginNames& bound);

// Marks the subdirectory of `plugin` if it holds anything.
std::expected<void, std::string> mark_state(const std::filesystem::path& root,
                                            const std::string& plugin);

// As `check_state`, for a shared store, which may never ask for a subdirectory.
std::expected<void, std::string> check_shared_state(const std::filesystem::path& root,
                                                    const std::string& store,
                                                    const PluginNames& bound);

// A shared store's files NAME.id say where its state was. This copies them from its subdirectory to
// the one that a command gives it instead, as far as they can be read.
void copy_id_files(const std::filesystem::path& from, const std::filesystem::path& to);
// Records that `store` has the groups from now on.
std::expected<void, std::string> mark_store(const std::filesystem::path& root,
                                            const std::string& store, bool is_shared);

}  // namespace muster::host
