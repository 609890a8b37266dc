// The part of a draft that is the same for every group type, and what the Scheduler needs from the
// rest. [shard]
#pragma once

#include <common/classic_member.hpp>
#include <common/effects.hpp>
#include <common/group_settings.hpp>
#include <common/keys.hpp>
#include <common/schedule.hpp>
#include <common/steering/steerable.hpp>
#include <common/timing.hpp>
#include <muster/sdk/group_protocol.hpp>

#include <algorithm>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace muster::groups {

struct Comparison;

// The host as one callback sees it.
struct CallbackContext {
  const sdk::Host& host;
  const sdk::ShardHost& shard;
  const sdk::Metric& rebalances;
  CallbackTime time{};

  // Wall time, for timestamps only. Durations use monotonic_ms().
  [[nodiscard]] std::int64_t now_ms() const { return shard.now_ms(); }
  [[nodiscard]] std::int64_t monotonic_ms() const { return time.monotonic_ms(host); }
  [[nodiscard]] sdk::Metadata metadata() const { return shard.metadata(); }
  // Of the run whose result the callback delivers.
  [[nodiscard]] std::span<const muster_outlook> outlook() const {
    const muster_assignor_outcome* outcome = shard.assignor_outcome();
    if (outcome == nullptr) return {};
    return {outcome->outlook, outcome->outlook_count};
  }
};

// The host returns a number with each run. Its lower half is the group epoch. The next 8 bits count
// the repetitions of an operator's run, and the rest are the group's incarnation.
inline constexpr int repetition_shift = 32;
inline constexpr int incarnation_shift = 40;

// The target that a result becomes while some of its moves wait for warm-ups.
struct FirstStep {
  std::int32_t held_back = 0;  // moves; 0 if the result is reached in one step
  std::int32_t warmups = 0;
  std::vector<std::int32_t> active;    // the number of tasks, by member of the view
  std::vector<std::uint32_t> waiting;  // the tasks that are held back
};

class DraftCore : public Steerable {
 public:
  DraftCore(const DraftCore&) = delete;
  DraftCore& operator=(const DraftCore&) = delete;
  ~DraftCore() override = default;

  const std::string group_id;

  // Both epochs are those that the decision will leave.
  [[nodiscard]] virtual std::int32_t epoch() const = 0;
  [[nodiscard]] virtual std::size_t member_count() const = 0;  // as replayed
  [[nodiscard]] std::int32_t assignment_epoch() const { return next.assignment_epoch; }
  [[nodiscard]] std::int64_t assignment_timestamp_ms() const {
    return next.assignment_timestamp_ms;
  }
  [[nodiscard]] const std::optional<Provenance>& made_by() const { return next.made_by; }
  [[nodiscard]] const Schedule& next_schedule() const { return next.schedule; }

  void start_timer(Timer timer, std::string_view member, std::uint32_t after_ms) {
    effects.timer(to_text(TimerKey{timer, group_id, member}), after_ms);
  }
  void cancel_timer(Timer timer, std::string_view member) {
    effects.cancel(to_text(TimerKey{timer, group_id, member}));
  }
  void start_session(std::string_view member) {
    start_timer(Timer::session, member, settings_.session_timeout_ms(group_id));
  }
  // Starts the session for a heartbeat. `is_behind` means that it has the member's previous epoch.
  // A member that hears no responses must not keep its partitions for ever, so such heartbeats
  // extend its session by at most its rebalance timeout.
  void renew_session(std::string_view member, bool is_behind, std::int32_t rebalance_timeout_ms) {
    const auto marked_ms = remaining_ms(Timer::behind, member);
    if (!is_behind) {
      if (marked_ms) cancel_timer(Timer::behind, member);
      return start_session(member);
    }
    // The last renewal came with the first response that had the new epoch, or with a load.
    const std::int64_t session_ms = settings_.session_timeout_ms(group_id);
    const std::int64_t running_ms = remaining_ms(Timer::session, member).value_or(session_ms);
    // The mark outlasts the deadline by a session, so that it cannot end before its member does.
    const std::int64_t left_ms =
        marked_ms ? *marked_ms - session_ms : running_ms + to_timeout(rebalance_timeout_ms);
    const auto start = [&](Timer timer, std::int64_t ms) {
      start_timer(timer, member,
                  static_cast<std::uint32_t>(std::min<std::int64_t>(ms, UINT32_MAX)));
    };
    if (!marked_ms) start(Timer::behind, left_ms + session_ms);
    start(Timer::session, std::min(session_ms, std::max(running_ms, left_ms)));
  }
  // After a load, or if its list is behind, a member may not have what it must revoke. Its
  // rebalance timeout then does not end its session early.
  void start_revocation(std::string_view member, std::int32_t timeout_ms, bool may_owe_nothing) {
    const auto least_ms = may_owe_nothing ? settings_.session_timeout_ms(group_id) : 0;
    start_timer(Timer::rebalance, member, std::max(to_timeout(timeout_ms), least_ms));
  }
  void offload(Offload what, std::string kind, std::uint64_t id = 0) {
    effects.offload(to_text(OffloadKey{what, group_id, id}), std::move(kind), incarnation_bits());
  }
  // Epochs can repeat after a group was deleted or converted, so they do not tell its runs from
  // those of a former group of that name.
  [[nodiscard]] std::uint64_t incarnation_bits() const {
    return incarnation() << incarnation_shift;
  }
  [[nodiscard]] bool has_started(const sdk::Task& task) const {
    return (task.epoch ^ incarnation_bits()) >> incarnation_shift == 0;
  }

