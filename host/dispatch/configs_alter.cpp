// The checks in Kafka's order: what its broker does before forwarding, then what its controller
// does.
#include "dispatch/configs_alter.hpp"

#include "config/option_value.hpp"

#include <base/ascii.hpp>
#include <base/clauses.hpp>
#include <base/secrets.hpp>

#include <algorithm>
#include <charconv>
#include <set>

namespace muster::host {
namespace {

using AlterRequest = protocol::IncrementalAlterConfigsRequest;
using AlterResource = AlterRequest::AlterConfigsResource;
using Config = AlterRequest::AlterableConfig;

// Kafka's AlterConfigOp.OpType.
enum class Operation : std::int8_t { set = 0, remove = 1, append = 2, subtract = 3 };

constexpr std::size_t most_value_bytes = 32767;
constexpr std::string_view dead_letter_config = "errors.deadletterqueue.topic.name";

ResourceError invalid_request(std::string message) {
  return {Error::invalid_request, std::move(message)};
}

ResourceError invalid_config(std::string message) {
  return {Error::invalid_config, std::move(message)};
}

std::string joined(const std::vector<std::string>& names) {
  std::string text;
  for (const std::string& name : names) text += (text.empty() ? "" : ", ") + name;
  return text;
}

// What AlterConfigs asks for, in the words of the other request.
AlterResource to_incremental(const protocol::AlterConfigsRequest::AlterConfigsResource& resource) {
  AlterResource out;
  out.resource_type = resource.resource_type;
  out.resource_name = resource.resource_name;
  for (const auto& config : resource.configs) {
    out.configs.push_back({config.name, static_cast<std::int8_t>(Operation::set), config.value});
  }
  return out;
}

class Alterer {
 public:
  // `replaces`: it is AlterConfigs.
  Alterer(ConfigContext& context, const AlterResource& resource, bool replaces)
      : context_(context), resource_(resource), replaces_(replaces) {}

  ResourceError run(GroupConfig& altered) {
    ResourceError verdict = check_form();
    if (verdict.error != Error::none) return verdict;
    const ResourceType type = resource_type(resource_.resource_type);
    // Kafka looks at these two before it asks whether the caller may.
    if (type == ResourceType::unknown || (replaces_ && type == ResourceType::broker_logger)) {
      return invalid_request("Unknown resource type " + std::to_string(resource_.resource_type));
    }
    if (type == ResourceType::broker) verdict = check_broker();
    if (verdict.error != Error::none) return verdict;
    verdict = authorize(context_, alter_configs_operation, type, resource_.resource_name);
    if (verdict.error != Error::none) return verdict;
    return alter(type, altered);
  }

 private:
  ResourceError check_form() const {
    std::set<std::string_view> names;
    std::vector<std::string> null_names;
    for (const Config& config : resource_.configs) {
      if (!names.insert(config.name).second) {
        return invalid_request("Error due to duplicate config keys");
      }
      if (!config.value && operation(config) != Operation::remove) {
        null_names.emplace_back(config.name);
      }
    }
    if (!null_names.empty()) {
      return invalid_request("Null value not supported for : " + joined(null_names));
    }
    return {};
  }

  ResourceError alter(ResourceType type, GroupConfig& altered) {
    switch (type) {
      case ResourceType::group: return alter_group(altered);
      case ResourceType::broker: return {};
      case ResourceType::broker_logger: return alter_broker_logger();
      case ResourceType::topic:
        if (resource_.resource_name.empty()) {
          return invalid_request("Default topic resources are not allowed.");
        }
        if (!context_.topic_exists(resource_.resource_name)) {
          return {Error::unknown_topic_or_partition,
                  "The topic '" + std::string(resource_.resource_name) + "' does not exist."};
        }
        return invalid_request("Unsupported resource type: TOPIC");
      default:
        if (resource_.resource_name.empty()) {
          return invalid_request("Subscription name can't be empty");
        }
        return invalid_request("Unsupported resource type: CLIENT_METRICS");
    }
  }

