// Finds the rights on groups, topics and transactional ids that the service principal lacks.
// Everything here blocks, changes nothing upstream, and throws sdk::Failure if a call fails.
#pragma once

#include <client/cluster_routes.hpp>
#include <muster/sdk/storage.hpp>

#include "probes/plan.hpp"
#include "upstream.hpp"

namespace muster::gateway {

// Only a rule for all names is likely to match this one.
inline constexpr std::string_view invented_name = "0-muster-check";

// `node` may be client::any_node.
[[nodiscard]] std::vector<sdk::Verdict> service_verdicts(Upstream& upstream, std::int32_t node,
                                                         probes::Plan plan);
// Whether any broker has one.
[[nodiscard]] bool has_authorizer(Upstream& upstream, const client::Topology& topology);

struct ListedGroup {
  std::int32_t coordinator = 0;
  bool has_members = false;
};
// The groups that the service principal may describe.
[[nodiscard]] std::map<std::string, ListedGroup> list_groups(Upstream& upstream,
                                                             const client::Topology& topology);

// A right that the principal has for no name fails the check, and one that it has for only some
// names is a warning. The names in `hints` are tried first.
void check_rights(Upstream& upstream, const client::Topology& topology,
                  const std::vector<probes::Question>& hints, const sdk::Findings& findings);

}  // namespace muster::gateway
