#include "author/live_check/samples.hpp"

#include "author/offline/json_input.hpp"

#include <muster/protocol/apis.hpp>
#include <muster/protocol/layout.hpp>
#include <muster/protocol/writer.hpp>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <memory>

namespace muster::host::live_check {
namespace {

using offline::JsonInput;
using protocol::FieldLayout;

constexpr std::string_view kafka_requests = R"([
{"api": "JoinGroup", "body": {"GroupId": "classic", "GroupInstanceId": "a", "ProtocolType": "check",
  "SessionTimeoutMs": 30000, "RebalanceTimeoutMs": 30000, "Protocols": [{"Name": "p"}]}},
{"api": "SyncGroup", "body": {"GroupId": "classic", "GenerationId": 1, "MemberId": "$member",
  "ProtocolType": "check", "ProtocolName": "p",
  "Assignments": [{"MemberId": "$member", "Assignment": "all"}]}},
{"api": "Heartbeat", "body": {"GroupId": "classic", "GenerationId": 1, "MemberId": "$member"}},
{"api": "LeaveGroup", "body": {"GroupId": "classic", "MemberId": "$member",
  "Members": [{"MemberId": "$member"}]}},

{"api": "ConsumerGroupHeartbeat", "body": {"GroupId": "consumer", "MemberId": "a",
  "RebalanceTimeoutMs": 30000, "SubscribedTopicNames": ["check"], "TopicPartitions": []}},
{"api": "ConsumerGroupHeartbeat", "connection": 2, "body": {"GroupId": "consumer", "MemberId": "b",
  "RebalanceTimeoutMs": 30000, "SubscribedTopicNames": ["check"], "TopicPartitions": []}},
{"api": "ConsumerGroupHeartbeat", "body": {"GroupId": "consumer", "MemberId": "a", "MemberEpoch": -1}},
{"api": "ConsumerGroupHeartbeat", "connection": 2,
  "body": {"GroupId": "consumer", "MemberId": "b", "MemberEpoch": -1}},

{"api": "ShareGroupHeartbeat",
  "body": {"GroupId": "share", "MemberId": "a", "SubscribedTopicNames": ["check"]}},
{"api": "ShareGroupHeartbeat", "body": {"GroupId": "share", "MemberId": "a", "MemberEpoch": -1}},

{"api": "StreamsGroupHeartbeat", "body": {"GroupId": "streams", "MemberId": "a", "ProcessId": "p",
  "RebalanceTimeoutMs": 30000, "ActiveTasks": [], "StandbyTasks": [], "WarmupTasks": [],
  "Topology": {"Subtopologies": [{"SubtopologyId": "0", "SourceTopics": ["check"]}]}}},
{"api": "StreamsGroupHeartbeat", "body": {"GroupId": "streams", "MemberId": "a", "MemberEpoch": -1}},

{"api": "OffsetCommit", "version": 8, "body": {"GroupId": "offsets", "GenerationIdOrMemberEpoch": -1,
  "Topics": [{"Name": "check", "Partitions": [{"CommittedOffset": 1}, {"PartitionIndex": 1}]}]}},
{"api": "OffsetCommit", "version": 8, "body": {"GroupId": "offsets", "GenerationIdOrMemberEpoch": -1,
  "Topics": [{"Name": "check", "Partitions": [{"CommittedOffset": 2}]}]}},
{"api": "OffsetDelete", "body": {"GroupId": "offsets",
  "Topics": [{"Name": "check", "Partitions": [{"PartitionIndex": 1}]}]}},

{"api": "InitProducerId", "version": 2, "body": {"TransactionalId": "t", "TransactionTimeoutMs": 30000}},
{"api": "InitProducerId", "version": 2, "body": {"TransactionalId": "t", "TransactionTimeoutMs": 20000}}
])";

class BodyWriter {
 public:
  BodyWriter(Buffer& out, std::int16_t version, const std::string& member)
      : out_(out), version_(version), member_(member) {}

  // A private API has no schema, so each value states its type.
  void write_values(const JsonInput& values) {
    for (const JsonInput& value : values.items()) {
      if (value.value().is_string()) {
        out_.write_string(text(value), false);
        continue;
      }
      value.allow_keys("a string or a typed value",
                       {"int8", "int16", "int32", "int64", "compact", "raw"});
      if (value.value().size() != 1) value.expected("one type with its value");
      const auto [type, typed] = value.entries().front();
      if (type == "compact") {
        out_.write_string(text(typed), true);
      } else if (type == "raw") {
        out_.write_raw(bytes(typed));
      } else {
        write_number(typed, std::stoi(type.substr(3)) / 8);
      }
    }
  }

  void write_struct(const protocol::StructLayout& layout, const std::optional<JsonInput>& object) {
    std::vector<std::string> names;
    for (const FieldLayout& field : layout.fields) {
      if (field.tag >= 0) continue;
      const std::string& name = names.emplace_back(field.name);
      if (field.versions.contains(version_)) {
        write_field(field,
                    object && object->value().is_object() ? object->find(name) : std::nullopt);
      }
    }
    if (object) object->allow_keys("a struct", names);
    if (layout.flexible.contains(version_)) out_.write_uvarint(0);
  }

