#include "membership/task_report.hpp"

#include <algorithm>

#include "assignment/warmup_progress.hpp"

namespace muster::streams {
namespace {

Refusal retry_in_full(Draft& draft, const Subject& subject, std::string why) {
  draft.start_session(subject.id);
  draft.heard(subject.id, subject.metadata.instance_id.has_value());
  return {protocol::Error::coordinator_load_in_progress, std::move(why)};
}

bool owes_lost_offsets(Draft& draft, const Subject& subject, const HeartbeatRequest& heartbeat) {
  if (subject.offsets.reports != Reports::unknown || heartbeat.task_offsets ||
      heartbeat.member_epoch == join_epoch)
    return false;
  recall_held_back(draft);
  return std::ranges::count(draft.held_back(), subject.id, &HeldBackTask::member_id) != 0;
}

}  // namespace

std::optional<Refusal> ask_for_task_report(Draft& draft, const Subject& subject,
                                           const HeartbeatRequest& heartbeat) {
  if (owes_lost_offsets(draft, subject, heartbeat)) {
    draft.put_offsets(subject.id, {{}, {}, 0, Reports::was_asked});
    return retry_in_full(draft, subject,
                         "The member has tasks to warm up; retry with its offsets.");
  }
  // Long enough for a client to have started the tasks, or it would report too few.
  constexpr std::int64_t longest_silence_ms = 10'000;
  const Member* member = draft.group.find_member(subject.id);
  if (member == nullptr || draft.context.settings.topology_updates() != TopologyUpdates::kip) {
    return std::nullopt;
  }
  const std::optional<std::int64_t>& since_ms = member->silent_since_ms;
  if (heartbeat.active_tasks || subject.current.state != MemberState::unrevoked_tasks) {
    if (since_ms) draft.put_silence(subject.id, std::nullopt);
    return std::nullopt;
  }
  const std::int64_t now_ms = draft.context.monotonic_ms();
  if (!member->revocation.told_on) {
    // A load has forgotten the member's last list, which it would not repeat.
    draft.note(Notes::encode(draft.group_id, RevocationNote{subject.id, groups::list_requested}));
    draft.start_revocation(subject.id, subject.metadata.rebalance_timeout_ms, true);
  } else if (!since_ms || now_ms - *since_ms < longest_silence_ms) {
    if (!since_ms) draft.put_silence(subject.id, now_ms);
    return std::nullopt;
  }
  draft.put_silence(subject.id, std::nullopt);
  return retry_in_full(draft, subject,
                       "The member has tasks to revoke; retry with the tasks that it owns.");
}

}  // namespace muster::streams
