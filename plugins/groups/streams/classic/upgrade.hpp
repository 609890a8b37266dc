// Converts a classic group of Kafka Streams members when the first streams member joins it. Reads
// only; what changes goes into the draft. [shard]
#pragma once

#include <expected>
#include <memory>

#include "draft.hpp"
#include "refusal.hpp"

namespace muster::streams {

// Returns the group as it would be with its classic members and the topology of `joining`. Each
// member holds, and has as its target, the tasks that it may be running. A refusal says why the
// group cannot be converted, and is logged.
std::expected<std::unique_ptr<const Group>, Refusal> upgrade(const Context& context,
                                                             const HeartbeatRequest& joining,
                                                             const sdk::GroupOwner& owner);

// Replaces the classic group with the draft's group, which upgrade() made. Call it first.
void write_upgraded(Draft& draft);

}  // namespace muster::streams
