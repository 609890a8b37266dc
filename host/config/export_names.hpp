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

// What kind of plugin an export comes from.
enum class Provider : std::uint8_t {
  library,           // a user's
  script,            // or a jar
  built_in_by_path,  // which an upgrade does not change
  built_in,
  optional_default,  // a built-in one that the configuration does not mention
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
// Whether a built-in export is an assignor that 0.3.0 did not have. It gives way to any other.
[[nodiscard]] bool is_later_assignor(std::string_view interface_id, std::string_view name);

// The entry of a host's list of assignors that a member's request counts for, or null. It predicts
// the choice of the group's protocol: an entry with the same text, or else the first of that name.
[[nodiscard]] const std::string* entry_for_request(std::span<const std::string> entries,
                                                   std::string_view request);

class ExportNames {
 public:
  struct Entry {
    std::string interface_id;
    std::string name;  // PLUGIN/NAME
    Provider provider = Provider::library;
    bool is_qualified = false;  // It has given its bare name up to another export.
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
