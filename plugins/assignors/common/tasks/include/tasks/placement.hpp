// Tasks given to members one after another, with what Kafka's sticky assignor counts meanwhile:
// how many each member and process has, and the quotas. One run of an assignor owns it; any thread.
#pragma once

#include <cstdint>
#include <span>
#include <vector>

#include <tasks/candidates.hpp>
#include <tasks/group.hpp>
#include <tasks/least_queue.hpp>
#include <tasks/rolling.hpp>

namespace muster::tasks {

// How many tasks a member may have: what there is, shared evenly and rounded up. A member that
// reaches the quota leaves with what it has, and what is left is shared anew among the others.
class Quota {
 public:
  Quota(std::int64_t tasks, std::int64_t members) : tasks_(tasks), members_(members) { share(); }

  bool has_room(std::uint32_t count) const { return count < per_member_; }
  // A member has this many now.
  void note(std::uint32_t count) {
    if (count == per_member_) leave(count);
  }
  // One that has this many, however many that are, takes no more.
  void leave(std::uint32_t count) {
    --members_;
    tasks_ -= count;
    share();
  }

 private:
  void share() {
    per_member_ = members_ == 0 ? 0 : tasks_ / members_ + (tasks_ % members_ > 0 ? 1 : 0);
  }

  std::int64_t tasks_, members_, per_member_ = 0;
};

class Placement {
 public:
  // The group outlives it and has a member.
  explicit Placement(const Group& group);

  // All that somebody can run: to the member that runs it, else to one with state of it, as quotas
  // allow; else to the least loaded.
  void place_actives();

  // Standbys, first those for members that are known, then those for the least loaded.
  void add_standby(std::uint32_t task, std::uint32_t member);
  // In a process that neither runs nor copies the task; among equals for `rather`, if that is
  // somebody of such a process. False: there is none.
  bool give_standby(std::uint32_t task, std::uint32_t rather = nobody);
  // From now on it looks only at these; they outlive this. Standbys for known members may come
  // between, before it is called.
  void give_only_to(std::span<const std::uint32_t> processes);

  bool can_run(std::uint32_t process, std::uint32_t task) const;
  // Runs or copies it.
  bool holds(std::uint32_t process, std::uint32_t task) const;
  bool is_below_quota(std::uint32_t member) const { return total_quota_.has_room(count_[member]); }
  // Of those with state of the task and, for a standby, in a process without it: the first, unless
  // one behind it has less both by process and by member. nobody if there is none.
  std::uint32_t pick_for_active(std::uint32_t task) const;
  std::uint32_t pick_for_standby(std::uint32_t task) const;
  std::uint32_t previous_active(std::uint32_t task) const { return previous_active_[task]; }
  std::span<const std::uint32_t> candidates(std::uint32_t task) const {
    return candidates_.of(task);
  }

  const Rolling& rolling() const { return rolling_; }
  // All tasks by partition, then sub-topology.
  std::span<const std::uint32_t> by_partition() const { return by_partition_; }
  std::span<const std::uint32_t> active() const { return active_; }  // by task: its member
  // By task: the member with this replica of it, or nobody. There are as many as replicas.
  std::uint32_t replicas() const { return replicas_; }
  std::span<const std::uint32_t> standbys(std::uint32_t replica) const {
    return std::span(standbys_).subspan(std::size_t{replica} * active_.size(), active_.size());
  }
  double load(std::uint32_t process) const {
    return static_cast<double>(process_count_[process]) / capacity(process);
  }
  std::uint32_t count(std::uint32_t member) const { return count_[member]; }

 private:
  void order_by_partition();
  void find_previous();
  void count_members();
  std::uint32_t capacity(std::uint32_t process) const {
    return member_first_[process + 1] - member_first_[process];
  }
  void keep_actives();
  void promote_standbys();
  void give_remaining_actives();
  void give_active(std::uint32_t task);
  void add(std::uint32_t member);
  void queue_processes(std::uint32_t task);
  void add_active(std::uint32_t task, std::uint32_t member);
  std::uint32_t add_to_least_loaded(std::uint32_t process, std::uint32_t task);
  // The same, unless `rather` is of this process and has no more than that one.
  std::uint32_t add_rather(std::uint32_t rather, std::uint32_t process, std::uint32_t task);
  void queue_members(std::uint32_t process, std::uint32_t task);
  void put_standby(std::uint32_t task, std::uint32_t member);
  template <typename Skip>
  std::uint32_t pick(std::uint32_t task, Skip skip) const;

  const Group& group_;
  const Rolling rolling_;
  const Candidates candidates_;
  Quota active_quota_, total_quota_;
  const std::uint32_t replicas_;  // that a task can have

  std::vector<std::uint32_t> by_partition_;
  std::vector<std::uint32_t> previous_active_;  // by task
  std::vector<std::uint32_t> active_;           // by task
  std::vector<std::uint32_t> standbys_;         // by replica, by task
  std::vector<std::uint32_t> standby_count_;    // by task
  std::vector<std::uint32_t> unplaced_;         // active tasks, by partition

  std::vector<std::uint32_t> count_;          // by member
  std::vector<std::uint32_t> process_count_;  // by process
  std::vector<std::uint32_t> member_first_;   // by process: its first place in members_
  std::span<const std::uint32_t> members_;    // by process

  // Queues of those that can run tasks of a kind; processes: as far as they may get something.
  static constexpr std::uint32_t no_kind = UINT32_MAX;
  std::uint32_t processes_kind_ = no_kind;
  std::uint32_t members_kind_ = no_kind;
  std::span<const std::uint32_t> open_processes_;
  std::vector<Queued<double>> process_room_, skipped_;
  LeastQueue<double> processes_{{}, 0};
  // By process, at the places of its members. None once a task went to one of them directly.
  std::vector<Queued<std::uint32_t>> member_queues_;
  std::vector<std::uint32_t> queue_size_;  // by process; 0: no queue
};

}  // namespace muster::tasks
