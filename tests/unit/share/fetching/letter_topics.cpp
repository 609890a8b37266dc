#include "letter_topics.hpp"

#include <muster/protocol/codec.hpp>
#include <muster/protocol/messages/create_topics_request.hpp>
#include <muster/protocol/messages/create_topics_response.hpp>
#include <muster/protocol/messages/describe_configs_request.hpp>
#include <muster/protocol/messages/describe_configs_response.hpp>
#include <muster/protocol/messages/produce_request.hpp>
#include <muster/protocol/messages/produce_response.hpp>
#include <muster/protocol/record_batch.hpp>
#include <muster/sdk/metadata.hpp>

#include <stdexcept>
#include <utility>

namespace muster::share {
namespace {

using protocol::Buffer;

constexpr std::int16_t unknown_topic_or_partition = 3;
constexpr std::int16_t invalid_config = 40;
constexpr std::string_view enabling_config = "errors.deadletterqueue.group.enable";

template <class Message>
Message decoded(const testing::Call& call) {
  auto message = protocol::decode<Message>(call.body, call.version);
  if (!message) throw std::logic_error("a call that cannot be read");
  return *message;
}

template <class Message>
Buffer encoded(const Message& message, const testing::Call& call) {
  Buffer body;
  protocol::encode(message, call.version, body);
  return body;
}

std::string text_of(const std::optional<protocol::Bytes>& bytes) {
  return bytes ? std::string(protocol::as_text(*bytes)) : "null";
}

// Names and order as Kafka has them.
std::string text_of(const protocol::Record& record) {
  constexpr std::string_view names[] = {"__dlq.errors.topic",          "__dlq.errors.partition",
                                        "__dlq.errors.offset",         "__dlq.errors.group",
                                        "__dlq.errors.delivery.count", "__dlq.errors.message"};
  constexpr std::string_view before[] = {"", ":", "@", " of ", " x", " "};
  const bool has_failure = record.headers.back().key == "__dlq.errors.copy.failure";
  if (record.headers.size() != std::size(names) + (has_failure ? 1 : 0)) return "other headers";
  std::string text;
  for (std::size_t i = 0; i < std::size(names); ++i) {
    if (record.headers[i].key != names[i]) return "other headers";
    text += before[i];
    text += text_of(record.headers[i].value);
  }
  if (has_failure) text += " (" + text_of(record.headers.back().value) + ')';
  if (!record.key && !record.value) return text;
  return text + ' ' + text_of(record.key) + '=' + text_of(record.value);
}

}  // namespace

void LetterTopics::add(const std::string& name, std::uint32_t partitions, const Configs& configs) {
  configs_[name] = configs;
  metadata_.put(name, {.partitions = partitions});
}

std::vector<std::string> LetterTopics::take() { return std::exchange(letters_, {}); }

std::int16_t LetterTopics::next_error() {
  if (errors.empty()) return 0;
  const std::int16_t error = errors.front();
  errors.pop_front();
  return error;
}

std::optional<Buffer> LetterTopics::answer(const testing::Call& call) {
  switch (call.api_key) {
    case protocol::DescribeConfigsRequest::api_key:
      return is_down ? std::nullopt : std::optional(describe(call));
    case protocol::CreateTopicsRequest::api_key: return create(call);
    case protocol::ProduceRequest::api_key:
      return is_silent ? std::nullopt : std::optional(produce(call));
    default: return std::nullopt;
  }
}

Buffer LetterTopics::describe(const testing::Call& call) {
  const auto request = decoded<protocol::DescribeConfigsRequest>(call);
  protocol::DescribeConfigsResponse response;
  auto& result = response.results.emplace_back();
  const auto found = configs_.find(std::string(request.resources.at(0).resource_name));
  if (found == configs_.end()) {
    result.error_code = unknown_topic_or_partition;
    return encoded(response, call);
  }
  const std::string size = std::to_string(found->second.max_message_bytes);
  for (const std::string_view key : request.resources[0].configuration_keys.value()) {
    if (is_kafka_3 && key == enabling_config) continue;
    auto& config = result.configs.emplace_back();
    config.name = key;
    if (key == enabling_config) config.value = found->second.enabled;
    if (key == "max.message.bytes") config.value = size;
  }
  return encoded(response, call);
}

Buffer LetterTopics::create(const testing::Call& call) {
  const auto request = decoded<protocol::CreateTopicsRequest>(call);
  const auto& topic = request.topics.at(0);
  protocol::CreateTopicsResponse response;
  auto& result = response.topics.emplace_back();
  result.name = topic.name;
  result.error_code = next_error();
  for (const auto& config : topic.configs) {
    if (is_kafka_3 && config.name == enabling_config) result.error_code = invalid_config;
  }
  if (result.error_code != 0) return encoded(response, call);
  std::string& text = created.emplace_back(topic.name);
  text +=
      ' ' + std::to_string(topic.num_partitions) + ' ' + std::to_string(topic.replication_factor);
  for (const auto& config : topic.configs) {
    text += ' ' + std::string(config.name) + '=' + std::string(config.value.value());
  }
  if (!hides_new_topics) add(std::string(topic.name), 1, {});
  return encoded(response, call);
}

Buffer LetterTopics::produce(const testing::Call& call) {
  if (is_kafka_3 && call.version > 11) throw std::logic_error("unsupported Produce version");
  const auto request = decoded<protocol::ProduceRequest>(call);
  const auto& data = request.topic_data.at(0);
  const auto topic = sdk::Metadata(metadata_.view()).by_name(data.name);
  protocol::ProduceResponse response;
  auto& answered = response.responses.emplace_back();
  answered.name = data.name;
  auto& result = answered.partition_responses.emplace_back();
  result.index = data.partition_data.at(0).index;
  result.error_code = topic && request.acks == -1 ? next_error() : unknown_topic_or_partition;
  if (result.error_code == 0) {
    const protocol::Bytes records = data.partition_data[0].records.value();
    write(std::string(topic->name()) + ':' + std::to_string(result.index),
          {records.begin(), records.end()});
  }
  return encoded(response, call);
}

void LetterTopics::write(const std::string& partition, const Buffer& records) {
  const auto batch = protocol::RecordBatchView::first(records);
  if (!batch || !batch->validate()) throw std::logic_error("not a batch");
  batch_sizes.push_back(batch->record_count());
  protocol::RecordReader in(batch->records(), batch->record_count());
  for (protocol::Record record; in.next(record);) {
    letters_.push_back(partition + ' ' + text_of(record));
  }
  if (!in.ok()) throw std::logic_error("records that cannot be read");
}

}  // namespace muster::share
