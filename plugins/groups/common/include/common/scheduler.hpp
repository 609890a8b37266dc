// Decides when a group's assignor runs and what becomes of the result. [shard]
#pragma once

#include <common/assignor_choice.hpp>
#include <common/draft_core.hpp>
#include <common/member_tags.hpp>

#include <cstdint>
#include <optional>
#include <string_view>

namespace muster::groups {

// Whether the target was made under `on.failure=freeze`, so that partitions may lack an owner.
[[nodiscard]] bool is_frozen(const std::optional<Provenance>& made_by);

// The scheduler starts two kinds of runs:
// - An assignment catches up with a group epoch that is ahead of the target. Heartbeats request it
//   and may wait for it. If it fails, the fallback runs at once.
// - A trial runs in the background: after the assignor or its inputs have changed, periodically for
//   an assignor that uses loads or time, and to probe one that has failed. Its result is stored
//   together with a new epoch, so a trial that fails or is overtaken disturbs no member.
// After each event, review() derives the next trial from the state and sets the group's one timer.
// A periodic shadow has a timer of its own, so it never delays a trial.
// While the hosts of a deployment have different assignors, only a group's own configs cause a
// swap. A host that does not describe assignors gets assignments only, and no fallback.
//
// The object lives for one callback. Its state is the Schedule in the draft.
class Scheduler {
 public:
  explicit Scheduler(DraftCore& draft)
      : draft_(draft),
        context_(draft.context_),
        settings_(draft.settings_),
        state_(draft.next),
        schedule_(draft.next.schedule) {}

  // Whether the group epoch is ahead of the target and the assignment interval has passed.
  [[nodiscard]] bool is_due(bool skips_interval = false) const;
  // Starts an assignment if one is due. Returns whether this call started it.
  bool request(bool skips_interval = false);
  // Whether a run has just left the group without a usable result.
  [[nodiscard]] bool has_just_failed() const;
  // A known member has new metadata, which may matter to the assignor even without a new epoch.
  template <class Metadata>
  void on_member_updated(std::string_view member, const Metadata& before, const Metadata& after) {
    const bool has_new_id = before.client_id != after.client_id;
    if (!has_new_id && before.client_host == after.client_host) return;
    const MemberTags tags(settings_.member_tags(draft_.group_id));
    if (tags.differ(before, after) || may_read_client(has_new_id)) {
      recheck(member);
    }
  }
  // Has the assignor run because of this member. Only a different result starts an epoch.
  void recheck(std::string_view member);
  // A classic member has rejoined with other user data. `was_asked`: it did so for a rebalance.
  void on_user_data(std::string_view member, bool was_asked);

  // Starts a new epoch and its assignment at once, as when an operator has drained a member.
  void reassign(Cause cause = Cause::operator_request, std::string_view member = {});

  void on_loaded();
  // The group has come from the classic protocol, and may still have its leader's assignment.
  void on_converted();
  void on_reconfigured(bool is_group_config);
  void on_timer(Timer timer);
  void on_result(const OffloadKey& key, const sdk::Task& task, const sdk::TaskResult& result);
  // Stores a timestamp for a target that has none, such as that of a classic group's leader.
  // Steering takes the records since then as unread, also after a load.
  void date_target();
  void review();
  void run_shadow(std::string_view used);

  // Takes the successful result of a run that started at `epoch`, as for a trial. Returns false if
  // the group or its assignor has changed since.
  bool offer(std::int32_t epoch, const sdk::TaskResult& result, const Trigger& trigger);
  AssignorChoice& choice();
  [[nodiscard]] const std::optional<Provenance>& made_by() const { return state_.made_by; }

 private:
  struct Plan {
    std::int64_t at_ms;
    std::string_view assignor;
    Cause cause;
  };

  [[nodiscard]] bool is_behind() const { return state_.assignment_epoch < draft_.epoch(); }
  [[nodiscard]] bool is_running(const RunInFlight& run) const;
  [[nodiscard]] bool awaits_rollout() const;
  [[nodiscard]] std::uint64_t member_tags_hash() const;
  std::optional<Plan> plan();
  std::optional<Plan> plan_for(const AssignorChoice::Candidate& usable);
  bool have_new_leaders_rested();
  void carry_out(const Plan& due);
  void start(Offload kind, std::string_view assignor);
  void start_assignment();
  // Starts a new period if the group has a periodic shadow, and returns whether it has.
  bool start_shadow_period();
  void on_shadow_period();
  [[nodiscard]] bool may_read_client(bool has_new_client_id) const;
  void on_assignment(const sdk::Task& task, const sdk::TaskResult& result);
  // Returns false if the host withdrew the task or does not say why it failed.
  bool note_failure();
  // Returns true, and has the group leave the assignor, if a PairRule forbids this good result.
  bool note_split_pairs(const sdk::TaskResult& result);
  // What a target records of this assignor. Call it before AssignorChoice::succeeded().
  [[nodiscard]] std::optional<Provenance> as_maker(std::optional<Provenance> assignor) const;
  // What the target should record in place of what it does, as after an upgrade of Muster.
  std::optional<Provenance> maker_to_adopt();
  void store(std::int32_t epoch, const sdk::TaskResult& result, const RunInFlight& run,
             const std::optional<Provenance>& maker);

  DraftCore& draft_;
  const CallbackContext& context_;
  const GroupSettings& settings_;
  AssignmentState& state_;
  Schedule& schedule_;
  std::optional<AssignorChoice> choice_;
  bool has_abandoned_assignment_ = false;
};

}  // namespace muster::groups
