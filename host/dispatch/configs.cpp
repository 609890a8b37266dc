// The table of the config protocol, and its shards.
#include "dispatch/configs.hpp"

#include "config/muster_apis.hpp"
#include "dispatch/configs_alter.hpp"
#include "dispatch/configs_arrival.hpp"
#include "dispatch/configs_describe.hpp"
#include "dispatch/configs_list.hpp"
#include "dispatch/configs_records.hpp"
#include "dispatch/configs_route.hpp"
#include "dispatch/own_protocol.hpp"
#include "runtime/history/recorder.hpp"
#include "runtime/stored_request.hpp"

#include <algorithm>
#include <list>
#include <memory>

namespace muster::host {
namespace {

// The history names operators alike for the host and for plugins.
std::string config_changer(const muster_request& request) {
  const auto text = [](muster_str of) { return std::string(from_abi(of)); };
  if (text(request.principal) == MUSTER_HOST_PRINCIPAL) {
    return text(request.listener).empty() ? "admin API" : "local socket";
  }
  const std::string claimed = text(request.claimed_principal);
  return (claimed.empty() ? text(request.principal) : claimed) + " at " + text(request.client_host);
}

using protocol::AlterConfigsRequest;
using protocol::DescribeConfigsRequest;
using protocol::IncrementalAlterConfigsRequest;
using protocol::ListConfigResourcesRequest;

constexpr std::string_view shard_count_option = "offsets.topic.num.partitions";

constexpr muster_api_claim apis[] = {
    own_claim<DescribeConfigsRequest>(), own_claim<IncrementalAlterConfigsRequest>(),
    own_claim<AlterConfigsRequest>(), own_claim<ListConfigResourcesRequest>()};
constexpr muster_type_claim types[] = {{group_config_type, last_config_type}};

constexpr std::uint32_t validation_poll_ms = 2;

// The checks of an alteration that take time. Each is empty until it starts.
struct AlterChecks {
  Validation of_values;
  Validation of_swap;  // starts when the values have passed

  [[nodiscard]] bool is_running() const {
    return (of_values && !of_values()) || (of_swap && !of_swap());
  }
};

// An alteration that waits for its validation, or for an earlier alteration of the same resource.
struct ParkedAlteration {
  std::unique_ptr<StoredRequest> stored;
  AlterChecks checks;
};

// One shard's groups that have overrides. Only replay writes them.
struct ConfigShard {
  const OwnProtocol* protocol = nullptr;
  const muster_shard* shard = nullptr;
  ConfigsByGroup groups;
  bool serving = false;  // false while the shard loads or closes
  std::shared_ptr<const Options> published_under = protocol->service->options->latest();
  std::list<ParkedAlteration> parked = {};  // oldest first
  ArrivingGroups arriving{*protocol, *shard, groups};

  void replace(const std::string& group, GroupConfig config) {
    Options& options = *protocol->service->options;
    for (const auto& [name, value] : groups[group].values) {
      if (!config.values.contains(name)) options.set_group(group, name, std::nullopt);
    }
    publish(group, config);
    if (config.empty()) {
      groups.erase(group);
    } else {
      groups[group] = std::move(config);
    }
    if (serving && protocol->service->group_changed) protocol->service->group_changed(group);
  }

  void publish(const std::string& group, const GroupConfig& config) const {
    Options& options = *protocol->service->options;
    // The upstream has held a copy to its own limits, which Muster's defaults need not match.
    const auto latest = options.latest();
    const bool trusts_copies =
        !config.copied.empty() &&
        latest->are_in_order(config.in_force(latest->group_tables()->configs_of(group)));
    for (const auto& [name, value] : config.values) {
      const bool is_copy = config.copied.contains(name);
      const GroupLimits limits =
          trusts_copies && is_copy ? GroupLimits::configured : GroupLimits::all;
      const std::string why = options.set_group(group, name, value, limits, is_copy);
      if (why.empty() || (is_copy && latest->group_tables()->find(group, name) != nullptr))
        continue;
      const std::string shown(latest->shown(name, value));
      warn("group " + group + ": " + name + " = " + shown + ": " + why);
    }
  }

