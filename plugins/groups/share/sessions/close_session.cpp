#include "sessions/close_session.hpp"

#include "fetching/fetch_end.hpp"
#include "fetching/leader_changes.hpp"

namespace muster::share {

void close_session(DeliveryStep& step, const SessionId& id, std::uint64_t connection) {
  const Session& session = *step.group.find_session(id);
  for (const SessionPartition& one : session.partitions) release_all(step, one.id, id);
  end_fetches(step, id, connection);
  step.note(SessionClosed{id});
  if (step.context.settings.is_ordered(step.group_id)) step.wake();  // to free the cache
}

void drop_sessions(const DeliveryContext& context, std::string_view group,
                   sdk::Decision& decision) {
  DeliveryStep step(context, group, decision);
  for (const auto& [token, fetch] : step.group.waiting) {
    end_with_error(step, token, fetch, protocol::Error::unsupported_version);
  }
  for (const auto& [id, session] : step.group.sessions) step.note(SessionClosed{id});
  for (const auto& [id, leader] : step.group.leaders) step.note(LeaderDropped{id});
}

void close_sessions_of(const DeliveryContext& context, std::uint64_t connection,
                       sdk::Decision& decision) {
  const auto* groups = context.delivery.sessions_of(connection);
  if (groups == nullptr) return;
  for (const auto& [group_id, sessions] : *groups) {
    DeliveryStep step(context, group_id, decision);
    step.see_own_changes();
    // A client goes on working without its connection, so ordered records stay locked.
    const bool keeps_locks = context.settings.is_ordered(group_id);
    for (const SessionId& id : sessions) {
      if (keeps_locks) {
        end_fetches(step, id, connection);
        step.note(SessionClosed{id});
        step.wake();
      } else {
        close_session(step, id, connection);
      }
      context.metrics().evictions.add(1);
    }
    step.note(ConnectionGone{connection});
    if (step.group.sessions.size() == sessions.size()) {
      for (const auto& [id, leader] : step.group.leaders) {
        const bool is_needed =
            leader.partition && (leader.partition->delayed_records() > 0 ||
                                 (keeps_locks && leader.partition->acquired_records() > 0));
        if (!is_needed) step.note(LeaderDropped{id});
      }
    }
    step.finish();
  }
}

}  // namespace muster::share
