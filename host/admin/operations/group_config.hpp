// Reads the configs of a group or topic, and changes those of a group.
#pragma once

#include "admin/operations/client.hpp"
#include "admin/operations/descriptions.hpp"

namespace muster::host {

struct ConfigChanges {
  std::vector<std::string> set;     // NAME=VALUE
  std::vector<std::string> remove;  // NAME
};

// The values are Kafka's resource types.
enum class ConfigResource : std::int8_t { topic = 2, group = 32 };

// Returns the configs `keys` of a resource, or else all, including defaults, sorted by name.
[[nodiscard]] Outcome<std::vector<ConfigRow>> describe_configs(
    Client& client, ConfigResource type, const std::string& name,
    const std::vector<std::string>& keys = {});

// Returns the run-time configs that override a [[group]] table. It leaves out the groups that it
// cannot read. It sends one request for 200 groups, which Kafka responds to with no configs.
[[nodiscard]] FileOverrides read_file_overrides(Client& client, std::span<const GroupRow> groups);

[[nodiscard]] Outcome<bool> share_group_reads_committed(Client& client, const std::string& id);

// Says why the group's members wait for its configs on the upstream. The text is empty if they do
// not, or if the server does not tell.
[[nodiscard]] std::string read_config_hindrance(Client& client, const std::string& id);

// Returns the settings, which are NAME=VALUE, without the values that the host would not show.
[[nodiscard]] std::vector<std::string> shown_settings(Client& client, const std::string& id,
                                                      std::vector<std::string> set);

// Checks what can be checked without a host. A failure is a usage error.
[[nodiscard]] Outcome<void> check_changes(const std::string& id, const ConfigChanges& changes);

// Applies all of the checked changes or none. The group need not exist.
[[nodiscard]] Outcome<void> alter_group_configs(Client& client, const std::string& id,
                                                const ConfigChanges& changes,
                                                bool validate_only = false);

// Changes nothing. Returns the host's warning about the changes, which is usually empty.
[[nodiscard]] Outcome<std::string> validate_group_configs(Client& client, const std::string& id,
                                                          const ConfigChanges& changes);

}  // namespace muster::host
