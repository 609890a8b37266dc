#include "service/config_resources.hpp"

#include <algorithm>

#include <acls/binding.hpp>
#include <muster/protocol/errors.hpp>
#include <muster/protocol/messages/list_config_resources_request.hpp>
#include <muster/protocol/messages/list_config_resources_response.hpp>

namespace muster::gateway {
namespace {

using ResourceList = protocol::ListConfigResourcesResponse;

constexpr std::int8_t topic_type = 2, broker_type = 4, logger_type = 8, client_metrics_type = 16;
constexpr std::int8_t listed_types[] = {topic_type, broker_type, logger_type, client_metrics_type};

void send_list(const ResourceList& list, std::int16_t version, sdk::Answer& answer) {
  answer.owned(encode_message(list, version));
}

// Adds the brokers and topics, in Kafka's order, to what an older broker has listed.
void complete_list(ResourceList list, const std::vector<std::int8_t>& types,
                   const client::Topology& topology, std::int16_t version, sdk::Answer& answer) {
  const auto asks_for = [&](std::int8_t type) {
    return types.empty() ? version > 0 || type == client_metrics_type
                         : std::ranges::count(types, type) != 0;
  };
  // A broker with ZooKeeper has no subscriptions, and says so with this error.
  constexpr auto unsupported = protocol::code(protocol::Error::unsupported_version);
  if (!asks_for(client_metrics_type) || list.error_code == unsupported) list = {};
  const auto is_listed = [](std::int8_t type) {
    return std::ranges::count(listed_types, type) != 0;
  };
  if (!std::ranges::all_of(types, is_listed)) list = {.error_code = unsupported};
  if (list.error_code != 0) return send_list(list, version, answer);
  std::vector<std::string> nodes;
  nodes.reserve(topology.brokers.size());
  for (const auto& [node, broker] : topology.brokers) nodes.push_back(std::to_string(node));
  for (const std::int8_t type : {logger_type, broker_type}) {
    if (!asks_for(type)) continue;
    for (const std::string& node : nodes) list.config_resources.push_back({node, type});
  }
  if (asks_for(topic_type)) {
    for (const auto& [name, topic] : topology.topics) {
      list.config_resources.push_back({name, topic_type});
    }
  }
  send_list(list, version, answer);
}

}  // namespace

void list_config_resources(ServiceClient& upstream, sdk::Bytes body, std::int16_t version,
                           bool allowed, sdk::Answer answer) {
  const auto asked = protocol::decode<protocol::ListConfigResourcesRequest>(body, version);
  if (!asked) return answer.close();
  if (!allowed) {
    return send_list({.error_code = protocol::code(protocol::Error::cluster_authorization_failed)},
                     version, answer);
  }
  upstream.call(
      client::any_node, client::cluster_call(*asked, 0, version),
      [&upstream, version, types = asked->resource_types,
       answer = std::move(answer)](const client::CallResult& result) mutable {
        const auto topology = upstream.routes().topology();
        if (!result && result.error().cause == client::Cause::too_old) {
          return complete_list({}, types, *topology, version, answer);
        }
        if (!result) return answer.close();
        auto list = protocol::decode<ResourceList>(result->body(), result->version);
        if (!list) return answer.close();
        using enum protocol::Error;
        if (list->error_code == code(cluster_authorization_failed)) {
          upstream.rights().denied({sdk::Operation::describe_configs, sdk::Resource::cluster,
                                    std::string(acls::cluster_name)});
          list->error_code = code(unknown_server_error);
        }
        if (result->version == version) return send_list(*list, version, answer);
        complete_list(std::move(*list), types, *topology, version, answer);
      });
}

}  // namespace muster::gateway
