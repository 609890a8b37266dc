// Decides which export a name means if several plugins have one of that name. The server, the admin
// API and the offline commands all go by this. docs/binding-plugins.md states the rule.
#pragma once

#include "config/host_config.hpp"

#include <cstdint>
#include <expected>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace muster::host {

// Who has provided an export. It gives its bare name up to those of an earlier value.
enum class Provider : std::uint8_t {
  user,
  built_in_by_path,  // a user's copy, which an upgrade does not change
  built_in,
};

[[nodiscard]] inline bool is_built_in_id(std::string_view id) {
  return id.starts_with("org.muster.");
}
// `id` is the one that the plugin declares.
[[nodiscard]] Provider provider_of(const PluginDefinition& plugin, std::string_view id);

// An optional plugin of the defaults was added after a release, so an existing configuration may
// already use its name. These say whether it leaves that to a library, and to any plugin.
[[nodiscard]] bool gives_way(const PluginDefinition& plugin);
[[nodiscard]] bool always_gives_way(const PluginDefinition& plugin);

// The entry of a host's list of assignors that a member's request counts for, or null. It predicts
// the choice of the group's protocol: an entry with the same text, or else the first of that name.
[[nodiscard]] const std::string* entry_for_request(std::span<const std::string> entries,
                                                   std::string_view request);

class ExportNames {
 public:
  struct Entry {
    std::string interface_id;
    std::string name;  // PLUGIN/NAME
    Provider provider = Provider::user;
    bool is_qualified = false;  // It has given its bare name up to another export.

    [[nodiscard]] bool is_built_in() const { return provider != Provider::user; }
  };

  // Call it in the order of the configuration.
  void add(std::string_view interface_id, std::string_view plugin, std::string_view name,
           Provider provider);

  [[nodiscard]] const std::vector<Entry>& entries() const { return entries_; }
  // Returns null if no export has the name.
  [[nodiscard]] const Entry* find(std::string_view interface_id, std::string_view name) const;

  // The shortest name that selects one of entries().
  [[nodiscard]] std::string selector(const Entry& entry) const;
  // The same, but in full if only the order of the plugins gives it the bare name.
  [[nodiscard]] std::string unique_name(const Entry& entry) const;
  // Returns the name of the built-in export if another one has taken `name` from it, or else
  // `name`.
  [[nodiscard]] std::string built_in_name(std::string_view interface_id,
                                          const std::string& name) const;
  // For a message: the bare names in their order, and then the qualified ones.
  [[nodiscard]] std::vector<std::string> choices(std::string_view interface_id) const;

  // The form in which an option passes `name` on to plugins. The error is a reason.
  [[nodiscard]] std::expected<std::string, std::string> resolve(std::string_view interface_id,
                                                                std::string_view name) const;
  // The warning for a bare name that several plugins export, or an empty string.
  [[nodiscard]] std::string ambiguity(std::string_view interface_id, std::string_view name) const;

 private:
  std::vector<Entry> entries_;
};

}  // namespace muster::host
