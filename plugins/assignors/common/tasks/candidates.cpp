// Collects and ranks the members that have state of a task. Any thread.
#include <tasks/candidates.hpp>

#include <algorithm>

namespace muster::tasks {

// What one member said about each task; the marks tell whether it is this member that did.
struct Candidates::Seen {
  explicit Seen(std::size_t tasks)
      : reported_by(tasks, nobody), standby_of(tasks, nobody), offset(tasks) {}

  std::vector<std::uint32_t> reported_by;
  std::vector<std::uint32_t> standby_of;
  std::vector<std::int64_t> offset;
};

template <typename Take>
void Candidates::for_each(const Group& group, Seen& seen, Take take) {
  const std::uint32_t tasks = group.task_count();
  for (const std::uint32_t m : group.order.members) {
    const auto reported = group.offsets.lists.of(m);
    const auto offsets = group.offsets.of(m);
    for (std::size_t i = 0; i < reported.size(); ++i) {
      if (reported[i] >= tasks) continue;
      seen.reported_by[reported[i]] = m;
      seen.offset[reported[i]] = offsets[i];
    }
    for (const auto copies : {group.standby.of(m), group.warmup.of(m)}) {
      for (const std::uint32_t task : copies) {
        if (task >= tasks) continue;
        seen.standby_of[task] = m;
        take(task, Entry{m, true, seen.reported_by[task] == m ? seen.offset[task] : 0});
      }
    }
    for (std::size_t i = 0; i < reported.size(); ++i) {
      if (reported[i] >= tasks || seen.standby_of[reported[i]] == m) continue;
      take(reported[i], Entry{m, false, offsets[i]});
    }
  }
}

// Few entries, in the order of members already.
void Candidates::rank(std::span<Entry> entries) {
  const auto before = [](const Entry& a, const Entry& b) {
    return a.is_standby != b.is_standby ? a.is_standby : a.offset > b.offset;
  };
  if (!std::ranges::is_sorted(entries, before)) std::ranges::stable_sort(entries, before);
}

Candidates::Candidates(const Group& group, const Rolling& rolling) {
  if (group.standby.tasks.empty() && group.warmup.tasks.empty() &&
      group.offsets.lists.tasks.empty())
    return;
  const std::uint32_t tasks = group.task_count();
  Seen seen(tasks);
  first_.assign(tasks + std::size_t{1}, 0);
  for_each(group, seen, [&](std::uint32_t task, const Entry& entry) {
    first_[task] += rolling.can_run(entry.member, task) ? 1 : 0;
  });
  std::uint32_t count = 0;
  for (std::uint32_t& first : first_) first = count += first;
  // Filled from behind, so that each `first` ends at its task's first entry.
  std::vector<Entry> entries(count);
  std::ranges::fill(seen.reported_by, nobody);
  std::ranges::fill(seen.standby_of, nobody);
  for_each(group, seen, [&](std::uint32_t task, const Entry& entry) {
    if (rolling.can_run(entry.member, task)) entries[--first_[task]] = entry;
  });
  members_.reserve(count);
  for (std::uint32_t task = 0; task < tasks; ++task) {
    const std::span mine(entries.data() + first_[task], first_[task + 1] - first_[task]);
    std::ranges::reverse(mine);
    rank(mine);
    for (const Entry& entry : mine) members_.push_back(entry.member);
  }
}

}  // namespace muster::tasks
