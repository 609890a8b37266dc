// A streams group as tests write it down, and the border's view of it. Tests and benches only.
#pragma once

#include <muster/abi/task_assignor.h>

#include <cstdint>
#include <map>
#include <string>
#include <vector>

namespace muster::assignors {

struct Subtopology {
  std::uint32_t tasks;
  bool is_stateful = true;
};

using Indexes = std::vector<std::uint32_t>;

// Ids are empty, or those of all members and processes are ascending.
struct StreamsMember {
  std::uint32_t process = 0;
  Indexes active = {};
  Indexes standby = {};
  std::map<std::uint32_t, std::int64_t> offsets = {};  // by task
  std::map<std::string, std::string> tags = {};
  std::uint32_t topology = 0;
  std::string id = {};
  Indexes warmup = {};
};

struct StreamsGroup {
  std::vector<Subtopology> subtopologies;
  std::uint32_t processes = 0;
  std::vector<StreamsMember> members;
  std::uint32_t standbys = 0;
  std::vector<std::vector<bool>> topologies = {};  // which sub-topologies each runs; none: all
  std::vector<std::string> rack_aware_tags = {};
  std::vector<std::string> process_ids = {};
  std::vector<muster_load> loads = {};         // by task, or empty
  std::vector<muster_progress> progress = {};  // likewise

  std::uint32_t task_count() const;
  bool is_stateful(std::uint32_t task) const {
    return subtopologies[subtopology_of(task)].is_stateful;
  }
  bool can_run(std::uint32_t member, std::uint32_t task) const;
  std::uint32_t subtopology_of(std::uint32_t task) const;
};

// A member in each of `processes` processes, and one sub-topology.
StreamsGroup streams_group(std::uint32_t processes, std::uint32_t tasks,
                           std::uint32_t standbys = 0);

// What an assignor made of a group.
struct TaskOutcome {
  Indexes active;                 // by task: its member, or MUSTER_NONE
  std::vector<Indexes> standbys;  // by task: its members, ascending

  bool operator==(const TaskOutcome&) const = default;
};

// Members have now what they were given.
void adopt(StreamsGroup& group, const TaskOutcome& outcome);

// The C view of a group. Member, process and sub-topology order are the group's own.
class StreamsView {
 public:
  explicit StreamsView(const StreamsGroup& group);
  StreamsView(const StreamsView&) = delete;
  StreamsView& operator=(const StreamsView&) = delete;

  const muster_task_assignor_view& table() const { return table_; }

 private:
  struct Lists {
    Indexes first = {0};
    Indexes tasks;

    void add(const Indexes& more);
    muster_member_tasks table() const { return {first.data(), tasks.data()}; }
  };
  // Ids, in ascending order.
  struct Ids {
    std::vector<std::string> texts;
    std::vector<muster_str> strs;

    // Those that there are, or numbered ones.
    void set(const std::vector<std::string>& given, const std::string& kind, std::size_t count);
    void sort();
    std::uint32_t find(const std::string& text) const;
  };

  void add_subtopologies(const StreamsGroup& group);
  void add_members(const StreamsGroup& group);
  void add_topologies(const StreamsGroup& group);
  void add_tags(const StreamsGroup& group);

  Ids subtopology_ids_, member_ids_, process_ids_, tag_keys_, tag_values_;
  std::vector<muster_str> instance_ids_;
  Indexes task_first_, member_racks_, member_processes_, member_topology_;
  std::vector<std::uint8_t> stateful_, topology_runs_;
  Lists active_, standby_, warmup_, nothing_, reported_;
  std::vector<std::int64_t> offsets_;
  Indexes member_tag_first_, member_tag_keys_, member_tag_values_, rack_aware_tags_;
  std::vector<muster_load> loads_;
  std::vector<muster_progress> progress_;
  muster_task_assignor_view table_{};
};

}  // namespace muster::assignors
