// Where active tasks go. Any thread.
#include <tasks/placement.hpp>

#include <numeric>

namespace muster::tasks {

void Placement::add_active(std::uint32_t task, std::uint32_t member) {
  active_[task] = member;
  queue_size_[group_.process_of[member]] = 0;
  add(member);
  active_quota_.note(count_[member]);
}

void Placement::keep_actives() {
  for (const std::uint32_t task : by_partition_) {
    const std::uint32_t member = previous_active_[task];
    if (member != nobody && active_quota_.has_room(count_[member])) {
      add_active(task, member);
    } else {
      unplaced_.push_back(task);
    }
  }
}

void Placement::promote_standbys() {
  for (const std::uint32_t task : unplaced_) {
    const std::uint32_t member = pick_for_active(task);
    if (member != nobody && active_quota_.has_room(count_[member])) add_active(task, member);
  }
}

void Placement::give_active(std::uint32_t task) {
  queue_processes(task);
  if (processes_.empty()) return;
  const std::uint32_t process = processes_.pop().who;
  active_[task] = add_to_least_loaded(process, task);
  active_quota_.note(count_[active_[task]]);
  processes_.push({load(process), process});
}

void Placement::give_remaining_actives() {
  std::vector<std::uint32_t> subtopologies(group_.subtopology_count());
  std::iota(subtopologies.begin(), subtopologies.end(), 0u);
  rolling_.put_scarce_first(subtopologies);
  for (const std::uint32_t s : subtopologies) {
    const std::uint32_t end = group_.subtopology_first[s + 1];
    for (std::uint32_t task = group_.subtopology_first[s]; task < end; ++task) {
      if (active_[task] == nobody) give_active(task);
    }
  }
}

void Placement::place_actives() {
  keep_actives();
  if (unplaced_.empty()) return;
  promote_standbys();
  give_remaining_actives();
  processes_kind_ = no_kind;
}

}  // namespace muster::tasks
