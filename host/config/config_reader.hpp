// Reads the layers of a configuration into a HostConfig: the defaults, a file, the environment and
// the command line, each over the one before. Owner: host/config. Used once, by load_config.
#pragma once

#include "config/host_config.hpp"
#include "config/host_settings.hpp"
#include "config/listener_settings.hpp"
#include "config/properties.hpp"
#include "config/toml_document.hpp"

#include <set>
#include <string>
#include <string_view>

namespace muster::host {

inline constexpr const char* options_advice = "; if it is an option, put it under [options]";

class ConfigReader {
 public:
  ConfigReader(HostConfig& config, ConfigErrors& errors, std::filesystem::path folder)
      : config_(config), errors_(errors), folder_(std::move(folder)) {}

  void read_defaults(const TomlNode& root);
  void read(const TomlNode& root);
  void read_properties(const std::vector<Property>& properties);
  void read_environment(const std::vector<std::string>& variables);
  void read_command_line(const ConfigSource& source);
  // After all: names that must exist, and what the host's own options mean for it.
  void finish();

 private:
  void read_table(const std::string& table, const TomlNode& node);
  void read_stray(const std::string& table, const std::string& key, const TomlNode& node);
  bool read_known(const std::string& name, const TomlNode& node);
  void read_setting(const Setting& setting, const TomlNode& node);
  void read_listeners(const TomlNode& node);
  void read_listener(std::size_t index, const TomlNode& node);
  void read_features(const std::string& prefix, const TomlNode& node);
  void read_options(const std::string& prefix, const TomlNode& node);
  // Appends it to `values`. The errors call it a `noun`.
  void read_value(const std::string& noun, const std::string& name, const TomlNode& node,
                  std::vector<ConfiguredValue>& values);
  void apply(const Setting& setting, SettingValue value);
  void apply_listener(std::size_t index, std::string_view key, const std::string& text,
                      const Origin& origin);
  void clear_listeners();

  void read_plugins(const TomlNode& node);
  void read_plugin(const TomlNode& node);
  void read_plugin_key(PluginDefinition& plugin, std::string_view key, const TomlNode& node);
  void add_library(const std::filesystem::path& library, const LoaderKeys& keys);
  void name_plugins();

  void read_group_tables(const TomlNode& node);
  void read_group_table(const TomlNode& node);
  void read_group_match(GroupTable& table, const TomlNode& node);
  void read_group_config(GroupTable& table, const std::string& name, const TomlNode& node);

  void set(const std::string& assignment);
  bool assign(const std::string& name, const std::string& text, const Origin& origin);
  [[nodiscard]] std::vector<std::string> named_listener_settings() const;

  void apply_kafka_settings();
  void apply_kafka_listeners(const std::string& text, const Origin& origin);
  void apply_late_listener_settings();
  void apply_advertised_listeners(const std::string& text, const Origin& origin);
  void apply_log_dirs(const std::string& text, const Origin& origin);
  void apply_broker_id(const std::string& text, const Origin& origin);
  [[nodiscard]] std::vector<std::string> kafka_list(std::string_view name) const;
  [[nodiscard]] bool is_controller(const std::string& listener) const;

  void finish_security();
  void finish_peer_security();
  void apply_listener_fallback(std::size_t index, std::string_view key, const std::string& text,
                               const Origin& origin);
  void apply_protocol_map(std::size_t index);
  void apply_kafka_security(std::size_t index, std::set<std::string>& used);
  void check_listener_security(std::size_t index);

  void finish_listeners();
  void finish_plugins();
  void finish_bind();
  void check_bound(std::string_view what, const BoundName& bound);
  void finish_host_options();

  void fail(const Origin& origin, std::string message);

  HostConfig& config_;
  ConfigErrors& errors_;
  std::filesystem::path folder_;
  // Those of the current layer. They refer to each other, so they are applied at its end.
  std::map<std::string, std::pair<std::string, Origin>, std::less<>> kafka_settings_;
};

}  // namespace muster::host
