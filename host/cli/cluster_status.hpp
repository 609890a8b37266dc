// `muster cluster status`: the hosts of a deployment, their plugins, assignors and shards.
#pragma once

#include "admin/operations/assignor_census.hpp"
#include "cli/commands.hpp"

namespace muster::protocol {
struct DescribeHostsResponse;
}

namespace muster::host {

[[nodiscard]] ExitCode cluster_status_command(const RemoteScope& scope, const Streams& streams);

void print_cluster_status(const protocol::DescribeHostsResponse& status, bool json,
                          std::ostream& out, const AssignorCensus& census = {});

}  // namespace muster::host
