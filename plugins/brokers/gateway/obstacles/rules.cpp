#include "obstacles/rules.hpp"

#include <algorithm>
#include <charconv>
#include <ranges>

#include <base/ascii.hpp>
#include <client/source_ip.hpp>
#include <muster/protocol/errors.hpp>
#include <muster/protocol/messages/describe_client_quotas_request.hpp>
#include <muster/protocol/messages/describe_client_quotas_response.hpp>
#include <muster/protocol/messages/describe_configs_response.hpp>

namespace muster::gateway::rules {
namespace {

using Severity = Obstacle::Severity;

constexpr std::int64_t kib = 1024, mib = kib * kib;
constexpr std::int64_t unlimited = INT32_MAX;

// A config that is an obstacle outside a range.
struct Range {
  std::string_view name;
  std::int64_t min, max;
  std::string_view effect;
  Severity severity = Severity::warning;
  bool only_with_hosts = false;
};

constexpr std::string_view large_response =
    "a client that fetches more than 256 MiB at once is disconnected by Muster";
constexpr Range ranges[] = {
    {"max.connection.creation.rate", unlimited, INT64_MAX,
     "after a restart of Muster all its clients connect at once, and have to wait"},
    {"connections.max.reauth.ms", 2'000, INT64_MAX,
     "sessions under 2 s may end before Muster has asked for a client's rights"},
    {"group.max.size", 2, INT64_MAX,
     "a placeholder member cannot replace its predecessor; allow at least 2", Severity::error},
    {"group.max.size", 80, INT64_MAX, "a deployment can have no more hosts than that",
     Severity::warning, true},
    {"group.max.session.timeout.ms", 6'000, INT64_MAX,
     "placeholder members are refused and groups cannot start; allow at least 6000",
     Severity::total},
    {"group.min.session.timeout.ms", 0, 6'000,
     "hosts cannot join their group; group.min.session.timeout.ms and group.max.session.timeout.ms "
     "must allow 6000 ms",
     Severity::error, true},
    {"group.initial.rebalance.delay.ms", 0, 25'000,
     "a placeholder's first join may time out, which delays its group further"},
    {"message.max.bytes", 513 * kib, INT64_MAX,
     "the placeholder of a group with very many partitions may not fit into __consumer_offsets"},
    {"message.max.bytes", 0, 256 * mib, large_response},
    {"fetch.max.bytes", 0, 256 * mib, large_response},
    {"socket.request.max.bytes", 2 * mib, INT64_MAX,
     "ordinary writes to the state topic can fail; allow at least 2 MiB", Severity::error, true},
    {"socket.request.max.bytes", 33 * mib, INT64_MAX,
     "keep the state topic's max.message.bytes below that", Severity::warning, true},
    {"socket.request.max.bytes", 0, 100 * mib,
     "clients may send more than Muster accepts by default; give Muster the same value"},
    {"sasl.server.max.receive.size", 0, 512 * kib,
     "clients may have logins above the 64 KiB that Muster accepts"},
};

// Returns the number that `text` starts with.
std::optional<std::int64_t> leading_number(std::string_view text) {
  std::int64_t number = 0;
  if (std::from_chars(text.begin(), text.end(), number).ec != std::errc{}) return std::nullopt;
  return number;
}

// Compares a version such as "2.7-IV2".
bool is_before(std::string_view version, std::pair<std::int64_t, std::int64_t> other) {
  const auto first = leading_number(version);
  const auto second = leading_number(version.substr(version.find('.') + 1));
  return first && second && std::pair(*first, *second) < other;
}

// Whether Muster applies a value of its own in place of the broker's.
bool is_coordinator_config(std::string_view name) {
  constexpr std::string_view prefixes[] = {"group.consumer.", "group.share.",
                                           "group.streams.",  "group.min.",
                                           "group.max.",      "errors.deadletterqueue."};
  return name != "group.share.enable" &&
         std::ranges::any_of(prefixes, [&](auto prefix) { return name.starts_with(prefix); });
}

// Collects the obstacles of one broker.
class Review {
 public:
  Review(const BrokerConfigs& configs, const client::Topology& topology, const Settings& settings)
      : configs_(configs), topology_(topology), settings_(settings) {}

