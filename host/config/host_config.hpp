// The typed configuration of a host, as read from TOML and --set. Plain data.
// Owner: host/config. What each setting means: docs/options.md.
#pragma once

#include "config/request_limits.hpp"

#include <base/ip_range.hpp>

#include <cstdint>
#include <expected>
#include <filesystem>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace muster::host {

// Each layer overrides the ones before it.
enum class Layer { defaults, file, environment, command_line };

inline constexpr const char* builtin_source = "(built-in)";

// Where a value was written, so that a complaint about it can say so. For the environment and the
// command line, `file` is the variable's name or the argument, and `line` is 0.
struct Origin {
  std::string file;
  int line = 0;

  [[nodiscard]] Layer layer() const;
  [[nodiscard]] std::string to_string() const;  // "FILE:LINE"
};

struct ConfigError {
  Origin origin;
  std::string message;
  bool about_plugin = false;  // a plugin was refused, rather than a setting
};

// Everything that is wrong at once, in file order: one sentence a line.
struct ConfigErrors {
  std::vector<ConfigError> errors;

  [[nodiscard]] std::string to_string() const;
};

struct Address {
  std::string host;
  std::uint16_t port = 0;

  friend bool operator==(const Address&, const Address&) = default;
};

enum class ClientAuth { none, requested, required };

// The PEM files of a listener that serves TLS.
struct TlsConfig {
  std::filesystem::path certificate;
  std::filesystem::path key;  // empty: it is in the certificate's file
  std::filesystem::path client_ca;
  ClientAuth client_auth = ClientAuth::none;

  friend bool operator==(const TlsConfig&, const TlsConfig&) = default;
};

// Upstream nodes with consecutive ids get consecutive ports.
struct NodePortRange {
  std::int32_t first_node = 0;
  std::int32_t last_node = 0;
  std::uint16_t first_port = 0;

  friend bool operator==(const NodePortRange&, const NodePortRange&) = default;
};

struct ListenerConfig {
  std::string name = "PLAINTEXT";
  Address bind{"127.0.0.1", 9092};
  // An empty host means the bind host, port 0 the port that was bound.
  Address advertised;
  bool uses_tls = false;  // these two are the security protocol
  bool uses_sasl = false;
  TlsConfig tls = {};
  std::vector<NodePortRange> node_ports = {};
  std::string node_hosts = {};  // in lower case; empty if each node has its own port
  std::vector<base::IpRange> proxy_protocol_from = {};

  friend bool operator==(const ListenerConfig&, const ListenerConfig&) = default;
};

enum class LogFormat { text, json };
enum class LogLevel { debug, info, warn, error };

struct LimitsConfig : RequestLimits {
  std::uint32_t connection_requests = 64;
  std::uint64_t connection_bytes = 8ULL << 20;
  std::uint64_t in_flight_bytes = 256ULL << 20;
  std::uint64_t shard_uncommitted_bytes = 4ULL << 20;
  std::uint32_t shard_uncommitted_ms = 5000;
  std::uint32_t max_frame_bytes = 104857600;      // option socket.request.max.bytes
  std::int64_t connections_max_idle_ms = 600000;  // option connections.max.idle.ms; < 0: never

  std::uint32_t login_ms = 30000;  // for the TLS handshake and the SASL login together

  std::uint32_t max_connections = INT32_MAX;         // option max.connections
  std::uint32_t max_connections_per_ip = INT32_MAX;  // option max.connections.per.ip
};

enum class Isolation { none, process };

// The keys of a [[plugin]] that say how its assignors run.
struct AssignorSettings {
  std::optional<Isolation> isolation;  // the default depends on the plugin
  std::int64_t deadline_ms = 0;        // 0: host.assignor_deadline_ms
  std::int64_t memory_mb = 1024;

  friend bool operator==(const AssignorSettings&, const AssignorSettings&) = default;
};

// The keys of a [[plugin]] that go to the loader of a script or jar.
struct LoaderKeys {
  std::string class_name;
  std::vector<std::filesystem::path> classpath;  // an entry may end in "/*"
  std::filesystem::path interpreter;             // a name without a slash is looked for in PATH

  // Both take a relative path to start at `folder`. `entries` are separated by colons.
  void add_classpath(std::string_view entries, const std::filesystem::path& folder = {});
  void set_interpreter(const std::string& program, const std::filesystem::path& folder = {});

  friend bool operator==(const LoaderKeys&, const LoaderKeys&) = default;
};

// Whether the path is for a loader: it has a suffix, and is neither a directory nor a library.
[[nodiscard]] bool needs_loader(const std::filesystem::path& path);

