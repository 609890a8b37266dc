#include "cli/remote_scope.hpp"

#include "cli/text_table.hpp"
#include "config/environment.hpp"
#include "config/host_settings.hpp"
#include "config/option_value.hpp"

#include <muster/protocol/messages/describe_configs_request.hpp>
#include <muster/protocol/messages/describe_configs_response.hpp>
#include <muster/protocol/messages/list_offsets_request.hpp>
#include <muster/protocol/messages/list_offsets_response.hpp>

#include <ostream>

namespace muster::host {

namespace {

// A bootstrap list as Kafka's tools take it. Never empty.
Outcome<std::vector<Address>> servers_of(const std::string& list) {
  std::vector<std::string> items = split_list(list);
  std::erase(items, "");
  if (items.empty()) items.push_back(list);
  std::vector<Address> servers;
  for (const std::string& item : items) {
    auto endpoint = parse_endpoint(item);
    if (!endpoint) return std::unexpected(Failure{"--server " + endpoint.error(), ExitCode::usage});
    if (endpoint->address.host.empty()) endpoint->address.host = "localhost";
    servers.push_back(std::move(endpoint->address));
  }
  return servers;
}

}  // namespace

Outcome<Target> target_of(const RemoteScope& scope) {
  Target target;
  target.patience = std::chrono::seconds(scope.timeout_s);
  if (!scope.server.empty()) {
    const auto servers = servers_of(scope.server);
    if (!servers) return std::unexpected(servers.error());
    target.server = servers->front();
    return target;
  }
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
  if (!target->server) return Client::connect(*target);
  Failure all{"", ExitCode::unreachable};
  const auto servers = servers_of(scope.server);
  for (const Address& server : *servers) {
    target->server = server;
    auto client = Client::connect(*target);
    if (client || client.error().code != ExitCode::unreachable) return client;
    all.what += (all.what.empty() ? "" : "; ") + client.error().what;
  }
  return std::unexpected(std::move(all));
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
  if (request.topics.empty()) return offsets;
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
