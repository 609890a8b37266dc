#include "cli/topic_commands.hpp"

#include "admin/operations/topic_lookup.hpp"
#include "cli/text_table.hpp"
#include "cli/topic_report.hpp"

#include <muster/protocol/messages/create_partitions_request.hpp>
#include <muster/protocol/messages/create_partitions_response.hpp>
#include <muster/protocol/messages/create_topics_request.hpp>
#include <muster/protocol/messages/create_topics_response.hpp>
#include <muster/protocol/messages/delete_topics_request.hpp>
#include <muster/protocol/messages/delete_topics_response.hpp>
#include <muster/protocol/messages/metadata_request.hpp>
#include <muster/protocol/messages/metadata_response.hpp>

#include <nlohmann/json.hpp>

#include <ostream>
#include <set>

namespace muster::host {
namespace {

using protocol::Error;
using protocol::MetadataResponse;

constexpr std::int32_t request_timeout_ms = 10000;

Form topic_form_of(const RemoteScope& scope) { return scope.json ? Form::json : Form::text; }

TopicRow row_of(const MetadataResponse::MetadataResponseTopic& topic) {
  return {std::string(topic.name.value_or("")), topic.topic_id.to_string(), topic.partitions.size(),
          topic.is_internal};
}

Outcome<std::vector<TopicRow>> all_topics(Client& client) {
  const auto reply = topic_metadata(client, nullptr);
  if (!reply) return std::unexpected(reply.error());
  std::vector<TopicRow> topics;
  for (const auto& topic : reply->message.topics) topics.push_back(row_of(topic));
  std::ranges::sort(topics, {}, &TopicRow::name);
  return topics;
}

Outcome<void> read_offsets(Client& client, TopicDescription& description) {
  TopicPartitions asked;
  for (const PartitionRow& row : description.partitions) {
    asked[description.topic.name].push_back(row.partition);
  }
  const auto start = list_offsets(client, asked, earliest_timestamp);
  if (!start) return std::unexpected(start.error());
  const auto end = list_offsets(client, asked, latest_timestamp);
  if (!end) return std::unexpected(end.error());
  for (PartitionRow& row : description.partitions) {
    const std::pair key(description.topic.name, row.partition);
    if (const auto at = start->find(key); at != start->end()) row.start = at->second;
    if (const auto at = end->find(key); at != end->end()) row.end = at->second;
  }
  return {};
}

// A host that does not tell configs is no reason to say nothing of the topic.
void read_configs(Client& client, TopicDescription& description) {
  if (auto configs = describe_configs(client, ConfigResource::topic, description.topic.name)) {
    description.configs = std::move(*configs);
  } else {
    description.configs_unknown = configs.error().what;
  }
}

Outcome<TopicDescription> describe(Client& client, const std::string& name) {
  const auto reply = existing_topic(client, name);
  if (!reply) return std::unexpected(reply.error());
  const auto& topic = reply->message.topics.front();
  TopicDescription description;
  description.topic = row_of(topic);
  for (const auto& partition : topic.partitions) {
    PartitionRow& row = description.partitions.emplace_back();
    row.partition = partition.partition_index;
    row.leader = partition.leader_id;
    row.replicas = partition.replica_nodes;
    row.in_sync = partition.isr_nodes;
  }
  std::ranges::sort(description.partitions, {}, &PartitionRow::partition);
  if (auto read = read_offsets(client, description); !read) return std::unexpected(read.error());
  read_configs(client, description);
  return description;
}

// A cluster that uses ZooKeeper changes topics only on its controller.
template <class Response, class Request, class Results>
Outcome<Reply<Response>> ask_controller(Client& client, const Request& request,
                                        Results Response::* results) {
  auto reply = client.ask<Response>(request);
  if (!reply || client.is_local() || (reply->message.*results).empty() ||
      (reply->message.*results).front().error_code != protocol::code(Error::not_controller)) {
    return reply;
  }
  const auto cluster = client.ask<MetadataResponse>(protocol::MetadataRequest{});
  if (!cluster) return std::unexpected(cluster.error());
  for (const auto& broker : cluster->message.brokers) {
    if (broker.node_id != cluster->message.controller_id) continue;
    const Outcome<Client*> controller =
        client.broker({std::string(broker.host), static_cast<std::uint16_t>(broker.port)});
    if (!controller) return std::unexpected(controller.error());
    return (*controller)->ask<Response>(request);
  }
  return reply;
}

Outcome<TopicRow> create(Client& client, const NewTopic& topic) {
  protocol::CreateTopicsRequest request;
  request.timeout_ms = request_timeout_ms;
  auto& wanted = request.topics.emplace_back();
  wanted.name = topic.name;
  wanted.num_partitions = topic.partitions;
  wanted.replication_factor = topic.replication_factor;
  for (const std::string& config : topic.configs) {
    const std::size_t sign = config.find('=');
    wanted.configs.push_back(
        {std::string_view(config).substr(0, sign), std::string_view(config).substr(sign + 1)});
  }
  const auto reply = ask_controller(client, request, &protocol::CreateTopicsResponse::topics);
  if (!reply) return std::unexpected(reply.error());
  const std::string what = "cannot create topic '" + topic.name + "'";
  if (reply->message.topics.empty())
    return std::unexpected(Failure{what + ": the response has no result for this topic"});
  const auto& result = reply->message.topics.front();
  if (result.error_code != 0) {
    return std::unexpected(kafka_failure(what, result.error_code, result.error_message));
  }
  return TopicRow{topic.name, result.topic_id.to_string(),
                  static_cast<std::size_t>(std::max(result.num_partitions, 0)), false};
}

Outcome<void> remove_topic(Client& client, const std::string& name) {
  protocol::DeleteTopicsRequest request;
  request.timeout_ms = request_timeout_ms;
  request.topics.emplace_back().name = name;
  request.topic_names.push_back(name);  // where versions before 6 have it
  const auto reply = ask_controller(client, request, &protocol::DeleteTopicsResponse::responses);
  if (!reply) return std::unexpected(reply.error());
  const std::string what = "cannot delete topic '" + name + "'";
  if (reply->message.responses.empty()) {
    return std::unexpected(Failure{what + ": the response has no result for this topic"});
  }
  const auto& result = reply->message.responses.front();
  if (result.error_code == 0) return {};
  const Failure otherwise = kafka_failure(what, result.error_code, result.error_message);
  return std::unexpected(topic_failure(client, name, otherwise, result.error_code));
}

// Returns the previous number of partitions.
Outcome<std::int32_t> add_partitions(Client& client, const std::string& name, std::int32_t total) {
  const auto existing = existing_topic(client, name);
  if (!existing) return std::unexpected(existing.error());
  const auto& topic = existing->message.topics.front();
  const auto before = static_cast<std::int32_t>(topic.partitions.size());
  const std::string what = "cannot add partitions to topic '" + name + "'";
  if (topic.is_internal) {
    return std::unexpected(Failure{
        what + ": it is internal, and its number of partitions decides where state is kept"});
  }
  if (total <= before) {
    return std::unexpected(Failure{what + ": it already has " + std::to_string(before) +
                                   ", and --total is the number afterwards, so it must be higher"});
  }
  protocol::CreatePartitionsRequest request;
  request.timeout_ms = request_timeout_ms;
  request.topics.push_back({name, total, std::nullopt});
  const auto reply = ask_controller(client, request, &protocol::CreatePartitionsResponse::results);
  if (!reply) return std::unexpected(reply.error());
  if (reply->message.results.empty()) {
    return std::unexpected(Failure{what + ": the response has no result for this topic"});
  }
  const auto& result = reply->message.results.front();
  if (result.error_code == 0) return before;
  return std::unexpected(kafka_failure(what, result.error_code, result.error_message));
}

}  // namespace

ExitCode create_topic_command(const RemoteScope& scope, const NewTopic& topic,
                              const Streams& streams) {
  std::set<std::string> names;
  for (const std::string& config : topic.configs) {
    const std::size_t sign = config.find('=');
    if (!names.insert(config.substr(0, sign)).second) {
      return complain({"--config sets '" + config.substr(0, sign) + "' twice", ExitCode::usage},
                      streams);
    }
    if (sign != std::string::npos && sign != 0) continue;
    return complain({"--config must be NAME=VALUE, but is '" + config + "'", ExitCode::usage},
                    streams);
  }
  auto client = connect_to_any_broker(scope);
  if (!client) return complain(client.error(), streams);
  const auto created = create(*client, topic);
  if (!created) return complain(created.error(), streams);
  if (scope.json) {
    print_json({{"name", created->name}, {"id", created->id}, {"partitions", created->partitions}},
               streams.out);
    return ExitCode::ok;
  }
  streams.out << "created topic '" << printable(created->name) << "' with " << created->partitions
              << (created->partitions == 1 ? " partition" : " partitions") << "\n";
  return ExitCode::ok;
}

ExitCode list_topics_command(const RemoteScope& scope, const Streams& streams) {
  auto client = connect_to_any_broker(scope);
  if (!client) return complain(client.error(), streams);
  const auto topics = all_topics(*client);
  if (!topics) return complain(topics.error(), streams);
  print(*topics, topic_form_of(scope), streams.out);
  return ExitCode::ok;
}

ExitCode describe_topic_command(const RemoteScope& scope, const TopicAsked& asked,
                                const Streams& streams) {
  auto client = connect_to_any_broker(scope);
  if (!client) return complain(client.error(), streams);
  const auto description = describe(*client, asked.name);
  if (!description) return complain(description.error(), streams);
  print(*description, {topic_form_of(scope), asked.all_configs}, streams.out);
  return ExitCode::ok;
}

ExitCode add_partitions_command(const RemoteScope& scope, const std::string& name,
                                std::int32_t total, const Streams& streams) {
  auto client = connect_to_any_broker(scope);
  if (!client) return complain(client.error(), streams);
  const auto before = add_partitions(*client, name, total);
  if (!before) return complain(before.error(), streams);
  if (scope.json) {
    print_json({{"name", name}, {"partitions", total}, {"added", total - *before}}, streams.out);
  } else {
    streams.out << "topic '" << printable(name) << "' now has " << total
                << " partitions instead of " << *before << "\n";
  }
  return ExitCode::ok;
}

ExitCode delete_topic_command(const RemoteScope& scope, const std::string& name,
                              const Streams& streams) {
  auto client = connect_to_any_broker(scope);
  if (!client) return complain(client.error(), streams);
  const auto removed = remove_topic(*client, name);
  if (!removed) return complain(removed.error(), streams);
  if (scope.json) {
    print_json({{"deleted", name}}, streams.out);
  } else {
    streams.out << "deleted topic '" << printable(name) << "'\n";
  }
  return ExitCode::ok;
}

}  // namespace muster::host