 private:
  void write_field(const FieldLayout& field, const std::optional<JsonInput>& value) {
    const bool compact = field.flexible.contains(version_);
    if (field.nullable.contains(version_)) {
      if (!field.array && field.kind == FieldLayout::Kind::structure) {
        out_.write_presence(value.has_value(), false);
      } else if (!value && !field.array && field.kind == FieldLayout::Kind::string) {
        out_.write_nullable_string(std::nullopt, compact);
      } else if (!value) {
        out_.write_null_count(compact);
      }
      if (!value) return;
    }
    if (!field.array) return write_element(field, value);
    const auto items = value ? value->items() : std::vector<JsonInput>();
    out_.write_count(items.size(), compact);
    for (const JsonInput& item : items) write_element(field, item);
  }

  void write_element(const FieldLayout& field, const std::optional<JsonInput>& value) {
    const bool compact = field.flexible.contains(version_);
    switch (field.kind) {
      case FieldLayout::Kind::structure: return write_struct(*field.structure, value);
      case FieldLayout::Kind::string: return out_.write_string(value ? text(*value) : "", compact);
      case FieldLayout::Kind::fixed:
        return value ? write_number(*value, field.width) : out_.write_raw(Buffer(field.width));
      default: return out_.write_bytes(value ? bytes(*value) : Buffer(), compact);
    }
  }

  void write_number(const JsonInput& value, int width) {
    if (width > 8) value.fail("a UUID cannot be given; use a version with topic names");
    const std::int64_t most = INT64_MAX >> (64 - 8 * width);
    const std::int64_t number =
        value.value().is_boolean() ? std::int64_t{value.boolean()} : value.integer(-most - 1, most);
    while (width-- > 0) out_.write_int8(static_cast<std::int8_t>(number >> (8 * width)));
  }

  [[nodiscard]] std::string text(const JsonInput& value) const {
    if (value.text().size() > protocol::max_string_size) value.fail("the string is too long");
    return value.text() == "$member" ? member_ : value.text();
  }

  static Buffer bytes(const JsonInput& value) {
    if (value.value().is_string()) {
      const std::string given = value.text();
      return {given.begin(), given.end()};
    }
    Buffer all;
    for (const JsonInput& item : value.items()) {
      all.push_back(static_cast<std::uint8_t>(item.integer(0, UINT8_MAX)));
    }
    return all;
  }

  protocol::Writer out_;
  std::int16_t version_;
  const std::string& member_;
};

std::int16_t read_api(const JsonInput& api) {
  if (!api.value().is_string()) return static_cast<std::int16_t>(api.integer(0, INT16_MAX));
  for (const protocol::ApiInfo& known : protocol::all_apis()) {
    if (known.name == api.text()) return known.key;
  }
  api.expected("an API key or the name of one of Kafka's APIs");
}

Sample read_sample(const JsonInput& item, const std::shared_ptr<const nlohmann::json>& document) {
  item.allow_keys("a request", {"api", "version", "body", "connection", "await", "pause_ms"});
  Sample sample;
  sample.api_key = read_api(item.at("api"));
  if (const auto given = item.find("version")) {
    sample.version = static_cast<std::int16_t>(given->integer(0, INT16_MAX));
  }
  if (const auto given = item.find("connection")) {
    sample.connection = static_cast<std::uint64_t>(given->integer(1, INT32_MAX));
  }
  if (const auto given = item.find("await")) sample.awaits_response = given->boolean();
  if (const auto given = item.find("pause_ms")) sample.pause_ms = given->integer(0, 60'000);
  const protocol::StructLayout* const layout = protocol::request_layout(sample.api_key);
  // `document` keeps alive what `body` points into.
  sample.body = [document, layout, body = item.at("body")](std::int16_t version,
                                                           const std::string& member) {
    Buffer out;
    if (layout != nullptr && body.value().is_object()) {
      BodyWriter(out, version, member).write_struct(*layout, body);
    } else {
      BodyWriter(out, version, member).write_values(body);
    }
    return out;
  };
  // This finds the body's mistakes before a host starts.
  sample.body(sample.version.value_or(layout != nullptr ? layout->versions.last : std::int16_t{0}),
              {});
  return sample;
}

}  // namespace

std::expected<std::vector<Sample>, std::string> read_samples(std::string_view text) {
  try {
    const auto document = std::make_shared<const nlohmann::json>(offline::parse_json(text));
    std::vector<Sample> samples;
    for (const JsonInput& item : JsonInput(*document).items()) {
      samples.push_back(read_sample(item, document));
    }
    return samples;
  } catch (const offline::InputError& error) {
    return std::unexpected(error.what());
  }
}

std::vector<Sample> kafka_samples() { return read_samples(kafka_requests).value(); }

std::string api_name(std::int16_t key) {
  const protocol::ApiInfo* const api = protocol::find_api(key);
  return api != nullptr ? std::string(api->name) : "API " + std::to_string(key);
}

}  // namespace muster::host::live_check
