#include "admin/operations/group_config.hpp"

#include "admin/operations/group_filter.hpp"
#include "config/muster_apis.hpp"

#include <muster/protocol/messages/describe_configs_request.hpp>
#include <muster/protocol/messages/describe_configs_response.hpp>
#include <muster/protocol/messages/incremental_alter_configs_request.hpp>
#include <muster/protocol/messages/incremental_alter_configs_response.hpp>

#include <base/ascii.hpp>
#include <base/secrets.hpp>
#include <client/secret.hpp>

#include <ranges>

namespace muster::host {
namespace {

// "; did you mean ...?" for the first unknown config that is set, or "".
std::string config_meant(Client& client, const std::string& id, const ConfigChanges& changes) {
  const auto configs = describe_configs(client, ConfigResource::group, id);
  if (!configs) return {};
  for (const std::string& setting : changes.set) {
    if (const auto unknown = unknown_config(*configs, setting.substr(0, setting.find('='))))
      return unknown->advice;
  }
  return {};
}

// The first synonym is the value in force. Kafka has none for the file or a copy.
void read_source(const protocol::DescribeConfigsResponse::DescribeConfigsResourceResult& config,
                 ConfigRow& row) {
  constexpr std::int8_t default_config = 5;
  for (const auto& synonym : config.synonyms) {
    if (synonym.name.starts_with(file_synonym))
      row.table = synonym.name.substr(file_synonym.size());
  }
  if (row.overridden) {
    const bool is_copy =
        !config.synonyms.empty() && config.synonyms.front().name.starts_with(copied_synonym);
    row.source = is_copy ? ValueSource::upstream : ValueSource::group;
  } else if (config.config_source != default_config) {
    row.source = row.table.empty() ? ValueSource::host : ValueSource::file;
  }
}

}  // namespace

Outcome<std::vector<ConfigRow>> describe_configs(Client& client, ConfigResource type,
                                                 const std::string& name,
                                                 const std::vector<std::string>& keys) {
  using Response = protocol::DescribeConfigsResponse;
  constexpr std::int8_t dynamic_topic_config = 1;
  constexpr std::int8_t dynamic_group_config = 8;

  protocol::DescribeConfigsRequest request;
  request.include_synonyms = type == ConfigResource::group;
  auto& resource = request.resources.emplace_back();
  resource.resource_type = static_cast<std::int8_t>(type);
  resource.resource_name = name;
  resource.configuration_keys = std::nullopt;
  if (!keys.empty()) resource.configuration_keys.emplace(keys.begin(), keys.end());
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
      if (config.is_sensitive && type == ConfigResource::group)
        row.value = std::string(base::hidden_value);
      row.overridden = config.config_source == dynamic_topic_config ||
                       config.config_source == dynamic_group_config;
      if (type == ConfigResource::group) read_source(config, row);
    }
  }
  std::ranges::sort(rows, {}, &ConfigRow::name);
  return rows;
}

FileOverrides read_file_overrides(Client& client, std::span<const GroupRow> groups) {
  constexpr std::size_t groups_per_request = 200;
  FileOverrides found;
  for (const auto batch : groups | std::views::chunk(groups_per_request)) {
    protocol::DescribeConfigsRequest request;
    for (const GroupRow& group : batch) {
      request.resources.push_back({static_cast<std::int8_t>(ConfigResource::group), group.id,
                                   std::vector{file_overrides_key}});
    }
    const auto reply = client.ask<protocol::DescribeConfigsResponse>(request);
    if (!reply) break;
    for (const auto& result : reply->message.results) {
      for (const auto& config : result.configs)
        found[std::string(result.resource_name)].emplace_back(config.name);
    }
  }
  return found;
}

Outcome<bool> share_group_reads_committed(Client& client, const std::string& id) {
  const auto configs = describe_configs(client, ConfigResource::group, id);
  if (!configs) return std::unexpected(configs.error());
  const auto level = std::ranges::find(*configs, "share.isolation.level", &ConfigRow::name);
  return level != configs->end() &&
         base::same_ignoring_case(level->value.value_or(""), "read_committed");
}