  ObstacleList run() && {
    if (!configs_.failure.empty()) {
      return {{Severity::warning, sdk::text("cannot read the configs (", configs_.failure,
                                            "), so Muster does not check them, and assumes that "
                                            "connections.max.idle.ms is more than a minute")}};
    }
    review_ranges();
    review_address();
    review_formats();
    review_groups();
    return std::move(found_);
  }

 private:
  void add(std::string_view name, std::string_view effect, Severity severity = Severity::warning) {
    found_.push_back({severity, sdk::text("with ", name, '=', configs_.text(name), ", ", effect)});
  }

  void review_ranges() {
    for (const auto& [name, text] : configs_.values) {
      const std::int64_t value = leading_number(text).value_or(0);
      if (value <= 0) continue;
      const auto* const broken = std::ranges::find_if(ranges, [&, &key = name](const Range& range) {
        const bool applies =
            key == range.name || (key.starts_with("listener.name.") && key.ends_with(range.name));
        return applies && (value < range.min || value > range.max) &&
               (settings_.has_cluster_name || !range.only_with_hosts);
      });
      if (broken != std::end(ranges)) add(name, broken->effect, broken->severity);
    }
  }

  void review_address() {
    constexpr std::string_view overrides = "max.connections.per.ip.overrides";
    std::string_view name = "max.connections.per.ip";
    std::int64_t limit = configs_.number(name).value_or(unlimited);
    for (const auto part : std::views::split(configs_.text(overrides), ',')) {
      const std::string_view entry(part.begin(), part.end());
      const std::size_t colon = entry.rfind(':');
      if (base::trim(entry.substr(0, colon), " []") != configs_.own_ip) continue;
      name = overrides;
      limit = leading_number(base::trim(entry.substr(colon + 1))).value_or(limit);
    }
    constexpr std::int64_t ports_of_an_address = 65'535;
    // Muster's own calls can take this many connections before a client has any.
    constexpr std::int64_t own_connections = 32;
    if (limit < ports_of_an_address) {
      add(name,
          sdk::text("all clients of this host share one limit; raise it for Muster's address (",
                    configs_.own_ip, ") in ", overrides),
          limit > 0 && limit <= own_connections ? Severity::error : Severity::warning);
    }
    const std::string_view selector = configs_.text("replica.selector.class");
    if (!selector.empty() && !selector.ends_with(".RackAwareReplicaSelector")) {
      add("replica.selector.class", "replicas are chosen for Muster's address, not the client's");
    }
    constexpr std::string_view mechanisms = "sasl.enabled.mechanisms";
    if (client::uses_sasl(settings_.service.protocol) &&
        configs_.explicit_names.contains(mechanisms) &&
        configs_.text(mechanisms).contains("GSSAPI")) {
      add(mechanisms, "clients may use Kerberos, which does not work through Muster");
    }
  }

  // Only a broker with ZooKeeper heeds these.
  void review_formats() {
    if (!configs_.text("process.roles").empty()) return;
    constexpr std::string_view version = "inter.broker.protocol.version";
    constexpr std::string_view format = "log.message.format.version";
    if (is_before(configs_.text(version), {2, 8})) {
      add(version, "topics get no ids, which groups need; set it to 2.8 or later",
          topology_.topics.empty() ? Severity::total : Severity::error);
    }
    if (is_before(configs_.text(version), {3, 0}) && is_before(configs_.text(format), {0, 11})) {
      add(format, "share groups and several hosts cannot read their topics; they need format v2",
          settings_.has_cluster_name ? Severity::error : Severity::warning);
    }
  }