  ResourceError alter_group(GroupConfig& group) {
    // Kafka's controller stumbles over it.
    if (unknown_operation() != nullptr) return {Error::unknown_server_error, std::nullopt};
    if (replaces_) group = {{}, group.upstream, {}};
    Overrides& altered = group.values;
    Overrides kept = altered;
    for (const Config& config : resource_.configs) {
      if (writes_back_secret(config)) {
        // A copy that a table covers must not become the group's own value.
        const GroupConfig& stored = config_in(context_.groups, resource_.resource_name);
        const auto own = stored.values.find(config.name);
        if (own != stored.values.end() &&
            (stored.has_own(config.name) ||
             context_.tables().find(resource_.resource_name, config.name) == nullptr)) {
          altered.insert(*own);
        }
        continue;
      }
      kept.erase(std::string(config.name));
      const ResourceError verdict = apply(config, group);
      if (verdict.error != Error::none) return verdict;
    }
    if (resource_.resource_name.empty()) {
      return invalid_request("Default group resources are not allowed.");
    }
    if (!may_write_dead_letters()) {
      return {Error::topic_authorization_failed,
              "Naming a dead-letter topic requires the right WRITE on that topic."};
    }
    // A copy may lie outside this host's limits, which must not stand in the way of other changes.
    const Overrides in_force =
        group.in_force(context_.tables().configs_of(resource_.resource_name));
    Overrides checked = in_force;
    std::erase_if(checked, [&](const auto& entry) {
      return group.copied.contains(entry.first) && !context_.options.check_group({entry});
    });
    // A table's value need not suit an assignor that is chosen at run time.
    for (const auto& [name, value] : checked) {
      if (!group.has_own(name)) kept[name] = value;
    }
    const auto good = context_.options.check_group(checked, kept);
    return good ? context_.validate(resource_.resource_name, in_force)
                : invalid_config(good.error());
  }

  // A tool that saves what it was shown leaves the secret as it is.
  bool writes_back_secret(const Config& config) const {
    const OptionInfo* option = context_.options.find_in_scope(config.name, MUSTER_OPTION_GROUP);
    return option != nullptr && option->is_secret && operation(config) == Operation::set &&
           config.value == base::hidden_value;
  }

  // The service principal writes the dead letters, so it must not lend its rights to the caller.
  bool may_write_dead_letters() const {
    return !context_.relays || std::ranges::all_of(resource_.configs, [&](const Config& config) {
      if (config.name != dead_letter_config) return true;
      const std::string_view topic = base::trim(config.value.value_or(""));
      return operation(config) == Operation::remove || topic.empty() ||
             is_allowed(context_.authorize, *context_.request, {write_operation, topic_acl, topic});
    });
  }

  ResourceError apply(const Config& config, GroupConfig& group) {
    const std::string name(config.name);
    switch (operation(config)) {
      case Operation::set: group.set(name, std::string(*config.value)); return {};
      case Operation::remove: group.remove(name); return {};
      case Operation::append: return edit_list(config, "APPEND", group);
      case Operation::subtract: return edit_list(config, "SUBTRACT", group);
    }
    return {};
  }

  const Config* unknown_operation() const {
    const auto at = std::ranges::find_if(resource_.configs, [](const Config& config) {
      return operation(config) < Operation::set || operation(config) > Operation::subtract;
    });
    return at == resource_.configs.end() ? nullptr : &*at;
  }

  // A list that is not set yet is edited from a table's value, or else from its default.
  ResourceError edit_list(const Config& config, const char* verb, GroupConfig& group) {
    const Overrides of_tables = context_.tables().configs_of(resource_.resource_name);
    const Overrides altered = group.in_force(of_tables);
    const OptionInfo* option =
        context_.options.find_in_scope(config.name, MUSTER_OPTION_GROUP, altered);
    if (option == nullptr || option->declaration->type != MUSTER_OPTION_LIST) {
      return invalid_config(std::string("Can't ") + verb + " to key " + std::string(config.name) +
                            " because its type is not LIST.");
    }
    const auto own = altered.find(config.name);
    const bool is_of_table = of_tables.contains(config.name) && !group.has_own(config.name);
    if (option->is_secret && (own == altered.end() || is_of_table)) {
      return invalid_config(std::string(verb) + " would copy the host's secret value of " +
                            std::string(config.name) + " into the group; SET the whole value.");
    }
    std::vector<std::string> items = split_list(
        own == altered.end() ? context_.options.text(*option).value_or("") : own->second);
    std::erase(items, "");
    const std::vector<std::string> given = split_list(*config.value);
    if (operation(config) == Operation::append) {
      std::set<std::string> present(items.begin(), items.end());
      for (const std::string& item : given) {
        if (present.insert(item).second) items.push_back(item);
      }
    } else {
      // Each mention removes one occurrence.
      std::multiset<std::string> removed(given.begin(), given.end());
      std::erase_if(items, [&](const std::string& item) { return !removed.extract(item).empty(); });
    }
    const std::string text = join_list(items);
    if (text.size() > most_value_bytes) {
      return invalid_config(
          "The configuration value cannot be added because it exceeds the maximum value size of " +
          std::to_string(most_value_bytes) + " bytes.");
    }
    group.set(std::string(config.name), text);
    return {};
  }

  // Host options change only through the configuration file.
  ResourceError check_broker() const {
    if (!resource_.resource_name.empty()) {
      const ResourceError verdict = check_node_id();
      if (verdict.error != Error::none) return verdict;
    }
    if (const Config* config = unknown_operation()) {
      return invalid_request("Unknown operations type " + std::to_string(config->config_operation));
    }
    std::vector<std::string> names;
    for (const Config& config : resource_.configs) {
      if (operation(config) != Operation::remove) names.emplace_back(config.name);
    }
    if (names.empty()) return {};
    return invalid_request("Cannot update these configs dynamically: [" + joined(names) + "]");
  }

