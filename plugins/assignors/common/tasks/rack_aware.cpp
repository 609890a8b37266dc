// From the view to the sink. Any thread.
#include <tasks/rack_aware.hpp>

#include <tasks/placement.hpp>
#include <tasks/sticky_standbys.hpp>
#include <tasks/view_group.hpp>

#include <tasks/places.hpp>
#include "spread.hpp"
#include "standbys.hpp"

namespace muster::rack_aware {

void assign_tasks(const sdk::TaskView& view, sdk::TaskSink& out) {
  if (view.member_count() == 0 || view.task_count() == 0) return;
  const tasks::Group group = tasks::group_of(view);
  tasks::Placement placement(group);
  placement.place_actives();
  const Places places(view);
  if (places.count() == 1) {
    tasks::place_sticky_standbys(group, placement);
  } else if (group.standby_replicas > 0) {
    place_standbys(group, places, Spread(group, places, placement).choose(), placement);
  }
  tasks::give(placement, out);
}

}  // namespace muster::rack_aware
