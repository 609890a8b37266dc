#include <common/scheduler.hpp>

#include <common/comparison.hpp>
#include <common/history.hpp>
#include <common/measurements.hpp>
#include <common/member_tags.hpp>
#include <common/run_lost.hpp>
#include <muster/sdk/rollout.hpp>

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

namespace muster::groups {
namespace {

// Between a run that brought nothing and the next trial.
constexpr std::int64_t retry_pause_ms = 1'000;
// Between two checks whether all members have rejoined with their user data.
constexpr std::int64_t rejoin_pause_ms = 200;
// An assignor follows leaders after this many periods without a change, so that a rolling restart
// of the brokers does not move partitions back and forth.
constexpr std::int32_t leader_rest_periods = 6;

// Returns whether a run was in flight.
bool abandon(RunInFlight& run) {
  if (std::exchange(run.epoch, 0) == 0) return false;
  ++run.id;
  return true;
}

bool is_kafka_assignor(const Provenance& assignor) {
  constexpr std::string_view names[] = {"uniform", "range", "simple", "sticky"};
  return assignor.build == 0 && std::ranges::count(names, short_name(assignor.name)) != 0;
}

// The assignor whose result the callback delivers, if the host names it.
std::optional<Provenance> finished_assignor(const CallbackContext& context) {
  const auto* outcome = context.shard.assignor_outcome();
  if (outcome == nullptr || outcome->assignor == nullptr) return std::nullopt;
  return to_provenance(*outcome->assignor);
}

// Tells the host that the group takes the callback's result, and with it the memo and the reasons.
void accept_run(const CallbackContext& context) {
  const auto* outcome = context.shard.assignor_outcome();
  if (outcome != nullptr && outcome->accept != nullptr) outcome->accept(outcome->run);
}

}  // namespace

bool is_frozen(const std::optional<Provenance>& made_by) {
  return made_by && made_by->options.ends_with(".assignor.on.failure=freeze");
}

AssignorChoice& Scheduler::choice() {
  if (choice_) return *choice_;
  const bool is_first = schedule_.fallback.wanted.name.empty();
  if (choice_.emplace(context_, settings_, draft_, schedule_.fallback).has_changed()) {
    if (!is_first) schedule_.wanted_change = WantedChange::unexplained;
    // The previous assignor may hang, so nothing waits for its runs.
    has_abandoned_assignment_ = abandon(schedule_.assignment);
    abandon(schedule_.trial);
    schedule_.failed_at_ms = 0;
    schedule_.period_start_ms = context_.monotonic_ms();
  }
  return *choice_;
}

bool Scheduler::is_running(const RunInFlight& run) const {
  return run.epoch != 0 && !run_is_lost(run.since_ms, context_.monotonic_ms());
}

bool Scheduler::is_due(bool skips_interval) const {
  if (!is_behind()) return false;
  const std::int64_t pause_ms = settings_.assignment_interval_ms(draft_.group_id);
  const std::int64_t failed_ms = schedule_.failed_at_ms;
  if (failed_ms != 0 && context_.monotonic_ms() - failed_ms < pause_ms) return false;
  const std::int64_t interval_ms =
      settings_.timing().assignment_interval_ms(draft_.group_id, draft_.member_count());
  const std::int64_t assigned_ms = state_.assignment_timestamp_ms;
  return skips_interval || assigned_ms == 0 ||
         since_last_run_ms(context_.host, assigned_ms) >= interval_ms;
}

bool Scheduler::has_just_failed() const {
  return schedule_.failed_at_ms != 0 &&
         context_.monotonic_ms() < schedule_.failed_at_ms + retry_pause_ms;
}

bool Scheduler::request(bool skips_interval) {
  if (!is_due(skips_interval)) return false;
  choice().retry_fallbacks();
  if (is_running(schedule_.assignment)) {
    // The result starts the next interval, so only a group without one queues another run.
    const bool at_once = skips_interval || settings_.assignment_interval_ms(draft_.group_id) == 0;
    if (!at_once || schedule_.assignment.epoch >= draft_.epoch()) return false;
  }
  start_assignment();
  return true;
}

void Scheduler::start(Offload kind, std::string_view assignor) {
  RunInFlight& run = kind == Offload::assign ? schedule_.assignment : schedule_.trial;
  run.epoch = draft_.epoch();
  run.since_ms = context_.monotonic_ms();
  run.member_tags = member_tags_hash();
  draft_.offload(kind, settings_.type().kind_of(assignor), run.id);
}

void Scheduler::start_assignment() {
  const std::string_view wanted = choice().wanted().name;
  const std::string_view configured = settings_.configured_assignor(draft_.group_id);
  if (!configured.empty() && short_name(configured) != short_name(wanted)) {
    context_.host.warn("group ", draft_.group_id, ": unknown assignor '", configured, "'; '",
                       short_name(wanted), "' is used instead");
  }
  // A repeated run keeps the trigger of the first.
  if (schedule_.pending.cause != Cause::other) {
    schedule_.assignment.trigger = std::exchange(schedule_.pending, {});
  }
  schedule_.wants_recheck = false;
  schedule_.new_user_data.clear();
  has_abandoned_assignment_ = false;
  const auto* usable = choice().usable();
  schedule_.assignment.keeps_owners = usable == nullptr ? 0 : choice().keeps_owners();
  const std::string_view assignor = usable == nullptr ? wanted : usable->name;
  start(Offload::assign, assignor);
  run_shadow(assignor);
}

void Scheduler::run_shadow(std::string_view used) {
  const std::string_view shadow = settings_.shadow_assignor(draft_.group_id);
  const bool is_periodic = start_shadow_period();
  if (shadow.empty() || shadow == used) return;
  if (is_periodic) schedule_.shadow_busy_until_ms = context_.monotonic_ms() + run_lost_after_ms;
  draft_.offload(Offload::shadow, settings_.type().kind_of(shadow));
}

bool Scheduler::start_shadow_period() {
  const std::uint32_t period_ms = shadow_period_ms(context_, settings_, draft_.group_id);
  if (period_ms != 0) draft_.start_timer(Timer::shadow, {}, period_ms);
  return period_ms != 0;
}

// The periods end with the last member, and the next assignment starts them again.
void Scheduler::on_shadow_period() {
  if (draft_.member_count() == 0 || !start_shadow_period()) return;
  if (context_.monotonic_ms() < schedule_.shadow_busy_until_ms) return;
  if (!draft_.is_assignable() || is_behind() || !draft_.is_reconciled()) return;
  run_shadow(state_.made_by ? state_.made_by->name : draft_.wanted_assignor());
}

// Static members often return on another host, and should then keep their partitions. So a new host
// counts only if the assignor has options set, which could name hosts.
bool Scheduler::may_read_client(bool has_new_client_id) const {
  const auto& assignor = state_.made_by;
  return assignor && !is_kafka_assignor(*assignor) &&
         (has_new_client_id || !assignor->options.empty());
}

void Scheduler::recheck(std::string_view member) {
  if (schedule_.pending.cause != Cause::other) return;
  draft_.explain(Cause::member_change, member);
  schedule_.wants_recheck = true;
  draft_.start_timer(Timer::review, {}, 0);
}

// Some clients send other user data with every JoinGroup. So the rejoins for a target that user
// data caused start no further run, or the group would never settle.
void Scheduler::on_user_data(std::string_view member, bool was_asked) {
  if (!context_.shard.describes_assignors()) return;
  const bool is_built_in = state_.made_by && state_.made_by->build == 0;  // none reads user data
  if (is_built_in || (was_asked && schedule_.last_cause == Cause::user_data)) return;
  schedule_.new_user_data = member;
  draft_.start_timer(Timer::review, {}, 0);
}

void Scheduler::reassign(Cause cause, std::string_view member) {
  draft_.bump_epoch();
  draft_.explain(cause, member);
  context_.rebalances.add(1);
  if (draft_.is_assignable()) request(/*skips_interval=*/true);
}

void Scheduler::on_loaded() {
  start_shadow_period();
  if (!context_.shard.describes_assignors() || !draft_.is_assignable()) return;
  if (is_behind() || (state_.made_by && !maker_to_adopt())) return review();
  // Each group writes its own batch, because one for the whole shard could be too large.
  draft_.start_timer(Timer::adopt, {}, 0);
}

std::optional<Provenance> Scheduler::as_maker(std::optional<Provenance> assignor) const {
  if (assignor) assignor->pairs = draft_.pair_rule(*assignor);
  return assignor;
}

std::optional<Provenance> Scheduler::maker_to_adopt() {
  const auto* usable = choice().usable();
  if (usable == nullptr) return std::nullopt;
  if (!state_.made_by) return as_maker(usable->identity);
  if (*state_.made_by != usable->identity) return std::nullopt;
  Provenance maker = *state_.made_by;
  maker.leaves_unassigned = usable->identity.leaves_unassigned;
  maker.pairs = draft_.pair_rule(maker);
  const bool is_recorded = maker.leaves_unassigned == state_.made_by->leaves_unassigned &&
                           maker.pairs == state_.made_by->pairs;
  return is_recorded ? std::nullopt : std::optional(std::move(maker));
}

// A static member that replaces a classic one starts no epoch, so Kafka's assignors do not run.
void Scheduler::on_converted() {
  start_shadow_period();
  if (!context_.shard.describes_assignors() || !draft_.is_assignable() || is_behind()) return;
  const auto* usable = choice().usable();
  if (usable != nullptr && !is_kafka_assignor(usable->identity)) review();
}

// Another event may have come between the change and this callback, and seen the change first.
void Scheduler::on_reconfigured(bool is_group_config) {
  start_shadow_period();
  if (!context_.shard.describes_assignors() || !draft_.is_assignable()) return;
  choice();
  if (schedule_.wanted_change == WantedChange::unexplained) {
    schedule_.wanted_change = is_group_config ? WantedChange::group_config : WantedChange::none;
  }
  // All hosts see such a config, and one that lacks its assignor keeps the target. So no other host
  // undoes the swap to that assignor, or new tags. That is not true of a config from the host's
  // file.
  if (const auto* usable = choice().usable();
      is_group_config && usable != nullptr && state_.made_by) {
    const bool names_another =
        usable == &choice().wanted() && state_.made_by->name != usable->identity.name &&
        short_name(settings_.configured_assignor(draft_.group_id)) == short_name(usable->name);
    const bool has_new_tags =
        *state_.made_by == usable->identity && state_.made_by->member_tags != member_tags_hash();
    if (names_another || has_new_tags) schedule_.wanted_change = WantedChange::group_config;
  }
  review();
}

void Scheduler::on_timer(Timer timer) {
  if (timer == Timer::shadow) return on_shadow_period();
  if (!draft_.is_assignable()) return;
  if (timer == Timer::adopt) {
    if (auto maker = maker_to_adopt()) {
      state_.made_by = std::move(maker);
      draft_.write_target_metadata();
    }
  } else if (const auto due = plan(); due && due->at_ms <= context_.monotonic_ms()) {
    carry_out(*due);
  }
  review();
}

void Scheduler::date_target() {
  if (state_.assignment_timestamp_ms != 0 || draft_.member_count() == 0 || is_behind()) return;
  // It is one interval old, so that the next assignment can still be made at once.
  state_.assignment_timestamp_ms = context_.now_ms() - settings_.timing().assignment_interval_ms(
                                                           draft_.group_id, draft_.member_count());
  draft_.write_target_metadata();
}

void Scheduler::review() {
  if (!context_.shard.describes_assignors() || !draft_.is_assignable()) return;
  choice();
  if (has_abandoned_assignment_ && is_behind()) start_assignment();
  // `keep` has no trials, but must place what `freeze` has left without an owner.
  if (choice().keeps_owners() == 1 && !is_behind() && is_frozen(state_.made_by))
    reassign(Cause::config);
  if (const auto next = plan()) {
    const std::int64_t wait_ms = std::max<std::int64_t>(next->at_ms - context_.monotonic_ms(), 0);
    draft_.start_timer(Timer::review, {}, static_cast<std::uint32_t>(wait_ms));
  } else if (is_running(schedule_.trial) || is_running(schedule_.assignment)) {
    draft_.start_timer(Timer::review, {}, run_lost_after_ms + 1);
  } else {
    draft_.cancel_timer(Timer::review, {});
  }
}

bool Scheduler::awaits_rollout() const {
  return state_.made_by && schedule_.wanted_change != WantedChange::group_config &&
         sdk::assignors_differ(context_.host);
}

std::uint64_t Scheduler::member_tags_hash() const {
  return hash_of_member_tags(settings_.member_tags(draft_.group_id));
}

std::optional<Scheduler::Plan> Scheduler::plan() {
  const auto* usable = choice().usable();
  if (is_running(schedule_.trial)) return std::nullopt;
  if (is_replaying(draft_.steering(), draft_.epoch()) && draft_.would_be_classic())
    return std::nullopt;
  std::optional<Plan> next;
  if (usable != nullptr && !is_running(schedule_.assignment)) next = plan_for(*usable);
  const std::int64_t probe_at_ms = schedule_.fallback.probe_at_ms;
  if (probe_at_ms != 0 && (!next || probe_at_ms < next->at_ms)) {
    next = Plan{probe_at_ms, choice().wanted().name, Cause::recovery};
  }
  if (next && schedule_.failed_at_ms != 0) {
    next->at_ms = std::max(next->at_ms, schedule_.failed_at_ms + retry_pause_ms);
  }
  return next;
}

std::optional<Scheduler::Plan> Scheduler::plan_for(const AssignorChoice::Candidate& usable) {
  if (choice().keeps_owners() != 0) {
    schedule_.swap_at_ms = 0;
    return std::nullopt;
  }
  // A group that waits for its first target has nothing to swap.
  // The target of a replaying group is its clients' own, whatever `made_by` says.
  const bool swaps = (state_.made_by ? *state_.made_by != usable.identity : !is_behind()) ||
                     is_replaying(draft_.steering(), draft_.epoch());
  const bool has_new_tags =
      !swaps && !is_behind() && state_.made_by->member_tags != member_tags_hash();
  const bool is_wanted = &usable == &choice().wanted();
  if ((has_new_tags || swaps) && !awaits_rollout()) {
    if (schedule_.swap_at_ms == 0) {
      schedule_.swap_at_ms = context_.monotonic_ms() + context_.shard.reserve_reassignment();
    }
    if (has_new_tags) return Plan{schedule_.swap_at_ms, usable.name, Cause::config};
    return Plan{schedule_.swap_at_ms, usable.name,
                is_wanted ? Cause::assignor_change : Cause::fallback};
  }
  schedule_.swap_at_ms = 0;
  if (!swaps && schedule_.wanted_change == WantedChange::group_config)
    schedule_.wanted_change = WantedChange::none;
  if (is_behind() || draft_.has_waiting_successors()) return std::nullopt;
  if (schedule_.wants_recheck) return Plan{0, usable.name, Cause::member_change};
  if (swaps || has_new_tags) return std::nullopt;  // a run would apply what is being held back
  if (!schedule_.new_user_data.empty()) {
    return Plan{schedule_.user_data_at_ms, usable.name, Cause::user_data};
  }
  const std::int64_t period_ms = settings_.assignor_period_ms(draft_.group_id);
  for (const auto& [flag, cause] : {std::pair(MUSTER_ASSIGNOR_PERIODIC, Cause::periodic),
                                    std::pair(MUSTER_ASSIGNOR_WANTS_LOADS, Cause::load),
                                    std::pair(MUSTER_ASSIGNOR_FOLLOWS_LEADERS, Cause::metadata)}) {
    if (period_ms != 0 && (usable.flags & flag) != 0) {
      return Plan{schedule_.period_start_ms + period_ms, usable.name, cause};
    }
  }
  return std::nullopt;
}

bool Scheduler::have_new_leaders_rested() {
  const std::uint64_t hash = draft_.leader_racks_hash();
  if (std::exchange(schedule_.leader_racks, hash) != hash) {
    schedule_.periods_to_rest = leader_rest_periods;
    return false;
  }
  return schedule_.periods_to_rest > 0 && --schedule_.periods_to_rest == 0;
}

void Scheduler::carry_out(const Plan& due) {
  schedule_.trial.trigger = {due.cause, {}};
  switch (due.cause) {
    case Cause::recovery: choice().retry_fallbacks(); break;
    case Cause::member_change:
      schedule_.wants_recheck = false;
      schedule_.trial.trigger = std::exchange(schedule_.pending, {});
      break;
    case Cause::user_data:
      schedule_.user_data_at_ms = context_.monotonic_ms() + rejoin_pause_ms;
      if (!draft_.is_reconciled()) return;  // other members have yet to bring theirs
      schedule_.trial.trigger.member = std::exchange(schedule_.new_user_data, {});
      break;
    case Cause::metadata:
    case Cause::load:
    case Cause::periodic:
      schedule_.period_start_ms = context_.monotonic_ms();
      if (!draft_.is_reconciled()) return;  // the last moves are not complete yet
      if (due.cause == Cause::metadata && !have_new_leaders_rested()) return;
      break;
    default:
      if (is_behind()) return start_assignment();
      run_shadow(due.assignor);
  }
  abandon(schedule_.trial);  // if it was lost
  start(Offload::trial, due.assignor);
}

void Scheduler::on_result(const OffloadKey& key, const sdk::Task& task,
                          const sdk::TaskResult& result) {
  if (key.offload == Offload::shadow) {
    if (schedule_.shadow_busy_until_ms != 0)
      schedule_.shadow_busy_until_ms = context_.monotonic_ms() + shadow_pause_ms(context_, result);
    return;
  }
  RunInFlight& run = key.offload == Offload::assign ? schedule_.assignment : schedule_.trial;
  const auto epoch = static_cast<std::int32_t>(task.epoch);
  if (key.id != run.id || run.epoch == 0 || epoch > run.epoch) return;
  if (key.offload == Offload::assign) {
    on_assignment(task, result);
  } else {
    run.epoch = 0;
    if (result.ok()) {
      if (!note_split_pairs(result)) offer(epoch, result, run.trigger);
    } else if (!note_failure()) {
      schedule_.failed_at_ms = context_.monotonic_ms();
    }
  }
  review();
}

// A result is used if it is newer than the target, even if the group epoch has moved on since.
void Scheduler::on_assignment(const sdk::Task& task, const sdk::TaskResult& result) {
  const auto epoch = static_cast<std::int32_t>(task.epoch);
  RunInFlight& run = schedule_.assignment;
  const bool is_last = epoch == run.epoch;
  if (is_last) run.epoch = 0;
  const bool is_refused =
      result.ok() && run.keeps_owners != MUSTER_KEEP_ONLY_OWNERS && note_split_pairs(result);
  if (!result.ok() || is_refused) {
    if ((is_refused || note_failure()) && is_behind() && choice().usable() != nullptr)
      return start_assignment();
    schedule_.failed_at_ms = context_.monotonic_ms();
    context_.host.error("group ", draft_.group_id, ": no assignment was computed for epoch ", epoch,
                        " by '", task.kind, "'; keeping the previous assignment");
    if (!draft_.unassigned().empty()) draft_.start_timer(Timer::steer, {}, 0);
  } else if (epoch > state_.assignment_epoch && draft_.fits(epoch, result)) {
    const auto assignor = as_maker(finished_assignor(context_));
    if (assignor) choice().succeeded(*assignor);
    accept_run(context_);
    draft_.write_targets(result);
    store(epoch, result, run, assignor);
    if (is_last) run.trigger = {};
  }
  draft_.release_waiting(is_last ? INT32_MAX : epoch);
}

bool Scheduler::note_failure() {
  const auto* outcome = context_.shard.assignor_outcome();
  if (outcome == nullptr || outcome->fault.size == 0) return false;
  if (const auto assignor = finished_assignor(context_)) {
    choice().failed(*assignor, sdk::to_view(outcome->fault));
  }
  return true;
}

bool Scheduler::note_split_pairs(const sdk::TaskResult& result) {
  const auto assignor = finished_assignor(context_);
  const std::string refusal = assignor ? draft_.pair_refusal(*assignor, result) : "";
  if (!refusal.empty()) choice().failed(*assignor, refusal, /*splits_pairs=*/true);
  return !refusal.empty();
}

bool Scheduler::offer(std::int32_t epoch, const sdk::TaskResult& result, const Trigger& trigger) {
  const auto assignor = as_maker(finished_assignor(context_));
  if (assignor) choice().succeeded(*assignor);
  const auto* usable = choice().usable();
  if (usable == nullptr || usable->identity != assignor || epoch != draft_.epoch() ||
      !draft_.is_assignable() || !draft_.fits(epoch, result)) {
    return false;
  }
  // The tags at the start of an operator's run are unknown, so new ones still cause a trial.
  const bool is_forced = trigger.cause == Cause::operator_request;
  const std::uint64_t stored_tags = state_.made_by ? state_.made_by->member_tags : 0;
  const RunInFlight run{.trigger = trigger,
                        .member_tags = is_forced ? stored_tags : schedule_.trial.member_tags};
  accept_run(context_);
  draft_.write_targets(result);
  if (!is_behind()) {
    if (!is_forced && !draft_.has_new_targets() && state_.made_by == assignor &&
        !is_replaying(draft_.steering(), epoch)) {
      state_.made_by->member_tags = run.member_tags;
      if (run.member_tags != stored_tags) draft_.write_target_metadata();
      return true;
    }
    draft_.bump_epoch();
    context_.rebalances.add(1);
  } else if (!schedule_.wants_recheck) {
    schedule_.pending = {};
  }
  store(draft_.epoch(), result, run, assignor);
  draft_.release_waiting(draft_.epoch());
  return true;
}

void Scheduler::store(std::int32_t epoch, const sdk::TaskResult& result, const RunInFlight& run,
                      const std::optional<Provenance>& maker) {
  const Trigger& trigger = run.trigger;
  if (epoch == draft_.epoch()) draft_.check_metadata_hash(result);
  state_.assignment_epoch = epoch;
  schedule_.former_target_ms = std::exchange(state_.assignment_timestamp_ms, context_.now_ms());
  schedule_.leader_racks = 0;  // the run may have seen leaders that no period has
  const auto former = std::exchange(state_.made_by, maker);
  // What is left of a frozen target is still the work of the assignor that has made it.
  if (former && run.keeps_owners == MUSTER_KEEP_ONLY_OWNERS) state_.made_by = former;
  if (state_.made_by) {
    state_.made_by->member_tags = run.member_tags;
    // This makes it a swap if the same assignor is later allowed to place everything.
    if (run.keeps_owners != 0 && !is_frozen(state_.made_by)) {
      std::string& options = state_.made_by->options;
      options += sdk::text(options.empty() ? "" : "; ", settings_.type().name,
                           ".assignor.on.failure=", on_failure_value(run.keeps_owners));
    }
  }
  draft_.write_target_metadata();
  schedule_.last_cause = trigger.cause;
  schedule_.failed_at_ms = 0;
  schedule_.period_start_ms = context_.monotonic_ms();
  if (!state_.made_by) return;

  const std::string& assignor = state_.made_by->name;
  Comparison comparison = compare(settings_.type(), result);
  draft_.correct_moves(result, comparison);
  // The review protects the partitions that this target leaves unread.
  if (comparison.unassigned > 0 || is_steered(draft_.steering())) {
    draft_.start_timer(Timer::steer, {}, 0);
  }
  const std::size_t moves = comparison.moves.size();
  const std::int64_t elapsed_us = context_.shard.assignor_outcome()->elapsed_us;
  GroupHistory(context_.host, settings_.type(), draft_.group_id)
      .add_target(state_, former, trigger, comparison, elapsed_us);
  context_.host.info(
      "rebalanced group=", draft_.group_id, " epoch=", epoch, " cause=", name_of(trigger.cause),
      " member=", trigger.member.empty() ? "-" : trigger.member, " assignor=", assignor,
      " moves=", moves, " ms=", elapsed_us / 1000, '.', elapsed_us / 100 % 10);
  // The host keeps the series while the assignor is loaded.
  sdk::OwnedMetric(context_.host.counter("muster_assignor_moves_total",
                                         "Partitions or active tasks that changed their member",
                                         assignor_labels(settings_.type(), assignor)))
      .add(static_cast<double>(moves));
}

}  // namespace muster::groups
