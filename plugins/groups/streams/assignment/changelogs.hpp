// Measures the changelogs of the tasks that are held back, and those that a new topology adds. A
// client knows a task's end offset only once it has restored a record from each of them. [shard]
#pragma once

#include <muster/sdk/shard.hpp>

#include "draft.hpp"

namespace muster::streams {

// Starts a lookup if one is due.
void measure_changelogs(Draft& draft);

// Returns one of the `added` changelogs that already has had records, or an empty string. Until a
// lookup has shown that, it returns nothing.
std::optional<std::string> find_stale_changelog(Draft& draft, const std::string& fingerprint,
                                                std::span<const std::string_view> added);

// Takes the response to a lookup, and starts an assignment if a task may move.
void note_changelogs(Draft& draft, ShardMemory::Lookup lookup, const sdk::Reply& reply);

}  // namespace muster::streams
