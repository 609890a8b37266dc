// muster.streams.task-assignor/1 in C++. An author's class has
//   void assign(const TaskView&, TaskSink&) const;   // [worker] pure
// and, if it has options, static constexpr muster_option options[].
#pragma once

#include <muster/abi/task_assignor.h>

#include <algorithm>
#include <cstdint>
#include <optional>
#include <span>
#include <string_view>
#include <utility>
#include <vector>

#include <muster/sdk/assignor.hpp>
#include <muster/sdk/index_range.hpp>
#include <muster/sdk/instance.hpp>
#include <muster/sdk/types.hpp>

namespace muster::sdk {

// Everything is an index; tasks are numbered through all sub-topologies. All that is indexed is in
// ascending order of its strings, so that task order is Kafka's. Good until the slot returns.
class TaskView {
 public:
  using Indexes = std::span<const std::uint32_t>;
  // offsets[i] is that of tasks[i].
  struct Offsets {
    Indexes tasks;
    std::span<const std::int64_t> offsets;

    std::optional<std::int64_t> of(std::uint32_t task) const {
      const auto at = std::lower_bound(tasks.begin(), tasks.end(), task);
      if (at == tasks.end() || *at != task) return std::nullopt;
      return offsets[static_cast<std::size_t>(at - tasks.begin())];
    }
  };

  explicit TaskView(const muster_task_assignor_view* table) : table_(table) {}

  std::uint32_t subtopology_count() const { return table_->subtopology_count; }
  std::uint32_t member_count() const { return table_->member_count; }
  std::uint32_t process_count() const { return table_->process_count; }
  std::uint32_t task_count() const {
    return subtopology_count() == 0 ? 0 : table_->task_first[subtopology_count()];
  }

  Strings subtopology_ids() const { return {table_->subtopology_ids, subtopology_count()}; }
  // subtopology_count() + 1 of them: tasks of sub-topology s are task_first()[s] ..
  // task_first()[s + 1].
  Indexes task_first() const {
    if (subtopology_count() == 0) return {};
    return {table_->task_first, std::size_t{subtopology_count()} + 1};
  }
  // A sub-topology's tasks. Element p is the task of partition p.
  detail::IndexRange tasks(std::uint32_t subtopology) const { return {task_first(), subtopology}; }
  // A task's sub-topology and partition number.
  std::pair<std::uint32_t, std::uint32_t> locate(std::uint32_t task) const {
    return detail::locate(task_first(), task);
  }
  std::uint32_t subtopology_of(std::uint32_t task) const { return locate(task).first; }
  // Has changelogs: it may have standbys and warm-ups.
  bool is_stateful(std::uint32_t subtopology) const { return table_->stateful[subtopology] != 0; }

  Strings member_ids() const { return {table_->member_ids, member_count()}; }
  std::optional<std::string_view> instance_id(std::uint32_t member) const {
    return to_nullable_view(table_->instance_ids[member]);
  }
  // Index into racks(), or MUSTER_NONE.
  Indexes member_racks() const { return {table_->member_racks, member_count()}; }
  Strings racks() const { return {table_->racks, table_->rack_count}; }
  // Index into process_ids().
  Indexes member_processes() const { return {table_->member_processes, member_count()}; }
  Strings process_ids() const { return {table_->process_ids, process_count()}; }

  // The client tags of a member: index into tag_keys(), ascending, and into tag_values().
  Strings tag_keys() const { return {table_->tag_keys, table_->tag_key_count}; }
  Strings tag_values() const { return {table_->tag_values, table_->tag_value_count}; }
  Indexes member_tag_keys(std::uint32_t member) const {
    return part(table_->member_tag_first, table_->member_tag_keys, member);
  }
  Indexes member_tag_values(std::uint32_t member) const {
    return part(table_->member_tag_first, table_->member_tag_values, member);
  }
  // Its value of a tag, or MUSTER_NONE.
  std::uint32_t tag_value(std::uint32_t member, std::uint32_t key) const {
    const Indexes keys = member_tag_keys(member);
    const auto at = std::lower_bound(keys.begin(), keys.end(), key);
    if (at == keys.end() || *at != key) return MUSTER_NONE;
    return member_tag_values(member)[static_cast<std::size_t>(at - keys.begin())];
  }

  // Whether every member can run everything; only while an application rolls to a new topology it
  // is not so.
  bool all_run_all() const {
    const std::size_t size = std::size_t{table_->topology_count} * subtopology_count();
    return std::count(table_->topology_runs, table_->topology_runs + size, 0) == 0;
  }
  bool runs(std::uint32_t member, std::uint32_t subtopology) const {
    const std::size_t row = table_->member_topology[member];
    return table_->topology_runs[row * subtopology_count() + subtopology] != 0;
  }
  // The members that can run a sub-topology, in ascending order. It visits every member.
  std::vector<std::uint32_t> runners(std::uint32_t subtopology) const {
    std::vector<std::uint32_t> members;
    for (std::uint32_t member = 0; member < member_count(); ++member) {
      if (runs(member, subtopology)) members.push_back(member);
    }
    return members;
  }

  // What a member has now, ascending.
  Indexes active(std::uint32_t member) const { return part(table_->active, member); }
  Indexes standby(std::uint32_t member) const { return part(table_->standby, member); }
  Indexes warmup(std::uint32_t member) const { return part(table_->warmup, member); }
  // What it last reported.
  Offsets task_offsets(std::uint32_t member) const { return part(table_->task_offsets, member); }
  Offsets task_end_offsets(std::uint32_t member) const {
    return part(table_->task_end_offsets, member);
  }

