#include "membership/restarts.hpp"

#include <algorithm>
#include <utility>
#include <vector>

#include "membership/check_member.hpp"
#include "membership/leave.hpp"

namespace muster::streams {
namespace {

// The time in which the threads of a restarted process take their places. It may have fewer now.
constexpr std::uint32_t takeover_ms = 3000;

std::int64_t reconnect_remaining_ms(const Draft& draft, std::string_view member_id) {
  return draft.context.settings.timing().sessions().reconnect_remaining_ms(
      draft.group.session_key(member_id));
}

// A member that is still connected shows that the newcomer is a further thread, or a second copy.
std::optional<Refusal> end_former_process(Draft& draft, std::string_view process_id) {
  std::vector<std::string_view> closed;
  bool may_return = false;
  for (const std::string& id : draft.group.members_of(process_id)) {
    if (has_left(*draft.group.find_member(id))) continue;
    const std::int64_t remaining_ms = reconnect_remaining_ms(draft, id);
    if (remaining_ms < 0) return std::nullopt;
    may_return |= remaining_ms > 0;
    closed.push_back(id);
  }
  if (closed.empty()) return std::nullopt;
  if (!may_return) {
    for (const std::string_view id : closed) {
      draft.log_expulsion(id, "its process has restarted");
      leave_for_a_while(draft, id);
      draft.start_timer(Timer::session, id, takeover_ms);
    }
  }
  return Refusal{protocol::Error::coordinator_load_in_progress,
                 "The earlier members of this process are being replaced; retry."};
}

}  // namespace

bool is_silent(const Draft& draft, std::string_view member_id) {
  const Member& member = *draft.group.find_member(member_id);
  if (has_left(member) || classic_of(member) != nullptr) return false;
  if (reconnect_remaining_ms(draft, member_id) >= 0) return true;
  const Context& context = draft.context;
  const auto due_ms = context.shard.timer_due_ms(draft.group.session_key(member_id));
  if (!due_ms) return false;
  const std::int64_t silence_ms =
      context.now_ms() - *due_ms + context.settings.session_timeout_ms(draft.group_id);
  // The timers of a load are set a moment after it.
  constexpr std::int64_t load_ms = 1000;
  return context.monotonic_ms() - silence_ms < context.memory.sessions_restarted_ms + load_ms ||
         silence_ms > context.settings.heartbeat_interval_ms(draft.group_id) + groups::reconnect_ms;
}

bool has_silent_member(const Draft& draft) {
  return std::ranges::any_of(draft.group.members(),
                             [&](const auto& entry) { return is_silent(draft, entry.first); });
}

std::optional<Refusal> notice_restart(Draft& draft, const HeartbeatRequest& heartbeat) {
  const Group& group = draft.group;
  if (heartbeat.member_epoch != join_epoch || draft.context.settings.imitates_kafka() ||
      group.find_member(heartbeat.member_id) != nullptr) {
    return std::nullopt;
  }
  if (auto retry = end_former_process(draft, heartbeat.process_id.value_or(""))) return retry;
  const std::string* holder =
      heartbeat.instance_id ? group.static_member(*heartbeat.instance_id) : nullptr;
  const bool is_full = check_size(group, heartbeat, draft.context.settings.max_size()) &&
                       find_predecessor(group, heartbeat, {}) == nullptr;
  const bool waits =
      holder != nullptr ? is_silent(draft, *holder) : is_full && has_silent_member(draft);
  if (!waits) return std::nullopt;
  return Refusal{
      protocol::Error::coordinator_load_in_progress,
      "A silent member has this instance id or the last place; retry until its session has ended."};
}

const std::string* find_predecessor(const Group& group, const HeartbeatRequest& heartbeat,
                                    std::string_view client_id) {
  if (heartbeat.member_epoch != join_epoch || heartbeat.instance_id) return nullptr;
  const bool is_member = group.find_member(heartbeat.member_id) != nullptr;
  const std::string* found = nullptr;
  for (const std::string& id : group.members_of(heartbeat.process_id.value_or(""))) {
    const Member& member = *group.find_member(id);
    if (!has_left(member) || !member.metadata || member.metadata->instance_id) continue;
    if (is_member ? id == heartbeat.member_id
                  : found == nullptr || member.metadata->client_id == client_id)
      found = &id;
  }
  return found;
}

std::optional<std::string> find_live_member(Draft& draft, std::string_view newcomer) {
  Inquiry& inquiry = draft.notes.live_member;
  const std::int64_t now_ms = draft.context.monotonic_ms();
  if (inquiry.subject != newcomer) {
    if (now_ms < inquiry.expires_ms) return std::nullopt;
    draft.context.host.info("group ", draft.group_id, ": member ", newcomer,
                            " has another topology, and waits while the old members are silent");
    inquiry = {std::string(newcomer)};
  }
  inquiry.expires_ms = now_ms + inquiry_ms;
  return inquiry.finding ? std::exchange(inquiry, {}).finding : std::nullopt;
}

}  // namespace muster::streams
