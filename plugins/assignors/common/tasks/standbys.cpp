// Places standbys, place by place. Any thread.
#include "standbys.hpp"

#include <algorithm>
#include <cassert>
#include <functional>

namespace muster::rack_aware {
namespace {

// What one place has and gets, shared among its members; those with more already take no part.
tasks::Quota quota_of(std::vector<std::uint32_t> counts, std::size_t standbys) {
  std::int64_t tasks = static_cast<std::int64_t>(standbys);
  for (const std::uint32_t count : counts) tasks += count;
  tasks::Quota quota(tasks, static_cast<std::int64_t>(counts.size()));
  std::ranges::sort(counts, std::greater{});
  for (const std::uint32_t count : counts) {
    if (quota.has_room(count)) break;
    quota.leave(count);
  }
  return quota;
}

class Place {
 public:
  Place(const tasks::Group& group, const Places& places, std::uint32_t place)
      : group_(group), places_(places), place_(place) {}

  // One with state of the task that may take it, or nobody.
  template <typename HasRoom>
  std::uint32_t previous(const tasks::Placement& placement, std::uint32_t task,
                         HasRoom has_room) const {
    const auto may = [&](std::uint32_t member) {
      const std::uint32_t process = group_.process_of[member];
      return places_.of(process) == place_ && has_room(member) && !placement.holds(process, task);
    };
    const std::uint32_t active = placement.previous_active(task);
    if (active != tasks::nobody && may(active)) return active;
    const auto candidates = placement.candidates(task);
    const auto found = std::ranges::find_if(candidates, may);
    return found == candidates.end() ? tasks::nobody : *found;
  }

 private:
  const tasks::Group& group_;
  const Places& places_;
  const std::uint32_t place_;
};

}  // namespace

void place_standbys(const tasks::Group& group, const Places& places, const TasksByPlace& tasks,
                    tasks::Placement& placement) {
  std::vector<std::vector<std::uint32_t>> counts(places.count());
  for (std::uint32_t m = 0; m < group.member_count(); ++m) {
    counts[places.of(group.process_of[m])].push_back(placement.count(m));
  }
  for (std::uint32_t at = 0; at < places.count(); ++at) {
    const Place place(group, places, at);
    const tasks::Quota quota = quota_of(std::move(counts[at]), tasks[at].size());
    std::vector<std::uint32_t> left;
    for (const std::uint32_t task : tasks[at]) {
      const std::uint32_t member = place.previous(
          placement, task, [&](std::uint32_t m) { return quota.has_room(placement.count(m)); });
      if (member == tasks::nobody) {
        left.push_back(task);
        continue;
      }
      placement.add_standby(task, member);
    }
    std::ranges::sort(left);
    placement.give_only_to(places.processes(at));
    for (const std::uint32_t task : left) {
      const auto rather = place.previous(placement, task, [](std::uint32_t) { return true; });
      [[maybe_unused]] const bool given = placement.give_standby(task, rather);
      assert(given);
    }
  }
}

}  // namespace muster::rack_aware
