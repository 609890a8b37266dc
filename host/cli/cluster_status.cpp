#include "cli/cluster_status.hpp"

#include "cli/remote_scope.hpp"
#include "cli/text_table.hpp"

#include <muster/protocol/messages/describe_hosts_request.hpp>
#include <muster/protocol/messages/describe_hosts_response.hpp>

#include <nlohmann/json.hpp>

#include <algorithm>
#include <ostream>
#include <set>
#include <sstream>

namespace muster::host {
namespace {

class ClusterReport {
 public:
  explicit ClusterReport(const protocol::DescribeHostsResponse& status) : status_(status) {
    for (const Host& host : status.hosts) hosts_.push_back(&host);
    std::ranges::stable_sort(hosts_, {}, &Host::address);
  }

  void print_text(std::ostream& out) const;
  [[nodiscard]] nlohmann::ordered_json json() const;

 private:
  using Json = nlohmann::ordered_json;
  using Host = protocol::DescribeHostsResponse::Host;
  using Shard = protocol::DescribeHostsResponse::Shard;

  // Something that hosts should agree on, and the hosts that have each of its values.
  struct Property {
    std::string name;
    std::map<std::string, std::vector<const Host*>> values = {};
  };

  static std::string label(const Host& host) {
    return host.address.empty() ? "this host" : std::string(host.address);
  }
  static std::string state(const Host& host) {
    if (!host.problem.empty()) return "unreachable";
    return host.leaving ? "leaving" : "up";
  }
  static std::string assignors(const Host& host) {
    std::ostringstream hash;
    hash << std::hex << static_cast<std::uint64_t>(host.assignors);
    return hash.str();
  }
  [[nodiscard]] const Host* owner(const Shard& shard) const {
    const bool is_known = shard.owner >= 0 && shard.owner < std::ssize(status_.hosts);
    return is_known ? &status_.hosts[static_cast<std::size_t>(shard.owner)] : nullptr;
  }
  [[nodiscard]] std::size_t shard_count(const Host& host) const;
  [[nodiscard]] std::vector<Property> plugins() const;
  [[nodiscard]] std::vector<Property> differences() const;
  void print_summary(std::ostream& out) const;
  void print_hosts(std::ostream& out) const;
  void print_properties(const char* title, const char* value_title,
                        const std::vector<Property>& properties, std::ostream& out) const;
  void print_shards(std::ostream& out) const;

