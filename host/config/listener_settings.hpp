// The keys of a listener as text, for [listener], each [[listener]] and `--set listener.NAME.KEY`.
#pragma once

#include "config/host_settings.hpp"

#include <array>

namespace muster::host {

inline constexpr std::array<std::string_view, 11> listener_keys{
    "name",      "bind",        "advertised", "security",   "certificate",        "key",
    "client_ca", "client_auth", "node_ports", "node_hosts", "proxy_protocol_from"};

// The key in HostConfig::origins: "listener.KEY" for the first listener, else "listener.INDEX.KEY".
[[nodiscard]] std::string listener_setting(std::size_t index, std::string_view key);

[[nodiscard]] SettingResult set_listener(ListenerConfig& listener, std::string_view key,
                                         const SettingValue& value);
// The value of a key other than `bind` and `advertised`, as set_listener reads it.
[[nodiscard]] std::string listener_text(const ListenerConfig& listener, std::string_view key);

// The host name that a valid `node_hosts` gives to `node`.
[[nodiscard]] std::string host_of_node(std::string_view node_hosts, std::int32_t node);
// The node to which `node_hosts` gives the name `host`, if any. Case and a final dot do not count.
[[nodiscard]] std::optional<std::int32_t> node_of_host(std::string_view node_hosts,
                                                       std::string_view host);

// Adds the security that the scheme of an address, such as SASL_SSL://, asks for. It removes none.
void add_security_of_scheme(ListenerConfig& listener, std::string_view scheme);

// The file that `value` names, or an empty path.
[[nodiscard]] std::filesystem::path path_of_setting(const SettingValue& value);

}  // namespace muster::host
