// The upstream itself decides each right, because only it knows its super users. The names to try
// come from its ACLs.
#include "service/rights_check.hpp"

#include <ranges>
#include <set>

#include <muster/protocol/errors.hpp>
#include <muster/protocol/messages/describe_acls_request.hpp>
#include <muster/protocol/messages/describe_acls_response.hpp>
#include <muster/protocol/messages/describe_cluster_request.hpp>
#include <muster/protocol/messages/describe_cluster_response.hpp>
#include <muster/protocol/messages/end_txn_request.hpp>
#include <muster/protocol/messages/end_txn_response.hpp>
#include <muster/protocol/messages/heartbeat_request.hpp>
#include <muster/protocol/messages/heartbeat_response.hpp>
#include <muster/protocol/messages/metadata_request.hpp>
#include <muster/protocol/messages/metadata_response.hpp>
#include <muster/protocol/messages/offset_delete_request.hpp>
#include <muster/protocol/messages/offset_delete_response.hpp>
#include <upstream/deployment.hpp>

namespace muster::gateway::rights {
namespace {

using protocol::Error;
using sdk::Operation;
using sdk::Resource;

// Only an ACL for all names is likely to match this one.
constexpr std::string_view any_name = "0-muster-check";
constexpr std::size_t names_tried_max = 200;

// Sends `request` to any broker and returns what `read` makes of the response.
template <class Response, class Request, class Read>
auto ask(Upstream& upstream, const Request& request, std::int16_t version, Read read) {
  const auto result =
      upstream.call_and_wait(client::any_node, client::cluster_call(request, version, version));
  const auto response = client::decode_response<Response>(result, "the upstream");
  if (response) return read(*response);
  throw sdk::Failure(MUSTER_UNAVAILABLE,
                     "cannot check the service principal's rights: " + response.error().what);
}

constexpr auto error_of = [](const auto& response) { return Error{response.error_code}; };

bool includes(std::int32_t operations, Operation operation) {
  return (operations & (1 << static_cast<int>(operation))) != 0;
}

template <Operation Needed>
bool on_topic(Upstream& upstream, std::string_view name) {
  protocol::MetadataRequest request;
  request.topics->push_back({.name = name});
  request.allow_auto_topic_creation = false;
  request.include_topic_authorized_operations = true;
  return ask<protocol::MetadataResponse>(upstream, request, 12, [](const auto& response) {
    return !response.topics.empty() &&
           includes(response.topics.front().topic_authorized_operations, Needed);
  });
}

bool creates_topic(Upstream& upstream, std::string_view name) {
  const protocol::DescribeClusterRequest request{.include_cluster_authorized_operations = true};
  return on_topic<Operation::create>(upstream, name) ||
         ask<protocol::DescribeClusterResponse>(upstream, request, 0, [](const auto& response) {
           return includes(response.cluster_authorized_operations, Operation::create);
         });
}

// Kafka reports the authorized operations of a group only at its coordinator, and looking that up
// may create __consumer_offsets. Any broker authorizes these requests, which cannot have an effect.
bool reads_group(Upstream& upstream, std::string_view name) {
  const protocol::HeartbeatRequest request{.group_id = name, .member_id = any_name};
  return ask<protocol::HeartbeatResponse>(upstream, request, 4, error_of) !=
         Error::group_authorization_failed;
}

bool deletes_group(Upstream& upstream, std::string_view name) {
  const protocol::OffsetDeleteRequest no_offsets{.group_id = name};
  return ask<protocol::OffsetDeleteResponse>(upstream, no_offsets, 0, error_of) !=
         Error::group_authorization_failed;
}

// Kafka reports no authorized operations for transactional ids. No producer has this id.
bool writes_transactions(Upstream& upstream, std::string_view name) {
  const protocol::EndTxnRequest request{.transactional_id = name, .producer_id = INT64_MAX};
  return ask<protocol::EndTxnResponse>(upstream, request, 3, error_of) !=
         Error::transactional_id_authorization_failed;
}

struct Right {
  Resource type;
  bool (*granted)(Upstream&, std::string_view name);
  std::string_view text;
  std::string_view purpose;
};

constexpr Right needed[] = {
    {Resource::group, reads_group, "READ on groups", "commit and fetch offsets"},
    {Resource::group, deletes_group, "DELETE on groups", "delete groups and offsets"},
    {Resource::topic, on_topic<Operation::read>, "READ on topics",
     "assign their partitions, commit offsets and read for share groups"},
    {Resource::topic, creates_topic, "CREATE on topics",
     "create the internal topics of streams groups and dead-letter topics"},
    {Resource::topic, on_topic<Operation::describe_configs>, "DESCRIBE_CONFIGS on topics",
     "check dead-letter topics"},
    {Resource::transactional_id, writes_transactions, "WRITE on transactional ids",
     "commit offsets in transactions"},
};

struct Names {
  std::map<Resource, std::set<std::string>> by_type;
  bool readable = false;  // whether the upstream showed its ACLs
};

// The names and prefixes in the ACLs, or nothing if the upstream has no authorizer.
std::optional<Names> names_in_acls(Upstream& upstream) {
  constexpr std::int8_t any = 1;
  const protocol::DescribeAclsRequest request{.resource_type_filter = any,
                                              .resource_name_filter = std::nullopt,
                                              .pattern_type_filter = any,
                                              .principal_filter = std::nullopt,
                                              .host_filter = std::nullopt,
                                              .operation = any,
                                              .permission_type = any};
  const auto read = [](const protocol::DescribeAclsResponse& response) -> std::optional<Names> {
    if (error_of(response) == Error::security_disabled) return std::nullopt;
    Names names{{}, response.error_code == 0};
    for (const auto& resource : response.resources) {
      std::set<std::string>& of_type = names.by_type[Resource{resource.resource_type}];
      if (resource.resource_name != "*") of_type.emplace(resource.resource_name);
    }
    return names;
  };
  return ask<protocol::DescribeAclsResponse>(upstream, request, 2, read);
}

// A DENY makes an exception. So does any other's ACL if the upstream allows what has no ACL.
void check_exceptions(Upstream& upstream, const Right& right, const std::set<std::string>& names,
                      const sdk::Findings& findings) {
  for (const std::string& name : names | std::views::take(names_tried_max)) {
    if (upstream::is_state_name(name) || right.granted(upstream, name)) continue;
    return findings.note(sdk::text("the service principal lacks ", right.text,
                                   " for some names that have ACLs, such as '", name,
                                   "'; for those Muster cannot ", right.purpose));
  }
}

void check(Upstream& upstream, const Right& right, Names& names, const sdk::Findings& findings) {
  if (right.granted(upstream, any_name)) {
    return check_exceptions(upstream, right, names.by_type[right.type], findings);
  }
  std::size_t tried = 0;
  for (const std::string& name : names.by_type[right.type]) {
    if (++tried > names_tried_max) break;
    if (!right.granted(upstream, name)) continue;
    return findings.note(sdk::text("the service principal has ", right.text,
                                   " only for some names, such as '", name,
                                   "'; for the others Muster cannot ", right.purpose));
  }
  const bool tried_all = names.readable && tried <= names_tried_max;
  const std::string lack =
      sdk::text("the service principal lacks ", right.text, tried_all ? "" : ", at least on some",
                "; Muster needs it to ", right.purpose);
  tried_all ? findings.damage(lack) : findings.note(lack);
}

}  // namespace
}  // namespace muster::gateway::rights

namespace muster::gateway {

void check_rights(Upstream& upstream, const client::Topology& topology,
                  const sdk::Findings& findings) {
  auto names = rights::names_in_acls(upstream);
  if (!names) return;
  for (const rights::Right& right : rights::needed) {
    rights::check(upstream, right, *names, findings);
  }
  constexpr std::string_view offsets = "__consumer_offsets";
  if (topology.find(offsets) == nullptr &&
      !rights::on_topic<sdk::Operation::describe>(upstream, offsets)) {
    findings.note(sdk::text("the service principal lacks DESCRIBE on the topic ", offsets,
                            ", so Muster cannot tell which broker should list each group"));
  }
}

}  // namespace muster::gateway