  void review_groups() {
    constexpr std::string_view shortest = "group.min.session.timeout.ms";
    const std::int64_t min_ms = configs_.number(shortest).value_or(0);
    const std::int64_t max_ms = configs_.number("group.max.session.timeout.ms").value_or(unlimited);
    const auto tried_ms = upstream::placeholder_sessions_ms(settings_.placeholder_session.count());
    const auto is_allowed = [&](std::int64_t ms) { return min_ms <= ms && ms <= max_ms; };
    if (max_ms >= 6'000 && std::ranges::none_of(tried_ms, is_allowed)) {
      add(shortest,
          sdk::text(
              "groups cannot start; set upstream.offsets.session.timeout.ms to between that and ",
              max_ms),
          Severity::error);
    }
    constexpr std::string_view replicas = "offsets.topic.replication.factor";
    if (topology_.find("__consumer_offsets") == nullptr &&
        configs_.number(replicas).value_or(0) > std::ssize(topology_.brokers)) {
      add(replicas, "too few brokers are up to create __consumer_offsets, which all groups need");
    }
    std::string own;
    for (const std::string& name : configs_.explicit_names) {
      if (!is_coordinator_config(name)) continue;
      own += sdk::text(own.empty() ? "" : ", ", name, '=', configs_.text(name));
    }
    if (own.empty()) return;
    found_.push_back({Severity::warning, "groups that move to Muster do not inherit " + own +
                                             "; make sure that Muster has the same options"});
  }

  const BrokerConfigs& configs_;
  const client::Topology& topology_;
  const Settings& settings_;
  ObstacleList found_;
};

// The names of a quota's entity by type. A default has no name.
using Entity = std::map<std::string_view, std::optional<std::string_view>>;

// The quotas that can delay Muster, each as text.
std::map<Entity, std::string> quotas_in(const protocol::DescribeClientQuotasResponse& response) {
  std::map<Entity, std::string> quotas;
  for (const auto& entry : protocol::or_empty(response.entries)) {
    Entity entity;
    for (const auto& part : entry.entity) entity.emplace(part.entity_type, part.entity_name);
    std::set<std::string> limits;
    for (const auto& [key, value] : entry.values) {
      if (value >= 0 && value < unlimited && key != "controller_mutation_rate") {
        limits.insert(sdk::text(key, '=', value));
      }
    }
    std::string& text = quotas[entity];
    for (const std::string& limit : limits) text += (text.empty() ? "" : ", ") + limit;
  }
  return quotas;
}

}  // namespace
}  // namespace muster::gateway::rules

