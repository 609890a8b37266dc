// The details are a DescribeHostsResponse with one host, so a later release can add tagged fields.
#include "service/host_details.hpp"

#include "config/group_tables.hpp"
#include "config/old_releases.hpp"
#include "config/option_value.hpp"
#include "service/version.hpp"

#include <muster/protocol/messages/describe_hosts_response.hpp>

#include <xxhash.h>

#include <client/sasl.hpp>

#include <algorithm>
#include <map>
#include <set>

namespace muster::host {
namespace {

using DescribedHosts = protocol::DescribeHostsResponse;

Buffer encoded(const DescribedHosts& response) { return encode_message(response, 0); }

// The `name` of details whose hash covers a secret.
constexpr std::string_view covers_secret = "secret";

bool has_secret_hash(Bytes details) {
  const auto response = protocol::decode<DescribedHosts>(details, 0);
  return response && response->name == covers_secret;
}

// The hosts share no key, so the hash that they publish can only make each guess expensive.
std::int64_t stretched(std::int64_t hash) {
  constexpr std::int32_t iterations = 200'000;
  const std::string key = client::salted_password(
      client::Mechanism::scram_sha_256, std::to_string(hash), "muster assignors", iterations);
  return static_cast<std::int64_t>(XXH3_64bits(key.data(), key.size()));
}

bool has_configured_secret(const AssignorList& assignors, const Options& options) {
  const auto is_secret = [&](const ConfiguredValue& config) {
    return options.find(config.name)->is_secret;
  };
  for (const GroupTable& table : options.group_tables()->all()) {
    if (std::ranges::any_of(table.configs, is_secret)) return true;
  }
  return std::ranges::any_of(options.all(), [&](const OptionInfo& option) {
    return option.is_secret && std::ranges::any_of(assignors, [&](const auto& assignor) {
             return options.is_configured(
                 *options.find(option.declaration->name, assignor->plugin.status.definition));
           });
  });
}

// Its strings point into `details`.
std::optional<DescribedHosts::Host> read_details(Bytes details) {
  auto response = protocol::decode<DescribedHosts>(details, 0);
  if (!response || response->hosts.size() != 1) return std::nullopt;
  return std::move(response->hosts.front());
}

// A plugin's name may come from its file's, so only its contents count.
std::string identity_of(const AssignorInstance& assignor) {
  return assignor.build == 0 ? assignor.name : assignor.name.substr(assignor.name.find('/'));
}

// An option may name an assignor as PLUGIN/EXPORT.
std::string without_plugin_names(const std::string& list, const AssignorList& assignors) {
  std::string text;
  for (const std::string& item : split_list(list)) {
    const auto named = std::ranges::find_if(assignors, [&](const auto& assignor) {
      return assignor->name == item && assignor->build != 0;
    });
    text.append(text.empty() ? "" : ",")
        .append(named == assignors.end() ? item
                                         : identity_of(**named) + std::to_string((*named)->build));
  }
  return text;
}

// It is the same wherever the table is in its file, and however its configs are ordered.
std::string identity_of(const GroupTable& table, const AssignorList& assignors,
                        const Options& options) {
  std::string text;
  const auto add = [&](const std::string& part) {
    text += std::to_string(part.size()) + ":" + part;
  };
  for (const std::string& pattern : table.match) add(pattern);
  text += " ";
  for (const auto& [name, value] : configs_in(table)) {
    add(name);
    add(options.find(name)->declaration->names == nullptr ? value
                                                          : without_plugin_names(value, assignors));
  }
  return text;
}

std::int64_t hash_assignors(const AssignorList& assignors, const Options& options) {
  std::set<std::string> lines;  // the order of the plugins in the file does not matter
  for (const auto& assignor : assignors) {
    lines.insert(assignor->interface_id + " " + identity_of(*assignor) + " " +
                 std::to_string(assignor->build) + " " + assignor->options_fingerprint);
  }
  for (const OptionInfo& option : options.all()) {
    const muster_option& declared = *option.declaration;
    if (declared.names == nullptr && !std::string_view(declared.name).contains(".assignor."))
      continue;
    const std::string text = options.text(option).value_or("");
    lines.insert(std::string(declared.name) + "=" +
                 (declared.names == nullptr ? text : without_plugin_names(text, assignors)));
  }
  // Without tables, the hash is that of 0.4.0.
  const std::span<const GroupTable> tables = options.group_tables()->all();
  for (std::size_t i = 0; i < tables.size(); ++i) {
    lines.insert("[[group]] " + std::to_string(i) + " " +
                 identity_of(tables[i], assignors, options));
  }
  XXH64_hash_t hash = 0;
  for (const std::string& line : lines) hash = XXH3_64bits_withSeed(line.data(), line.size(), hash);
  return static_cast<std::int64_t>(hash);
}

std::vector<std::string> broken_links(const Reaches& reaches) {
  std::vector<std::string> links;
  for (const auto& [id, reach] : reaches) {
    const std::string start = "the host at " + reach.address + " cannot reach ";
    for (const Reach::Broker& broker : reach.brokers) {
      if (broker.is_silent) links.push_back(start + broker.name());
    }
    for (const std::string& peer : reach.silent_peers)
      links.emplace_back(start).append("the host at ").append(peer);
  }
  std::ranges::sort(links);
  return links;
}

}  // namespace

std::string host_requirements(const HostConfig& config, const Registry& registry) {
  std::set<std::string> protocols;
  for (const RegistryEntry& plugin : registry.entries()) {
    for (const Export& bound : registry.bound_groups()) {
      if (bound.definition == plugin.status.definition)
        protocols.insert(plugin.status.id + "/" + bound.name);
    }
  }
  std::string list;
  for (const std::string& name : protocols) list.append(list.empty() ? "" : ",").append(name);
  return "bind.groups=" + list +
         "\noffsets.topic.num.partitions=" + std::to_string(config.shard_count) + "\n";
}

Buffer host_details(const Registry& registry, const AssignorList& assignors,
                    const Options& options) {
  DescribedHosts response;
  DescribedHosts::Host& host = response.hosts.emplace_back();
  std::string version = build_version();
  if (*build_commit() != 0) version.append("+").append(build_commit());
  host.version = version;
  host.tries_reloads = true;  // for the command of 0.4.0
  const GroupPatterns patterns = group_patterns(options);
  host.selective = patterns.has_value();
  if (patterns) host.groups.assign(patterns->begin(), patterns->end());
  host.assignors = hash_assignors(assignors, options);
  if (has_configured_secret(assignors, options)) {
    response.name = covers_secret;
    host.assignors = stretched(host.assignors);
  }
  for (const RegistryEntry& plugin : registry.entries()) {
    const PluginStatus& status = plugin.status;
    if (status.state == LoadState::loaded)
      host.plugins.push_back({status.definition, status.id, status.version});
  }
  return encoded(response);
}

std::optional<std::int64_t> assignors_hash(Bytes details) {
  const auto host = read_details(details);
  return host ? std::optional(host->assignors) : std::nullopt;
}

std::string why_too_old(Bytes details) {
  const auto host = read_details(details);
  const std::string_view release = host ? old_release_of(host->version) : "";
  if (release.empty()) return {};
  return "runs " + too_old_text(release) +
         "; upgrade all such hosts to 0.4.0 first, or stop them all";
}

GroupPatterns opted_in_groups(Bytes details) {
  const auto host = read_details(details);
  if (!host || !host->selective) return std::nullopt;
  return std::vector<std::string>(host->groups.begin(), host->groups.end());
}

Buffer describe_hosts(std::string_view deployment, const RouterStatus& status,
                      std::string_view hindrance) {
  DescribedHosts response;
  response.name = deployment;
  response.hindrance = hindrance;
  const std::vector<std::string> links = broken_links(status.reaches);
  response.broken_links.assign(links.begin(), links.end());
  std::map<std::int64_t, std::int64_t> numbers;  // in place of the hashes that cover a secret
  for (const PeerStatus& peer : status.peers) {
    auto& host =
        response.hosts.emplace_back(read_details(peer.details).value_or(DescribedHosts::Host{}));
    if (has_secret_hash(peer.details)) {
      host.assignors = numbers.try_emplace(host.assignors, std::ssize(numbers) + 1).first->second;
    }
    host.id = peer.id;
    host.address = peer.address;
    host.responded = peer.is_self;
    host.leaving = peer.is_leaving;
    host.problem = peer.problem;
    host.unlinked = peer.is_unlinked;
  }
  for (const SpaceStatus& space : status.spaces) {
    auto& described = response.spaces.emplace_back();
    described.name = space.name;
    described.generation = static_cast<std::int64_t>(space.generation);
    for (const ShardStatus& shard : space.shards) {
      described.shards.push_back(
          {shard.owner, static_cast<std::int64_t>(shard.epoch), name_of(shard.state)});
    }
  }
  return encoded(response);
}

}  // namespace muster::host
