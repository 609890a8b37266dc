// Creating internal topics. [shard]
#include "topology/internal_topics.hpp"

#include <common/parse.hpp>
#include <muster/protocol/codec.hpp>
#include <muster/protocol/messages/create_partitions_request.hpp>
#include <muster/protocol/messages/create_partitions_response.hpp>
#include <muster/protocol/messages/create_topics_request.hpp>
#include <muster/protocol/messages/create_topics_response.hpp>

#include <algorithm>
#include <map>

namespace muster::streams {
namespace {

using protocol::CreatePartitionsRequest;
using protocol::CreatePartitionsResponse;
using protocol::CreateTopicsRequest;
using protocol::CreateTopicsResponse;
using protocol::Error;
using TopicNames = std::vector<std::string_view>;

constexpr std::int32_t creation_timeout_ms = 30'000;
constexpr std::string_view cluster_name = "kafka-cluster";

// The partitions that the topic has after the next request.
std::int32_t next_count(const InternalTopic& topic) {
  return std::min(topic.partitions, topic.created + creation_step);
}

// The first of the `wanted` topics, as far as they fit one request. See `creation_step`. Either all
// are new, or all are unfinished.
std::vector<const InternalTopic*> next_batch(const std::vector<InternalTopic>& topics,
                                             const auto& wanted) {
  constexpr std::int64_t max_records = 10'000;
  std::vector<const InternalTopic*> batch;
  std::int64_t records = 0;
  for (const InternalTopic& topic : topics) {
    if (!wanted(topic)) continue;
    if (!batch.empty() && (topic.created == 0) != (batch.front()->created == 0)) continue;
    records += 1 + std::ssize(topic.configs) + next_count(topic) - topic.created;
    if (!batch.empty() && records > max_records) break;
    batch.push_back(&topic);
  }
  return batch;
}

// Views into the topic.
CreateTopicsRequest::CreatableTopic to_creatable(const InternalTopic& topic) {
  CreateTopicsRequest::CreatableTopic out;
  out.name = topic.name;
  out.num_partitions = next_count(topic);
  out.replication_factor =
      topic.replication_factor == 0 ? std::int16_t{-1} : topic.replication_factor;
  for (const auto& [name, value] : topic.configs) out.configs.push_back({name, value});
  return out;
}

bool is_under_way(const Draft& draft, const InternalTopic& topic) {
  const Creation* known = draft.creation(topic.name);
  return known != nullptr &&
         (known->token != 0 || known->expires_ms > draft.context.monotonic_ms());
}

template <class Request>
void send(Draft& draft, const TopicCreation& creation, Request& request) {
  request.timeout_ms = creation_timeout_ms;
  draft.call({creation.token, Request::api_key, Request::max_version,
              encode_message(request, Request::max_version), std::string(creation.client_id)});
}

// Sends one request, and leaves the other topics to later heartbeats.
void ask(Draft& draft, const TopicCreation& creation) {
  const auto is_due = [&](const InternalTopic& topic) { return !is_under_way(draft, topic); };
  CreateTopicsRequest create;
  CreatePartitionsRequest grow;
  for (const InternalTopic* topic : next_batch(creation.topics, is_due)) {
    if (topic->created == 0) {
      create.topics.push_back(to_creatable(*topic));
    } else {
      grow.topics.push_back({topic->name, next_count(*topic), std::nullopt});
    }
    draft.put_creation(topic->name, Creation{creation.token, {}, 0, topic->created != 0});
  }
  if (!create.topics.empty()) send(draft, creation, create);
  if (!grow.topics.empty()) send(draft, creation, grow);
}

template <class Response>
Response decode_creation(const protocol::Buffer& body) {
  auto decoded = protocol::decode<Response>(body, Response::max_version);
  if (!decoded) throw sdk::Failure(MUSTER_CORRUPT, std::string(decoded.error().what));
  return std::move(*decoded);
}

// Reads the response of either API as that of CreateTopics. It views `body`.
CreateTopicsResponse read_results(const Group& group, std::uint64_t token,
                                  const protocol::Buffer& body) {
  const bool grows = std::ranges::any_of(group.creations, [&](const auto& entry) {
    return entry.second.token == token && entry.second.grows;
  });
  if (!grows) return decode_creation<CreateTopicsResponse>(body);
  const auto grown = decode_creation<CreatePartitionsResponse>(body);
  CreateTopicsResponse response;
  for (const auto& result : grown.results) {
    auto& topic = response.topics.emplace_back();
    topic.name = result.name;
    topic.error_code = result.error_code;
    topic.error_message = result.error_message;
  }
  return response;
}

std::string text_of(Error error, const std::optional<std::string_view>& message) {
  if (message && !message->empty()) return std::string(*message);
  const std::string_view known = protocol::name(error);
  return known.empty() ? sdk::text("error ", static_cast<std::int16_t>(error)) : std::string(known);
}

std::int64_t error_expires_ms(const Draft& draft) {
  return draft.context.monotonic_ms() +
         2 * std::int64_t{draft.context.settings.heartbeat_interval_ms(draft.group_id)};
}

// A failure that may pass, such as a timeout, is no obstacle.
std::string obstacle_in(const CreateTopicsResponse& response) {
  constexpr Error lasting[] = {Error::invalid_replication_factor,
                               Error::invalid_partitions,
                               Error::invalid_config,
                               Error::invalid_topic_exception,
                               Error::policy_violation,
                               Error::topic_authorization_failed};
  for (const auto& result : response.topics) {
    const auto error = static_cast<Error>(result.error_code);
    if (std::ranges::count(lasting, error) == 0) continue;
    return sdk::text("The internal topic ", result.name,
                     " cannot be created: ", text_of(error, result.error_message));
  }
  return {};
}

}  // namespace

TopicNames forbidden_topics(const Draft& draft, const TopicCreation& creation) {
  const sdk::Host& host = draft.context.host;
  TopicNames out;
  if (host.allowed(creation.asked_by, sdk::Operation::create, sdk::Resource::cluster,
                   cluster_name)) {
    return out;
  }
  for (const InternalTopic& topic : creation.topics) {
    if (!host.allowed(creation.asked_by, sdk::Operation::create, sdk::Resource::topic,
                      topic.name)) {
      out.push_back(topic.name);
    }
  }
  return out;
}

void validate_topics(Draft& draft, const TopicCreation& creation) {
  CreateTopicsRequest request;
  request.validate_only = true;
  for (const InternalTopic* topic : next_batch(creation.topics, [](const auto&) { return true; })) {
    request.topics.push_back(to_creatable(*topic));
  }
  send(draft, creation, request);
}

void create_topics(Draft& draft, const TopicCreation& creation, std::vector<Status>& statuses) {
  if (creation.topics.empty()) return;
  if (const TopicNames names = forbidden_topics(draft, creation); !names.empty()) {
    return add_unauthorized(statuses, names);
  }
  std::vector<std::pair<std::string_view, std::string_view>> errors;
  for (const InternalTopic& topic : creation.topics) {
    const Creation* known = draft.creation(topic.name);
    if (known == nullptr || known->token != 0 ||
        known->expires_ms <= draft.context.monotonic_ms()) {
      continue;
    }
    errors.emplace_back(topic.name, known->error);
  }
  add_creation_errors(statuses, errors);
  ask(draft, creation);
}

bool waits_for(const Group& group, std::uint64_t token) {
  return std::ranges::any_of(group.creations,
                             [&](const auto& entry) { return entry.second.token == token; }) ||
         std::ranges::any_of(group.waiting_instances,
                             [&](const auto& entry) { return entry.second.check_token == token; });
}

void note_created(Draft& draft, std::uint64_t token, const sdk::Reply& reply) {
  const Error failed = static_cast<Error>(reply.kafka_error());
  const protocol::Buffer body = groups::joined_body(reply);
  const CreateTopicsResponse response =
      failed == Error::none ? read_results(draft.group, token, body) : CreateTopicsResponse();
  for (const auto& [id, instance] : draft.group.waiting_instances) {
    if (instance.check_token != token) continue;
    WaitingInstance checked = instance;
    checked.check_token = 0;
    checked.obstacle = obstacle_in(response);
    draft.put_instance(id, std::move(checked));
  }
  std::map<std::string_view, const CreateTopicsResponse::CreatableTopicResult*> results;
  for (const auto& result : response.topics) results.emplace(result.name, &result);
  std::string first_failure;
  std::size_t failures = 0;
  for (const auto& [topic, creation] : draft.group.creations) {
    if (creation.token != token) continue;
    const auto found = results.find(topic);
    const bool is_told = found != results.end();
    const auto* result = is_told ? found->second : nullptr;
    const Error error = is_told ? static_cast<Error>(result->error_code) : failed;
    // Somebody else was faster: the metadata will say so.
    const Error if_done = creation.grows ? Error::invalid_partitions : Error::topic_already_exists;
    if (error == Error::none || error == if_done) {
      draft.put_creation(topic, std::nullopt);
      continue;
    }
    std::string text =
        text_of(error, is_told ? result->error_message : std::optional<std::string_view>());
    if (failures++ == 0) first_failure = sdk::text(topic, " could not be created: ", text);
    draft.put_creation(topic, Creation{0, std::move(text), error_expires_ms(draft)});
  }
  if (failures == 0) return;
  draft.context.host.warn(
      "group ", draft.group_id, ": topic ", first_failure,
      failures == 1 ? "" : sdk::text(" (", failures - 1, " more topics have failed too)"));
}

}  // namespace muster::streams
