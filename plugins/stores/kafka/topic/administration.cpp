#include "topic/administration.hpp"

#include <muster/protocol/messages/delete_topics_request.hpp>
#include <muster/protocol/messages/delete_topics_response.hpp>
#include <muster/protocol/messages/describe_configs_request.hpp>
#include <muster/protocol/messages/describe_configs_response.hpp>

#include "topic/error_texts.hpp"

namespace muster::kafka_store {
namespace {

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

constexpr std::int8_t topic_resource = 2;
constexpr std::int8_t broker_resource = 4;

// `explain` turns the resource's error code and message into a failure.
template <class Explain>
void read_configs(client::Cluster& cluster, std::int32_t node, std::int8_t type, std::string name,
                  Explain explain,
                  std::move_only_function<void(client::Result<TopicConfigs>)> done) {
  using Request = protocol::DescribeConfigsRequest;
  using Response = protocol::DescribeConfigsResponse;
  const auto write = [type, name = std::move(name)](std::int16_t version, protocol::Buffer& out) {
    Request request;
    request.resources.push_back({type, name, std::nullopt});
    protocol::encode(request, version, out);
  };
  client::ask<Response>(cluster, node, {Request::api_key, 1, 4, write},
                        [explain = std::move(explain),
                         done = std::move(done)](const client::Result<Response>& response) mutable {
                          if (!response) return done(std::unexpected(response.error()));
                          if (response->results.empty())
                            return done(topic_left_out(Request::api_key));
                          const auto& result = response->results.front();
                          if (result.error_code != 0)
                            return done(explain(result.error_code, result.error_message));
                          TopicConfigs configs;
                          for (const auto& config : result.configs) {
                            if (config.value) configs.emplace(config.name, *config.value);
                          }
                          done(std::move(configs));
                        });
}

}  // namespace

client::Result<void> judge_settings(const std::string& topic, const TopicConfigs& configs,
                                    std::size_t replicas) {
  std::string problems;
  std::string fixes;
  for (const TopicRule& rule : topic_rules(replicas)) {
    if (rule.accepts(configs)) continue;
    problems += rule.danger(configs) + "; ";
    fixes += sdk::text(fixes.empty() ? "" : ",", rule.name, '=', rule.values.front());
  }
  if (problems.empty()) return {};
  return client::fail(
      client::Cause::settings,
      sdk::text("the topic ", topic, " has unsafe settings: ", problems,
                "fix that with kafka-configs.sh --bootstrap-server BROKER --alter --topic ", topic,
                " --add-config ", fixes));
}

void read_settings(client::Cluster& cluster, const std::string& topic,
                   std::move_only_function<void(client::Result<TopicConfigs>)> done) {
  const auto explain = [topic](std::int16_t code, std::optional<std::string_view> message) {
    return topic_failure("read the settings of", "DESCRIBE_CONFIGS", topic, code, message);
  };
  read_configs(cluster, client::any_node, topic_resource, topic, explain, std::move(done));
}

void read_offsets_replicas(client::Cluster& cluster, std::int32_t node,
                           std::move_only_function<void(client::Result<std::int64_t>)> done) {
  const auto explain = [](std::int16_t code, std::optional<std::string_view> message) {
    const protocol::Error error{code};
    return client::fail(
        protocol::retriable(error) ? client::Cause::unreachable : client::Cause::settings,
        error == protocol::Error::cluster_authorization_failed
            ? "the service principal lacks DESCRIBE_CONFIGS on the cluster"
            : error_text(code, message));
  };
  read_configs(cluster, node, broker_resource, sdk::text(node), explain,
               [done = std::move(done)](const client::Result<TopicConfigs>& configs) mutable {
                 if (!configs) return done(std::unexpected(configs.error()));
                 done(config_number(*configs, "offsets.topic.replication.factor").value_or(1));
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
