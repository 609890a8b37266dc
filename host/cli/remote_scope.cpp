#include "cli/remote_scope.hpp"

#include "cli/client/command_config.hpp"
#include "cli/text_table.hpp"
#include "config/environment.hpp"
#include "config/host_settings.hpp"
#include "config/option_value.hpp"
#include "config/text_file.hpp"

#include <muster/protocol/messages/describe_configs_request.hpp>
#include <muster/protocol/messages/describe_configs_response.hpp>
#include <muster/protocol/messages/list_offsets_request.hpp>
#include <muster/protocol/messages/list_offsets_response.hpp>
#include <muster/protocol/messages/metadata_request.hpp>
#include <muster/protocol/messages/metadata_response.hpp>

#include <ostream>
#include <set>

namespace muster::host {

namespace {

// A bootstrap list as Kafka's tools take it. Never empty.
std::expected<std::vector<client::Address>, std::string> servers_of(const std::string& list) {
  std::vector<std::string> items = split_list(list);
  std::erase(items, "");
  if (items.empty()) items.push_back(list);
  std::vector<client::Address> servers;
  for (const std::string& item : items) {
    const auto endpoint = parse_endpoint(item);
    if (!endpoint) return std::unexpected(endpoint.error());
    const auto& [host, port] = endpoint->address;
    servers.push_back({host.empty() ? "localhost" : host, port});
  }
  return servers;
}

// Sets the target's settings, and its servers unless --server has.
Outcome<void> apply_command_config(const std::string& file, Target& target) {
  const auto invalid = [](std::string what) {
    return std::unexpected(Failure{std::move(what), ExitCode::configuration});
  };
  const std::filesystem::path path = expand_home(file);
  std::error_code ignored;
  if (std::filesystem::is_directory(path, ignored)) return invalid(file + ": this is a directory");
  const auto text = read_text_file(path);
  if (!text) return invalid(file + ": " + text.error());
  auto config = parse_command_config(*text, file);
  if (!config) return invalid(config.error());
  target.settings = std::move(config->settings);
  if (!target.servers.empty()) return {};
  if (config->bootstrap_servers.empty()) {
    return std::unexpected(Failure{
        "--command-config requires --server, or bootstrap.servers in the file", ExitCode::usage});
  }
  auto servers = servers_of(config->bootstrap_servers);
  if (!servers) return invalid(file + ": bootstrap.servers " + servers.error());
  target.servers = std::move(*servers);
  return {};
}

// Stores the results in `offsets`. Returns the partitions that another broker leads.
Outcome<TopicPartitions> ask_for_offsets(Client& client, const TopicPartitions& partitions,
                                         std::int64_t timestamp, PartitionOffsets& offsets) {
  protocol::ListOffsetsRequest request;
  request.replica_id = -1;
  request.timeout_ms = 5000;
  for (const auto& [name, indexes] : partitions) {
    auto& topic = request.topics.emplace_back();
    topic.name = name;
    for (const std::int32_t index : indexes) {
      auto& partition = topic.partitions.emplace_back();
      partition.partition_index = index;
      partition.timestamp = timestamp;
    }
  }
  TopicPartitions elsewhere;
  if (request.topics.empty()) return elsewhere;
  const auto reply = client.ask<protocol::ListOffsetsResponse>(request);
  if (!reply) return std::unexpected(reply.error());
  for (const auto& topic : reply->message.topics) {
    for (const auto& partition : topic.partitions) {
      auto& offset = offsets[{std::string(topic.name), partition.partition_index}];
      if (partition.error_code == 0) {
        offset = partition.offset;
      } else {
        offset = std::unexpected(error_name(partition.error_code));
      }
      if (partition.error_code == protocol::code(protocol::Error::not_leader_or_follower)) {
        elsewhere[std::string(topic.name)].push_back(partition.partition_index);
      }
    }
  }
  return elsewhere;
}

// Leaves out the partitions that have no leader.
Outcome<std::map<client::Address, TopicPartitions>> split_by_leader(
    Client& client, const TopicPartitions& partitions) {
  protocol::MetadataRequest request;
  request.allow_auto_topic_creation = false;
  for (const auto& [name, indexes] : partitions) request.topics->emplace_back().name = name;
  const auto reply = client.ask<protocol::MetadataResponse>(request);
  if (!reply) return std::unexpected(reply.error());
  std::map<std::int32_t, client::Address> brokers;
  for (const auto& broker : reply->message.brokers) {
    brokers[broker.node_id] = {std::string(broker.host), static_cast<std::uint16_t>(broker.port)};
  }
  std::map<client::Address, TopicPartitions> split;
  for (const auto& topic : reply->message.topics) {
    const auto wanted = partitions.find(std::string(topic.name.value_or("")));
    if (wanted == partitions.end()) continue;
    const std::set indexes(wanted->second.begin(), wanted->second.end());
    for (const auto& partition : topic.partitions) {
      const auto leader = brokers.find(partition.leader_id);
      if (leader == brokers.end() || !indexes.contains(partition.partition_index)) continue;
      split[leader->second][wanted->first].push_back(partition.partition_index);
    }
  }
  return split;
}

}  // namespace

Outcome<Target> target_of(const RemoteScope& scope) {
  Target target;
  target.patience = std::chrono::seconds(scope.timeout_s);
  if (!scope.server.empty()) {
    auto servers = servers_of(scope.server);
    if (!servers) return std::unexpected(Failure{"--server " + servers.error(), ExitCode::usage});
    target.servers = std::move(*servers);
  }
  if (!scope.command_config.empty()) {
    const auto applied = apply_command_config(scope.command_config, target);
    if (!applied) return std::unexpected(applied.error());
  }
  if (!target.servers.empty()) return target;
  if (!scope.data_dir.empty()) {
    target.data_dir = expand_home(scope.data_dir);
    return target;
  }
  ConfigSource source;
  if (!scope.config_file.empty()) source.file = expand_home(scope.config_file);
  source.environment = muster_variables();
  auto config = load_config(source);
  if (!config) {
    return std::unexpected(Failure{config.error().to_string(), exit_code_of(config.error())});
  }
  target.data_dir = std::move(config->data_dir);
  return target;
}

Outcome<Client> connect(const RemoteScope& scope) {
  auto target = target_of(scope);
  if (!target) return std::unexpected(target.error());
  return Client::connect(*target);
}

ExitCode complain(const Failure& failure, const Streams& streams) {
  if (failure.code == ExitCode::configuration) {
    streams.err << failure.what << "\n";  // several lines
  } else {
    streams.err << printable(failure.what) << "\n";
  }
  return failure.code;
}

Outcome<PartitionOffsets> list_offsets(Client& client, const TopicPartitions& partitions,
                                       std::int64_t timestamp) {
  PartitionOffsets offsets;
  const auto elsewhere = ask_for_offsets(client, partitions, timestamp, offsets);
  if (!elsewhere) return std::unexpected(elsewhere.error());
  if (elsewhere->empty() || client.is_local()) return offsets;
  const auto leaders = split_by_leader(client, *elsewhere);
  if (!leaders) return std::unexpected(leaders.error());
  for (const auto& [address, led] : *leaders) {
    const auto leader = client.broker(address);
    if (leader && ask_for_offsets(**leader, led, timestamp, offsets)) continue;
    const std::string error = error_name(protocol::code(protocol::Error::broker_not_available));
    for (const auto& [topic, indexes] : led) {
      for (const std::int32_t index : indexes) offsets[{topic, index}] = std::unexpected(error);
    }
  }
  return offsets;
}

Outcome<std::vector<ConfigRow>> describe_configs(Client& client, ConfigResource type,
                                                 const std::string& name) {
  using Response = protocol::DescribeConfigsResponse;
  constexpr std::int8_t dynamic_topic_config = 1;
  constexpr std::int8_t dynamic_group_config = 8;

  protocol::DescribeConfigsRequest request;
  auto& resource = request.resources.emplace_back();
  resource.resource_type = static_cast<std::int8_t>(type);
  resource.resource_name = name;
  resource.configuration_keys = std::nullopt;
  const auto reply = client.ask_loaded<Response>(request, [](const Response& message) {
    return message.results.empty() ? std::int16_t{0} : message.results.front().error_code;
  });
  if (!reply) return std::unexpected(reply.error());
  std::vector<ConfigRow> rows;
  for (const auto& result : reply->message.results) {
    if (result.error_code != 0) {
      return std::unexpected(
          kafka_failure("DescribeConfigs", result.error_code, result.error_message));
    }
    for (const auto& config : result.configs) {
      ConfigRow& row = rows.emplace_back();
      row.name = config.name;
      if (config.value) row.value = std::string(*config.value);
      row.overridden = config.config_source == dynamic_topic_config ||
                       config.config_source == dynamic_group_config;
    }
  }
  std::ranges::sort(rows, {}, &ConfigRow::name);
  return rows;
}

}  // namespace muster::host
