#include "probes/plan.hpp"

#include <algorithm>
#include <map>
#include <utility>

#include <muster/protocol/echoed_text.hpp>
#include <muster/protocol/errors.hpp>
#include <muster/protocol/messages/create_topics_request.hpp>
#include <muster/protocol/messages/create_topics_response.hpp>
#include <muster/protocol/messages/describe_cluster_request.hpp>
#include <muster/protocol/messages/describe_cluster_response.hpp>
#include <muster/protocol/messages/describe_configs_request.hpp>
#include <muster/protocol/messages/describe_configs_response.hpp>
#include <muster/protocol/messages/end_txn_request.hpp>
#include <muster/protocol/messages/end_txn_response.hpp>
#include <muster/protocol/messages/fetch_request.hpp>
#include <muster/protocol/messages/fetch_response.hpp>
#include <muster/protocol/messages/heartbeat_request.hpp>
#include <muster/protocol/messages/heartbeat_response.hpp>
#include <muster/protocol/messages/incremental_alter_configs_request.hpp>
#include <muster/protocol/messages/incremental_alter_configs_response.hpp>
#include <muster/protocol/messages/metadata_request.hpp>
#include <muster/protocol/messages/metadata_response.hpp>
#include <muster/protocol/messages/offset_delete_request.hpp>
#include <muster/protocol/messages/offset_delete_response.hpp>
#include <muster/protocol/messages/offset_fetch_request.hpp>
#include <muster/protocol/messages/offset_fetch_response.hpp>
#include <muster/protocol/messages/read_share_group_state_summary_request.hpp>
#include <muster/protocol/messages/read_share_group_state_summary_response.hpp>

