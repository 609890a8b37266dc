// Dispatcher: the groups that the upstream coordinates. See docs/decisions/forwarding.md.
#include "dispatch/dispatcher.hpp"

#include "config/muster_apis.hpp"
#include "dispatch/group_selection.hpp"
#include "runtime/call_reply.hpp"
#include "runtime/permissions.hpp"

#include <muster/protocol/group_apis.hpp>
#include <muster/protocol/messages/describe_configs_request.hpp>
#include <muster/protocol/reader.hpp>
#include <muster/protocol/routed_group.hpp>

#include <base/names.hpp>

#include <algorithm>
#include <memory>
#include <utility>

namespace muster::host {
namespace {

// The three kinds of heartbeat begin with the same fields, and so do their responses.
bool is_heartbeat_of_opted_in_member(const muster_request& request,
                                     const GroupSelection& selection) {
  if (request.api_key != protocol::api::consumer_group_heartbeat &&
      request.api_key != protocol::api::share_group_heartbeat &&
      request.api_key != protocol::api::streams_group_heartbeat) {
    return false;
  }
  protocol::Reader in(from_abi(request.body));
  const std::string_view group = in.read_string(true);
  in.read_string(true);  // MemberId
  const std::int32_t epoch = in.read_int32();
  return epoch != 0 && selection.is_opted_in(group);
}

// The member may have been Muster's until its group moved or its session expired. The upstream then
// lacks its group or even its protocol, and both errors are fatal to clients.
ReplyTo rejoin_if_group_is_unknown(ReplyTo to) {
  auto done = [client = std::move(to)](OwnedAnswer answer) {
    answer.join();
    protocol::Reader in(answer.body);
    in.read_int32();  // ThrottleTimeMs
    const auto error = static_cast<Error>(in.read_int16());
    if (error == Error::group_id_not_found || error == Error::unsupported_version) {
      // The codes differ only in their last byte.
      answer.body[in.offset() - 1] = static_cast<std::uint8_t>(Error::unknown_member_id);
    }
    client.deliver(answer.release());
  };
  return {std::make_shared<CallReply>(std::move(done)), 0};
}

// `muster group move` names the configs that stay behind.
bool asks_for_upstream_configs(const muster_request& request) {
  if (request.api_key != protocol::api::describe_configs) return false;
  const auto asked =
      protocol::decode<protocol::DescribeConfigsRequest>(from_abi(request.body), request.version);
  if (!asked || asked->resources.size() != 1) return false;
  const auto& keys = asked->resources.front().configuration_keys;
  return keys && !keys->empty() && keys->front() == upstream_configs_key;
}

}  // namespace

bool Dispatcher::divert(const Passing& whole, const RouteParts& routed) {
  const muster_request& request = whole.request;
  const std::int16_t key = request.api_key;
  if (request.connection == 0 || is_from_host(request) || is_muster_api(key)) return false;
  const auto holds_for_all = [&](auto test) {
    if (routed.whole()) return test(protocol::routed_group(key, routed.key()));
    return !routed.parts().empty() &&
           std::ranges::all_of(routed.parts(), [&](const RoutePart& part) {
             return part.kind == RoutePart::Kind::keyed && part.scope == MUSTER_SCOPE_GROUP &&
                    test(part.key);
           });
  };
  const auto is_outside = [&](std::string_view id) { return selection_->bypasses_shard(key, id); };
  if (key == protocol::api::list_config_resources && is_for_fronted_node(request)) {
    to_broker(request, whole.to);
  } else if (whole.to.timing.can_relay && holds_for_all(is_outside)) {
    whole.to.deliver({AnswerKind::relay, {}, {}});
  } else if (whole.to.timing.can_relay && holds_for_all(base::is_state_name)) {
    refuse(whole, Error::group_authorization_failed, "the group id is reserved for Muster");
  } else if (whole.api.claim.scope == MUSTER_SCOPE_GROUP && protocol::find_api(key) == nullptr &&
             holds_for_all(is_outside)) {
    const std::string why = "the group is not in upstream.groups, and Kafka lacks its protocol";
    log_limit(request, why);
    refuse(whole, Error::unsupported_version, why);
  } else {
    return false;
  }
  return true;
}

bool Dispatcher::is_for_fronted_node(const muster_request& request) const {
  return selection_->is_fronted() && request.node != MUSTER_NO_NODE;
}

bool Dispatcher::divert_config(const Passing& keyed, std::string_view group) {
  const muster_request& request = keyed.request;
  if (keyed.api.broker == nullptr || base::is_state_name(group)) return false;
  if (selection_->patterns() && asks_for_upstream_configs(request)) {
    to_broker(request, keyed.to);
    return true;
  }
  const bool is_opted_in = selection_->is_opted_in(group);
  if (request.connection != 0 && !is_from_host(request)) {
    if (is_opted_in && !is_for_fronted_node(request)) return false;
    to_broker(request, keyed.to);
    return true;
  }
  if (is_opted_in || request.api_key == protocol::api::describe_configs) return false;
  refuse(keyed, Error::invalid_config,
         "the group is not in upstream.groups, so its configs are the upstream's; opt it in, or "
         "use kafka-configs.sh");
  return true;
}

bool Dispatcher::relay(const muster_request& request, ReplyTo to) {
  const auto newest = upstream_versions_.newest(request.node, request.api_key);
  if (!newest) {
    ask_upstream_versions(request, std::move(to));
    return false;
  }
  if (is_heartbeat_of_opted_in_member(request, *selection_)) {
    to = rejoin_if_group_is_unknown(std::move(to));
  }
  // A broker would close the connection.
  if (request.version > *newest) {
    const std::string why = "the upstream coordinates the group, and lacks this API or version";
    refuse({*apis_.find(request.api_key), request, std::move(to), nullptr},
           Error::unsupported_version, why);
  } else {
    to_broker(request, std::move(to));
  }
  return true;
}

void Dispatcher::ask_upstream_versions(muster_request request, ReplyTo to) {
  request.api_key = protocol::api::api_versions;
  request.version = 0;
  request.body = {};
  auto done = [this, node = request.node, client = std::move(to)](OwnedAnswer answer) {
    answer.join();
    const bool is_known = upstream_versions_.learn(node, answer.body, 0);
    client.deliver({is_known ? AnswerKind::relay : AnswerKind::close, {}, {}});
  };
  to_broker(request, {std::make_shared<CallReply>(std::move(done)), 0});
}

}  // namespace muster::host
