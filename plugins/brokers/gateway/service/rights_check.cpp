// The upstream itself decides each right, because only it knows its super users. The names to try
// come from its ACLs or, if those cannot be read, from the topics and groups that it lists.
#include "service/rights_check.hpp"

#include <algorithm>
#include <set>

#include <muster/protocol/errors.hpp>
#include <muster/protocol/messages/describe_acls_request.hpp>
#include <muster/protocol/messages/describe_acls_response.hpp>
#include <muster/protocol/messages/list_groups_request.hpp>
#include <muster/protocol/messages/list_groups_response.hpp>
#include <upstream/deployment.hpp>

namespace muster::gateway::rights {
namespace {

using sdk::Operation;
using sdk::Resource;

constexpr std::size_t names_tried_max = 200;

[[noreturn]] void give_up(const client::Failure& failure) {
  throw sdk::Failure(MUSTER_UNAVAILABLE,
                     "cannot check the service principal's rights: " + failure.what);
}

// Returns what `read` makes of the response.
template <class Response, class Read>
auto ask(Upstream& upstream, std::int32_t node, client::ClusterCall call, Read read) {
  const auto result = upstream.call_and_wait(node, std::move(call));
  const auto response = client::decode_response<Response>(result, "the upstream");
  if (!response) give_up(response.error());
  return read(*response);
}

// For all ACLs, or those of one name.
client::ClusterCall describe_acls(std::optional<std::string_view> name) {
  constexpr std::int8_t any = 1;
  return client::cluster_call(protocol::DescribeAclsRequest{.resource_type_filter = any,
                                                            .resource_name_filter = name,
                                                            .pattern_type_filter = any,
                                                            .principal_filter = std::nullopt,
                                                            .host_filter = std::nullopt,
                                                            .operation = any,
                                                            .permission_type = any},
                              2, 2);
}

struct Right {
  Operation operation;
  Resource type;
  std::string_view text;
  std::string_view purpose;
  std::string_view flag{};  // that names a resource to try, if no group works without the right
};

constexpr Right needed[] = {
    {Operation::read, Resource::group, "READ on groups", "commit and fetch offsets", "--group"},
    {Operation::remove, Resource::group, "DELETE on groups", "delete groups and offsets"},
    {Operation::describe_configs, Resource::group, "DESCRIBE_CONFIGS on groups",
     "copy a new group's configs, without which the group does not start", "--group"},
    {Operation::read, Resource::topic, "READ on topics",
     "assign their partitions, commit offsets and read for share groups", "--topic"},
    {Operation::create, Resource::topic, "CREATE on topics",
     "create the internal topics of streams groups and dead-letter topics"},
    {Operation::describe_configs, Resource::topic, "DESCRIBE_CONFIGS on topics",
     "check dead-letter topics"},
    {Operation::write, Resource::transactional_id, "WRITE on transactional ids",
     "commit offsets in transactions"},
};

struct Names {
  void add(Resource type, std::string_view name) {
    std::vector<std::string>& names = by_type[type];
    if (name == "*" || upstream::is_state_name(name) || std::ranges::count(names, name) != 0)
      return;
    if (names.size() < names_tried_max) {
      names.emplace_back(name);
    } else {
      cut_short.insert(type);
    }
  }

