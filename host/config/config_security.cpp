// ConfigReader: the security of the listeners, once every layer has been read. Kafka's keys are
// mapped where Muster can honour them, and refused where ignoring them would weaken a listener.
// Their values can be secrets, so no message quotes one.
#include "config/config_reader.hpp"
#include "config/environment.hpp"
#include "config/option_value.hpp"

#include <base/ascii.hpp>

#include <algorithm>

namespace muster::host {
namespace {

struct UnsupportedKey {
  std::string_view name;
  std::string_view harmless;  // a value that changes nothing, besides the empty one
  std::string_view advice;
};

constexpr std::string_view use_pem_file = "put the PEM text in a file and name that instead";
constexpr std::string_view use_openssl_conf = "restrict TLS in the file that OPENSSL_CONF names";
constexpr std::string_view no_classes = "Muster cannot load Java classes";

constexpr UnsupportedKey unsupported_for_tls[] = {
    {"ssl.key.password", "", "use a key file without a password, and restrict its permissions"},
    {"ssl.keystore.key", "", use_pem_file},
    {"ssl.keystore.certificate.chain", "", use_pem_file},
    {"ssl.cipher.suites", "", use_openssl_conf},
    {"ssl.engine.factory.class", "", no_classes}};
constexpr UnsupportedKey unsupported_for_client_certificates[] = {
    {"ssl.truststore.certificates", "", use_pem_file},
    {"ssl.principal.mapping.rules", "DEFAULT", "the principal is the certificate's whole subject"}};
constexpr UnsupportedKey principal_builder{
    "principal.builder.class",
    "org.apache.kafka.common.security.authenticator.DefaultKafkaPrincipalBuilder", no_classes};

// Kafka's keys for one listener. A key with the prefix `listener.name.NAME.` overrides the plain
// one.
class KafkaListenerKeys {
 public:
  KafkaListenerKeys(const std::vector<ConfiguredValue>& options, const std::string& listener,
                    std::set<std::string>& used, ConfigErrors& errors)
      : options_(options),
        prefix_(variable_of("listener.name." + listener + ".")),
        used_(used),
        errors_(errors) {}

  const ConfiguredValue* find_own(std::string_view key) {
    return last_of(prefix_ + variable_of(key).substr(variable_prefix.size()));
  }
  const ConfiguredValue* find(std::string_view key) {
    const ConfiguredValue* const common = last_of(variable_of(key));
    const ConfiguredValue* const own = find_own(key);
    return own != nullptr ? own : common;
  }

  void refuse(const UnsupportedKey& key) {
    const ConfiguredValue* const value = find(key.name);
    if (value != nullptr && !value->text.empty() && value->text != key.harmless) {
      refuse(*value, key.advice);
    }
  }

  // `store` is "ssl.keystore" or "ssl.truststore".
  const ConfiguredValue* pem_location(const std::string& store) {
    const ConfiguredValue* const location = find(store + ".location");
    const ConfiguredValue* const type = find(store + ".type");
    if (location != nullptr && (type == nullptr || base::upper_case(type->text) != "PEM")) {
      errors_.errors.push_back(
          {location->origin,
           "'" + location->name + "' must be a PEM file, with " + store +
               ".type=PEM; convert a PKCS12 store with `openssl pkcs12 -in STORE -noenc -out "
               "FILE.pem`, and a JKS store to PKCS12 with `keytool -importkeystore` first"});
    }
    return location;
  }

  void check_tls() {
    for (const UnsupportedKey& key : unsupported_for_tls) refuse(key);
    const ConfiguredValue* const versions = find("ssl.enabled.protocols");
    if (versions != nullptr && !versions->text.contains("TLSv1.2")) {
      refuse(*versions, use_openssl_conf);
    }
  }

