// An eager classic member gives up all its partitions to rejoin. So the server asks it to rejoin
// only if its own partitions change. A spared member keeps its epoch, which is the generation that
// its client knows. See docs/decisions/deploys.md. [shard]
#pragma once

#include <cstdint>
#include <string_view>

#include "draft.hpp"

namespace muster::consumer {

// What a classic member must do about a target that is newer than its epoch.
enum class Duty : std::uint8_t {
  none,  // It holds its target.
  wait,  // It only gains partitions, and others still hold them all.
  rejoin,
};

[[nodiscard]] Duty duty_of(const Context& context, std::string_view group_id, const Group& group,
                           std::string_view member_id);
// Notes that a member without a duty has reached the target.
void spare(Draft& draft, std::string_view member_id);

// A classic group has one generation, so a downgrade would fence the spared members. If there are
// any, this makes them rejoin and returns true.
[[nodiscard]] bool end_sparing(Draft& draft, const groups::LeavingMembers& leaving);

}  // namespace muster::consumer
