#include "layout.hpp"

#include <tasks/view_group.hpp>

#include <numeric>

namespace muster::task_balance {

Layout::Layout(const sdk::TaskView& of)
    : view(of),
      group(tasks::group_of(of)),
      copies(group, tasks::Rolling(group)),
      first_thread(group.process_count + std::size_t{1}),
      owners(group.task_count(), nobody) {
  for (const std::uint32_t process : group.process_of) ++first_thread[process + 1];
  std::partial_sum(first_thread.begin(), first_thread.end(), first_thread.begin());
  const auto enter = [&](const tasks::TaskLists& lists, Indexes& by_task) {
    for (std::uint32_t member = 0; member < group.member_count(); ++member) {
      for (const std::uint32_t task : lists.of(member)) {
        if (task < by_task.size()) by_task[task] = member;
      }
    }
  };
  enter(group.active, owners);
  homes = owners;
  enter(group.warmup, homes);
}

Indexes Layout::choose_threads(const Indexes& processes) const {
  struct Share {
    std::uint32_t each = 0;
    std::uint32_t extra = 0;  // the threads that may still get one more
    std::uint32_t next = 0;
  };
  std::vector<Share> shares(group.process_count);
  for (const std::uint32_t process : processes) {
    if (process != nobody) ++shares[process].each;
  }
  for (std::uint32_t process = 0; process < shares.size(); ++process) {
    const auto size = static_cast<std::uint32_t>(threads(process).size());
    shares[process] = {shares[process].each / size, shares[process].each % size};
  }
  Indexes members(processes.size(), nobody);
  Indexes counts(group.member_count());
  const auto offer = [&](std::uint32_t index, std::uint32_t member) {
    Share& share = shares[processes[index]];
    if (counts[member] >= share.each + (share.extra > 0 ? 1 : 0)) return;
    if (counts[member]++ == share.each) --share.extra;
    members[index] = member;
  };
  const auto each_open = [&](const auto& visit) {
    for (std::uint32_t index = 0; index < processes.size();) {
      for (std::uint32_t task = 0; task < owners.size(); ++task, ++index) {
        if (processes[index] != nobody && members[index] == nobody) visit(index, task);
      }
    }
  };
  each_open([&](std::uint32_t index, std::uint32_t task) {
    if (process_of(homes[task]) == processes[index]) offer(index, homes[task]);
  });
  each_open([&](std::uint32_t index, std::uint32_t task) {
    if (const auto holder = holder_in(processes[index], task); holder != nobody)
      offer(index, holder);
  });
  each_open([&](std::uint32_t index, std::uint32_t /*task*/) {
    const auto all = threads(processes[index]);
    for (std::uint32_t& next = shares[processes[index]].next; members[index] == nobody;) {
      offer(index, all[next]);
      if (++next == all.size()) next = 0;
    }
  });
  return members;
}

}  // namespace muster::task_balance