  // These keys can also have a mechanism's name after the listener's prefix.
  void check_sasl() {
    for (const ConfiguredValue& value : options_) {
      const std::string name = spelling(value);
      if (!name.starts_with(prefix_)) continue;
      if (name.ends_with("_SASL_ENABLED_MECHANISMS") || name.ends_with("_MAX_REAUTH_MS")) {
        refuse(value, "set it for all listeners, without the prefix");
      } else if (name.ends_with("_SASL_JAAS_CONFIG") && value.text.contains("user_")) {
        refuse(value, "list the users as NAME=PASSWORD in the file that sasl.users.file names");
      } else if (name.ends_with("_SERVER_CALLBACK_HANDLER_CLASS")) {
        refuse(value, no_classes);
      }
    }
  }

 private:
  // Names are compared as environment variables, which some of them still are.
  static std::string spelling(const ConfiguredValue& value) {
    return value.name.starts_with(variable_prefix) ? value.name : variable_of(value.name);
  }

  const ConfiguredValue* last_of(const std::string& variable) {
    const ConfiguredValue* last = nullptr;
    for (const ConfiguredValue& value : options_) {
      if (spelling(value) != variable) continue;
      used_.insert(value.name);
      last = &value;
    }
    return last;
  }

  void refuse(const ConfiguredValue& value, std::string_view advice) {
    ConfigError error{value.origin,
                      "'" + value.name + "' is not supported: " + std::string(advice)};
    if (error.origin.layer() == Layer::command_line) error.origin.file = "--set " + value.name;
    if (std::ranges::count(errors_.errors, error.message, &ConfigError::message) != 0) return;
    errors_.errors.push_back(std::move(error));
  }

