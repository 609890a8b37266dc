// Which entries a resource has, and where each value comes from.
#include "dispatch/configs_describe.hpp"

#include "config/muster_apis.hpp"

#include <algorithm>
#include <charconv>
#include <filesystem>
#include <functional>

namespace muster::host {
namespace {

using Request = protocol::DescribeConfigsRequest;
using Resource = Request::DescribeConfigsResource;
using Response = protocol::DescribeConfigsResponse;
using Result = Response::DescribeConfigsResult;
using Entry = Response::DescribeConfigsResourceResult;
using Synonyms = std::vector<Response::DescribeConfigsSynonym>;

ResourceError invalid(std::string message) { return {Error::invalid_request, std::move(message)}; }

struct MetricsConfig {
  std::string_view name;
  std::string_view value;
  std::int8_t type;
  std::string_view doc;
};

// Kafka's configs of client metrics subscriptions.
constexpr MetricsConfig metrics_configs[] = {
    {"interval.ms", "300000", 3, "The interval at which clients push metrics"},
    {"match", "", 7, "The criteria that select which clients push metrics"},
    {"metrics", "", 7, "The name prefixes of the metrics to push"},
};

class Describer {
 public:
  Describer(ConfigContext& context, const Request& request, const Resource& resource)
      : context_(context), request_(request), resource_(resource) {}

  Result run() {
    Result result;
    result.resource_type = resource_.resource_type;
    result.resource_name = resource_.resource_name;
    const ResourceType type = resource_type(resource_.resource_type);
    const auto& keys = resource_.configuration_keys;
    if (type == ResourceType::group && keys && keys->size() == 1 &&
        keys->front() == file_overrides_key) {
      result.configs = file_overrides();
      return result;
    }
    ResourceError verdict =
        authorize(context_, describe_configs_operation, type, resource_.resource_name);
    if (verdict.error == Error::none) verdict = fill(type, result.configs);
    result.error_code = code_of(verdict.error);
    if (verdict.message) result.error_message = context_.keep(std::move(*verdict.message));
    return result;
  }

 private:
  ResourceError fill(ResourceType type, std::vector<Entry>& entries) {
    switch (type) {
      case ResourceType::group: return fill_group(entries);
      case ResourceType::broker: return fill_broker(entries);
      case ResourceType::broker_logger: return check_broker_logger();
      case ResourceType::topic:
        if (!context_.topic_exists(resource_.resource_name)) {
          return {Error::unknown_topic_or_partition, std::nullopt};
        }
        return invalid("Unsupported resource type: TOPIC");
      case ResourceType::client_metrics:
        if (resource_.resource_name.empty()) {
          return invalid("Client metrics subscription name must not be empty");
        }
        fill_client_metrics(entries);
        return {};
      case ResourceType::unknown: break;
    }
    return invalid("Unexpected resource type UNKNOWN for resource " +
                   std::string(resource_.resource_name));
  }

  // Any group id can be described, whether there is such a group or not.
  ResourceError fill_group(std::vector<Entry>& entries) {
    if (resource_.resource_name.empty()) return invalid("Group name must not be empty");
    const Overrides overrides = context_.in_force_for(resource_.resource_name);
    for (const OptionInfo& option : wanted(MUSTER_OPTION_GROUP, overrides)) {
      Synonyms synonyms = override_synonyms(option);
      const auto value = synonyms.empty() ? context_.options.text(option)
                                          : std::optional<std::string>(synonyms.front().value);
      for (const auto& synonym : group_synonyms(option)) synonyms.push_back(synonym);
      add(entries, option, value, std::move(synonyms));
    }
    return {};
  }

  // A table's value is a static one, so a tool that saves a group's dynamic configs leaves it out.
  Synonyms override_synonyms(const OptionInfo& option) {
    const std::string name = option.declaration->name;
    const GroupConfig& stored = config_in(context_.groups, resource_.resource_name);
    Synonyms synonyms;
    const auto append = [&](std::string title, const std::string& text, std::int8_t source) {
      synonyms.push_back({context_.keep(std::move(title)),
                          context_.keep(context_.options.canonical_text(option, text)), source});
    };
    if (stored.has_own(name)) append(name, stored.values.at(name), group_source);
    if (const ConfiguredValue* config = context_.tables().find(resource_.resource_name, name)) {
      const Origin place{std::filesystem::path(config->origin.file).filename(),
                         config->origin.line};
      append(std::string(file_synonym) + place.to_string(), config->text, static_broker_source);
    }
    if (stored.copied.contains(name)) {
      append(std::string(copied_synonym) + name, stored.values.at(name), group_source);
    }
    return synonyms;
  }

  // `group list` asks this of every group, and few have any. Only those cost an authorization, so
  // a denial must look like having none.
  std::vector<Entry> file_overrides() {
    const std::string_view group = resource_.resource_name;
    const GroupConfig& stored = config_in(context_.groups, group);
    std::vector<Entry> entries;
    for (const auto& [name, value] : stored.values) {
      if (!stored.has_own(name) || context_.tables().find(group, name) == nullptr) continue;
      entries.emplace_back().name = name;
    }
    if (entries.empty()) return {};
    const ResourceError verdict =
        authorize(context_, describe_configs_operation, ResourceType::group, group);
    return verdict.error == Error::none ? entries : std::vector<Entry>();
  }

