// The dense view of a group that task assignors get. Built in one slot, copied by the host. [shard]
#pragma once

#include <muster/abi/task_assignor.h>
#include <common/member_tags.hpp>

#include <cstdint>
#include <map>
#include <ranges>
#include <set>
#include <span>
#include <string_view>
#include <utility>
#include <vector>

#include "membership/group.hpp"
#include "settings.hpp"
#include "topology/configured_topology.hpp"

namespace muster::streams {

// A task's number in a view with these sub-topology ids and first tasks, or MUSTER_NONE.
std::uint32_t task_number(std::span<const muster_str> ids, std::span<const std::uint32_t> first,
                          const TaskId& task);

class GroupTaskView {
 public:
  struct Source {
    std::string_view id;
    const Group& group;
    const ConfiguredTopology& topology;
    const Settings& settings;
    std::int64_t now_ms = 0;
    // The members' tasks are those of the target, which a run that keeps owners must not undo.
    bool shows_target = false;
    std::set<std::string_view> omitted = {};  // members
    groups::MemberTags tags = {};
  };

  // What the source names must outlive the view.
  explicit GroupTaskView(const Source& source);
  GroupTaskView(const GroupTaskView&) = delete;
  GroupTaskView& operator=(const GroupTaskView&) = delete;

  [[nodiscard]] const muster_task_assignor_view& table() const { return table_; }

 private:
  using Indexes = std::vector<std::uint32_t>;
  using Numbers = std::map<std::string_view, std::uint32_t>;
  struct TaskLists {
    Indexes first{0};
    Indexes tasks;
    std::vector<std::int64_t> offsets;
  };

  [[nodiscard]] auto members() const {
    return source_.group.members() | std::views::filter([this](const auto& entry) {
             return !source_.omitted.contains(entry.first);
           });
  }
  void add_subtopologies();
  void add_members();
  void add_tags();
  void add_topologies();
  // What a member may run; nothing is not the same as all.
  [[nodiscard]] std::vector<std::uint8_t> runs_of(const Member& member) const;
  void add_tasks();
  template <class Entry>
  void append(const std::vector<Entry>& tasks, TaskLists& out) const;
  void append_offsets(const std::vector<TaskOffset>& offsets, TaskLists& out) const;
  // MUSTER_NONE: there is no such task.
  [[nodiscard]] std::uint32_t number_of(const TaskId& task) const;
  void fill_table();

  Source source_;
  std::vector<muster_str> subtopology_ids_;
  Indexes task_first_{0};
  std::vector<std::uint8_t> stateful_;
  Indexes source_first_{0};
  std::vector<muster_str> source_topics_;
  std::vector<muster_str> member_ids_, instance_ids_, client_ids_, client_hosts_;
  std::vector<std::int64_t> joined_ms_;
  Indexes member_racks_, member_processes_;
  std::vector<muster_str> racks_, process_ids_, tag_keys_, tag_values_;
  Indexes member_tag_first_{0}, member_tag_keys_, member_tag_values_, rack_aware_tags_;
  Indexes member_topology_;
  std::vector<std::uint8_t> topology_runs_;
  std::uint32_t topology_count_ = 0;
  TaskLists active_, standby_, warmup_, offsets_, end_offsets_;
  muster_task_assignor_view table_{};
};

}  // namespace muster::streams
