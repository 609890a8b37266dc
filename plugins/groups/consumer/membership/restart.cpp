#include "membership/restart.hpp"

#include "membership/leave.hpp"

namespace muster::consumer {

std::optional<Refusal> notice_restart(Draft& draft, const HeartbeatRequest& heartbeat) {
  const Group& group = draft.group;
  const std::string* holder =
      heartbeat.instance_id ? group.static_member(*heartbeat.instance_id) : nullptr;
  if (holder == nullptr) return std::nullopt;
  const std::int64_t remaining_ms =
      draft.context.settings.timing().sessions().reconnect_remaining_ms(group.session_key(*holder));
  if (remaining_ms < 0) return std::nullopt;
  if (remaining_ms == 0) {
    draft.log_expulsion(*holder, "its instance has restarted");
    leave_for_a_while(draft, *holder);
  }
  return Refusal{protocol::Error::coordinator_load_in_progress,
                 "The earlier member with this instance id is being replaced; retry."};
}

}  // namespace muster::consumer