std::string read_config_hindrance(Client& client, const std::string& id) {
  if (!check_changes(id, {})) return {};
  const auto rows =
      describe_configs(client, ConfigResource::group, id, {std::string(arrival_hindrance_key)});
  const bool tells = rows && rows->size() == 1 && rows->front().name == arrival_hindrance_key;
  return tells ? rows->front().value.value_or("") : "";
}

std::vector<std::string> shown_settings(Client& client, const std::string& id,
                                        std::vector<std::string> set) {
  if (set.empty()) return set;
  const auto configs =
      describe_configs(client, ConfigResource::group, id).value_or(std::vector<ConfigRow>());
  for (std::string& setting : set) {
    const std::string name = setting.substr(0, setting.find('='));
    const auto row = std::ranges::find(configs, name, &ConfigRow::name);
    if (row == configs.end() || row->value == base::hidden_value)
      setting = name + "=" + std::string(base::hidden_value);
  }
  return set;
}

Outcome<void> check_changes(const std::string& id, const ConfigChanges& changes) {
  constexpr std::size_t max_bytes = 32767;  // the encoder would truncate a longer string
  const auto usage = [](std::string what) {
    return std::unexpected(Failure{std::move(what), ExitCode::usage});
  };
  if (id.empty() || id.size() > max_bytes) return usage("a group id must have 1 to 32767 bytes");
  for (const std::string& setting : changes.set) {
    const std::size_t sign = setting.find('=');
    if (sign == std::string::npos || sign == 0) {
      return usage("--set must be NAME=VALUE, but is '" + client::quotable(setting, setting) + "'");
    }
    if (setting.size() - sign - 1 > max_bytes) {
      return usage("the value of '" + setting.substr(0, sign) + "' exceeds 32767 bytes");
    }
  }
  return {};
}

namespace {

Outcome<std::string> send_config_changes(Client& client, const std::string& id,
                                         const ConfigChanges& changes, bool validate_only) {
  using Response = protocol::IncrementalAlterConfigsResponse;
  constexpr std::int8_t set_operation = 0;
  constexpr std::int8_t delete_operation = 1;

  protocol::IncrementalAlterConfigsRequest request;
  request.validate_only = validate_only;
  auto& resource = request.resources.emplace_back();
  resource.resource_type = static_cast<std::int8_t>(ConfigResource::group);
  resource.resource_name = id;
  for (const std::string_view setting : changes.set) {
    const std::size_t sign = setting.find('=');
    resource.configs.push_back({setting.substr(0, sign), set_operation, setting.substr(sign + 1)});
  }
  for (const std::string& name : changes.remove) {
    resource.configs.push_back({name, delete_operation, std::nullopt});
  }
  const auto reply = client.ask_loaded<Response>(request, [](const Response& message) {
    return message.responses.empty() ? std::int16_t{0} : message.responses.front().error_code;
  });
  if (!reply) return std::unexpected(reply.error());
  const std::string what = "cannot change the configs of group '" + id + "'";
  if (reply->message.responses.empty()) {
    return std::unexpected(Failure{what + ": the response has no result for this group"});
  }
  const auto& result = reply->message.responses.front();
  if (result.error_code == 0) return std::string(result.error_message.value_or(""));
  Failure failure = kafka_failure(what, result.error_code, result.error_message);
  if (result.error_code == code_of(Error::invalid_config))
    failure.what += config_meant(client, id, changes);
  return std::unexpected(std::move(failure));
}

}  // namespace

Outcome<void> alter_group_configs(Client& client, const std::string& id,
                                  const ConfigChanges& changes, bool validate_only) {
  const auto sent = send_config_changes(client, id, changes, validate_only);
  return sent ? Outcome<void>() : std::unexpected(sent.error());
}

Outcome<std::string> validate_group_configs(Client& client, const std::string& id,
                                            const ConfigChanges& changes) {
  return send_config_changes(client, id, changes, /*validate_only=*/true);
}

}  // namespace muster::host
