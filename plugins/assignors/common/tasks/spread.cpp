// Chooses places, task by task. Any thread.
#include "spread.hpp"

#include <algorithm>
#include <cmath>

namespace muster::rack_aware {

Spread::Spread(const tasks::Group& group, const Places& places, const tasks::Placement& placement)
    : group_(group),
      places_(places),
      placement_(placement),
      load_(places.count()),
      member_count_(places.count()),
      cost_(places.count()),
      able_(places.count()),
      tasks_(places.count()) {
  double tasks = 0;
  for (std::uint32_t m = 0; m < group.member_count(); ++m) {
    const std::uint32_t place = places.of(group.process_of[m]);
    load_[place] += placement.count(m);
    ++member_count_[place];
    tasks += placement.count(m);
  }
  for (std::uint32_t s = 0; s < group.subtopology_count(); ++s) {
    if (group.is_stateful[s] == 0) continue;
    const auto count = group.subtopology_first[s + 1] - group.subtopology_first[s];
    tasks += static_cast<double>(count) * placement.replicas();
  }
  share_ = std::ceil(tasks / group.member_count());
}

TasksByPlace Spread::choose() {
  std::vector<char> is_stateful(group_.task_count());
  for (std::uint32_t s = 0; s < group_.subtopology_count(); ++s) {
    std::fill(is_stateful.begin() + group_.subtopology_first[s],
              is_stateful.begin() + group_.subtopology_first[s + 1], group_.is_stateful[s]);
  }
  for (const std::uint32_t task : placement_.by_partition()) {
    if (is_stateful[task] != 0 && placement_.active()[task] != tasks::nobody) choose(task);
  }
  return std::move(tasks_);
}

void Spread::find_open(std::uint32_t task) {
  if (const std::uint32_t kind = placement_.rolling().kind(task); kind != open_kind_) {
    open_kind_ = kind;
    std::ranges::fill(able_, 0);
    for (std::uint32_t process = 0; process < group_.process_count; ++process) {
      able_[places_.of(process)] += placement_.can_run(process, task) ? 1 : 0;
    }
  }
  open_ = able_;
}

// Each process that has something of the task stands for its place once.
void Spread::find_previous(std::uint32_t task) {
  previous_.clear();
  std::vector<std::uint32_t> processes = {group_.process_of[placement_.active()[task]]};
  const auto note = [&](std::uint32_t member) {
    const std::uint32_t process = group_.process_of[member];
    if (std::ranges::find(processes, process) != processes.end()) return;
    processes.push_back(process);
    previous_.push_back(places_.of(process));
  };
  if (placement_.previous_active(task) != tasks::nobody) note(placement_.previous_active(task));
  for (const std::uint32_t member : placement_.candidates(task)) note(member);
}

// The task is in this place once more. Any value in common counts; between places with as many in
// common, one in an earlier tag counts more.
void Spread::take(std::uint32_t place) {
  --open_[place];
  const std::uint64_t tags = places_.tag_count();
  const std::uint64_t in_common = tags * tags * (placement_.replicas() + std::uint64_t{1}) + 1;
  for (std::uint32_t tag = 0; tag < tags; ++tag) {
    const auto values = places_.values(tag);
    const std::uint64_t cost = in_common + tags - tag;
    for (std::uint32_t other = 0; other < values.size(); ++other) {
      cost_[other] += values[other] == values[place] ? cost : 0;
    }
  }
}

std::uint32_t Spread::pick() {
  const std::uint32_t none = places_.count();
  std::uint32_t best = none;
  for (std::uint32_t place = 0; place < places_.count(); ++place) {
    if (open_[place] == 0) continue;
    if (best == none || cost_[place] < cost_[best] ||
        (cost_[place] == cost_[best] && load(place) < load(best))) {
      best = place;
    }
  }
  if (best == none) return none;
  // Where it was is as good, unless that has its share already while another has less.
  for (std::uint32_t& place : previous_) {
    if (place == none || open_[place] == 0 || cost_[place] != cost_[best]) continue;
    if (load(place) >= share_ && load(place) > load(best)) continue;
    best = place;
    place = none;
    break;
  }
  return best;
}

void Spread::choose(std::uint32_t task) {
  find_open(task);
  find_previous(task);
  std::ranges::fill(cost_, 0);
  take(places_.of(group_.process_of[placement_.active()[task]]));
  for (std::uint32_t replica = 0; replica < placement_.replicas(); ++replica) {
    const std::uint32_t place = pick();
    if (place == places_.count()) return;
    tasks_[place].push_back(task);
    ++load_[place];
    take(place);
  }
}

}  // namespace muster::rack_aware
