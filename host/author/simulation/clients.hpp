// The members of a simulated group: they fetch, process and commit records, and follow their
// targets at heartbeats. docs/simulate.md describes the model.
#pragma once

#include "author/simulation/traffic.hpp"

#include <muster/abi/types.h>

#include <array>

namespace muster::host::simulation {

inline constexpr std::int64_t tick_ms = 500;

// Ascending units: the partitions or active tasks, the standby tasks and the warm-up tasks.
using Roles = std::array<std::vector<std::uint32_t>, 3>;
inline constexpr std::size_t active_role = 0;
inline constexpr std::size_t standby_role = 1;
inline constexpr std::size_t warmup_role = 2;

struct Client {
  offline::Member member;  // without holdings and offsets
  std::uint32_t process = 0;
  Roles held = {};
  Roles target = {};
  bool is_hung = false;
  std::int64_t warm_ms = 0;  // when its cold time ends
  // Both wait for the end of a poll.
  bool is_heartbeat_due = true;
  bool is_commit_due = false;
  std::optional<std::int64_t> revoked_ms = {};  // when the revocation that it is in ends

  // It reads its partitions in turns, up to where they ended at `fetched_stage`.
  std::uint32_t fetched_stage = 0;
  std::size_t turn = 0;
  std::int64_t taken_in_turn = 0;
  bool resumes_backlog = member.records_per_s.has_value();  // until its partitions change
  std::int64_t left_in_poll = 0;
  double budget_ms = 0;  // It is negative while a record takes longer than the tick.
};

// The members are indexes of Clients, or MUSTER_NONE.
struct UnitState {
  std::int64_t position = 0;       // of the next record to process
  std::int64_t done = 0;           // The records from here to `position` are in an open file.
  std::int64_t resume_offset = 0;  // where another member would start
  bool has_commit = false;
  std::uint32_t owner = MUSTER_NONE;
  std::uint32_t last_owner = MUSTER_NONE;
  std::uint32_t target = MUSTER_NONE;
  offline::Block block = offline::Block::none;
  bool is_paused = false;
  std::int64_t restored_ms = 0;  // when the owner has the task's state
  std::int64_t warm_ms = 0;      // when its cold time ends
  std::int64_t closes_ms = 0;    // the open file
  double budget_ms = 0;          // of its own worker

  [[nodiscard]] bool can_work(std::int64_t now_ms) const {
    return block == offline::Block::none && !is_paused && restored_ms <= now_ms;
  }
};

class Clients {
 public:
  // Called when a unit goes to `to` after it has had another owner.
  using OnMove = std::function<void(std::uint32_t unit, std::uint32_t from, std::uint32_t to)>;

  // `group` must have been through complete().
  Clients(const offline::Group& group, const Traffic& traffic, std::int64_t heartbeat_ms,
          OnMove on_move);

  // An index stays valid after its member has left.
  [[nodiscard]] const Client& operator[](std::uint32_t index) const { return all_[index]; }
  // The indexes of the present members, by id.
  [[nodiscard]] const std::map<std::string, std::uint32_t>& present() const { return present_; }
  [[nodiscard]] const std::vector<UnitState>& units() const { return units_; }
  [[nodiscard]] bool is_reconciled() const;
  // The records that have been processed in vain, because their partition was given up.
  [[nodiscard]] std::int64_t repeated() const { return repeated_; }
  // How long a member's process must yet restore the task's state, or nothing if it has none.
  [[nodiscard]] std::optional<std::int64_t> missing_ms(std::uint32_t index, std::uint32_t task,
                                                       std::int64_t now_ms) const;

  // Ignores the events that Traffic follows.
  void apply(const offline::TimedEvent& event);
  // A process loses the state of a task that none of its members holds or is about to.
  void forget_unused_states();
  // `targets` has an entry for each present member, by index.
  void set_targets(std::map<std::uint32_t, Roles> targets);
  // Gives a member without a target that of one that is about to leave.
  void inherit(std::uint32_t leaver, std::uint32_t successor);
  // Lets each member do what it does in the tick that begins at `now_ms`.
  void tick(std::int64_t now_ms);

 private:
  void join(offline::Member member, std::int64_t now_ms);
  void leave(std::uint32_t index);
  void send_heartbeat(std::uint32_t index, std::int64_t now_ms);
  [[nodiscard]] bool has_revoked(std::uint32_t index, std::int64_t now_ms);
  void release(std::uint32_t unit);
  void gain(std::uint32_t index, std::uint32_t unit, std::int64_t now_ms);
  void keep_states(const Client& client, std::int64_t now_ms);
  [[nodiscard]] std::size_t oldest_turn(const Client& client, std::int64_t now_ms) const;
  [[nodiscard]] std::int64_t left_of(std::uint32_t unit, std::uint32_t stage,
                                     std::int64_t now_ms) const;
  [[nodiscard]] double cost_of(const Client& client, std::uint32_t unit, std::int64_t now_ms) const;
  void process(std::uint32_t unit, std::int64_t records, std::int64_t now_ms);
  // Each returns the time that it has used, which is about `most_ms` at most.
  double work(Client& client, std::int64_t now_ms, double most_ms);
  double work_in_turns(Client& client, std::int64_t now_ms, double most_ms);
  [[nodiscard]] std::int64_t poll_size(const Client& client, std::int64_t now_ms,
                                       std::int64_t of_turn) const;
  void work_within_limit(std::int64_t now_ms);
  void refill(Client& client, std::int64_t now_ms);
  void end_tick(Client& client, std::int64_t now_ms);
  void commit(const Client& client);

  const Traffic& traffic_;
  std::int64_t heartbeat_ms_;
  OnMove on_move_;
  std::vector<Client> all_;
  std::map<std::string, std::uint32_t> present_;
  std::map<std::string, std::uint32_t> processes_;
  std::vector<UnitState> units_;
  std::optional<double> limit_;  // in members of speed 1
  double shared_budget_ms_ = 0;
  std::int64_t repeated_ = 0;
  // By process and task: when that copy of the state has caught up.
  std::map<std::pair<std::uint32_t, std::uint32_t>, std::int64_t> states_;
};

}  // namespace muster::host::simulation
