#include "service/node_description.hpp"

#include "config/listener_settings.hpp"
#include "runtime/call_reply.hpp"

#include <muster/protocol/messages/describe_log_dirs_request.hpp>
#include <muster/protocol/messages/describe_log_dirs_response.hpp>

namespace muster::host {
namespace {

void append_to_list(std::string& list, std::string_view item) {
  if (!list.empty()) list += ',';
  list += item;
}

void set_log_dirs(NodeConfigs& configs, std::string value) {
  configs.set("log.dirs",
              {std::move(value), NodeConfig::Type::list, "The directories that hold topic data."});
}

}  // namespace

void describe_node(NodeConfigs& configs, std::int32_t node_id,
                   std::span<const BoundListener> listeners) {
  std::string bound;
  std::string advertised;
  std::string protocols;
  for (const BoundListener& listener : listeners) {
    const std::string& name = listener.config.name;
    append_to_list(bound,
                   name + "://" + host_and_port({listener.config.bind.host, listener.bound.port}));
    append_to_list(advertised, name + "://" + host_and_port(listener.advertised));
    append_to_list(protocols, name + ":" + listener_text(listener.config, "security"));
  }
  using Type = NodeConfig::Type;
  configs.set("broker.id", {std::to_string(node_id), Type::int32, "The same as node.id."});
  configs.set("listeners", {bound, Type::list, "The addresses that this host listens on."});
  configs.set("advertised.listeners", {advertised, Type::list, "The addresses given to clients."});
  configs.set("listener.security.protocol.map",
              {protocols, Type::string, "The security protocol of each listener."});
}

void describe_log_dirs(NodeConfigs& configs, Caller& caller,
                       const std::filesystem::path& data_dir) {
  std::error_code ignored;
  set_log_dirs(configs, std::filesystem::absolute(data_dir, ignored).string());

  static constexpr std::int16_t version = 2;
  protocol::DescribeLogDirsRequest request;
  request.topics.emplace();  // null would list every partition
  const auto done = [&configs](OwnedAnswer answer) {
    answer.join();
    const auto response = protocol::decode<protocol::DescribeLogDirsResponse>(answer.body, version);
    if (!response || response->results.empty()) return;
    std::string directories;
    for (const auto& result : response->results) append_to_list(directories, result.log_dir);
    set_log_dirs(configs, std::move(directories));
  };
  caller.call(internal_call(request, version), {std::make_shared<CallReply>(done), 0});
}

}  // namespace muster::host