  Synonyms group_synonyms(const OptionInfo& option) {
    if (option.declaration->default_of != nullptr) {
      return host_synonyms(
          *context_.options.find(option.declaration->default_of, option.declared_by.front()));
    }
    Synonyms synonyms;
    if (const auto standard = context_.options.default_text(option)) {
      synonyms.push_back({option.declaration->name, context_.keep(*standard), default_source});
    }
    return synonyms;
  }

  Synonyms host_synonyms(const OptionInfo& option) {
    Synonyms synonyms;
    if (context_.options.is_configured(option)) {
      synonyms.push_back({option.declaration->name,
                          context_.keep(context_.options.text(option).value_or("")),
                          static_broker_source});
    }
    if (const auto standard = context_.options.default_text(option)) {
      synonyms.push_back({option.declaration->name, context_.keep(*standard), default_source});
    }
    return synonyms;
  }

  // An empty name means the cluster-wide dynamic defaults, of which there are none.
  ResourceError fill_broker(std::vector<Entry>& entries) {
    if (resource_.resource_name.empty()) return {};
    ResourceError verdict = check_node_id(" or empty string, but");
    if (verdict.error != Error::none) return verdict;
    for (const OptionInfo& option : wanted(MUSTER_OPTION_HOST, {})) {
      add(entries, option, context_.options.text(option), host_synonyms(option));
      entries.back().read_only = true;
    }
    if (context_.node_configs != nullptr) fill_node(entries);
    return {};
  }

  // A plugin's option of the same name takes precedence.
  void fill_node(std::vector<Entry>& entries) {
    for (auto& [name, config] : context_.node_configs->all()) {
      if (!is_asked_for(name) || context_.options.find(name) != nullptr) continue;
      Entry& entry = entries.emplace_back();
      entry.name = name;
      entry.value = context_.keep(std::move(config.value));
      entry.read_only = true;
      entry.config_source = static_broker_source;
      if (request_.include_synonyms) entry.synonyms = {{name, entry.value, static_broker_source}};
      entry.config_type = static_cast<std::int8_t>(config.type);
      entry.documentation = std::nullopt;
      if (request_.include_documentation) entry.documentation = config.doc;
    }
  }

  // As of a subscription that nobody made: there are no others.
  void fill_client_metrics(std::vector<Entry>& entries) const {
    for (const MetricsConfig& config : metrics_configs) {
      if (!is_asked_for(config.name)) continue;
      Entry& entry = entries.emplace_back();
      entry.name = config.name;
      entry.value = config.value;
      entry.config_source = default_source;
      entry.config_type = config.type;
      entry.documentation = std::nullopt;
      if (request_.include_documentation) entry.documentation = config.doc;
    }
  }

  ResourceError check_broker_logger() {
    if (resource_.resource_name.empty()) return invalid("Broker id must not be empty");
    return check_node_id(" but");
  }

  ResourceError check_node_id(std::string_view words) {
    const std::string_view name = resource_.resource_name;
    std::int32_t id = 0;
    const auto [end, error] = std::from_chars(name.data(), name.data() + name.size(), id);
    if (error != std::errc() || end != name.data() + name.size()) {
      return invalid("Broker id must be an integer, but it is: " + std::string(name));
    }
    if (id == context_.node_id) return {};
    return invalid("Unexpected broker id, expected " + std::to_string(context_.node_id) +
                   std::string(words) + " received " + std::string(name));
  }

  std::vector<std::reference_wrapper<const OptionInfo>> wanted(std::int32_t scope,
                                                               const Overrides& overrides) const {
    std::vector<std::reference_wrapper<const OptionInfo>> options;
    for (const OptionInfo& first : context_.options.all()) {
      if (!is_asked_for(first.declaration->name)) continue;
      const OptionInfo* option =
          context_.options.find_in_scope(first.declaration->name, scope, overrides);
      if (option != nullptr && (option->declaration->flags & MUSTER_OPTION_INTERNAL) == 0)
        options.emplace_back(*option);
    }
    return options;
  }

  bool is_asked_for(std::string_view name) const {
    const auto& keys = resource_.configuration_keys;
    return !keys || keys->empty() || std::ranges::find(*keys, name) != keys->end();
  }

  void add(std::vector<Entry>& entries, const OptionInfo& option,
           const std::optional<std::string>& value, Synonyms synonyms) {
    const muster_option& declared = *option.declaration;
    Entry& entry = entries.emplace_back();
    entry.name = declared.name;
    entry.value = std::nullopt;
    entry.is_sensitive = option.is_secret;
    if (option.is_secret) {
      for (auto& synonym : synonyms) synonym.value = std::nullopt;
    } else if (value) {
      entry.value = context_.keep(*value);
    }
    entry.config_source = synonyms.empty() ? default_source : synonyms.front().source;
    if (request_.include_synonyms) entry.synonyms = std::move(synonyms);
    entry.config_type = static_cast<std::int8_t>(declared.config_type);
    entry.documentation = std::nullopt;
    if (request_.include_documentation && declared.doc != nullptr) {
      entry.documentation = declared.doc;
    }
  }

  ConfigContext& context_;
  const Request& request_;
  const Resource& resource_;
};

}  // namespace

Response describe_configs(ConfigContext& context, const Request& request) {
  Response response;
  for (const Resource& resource : request.resources) {
    response.results.push_back(Describer(context, request, resource).run());
  }
  return response;
}

}  // namespace muster::host