  // A reload may have added or removed an option, or an assignor that a value names.
  // Returns false if there has been none since the last call.
  bool follow_reload() {
    const auto latest = protocol->service->options->latest();
    if (latest == published_under) return false;
    published_under = latest;
    for (const auto& [group, config] : groups) publish(group, config);
    return true;
  }

  // While the hosts differ, a stable group follows only configs that are announced for it, since a
  // table may differ on its next host. All hosts see the stored ones, so those need not wait.
  void announce_stored_choices() const {
    const HostOptionsService& service = *protocol->service;
    const muster_rollout_v1* const rollout = protocol->rollout;
    if (!service.group_changed || rollout == nullptr ||
        rollout->assignors_differ(rollout->self) == 0)
      return;
    for (const auto& [group, config] : groups) {
      const auto is_stored_choice = [&](const auto& entry) {
        const std::string& name = entry.first;
        return (name.ends_with(".assignor.name") || name.ends_with(".member.tags")) &&
               (config.has_own(name) ||
                published_under->group_tables()->find(group, name) == nullptr);
      };
      if (std::ranges::any_of(config.values, is_stored_choice)) service.group_changed(group);
    }
  }

  ConfigContext context_for(const muster_request& request, const Options& options) const {
    const HostOptionsService& service = *protocol->service;
    return {options, service.node_id,      protocol->authorize, shard, &request, groups,
            {},      service.node_configs, service.relays};
  }

  auto first_parked_like(const muster_request& request) {
    return std::ranges::find(parked, from_abi(request.key), [](const ParkedAlteration& other) {
      return from_abi(other.stored->request().key);
    });
  }

