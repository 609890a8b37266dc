// A consumer group's side of an assignment: the choice of assignor, its input and its result.
// [shard]
#pragma once

#include <common/assignor_requests.hpp>
#include <muster/sdk/shard.hpp>

#include <optional>
#include <string>
#include <string_view>

#include "draft.hpp"

namespace muster::consumer {

// The listed assignor that most members ask for, after one of them has changed `from` one metadata
// `to` another. A tie goes to the earlier entry, and names that are not listed do not count.
// Classic members ask for nothing, except for `range` where follows_range_preference() holds.
std::string_view preferred_assignor(const Context& context, std::string_view id, const Group& group,
                                    const MemberMetadata& from = {}, const MemberMetadata& to = {});

// The group config if it is set, and otherwise the members' preference.
std::string_view wanted_assignor(const Context& context, std::string_view id, const Group& group);

// The split_pairs_warning() of the group's target.
std::string split_pairs_in_target(const Context& context, std::string_view id, const Group& group);

// Gives `out` the view of the group that its assignor gets.
void write_view(const Context& context, std::string_view id, const Group& group,
                const groups::DryRunOptions& options, sdk::InputSink& out);

}  // namespace muster::consumer
