#include "sessions/close_session.hpp"

#include <string>

#include "fetching/fetch_end.hpp"
#include "fetching/leader_changes.hpp"

namespace muster::share {

void close_session(DeliveryStep& step, std::string_view member, std::uint64_t connection) {
  const Session& session = *step.group.find_session(member);
  for (const SessionPartition& one : session.partitions) release_all(step, one.id, member);
  end_fetches(step, member, connection);
  step.note(SessionClosed{std::string(member)});
}

void drop_sessions(const DeliveryContext& context, std::string_view group,
                   sdk::Decision& decision) {
  DeliveryStep step(context, group, decision);
  for (const auto& [token, fetch] : step.group.waiting) {
    end_with_error(step, token, fetch, protocol::Error::unsupported_version);
  }
  for (const auto& [member, session] : step.group.sessions) step.note(SessionClosed{member});
  for (const auto& [id, leader] : step.group.leaders) step.note(LeaderDropped{id});
}

void close_sessions_of(const DeliveryContext& context, std::uint64_t connection,
                       sdk::Decision& decision) {
  const auto* groups = context.delivery.sessions_of(connection);
  if (groups == nullptr) return;
  for (const auto& [group_id, members] : *groups) {
    DeliveryStep step(context, group_id, decision);
    step.see_own_changes();
    for (const std::string& member : members) {
      close_session(step, member, connection);
      context.metrics().evictions.add(1);
    }
    step.note(ConnectionGone{connection});
    if (step.group.sessions.size() == members.size()) {
      for (const auto& [id, leader] : step.group.leaders) step.note(LeaderDropped{id});
    }
    step.finish();
  }
}

}  // namespace muster::share
