#include "cli/cluster_status.hpp"

#include "admin/operations/cluster_report.hpp"
#include "admin/operations/group_reading.hpp"
#include "cli/remote_scope.hpp"
#include "cli/text_table.hpp"

#include <muster/protocol/messages/describe_hosts_request.hpp>
#include <muster/protocol/messages/describe_hosts_response.hpp>

#include <nlohmann/json.hpp>

#include <algorithm>
#include <cstdint>
#include <ostream>

namespace muster::host {
namespace {

class ClusterText : public ClusterReport {
 public:
  using ClusterReport::ClusterReport;

  void print_text(const AssignorCensus& census, std::ostream& out) const;

 private:
  static std::string label(const Host& host) {
    return host.address.empty() ? "this host" : std::string(host.address);
  }
  void print_summary(std::ostream& out) const;
  void print_hosts(std::ostream& out) const;
  void print_properties(const char* title, const char* value_title,
                        const std::vector<Property>& properties, std::ostream& out) const;
  void print_shards(std::ostream& out) const;
};

void ClusterText::print_summary(std::ostream& out) const {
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
  for (const Host* host : hosts_) {
    if (!host->responded || !host->selective) continue;
    out << "groups      " << printable(groups(*host)) << " are opted in, and all others relayed\n";
  }
  std::string differing;
  for (const Property& one : differences()) differing += (differing.empty() ? "" : ", ") + one.name;
  if (!differing.empty()) out << "differences " << printable(differing) << "\n";
  for (const std::string_view link : status_.broken_links)
    out << "problem     " << printable(link) << "\n";
  if (!status_.hindrance.empty()) {
    out << "problem     groups may be unable to move, since " << printable(status_.hindrance)
        << "\n";
  }
}

void ClusterText::print_hosts(std::ostream& out) const {
  TextTable table({{"HOST"}, {"VERSION"}, {"STATE"}, {"SHARDS", Align::right}, {"ID"}, {"NOTE"}});
  for (const Host* host : hosts_) {
    table.add({label(*host), std::string(host->version), state(*host),
               std::to_string(shard_count(*host)), host->id.empty() ? "-" : std::string(host->id),
               host->responded ? "responded" : std::string(host->problem)});
  }
  out << "\n";
  table.print(out);
}

void ClusterText::print_properties(const char* title, const char* value_title,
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

void ClusterText::print_shards(std::ostream& out) const {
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

void print_assignor_problems(const AssignorCensus& census, std::ostream& out) {
  for (const AssignorUse& use : census.uses) {
    if (!use.fault.empty()) out << "problem     " << printable(use.problem()) << "\n";
  }
  if (!census.incomplete.empty()) {
    out << "assignors   not known for all groups: " << printable(census.incomplete) << "\n";
  }
}

void print_assignor_uses(const AssignorCensus& census, std::ostream& out) {
  if (census.uses.empty()) return;
  TextTable table({{"ASSIGNOR"},
                   {"TYPE"},
                   {"GROUPS", Align::right},
                   {"FAILING", Align::right},
                   {"FALLBACKS", Align::right},
                   {"AS A SHADOW"}});
  for (const AssignorUse& use : census.uses) {
    std::string shadow = std::to_string(use.shadow_results) + " of " + std::to_string(use.shadows) +
                         " groups have a result, " + std::to_string(use.shadow_failing) +
                         " failed: moves " + std::to_string(use.shadow_moves) + ", " +
                         std::to_string(use.shadow_unassigned) + " unassigned";
    if (use.type == "streams") {
      shadow += ", " + std::to_string(use.shadow_standbys_missing) + " standbys missing";
    }
    table.add({use.name, use.type, std::to_string(use.groups), std::to_string(use.failing),
               std::to_string(use.fallbacks), use.shadows == 0 ? "-" : shadow});
  }
  table.print(out << "\n");
}

// A host that has just become silent must not hold up the status for long.
AssignorCensus quick_census(RemoteScope scope) {
  constexpr std::uint32_t most_seconds = 3;
  scope.timeout_s = std::min(scope.timeout_s, most_seconds);
  auto client = connect(scope);
  const auto groups = client ? read_groups(*client, {}) : std::unexpected(client.error());
  return groups ? take_census(*client, *groups) : AssignorCensus{{}, {}, 0, groups.error().what};
}

void ClusterText::print_text(const AssignorCensus& census, std::ostream& out) const {
  print_summary(out);
  print_assignor_problems(census, out);
  print_hosts(out);
  print_properties("DIFFERENCE", "VALUE", differences(), out);
  print_properties("PLUGIN", "VERSION", plugins(), out);
  print_assignor_uses(census, out);
  print_shards(out);
}

}  // namespace

void print_cluster_status(const protocol::DescribeHostsResponse& status, bool json,
                          std::ostream& out, const AssignorCensus& census) {
  const ClusterText report(status);
  if (!json) return report.print_text(census, out);
  print_json(report.json(census), out);
}

ExitCode cluster_status_command(const RemoteScope& scope, const Streams& streams) {
  auto client = connect(scope);
  if (!client) return complain(client.error(), streams);
  const std::string what = "cannot describe the hosts";
  const auto reply = client->ask<protocol::DescribeHostsResponse>(protocol::DescribeHostsRequest{});
  if (!reply && client->was_closed()) {
    std::string why = ": the server closed the connection; it has stopped, or is Kafka";
    if (client->may_need_login()) why += ", or it requires a login (see --command-config)";
    return complain({what + why}, streams);
  }
  if (!reply) return complain(reply.error(), streams);
  const protocol::DescribeHostsResponse& status = reply->message;
  if (status.error_code != 0) {
    return complain(kafka_failure(what, status.error_code, status.error_message), streams);
  }
  const AssignorCensus census = ClusterReport(status).census([&] { return quick_census(scope); });
  print_cluster_status(status, scope.json, streams.out, census);
  return ExitCode::ok;
}

}  // namespace muster::host
