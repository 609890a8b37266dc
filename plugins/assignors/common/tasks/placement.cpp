// Counting, queues and standbys. Any thread.
#include <tasks/placement.hpp>

#include <algorithm>
#include <numeric>

namespace muster::tasks {
namespace {

std::int64_t count_all_tasks(const Group& group) {
  std::int64_t count = group.task_count();
  for (std::size_t s = 0; s < group.is_stateful.size(); ++s) {
    if (group.is_stateful[s] == 0) continue;
    const auto tasks = group.subtopology_first[s + 1] - group.subtopology_first[s];
    count += std::int64_t{tasks} * group.standby_replicas;
  }
  return count;
}

}  // namespace

Placement::Placement(const Group& group)
    : group_(group),
      rolling_(group),
      candidates_(group, rolling_),
      active_quota_(group.task_count(), group.member_count()),
      total_quota_(count_all_tasks(group), group.member_count()),
      replicas_(std::min(group.standby_replicas, std::max(group.process_count, 1u) - 1)),
      active_(group.task_count(), nobody),
      standbys_(std::size_t{group.task_count()} * replicas_, nobody),
      standby_count_(group.task_count()),
      count_(group.member_count()),
      process_count_(group.process_count),
      members_(group.order.seats),
      open_processes_(group.order.processes),
      process_room_(group.process_count),
      queue_size_(group.process_count) {
  order_by_partition();
  find_previous();
  count_members();
}

void Placement::order_by_partition() {
  by_partition_.reserve(group_.task_count());
  // Sub-topologies that still have tasks, in order.
  std::vector<std::uint32_t> open(group_.is_stateful.size());
  std::iota(open.begin(), open.end(), 0u);
  const auto first = group_.subtopology_first;
  for (std::uint32_t partition = 0; !open.empty(); ++partition) {
    std::erase_if(open, [&](std::uint32_t s) { return first[s + 1] - first[s] <= partition; });
    for (const std::uint32_t s : open) by_partition_.push_back(first[s] + partition);
  }
}

void Placement::find_previous() {
  previous_active_.assign(group_.task_count(), nobody);
  for (const std::uint32_t m : group_.order.members) {
    for (const std::uint32_t task : group_.active.of(m)) {
      if (task >= previous_active_.size() || !rolling_.can_run(m, task)) continue;
      previous_active_[task] = m;
    }
  }
}

void Placement::count_members() {
  member_first_.assign(group_.process_count + std::size_t{1}, 0);
  for (const std::uint32_t process : group_.process_of) ++member_first_[process + 1];
  std::partial_sum(member_first_.begin(), member_first_.end(), member_first_.begin());
  member_queues_.resize(group_.member_count());
}

bool Placement::holds(std::uint32_t process, std::uint32_t task) const {
  if (active_[task] != nobody && group_.process_of[active_[task]] == process) return true;
  for (std::uint32_t replica = 0; replica < standby_count_[task]; ++replica) {
    if (group_.process_of[standbys(replica)[task]] == process) return true;
  }
  return false;
}

template <typename Skip>
std::uint32_t Placement::pick(std::uint32_t task, Skip skip) const {
  std::uint32_t picked = nobody;
  double process_load = 0;
  std::uint32_t member_load = 0;
  for (const std::uint32_t member : candidates_.of(task)) {
    const std::uint32_t process = group_.process_of[member];
    if (skip(process)) continue;
    const double its_process_load = load(process);
    const bool is_less = its_process_load < process_load && count_[member] < member_load;
    if (picked != nobody && !is_less) continue;
    picked = member;
    process_load = its_process_load;
    member_load = count_[member];
  }
  return picked;
}

std::uint32_t Placement::pick_for_active(std::uint32_t task) const {
  return pick(task, [](std::uint32_t) { return false; });
}

std::uint32_t Placement::pick_for_standby(std::uint32_t task) const {
  return pick(task, [&](std::uint32_t process) { return holds(process, task); });
}

void Placement::add(std::uint32_t member) {
  ++process_count_[group_.process_of[member]];
  total_quota_.note(++count_[member]);
}

bool Placement::can_run(std::uint32_t process, std::uint32_t task) const {
  const std::span members(members_.data() + member_first_[process], capacity(process));
  return std::ranges::any_of(members,
                             [&](std::uint32_t member) { return rolling_.can_run(member, task); });
}

// Stays as it is from one task to the next, unless that is for others to run.
void Placement::queue_processes(std::uint32_t task) {
  const std::uint32_t kind = rolling_.kind(task);
  if (processes_kind_ == kind) return;
  processes_kind_ = kind;
  // Kafka queues processes anew for standbys, but not the members of each.
  if (members_kind_ != kind) std::ranges::fill(queue_size_, 0);
  members_kind_ = kind;
  processes_ = {process_room_, 0};
  for (const std::uint32_t process : open_processes_) {
    if (can_run(process, task)) processes_.push({load(process), process});
  }
}

void Placement::give_only_to(std::span<const std::uint32_t> processes) {
  open_processes_ = processes;
  processes_kind_ = no_kind;
}

void Placement::queue_members(std::uint32_t process, std::uint32_t task) {
  const std::uint32_t first = member_first_[process];
  LeastQueue<std::uint32_t> queue({member_queues_.data() + first, capacity(process)}, 0);
  for (std::uint32_t i = first; i < member_first_[process + 1]; ++i) {
    if (rolling_.can_run(members_[i], task)) queue.push({count_[members_[i]], members_[i]});
  }
  queue_size_[process] = queue.size();
}

std::uint32_t Placement::add_to_least_loaded(std::uint32_t process, std::uint32_t task) {
  const std::uint32_t first = member_first_[process];
  if (capacity(process) == 1) {
    add(members_[first]);
    return members_[first];
  }
  if (queue_size_[process] == 0) queue_members(process, task);
  LeastQueue<std::uint32_t> queue({member_queues_.data() + first, capacity(process)},
                                  queue_size_[process]);
  const std::uint32_t member = queue.pop().who;
  add(member);
  queue.push({count_[member], member});
  return member;
}

void Placement::put_standby(std::uint32_t task, std::uint32_t member) {
  standbys_[std::size_t{standby_count_[task]++} * active_.size() + task] = member;
}

void Placement::add_standby(std::uint32_t task, std::uint32_t member) {
  put_standby(task, member);
  queue_size_[group_.process_of[member]] = 0;
  add(member);
}

std::uint32_t Placement::add_rather(std::uint32_t rather, std::uint32_t process,
                                    std::uint32_t task) {
  if (rather == nobody || group_.process_of[rather] != process) {
    return add_to_least_loaded(process, task);
  }
  const std::span members(members_.data() + member_first_[process], capacity(process));
  const bool has_more = std::ranges::any_of(members, [&](std::uint32_t member) {
    return rolling_.can_run(member, task) && count_[member] < count_[rather];
  });
  if (has_more) return add_to_least_loaded(process, task);
  queue_size_[process] = 0;
  add(rather);
  return rather;
}

bool Placement::give_standby(std::uint32_t task, std::uint32_t rather) {
  queue_processes(task);
  const std::uint32_t rather_process = rather == nobody ? nobody : group_.process_of[rather];
  bool given = false;
  while (!given && !processes_.empty()) {
    const Queued<double> least = processes_.pop();
    const bool is_passed_over =
        rather != nobody && least.who != rather_process && load(rather_process) == least.key;
    if (is_passed_over || holds(least.who, task)) {
      skipped_.push_back(least);
      continue;
    }
    put_standby(task, add_rather(rather, least.who, task));
    processes_.push({load(least.who), least.who});
    given = true;
  }
  for (; !skipped_.empty(); skipped_.pop_back()) processes_.push(skipped_.back());
  return given;
}

}  // namespace muster::tasks
