// The host's own settings as data: what `--set` and the tables of a configuration file may name.
// Owner: host/config.
#pragma once

#include "config/host_config.hpp"

#include <cstdint>
#include <expected>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace muster::host {

enum class SettingType { string, integer, list };

// One value on its way into a HostConfig, already of the setting's type and range.
struct SettingValue {
  std::string text;
  std::int64_t integer = 0;
  std::vector<std::string> items;
  std::filesystem::path folder;  // what relative paths are relative to
  Origin origin;
};

using SettingResult = std::expected<void, std::string>;

struct Setting {
  std::string_view name;  // "limits.connection_bytes"
  SettingType type = SettingType::string;
  std::int64_t min = 0;
  std::int64_t max = 0;
  std::string_view default_text;
  std::string_view doc;
  SettingResult (*apply)(HostConfig& config, const SettingValue& value);
  bool live = false;  // a reload applies it
};

[[nodiscard]] std::span<const Setting> host_settings();
[[nodiscard]] const Setting* find_setting(std::string_view name);
[[nodiscard]] std::vector<std::string> setting_names();
// As it was given, or else the default.
[[nodiscard]] std::string setting_text(const HostConfig& config, const Setting& setting);
[[nodiscard]] Origin origin_of_setting(const HostConfig& config, std::string_view name);

// Names the settings and features that differ and that a reload does not apply.
[[nodiscard]] std::vector<std::string> settings_needing_restart(const HostConfig& running,
                                                                const HostConfig& wanted);
// Returns "NAME = VALUE" for each setting that differs and that a reload applies.
[[nodiscard]] std::vector<std::string> changed_live_settings(const HostConfig& running,
                                                             const HostConfig& wanted);

// "host:port", "[::1]:port".
[[nodiscard]] std::expected<Address, std::string> parse_address(std::string_view text);

// An address as Kafka writes it: "NAME://host:port", where the name and the host may be left out.
struct Endpoint {
  std::string listener;
  Address address;

  // With all interfaces in place of an empty host.
  [[nodiscard]] Address bind_address() const;
};
[[nodiscard]] std::expected<Endpoint, std::string> parse_endpoint(std::string_view text);

// The option by which the embedded broker keeps its data outside the data directory.
inline constexpr std::string_view log_dir_option = "log.dir";

// Kafka's names that stand for settings of Muster, such as `listeners` and `log.dirs`.
[[nodiscard]] std::vector<std::string> kafka_setting_names();
[[nodiscard]] bool is_kafka_setting(std::string_view name);
// "; did you mean ...?" with the settings that `name` stands for in Kafka or in another table.
// Empty if there are none.
[[nodiscard]] std::string equivalent_setting(std::string_view name);

}  // namespace muster::host