namespace muster::gateway {

BrokerConfigs BrokerConfigs::read(const client::CallResult& result,
                                  const client::BrokerAddress* address) {
  BrokerConfigs configs;
  const auto response =
      client::decode_response<protocol::DescribeConfigsResponse>(result, "the broker");
  if (!response || response->results.empty()) {
    configs.failure = response ? "the response has no result" : response.error().what;
    return configs;
  }
  const protocol::Error error{response->results.front().error_code};
  configs.is_denied = error == protocol::Error::cluster_authorization_failed;
  configs.is_other_node = error == protocol::Error::invalid_request;
  if (configs.is_denied) {
    configs.failure = "the service principal lacks DESCRIBE_CONFIGS on the cluster";
  } else if (error != protocol::Error::none) {
    configs.failure = sdk::text("Kafka error ", protocol::code(error));
  }
  for (const auto& config : response->results.front().configs) {
    if (!config.value) continue;
    configs.values.emplace(config.name, *config.value);
    constexpr std::int8_t default_source = 5;
    if (config.config_source != default_source) configs.explicit_names.emplace(config.name);
  }
  if (address != nullptr) configs.own_ip = client::source_ip(address->resolved.front());
  return configs;
}

std::string_view BrokerConfigs::text(std::string_view name) const {
  const auto found = values.find(name);
  return found == values.end() ? std::string_view() : found->second;
}

std::optional<std::int64_t> BrokerConfigs::number(std::string_view name) const {
  return rules::leading_number(text(name));
}

ObstacleList config_obstacles(const ConfigsByNode& brokers, const client::Topology& topology,
                              const Settings& settings) {
  std::map<std::pair<std::string, Obstacle::Severity>, std::vector<std::int32_t>> nodes_by_obstacle;
  for (const auto& [node, configs] : brokers) {
    for (const Obstacle& found : rules::Review(configs, topology, settings).run()) {
      nodes_by_obstacle[{found.text, found.severity}].push_back(node);
    }
  }
  ObstacleList all;
  for (const auto& [found, nodes] : nodes_by_obstacle) {
    Obstacle obstacle{found.second, found.first,
                      nodes.size() == 1 ? "upstream broker " : "upstream brokers "};
    for (const std::int32_t node : nodes) {
      obstacle.place += sdk::text(node, node == nodes.back() ? ": " : ", ");
    }
    // The groups of the other brokers may work.
    if (nodes.size() < topology.brokers.size()) {
      obstacle.severity = std::min(obstacle.severity, Obstacle::Severity::error);
    }
    all.push_back(std::move(obstacle));
  }
  return all;
}

client::ClusterCall quotas_call() {
  return client::cluster_call(protocol::DescribeClientQuotasRequest{}, 0, 1);
}

ObstacleList quota_obstacles(const client::CallResult& result, const std::string& own_ip,
                             const Settings& settings) {
  constexpr auto warning = Obstacle::Severity::warning;
  const auto response =
      client::decode_response<protocol::DescribeClientQuotasResponse>(result, "a broker");
  // An upstream without this API has no quotas.
  if (!response && response.error().cause == client::Cause::too_old) return {};
  if (!response || response->error_code != 0) {
    return {{warning, "cannot read the upstream's quotas, so Muster does not check them"}};
  }
  const auto quotas = rules::quotas_in(*response);
  // Takes entities in the order of their precedence.
  const auto first_of = [&](std::initializer_list<rules::Entity> entities) {
    const auto* const found = std::ranges::find_if(
        entities, [&](const rules::Entity& entity) { return quotas.contains(entity); });
    return found == entities.end() || found->contains("client-id") ? "" : quotas.at(*found);
  };
  using Part = rules::Entity::value_type;
  const Part any_id{"client-id", std::nullopt};
  const Part any_user{"user", std::nullopt};
  const bool has_login = client::uses_sasl(settings.service.protocol);
  const Part user{"user", has_login ? std::string_view(settings.service.user) : "ANONYMOUS"};
  const std::string by_ip = first_of({{Part{"ip", own_ip}}, {Part{"ip", std::nullopt}}});
  const std::string by_user = first_of({{user, any_id}, {user}, {any_user, any_id}, {any_user}});
  ObstacleList found;
  if (!by_ip.empty()) {
    found.push_back({warning, sdk::text("all clients of this host share the upstream's quota ",
                                        by_ip, "; raise it for Muster's address (", own_ip, ")")});
  }
  if (!by_user.empty()) {
    found.push_back({warning,
                     "the commits and share reads of all groups share the upstream's user "
                     "quota " +
                         by_user + "; give the service principal a quota for each client id"});
  }
  return found;
}

ObstacleList port_obstacles(const std::vector<sdk::Listener>& listeners,
                            const client::Topology& topology, const HasPort& has_port) {
  ObstacleList found;
  for (const sdk::Listener& listener : listeners) {
    for (const auto& [node, broker] : topology.brokers) {
      if (has_port(listener.name, node)) continue;
      found.push_back({Obstacle::Severity::error,
                       sdk::text("listener '", listener.name, "' has no port for upstream broker ",
                                 node, ", so clients cannot reach it; set its node_ports")});
    }
  }
  if (!found.empty() && found.size() == listeners.size() * topology.brokers.size()) {
    found.front().severity = Obstacle::Severity::total;
  }
  return found;
}

ObstacleList topic_id_obstacles(const client::Topology& topology) {
  if (topology.topic_without_id.empty()) return {};
  return {{topology.topics.empty() ? Obstacle::Severity::total : Obstacle::Severity::error,
           "groups cannot use topics without ids; set the brokers' inter.broker.protocol.version "
           "to 2.8 or later",
           "upstream topic '" + topology.topic_without_id + "': "}};
}

}  // namespace muster::gateway
