// The active tasks of `lag-aware`: tells the balancer what their moves cost.
#include <numeric>

#include "steps.hpp"

namespace muster::task_balance {

Indexes place_by_load(const Layout& layout, const Balance& balance) {
  using lag_aware::Effort;
  const sdk::TaskView& view = layout.view;
  pools::Pool all{Indexes(view.member_count()), Indexes(view.task_count())};
  std::iota(all.members.begin(), all.members.end(), 0U);
  std::iota(all.partitions.begin(), all.partitions.end(), 0U);
  lag_aware::Input input{view.member_count(), {&all, 1}, view.loads(), layout.homes};
  input.workers = layout.owners;
  input.observe(view, view.task_first(), view.subtopology_ids());
  // A task without an owner goes to the process with its best state.
  Indexes processes(view.task_count(), nobody);
  for (const std::uint32_t task : all.partitions) {
    const auto copies = layout.copies.of(task);
    if (layout.homes[task] == nobody && !copies.empty())
      processes[task] = layout.process_of(copies.front());
  }
  for (std::uint32_t task = 0; const std::uint32_t member : layout.choose_threads(processes)) {
    if (member != nobody) input.owners[task] = member;
    ++task;
  }
  // A new member gets its share over several runs, because only a few tasks warm up at a time.
  constexpr std::int64_t new_for_ms = 3'600'000;
  const bool is_warming_up = !layout.group.warmup.tasks.empty();
  for (const std::uint32_t member : all.members) {
    const std::size_t held = view.active(member).size() + view.warmup(member).size();
    if (held == 0 || (is_warming_up && held < view.task_count() / view.member_count() &&
                      view.now_ms() - view.joined_ms(member) < new_for_ms))
      input.newcomers.push_back(member);
  }
  input.effort = [&](std::uint32_t task, std::uint32_t receiver) {
    if (layout.homes[task] != layout.owners[task]) return Effort::excluded;
    const bool needs_state = view.is_stateful(view.subtopology_of(task)) &&
                             layout.holder_in(layout.process_of(receiver), task) == nobody;
    return needs_state ? Effort::dear : Effort::cheap;
  };
  return balance(input);
}

}  // namespace muster::task_balance
