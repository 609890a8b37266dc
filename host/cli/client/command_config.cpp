#include "cli/client/command_config.hpp"

#include "config/nearest_name.hpp"
#include "config/option_value.hpp"
#include "config/properties.hpp"

#include <base/ascii.hpp>
#include <client/oauth.hpp>
#include <client/secret.hpp>

#include <algorithm>
#include <cctype>
#include <map>

namespace muster::host {
namespace {

const std::vector<std::string>& client_property_names() {
  static const std::vector<std::string> names = split_list(
      "bootstrap.servers,client.id,config.providers,enable.ssl.certificate.verification,"
      "https.ca.location,sasl.oauthbearer.client.credentials.client.id,"
      "sasl.oauthbearer.client.credentials.client.secret,sasl.oauthbearer.client.id,"
      "sasl.oauthbearer.client.secret,sasl.oauthbearer.extensions,sasl.oauthbearer.scope,"
      "sasl.oauthbearer.header.urlencode,sasl.oauthbearer.token.endpoint.url,"
      "sasl.jaas.config,sasl.mechanism,sasl.mechanisms,sasl.password,sasl.username,"
      "security.protocol,ssl.ca.location,ssl.ca.pem,ssl.certificate.location,ssl.certificate.pem,"
      "ssl.crl.location,ssl.endpoint.identification.algorithm,ssl.key.location,ssl.key.password,"
      "ssl.key.pem,ssl.keystore.certificate.chain,ssl.keystore.key,ssl.keystore.location,"
      "ssl.keystore.password,ssl.truststore.certificates,ssl.truststore.location,"
      "ssl.truststore.password");
  return names;
}

// Splits the value of sasl.jaas.config: MODULE FLAG NAME=VALUE...;
class JaasScanner {
 public:
  explicit JaasScanner(std::string_view text) : rest_(text) {}

  bool at_end() {
    rest_ = base::trim(rest_);
    return rest_.empty();
  }

  bool skip(char symbol) {
    if (at_end() || rest_.front() != symbol) return false;
    rest_.remove_prefix(1);
    return true;
  }

  // A word or a quoted string.
  std::optional<std::string> text() {
    for (const char quote : {'"', '\''}) {
      if (skip(quote)) return until(quote);
    }
    const std::string_view word = rest_.substr(0, rest_.find_first_of(" \t\r\n=;\"'"));
    rest_.remove_prefix(word.size());
    return word.empty() ? std::nullopt : std::optional<std::string>(word);
  }

 private:
  char take() {
    const char first = rest_.front();
    rest_.remove_prefix(1);
    return first;
  }

  // The escapes are those of Java's StreamTokenizer.
  char escaped() {
    constexpr std::string_view letters = "abfnrtv";
    constexpr std::string_view controls = "\a\b\f\n\r\t\v";
    const auto is_octal = [](char c) { return c >= '0' && c <= '7'; };
    const char first = take();
    if (!is_octal(first)) return letters.contains(first) ? controls[letters.find(first)] : first;
    int code = first - '0';
    for (int more = first <= '3' ? 2 : 1; more > 0 && !rest_.empty() && is_octal(rest_[0]);
         --more) {
      code = code * 8 + (take() - '0');
    }
    return static_cast<char>(code);
  }

  std::optional<std::string> until(char quote) {
    for (std::string value; !rest_.empty();) {
      const char next = take();
      if (next == quote) return value;
      value += next == '\\' && !rest_.empty() ? escaped() : next;
    }
    return std::nullopt;
  }

  std::string_view rest_;
};

std::optional<std::map<std::string, std::string>> jaas_options(std::string_view text) {
  JaasScanner scanner(text);
  if (!scanner.text() || !scanner.text()) return std::nullopt;
  std::map<std::string, std::string> options;
  while (!scanner.at_end() && !scanner.skip(';')) {
    const auto name = scanner.text();
    const auto value = name && scanner.skip('=') ? scanner.text() : std::nullopt;
    if (!value) return std::nullopt;
    options[*name] = *value;
  }
  if (!scanner.at_end()) return std::nullopt;
  return options;
}

// A property that is continued over several lines loses its line breaks, which OpenSSL needs.
std::string with_line_breaks(std::string_view pem) {
  if (pem.contains('\n')) return std::string(pem);
  constexpr std::string_view dashes = "-----";
  std::string text;
  for (bool in_label = false;; in_label = !in_label) {
    const std::size_t end = pem.find(dashes);
    std::string part(pem.substr(0, end));
    if (in_label) {
      text.append(dashes).append(part).append(dashes) += '\n';
    } else {
      std::erase_if(part, [](unsigned char c) { return std::isspace(c) != 0; });
      for (std::size_t at = 0; at < part.size(); at += 64) text.append(part, at, 64) += '\n';
    }
    if (end == std::string_view::npos) return text;
    pem.remove_prefix(end + dashes.size());
  }
}

class CommandConfigReader {
 public:
  explicit CommandConfigReader(std::string file) : file_(std::move(file)) {}

