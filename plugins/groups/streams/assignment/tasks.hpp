// Sets of tasks as sorted flat arrays, so that union, intersection and difference are merges, and
// the three roles in which a member has tasks. Values; no owner, any thread.
#pragma once

#include <algorithm>
#include <compare>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

namespace muster::streams {

struct TaskId {
  std::string subtopology;
  std::int32_t partition = 0;

  static auto fields(auto& self) { return std::tie(self.subtopology, self.partition); }
  friend bool operator==(const TaskId&, const TaskId&) = default;
  friend auto operator<=>(const TaskId&, const TaskId&) = default;
};

// A task that runs, with the epoch it was handed out at.
struct ActiveTask : TaskId {
  std::int32_t epoch = 0;

  friend bool operator==(const ActiveTask&, const ActiveTask&) = default;
};

// Both ascending by id, without repetition.
using Tasks = std::vector<TaskId>;
using ActiveTasks = std::vector<ActiveTask>;

// What a member is meant to have, or says that it owns.
struct TasksByRole {
  Tasks active;
  Tasks standby;
  Tasks warmup;

  static auto fields(auto& self) { return std::tie(self.active, self.standby, self.warmup); }
  [[nodiscard]] bool empty() const { return active.empty() && standby.empty() && warmup.empty(); }
  friend bool operator==(const TasksByRole&, const TasksByRole&) = default;
};

// What a member has.
struct HeldTasks {
  ActiveTasks active;
  Tasks standby;
  Tasks warmup;

  [[nodiscard]] bool empty() const { return active.empty() && standby.empty() && warmup.empty(); }
  friend bool operator==(const HeldTasks&, const HeldTasks&) = default;
};

// Whatever else is known of the tasks.
constexpr bool comes_before(const TaskId& a, const TaskId& b) { return a < b; }
constexpr bool is_same_task(const TaskId& a, const TaskId& b) { return a == b; }

template <class Entry>
const Entry* find(const std::vector<Entry>& in, const TaskId& id) {
  const auto found = std::lower_bound(in.begin(), in.end(), id, comes_before);
  return found != in.end() && is_same_task(*found, id) ? &*found : nullptr;
}

template <class Entry>
bool contains(const std::vector<Entry>& in, const TaskId& id) {
  return find(in, id) != nullptr;
}

template <class Entry>
bool intersects(const Tasks& some, const std::vector<Entry>& in) {
  return std::ranges::any_of(in, [&](const Entry& one) { return contains(some, one); });
}

inline bool intersects(const TasksByRole& some, const HeldTasks& in) {
  return intersects(some.active, in.active) || intersects(some.standby, in.standby) ||
         intersects(some.warmup, in.warmup);
}

// Whether `all` has each of `some` in the same role. Either may be HeldTasks or TasksByRole.
bool includes(const auto& all, const auto& some) {
  return std::ranges::includes(all.active, some.active, comes_before) &&
         std::ranges::includes(all.standby, some.standby) &&
         std::ranges::includes(all.warmup, some.warmup);
}

inline bool are_same(const TasksByRole& some, const HeldTasks& held) {
  return std::ranges::equal(some.active, held.active, is_same_task) &&
         some.standby == held.standby && some.warmup == held.warmup;
}

// Brings entries into order; of several for one task the last counts, as in a Java map.
template <class Entry>
void normalise(std::vector<Entry>& entries) {
  std::stable_sort(entries.begin(), entries.end(), comes_before);
  std::vector<Entry> out;
  out.reserve(entries.size());
  for (Entry& one : entries) {
    if (!out.empty() && is_same_task(out.back(), one)) out.pop_back();
    out.push_back(std::move(one));
  }
  entries = std::move(out);
}

// Removes from `from` the tasks that are in `wanted`, and returns them.
template <class Entry>
Tasks extract(Tasks& from, const std::vector<Entry>& wanted) {
  Tasks taken;
  std::erase_if(from, [&](const TaskId& task) {
    if (!contains(wanted, task)) return false;
    taken.push_back(task);
    return true;
  });
  return taken;
}

// From a message's list of {subtopology_id, partitions}.
template <class Grouped>
Tasks to_tasks(const std::vector<Grouped>& groups) {
  Tasks out;
  for (const Grouped& group : groups) {
    for (const std::int32_t partition : group.partitions) {
      out.push_back({std::string(group.subtopology_id), partition});
    }
  }
  normalise(out);
  return out;
}

// Calls visit(sub-topology, its entries) once for each sub-topology of an ordered set.
template <class Entry, class Visit>
void each_subtopology(const std::vector<Entry>& entries, Visit&& visit) {
  const std::span<const Entry> all(entries);
  for (std::size_t at = 0; at < all.size();) {
    const std::string& id = all[at].subtopology;
    std::size_t end = at + 1;
    while (end < all.size() && all[end].subtopology == id) ++end;
    visit(std::string_view(id), all.subspan(at, end - at));
    at = end;
  }
}

// Into a message's list of {subtopology_id, partitions}: views into `entries`.
template <class Grouped, class Entry>
std::vector<Grouped> to_grouped(const std::vector<Entry>& entries) {
  std::vector<Grouped> out;
  each_subtopology(entries, [&](std::string_view id, std::span<const Entry> of) {
    Grouped& group = out.emplace_back();
    group.subtopology_id = id;
    group.partitions.reserve(of.size());
    for (const Entry& one : of) group.partitions.push_back(one.partition);
  });
  return out;
}

}  // namespace muster::streams
