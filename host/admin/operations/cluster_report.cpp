#include "admin/operations/cluster_report.hpp"

#include "admin/operations/group_json.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <set>
#include <sstream>

namespace muster::host {

ClusterReport::ClusterReport(const protocol::DescribeHostsResponse& status) : status_(status) {
  for (const Host& host : status.hosts) hosts_.push_back(&host);
  std::ranges::stable_sort(hosts_, {}, &Host::address);
}

std::string ClusterReport::state(const Host& host) {
  if (!host.problem.empty()) return "unreachable";
  if (host.unlinked) return "unlinked";
  return host.leaving ? "leaving" : "up";
}

std::string ClusterReport::assignors(const Host& host) {
  std::ostringstream hash;
  hash << std::hex << static_cast<std::uint64_t>(host.assignors);
  return hash.str();
}

std::string ClusterReport::groups(const Host& host) {
  if (!host.selective) return "not set";
  std::string list;
  for (const std::string_view pattern : host.groups)
    list.append(list.empty() ? "" : ", ").append(pattern);
  return "[" + list + "]";
}

const ClusterReport::Host* ClusterReport::owner(const Shard& shard) const {
  const bool is_known = shard.owner >= 0 && shard.owner < std::ssize(status_.hosts);
  return is_known ? &status_.hosts[static_cast<std::size_t>(shard.owner)] : nullptr;
}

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
  std::vector<Property> properties{{"version"}, {"assignors"}, {"upstream.groups"}};
  for (const Host* host : hosts_) {
    properties[0].values[std::string(host->version)].push_back(host);
    properties[1].values[assignors(*host)].push_back(host);
    properties[2].values[groups(*host)].push_back(host);
  }
  std::ranges::move(plugins(), std::back_inserter(properties));
  std::erase_if(properties, [](const Property& one) { return one.values.size() < 2; });
  return properties;
}

AssignorCensus ClusterReport::census(const std::function<AssignorCensus()>& take) const {
  const auto is_active = [](const Shard& shard) { return shard.state == "active"; };
  if (!status_.spaces.empty() && std::ranges::all_of(status_.spaces.front().shards, is_active)) {
    return take();
  }
  return {{}, {}, 0, "some shards are not active"};
}

nlohmann::ordered_json ClusterReport::json(const AssignorCensus& census) const {
  using Json = nlohmann::ordered_json;
  Json report{{"name", json_or_null(std::string(status_.name))},
              {"hosts", Json::array()},
              {"differences", Json::array()},
              {"spaces", Json::array()},
              {"assignors", census.uses},
              {"assignors_incomplete", json_or_null(census.incomplete)}};
  for (const Host* host : hosts_) {
    Json plugins = Json::array();
    for (const auto& plugin : host->plugins) {
      plugins.push_back({{"name", plugin.name}, {"id", plugin.id}, {"version", plugin.version}});
    }
    const std::size_t plus = host->version.find('+');
    report["hosts"].push_back({{"id", host->id},
                               {"address", json_or_null(std::string(host->address))},
                               {"version", host->version.substr(0, plus)},
                               {"state", state(*host)},
                               {"problem", json_or_null(std::string(host->problem))},
                               {"responded", host->responded},
                               {"shards", shard_count(*host)},
                               {"assignors", assignors(*host)},
                               {"plugins", std::move(plugins)}});
    if (plus != std::string_view::npos) {
      report["hosts"].back()["commit"] = host->version.substr(plus + 1);
    }
    if (host->selective) report["hosts"].back()["groups"] = host->groups;
  }
  if (!status_.hindrance.empty()) report["hindrance"] = status_.hindrance;
  if (!status_.broken_links.empty()) report["broken_links"] = status_.broken_links;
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

}  // namespace muster::host
