// What a task assignor says into its sink, and the check of it. [worker]
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include <muster/abi/task_assignor.h>

namespace muster::host {

struct Replica {
  std::uint32_t task;
  std::uint32_t member;

  friend auto operator<=>(const Replica&, const Replica&) = default;
};

class TaskPlacement {
 public:
  explicit TaskPlacement(const muster_task_assignor_view& view);
  TaskPlacement(const TaskPlacement&) = delete;
  TaskPlacement& operator=(const TaskPlacement&) = delete;

  const muster_task_sink* sink() const { return &sink_; }

  // After the run. Nothing: the promises of muster_task_sink hold. Otherwise one sentence.
  std::optional<std::string> check();

  // After a good check. Returns each task to the members that have it in the view. The assignor's
  // choices fill the places that remain.
  void keep_owners();

  // By task: member, or MUSTER_NONE.
  const std::vector<std::uint32_t>& active() const { return active_; }
  std::vector<Replica> active_replicas() const;
  // Ascending once checked.
  const std::vector<Replica>& standbys() const { return standbys_; }
  const std::vector<Replica>& warmups() const { return warmups_; }

 private:
  static void take_active(void* self, std::uint32_t first, std::uint32_t count,
                          const std::uint32_t* members);
  static void take_standby(void* self, std::uint32_t first, std::uint32_t count,
                           const std::uint32_t* members);
  static void take_warmup(void* self, std::uint32_t first, std::uint32_t count,
                          const std::uint32_t* members);
  // Whether these tasks exist; says so if not.
  bool in_range(std::uint32_t first, std::uint32_t count);
  bool exists(std::uint32_t task, std::uint32_t member);
  void take_replicas(std::vector<Replica>& to, std::uint32_t first,
                     std::span<const std::uint32_t> members);

  std::optional<std::string> check_subtopology(std::uint32_t subtopology);
  std::optional<std::string> check_holder(std::uint32_t subtopology, const Replica& holder);
  bool runs(std::uint32_t member, std::uint32_t subtopology) const;
  bool is_runnable(std::uint32_t subtopology) const;
  std::uint32_t subtopology_of(std::uint32_t task) const;
  // The replicas of `held` that their members can still run.
  std::vector<Replica> runnable(const muster_member_tasks& held) const;
  // "task 0_1", as Kafka writes it.
  std::string name(std::uint32_t task) const;

  const muster_task_assignor_view& view_;
  muster_task_sink sink_;
  std::optional<std::string> spoiled_;  // the first that was wrong while it ran
  std::vector<std::uint32_t> active_;
  std::vector<Replica> standbys_;
  std::vector<Replica> warmups_;
  std::vector<std::uint32_t> last_task_;  // by process: the last task that it was seen to hold
  std::size_t next_standby_ = 0;
  std::size_t next_warmup_ = 0;
};

}  // namespace muster::host
