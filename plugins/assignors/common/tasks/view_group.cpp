// A view's arrays are a group's already. Any thread.
#include <tasks/view_group.hpp>

namespace muster::tasks {
namespace {

TaskLists lists(const std::uint32_t* first, const std::uint32_t* tasks, std::uint32_t members) {
  return {{first, members + std::size_t{1}}, {tasks, first[members]}};
}

std::vector<std::string_view> texts(const sdk::Strings& strings) {
  std::vector<std::string_view> texts;
  for (std::uint32_t i = 0; i < strings.size(); ++i) texts.push_back(strings[i]);
  return texts;
}

}  // namespace

Group group_of(const sdk::TaskView& view) {
  static_assert(nobody == MUSTER_NONE);
  const muster_task_assignor_view& table = *view.table();
  const std::uint32_t members = view.member_count();
  Group group;
  group.subtopology_first = view.task_first();
  group.is_stateful = {table.stateful, view.subtopology_count()};
  group.process_count = view.process_count();
  group.process_of = view.member_processes();
  group.standby_replicas = view.num_standby_replicas();
  if (members == 0) return group;
  group.order =
      kafka_order({texts(view.member_ids()), texts(view.process_ids()), view.member_processes()});
  if (!view.all_run_all()) {
    group.topology_count = table.topology_count;
    group.topology_of = {table.member_topology, members};
    group.topology_runs = {table.topology_runs,
                           std::size_t{table.topology_count} * view.subtopology_count()};
  }
  group.active = lists(table.active.first, table.active.tasks, members);
  group.standby = lists(table.standby.first, table.standby.tasks, members);
  group.warmup = lists(table.warmup.first, table.warmup.tasks, members);
  const muster_member_offsets& reported = table.task_offsets;
  group.offsets.lists = lists(reported.first, reported.tasks, members);
  group.offsets.offsets = {reported.offsets, reported.first[members]};
  return group;
}

void give(const Placement& placement, sdk::TaskSink& out) {
  out.active(0, placement.active());
  for (std::uint32_t replica = 0; replica < placement.replicas(); ++replica) {
    out.standby(0, placement.standbys(replica));
  }
}

}  // namespace muster::tasks