  void warn(std::string_view message) const {
    const muster_log_v1* log = protocol->log;
    if (log != nullptr) log->write(log->self, MUSTER_LOG_WARN, to_abi(message));
  }
};

ConfigShard& shard_of(void* shard) { return *static_cast<ConfigShard*>(shard); }

template <class Message>
void respond(const Message& message, std::int16_t version, const muster_decision& decision) {
  protocol::Buffer body;
  protocol::encode(message, version, body);
  decision.respond(decision.self, {body.data(), body.size()});
}

void fail(const muster_error_sink* error, std::string_view message) {
  error->error(error->self, to_abi(message));
}

muster_code route(void* self, const muster_request* request, const muster_route_sink* out) {
  const HostOptionsService& service = *static_cast<OwnProtocol*>(self)->service;
  const auto shard_count = static_cast<std::uint32_t>(service.options->int64(shard_count_option));
  return route_configs(*request, {shard_count, service.relays}, *out);
}

muster_code join(void*, const muster_request* request, const muster_bytes* parts,
                 std::uint32_t count, const muster_bytes_sink* out) {
  return join_configs(*request, parts, count, *out);
}

muster_code refuse(void*, const muster_request* request, std::int16_t kafka_error, muster_str why,
                   const muster_bytes_sink* out) {
  return refuse_configs(*request, kafka_error, why, *out);
}

void* shard_open(void* self, const muster_shard* shard, const muster_error_sink*) {
  return new ConfigShard{static_cast<OwnProtocol*>(self), shard, {}};
}

muster_code on_loaded(void* shard, const muster_decision* decision, const muster_error_sink*) {
  shard_of(shard).serving = true;
  shard_of(shard).arriving.on_loaded(*decision);
  shard_of(shard).follow_reload();
  shard_of(shard).announce_stored_choices();
  return MUSTER_OK;
}

// This protocol comes first, so the others see the result.
muster_code on_reconfigured(void* shard, muster_str group, const muster_decision*,
                            const muster_error_sink*) {
  if (group.size == 0 && shard_of(shard).follow_reload()) shard_of(shard).announce_stored_choices();
  return MUSTER_OK;
}

// What this shard published must not outlive it: the next owner may know otherwise.
void shard_close(void* shard) {
  ConfigShard& closing = shard_of(shard);
  closing.serving = false;
  while (!closing.groups.empty()) {
    const std::string group = closing.groups.begin()->first;
    closing.replace(group, {});
  }
  delete &closing;
}

muster_code replay(void* shard, std::uint64_t, std::int32_t kind, muster_bytes key,
                   muster_bytes value, const muster_directory*) {
  if (kind != MUSTER_REPLAY_RECORD) return MUSTER_CORRUPT;
  const auto group = read_group_config_key(from_abi(key));
  if (!group) return MUSTER_CORRUPT;
  if (value.data == nullptr) {
    shard_of(shard).replace(*group, {});
    return MUSTER_OK;
  }
  const auto entries = read_group_config_value(from_abi(value));
  if (!entries) return MUSTER_CORRUPT;
  shard_of(shard).replace(*group, GroupConfig::from_entries(*entries));
  return MUSTER_OK;
}

void record_changes(const AlteredGroup& altered, const Overrides& before,
                    const muster_request& frame, const Options& options) {
  const std::string by = config_changer(frame);
  const auto record = [&](std::string_view name, std::string_view from, std::string_view to) {
    const muster_operator_action action{sizeof action,
                                        to_abi(std::string_view("config")),
                                        to_abi(by),
                                        to_abi(name),
                                        to_abi(options.shown(name, from)),
                                        to_abi(options.shown(name, to)),
                                        nullptr,
                                        0};
    HistoryRecorder::service()->acted(nullptr, to_abi(altered.group), &action);
  };
  for (const auto& [name, value] : before) {
    if (!altered.config.values.contains(name)) record(name, value, {});
  }
  for (const auto& [name, value] : altered.config.values) {
    const auto old = before.find(name);
    if (old == before.end()) {
      record(name, {}, value);
    } else if (old->second != value) {
      record(name, old->second, value);
    }
  }
}

enum class AlterStep { done, waiting, malformed };

bool group_exists(const muster_shard& shard, std::string_view group) {
  muster_group_owner owner{};
  owner.struct_size = sizeof owner;
  return shard.find_group(shard.self, to_abi(group), &owner) == MUSTER_OK;
}

// If it is done, the records are in `decision` and the response is in `body`.
template <class Request>
AlterStep try_alter_as(const ConfigShard& own, const muster_request& frame, AlterChecks& checks,
                       const muster_decision& decision, protocol::Buffer& body) {
  const auto request = protocol::decode<Request>(from_abi(frame.body), frame.version);
  if (!request) return AlterStep::malformed;
  const HostOptionsService& service = *own.protocol->service;
  const auto options = service.options->latest();
  ConfigContext context = own.context_for(frame, *options);
  bool waiting = false;
  context.validate = [&](std::string_view group, const Overrides& altered) {
    const auto poll = [&](const StartValidation& start, Validation& check, Error error) {
      if (!start) return ResourceError{};
      if (!check) check = start(group, context.in_force_for(group), altered);
      const auto result = check();
      waiting = waiting || !result;
      return !result || *result ? ResourceError{} : ResourceError{error, result->error()};
    };
    ResourceError verdict = poll(service.start_validation, checks.of_values, Error::invalid_config);
    if (waiting || verdict.error != Error::none || !service.check_swap ||
        !group_exists(*own.shard, group)) {
      return verdict;
    }
    return poll(service.check_swap, checks.of_swap, Error::policy_violation);
  };
  const auto alteration = alter_configs(context, *request);
  if (waiting) return AlterStep::waiting;
  for (const AlteredGroup& altered : alteration.groups) {
    record_changes(altered, context.overrides_of(altered.group), frame, *options);
    write_group_config(altered.group, altered.config, decision);
  }
  protocol::encode(alteration.response, frame.version, body);
  return AlterStep::done;
}

AlterStep try_alter(const ConfigShard& own, const muster_request& request, AlterChecks& checks,
                    const muster_decision& decision, protocol::Buffer& body) {
  if (checks.is_running()) return AlterStep::waiting;
  return request.api_key == AlterConfigsRequest::api_key
             ? try_alter_as<AlterConfigsRequest>(own, request, checks, decision, body)
             : try_alter_as<IncrementalAlterConfigsRequest>(own, request, checks, decision, body);
}

muster_code decide_alter(ConfigShard& own, const muster_request& request,
                         const muster_decision& decision) {
  AlterChecks checks;
  protocol::Buffer body;
  const bool is_next = own.first_parked_like(request) == own.parked.end();
  switch (is_next ? try_alter(own, request, checks, decision, body) : AlterStep::waiting) {
    case AlterStep::malformed: return MUSTER_INVALID_ARGUMENT;
    case AlterStep::done: decision.respond(decision.self, to_abi(Bytes(body))); break;
    case AlterStep::waiting:
      own.parked.push_back({std::make_unique<StoredRequest>(request), std::move(checks)});
      decision.park(decision.self, request.id, validation_poll_ms);
  }
  return MUSTER_OK;
}

// Polls, because waiting in an offload would let a validation that hangs occupy a shared worker.
muster_code on_expired(void* shard, std::uint64_t token, const muster_decision* decision,
                       const muster_error_sink*) {
  ConfigShard& own = shard_of(shard);
  const auto at = std::ranges::find(own.parked, token, [](const ParkedAlteration& parked) {
    return parked.stored->request().id;
  });
  if (at == own.parked.end()) return MUSTER_OK;
  const muster_request& request = at->stored->request();
  protocol::Buffer body;
  const bool is_next = own.first_parked_like(request) == at;
  switch (is_next ? try_alter(own, request, at->checks, *decision, body) : AlterStep::waiting) {
    case AlterStep::waiting:
      decision->park(decision->self, token, validation_poll_ms);
      return MUSTER_OK;
    case AlterStep::done: decision->complete(decision->self, token, to_abi(Bytes(body))); break;
    case AlterStep::malformed: break;  // `route` has already decoded it
  }
  own.parked.erase(at);
  return MUSTER_OK;
}

// Serves the two keys by which commands ask about a group's arrival from the upstream. Returns
// false if the request has neither.
bool describe_arrival(ConfigShard& own, const muster_request& frame,
                      const DescribeConfigsRequest& request, const muster_decision& decision) {
  if (!own.protocol->service->copies_configs || request.resources.size() != 1) return false;
  const std::int8_t type = request.resources.front().resource_type;
  const std::string_view group = request.resources.front().resource_name;
  const auto& keys = request.resources.front().configuration_keys;
  if (resource_type(type) != ResourceType::group || !keys || keys->size() != 1) return false;
  const bool is_trial = keys->front() == arrival_trial_key;
  if (!is_trial && keys->front() != arrival_hindrance_key) return false;
  protocol::DescribeConfigsResponse response;
  auto& result = response.results.emplace_back();
  result.resource_type = type;
  result.resource_name = group;
  std::optional<std::string> why;
  if (is_allowed(own.protocol->authorize, frame,
                 {is_trial ? alter_configs_operation : describe_operation, group_acl, group})) {
    why = is_trial ? own.arriving.try_out(group, decision) : own.arriving.hindrance(group);
    if (!why) result.error_code = code_of(Error::coordinator_load_in_progress);
  } else {
    result.error_code = code_of(Error::group_authorization_failed);
  }
  if (why) result.configs.push_back({keys->front(), *why});
  respond(response, frame.version, decision);
  return true;
}

muster_code decide_describe(ConfigShard& own, ConfigContext& context,
                            const muster_decision& decision) {
  const auto request = protocol::decode<DescribeConfigsRequest>(from_abi(context.request->body),
                                                                context.request->version);
  if (!request) return MUSTER_INVALID_ARGUMENT;
  if (describe_arrival(own, *context.request, *request, decision)) return MUSTER_OK;
  respond(describe_configs(context, *request), context.request->version, decision);
  return MUSTER_OK;
}

muster_code decide_list(ConfigContext& context, const muster_decision& decision) {
  const auto request = protocol::decode<ListConfigResourcesRequest>(from_abi(context.request->body),
                                                                    context.request->version);
  if (!request) return MUSTER_INVALID_ARGUMENT;
  respond(list_config_resources(context, *request), context.request->version, decision);
  return MUSTER_OK;
}

muster_code decide(void* shard, const muster_request* request, const muster_decision* decision,
                   const muster_error_sink* error) {
  ConfigShard& own = shard_of(shard);
  const auto options = own.protocol->service->options->latest();
  ConfigContext context = own.context_for(*request, *options);
  muster_code code = MUSTER_INVALID_ARGUMENT;
  switch (request->api_key) {
    case DescribeConfigsRequest::api_key: code = decide_describe(own, context, *decision); break;
    case IncrementalAlterConfigsRequest::api_key:
    case AlterConfigsRequest::api_key: code = decide_alter(own, *request, *decision); break;
    case ListConfigResourcesRequest::api_key: code = decide_list(context, *decision); break;
    default: break;
  }
  if (code != MUSTER_OK) fail(error, "cannot parse part of a config request");
  return code;
}

muster_code digest(void* shard, std::int32_t part, const muster_bytes_sink* out) {
  if (part != MUSTER_DIGEST_DURABLE) return MUSTER_OK;
  for (const auto& [group, config] : shard_of(shard).groups) {
    for (const Buffer& bytes : {group_config_key(group), group_config_value(config.entries())}) {
      out->bytes(out->self, to_abi(Bytes(bytes)));
    }
  }
  return MUSTER_OK;
}

// Clients can read the mirror.
muster_code mirror_configs(void* self, muster_bytes key, muster_bytes value,
                           const muster_mirror_sink* out) {
  const auto group = read_group_config_key(from_abi(key));
  if (!group) return MUSTER_CORRUPT;
  Buffer shown;
  if (value.data != nullptr) {
    auto overrides = read_group_config_value(from_abi(value));
    if (!overrides) return MUSTER_CORRUPT;
    const auto options = static_cast<OwnProtocol*>(self)->service->options->latest();
    for (auto& [name, text] : *overrides) text = std::string(options->shown(name, text));
    shown = group_config_value(*overrides);
    value = to_abi(Bytes(shown));
  }
  out->record(out->self, to_abi(std::string_view("__consumer_offsets")), to_abi(*group), key,
              value);
  return MUSTER_OK;
}

muster_code on_timer(void* shard, muster_str key, const muster_decision* decision,
                     const muster_error_sink*) {
  shard_of(shard).arriving.on_timer(from_abi(key), *decision);
  return MUSTER_OK;
}

muster_code on_reply(void* shard, std::uint64_t, const muster_reply* reply,
                     const muster_decision* decision, const muster_error_sink*) {
  shard_of(shard).arriving.on_reply(*reply, *decision);
  return MUSTER_OK;
}

muster_code check_arrival(void* shard, muster_str group, std::int16_t* kafka_error,
                          const muster_decision* decision, const muster_error_sink*) {
  if (!shard_of(shard).arriving.admits(from_abi(group), *decision)) {
    *kafka_error = code_of(Error::coordinator_load_in_progress);
  }
  return MUSTER_OK;
}

muster_group_protocol_v1 make_table() {
  muster_group_protocol_v1 table = own_protocol_table(apis, types);
  table.route = route;
  table.join = join;
  table.refuse = refuse;
  table.shard_open = shard_open;
  table.shard_close = shard_close;
  table.on_loaded = on_loaded;
  table.on_timer = on_timer;
  table.on_reply = on_reply;
  table.on_expired = on_expired;
  table.on_reconfigured = on_reconfigured;
  table.replay = replay;
  table.decide = decide;
  table.digest = digest;
  table.mirror = mirror_configs;
  return table;
}

}  // namespace

const muster_group_protocol_v1* config_protocol() {
  static const muster_group_protocol_v1 table = make_table();
  return &table;
}

Protocol copying_config_protocol() {
  static const muster_group_protocol_v1 table = [] {
    muster_group_protocol_v1 copying = make_table();
    copying.check_join = check_arrival;
    return copying;
  }();
  return {.name = "host", .table = &table, .checks_starts = true};
}

}  // namespace muster::host