  const protocol::DescribeHostsResponse& status_;
  std::vector<const Host*> hosts_;  // by address
};

std::size_t ClusterReport::shard_count(const Host& host) const {
  std::size_t count = 0;
  for (const auto& space : status_.spaces) {
    for (const Shard& shard : space.shards) count += owner(shard) == &host ? 1U : 0U;
  }
  return count;
}

// Plugins are compared by id, because their names are each configuration's own choice.
std::vector<ClusterReport::Property> ClusterReport::plugins() const {
  std::set<std::string_view> ids;
  for (const Host* host : hosts_) {
    for (const auto& plugin : host->plugins) ids.insert(plugin.id);
  }
  std::vector<Property> plugins;
  for (const std::string_view id : ids) {
    Property& property = plugins.emplace_back(Property{std::string(id)});
    for (const Host* host : hosts_) {
      std::set<std::string> versions;
      for (const auto& plugin : host->plugins) {
        if (plugin.id == id) versions.emplace(plugin.version);
      }
      std::string text;
      for (const std::string& version : versions) text += (text.empty() ? "" : ",") + version;
      property.values[versions.empty() ? "missing" : text].push_back(host);
    }
  }
  return plugins;
}

std::vector<ClusterReport::Property> ClusterReport::differences() const {
  std::vector<Property> properties{{"version"}, {"assignors"}};
  for (const Host* host : hosts_) {
    properties[0].values[std::string(host->version)].push_back(host);
    properties[1].values[assignors(*host)].push_back(host);
  }
  std::ranges::move(plugins(), std::back_inserter(properties));
  std::erase_if(properties, [](const Property& one) { return one.values.size() < 2; });
  return properties;
}

void ClusterReport::print_summary(std::ostream& out) const {
  const auto counts = [](const std::map<std::string, int>& by_state) {
    std::string text;
    for (const auto& [state, count] : by_state) {
      text += (text.empty() ? "" : ", ") + std::to_string(count) + " " + printable(state);
    }
    return text.empty() ? "none" : text;
  };
  std::map<std::string, int> hosts;
  for (const Host* host : hosts_) ++hosts[state(*host)];
  std::map<std::string, int> shards;
  for (const auto& space : status_.spaces) {
    for (const Shard& shard : space.shards) ++shards[std::string(shard.state)];
  }
  out << "deployment  "
      << (status_.name.empty() ? "none; this host has a store of its own" : printable(status_.name))
      << "\nhosts       " << counts(hosts) << "\nshards      " << counts(shards) << "\n";
  std::string differing;
  for (const Property& one : differences()) differing += (differing.empty() ? "" : ", ") + one.name;
  if (!differing.empty()) out << "differences " << printable(differing) << "\n";
}

void ClusterReport::print_hosts(std::ostream& out) const {
  TextTable table({{"HOST"}, {"VERSION"}, {"STATE"}, {"SHARDS", Align::right}, {"ID"}, {"NOTE"}});
  for (const Host* host : hosts_) {
    table.add({label(*host), std::string(host->version), state(*host),
               std::to_string(shard_count(*host)), host->id.empty() ? "-" : std::string(host->id),
               host->responded ? "responded" : std::string(host->problem)});
  }
  out << "\n";
  table.print(out);
}

void ClusterReport::print_properties(const char* title, const char* value_title,
                                     const std::vector<Property>& properties,
                                     std::ostream& out) const {
  if (properties.empty()) return;
  TextTable table({{title}, {value_title}, {"HOSTS"}});
  for (const Property& property : properties) {
    for (const auto& [value, hosts] : property.values) {
      std::string names;
      for (const Host* host : hosts) names += (names.empty() ? "" : ", ") + label(*host);
      table.add({property.name, value, hosts.size() == hosts_.size() ? "all" : names});
    }
  }
  out << "\n";
  table.print(out);
}

void ClusterReport::print_shards(std::ostream& out) const {
  TextTable table({{"SHARD"}, {"OWNER"}, {"EPOCH", Align::right}, {"STATE"}});
  for (const auto& space : status_.spaces) {
    std::size_t index = 0;
    for (const Shard& shard : space.shards) {
      const Host* const host = owner(shard);
      table.add({std::string(space.name) + "/" + std::to_string(index++),
                 host == nullptr ? "-" : label(*host),
                 shard.epoch == 0 ? "-" : std::to_string(shard.epoch), std::string(shard.state)});
    }
  }
  out << "\n";
  table.print(out);
}

void ClusterReport::print_text(std::ostream& out) const {
  print_summary(out);
  print_hosts(out);
  print_properties("DIFFERENCE", "VALUE", differences(), out);
  print_properties("PLUGIN", "VERSION", plugins(), out);
  print_shards(out);
}

nlohmann::ordered_json ClusterReport::json() const {
  const auto text_or_null = [](std::string_view text) {
    return text.empty() ? Json() : Json(text);
  };
  Json report{{"name", text_or_null(status_.name)},
              {"hosts", Json::array()},
              {"differences", Json::array()},
              {"spaces", Json::array()}};
  for (const Host* host : hosts_) {
    Json plugins = Json::array();
    for (const auto& plugin : host->plugins) {
      plugins.push_back({{"name", plugin.name}, {"id", plugin.id}, {"version", plugin.version}});
    }
    report["hosts"].push_back({{"id", host->id},
                               {"address", text_or_null(host->address)},
                               {"version", host->version},
                               {"state", state(*host)},
                               {"problem", text_or_null(host->problem)},
                               {"responded", host->responded},
                               {"shards", shard_count(*host)},
                               {"assignors", assignors(*host)},
                               {"plugins", std::move(plugins)}});
  }
  for (const Property& property : differences()) report["differences"].push_back(property.name);
  for (const auto& space : status_.spaces) {
    Json shards = Json::array();
    for (const Shard& shard : space.shards) {
      const Host* const host = owner(shard);
      shards.push_back({{"shard", shards.size()},
                        {"owner", host == nullptr ? Json() : Json(host->id)},
                        {"epoch", shard.epoch == 0 ? Json() : Json(shard.epoch)},
                        {"state", shard.state}});
    }
    report["spaces"].push_back(
        {{"name", space.name}, {"generation", space.generation}, {"shards", std::move(shards)}});
  }
  return report;
}

}  // namespace

void print_cluster_status(const protocol::DescribeHostsResponse& status, bool json,
                          std::ostream& out) {
  const ClusterReport report(status);
  if (!json) return report.print_text(out);
  out << report.json().dump(2, ' ', false, nlohmann::json::error_handler_t::replace) << "\n";
}

ExitCode cluster_status_command(const RemoteScope& scope, const Streams& streams) {
  auto client = connect(scope);
  if (!client) return complain(client.error(), streams);
  const std::string what = "cannot describe the hosts";
  const auto reply = client->ask<protocol::DescribeHostsResponse>(protocol::DescribeHostsRequest{});
  if (!reply && client->was_closed()) {
    std::string why = ": the server closed the connection; it is Kafka or an older Muster";
    if (client->may_need_login()) why += ", or it requires a login (see --command-config)";
    return complain({what + why}, streams);
  }
  if (!reply) return complain(reply.error(), streams);
  const protocol::DescribeHostsResponse& status = reply->message;
  if (status.error_code != 0) {
    return complain(kafka_failure(what, status.error_code, status.error_message), streams);
  }
  print_cluster_status(status, scope.json, streams.out);
  return ExitCode::ok;
}

}  // namespace muster::host