  void republish_target() final {
    bump_epoch();
    ++next.assignment_epoch;
    write_target_metadata();
  }
  // As replayed.
  [[nodiscard]] virtual const Steering& steering() const = 0;

  // Says, for the log, why this decision bumps the epoch.
  void explain(Cause cause, std::string_view member = {}) {
    next.schedule.pending = {cause, std::string(member)};
  }
  // The assignor that the group is to use unless it fails.
  [[nodiscard]] virtual std::string_view wanted_assignor() const = 0;
  // The one that it would use without a group config, if the host's list were `listed`.
  [[nodiscard]] virtual std::string_view preferred_of(
      const std::vector<std::string_view>& listed) const {
    return listed.front();
  }
  // Whether the group config can name this assignor, given that it is loaded.
  [[nodiscard]] virtual bool may_select(std::string_view /*assignor*/) const { return true; }
  // What the operator should know about `result` and its outlook, or about the target if that is
  // null.
  [[nodiscard]] virtual std::string warning(const sdk::TaskResult* /*result*/) const { return {}; }
  // The rule that holds for a result of this assignor, even while the topics form no pairs.
  [[nodiscard]] virtual PairRule pair_rule(const Provenance& /*assignor*/) const {
    return PairRule::none;
  }
  // Whether such a rule holds, and the topics may form pairs.
  [[nodiscard]] virtual bool guards_pairs(const Provenance& /*assignor*/) const { return false; }
  // Why that rule forbids this successful result; empty if it does not.
  [[nodiscard]] virtual std::string pair_refusal(const Provenance& /*assignor*/,
                                                 const sdk::TaskResult& /*result*/) const {
    return {};
  }
  // The assignor that the group would use without a group config; empty if its clients would
  // assign.
  [[nodiscard]] virtual std::string_view unconfigured_assignor() const {
    return settings_.assignors().front();
  }
  // It changes nothing. The result must be a successful one.
  [[nodiscard]] virtual FirstStep first_step(const sdk::TaskResult& /*result*/) const { return {}; }
  // What an assignor sees as the user data of a member, which must exist.
  [[nodiscard]] virtual sdk::Bytes user_data(std::string_view /*member*/) const { return {}; }
  // Whether the group, as replayed, has all that an assignor needs.
  [[nodiscard]] virtual bool is_assignable() const = 0;
  // Whether new members wait for the targets of others. A run would give them a share instead.
  [[nodiscard]] virtual bool has_waiting_successors() const { return false; }
  // Whether `who` may describe every topic that an assignment of this group can name.
  [[nodiscard]] virtual bool may_describe_topics(const sdk::Principal& who) const = 0;

 protected:
  DraftCore(const CallbackContext& context, const GroupSettings& settings, std::string_view id,
            AssignmentState state)
      : group_id(id), next(std::move(state)), context_(context), settings_(settings) {}

  [[nodiscard]] std::optional<std::int64_t> remaining_ms(Timer timer,
                                                         std::string_view member) const {
    const auto due_ms = context_.shard.timer_due_ms(to_text(TimerKey{timer, group_id, member}));
    return due_ms.transform([&](std::int64_t ms) { return ms - context_.now_ms(); });
  }
  // Increments the group epoch and changes nothing else.
  virtual void bump_epoch() = 0;
  [[nodiscard]] virtual bool is_reconciled() const = 0;
  [[nodiscard]] virtual std::uint64_t leader_racks_hash() const { return 0; }
  [[nodiscard]] virtual std::uint64_t incarnation() const = 0;
  // Whether a successful result can still become the target.
  [[nodiscard]] virtual bool fits(std::int32_t /*run_epoch*/,
                                  const sdk::TaskResult& /*result*/) const {
    return true;
  }
  // Writes the members' targets that differ from the stored ones.
  virtual void write_targets(const sdk::TaskResult& result) = 0;
  [[nodiscard]] virtual bool has_new_targets() const = 0;
  // A run reads the topics later than the epoch's metadata hash was taken. If they changed in
  // between, this stores stale_metadata_hash, so that the group rebalances even if they change
  // back.
  virtual void check_metadata_hash(const sdk::TaskResult& /*result*/) {}
  // For a protocol whose targets differ from the result: lists the moves of write_targets().
  virtual void correct_moves(const sdk::TaskResult& /*result*/, Comparison& /*comparison*/) const {}
  virtual void write_target_metadata() = 0;
  // Completes the parked heartbeats that wait for this epoch or an older one.
  virtual void release_waiting(std::int32_t up_to_epoch) = 0;

  AssignmentState next;
  Effects effects;

 private:
  friend class Scheduler;

  const CallbackContext& context_;
  const GroupSettings& settings_;
};

}  // namespace muster::groups
