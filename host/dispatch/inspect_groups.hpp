// InspectGroups: what a group's shard knows about it beyond Kafka's describe requests.
#pragma once

#include "runtime/protocol_set.hpp"

namespace muster::host {

// A protocol of the host that has no state. Its `self` is still to be created.
[[nodiscard]] Protocol inspect_protocol();

}  // namespace muster::host
