#include "config/listener_settings.hpp"

#include "config/environment.hpp"
#include "config/option_value.hpp"

#include <base/ascii.hpp>
#include <client/secret.hpp>

#include <algorithm>
#include <cassert>
#include <charconv>
#include <memory>

namespace muster::host {
namespace {

// Bit 0 of the index is TLS, and bit 1 is SASL.
constexpr std::array<std::string_view, 4> security_protocols{"PLAINTEXT", "SSL", "SASL_PLAINTEXT",
                                                             "SASL_SSL"};
// In the order of ClientAuth.
constexpr std::array<std::string_view, 3> client_auth_words{"none", "requested", "required"};
constexpr std::string_view node_placeholder = "{node}";

std::expected<std::size_t, std::string> index_of_word(std::span<const std::string_view> words,
                                                      const std::string& text) {
  const auto at = std::ranges::find(words, base::upper_case(base::trim(text)), base::upper_case);
  if (at != words.end()) return static_cast<std::size_t>(at - words.begin());
  std::string known;
  for (const std::string_view word : words) known.append(known.empty() ? "" : ", ").append(word);
  return std::unexpected("must be one of " + known + ", but is '" + client::quotable({}, text) +
                         "'");
}

std::expected<NodePortRange, std::string> parse_node_range(std::string_view text) {
  const std::string quoted = "'" + std::string(text) + "'";
  const std::size_t colon = text.find(':');
  const std::string_view ids = text.substr(0, colon);
  const std::size_t dash = ids.find('-');
  const auto number = [](std::string_view part) { return parse_whole_number(base::trim(part)); };
  const auto first = number(ids.substr(0, dash));
  const auto last = dash == std::string_view::npos ? first : number(ids.substr(dash + 1));
  const auto port = number(colon == std::string_view::npos ? "" : text.substr(colon + 1));
  if (!first || !last || !port || *first > *last || *last > INT32_MAX) {
    return std::unexpected(
        "must list FIRST_ID-LAST_ID:FIRST_PORT or ID:PORT, as in 1001-1010:9101, but has " +
        quoted);
  }
  if (*port < 1 || *port > UINT16_MAX - (*last - *first)) {
    return std::unexpected("has " + quoted + ", whose ports are not all between 1 and 65535");
  }
  return NodePortRange{static_cast<std::int32_t>(*first), static_cast<std::int32_t>(*last),
                       static_cast<std::uint16_t>(*port)};
}

std::string node_range_text(const NodePortRange& range) {
  std::string text = std::to_string(range.first_node);
  if (range.last_node != range.first_node) text += "-" + std::to_string(range.last_node);
  return text + ":" + std::to_string(range.first_port);
}

SettingResult set_node_ports(ListenerConfig& listener, const std::string& text) {
  const auto last_port = [](const NodePortRange& range) {
    return range.first_port + (range.last_node - range.first_node);
  };
  listener.node_ports.clear();
  for (const std::string& item : split_list(text)) {
    const auto range = parse_node_range(item);
    if (!range) return std::unexpected(range.error());
    for (const NodePortRange& other : listener.node_ports) {
      const bool ids = range->first_node <= other.last_node && other.first_node <= range->last_node;
      const bool ports =
          range->first_port <= last_port(other) && other.first_port <= last_port(*range);
      if (!ids && !ports) continue;
      return std::unexpected("has '" + node_range_text(other) + "' and '" + item + "', whose " +
                             (ids ? "node ids" : "ports") + " overlap");
    }
    listener.node_ports.push_back(*range);
  }
  return {};
}

// Java sends no other name in a TLS handshake, and no client sends an IP address.
bool is_qualified_host_name(std::string_view name) {
  constexpr std::size_t longest_name = 253;
  constexpr std::size_t longest_label = 63;
  const auto is_allowed = [](char c) { return base::is_letter_or_digit(c) || c == '-'; };
  if (name.size() > longest_name || !name.contains('.')) return false;
  for (;;) {
    const std::string_view label = name.substr(0, name.find('.'));
    if (label.empty() || label.size() > longest_label || label.starts_with('-') ||
        label.ends_with('-') || !std::ranges::all_of(label, is_allowed)) {
      return false;
    }
    if (label.size() == name.size()) {
      return label.find_first_not_of("0123456789") != std::string_view::npos;
    }
    name.remove_prefix(label.size() + 1);
  }
}

SettingResult set_node_hosts(ListenerConfig& listener, const std::string& text) {
  std::string pattern = base::lower_case(base::trim(text));
  const std::size_t at = pattern.find(node_placeholder);
  const std::string instead =
      ", as in b{node}.kafka.example.com, but is '" + client::quotable({}, text) + "'";
  if (!pattern.empty() && (at == std::string::npos || at != pattern.rfind(node_placeholder))) {
    return std::unexpected("must contain {node} once" + instead);
  }
  if (!pattern.empty() && !is_qualified_host_name(host_of_node(pattern, INT32_MAX))) {
    return std::unexpected(
        "must be a DNS name of letters, digits, hyphens and at least one dot, without a port" +
        instead);
  }
  listener.node_hosts = std::move(pattern);
  return {};
}

SettingResult set_proxy_protocol_from(ListenerConfig& listener, const std::string& text) {
  listener.proxy_protocol_from.clear();
  for (const std::string& item : split_list(text)) {
    const auto range = base::IpRange::parse(item);
    if (!range) {
      return std::unexpected(
          "must list the IP addresses or ranges of the load balancers, as in 10.0.0.7,10.1.0.0/16, "
          "but has '" +
          client::quotable({}, item) + "'");
    }
    listener.proxy_protocol_from.push_back(*range);
  }
  return {};
}

SettingResult set_listener_address(ListenerConfig& listener, bool bind, const std::string& text) {
  Address& target = bind ? listener.bind : listener.advertised;
  if (!bind && text.empty()) {
    target = {};
    return {};
  }
  if (text.contains(',')) {
    return std::unexpected("takes one address; for several, use [[listener]] or 'listeners'");
  }
  const auto endpoint = parse_endpoint(text);
  if (!endpoint) return std::unexpected(endpoint.error());
  target = bind ? endpoint->bind_address() : endpoint->address;
  if (bind && !endpoint->listener.empty()) listener.name = endpoint->listener;
  add_security_of_scheme(listener, endpoint->listener);
  return {};
}

template <class Files>
auto* tls_file(Files& tls, std::string_view key) {
  return key == "certificate" ? &tls.certificate
         : key == "key"       ? &tls.key
         : key == "client_ca" ? &tls.client_ca
                              : nullptr;
}

}  // namespace

std::string listener_setting(std::size_t index, std::string_view key) {
  return "listener." + (index == 0 ? "" : std::to_string(index) + ".") + std::string(key);
}

std::filesystem::path path_of_setting(const SettingValue& value) {
  return value.text.empty() ? std::filesystem::path() : value.folder / expand_home(value.text);
}

std::string host_of_node(std::string_view node_hosts, std::int32_t node) {
  return std::string(node_hosts)
      .replace(node_hosts.find(node_placeholder), node_placeholder.size(), std::to_string(node));
}

std::optional<std::int32_t> node_of_host(std::string_view node_hosts, std::string_view host) {
  if (host.ends_with('.')) host.remove_suffix(1);
  const std::size_t at = node_hosts.find(node_placeholder);
  if (at == std::string_view::npos) return std::nullopt;
  const std::size_t fixed = node_hosts.size() - node_placeholder.size();
  if (host.size() <= fixed) return std::nullopt;
  const std::string_view id = host.substr(at, host.size() - fixed);
  std::int32_t node = -1;
  if (std::from_chars(std::to_address(id.begin()), std::to_address(id.end()), node).ec !=
          std::errc{} ||
      node < 0 || !base::same_ignoring_case(host, host_of_node(node_hosts, node))) {
    return std::nullopt;
  }
  return node;
}

void add_security_of_scheme(ListenerConfig& listener, std::string_view scheme) {
  const std::string name = base::upper_case(scheme);
  const bool sasl = name.starts_with("SASL_");
  if (sasl) listener.uses_sasl = true;
  if (name == "SSL" || name == "HTTPS" || (sasl && name != "SASL_PLAINTEXT")) {
    listener.uses_tls = true;
  }
}

SettingResult set_listener(ListenerConfig& listener, std::string_view key,
                           const SettingValue& value) {
  const std::string& text = value.text;
  if (key == "bind" || key == "advertised")
    return set_listener_address(listener, key == "bind", text);
  if (key == "node_ports") return set_node_ports(listener, text);
  if (key == "node_hosts") return set_node_hosts(listener, text);
  if (key == "proxy_protocol_from") return set_proxy_protocol_from(listener, text);
  if (key == "name") {
    if (text.empty()) return std::unexpected("must not be empty");
    listener.name = text;
  } else if (key == "security") {
    const auto index = index_of_word(security_protocols, text);
    if (!index) return std::unexpected(index.error());
    listener.uses_tls = (*index & 1U) != 0;
    listener.uses_sasl = (*index & 2U) != 0;
  } else if (key == "client_auth") {
    const auto index = index_of_word(client_auth_words, text);
    if (!index) return std::unexpected(index.error());
    listener.tls.client_auth = static_cast<ClientAuth>(*index);
  } else if (std::filesystem::path* const file = tls_file(listener.tls, key)) {
    // Paths appear in messages and in `muster config show`.
    if (text.contains("-----BEGIN")) return std::unexpected("must name a file, but holds PEM text");
    *file = path_of_setting(value);
  }
  return {};
}

std::string listener_text(const ListenerConfig& listener, std::string_view key) {
  if (key == "name") return listener.name;
  if (key == "security") {
    return std::string(
        security_protocols.at((listener.uses_tls ? 1U : 0U) | (listener.uses_sasl ? 2U : 0U)));
  }
  if (key == "client_auth") {
    return std::string(client_auth_words.at(static_cast<std::size_t>(listener.tls.client_auth)));
  }
  if (const std::filesystem::path* const file = tls_file(listener.tls, key)) return file->string();
  if (key == "node_hosts") return listener.node_hosts;
  std::vector<std::string> ranges;
  if (key == "node_ports") {
    std::ranges::transform(listener.node_ports, std::back_inserter(ranges), node_range_text);
  } else {
    assert(key == "proxy_protocol_from");
    std::ranges::transform(listener.proxy_protocol_from, std::back_inserter(ranges),
                           &base::IpRange::text);
  }
  return join_list(ranges);
}

}  // namespace muster::host
