#include "topic/administration.hpp"

#include <algorithm>
#include <charconv>

#include <muster/protocol/messages/create_topics_request.hpp>
#include <muster/protocol/messages/create_topics_response.hpp>
#include <muster/protocol/messages/delete_topics_request.hpp>
#include <muster/protocol/messages/delete_topics_response.hpp>
#include <muster/protocol/messages/describe_configs_request.hpp>
#include <muster/protocol/messages/describe_configs_response.hpp>

#include "log/settings.hpp"
#include "topic/error_texts.hpp"

namespace muster::kafka_store {
namespace {

constexpr std::int16_t wanted_replicas = 3;
constexpr std::int32_t controller_timeout_ms = 8'000;

struct TopicRule {
  std::string_view name;
  std::string value;                // that the topic is created with
  std::string_view risk{};          // of an unsafe value; empty if every value is safe
  bool is_minimum = false;          // a larger number is safe too
  std::string_view also_safe = {};  // another safe value

  [[nodiscard]] bool accepts(std::string_view found) const {
    if (risk.empty() || found == value || (!found.empty() && found == also_safe)) return true;
    std::int64_t number = 0;
    std::from_chars(found.data(), found.data() + found.size(), number);
    return is_minimum && number >= std::stoll(value);
  }
};

std::vector<TopicRule> topic_rules(std::size_t replicas) {
  constexpr std::string_view deletes = "Kafka would delete the state of live groups";
  return {
      {"cleanup.policy", "delete", "compaction would drop acknowledged writes"},
      {"retention.ms", "-1", deletes},
      {"retention.bytes", "-1", deletes},
      {"min.insync.replicas", replicas > 1 ? "2" : "1",
       "the loss of one broker could lose acknowledged writes", true},
      {"unclean.leader.election.enable", "false", "an election could lose acknowledged writes"},
      {"max.message.bytes", sdk::text(max_record_batch_bytes), "large groups could not be stored",
       true},
      {"compression.type", "producer", "Muster could not read its writes", false, "uncompressed"},
      // The records have no time of their own.
      {"message.timestamp.type", "LogAppendTime"},
      // DeleteRecords frees whole segments only.
      {"segment.bytes", sdk::text(64 << 20)},
  };
}

// `action` completes "cannot ...", and `right` is the one that it needs.
std::unexpected<client::Failure> topic_failure(std::string_view action, std::string_view right,
                                               std::string_view topic, std::int16_t code,
                                               std::optional<std::string_view> message) {
  const protocol::Error error{code};
  if (error == protocol::Error::topic_authorization_failed) {
    return client::fail(client::Cause::settings, lack_of(right, topic));
  }
  return client::fail(
      protocol::retriable(error) ? client::Cause::unreachable : client::Cause::settings,
      sdk::text("cannot ", action, " the topic ", topic, ": ", error_text(code, message)));
}

std::unexpected<client::Failure> topic_left_out(std::int16_t api_key) {
  return std::unexpected(client::unreadable_response(api_key, "a broker"));
}

// The controller counts registered brokers, so a broker that is restarting does not cost a replica,
// as it would if this counted the brokers in Metadata.
void create_with(client::Cluster& cluster, const std::string& topic, std::uint32_t partitions,
                 std::int16_t replicas, TopicDone done) {
  using Request = protocol::CreateTopicsRequest;
  using Response = protocol::CreateTopicsResponse;
  const auto write = [=](std::int16_t version, protocol::Buffer& out) {
    const std::vector<TopicRule> rules = topic_rules(static_cast<std::size_t>(replicas));
    Request request{.timeout_ms = controller_timeout_ms};
    auto& wanted = request.topics.emplace_back();
    wanted.name = topic;
    wanted.num_partitions = static_cast<std::int32_t>(partitions);
    wanted.replication_factor = replicas;
    for (const TopicRule& rule : rules) wanted.configs.push_back({rule.name, rule.value});
    protocol::encode(request, version, out);
  };
  client::ask<Response>(
      cluster, client::any_node, {Request::api_key, 4, 7, write},
      [=, &cluster, done = std::move(done)](const client::Result<Response>& response) mutable {
        if (!response) return done(std::unexpected(response.error()));
        if (response->topics.empty()) return done(topic_left_out(Request::api_key));
        const auto& result = response->topics.front();
        const protocol::Error error{result.error_code};
        if (result.error_code == 0 || error == protocol::Error::topic_already_exists)
          return done({});
        if (error == protocol::Error::invalid_replication_factor && replicas > 1) {
          return create_with(cluster, topic, partitions, static_cast<std::int16_t>(replicas - 1),
                             std::move(done));
        }
        done(topic_failure("create", "CREATE", topic, result.error_code, result.error_message));
      });
}

client::Result<void> judge_settings(const protocol::DescribeConfigsResponse& response,
                                    const std::string& topic, std::size_t replicas) {
  if (response.results.empty()) return topic_left_out(protocol::DescribeConfigsRequest::api_key);
  const auto& result = response.results.front();
  if (result.error_code != 0) {
    return topic_failure("read the settings of", "DESCRIBE_CONFIGS", topic, result.error_code,
                         result.error_message);
  }
  std::string problems;
  std::string fixes;
  for (const TopicRule& rule : topic_rules(replicas)) {
    for (const auto& config : result.configs) {
      if (config.name != rule.name || !config.value || rule.accepts(*config.value)) continue;
      problems += sdk::text("with ", rule.name, '=', *config.value, ", ", rule.risk, "; ");
      fixes += sdk::text(fixes.empty() ? "" : ",", rule.name, '=', rule.value);
    }
  }
  if (problems.empty()) return {};
  return client::fail(
      client::Cause::settings,
      sdk::text("the topic ", topic, " has unsafe settings: ", problems,
                "fix that with kafka-configs.sh --bootstrap-server BROKER --alter --topic ", topic,
                " --add-config ", fixes));
}

}  // namespace

void create_topic(client::Cluster& cluster, const std::string& topic, std::uint32_t partitions,
                  TopicDone done) {
  create_with(cluster, topic, partitions, wanted_replicas, std::move(done));
}

void check_topic_settings(client::Cluster& cluster, const std::string& topic, std::size_t replicas,
                          TopicDone done) {
  using Request = protocol::DescribeConfigsRequest;
  using Response = protocol::DescribeConfigsResponse;
  const auto write = [topic](std::int16_t version, protocol::Buffer& out) {
    constexpr std::int8_t topic_resource = 2;
    Request request;
    request.resources.push_back({topic_resource, topic, std::nullopt});
    protocol::encode(request, version, out);
  };
  client::ask<Response>(
      cluster, client::any_node, {Request::api_key, 1, 4, write},
      [topic, replicas, done = std::move(done)](const client::Result<Response>& response) mutable {
        done(response ? judge_settings(*response, topic, replicas)
                      : std::unexpected(response.error()));
      });
}

void delete_topics(client::Cluster& cluster, std::vector<std::string> topics, TopicDone done) {
  using Request = protocol::DeleteTopicsRequest;
  using Response = protocol::DeleteTopicsResponse;
  const auto write = [topics = std::move(topics)](std::int16_t version, protocol::Buffer& out) {
    Request request{.timeout_ms = controller_timeout_ms};
    for (const std::string& topic : topics) request.topic_names.emplace_back(topic);
    protocol::encode(request, version, out);
  };
  client::ask<Response>(cluster, client::any_node, {Request::api_key, 1, 5, write},
                        [done = std::move(done)](const client::Result<Response>& response) mutable {
                          if (!response) return done(std::unexpected(response.error()));
                          constexpr auto unknown =
                              protocol::code(protocol::Error::unknown_topic_or_partition);
                          for (const auto& result : response->responses) {
                            if (result.error_code == 0 || result.error_code == unknown) continue;
                            return done(topic_failure("delete", "DELETE", result.name.value_or(""),
                                                      result.error_code, result.error_message));
                          }
                          done({});
                        });
}

}  // namespace muster::kafka_store