// One [[plugin]]: where a plugin comes from. What it is used for stands in [bind] and [options].
struct PluginDefinition {
  std::string name;
  std::string id;              // empty if only a path is given
  std::filesystem::path path;  // a file, or empty: looked for on the search path by id
  bool enabled = true;
  bool optional = false;
  Origin origin;
  AssignorSettings assignors = {};
  bool named = true;          // false: the name is derived from the id or path
  bool binds_groups = false;  // its group protocols are bound in addition to bind.groups
  bool preferred = false;     // from --plugin: its assignors become the defaults
  LoaderKeys loader_keys = {};
};

struct BoundName {
  std::string name;  // DEFINITION or DEFINITION/EXPORT
  Origin origin;
};

struct BindConfig {
  std::vector<BoundName> groups;
  BoundName store;
  BoundName broker;
};

enum class ValueKind { boolean, integer, floating, string, list };
[[nodiscard]] std::string_view to_string(ValueKind kind);  // "a string"

// One entry of [options] with its dotted name, before any plugin has said what it means.
// From --set the kind is always string: the declaration decides how to read it.
struct ConfiguredValue {
  std::string name;
  ValueKind kind = ValueKind::string;
  std::string text;                // a list's items joined by commas
  std::vector<std::string> items;  // lists only
  bool from_command_line = false;  // or from any other source of untyped text
  Origin origin;
  // A key of a server.properties or the name of a variable, which may be meant for something else.
  bool may_be_unknown = false;
};

// One [[group]]: the group configs that the file gives to the groups whose ids match.
struct GroupTable {
  std::vector<std::string> match;  // in each, `*` matches any text
  std::vector<ConfiguredValue> configs;
  Origin origin;
};

struct FeatureSetting {
  std::int64_t level = 0;
  Origin origin;
};

struct ConfigSource {
  std::optional<std::filesystem::path> file;  // none: the built-in default (config/embedded.toml)
  std::vector<std::string> sets;              // NAME=VALUE
  std::vector<std::filesystem::path> plugins = {};  // --plugin
  std::vector<std::string> environment = {};        // MUSTER_NAME=VALUE
  std::vector<LoaderKeys> loader_keys = {};         // for the first of `plugins`, in their order
};

// Setting it makes the host one of several.
inline constexpr std::string_view cluster_name_option = "cluster.name";

struct HostConfig {
  std::string source;  // the file, or "(built-in)"
  std::vector<ListenerConfig> listeners{ListenerConfig{}};
  std::optional<Address> admin;  // off if empty
  TlsConfig admin_tls;           // plain HTTP without a certificate
  std::filesystem::path admin_token_file;
  std::vector<std::string> admin_allowed_hosts;
  std::uint32_t admin_lag_groups = 1000;
  // For the other hosts of a deployment. It is opened only if the store is shared.
  ListenerConfig peer{"peer", {"127.0.0.1", 9645}, {}};
  std::filesystem::path data_dir = "data";
  std::int32_t node_id = 0;                    // option node.id
  std::uint32_t shard_count = 50;              // option offsets.topic.num.partitions
  std::uint32_t threads = 0;                   // never 0 after load_config: min(cores, 4)
  std::uint32_t workers = 2;                   // pool for assignors, regexes and loading
  std::uint32_t assignor_deadline_ms = 30000;  // a worker that takes longer is written off
  std::uint32_t callback_deadline_ms = 10000;  // a longer shard callback fails /healthz
  bool check_border = false;                   // whether calls over the border are looked at
  LogLevel log_level = LogLevel::info;
  LogFormat log_format = LogFormat::text;
  LimitsConfig limits;
  std::vector<std::filesystem::path> plugin_search_path;  // empty: the default one
  std::vector<PluginDefinition> plugins;
  BindConfig bind;
  std::map<std::string, FeatureSetting> features;
  std::vector<ConfiguredValue> options;  // in file order, --set last; the last of a name wins
  std::vector<GroupTable> group_tables;  // in file order; the first that sets a config wins
  std::uint32_t reassignments_per_second = 50;
  std::filesystem::path backup_dir;  // no backups if empty
  std::int64_t backup_interval_ms = 3'600'000;
  std::uint32_t backup_keep = 24;

  bool has_defaults = true;  // false: the file stands alone
  // Of the settings that were given. For the keys of listeners, see listener_setting.
  std::map<std::string, Origin, std::less<>> origins;

  // For a reload: what to read again, and the text of each setting that was given.
  ConfigSource read_from;
  std::map<std::string, std::string, std::less<>> given_settings;
};

[[nodiscard]] std::expected<HostConfig, ConfigErrors> load_config(const ConfigSource& source);

}  // namespace muster::host
