// Keeps a copy of a share group's start offsets on the upstream, so that the group skips nothing
// when it changes sides or Muster loses its state. See docs/decisions/share-offsets-upstream.md.
//
// A group has one call in flight at a time. A round reads the copy, lets the group continue from
// offsets that others have left there (copies.hpp), and writes those that are outdated. A partition
// delivers nothing while a group that continued from the copy might skip records. Behind a broker
// that is no gateway, nothing here has any effect. [shard]
#pragma once

#include <muster/sdk/group_protocol.hpp>

#include <cstdint>
#include <string>
#include <string_view>

#include "context.hpp"
#include "upstream/rounds.hpp"

namespace muster::share {

// Followed by a group id, this is the key of the timer for `on_copy_timer`.
inline constexpr std::string_view copy_timer = "copy ";

// Has the group's offsets looked at once this decision is replayed.
void review_copy(const State& state, std::string_view group, sdk::Decision& decision);
// The group gets its first member, and may have run on the upstream until now.
void expect_arrival(const Context& context, std::string_view group, sdk::Decision& decision);
// Notes in `record`, which the caller stores, what has happened to these partitions.
void mark_copies(const Context& context, std::string_view group,
                 const StatePartitions::Topics& topics, OffsetCopy::State what,
                 StatePartitions& record, sdk::Decision& decision);
// Sends `response` to an AlterShareGroupOffsets or DeleteShareGroupOffsets request once the goal is
// reached, or else an error that says why it was not.
void respond_after_copy(const Context& context, const sdk::Request& request, CopyWaiter::Goal goal,
                        protocol::Buffer response, sdk::Decision& decision);

void on_copy_timer(const Context& context, std::string_view group, sdk::Decision& decision);
void on_copy_reply(const Context& context, std::uint64_t token, const sdk::Reply& reply,
                   sdk::Decision& decision);

// For operators: sentences that say why the copy is not up to date, or an empty string.
std::string copy_problem(const Context& context, std::string_view group);

}  // namespace muster::share
