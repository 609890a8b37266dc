// Finds the rights on groups, topics and transactional ids that the service principal lacks.
#pragma once

#include <client/cluster_routes.hpp>
#include <muster/sdk/storage.hpp>

#include "upstream.hpp"

namespace muster::gateway {

// Blocks, and changes nothing upstream. A right that the principal has for no name fails the check,
// and one that it has for only some names is a warning.
void check_rights(Upstream& upstream, const client::Topology& topology,
                  const sdk::Findings& findings);

}  // namespace muster::gateway
