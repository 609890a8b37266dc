#include "admin/operations/dead_letter_topic.hpp"

#include <base/ascii.hpp>
#include <muster/protocol/messages/api_versions_request.hpp>
#include <muster/protocol/messages/api_versions_response.hpp>

#include <algorithm>

namespace muster::host {
namespace {

constexpr const char* letter_topic_config = "errors.deadletterqueue.topic.name";
constexpr const char* letter_copy_config = "errors.deadletterqueue.copy.record.enable";

std::optional<std::string> config_value_in(const std::vector<ConfigRow>& rows,
                                           std::string_view name) {
  const auto row = std::ranges::find(rows, name, &ConfigRow::name);
  return row == rows.end() ? std::nullopt : row->value;
}

bool has_letters_turned_off(Client& client) {
  protocol::ApiVersionsRequest request;
  request.client_software_name = "muster";
  request.client_software_version = "0";
  const auto reply = client.ask<protocol::ApiVersionsResponse>(request);
  return reply && reply->message.error_code == 0 &&
         std::ranges::none_of(reply->message.finalized_features, [](const auto& feature) {
           return feature.name == "share.version" && feature.max_version_level >= 2;
         });
}

// A broker before Kafka 4.4 lacks the first of these configs.
std::string letter_obstacle_in(const std::vector<ConfigRow>& topic, bool copies) {
  if (config_value_in(topic, "errors.deadletterqueue.group.enable").value_or("true") != "true")
    return "it does not set errors.deadletterqueue.group.enable=true";
  if (!copies && config_value_in(topic, "cleanup.policy").value_or("").contains("compact"))
    return std::string("it is compacted, and a letter has no key without ") + letter_copy_config;
  return {};
}

}  // namespace

std::string warning_of_dead_letters(Client& client, const std::string& id,
                                    const ConfigChanges& changes) {
  const auto is_relevant = [](const std::string& one) {
    return one.starts_with("errors.deadletterqueue.");
  };
  if (std::ranges::none_of(changes.set, is_relevant) &&
      std::ranges::none_of(changes.remove, is_relevant)) {
    return {};
  }
  std::vector<ConfigRow> configs;
  configs.reserve(changes.set.size() + changes.remove.size());
  for (const std::string& one : changes.set)
    configs.push_back({one.substr(0, one.find('=')), one.substr(one.find('=') + 1)});
  for (const std::string& name : changes.remove) configs.push_back({name, std::nullopt});
  if (const auto stored = describe_configs(client, ConfigResource::group, id))
    configs.insert(configs.end(), stored->begin(), stored->end());
  const std::string topic(base::trim(config_value_in(configs, letter_topic_config).value_or("")));
  if (topic.empty()) return {};

  const ConfigChanges naming{{letter_topic_config + ("=" + topic)}, {}};
  std::string obstacle = validate_group_configs(client, id, naming).value_or("");
  const std::string warning = "the topic '" + topic + "' will take no dead letters, so ";
  if (has_letters_turned_off(client)) {
    return warning + "failed records are lost: dead letters need share.version 2";
  }
  if (obstacle.empty()) {
    const auto rows = describe_configs(client, ConfigResource::topic, topic);
    // The host has found that it will create a missing topic.
    if (!rows && rows.error().kafka_error == code_of(Error::unknown_topic_or_partition)) return {};
    if (!rows) return "cannot check the dead-letter topic '" + topic + "': " + rows.error().what;
    const std::string copies = config_value_in(configs, letter_copy_config).value_or("");
    obstacle = letter_obstacle_in(*rows, base::same_ignoring_case(base::trim(copies), "true"));
  }
  if (obstacle.empty()) return {};
  return warning + "they will wait and hold up the group: " + obstacle;
}

}  // namespace muster::host