  std::expected<CommandConfig, std::string> read(std::string_view text) {
    for (Property& property : parse_properties(text)) add(std::move(property));
    CommandConfig config;
    config.bootstrap_servers = value({"bootstrap.servers"});
    if (const Property* id = find({"client.id"})) config.settings.client_id = id->value;
    config.settings.protocol = protocol();
    if (uses_tls(config.settings.protocol)) config.settings.tls = tls_files();
    if (uses_sasl(config.settings.protocol)) read_login(config.settings);
    if (!error_.empty()) return std::unexpected(error_);
    return config;
  }

 private:
  using Names = std::initializer_list<const char*>;

  // Keeps the first error.
  void refuse(const Property& property, const std::string& why) {
    if (error_.empty()) error_ = file_ + ":" + std::to_string(property.line) + ": " + why;
  }

  void add(Property property) {
    const auto& known = client_property_names();
    if (std::ranges::count(known, property.name) != 0) {
      property.value = std::string(base::trim(property.value));
      properties_[property.name] = property;
    } else if (const auto near = nearest_name(property.name, known, 2); !near.empty()) {
      refuse(property, "unknown property '" + property.name + "'; did you mean '" + near + "'?");
    }
  }

  // The first of the names that has a value.
  const Property* find(Names names) {
    for (const char* name : names) {
      const auto at = properties_.find(name);
      if (at == properties_.end() || at->second.value.empty()) continue;
      if (properties_.contains("config.providers") && at->second.value.contains("${")) {
        refuse(at->second, at->first + " uses a config provider, which is not supported");
      }
      return &at->second;
    }
    return nullptr;
  }

  std::string value(Names names) {
    const Property* const property = find(names);
    return property == nullptr ? "" : property->value;
  }

  client::SecurityProtocol protocol() {
    if (const Property* given = find({"security.protocol"})) {
      if (const auto parsed = client::parse_security_protocol(given->value)) return *parsed;
      refuse(*given,
             "security.protocol must be PLAINTEXT, SSL, SASL_PLAINTEXT or SASL_SSL, but is '" +
                 client::quotable({}, given->value) + "'");
    }
    for (const auto& [name, property] : properties_) {
      if (!property.value.empty() && (name.starts_with("sasl.") || name.starts_with("ssl."))) {
        refuse(property, name + " has no effect unless security.protocol is set");
      }
    }
    return client::SecurityProtocol::plaintext;
  }

  client::TlsSource source(Names texts, Names paths, Names passwords) {
    client::TlsSource found;
    if (const Property* text = find(texts)) {
      found.path = text->name;
      found.pem = with_line_breaks(text->value);
    } else {
      found.path = value(paths);
    }
    found.password = value(passwords);
    return found;
  }

  client::TlsFiles tls_files() {
    client::TlsFiles files;
    files.ca = source({"ssl.truststore.certificates", "ssl.ca.pem"},
                      {"ssl.truststore.location", "ssl.ca.location"}, {"ssl.truststore.password"});
    if (files.ca.path == "probe") files.ca = {};  // librdkafka's word for the system's CAs
    files.certificate = source({"ssl.keystore.certificate.chain", "ssl.certificate.pem"},
                               {"ssl.keystore.location", "ssl.certificate.location"},
                               {"ssl.keystore.password", "ssl.key.password"});
    files.key =
        source({"ssl.keystore.key", "ssl.key.pem"}, {"ssl.key.location"}, {"ssl.key.password"});

    if (const auto at = properties_.find("ssl.endpoint.identification.algorithm");
        at != properties_.end()) {
      const std::string algorithm = base::upper_case(at->second.value);
      files.verify_host_name = algorithm == "HTTPS";
      if (!files.verify_host_name && !algorithm.empty() && algorithm != "NONE") {
        refuse(at->second, at->first + " must be https, none or empty");
      }
    }
    if (const Property* verify = find({"enable.ssl.certificate.verification"});
        verify != nullptr && base::upper_case(verify->value) == "FALSE") {
      refuse(*verify, "certificates are always verified; name the CA in ssl.ca.location instead");
    }
    if (const Property* revoked = find({"ssl.crl.location"})) {
      refuse(*revoked, "ssl.crl.location is not supported");
    }
    return files;
  }

