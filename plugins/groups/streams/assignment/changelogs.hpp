// Measures the changelogs of the tasks that are held back. A client knows a task's end offset only
// once it has restored a record from each of them. [shard]
#pragma once

#include <muster/sdk/shard.hpp>

#include "draft.hpp"

namespace muster::streams {

// Starts a lookup if one is due.
void measure_changelogs(Draft& draft);

// Takes the response to a lookup, and starts an assignment if a task may move.
void note_changelogs(Draft& draft, const ShardMemory::Lookup& lookup, const sdk::Reply& reply);

}  // namespace muster::streams
