// A share group's side of an assignment: the assignor's input and its result. [shard]
#pragma once

#include <common/assignor_requests.hpp>
#include <muster/sdk/shard.hpp>

#include <string_view>

#include "draft.hpp"

namespace muster::share {

// Gives `out` the view of the group that its assignor gets.
void write_view(const Context& context, std::string_view id, const Group& group,
                const groups::DryRunOptions& options, sdk::InputSink& out);

}  // namespace muster::share