  std::uint32_t num_standby_replicas() const { return table_->num_standby_replicas; }
  std::uint32_t num_warmup_replicas() const { return table_->num_warmup_replicas; }
  std::int64_t acceptable_recovery_lag() const { return table_->acceptable_recovery_lag; }
  // Index into tag_keys(), in the order of the option.
  Indexes rack_aware_tags() const {
    return {table_->rack_aware_tags, table_->rack_aware_tag_count};
  }

  // What group-scope options are asked by; empty where the host does not say it.
  std::string_view group_id() const { return to_view(table_->group_id); }

  // The client id and host ("/127.0.0.1") of a member; empty if the host does not provide them.
  std::string_view client_id(std::uint32_t member) const {
    return detail::text_at(table_->client_ids, member);
  }
  std::string_view client_host(std::uint32_t member) const {
    return detail::text_at(table_->client_hosts, member);
  }
  // By task. Empty unless the assignor declares MUSTER_ASSIGNOR_WANTS_LOADS.
  std::span<const muster_load> loads() const {
    const muster_load* all = table_->loads;
    return {all, all == nullptr ? 0 : task_count()};
  }
  // By task. Empty unless the assignor declares MUSTER_ASSIGNOR_WANTS_PROGRESS.
  std::span<const muster_progress> progress() const {
    const muster_progress* all = table_->progress;
    return {all, all == nullptr ? 0 : task_count()};
  }
  // What the last accepted run gave to RunOutput::remember. It may be empty at any time.
  Bytes memo() const { return to_span(table_->memo); }

  // Milliseconds since 1970, or 0 if the host does not provide them.
  std::int64_t now_ms() const { return table_->now_ms; }
  std::int64_t joined_ms(std::uint32_t member) const {
    const std::int64_t* all = table_->joined_ms;
    return all == nullptr ? 0 : all[member];
  }
  // The value of a client tag, or of a tag that the operator gave to the member.
  std::optional<std::string_view> tag(std::uint32_t member, std::string_view key) const {
    for (std::uint32_t i = table_->member_tag_first[member];
         i < table_->member_tag_first[member + 1]; ++i) {
      if (to_view(table_->tag_keys[table_->member_tag_keys[i]]) != key) continue;
      return to_view(table_->tag_values[table_->member_tag_values[i]]);
    }
    return std::nullopt;
  }

  const muster_task_assignor_view* table() const { return table_; }

 private:
  static Indexes part(const std::uint32_t* first, const std::uint32_t* all, std::uint32_t member) {
    return {all + first[member], first[member + 1] - first[member]};
  }
  static Indexes part(const muster_member_tasks& of, std::uint32_t member) {
    return part(of.first, of.tasks, member);
  }
  static Offsets part(const muster_member_offsets& of, std::uint32_t member) {
    const Indexes tasks = part(of.first, of.tasks, member);
    return {tasks, {of.offsets + of.first[member], tasks.size()}};
  }

  const muster_task_assignor_view* table_;
};

// Every task that a member can run needs an active one; standbys and warm-ups are one replica more
// with each call. What spoils the result: muster/abi/task_assignor.h.
class TaskSink {
 public:
  explicit TaskSink(const muster_task_sink* table)
      : table_(table),
        active_(offered(table, &muster_task_sink::active)),
        standby_(offered(table, &muster_task_sink::standby)),
        warmup_(offered(table, &muster_task_sink::warmup)) {}

  void active(std::uint32_t task, std::uint32_t member) { active_(table_->self, task, 1, &member); }
  void standby(std::uint32_t task, std::uint32_t member) {
    standby_(table_->self, task, 1, &member);
  }
  void warmup(std::uint32_t task, std::uint32_t member) { warmup_(table_->self, task, 1, &member); }

  // Task first + i goes to members[i]; MUSTER_NONE leaves it out.
  void active(std::uint32_t first, std::span<const std::uint32_t> members) {
    active_(table_->self, first, size_of(members), members.data());
  }
  void standby(std::uint32_t first, std::span<const std::uint32_t> members) {
    standby_(table_->self, first, size_of(members), members.data());
  }
  void warmup(std::uint32_t first, std::span<const std::uint32_t> members) {
    warmup_(table_->self, first, size_of(members), members.data());
  }

 private:
  using Slot = void (*)(void*, std::uint32_t, std::uint32_t, const std::uint32_t*);

  static std::uint32_t size_of(std::span<const std::uint32_t> members) {
    return static_cast<std::uint32_t>(members.size());
  }

  const muster_task_sink* table_;
  Slot active_;
  Slot standby_;
  Slot warmup_;
};

template <class Assignor>
struct TaskAssignorSlots {
  static muster_code assign(void* self, const muster_task_assignor_view* view,
                            const muster_task_sink* out, const muster_error_sink* error) noexcept {
    return guarded_code(Complaint{error}, [&] {
      TaskSink sink{out};
      return std::as_const(Instance<Assignor>::of(self)).assign(TaskView{view}, sink);
    });
  }
};

template <class Assignor>
inline constexpr muster_task_assignor_v1 task_assignor_table = {
    .struct_size = sizeof(muster_task_assignor_v1),
    .create = &create_instance<Assignor>,
    .destroy = &destroy_instance<Assignor>,
    .assign = &TaskAssignorSlots<Assignor>::assign,
    .flags = detail::flags_of<Assignor>(),
    .validate_options = detail::validator_of<Assignor>(),
};

}  // namespace muster::sdk