  std::map<Resource, std::vector<std::string>> by_type;
  std::set<Resource> cut_short;
  bool from_acls = false;
};

Names names_to_try(Upstream& upstream, const client::Topology& topology,
                   const std::vector<probes::Question>& hints) {
  Names names;
  for (const probes::Question& hint : hints) names.add(hint.type, hint.name);
  // A custom authorizer may list no ACLs although it has rules.
  names.from_acls = ask<protocol::DescribeAclsResponse>(
      upstream, client::any_node, describe_acls(std::nullopt), [&](const auto& response) {
        for (const auto& resource : response.resources) {
          names.add(Resource{resource.resource_type}, resource.resource_name);
        }
        return !response.resources.empty();
      });
  if (names.from_acls) return names;
  for (const auto& [name, topic] : topology.topics) {
    if (!topic.internal) names.add(Resource::topic, name);
  }
  for (const auto& [name, group] : list_groups(upstream, topology)) {
    names.add(Resource::group, name);
  }
  return names;
}

// The trial of each broker reports the verdicts that are unknown.
bool granted(Upstream& upstream, Operation operation, Resource type, std::string_view name) {
  probes::Plan plan({{operation, type, std::string(name)}});
  return service_verdicts(upstream, client::any_node, std::move(plan)).front() !=
         sdk::Verdict::denied;
}

void check(Upstream& upstream, const Right& right, Names& names, const sdk::Findings& findings) {
  const auto is_granted = [&](std::string_view name) {
    return granted(upstream, right.operation, right.type, name);
  };
  const std::vector<std::string>& candidates = names.by_type[right.type];
  if (is_granted(invented_name)) {
    // A DENY makes an exception. So does any other's ACL if the upstream allows what has no ACL.
    const auto exception = std::ranges::find_if_not(candidates, is_granted);
    if (exception == candidates.end()) return;
    return findings.note(sdk::text("the service principal lacks ", right.text, " for some names",
                                   names.from_acls ? " that have ACLs" : "", ", such as '",
                                   *exception, "'; for those Muster cannot ", right.purpose));
  }
  if (const auto name = std::ranges::find_if(candidates, is_granted); name != candidates.end()) {
    return findings.note(sdk::text("the service principal has ", right.text,
                                   " only for some names, such as '", *name,
                                   "'; for the others Muster cannot ", right.purpose));
  }
  const bool tried_all = names.from_acls && !names.cut_short.contains(right.type);
  const std::string lack = sdk::text("the service principal lacks ", right.text,
                                     tried_all ? "" : " for every name that was tried",
                                     "; Muster needs it to ", right.purpose);
  if (tried_all) return findings.damage(lack);
  if (right.flag.empty()) return findings.note(lack);
  findings.damage(
      sdk::text(lack, ". If it has the right for some names, give one with ", right.flag));
}

}  // namespace
}  // namespace muster::gateway::rights

namespace muster::gateway {

std::vector<sdk::Verdict> service_verdicts(Upstream& upstream, std::int32_t node,
                                           probes::Plan plan) {
  for (std::size_t at = 0; at < plan.probes().size() || plan.extend(); ++at) {
    const auto result = upstream.call_and_wait(node, plan.probes()[at].cluster_call());
    if (!result) rights::give_up(result.error());
    plan.read(at, result->body());
  }
  return plan.verdicts();
}

bool has_authorizer(Upstream& upstream, const client::Topology& topology) {
  return std::ranges::any_of(topology.brokers, [&](const auto& broker) {
    return rights::ask<protocol::DescribeAclsResponse>(
        upstream, broker.first, rights::describe_acls(invented_name), [](const auto& response) {
          return response.error_code != protocol::code(protocol::Error::security_disabled);
        });
  });
}

std::map<std::string, ListedGroup> list_groups(Upstream& upstream,
                                               const client::Topology& topology) {
  std::map<std::string, ListedGroup> groups;
  for (const auto& broker : topology.brokers) {
    rights::ask<protocol::ListGroupsResponse>(
        upstream, broker.first, client::cluster_call(protocol::ListGroupsRequest{}, 4, 4),
        [&](const auto& response) {
          for (const auto& group : response.groups) {
            const bool has_members = group.group_state != "Empty" && group.group_state != "Dead";
            groups.emplace(group.group_id, ListedGroup{broker.first, has_members});
          }
        });
  }
  return groups;
}

void check_rights(Upstream& upstream, const client::Topology& topology,
                  const std::vector<probes::Question>& hints, const sdk::Findings& findings) {
  if (!has_authorizer(upstream, topology)) return;
  rights::Names names = rights::names_to_try(upstream, topology, hints);
  for (const rights::Right& right : rights::needed) rights::check(upstream, right, names, findings);
  constexpr std::string_view offsets = "__consumer_offsets";
  if (topology.find(offsets) == nullptr &&
      !rights::granted(upstream, sdk::Operation::describe, sdk::Resource::topic, offsets)) {
    findings.note(sdk::text("the service principal lacks DESCRIBE on the topic ", offsets,
                            ", so Muster cannot tell which broker should list each group"));
  }
}

}  // namespace muster::gateway