  const std::vector<ConfiguredValue>& options_;
  std::string prefix_;
  std::set<std::string>& used_;
  ConfigErrors& errors_;
};

// The default name, PLAINTEXT, would mislead in logs and metrics if the listener is secured.
void name_after_protocol(HostConfig& config) {
  ListenerConfig& first = config.listeners.front();
  const auto origin = config.origins.find("listener.name");
  if (origin != config.origins.end() && origin->second.layer() != Layer::defaults) return;
  const std::string protocol = listener_text(first, "security");
  if (first.name == ListenerConfig{}.name &&
      std::ranges::count(config.listeners, protocol, &ListenerConfig::name) == 0) {
    first.name = protocol;
  }
}

}  // namespace

void ConfigReader::finish_security() {
  std::set<std::string> used;
  for (std::size_t i = 0; i < config_.listeners.size(); ++i) {
    apply_protocol_map(i);
    if (i == 0) name_after_protocol(config_);
    apply_kafka_security(i, used);
    check_listener_security(i);
  }
  std::erase_if(config_.options,
                [&](const ConfiguredValue& value) { return used.contains(value.name); });

  const TlsConfig& admin = config_.admin_tls;
  if (!admin.certificate.empty()) return;
  if (!admin.key.empty())
    fail(config_.origins["admin.key"], "'admin.key' needs 'admin.certificate'");
  ListenerConfig implied;
  const auto endpoint = parse_endpoint(setting_text(config_, *find_setting("admin.bind")));
  if (endpoint) add_security_of_scheme(implied, endpoint->listener);
  if (implied.uses_tls || implied.uses_sasl) {
    fail(config_.origins["admin.bind"],
         "'admin.bind' uses " + endpoint->listener + ", which needs 'admin.certificate'");
  }
}

void ConfigReader::finish_peer_security() {
  ListenerConfig& peer = config_.peer;
  const TlsConfig& files = peer.tls;
  if (peer.uses_sasl) fail(config_.origins["peer.bind"], "the peer listener cannot use SASL");
  const bool has_files =
      !files.certificate.empty() || !files.key.empty() || !files.client_ca.empty();
  if (!has_files && !peer.uses_tls) return;
  if (files.certificate.empty() || files.client_ca.empty()) {
    return fail({config_.source, 0},
                "hosts use mutual TLS, which needs both 'peer.certificate' and 'peer.ca'");
  }
  peer.uses_tls = true;
  peer.tls.client_auth = ClientAuth::required;
}

// Muster's own key for a listener wins over Kafka's, unless Kafka's is in a later layer.
void ConfigReader::apply_listener_fallback(std::size_t index, std::string_view key,
                                           const std::string& text, const Origin& origin) {
  const auto own = config_.origins.find(listener_setting(index, key));
  if (own == config_.origins.end() || own->second.layer() < origin.layer()) {
    apply_listener(index, key, text, origin);
  }
}

void ConfigReader::apply_protocol_map(std::size_t index) {
  constexpr std::string_view map = "listener.security.protocol.map";
  for (const std::string& entry : kafka_list(map)) {
    const std::size_t colon = entry.find(':');
    if (base::trim(entry.substr(0, colon)) != base::upper_case(config_.listeners[index].name))
      continue;
    // Kafka's default entry must not undo security that was given to the default listener.
    if (entry == "PLAINTEXT:PLAINTEXT") continue;
    apply_listener_fallback(index, "security", entry.substr(colon + 1),
                            kafka_settings_.find(map)->second.second);
  }
}

void ConfigReader::apply_kafka_security(std::size_t index, std::set<std::string>& used) {
  const ListenerConfig& listener = config_.listeners[index];
  KafkaListenerKeys keys(config_.options, listener.name, used, errors_);
  const auto map_to = [&](std::string_view key, const ConfiguredValue* value) {
    if (value != nullptr) apply_listener_fallback(index, key, value->text, value->origin);
  };
  if (listener.uses_sasl) keys.check_sasl();
  if (listener.uses_sasl || listener.uses_tls) keys.refuse(principal_builder);
  if (!listener.uses_tls) return;
  keys.check_tls();
  map_to("certificate", keys.pem_location("ssl.keystore"));
  // In Kafka a SASL_SSL listener asks for certificates only if the key has its prefix.
  map_to("client_auth",
         listener.uses_sasl ? keys.find_own("ssl.client.auth") : keys.find("ssl.client.auth"));
  if (listener.tls.client_auth != ClientAuth::none) {
    map_to("client_ca", keys.pem_location("ssl.truststore"));
  } else if (!listener.tls.client_ca.empty() &&
             !config_.origins.contains(listener_setting(index, "client_auth"))) {
    config_.listeners[index].tls.client_auth = ClientAuth::required;
  }
  if (listener.tls.client_auth == ClientAuth::none) return;
  for (const UnsupportedKey& key : unsupported_for_client_certificates) keys.refuse(key);
}

void ConfigReader::check_listener_security(std::size_t index) {
  const ListenerConfig& listener = config_.listeners[index];
  const auto complain = [&](std::string_view key, const std::string& text) {
    auto origin = config_.origins.find(listener_setting(index, key));
    if (origin == config_.origins.end())
      origin = config_.origins.find(listener_setting(index, "bind"));
    fail(origin == config_.origins.end() ? Origin{config_.source, 0} : origin->second,
         "listener '" + listener.name + "' " + text);
  };
  const std::string protocol = listener_text(listener, "security");
  if (!listener.uses_tls) {
    for (const std::string_view key :
         {"certificate", "key", "client_ca", "client_auth", "node_hosts"}) {
      if (listener_text(listener, key) == listener_text({}, key)) continue;
      return complain(key, "has '" + std::string(key) + "', but uses " + protocol +
                               "; set its 'security' to SSL or SASL_SSL");
    }
  } else if (listener.tls.certificate.empty()) {
    complain("security", "uses " + protocol +
                             ", which needs its 'certificate' and 'key', or Kafka's "
                             "ssl.keystore.location with ssl.keystore.type=PEM");
  } else if (listener.tls.client_auth != ClientAuth::none && listener.tls.client_ca.empty()) {
    complain("client_auth",
             "asks for client certificates, which needs its 'client_ca', or Kafka's "
             "ssl.truststore.location with ssl.truststore.type=PEM");
  } else if (!listener.node_hosts.empty() && !listener.node_ports.empty()) {
    complain(
        "node_ports",
        "has 'node_ports', but its 'node_hosts' puts all nodes on one port; remove one of them");
  } else if (const auto node = node_of_host(listener.node_hosts, listener.advertised.host)) {
    complain("advertised", "advertises " + listener.advertised.host +
                               ", which its 'node_hosts' gives to node " + std::to_string(*node) +
                               "; choose another name for bootstrapping");
  }
}

}  // namespace muster::host
