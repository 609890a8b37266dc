// From places to members. Any thread.
#pragma once

#include <tasks/placement.hpp>

#include <tasks/places.hpp>
#include "spread.hpp"

namespace muster::rack_aware {

// In each place: to members with state of the task as far as an even share of the place allows,
// what is left to the least loaded of its processes.
void place_standbys(const tasks::Group& group, const Places& places, const TasksByPlace& tasks,
                    tasks::Placement& placement);

}  // namespace muster::rack_aware