namespace muster::gateway::probes {

enum class Plan::Kind : std::uint8_t {
  group_read,
  group_describe,
  group_delete,
  group_describe_configs,
  group_alter_configs,
  transaction_write,
  named_topics,
  all_topics,
  topic_read,
  topic_create,
  cluster,
  cluster_action,
  cluster_describe_configs,
};

namespace {

using Kind = Plan::Kind;
using protocol::Error;
using sdk::Operation;
using sdk::Resource;
using Names = std::vector<std::string_view>;

// No member, config or group is expected to have this name.
constexpr std::string_view invented_name = "muster-probe";
constexpr std::int8_t broker_config_type = 4, group_config_type = 32;

// Every upstream that has these APIs has these versions.
constexpr std::int16_t version_for(std::int16_t api_key) {
  switch (api_key) {
    case protocol::HeartbeatRequest::api_key:
    case protocol::DescribeConfigsRequest::api_key: return 4;
    case protocol::OffsetFetchRequest::api_key: return 8;
    case protocol::IncrementalAlterConfigsRequest::api_key: return 1;
    case protocol::EndTxnRequest::api_key: return 3;
    case protocol::FetchRequest::api_key:
    case protocol::MetadataRequest::api_key: return 12;
    case protocol::CreateTopicsRequest::api_key: return 7;
    default: return 0;
  }
}

template <class Request>
Probe probe_of(const Request& request) {
  constexpr std::int16_t version = version_for(Request::api_key);
  return {client::call_of<Request>(version), protocol::encode_message(request, version)};
}

template <class Response>
auto decoded(protocol::Bytes body) {
  return protocol::decode<Response>(body, version_for(Response::api_key));
}

std::optional<Kind> group_kind(Operation operation, bool has_configs) {
  switch (operation) {
    case Operation::read: return Kind::group_read;
    case Operation::describe: return Kind::group_describe;
    case Operation::remove: return Kind::group_delete;
    case Operation::describe_configs:
      return has_configs ? Kind::group_describe_configs : Kind::group_describe;
    case Operation::alter_configs:
      return has_configs ? Kind::group_alter_configs : Kind::group_delete;
    default: return std::nullopt;
  }
}

std::optional<Kind> kind_for(const Question& question, const Facts& facts) {
  const Operation operation = question.operation;
  if (question.name.size() > INT16_MAX || operation < Operation::read ||
      operation > Operation::idempotent_write) {
    return std::nullopt;
  }
  switch (question.type) {
    // Kafka has no configs for the empty group id.
    case Resource::group:
      return group_kind(operation, facts.has_group_configs && !question.name.empty());
    case Resource::topic:
      if (operation == Operation::create) return Kind::topic_create;
      return facts.has_topic && facts.has_topic(question.name) ? Kind::all_topics
                                                               : Kind::named_topics;
    case Resource::cluster:
      // The cluster's bits are empty without DESCRIBE, which this right does not imply.
      if (operation == Operation::cluster_action && facts.has_group_configs)
        return Kind::cluster_action;
      return operation == Operation::describe_configs ? Kind::cluster_describe_configs
                                                      : Kind::cluster;
    case Resource::transactional_id:
      if (operation == Operation::write) return Kind::transaction_write;
      break;
  }
  return std::nullopt;
}

std::size_t names_per_probe(Kind kind) {
  switch (kind) {
    case Kind::group_read:
    case Kind::group_delete:
    case Kind::transaction_write: return 1;
    case Kind::all_topics: return SIZE_MAX;
    default: return Plan::names_per_probe_max;
  }
}

// Asking for a config that does not exist keeps the response small.
Probe configs_probe(std::int8_t type, const Names& names) {
  protocol::DescribeConfigsRequest request;
  for (const std::string_view name : names) {
    request.resources.push_back({type, name, Names{invented_name}});
  }
  return probe_of(request);
}

Probe topics_probe(const Names* names) {
  protocol::MetadataRequest request{.topics = std::nullopt,
                                    .allow_auto_topic_creation = false,
                                    .include_topic_authorized_operations = true};
  if (names != nullptr) {
    auto& topics = request.topics.emplace();
    for (const std::string_view name : *names) topics.push_back({.name = name});
  }
  return probe_of(request);
}

Probe probe_for(Kind kind, const Names& names) {
  switch (kind) {
    case Kind::group_read:
      return probe_of(protocol::HeartbeatRequest{names.front(), -1, invented_name});
    case Kind::group_describe: {
      // The list of topics is empty. A null one would ask for all offsets.
      protocol::OffsetFetchRequest request;
      for (const std::string_view name : names) request.groups.push_back({.group_id = name});
      return probe_of(request);
    }
    case Kind::group_delete: return probe_of(protocol::OffsetDeleteRequest{names.front()});
    case Kind::group_describe_configs: return configs_probe(group_config_type, names);
    case Kind::group_alter_configs: {
      protocol::IncrementalAlterConfigsRequest request{.validate_only = true};
      for (const std::string_view name : names) {
        request.resources.push_back({group_config_type, name});
      }
      return probe_of(request);
    }
    // No producer has this id.
    case Kind::transaction_write:
      return probe_of(protocol::EndTxnRequest{names.front(), INT64_MAX});
    case Kind::named_topics: return topics_probe(&names);
    case Kind::all_topics: return topics_probe(nullptr);
    // A broker that throttles the client's fetches would delay this one, so Metadata comes first.
    case Kind::topic_read: {
      protocol::FetchRequest request;
      for (const std::string_view name : names) {
        request.topics.push_back({.topic = name, .partitions = {{.partition = INT32_MAX}}});
      }
      return probe_of(request);
    }
    case Kind::topic_create: {
      protocol::CreateTopicsRequest request{.timeout_ms = 5'000, .validate_only = true};
      for (const std::string_view name : names) request.topics.push_back({name, 0, -1});
      return probe_of(request);
    }
    case Kind::cluster:
      return probe_of(
          protocol::DescribeClusterRequest{.include_cluster_authorized_operations = true});
    // No topic has the id zero.
    case Kind::cluster_action:
      return probe_of(protocol::ReadShareGroupStateSummaryRequest{invented_name,
                                                                  {{protocol::Uuid{}, {{0, -1}}}}});
    case Kind::cluster_describe_configs: return configs_probe(broker_config_type, {""});
  }
  std::unreachable();
}

// What a response says about one resource.
struct Result {
  Error error = Error::unknown_server_error;
  std::int32_t operations = INT32_MIN;  // Kafka's value for "not reported"
};

struct Results {
  std::map<std::string_view, Result> by_name{};
  Result others{};

  void add(std::string_view name, std::int16_t error, std::int32_t operations = INT32_MIN) {
    const auto [entry, is_new] = by_name.try_emplace(name, Error{error}, operations);
    if (!is_new) entry->second = {};
  }
  [[nodiscard]] Result of(std::string_view name) const {
    const auto found = by_name.find(name);
    return found == by_name.end() ? others : found->second;
  }
};

template <class Response>
Results single_result(protocol::Bytes body) {
  const auto response = decoded<Response>(body);
  return response ? Results{.others = {Error{response->error_code}}} : Results{};
}

template <class Response, class Entry>
Results named_results(protocol::Bytes body, std::vector<Entry> Response::* entries,
                      std::string_view Entry::* name) {
  Results results;
  if (const auto response = decoded<Response>(body)) {
    for (const Entry& entry : (*response).*entries) results.add(entry.*name, entry.error_code);
  }
  return results;
}

Results config_results(protocol::Bytes body) {
  using Response = protocol::DescribeConfigsResponse;
  return named_results(body, &Response::results, &Response::DescribeConfigsResult::resource_name);
}

Results topic_results(protocol::Bytes body, bool lists_all) {
  Results results;
  const auto response = decoded<protocol::MetadataResponse>(body);
  // A broker that fails or refuses the whole request lists no brokers.
  if (!response || response->brokers.empty()) return results;
  for (const auto& topic : response->topics) {
    if (topic.name) results.add(*topic.name, topic.error_code, topic.topic_authorized_operations);
  }
  if (lists_all) results.others.error = Error::topic_authorization_failed;
  return results;
}

Results fetch_results(protocol::Bytes body) {
  Results results;
  const auto response = decoded<protocol::FetchResponse>(body);
  if (!response || response->error_code != 0) return results;
  for (const auto& topic : response->responses) {
    for (const auto& partition : topic.partitions) results.add(topic.topic, partition.error_code);
  }
  return results;
}

Results share_state_result(protocol::Bytes body) {
  const auto response = decoded<protocol::ReadShareGroupStateSummaryResponse>(body);
  if (!response || response->results.size() != 1) return {};
  const auto& partitions = response->results.front().partitions;
  return partitions.size() == 1 ? Results{.others = {Error{partitions.front().error_code}}}
                                : Results{};
}

Results results_in(Kind kind, protocol::Bytes body) {
  using Fetched = protocol::OffsetFetchResponse;
  using Altered = protocol::IncrementalAlterConfigsResponse;
  using Created = protocol::CreateTopicsResponse;
  switch (kind) {
    case Kind::group_read: return single_result<protocol::HeartbeatResponse>(body);
    case Kind::group_describe:
      return named_results(body, &Fetched::groups, &Fetched::OffsetFetchResponseGroup::group_id);
    case Kind::group_delete: return single_result<protocol::OffsetDeleteResponse>(body);
    case Kind::group_describe_configs: return config_results(body);
    case Kind::group_alter_configs:
      return named_results(body, &Altered::responses,
                           &Altered::AlterConfigsResourceResponse::resource_name);
    case Kind::transaction_write: return single_result<protocol::EndTxnResponse>(body);
    case Kind::named_topics:
    case Kind::all_topics: return topic_results(body, kind == Kind::all_topics);
    case Kind::topic_read: return fetch_results(body);
    case Kind::topic_create:
      return named_results(body, &Created::topics, &Created::CreatableTopicResult::name);
    case Kind::cluster: {
      const auto response = decoded<protocol::DescribeClusterResponse>(body);
      if (!response) return {};
      return {.others = {Error{response->error_code}, response->cluster_authorized_operations}};
    }
    case Kind::cluster_action: return share_state_result(body);
    case Kind::cluster_describe_configs: return {.others = config_results(body).of("")};
  }
  std::unreachable();
}

Verdict by_code(Error error, Error refusal, std::initializer_list<Error> allowing) {
  if (error == refusal) return Verdict::denied;
  return std::ranges::count(allowing, error) != 0 ? Verdict::allowed : Verdict::unknown;
}

// A broker authorizes a request before it looks for the coordinator.
Verdict by_coordinator_code(Error error, Error refusal, std::initializer_list<Error> allowing) {
  const bool is_elsewhere = error == Error::not_coordinator ||
                            error == Error::coordinator_load_in_progress ||
                            error == Error::coordinator_not_available;
  return is_elsewhere ? Verdict::allowed : by_code(error, refusal, allowing);
}

Verdict by_bit(std::int32_t operations, Operation operation) {
  if (operations < 0) return Verdict::unknown;
  const bool is_set = (operations >> std::to_underlying(operation) & 1) != 0;
  return is_set ? Verdict::allowed : Verdict::denied;
}

Verdict verdict_of(Kind kind, Operation operation, Result result) {
  using enum Error;
  const Error error = result.error;
  switch (kind) {
    case Kind::group_read:
      return by_coordinator_code(error, group_authorization_failed,
                                 {none, unknown_member_id, invalid_group_id});
    case Kind::group_describe:
      return by_coordinator_code(error, group_authorization_failed, {none});
    case Kind::group_delete:
      return by_coordinator_code(error, group_authorization_failed,
                                 {none, non_empty_group, group_id_not_found, invalid_group_id});
    case Kind::group_describe_configs:
    case Kind::group_alter_configs: return by_code(error, group_authorization_failed, {none});
    case Kind::transaction_write:
      return by_coordinator_code(error, transactional_id_authorization_failed,
                                 {invalid_producer_id_mapping});
    case Kind::named_topics:
    case Kind::all_topics: {
      const Verdict seen = by_code(error, topic_authorization_failed,
                                   {none, unknown_topic_or_partition, invalid_topic_exception});
      if (seen != Verdict::allowed || operation == Operation::describe) return seen;
      return by_bit(result.operations, operation);
    }
    case Kind::topic_read:
      return by_code(error, topic_authorization_failed, {unknown_topic_or_partition});
    case Kind::topic_create:
      return by_code(error, topic_authorization_failed,
                     {topic_already_exists, invalid_partitions, invalid_topic_exception});
    case Kind::cluster:
      return error == none ? by_bit(result.operations, operation) : Verdict::unknown;
    case Kind::cluster_action:
      return by_coordinator_code(error, cluster_authorization_failed, {unknown_topic_or_partition});
    case Kind::cluster_describe_configs:
      return by_code(error, cluster_authorization_failed, {none});
  }
  std::unreachable();
}

}  // namespace

client::ClusterCall Probe::cluster_call() const {
  return {call.api_key, call.version, call.version,
          [bytes = body](std::int16_t /*version*/, protocol::Buffer& out) {
            out.insert(out.end(), bytes.begin(), bytes.end());
          }};
}

Plan::Plan(std::vector<Question> questions, const Facts& facts)
    : questions_(std::move(questions)), verdicts_(questions_.size(), Verdict::denied) {
  std::map<Kind, std::vector<std::size_t>> by_kind;
  for (std::size_t at = 0; at < questions_.size(); ++at) {
    questions_[at].name = protocol::echoed_text(questions_[at].name);
    const auto kind = kind_for(questions_[at], facts);
    if (!kind) continue;
    by_kind[*kind].push_back(at);
    verdicts_[at] = Verdict::unknown;
  }
  if (auto& existing = by_kind[Kind::all_topics]; existing.size() < listed_topics_min) {
    auto& named = by_kind[Kind::named_topics];
    named.insert(named.end(), existing.begin(), existing.end());
    existing.clear();
  }
  for (auto& [kind, asked] : by_kind) add_probes(kind, std::move(asked), names_per_probe(kind));
}

// Kafka rejects a request that names a resource twice.
void Plan::add_probes(Kind kind, std::vector<std::size_t> asked, std::size_t names_max) {
  const auto name_of = [this](std::size_t at) -> std::string_view { return questions_[at].name; };
  std::ranges::sort(asked, {}, name_of);
  for (auto next = asked.begin(); next != asked.end();) {
    const auto first = next;
    Names names;
    for (; next != asked.end(); ++next) {
      if (!names.empty() && names.back() == name_of(*next)) continue;
      if (names.size() == names_max) break;
      names.push_back(name_of(*next));
    }
    probes_.push_back(probe_for(kind, names));
    subjects_.push_back({kind, {first, next}, names.size()});
  }
}

void Plan::read(std::size_t probe, protocol::Bytes response) {
  const Subject& subject = subjects_.at(probe);
  const Results results = results_in(subject.kind, response);
  Subject undecided{subject.kind, {}, subject.names};
  for (const std::size_t at : subject.questions) {
    const Question& question = questions_[at];
    const Result result = results.of(question.name);
    verdicts_[at] = verdict_of(subject.kind, question.operation, result);
    const bool is_hidden =
        (subject.kind == Kind::named_topics || subject.kind == Kind::all_topics) &&
        result.error == Error::topic_authorization_failed;
    if (is_hidden && question.operation == Operation::read) hidden_reads_.push_back(at);
    if (verdicts_[at] == Verdict::unknown) undecided.questions.push_back(at);
  }
  if (subject.names > 1 && subject.kind != Kind::all_topics && !undecided.questions.empty()) {
    undecided_.push_back(std::move(undecided));
  }
}

bool Plan::extend() {
  if (hidden_reads_.empty() && undecided_.empty()) return false;
  // Three rounds isolate one name of a full batch.
  constexpr std::size_t parts = 10;
  for (Subject& rest : std::exchange(undecided_, {})) {
    add_probes(rest.kind, std::move(rest.questions), (rest.names + parts - 1) / parts);
  }
  for (const std::size_t at : hidden_reads_) verdicts_[at] = Verdict::unknown;
  add_probes(Kind::topic_read, std::exchange(hidden_reads_, {}), names_per_probe_max);
  return true;
}

Probe group_configs_probe() { return configs_probe(group_config_type, {invented_name}); }

std::optional<bool> has_group_configs(protocol::Bytes response) {
  const Error error = config_results(response).of(invented_name).error;
  if (error == Error::invalid_request) return false;
  if (error == Error::none || error == Error::group_authorization_failed) return true;
  return std::nullopt;
}

Probe login_probe() {
  return probe_of(protocol::MetadataRequest{.allow_auto_topic_creation = false});
}

// Before a login, Kafka gives a well-formed response that lists nothing.
bool confirms_login(protocol::Bytes response) {
  const auto metadata = decoded<protocol::MetadataResponse>(response);
  return metadata && !metadata->brokers.empty();
}

}  // namespace muster::gateway::probes