  ResourceError alter_broker_logger() const {
    const ResourceError verdict = check_node_id();
    if (verdict.error != Error::none) return verdict;
    if (resource_.configs.empty()) return {};
    return invalid_config("Logger " + std::string(resource_.configs.front().name) +
                          " does not exist!");
  }

  ResourceError check_node_id() const {
    const std::string_view name = resource_.resource_name;
    std::int32_t id = 0;
    const auto [end, error] = std::from_chars(name.data(), name.data() + name.size(), id);
    if (error != std::errc() || end != name.data() + name.size()) {
      return invalid_request("Node id must be an integer, but it is: " + std::string(name));
    }
    if (id == context_.node_id) return {};
    return invalid_request("Unexpected broker id, expected " + std::to_string(context_.node_id) +
                           ", but received " + std::string(name));
  }

  static Operation operation(const Config& config) {
    return static_cast<Operation>(config.config_operation);
  }

  ConfigContext& context_;
  const AlterResource& resource_;
  const bool replaces_;
};

// What the host's own options have against this dead-letter topic, or "".
std::string dead_letter_obstacle(const ConfigContext& context, std::string_view topic) {
  const auto option = [&](std::string_view name) -> std::string {
    const OptionInfo* const found = context.options.find(name);
    return found != nullptr ? context.options.text(*found).value_or("") : "";
  };
  if (topic.empty()) return {};
  if (topic.starts_with("__")) return "its name begins with __";
  if (const std::string prefix = option("errors.deadletterqueue.topic.name.prefix");
      !topic.starts_with(prefix)) {
    return "its name does not begin with '" + prefix +
           "', the host's errors.deadletterqueue.topic.name.prefix";
  }
  if (option("errors.deadletterqueue.auto.create.topics.enable") == "true" ||
      !is_allowed(context.authorize, *context.request, {describe_operation, topic_acl, topic})) {
    return {};
  }
  return context.topic_exists(topic) ? "" : "it does not exist";
}

// Writes one resource's answer, and what is to be written if all is well.
template <class Response>
class Answers {
 public:
  Answers(ConfigContext& context, bool validate_only, bool duplicates)
      : context_(context), validate_only_(validate_only), duplicates_(duplicates) {}

  void add(const AlterResource& resource, bool replaces) {
    const GroupConfig& current = config_in(context_.groups, resource.resource_name);
    GroupConfig altered = current;
    ResourceError verdict = duplicates_ ? invalid_request("Each resource must appear at most once.")
                                        : Alterer(context_, resource, replaces).run(altered);
    auto& response = out_.response.responses.emplace_back();
    response.resource_type = resource.resource_type;
    response.resource_name = resource.resource_name;
    response.error_code = code_of(verdict.error);
    response.error_message = std::nullopt;
    if (verdict.message) response.error_message = context_.keep(std::move(*verdict.message));
    const bool of_group = resource_type(resource.resource_type) == ResourceType::group;
    // Some clients take any message for a failure, so only a validation has warnings.
    if (verdict.error == Error::none && of_group && validate_only_) {
      std::string warning;
      for (const Config& config : resource.configs) {
        const std::string_view value = config.value.value_or("");
        base::add_clause(warning, config.name == dead_letter_config
                                      ? dead_letter_obstacle(context_, base::trim(value))
                                      : context_.options.ambiguity(config.name, value));
      }
      if (!warning.empty()) response.error_message = context_.keep(std::move(warning));
    }
    if (verdict.error == Error::none && of_group && !validate_only_ && altered != current) {
      out_.groups.push_back({std::string(resource.resource_name), std::move(altered)});
    }
  }
  Alteration<Response> take() { return std::move(out_); }

 private:
  ConfigContext& context_;
  const bool validate_only_;
  const bool duplicates_;
  Alteration<Response> out_;
};

}  // namespace

// More than one resource in a part: the same one named several times.
Alteration<protocol::IncrementalAlterConfigsResponse> alter_configs(ConfigContext& context,
                                                                    const AlterRequest& request) {
  Answers<protocol::IncrementalAlterConfigsResponse> answers(context, request.validate_only,
                                                             request.resources.size() > 1);
  for (const AlterResource& resource : request.resources) answers.add(resource, false);
  return answers.take();
}

Alteration<protocol::AlterConfigsResponse> alter_configs(
    ConfigContext& context, const protocol::AlterConfigsRequest& request) {
  Answers<protocol::AlterConfigsResponse> answers(context, request.validate_only,
                                                  request.resources.size() > 1);
  for (const auto& resource : request.resources) answers.add(to_incremental(resource), true);
  return answers.take();
}

}  // namespace muster::host
