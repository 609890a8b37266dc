#include "dispatch/find_coordinator.hpp"

#include "runtime/permissions.hpp"
#include "runtime/shard_of.hpp"

#include <muster/protocol/messages/find_coordinator_request.hpp>
#include <muster/protocol/messages/find_coordinator_response.hpp>

#include <algorithm>
#include <tuple>

namespace muster::host {
namespace {

using protocol::FindCoordinatorRequest;
using protocol::FindCoordinatorResponse;

constexpr std::int16_t first_with_batches = 4;
constexpr std::int16_t first_with_share = 6;

// Of group:topicId:partition. Nothing: it is no such key.
std::optional<std::string_view> group_of_share_key(std::string_view key) {
  const std::size_t last = key.rfind(':');
  if (last == std::string_view::npos || last == 0) return std::nullopt;
  const std::size_t middle = key.rfind(':', last - 1);
  if (middle == std::string_view::npos || middle == 0) return std::nullopt;
  const std::string_view partition = key.substr(last + 1);
  const bool is_well_formed =
      protocol::Uuid::from_string(key.substr(middle + 1, last - middle - 1)).has_value() &&
      !partition.empty() &&
      std::ranges::all_of(partition, [](char c) { return c >= '0' && c <= '9'; });
  return is_well_formed ? std::optional(key.substr(0, middle)) : std::nullopt;
}

std::pair<std::string, std::int32_t> advertised_on(const muster_node_v1& node,
                                                   muster_str listener) {
  BytesCollector host;
  std::int32_t port = -1;
  node.advertised(node.self, listener, host.sink(), &port);
  return {host.text(), port};
}

}  // namespace

struct FindCoordinator::Coordinator {
  Error error = Error::none;
  std::string message;
  std::int32_t node_id = -1;
  std::string host;
  std::int32_t port = -1;
};

const CoordinatorKind* FindCoordinator::kind_of(std::int8_t key_type) const {
  const auto found = std::ranges::find(parts_.kinds, key_type, &CoordinatorKind::key_type);
  return found == parts_.kinds.end() ? nullptr : &*found;
}

void FindCoordinator::answer(const muster_request& request, ReplyTo to) {
  const auto asked =
      protocol::decode<FindCoordinatorRequest>(from_abi(request.body), request.version);
  if (!asked) {
    to.deliver({AnswerKind::close, {}, {}});
    return;
  }
  const CoordinatorKind* const kind = kind_of(asked->key_type);
  const auto may_ask = [&](std::string_view key) {
    return refusal(request, asked->key_type, key).error == Error::none;
  };
  // Who is refused must not make a topic.
  const bool asks = request.version < first_with_batches
                        ? may_ask(asked->key)
                        : std::ranges::any_of(asked->coordinator_keys, may_ask);
  const SnapshotPtr snapshot = parts_.metadata->current();
  if (kind == nullptr || !asks || snapshot->by_name(kind->topic) != nullptr) {
    respond(request, to, true);
    return;
  }
  const auto kept = std::make_shared<StoredRequest>(request);
  create_topic_of(*kind, *parts_.caller, [this, kept, answer_to = std::move(to)](bool exists) {
    respond(kept->request(), answer_to, exists);
  });
}

FindCoordinator::Coordinator FindCoordinator::refusal(const muster_request& request,
                                                      std::int8_t key_type,
                                                      std::string_view key) const {
  const bool known = key_type == group_key_type || key_type == transaction_key_type ||
                     (key_type == share_key_type && request.version >= first_with_share);
  if (!known) return {Error::invalid_request, "Unknown coordinator key type.", -1, {}, -1};
  if (key_type == share_key_type && !group_of_share_key(key)) {
    return {Error::invalid_request,
            "A share coordinator key must have the form group:topicId:partition.",
            -1,
            {},
            -1};
  }
  const auto unless = [&](const Permission& wanted, Error error) {
    const bool may = is_allowed(parts_.authorize, request, wanted);
    return Coordinator{may ? Error::none : error, {}, -1, {}, -1};
  };
  if (key_type == share_key_type) {
    return unless({cluster_action_operation, cluster_acl, cluster_name},
                  Error::cluster_authorization_failed);
  }
  if (key_type == transaction_key_type) {
    return unless({describe_operation, transactional_id_acl, key},
                  Error::transactional_id_authorization_failed);
  }
  return unless({describe_operation, group_acl, key}, Error::group_authorization_failed);
}

FindCoordinator::Coordinator FindCoordinator::look_up(const muster_request& request,
                                                      std::int8_t key_type, std::string_view key,
                                                      bool topic_exists) const {
  if (Coordinator refused = refusal(request, key_type, key); refused.error != Error::none) {
    return refused;
  }
  const CoordinatorKind* const kind = kind_of(key_type);
  // Producers retry every error here until they time out. The broker's response to their next
  // request tells them at once that there are no transactions.
  if (kind == nullptr && key_type == transaction_key_type) {
    Coordinator here;
    here.node_id = parts_.node->node_id(parts_.node->self);
    std::tie(here.host, here.port) = advertised_on(*parts_.node, request.listener);
    return here;
  }
  if (kind == nullptr) {
    return {Error::coordinator_not_available,
            "No loaded plugin coordinates this key type.",
            -1,
            {},
            -1};
  }
  if (!topic_exists) return {Error::coordinator_not_available, {}, -1, {}, -1};
  if (key_type == share_key_type) key = *group_of_share_key(key);
  Coordinator found;
  BytesCollector host;
  std::uint64_t epoch = 0;
  const muster_code code =
      parts_.node->owner(parts_.node->self, to_abi(std::string_view(kind->space)),
                         shard_of(key, kind->shards), host.sink(), &found.port, &epoch);
  if (code != MUSTER_OK) return {Error::coordinator_not_available, {}, -1, {}, -1};
  found.host = host.text();
  // `owner` names this host by its first listener, but the client needs the one that it came in on.
  if (request.listener.size != 0 &&
      advertised_on(*parts_.node, {}) == std::pair(found.host, found.port)) {
    std::tie(found.host, found.port) = advertised_on(*parts_.node, request.listener);
  }
  found.node_id = parts_.node->node_id(parts_.node->self);
  return found;
}

void FindCoordinator::respond(const muster_request& request, const ReplyTo& to,
                              bool topic_exists) const {
  const auto asked =
      protocol::decode<FindCoordinatorRequest>(from_abi(request.body), request.version);
  FindCoordinatorResponse response;
  Buffer body;
  if (request.version < first_with_batches) {
    const Coordinator found = look_up(request, asked->key_type, asked->key, topic_exists);
    response.error_code = code_of(found.error);
    response.error_message =
        found.message.empty() ? std::optional<std::string_view>() : found.message;
    response.node_id = found.node_id;
    response.host = found.host;
    response.port = found.port;
    protocol::encode(response, request.version, body);
    to.body(body);
    return;
  }
  std::vector<Coordinator> all;
  all.reserve(asked->coordinator_keys.size());
  for (const std::string_view key : asked->coordinator_keys) {
    const Coordinator& found =
        all.emplace_back(look_up(request, asked->key_type, key, topic_exists));
    auto& entry = response.coordinators.emplace_back();
    entry.key = key;
    entry.error_code = code_of(found.error);
    entry.error_message = found.message.empty() ? std::optional<std::string_view>() : found.message;
    entry.node_id = found.node_id;
    entry.host = found.host;
    entry.port = found.port;
  }
  protocol::encode(response, request.version, body);
  to.body(body);
}

}  // namespace muster::host
