// Running a group's assignor plugins, and noticing when their result is outdated. [shard]
#pragma once

#include "rebalance.hpp"

namespace muster::registration {

// Runs the selected assignor, and abandons any earlier run. Every member must be waiting once the
// decision is replayed.
void start_assignor(const Context& context, const Group& group, sdk::Decision& out);
muster_code write_assignor_input(const Context& context, const sdk::Task& task,
                                 sdk::InputSink& out);
// Ends the rebalance, or falls back to the next assignor.
void take_assignor_result(const Context& context, const sdk::Task& task,
                          const sdk::TaskResult& result, sdk::Decision& out);

// Whether a subscribed topic was created, deleted or resized since the group was assigned.
bool topic_changed(const Context& context, const Group& group, std::string_view topic);
// Whether the selected assignor's name, library or options have changed since then.
bool selection_changed(const Context& context, const Group& group);

}  // namespace muster::registration
