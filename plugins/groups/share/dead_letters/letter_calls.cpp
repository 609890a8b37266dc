#include "dead_letters/letter_calls.hpp"

#include <muster/protocol/codec.hpp>
#include <muster/protocol/messages/create_topics_request.hpp>
#include <muster/protocol/messages/create_topics_response.hpp>
#include <muster/protocol/messages/describe_configs_request.hpp>
#include <muster/protocol/messages/describe_configs_response.hpp>
#include <muster/protocol/messages/produce_request.hpp>
#include <muster/protocol/messages/produce_response.hpp>

#include <charconv>

namespace muster::share {
namespace {

using protocol::CreateTopicsRequest;
using protocol::CreateTopicsResponse;
using protocol::DescribeConfigsRequest;
using protocol::DescribeConfigsResponse;
using protocol::Error;
using protocol::ProduceRequest;
using protocol::ProduceResponse;

constexpr std::string_view takes_letters = "errors.deadletterqueue.group.enable";
constexpr std::string_view max_message_bytes = "max.message.bytes";
constexpr std::int8_t topic_resource = 2;
constexpr std::int16_t all_replicas = -1;
constexpr std::int32_t produce_timeout_ms = 30'000;

// Versions that Kafka 3.2 and later all have.
constexpr std::int16_t version_of(std::int16_t api_key) {
  switch (api_key) {
    case ProduceRequest::api_key: return 9;
    case CreateTopicsRequest::api_key: return 7;
    default: return 4;  // DescribeConfigs
  }
}

template <class Message>
LetterRequest to_request(const Message& message) {
  LetterRequest request{Message::api_key, version_of(Message::api_key), {}};
  protocol::encode(message, request.version, request.body);
  return request;
}

// An answer, and the bytes that it points into.
template <class Message>
class Answer {
 public:
  explicit Answer(const sdk::Reply& reply) : error_(static_cast<Error>(reply.kafka_error())) {
    for (const sdk::Bytes part : reply.parts())
      bytes_.insert(bytes_.end(), part.begin(), part.end());
    if (error_ != Error::none) return;
    auto message = protocol::decode<Message>(bytes_, version_of(Message::api_key));
    if (message) message_ = *std::move(message);
    if (!message) error_ = Error::unknown_server_error;
  }
  Answer(const Answer&) = delete;
  Answer& operator=(const Answer&) = delete;
  ~Answer() = default;

  // That there is no answer at all.
  [[nodiscard]] Error error() const { return error_; }
  const Message* operator->() const { return &message_; }

 private:
  Error error_;
  protocol::Buffer bytes_;
  Message message_{};
};

}  // namespace

LetterRequest describe_letter_topic(std::string_view topic) {
  DescribeConfigsRequest request;
  auto& resource = request.resources.emplace_back();
  resource.resource_type = topic_resource;
  resource.resource_name = topic;
  resource.configuration_keys.emplace({takes_letters, max_message_bytes});
  return to_request(request);
}

std::expected<LetterTopic, Error> read_letter_topic(const sdk::Reply& reply) {
  const Answer<DescribeConfigsResponse> answer(reply);
  if (answer.error() != Error::none) return std::unexpected(answer.error());
  if (answer->results.empty()) return std::unexpected(Error::unknown_server_error);
  const auto& result = answer->results.front();
  if (result.error_code != 0) return std::unexpected(static_cast<Error>(result.error_code));
  LetterTopic topic;
  for (const auto& config : result.configs) {
    const std::string_view value = config.value.value_or(std::string_view());
    if (config.name == takes_letters) topic.takes_letters = value == "true";
    if (config.name == max_message_bytes) {
      std::from_chars(value.data(), value.data() + value.size(), topic.max_batch_bytes);
    }
  }
  return topic;
}

LetterRequest create_letter_topic(std::string_view name, bool enables) {
  CreateTopicsRequest request;
  auto& topic = request.topics.emplace_back();
  topic.name = name;
  topic.num_partitions = -1;
  topic.replication_factor = -1;
  if (enables) topic.configs.push_back({takes_letters, "true"});
  topic.configs.push_back({"message.timestamp.type", "CreateTime"});
  return to_request(request);
}

Error read_creation(const sdk::Reply& reply) {
  const Answer<CreateTopicsResponse> answer(reply);
  if (answer.error() != Error::none) return answer.error();
  if (answer->topics.empty()) return Error::unknown_topic_or_partition;
  return static_cast<Error>(answer->topics.front().error_code);
}

LetterRequest produce_letters(std::string_view topic, std::int32_t partition,
                              protocol::Bytes batch) {
  ProduceRequest request;
  request.acks = all_replicas;
  request.timeout_ms = produce_timeout_ms;
  auto& data = request.topic_data.emplace_back();
  data.name = topic;
  data.partition_data.push_back({partition, batch});
  return to_request(request);
}

Error read_production(const sdk::Reply& reply) {
  const Answer<ProduceResponse> answer(reply);
  if (answer.error() != Error::none) return answer.error();
  if (answer->responses.empty() || answer->responses.front().partition_responses.empty()) {
    return Error::unknown_server_error;
  }
  return static_cast<Error>(answer->responses.front().partition_responses.front().error_code);
}

}  // namespace muster::share
