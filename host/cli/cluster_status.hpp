// `muster cluster status`: the hosts of a deployment, their plugins and their shards.
#pragma once

#include "cli/commands.hpp"

namespace muster::protocol {
struct DescribeHostsResponse;
}

namespace muster::host {

[[nodiscard]] ExitCode cluster_status_command(const RemoteScope& scope, const Streams& streams);

void print_cluster_status(const protocol::DescribeHostsResponse& status, bool json,
                          std::ostream& out);

}  // namespace muster::host
