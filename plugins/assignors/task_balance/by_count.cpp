// The active tasks of `balanced`: chooses the tasks that fill the quotas.
#include <algorithm>

#include "steps.hpp"

namespace muster::task_balance {
namespace {

class Filling {
 public:
  explicit Filling(const Layout& layout)
      : layout_(layout),
        processes_(layout.homes.size()),
        room_(layout.group.process_count),
        counts_(layout.group.member_count()) {
    for (std::uint32_t task = 0; const std::uint32_t home : layout.homes) {
      processes_[task++] = layout.process_of(home);
      if (home != nobody) ++counts_[home];
    }
  }

  void fill(std::uint32_t subtopology, const std::vector<Quota>& quotas) {
    if (quotas.empty()) return;
    for (const auto& [process, tasks] : quotas) room_[process] = tasks;
    for (const std::uint32_t task : layout_.tasks_of(subtopology)) {
      if (processes_[task] != nobody) --room_[processes_[task]];
    }
    Indexes open;
    for (const std::uint32_t task : layout_.tasks_of(subtopology)) {
      if (may_move(task)) open.push_back(task);
    }
    // A task without an owner stands still until it has its state, so it chooses first.
    std::ranges::stable_partition(open,
                                  [&](std::uint32_t task) { return processes_[task] == nobody; });
    for (const std::uint32_t task : open) {
      const std::uint32_t holder = layout_.find_holder(
          task, [&](std::uint32_t member) { return room_[layout_.process_of(member)] > 0; });
      if (holder != nobody && may_move(task)) move(task, layout_.process_of(holder));
    }

    // The fullest threads give first, which saves moves within their process. The receivers take
    // turns, because neighboring partitions often have similar loads.
    Indexes receivers;
    for (const auto& [process, tasks] : quotas) receivers.push_back(process);
    std::size_t next = receivers.size();
    const std::uint32_t each = layout_.view.task_count() / layout_.view.member_count();
    for (const std::uint32_t kept : {each + 1, each, 0U}) {
      for (const std::uint32_t task : open) {
        if (!may_move(task) || (processes_[task] != nobody && counts_[layout_.homes[task]] <= kept))
          continue;
        if (next == receivers.size()) {
          std::erase_if(receivers, [&](std::uint32_t process) { return room_[process] <= 0; });
          next = 0;
        }
        move(task, receivers[next++]);
      }
    }
  }

  [[nodiscard]] const Indexes& processes() const { return processes_; }

 private:
  [[nodiscard]] bool may_move(std::uint32_t task) const {
    return processes_[task] == nobody || room_[processes_[task]] < 0;
  }

  void move(std::uint32_t task, std::uint32_t process) {
    if (processes_[task] != nobody) {
      ++room_[processes_[task]];
      --counts_[layout_.homes[task]];
    }
    processes_[task] = process;
    --room_[process];
  }

  const Layout& layout_;
  Indexes processes_;               // by task
  std::vector<std::int32_t> room_;  // by process; all are 0 once a sub-topology is filled
  Indexes counts_;                  // by member: the tasks that have not left it
};

}  // namespace

Indexes place_by_count(const Layout& layout) {
  Filling filling(layout);
  for (std::uint32_t subtopology = 0; const auto& quotas : find_quotas(layout))
    filling.fill(subtopology++, quotas);
  return layout.choose_threads(filling.processes());
}

}  // namespace muster::task_balance