  void read_login(client::ClientSettings& settings) {
    const Property& wanted_by = properties_.at("security.protocol");
    const Property* const given = find({"sasl.mechanism", "sasl.mechanisms"});
    if (given != nullptr && base::upper_case(given->value) == client::oauth_mechanism) {
      return read_oauth(*given, settings);
    }
    const auto mechanism =
        client::parse_mechanism(given == nullptr ? "" : base::upper_case(given->value));
    if (!mechanism) {
      refuse(given == nullptr ? wanted_by : *given,
             "sasl.mechanism must be PLAIN, SCRAM-SHA-256, SCRAM-SHA-512 or OAUTHBEARER, but is " +
                 (given == nullptr ? "not set" : "'" + client::quotable({}, given->value) + "'"));
      return;
    }
    settings.mechanism = *mechanism;
    settings.user = value({"sasl.username"});
    settings.password = value({"sasl.password"});
    const Property* const jaas = find({"sasl.jaas.config"});
    if (jaas != nullptr) read_jaas(*jaas, settings);
    if (settings.user.empty() || settings.password.empty()) {
      refuse(jaas == nullptr ? wanted_by : *jaas,
             "a login needs a username and a password, in sasl.jaas.config or in sasl.username "
             "and sasl.password");
    }
  }

  std::map<std::string, std::string> options_of(const Property& jaas) {
    auto options = jaas_options(jaas.value);
    if (options) return std::move(*options);
    refuse(jaas,
           "sasl.jaas.config must have the form MODULE required username=\"NAME\" "
           "password=\"PASSWORD\";");
    return {};
  }

  void read_jaas(const Property& jaas, client::ClientSettings& settings) {
    auto options = options_of(jaas);
    if (base::upper_case(options["tokenauth"]) == "TRUE") {
      refuse(jaas, "delegation tokens are not supported");
    }
    settings.user = options["username"];
    settings.password = options["password"];
  }

  void read_oauth(const Property& mechanism, client::ClientSettings& settings) {
    const Property* const jaas = find({"sasl.jaas.config"});
    auto options = jaas == nullptr ? std::map<std::string, std::string>() : options_of(*jaas);
    const auto either = [&](Names names, const char* option) {
      return find(names) == nullptr ? options[option] : value(names);
    };
    client::OAuthSettings oauth;
    oauth.client_id =
        either({"sasl.oauthbearer.client.credentials.client.id", "sasl.oauthbearer.client.id"},
               "clientId");
    oauth.client_secret = either(
        {"sasl.oauthbearer.client.credentials.client.secret", "sasl.oauthbearer.client.secret"},
        "clientSecret");
    oauth.scope = either({"sasl.oauthbearer.scope"}, "scope");
    if (const Property* const encodes = find({"sasl.oauthbearer.header.urlencode"})) {
      const std::string word = base::upper_case(encodes->value);
      oauth.urlencodes_header = word == "TRUE";
      if (word != "TRUE" && word != "FALSE")
        refuse(*encodes, encodes->name + " must be true or false");
    }
    oauth.ca = either({"https.ca.location"}, "ssl.truststore.location");
    oauth.ca.password = options["ssl.truststore.password"];
    if (oauth.ca.path == "probe") oauth.ca = {};
    oauth.extensions = split_list(value({"sasl.oauthbearer.extensions"}));
    constexpr std::string_view prefix = "extension_";
    for (const auto& [name, text] : options) {
      if (name.starts_with(prefix))
        oauth.extensions.push_back(name.substr(prefix.size()) + "=" + text);
    }
    if (const auto valid = client::check_extensions(oauth.extensions); !valid) {
      refuse(mechanism, valid.error().what);
    }
    const Property* const url = find({"sasl.oauthbearer.token.endpoint.url"});
    constexpr std::string_view file_scheme = "file:";
    if (url != nullptr && url->value.starts_with(file_scheme)) {
      oauth.token_file = url->value.substr(file_scheme.size());
    } else if (url == nullptr || oauth.client_id.empty() || oauth.client_secret.empty()) {
      refuse(mechanism,
             "OAUTHBEARER needs sasl.oauthbearer.token.endpoint.url, and a client id and secret "
             "unless that is a file: URL");
    } else if (auto endpoint = client::parse_token_endpoint(url->value)) {
      oauth.endpoint = std::move(*endpoint);
    } else {
      refuse(*url, url->name + ": " + endpoint.error().what);
    }
    settings.oauth_message = [oauth = std::move(oauth)]() -> client::Result<std::string> {
      const auto token = client::fetch_token(oauth);
      if (!token) return std::unexpected(token.error());
      return client::oauth_message(*token, oauth);
    };
  }

  std::string file_;
  std::map<std::string, Property> properties_;
  std::string error_;
};

}  // namespace

std::expected<CommandConfig, std::string> parse_command_config(std::string_view text,
                                                               const std::string& file) {
  return CommandConfigReader(file).read(text);
}

}  // namespace muster::host
