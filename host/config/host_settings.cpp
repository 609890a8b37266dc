// The table of settings, and how each gets into HostConfig.
#include "config/host_settings.hpp"

#include "config/environment.hpp"
#include "config/listener_settings.hpp"
#include "config/option_value.hpp"

#include <base/ascii.hpp>
#include <client/secret.hpp>

#include <algorithm>
#include <array>
#include <charconv>

namespace muster::host {
namespace {

constexpr std::int64_t most = 1LL << 40;

template <auto Member>
SettingResult set_number(HostConfig& config, const SettingValue& value) {
  using Number = std::remove_reference_t<decltype(config.*Member)>;
  config.*Member = static_cast<Number>(value.integer);
  return {};
}

template <auto Member>
SettingResult set_limit(HostConfig& config, const SettingValue& value) {
  using Number = std::remove_reference_t<decltype(config.limits.*Member)>;
  config.limits.*Member = static_cast<Number>(value.integer);
  return {};
}

template <class Enum, std::size_t Size>
SettingResult set_word(Enum& out, const std::string& text,
                       const std::array<std::pair<std::string_view, Enum>, Size>& words) {
  std::string known;
  for (const auto& [word, meaning] : words) {
    if (base::same_ignoring_case(text, word)) {
      out = meaning;
      return {};
    }
    known += (known.empty() ? "" : ", ") + std::string(word);
  }
  return std::unexpected("must be one of " + known + ", but is '" + client::quotable({}, text) +
                         "'");
}

SettingResult set_log_level(HostConfig& config, const SettingValue& value) {
  static constexpr std::array<std::pair<std::string_view, LogLevel>, 4> words{
      {{"debug", LogLevel::debug},
       {"info", LogLevel::info},
       {"warn", LogLevel::warn},
       {"error", LogLevel::error}}};
  static constexpr std::array<std::pair<std::string_view, LogLevel>, 3> of_other_loggers{
      {{"trace", LogLevel::debug}, {"warning", LogLevel::warn}, {"fatal", LogLevel::error}}};
  if (set_word(config.log_level, value.text, of_other_loggers)) return {};
  return set_word(config.log_level, value.text, words);
}

SettingResult set_log_format(HostConfig& config, const SettingValue& value) {
  static constexpr std::array<std::pair<std::string_view, LogFormat>, 2> words{
      {{"text", LogFormat::text}, {"json", LogFormat::json}}};
  return set_word(config.log_format, value.text, words);
}

SettingResult set_check_border(HostConfig& config, const SettingValue& value) {
  static constexpr std::array<std::pair<std::string_view, bool>, 2> words{
      {{"off", false}, {"on", true}}};
  static constexpr std::array<std::pair<std::string_view, bool>, 2> booleans{
      {{"false", false}, {"true", true}}};
  if (set_word(config.check_border, value.text, booleans)) return {};
  return set_word(config.check_border, value.text, words);
}

SettingResult set_admin(HostConfig& config, const SettingValue& value) {
  config.admin.reset();
  if (value.text.empty()) return {};
  const auto endpoint = parse_endpoint(value.text);
  if (!endpoint) return std::unexpected(endpoint.error());
  config.admin = endpoint->bind_address();
  return {};
}

template <auto Member>
SettingResult set_admin_tls(HostConfig& config, const SettingValue& value) {
  config.admin_tls.*Member = path_of_setting(value);
  return {};
}

SettingResult set_admin_token_file(HostConfig& config, const SettingValue& value) {
  config.admin_token_file = path_of_setting(value);
  return {};
}

SettingResult set_admin_allowed_hosts(HostConfig& config, const SettingValue& value) {
  constexpr std::string_view name_characters =
      "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-._";
  for (const std::string& item : value.items) {
    const std::string name = item.substr(item.starts_with("*.") ? 2 : 0);
    if (item == "*" || (!name.empty() && name.find_first_not_of(name_characters) == name.npos))
      continue;
    return std::unexpected("must list host names without a scheme or port, not '" + item + "'");
  }
  config.admin_allowed_hosts = value.items;
  return {};
}

consteval std::size_t listener_key(std::string_view key) {
  return static_cast<std::size_t>(std::ranges::find(listener_keys, key) - listener_keys.begin());
}

template <std::size_t Key>
SettingResult set_first_listener(HostConfig& config, const SettingValue& value) {
  return set_listener(config.listeners.front(), std::get<Key>(listener_keys), value);
}

template <std::size_t Key>
SettingResult set_peer(HostConfig& config, const SettingValue& value) {
  return set_listener(config.peer, std::get<Key>(listener_keys), value);
}

SettingResult set_data_dir(HostConfig& config, const SettingValue& value) {
  if (value.text.empty()) return std::unexpected("must not be empty");
  config.data_dir = expand_home(value.text);
  return {};
}

SettingResult set_backup_dir(HostConfig& config, const SettingValue& value) {
  config.backup_dir = path_of_setting(value);
  return {};
}

SettingResult set_search_path(HostConfig& config, const SettingValue& value) {
  config.plugin_search_path.clear();
  for (const std::string& item : value.items) {
    if (item.empty()) return std::unexpected("must not contain an empty directory name");
    config.plugin_search_path.push_back((value.folder / expand_home(item)).lexically_normal());
  }
  return {};
}

SettingResult set_bound_groups(HostConfig& config, const SettingValue& value) {
  config.bind.groups.clear();
  for (const std::string& item : value.items) config.bind.groups.push_back({item, value.origin});
  return {};
}

SettingResult set_bound_store(HostConfig& config, const SettingValue& value) {
  config.bind.store = {value.text, value.origin};
  return {};
}

SettingResult set_bound_broker(HostConfig& config, const SettingValue& value) {
  config.bind.broker = {value.text, value.origin};
  return {};
}

using enum SettingType;
using Config = HostConfig;
using Limits = LimitsConfig;

constexpr Setting settings[] = {
    {"admin.allowed_hosts", list, 0, 0, "",
     "Further DNS names under which the admin listener serves browsers without a token, such as a "
     "reverse proxy's. `*.example.com` allows a domain, and `*` every name.",
     set_admin_allowed_hosts},
    {"admin.bind", string, 0, 0, "",
     "Address of the admin listener (/healthz, /readyz, /metrics, /api/v1 and /console). An empty "
     "value disables it.",
     set_admin},
    {"admin.certificate", string, 0, 0, "",
     "PEM file with a certificate and its intermediates. If set, the admin listener serves HTTPS.",
     set_admin_tls<&TlsConfig::certificate>},
    {"admin.key", string, 0, 0, "",
     "PEM file with the certificate's private key. If empty, it is in the certificate's file.",
     set_admin_tls<&TlsConfig::key>},
    {"admin.lag_groups", integer, 0, 100000, "1000",
     "Maximum number of groups with lag metrics of their own. 0 turns all lag metrics off.",
     set_number<&Config::admin_lag_groups>},
    {"admin.token_file", string, 0, 0, "",
     "File with the bearer token that the admin listener requires, except for /healthz, /readyz "
     "and the console's files. Without it, the admin API changes nothing, and a host with logins "
     "or ACLs requires the token that it writes to `admin-read.token` in its data directory.",
     set_admin_token_file},
    {"bind.broker", string, 0, 0, "", "The broker plugin, which provides the data plane.",
     set_bound_broker},
    {"bind.groups", list, 0, 0, "", "The enabled group protocol plugins.", set_bound_groups},
    {"bind.store", string, 0, 0, "", "The plugin that stores the coordinator's state.",
     set_bound_store},
    {"host.assignor_deadline_ms", integer, 1, 3600000, "30000",
     "A worker thread that spends longer than this on one task is abandoned and replaced.",
     set_number<&Config::assignor_deadline_ms>},
    {"host.backup_dir", string, 0, 0, "",
     "Directory to which one of several hosts exports the deployment's state. If empty, it makes "
     "no backups.",
     set_backup_dir},
    {"host.backup_interval_ms", integer, 1000, most, "3600000", "Time between two backups.",
     set_number<&Config::backup_interval_ms>},
    {"host.backup_keep", integer, 1, 100000, "24", "Number of complete backups that are kept.",
     set_number<&Config::backup_keep>},
    {"host.callback_deadline_ms", integer, 100, 3600000, "10000",
     "A shard callback that runs longer than this is logged and fails /healthz until it returns.",
     set_number<&Config::callback_deadline_ms>},
    {"host.check_border", string, 0, 0, "off",
     "Whether calls between the host and group protocols are checked against the plugin ABI's "
     "threading rules: off or on.",
     set_check_border},
    {"host.data_dir", string, 0, 0, "data",
     "Directory for all persistent data. A relative path starts at the working directory.",
     set_data_dir},
    {"host.reassignments_per_second", integer, 1, 1000000, "50",
     "How many groups per second are reassigned because their assignor has changed.",
     set_number<&Config::reassignments_per_second>, true},
    {"host.threads", integer, 0, 256, "0",
     "Number of threads that serve connections and shards. 0 means one per core, up to 4.",
     set_number<&Config::threads>},
    {"host.workers", integer, 1, 256, "2",
     "Number of worker threads for regular expressions and shard loading. Each assignor has up to "
     "this many of its own, or 8 if that is more.",
     set_number<&Config::workers>},
    {"limits.connection_bytes", integer, 1024, most, "8388608",
     "Reading from a connection pauses when its in-flight requests reach this many bytes.",
     set_limit<&Limits::connection_bytes>},
    {"limits.connection_requests", integer, 1, 1000000, "64",
     "Reading from a connection pauses when it has this many requests in flight.",
     set_limit<&Limits::connection_requests>},
    {"limits.in_flight_bytes", integer, 1048576, most, "268435456",
     "Host-wide limit on in-flight requests and, separately, on partly received requests. Half of "
     "it applies to unsent responses.",
     set_limit<&Limits::in_flight_bytes>},
    {"limits.login_ms", integer, 100, 3600000, "30000",
     "A connection that has not completed its TLS handshake and SASL login in this time is closed.",
     set_limit<&Limits::login_ms>},
    {"limits.request_bytes", integer, 1048576, most, "33554432",
     "Maximum size of a request, not counting the record batches of Produce.",
     set_limit<&Limits::request_bytes>},
    {"limits.request_elements", integer, 1024, most, "500000",
     "Maximum number of array elements and tagged fields in a request.",
     set_limit<&Limits::request_elements>},
    {"limits.request_parts", integer, 1024, most, "100000",
     "Maximum number of groups or config resources in a request.",
     set_limit<&Limits::request_parts>},
    {"limits.response_bytes", integer, 1024, most, "33554432",
     "Once a response exceeds this size, the request's remaining groups or config resources are "
     "refused.",
     set_limit<&Limits::response_bytes>},
    {"limits.shard_uncommitted_bytes", integer, 1024, most, "4194304",
     "A shard pauses its queue when its uncommitted batches reach this many bytes.",
     set_limit<&Limits::shard_uncommitted_bytes>},
    {"limits.shard_uncommitted_ms", integer, 1, 3600000, "5000",
     "A shard pauses its queue when its oldest uncommitted batch reaches this age.",
     set_limit<&Limits::shard_uncommitted_ms>},
    {"listener.advertised", string, 0, 0, "",
     "Address advertised to clients. If empty, the bound address is used, or the machine's host "
     "name for a wildcard address.",
     set_first_listener<listener_key("advertised")>},
    {"listener.bind", string, 0, 0, "127.0.0.1:9092",
     "Address to listen on for Kafka clients. Port 0 selects a free port.",
     set_first_listener<listener_key("bind")>},
    {"listener.certificate", string, 0, 0, "",
     "PEM file with the listener's TLS certificate, followed by its intermediate certificates.",
     set_first_listener<listener_key("certificate")>},
    {"listener.client_auth", string, 0, 0, "none",
     "Whether TLS clients must present a certificate: none, requested or required. With a "
     "client_ca the default is required.",
     set_first_listener<listener_key("client_auth")>},
    {"listener.client_ca", string, 0, 0, "",
     "PEM file with the CAs that client certificates must chain to.",
     set_first_listener<listener_key("client_ca")>},
    {"listener.key", string, 0, 0, "",
     "PEM file with the certificate's private key. If empty, it is in the certificate's file.",
     set_first_listener<listener_key("key")>},
    {"listener.name", string, 0, 0, "PLAINTEXT",
     "Name of the listener. The default is its security protocol.",
     set_first_listener<listener_key("name")>},
    {"listener.node_hosts", string, 0, 0, "",
     "Host name for upstream nodes, as in b{node}.kafka.example.com. If set, all nodes share the "
     "listener's port, and the name in the TLS handshake selects the node.",
     set_first_listener<listener_key("node_hosts")>},
    {"listener.node_ports", string, 0, 0, "",
     "Ports for upstream nodes, as in 1001-1010:9101,2000:9200. Any other node gets the listener's "
     "port + 1 + its id.",
     set_first_listener<listener_key("node_ports")>},
    {"listener.proxy_protocol_from", string, 0, 0, "",
     "Addresses or ranges of load balancers, as in 10.0.0.7,10.1.0.0/16. Their connections must "
     "start with a PROXY protocol header, which gives the client's address.",
     set_first_listener<listener_key("proxy_protocol_from")>},
    {"listener.security", string, 0, 0, "PLAINTEXT",
     "Security protocol of the listener: PLAINTEXT, SSL, SASL_PLAINTEXT or SASL_SSL.",
     set_first_listener<listener_key("security")>},
    {"log.format", string, 0, 0, "text", "Log format: text or json.", set_log_format},
    {"log.level", string, 0, 0, "info", "Minimum log level: debug, info, warn or error.",
     set_log_level, true},
    {"peer.advertised", string, 0, 0, "",
     "Address at which the other hosts reach this one. If empty, the bound address is used, or the "
     "machine's host name for a wildcard address.",
     set_peer<listener_key("advertised")>},
    {"peer.bind", string, 0, 0, "127.0.0.1:9645",
     "Address to listen on for the other hosts of a deployment. Port 0 selects a free port.",
     set_peer<listener_key("bind")>},
    {"peer.ca", string, 0, 0, "",
     "PEM file with the CAs of the hosts' certificates. Whoever has such a certificate can act as "
     "any user.",
     set_peer<listener_key("client_ca")>},
    {"peer.certificate", string, 0, 0, "",
     "PEM file with the certificate that this host presents to the others, as a server and as a "
     "client.",
     set_peer<listener_key("certificate")>},
    {"peer.key", string, 0, 0, "",
     "PEM file with the certificate's private key. If empty, it is in the certificate's file.",
     set_peer<listener_key("key")>},
    {"plugins.search_path", list, 0, 0, "",
     "Directories to search for plugins, with one subdirectory per plugin. If empty, plugins are "
     "found relative to the executable.",
     set_search_path, true},
};

struct KafkaName {
  std::string_view name;
  std::string_view equivalent;
  bool is_applied = false;  // otherwise a message only names the equivalent
};

constexpr KafkaName kafka_names[] = {{"advertised.host.name", "listener.advertised"},
                                     {"advertised.listeners", "listener.advertised", true},
                                     {"advertised.port", "listener.advertised"},
                                     {"broker.id", "node.id", true},
                                     {"controller.listener.names", "", true},
                                     {"host.name", "listener.bind"},
                                     {"listener.security.protocol.map", "", true},
                                     {"listeners", "listener.bind", true},
                                     {"log.dirs", "host.data_dir", true},
                                     {"port", "listener.bind"}};

std::string with_table(std::string_view name) {
  const std::size_t dot = name.find('.');
  const bool is_setting = find_setting(name) != nullptr;
  return "'" + std::string(name) + "' (" + std::string(is_setting ? name.substr(dot + 1) : name) +
         " under [" + std::string(is_setting ? name.substr(0, dot) : "options") + "])";
}

}  // namespace

std::vector<std::string> kafka_setting_names() {
  std::vector<std::string> names;
  for (const KafkaName& kafka : kafka_names) {
    if (kafka.is_applied) names.emplace_back(kafka.name);
  }
  return names;
}

bool is_kafka_setting(std::string_view name) {
  return std::ranges::count(kafka_setting_names(), name) != 0;
}

std::string equivalent_setting(std::string_view name) {
  std::string found;
  for (const KafkaName& kafka : kafka_names) {
    if (kafka.name == name && !kafka.equivalent.empty()) found = with_table(kafka.equivalent);
  }
  for (const Setting& setting : settings) {
    if (name != setting.name && name != setting.name.substr(setting.name.find('.') + 1)) continue;
    found += (found.empty() ? "" : " or ") + with_table(setting.name);
  }
  return found.empty() ? found : "; did you mean " + found + "?";
}

std::string setting_text(const HostConfig& config, const Setting& setting) {
  const auto given = config.given_settings.find(setting.name);
  return given == config.given_settings.end() ? std::string(setting.default_text) : given->second;
}

Origin origin_of_setting(const HostConfig& config, std::string_view name) {
  const auto at = config.origins.find(name);
  return at == config.origins.end() ? Origin() : at->second;
}

std::span<const Setting> host_settings() { return settings; }

const Setting* find_setting(std::string_view name) {
  const auto* at = std::ranges::find(settings, name, &Setting::name);
  return at == std::end(settings) ? nullptr : at;
}

std::vector<std::string> setting_names() {
  std::vector<std::string> names;
  for (const Setting& setting : settings) names.emplace_back(setting.name);
  return names;
}

std::vector<std::string> settings_needing_restart(const HostConfig& running,
                                                  const HostConfig& wanted) {
  std::vector<std::string> names;
  for (const Setting& setting : settings) {
    if (!setting.live && setting_text(running, setting) != setting_text(wanted, setting)) {
      names.emplace_back(setting.name);
    }
  }
  if (running.listeners != wanted.listeners) names.emplace_back("listener");
  for (const auto& [name, feature] : wanted.features) {
    const auto before = running.features.find(name);
    if (before == running.features.end() || before->second.level != feature.level) {
      names.push_back("features." + name);
    }
  }
  for (const auto& [name, feature] : running.features) {
    if (!wanted.features.contains(name)) names.push_back("features." + name);
  }
  return names;
}

std::vector<std::string> changed_live_settings(const HostConfig& running,
                                               const HostConfig& wanted) {
  std::vector<std::string> lines;
  for (const Setting& setting : settings) {
    const std::string text = setting_text(wanted, setting);
    if (setting.live && text != setting_text(running, setting)) {
      lines.push_back(std::string(setting.name) + " = " + text);
    }
  }
  return lines;
}

std::expected<Address, std::string> parse_address(std::string_view text) {
  const auto complain = [&] {
    return std::unexpected("must be HOST:PORT, but is '" + client::quotable({}, text) + "'");
  };
  const std::size_t colon = text.rfind(':');
  if (colon == std::string_view::npos || colon == 0) return complain();
  std::string_view host = text.substr(0, colon);
  const bool bracketed = host.starts_with('[') && host.ends_with(']');
  if (bracketed) host = host.substr(1, host.size() - 2);
  if (host.empty() || (!bracketed && host.find(':') != std::string_view::npos)) return complain();
  const std::string_view port = text.substr(colon + 1);
  Address address{std::string(host), 0};
  const auto [end, error] = std::from_chars(port.data(), port.data() + port.size(), address.port);
  if (port.empty() || error != std::errc() || end != port.data() + port.size()) return complain();
  return address;
}

Address Endpoint::bind_address() const {
  return {address.host.empty() ? "0.0.0.0" : address.host, address.port};
}

std::expected<Endpoint, std::string> parse_endpoint(std::string_view text) {
  Endpoint endpoint;
  std::string_view rest = base::trim(text);
  if (const std::size_t end = rest.find("://"); end != std::string_view::npos) {
    endpoint.listener = rest.substr(0, end);
    rest.remove_prefix(end + 3);
  }
  const bool has_host = !rest.starts_with(':');
  const auto address = parse_address((has_host ? "" : "*") + std::string(rest));
  if (!address)
    return std::unexpected("must be HOST:PORT, but is '" + client::quotable({}, text) + "'");
  endpoint.address = {has_host ? address->host : "", address->port};
  return endpoint;
}

}  // namespace muster::host
