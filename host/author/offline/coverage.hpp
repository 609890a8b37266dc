// What a valid result leaves undone: partitions without a member, missing standbys, and moves that
// have to wait for a warm-up.
#pragma once

#include "author/offline/group.hpp"
#include "author/offline/group_view.hpp"

#include <cstdint>
#include <optional>
#include <utility>

namespace muster::host::offline {

struct Coverage {
  std::int64_t assignable = 0;  // the partitions or tasks that some member can take
  std::int64_t left_out = 0;    // those of them that no member has
  std::int64_t standbys = 0;
  std::int64_t standbys_wanted = 0;    // by num_standby_replicas
  std::int64_t standbys_possible = 0;  // those of them for which there is a process

  Coverage& operator+=(const Coverage& other);
};

[[nodiscard]] Coverage coverage_of(const Group& group, const Effect& effect);

// The share of the assigned partitions whose member is in their leader's rack, rounded down.
// Returns nothing unless both racks are known for some partition.
[[nodiscard]] std::optional<std::int32_t> leader_rack_percent(const GroupView& view,
                                                              const Effect& effect);

// A streams group's first target on the way to the result.
struct FirstStep {
  std::int64_t move_count = 0;
  std::int64_t waiting = 0;  // the tasks that stay with their owners until a warm-up has finished
  std::pair<std::int32_t, std::int32_t> balance;
};

// Returns nothing if every move happens at once. All members are taken to report their offsets.
[[nodiscard]] std::optional<FirstStep> first_step_of(const GroupView& view, const Effect& effect);

}  // namespace muster::host::offline
