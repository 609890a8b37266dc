// ConfigReader: Kafka's names for listeners, the data directory and the node id.
#include "config/config_reader.hpp"
#include "config/environment.hpp"
#include "config/option_value.hpp"

#include <base/ascii.hpp>

#include <algorithm>
#include <utility>

namespace muster::host {

void ConfigReader::apply_kafka_settings() {
  using Apply = void (ConfigReader::*)(const std::string&, const Origin&);
  const std::pair<std::string_view, Apply> steps[] = {
      {"listeners", &ConfigReader::apply_kafka_listeners},
      {"advertised.listeners", &ConfigReader::apply_advertised_listeners},
      {"log.dirs", &ConfigReader::apply_log_dirs},
      {"broker.id", &ConfigReader::apply_broker_id}};
  for (const auto& [name, step] : steps) {
    if (const auto given = kafka_settings_.extract(std::string(name))) {
      (this->*step)(given.mapped().first, given.mapped().second);
    }
  }
}

std::vector<std::string> ConfigReader::kafka_list(std::string_view name) const {
  const auto at = kafka_settings_.find(name);
  return split_list(at == kafka_settings_.end() ? "" : base::upper_case(at->second.first));
}

// Muster has no controller quorum, so nothing would connect to such a listener.
bool ConfigReader::is_controller(const std::string& listener) const {
  return std::ranges::count(kafka_list("controller.listener.names"), base::upper_case(listener)) !=
         0;
}

void ConfigReader::apply_kafka_listeners(const std::string& text, const Origin& origin) {
  std::vector<Endpoint> endpoints;
  for (const std::string& item : split_list(text)) {
    auto endpoint = parse_endpoint(item);
    if (is_controller(item.substr(0, item.find(':')))) continue;
    if (!endpoint) return fail(origin, "each of 'listeners' " + endpoint.error());
    endpoints.push_back(std::move(*endpoint));
  }
  if (endpoints.empty()) return fail(origin, "'listeners' must name a listener for clients");
  const std::vector<ListenerConfig> before = config_.listeners;
  const auto origins = config_.origins;
  clear_listeners();
  for (const Endpoint& endpoint : endpoints) {
    const std::size_t index = config_.listeners.size();
    ListenerConfig& listener = config_.listeners.emplace_back();
    if (!endpoint.listener.empty()) apply_listener(index, "name", endpoint.listener, origin);
    listener.bind = endpoint.bind_address();
    config_.origins[listener_setting(index, "bind")] = origin;
    // As in Kafka, the other settings of a name are independent of where that name is bound.
    // The keys of [listener] stay with the first listener, so that it cannot lose its security.
    auto former = std::ranges::find(before, listener.name, &ListenerConfig::name);
    const bool same_name = former != before.end();
    if (!same_name && index == 0) former = before.begin();
    if (former != before.end()) {
      if (same_name) listener.advertised = former->advertised;
      listener.uses_tls = former->uses_tls;
      listener.uses_sasl = former->uses_sasl;
      listener.tls = former->tls;
      listener.node_ports = former->node_ports;
      listener.node_hosts = former->node_hosts;
      listener.proxy_protocol_from = former->proxy_protocol_from;
      for (const std::string_view key : listener_keys) {
        const auto given =
            origins.find(listener_setting(static_cast<std::size_t>(former - before.begin()), key));
        if (given == origins.end() || (key == "advertised" && !same_name)) continue;
        config_.origins.emplace(listener_setting(index, key), given->second);
      }
    }
    add_security_of_scheme(listener, endpoint.listener);
  }
  apply_late_listener_settings();
}

void ConfigReader::apply_advertised_listeners(const std::string& text, const Origin& origin) {
  std::vector<std::string> names;
  names.reserve(config_.listeners.size());
  for (const ListenerConfig& listener : config_.listeners) {
    names.push_back(base::upper_case(listener.name));
  }
  for (const std::string& item : split_list(text)) {
    if (is_controller(item.substr(0, item.find(':')))) continue;
    const auto endpoint = parse_endpoint(item);
    if (!endpoint) return fail(origin, "each of 'advertised.listeners' " + endpoint.error());
    const auto at = endpoint->listener.empty()
                        ? names.begin()
                        : std::ranges::find(names, base::upper_case(endpoint->listener));
    if (at == names.end()) {
      return fail(origin, "'advertised.listeners' names '" + endpoint->listener +
                              "', but the listeners are " + join_list(names));
    }
    apply_listener(static_cast<std::size_t>(at - names.begin()), "advertised", item, origin);
  }
}

void ConfigReader::apply_log_dirs(const std::string& text, const Origin& origin) {
  const std::vector<std::string> folders = split_list(text);
  if (folders.size() != 1) {
    return fail(origin, "'log.dirs' must name one directory: Muster keeps all in host.data_dir");
  }
  // Kafka does not start if it finds a directory in there that is not a partition's.
  std::error_code ignored;
  if (std::filesystem::exists(expand_home(folders[0]) + "/meta.properties", ignored)) {
    return fail(origin, folders[0] +
                            " holds the data of a Kafka broker, which Muster cannot read; name "
                            "another directory in 'log.dirs'");
  }
  assign("host.data_dir", folders[0], origin);
}

void ConfigReader::apply_broker_id(const std::string& text, const Origin& origin) {
  if (text == "-1") return;  // Kafka's default, which leaves it to node.id
  for (const ConfiguredValue& other : config_.options) {
    if (other.name == "node.id" && other.origin.layer() == origin.layer() && other.text != text) {
      return fail(origin, "'broker.id' is another name for 'node.id', which is " + other.text);
    }
  }
  config_.options.push_back({"node.id", ValueKind::string, text, {}, true, origin});
}

}  // namespace muster::host
