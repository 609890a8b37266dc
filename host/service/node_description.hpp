// Derives the broker configs that tools read to learn a node's id, addresses and log directories.
#pragma once

#include "dispatch/node_configs.hpp"
#include "net/addresses.hpp"
#include "runtime/ports.hpp"

namespace muster::host {

void describe_node(NodeConfigs& configs, std::int32_t node_id,
                   std::span<const BoundListener> listeners);

// Sets log.dirs to the broker's response to DescribeLogDirs, with `data_dir` as the fallback.
// `configs` must outlive the broker.
void describe_log_dirs(NodeConfigs& configs, Caller& caller, const std::filesystem::path& data_dir);

}  // namespace muster::host
