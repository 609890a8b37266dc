#include <common/scheduler.hpp>

#include <common/run_lost.hpp>

#include <cstdint>

namespace muster::groups {

bool Scheduler::is_due() const {
  if (state_.assignment_epoch >= draft_.epoch()) return false;
  const std::int64_t interval_ms = settings_.assignment_interval_ms(draft_.group_id);
  const std::int64_t failed_ms = schedule_.failed_at_ms;
  if (failed_ms != 0 && context_.monotonic_ms() - failed_ms < interval_ms) return false;
  const std::int64_t assigned_ms = state_.assignment_timestamp_ms;
  return assigned_ms == 0 || since_last_run_ms(context_.host, assigned_ms) >= interval_ms;
}

bool Scheduler::request() {
  if (!is_due()) return false;
  if (schedule_.asked_epoch != 0 && !run_is_lost(schedule_.asked_at_ms, context_.monotonic_ms())) {
    // The result starts the next interval, so only a group without one queues another run.
    const bool at_once = settings_.assignment_interval_ms(draft_.group_id) == 0;
    if (!at_once || schedule_.asked_epoch >= draft_.epoch()) return false;
  }
  schedule_.asked_epoch = draft_.epoch();
  schedule_.asked_at_ms = context_.monotonic_ms();
  draft_.offload(Offload::assign,
                 sdk::text(settings_.type().assignor_interface, ' ', draft_.wanted_assignor()));
  return true;
}

// A result is used if it is newer than the target, even if the group epoch has moved on since.
void Scheduler::on_assignment(const sdk::Task& task, const sdk::TaskResult& result) {
  const auto epoch = static_cast<std::int32_t>(task.epoch);
  if (schedule_.asked_epoch == 0 || epoch > schedule_.asked_epoch) return;
  const Fit fit = result.ok() ? draft_.fit(epoch, result) : Fit::obsolete;
  if (fit == Fit::foreign) return;
  const bool is_last = epoch == schedule_.asked_epoch;
  if (is_last) schedule_.asked_epoch = 0;
  if (!result.ok()) {
    schedule_.failed_at_ms = context_.monotonic_ms();
    context_.host.error("group ", draft_.group_id, ": no assignment was computed for epoch ", epoch,
                        " by '", task.kind, "'; keeping the previous assignment");
  } else if (fit == Fit::usable && epoch > state_.assignment_epoch) {
    schedule_.failed_at_ms = 0;
    draft_.write_targets(result);
    state_.assignment_epoch = epoch;
    state_.assignment_timestamp_ms = context_.now_ms();
    draft_.write_target_metadata();
  }
  draft_.release_waiting(is_last ? INT32_MAX : epoch);
}

}  // namespace muster::groups
