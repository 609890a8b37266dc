#include "runtime/shard/disconnects.hpp"

#include <algorithm>
#include <cstring>

namespace muster::host {

const std::string& Disconnects::key_of(std::uint32_t plugin, std::string_view timer) {
  key_.assign(reinterpret_cast<const char*>(&plugin), sizeof plugin);
  return key_ += timer;
}

Disconnects::Members::iterator Disconnects::erase(Members::iterator member) {
  const auto& [key, watched] = *member;
  if (watched.closed_ms) {
    shard_.deadlines.cancel_timer({timer_owner, key});
    --watched.group->second.closed;
  }
  by_connection_.erase({watched.connection, key});
  if (--watched.group->second.watched == 0) groups_.erase(watched.group);
  return members_.erase(member);
}

void Disconnects::on_timers(const Decision& decision, std::uint64_t connection) {
  if (members_.empty() && reconnect_by_ms_.empty()) return;
  for (const Decision::Timer& timer : decision.timers) {
    on_changed(decision.text(timer.key));
    const auto found = members_.find(key_of(timer.plugin, decision.text(timer.key)));
    if (found == members_.end()) continue;
    if (timer.cancel || found->second.connection != connection) erase(found);
  }
}

void Disconnects::watch(std::uint32_t plugin, const SessionCalls::Heard& heard,
                        std::uint64_t connection) {
  if (connection == 0) return;
  const auto [member, is_new] = members_.try_emplace(key_of(plugin, heard.timer));
  Watched& watched = member->second;
  if (is_new) {
    watched = {groups_.try_emplace(heard.group).first, connection};
    ++watched.group->second.watched;
    by_connection_.emplace(connection, member->first);
  }
  const auto lengthened = [&](std::uint32_t ms) { return ms == 0 ? 0 : ms + heard.lengthened_ms; };
  watched.timeout_ms = lengthened(heard.disconnect_timeout_ms);
  watched.reconnect_ms = lengthened(heard.reconnect_ms);
  watched.group->second.member_count = heard.member_count;
}

void Disconnects::disconnected(std::uint64_t connection, ClosedBy closed_by) {
  const std::int64_t now_ms = shard_.space.clock->monotonic_ms();
  const bool counts = closed_by == ClosedBy::client && now_ms - loaded_ms_ >= quiet_after_load_ms;
  auto next = by_connection_.lower_bound({connection, {}});
  while (next != by_connection_.end() && next->first == connection) {
    const auto member = members_.find(next->second);
    next = by_connection_.erase(next);
    Watched& watched = member->second;
    if (counts && watched.reconnect_ms != 0)
      reconnect_by_ms_[member->first.substr(sizeof timer_owner)] = now_ms + watched.reconnect_ms;
    if (!counts || watched.timeout_ms == 0) {
      erase(member);
      continue;
    }
    watched.closed_ms = now_ms;
    ++watched.group->second.closed;
    auto& recent = watched.group->second.closed_ms;
    recent.push_back(now_ms);
    while (recent.front() < now_ms - 2 * std::int64_t{watched.timeout_ms}) recent.pop_front();
    shard_.deadlines.set_timeout({timer_owner, member->first}, watched.timeout_ms);
  }
  shard_.deadlines.ask_for_wake();
}

std::optional<Deadlines::Timer> Disconnects::on_due(std::string_view key) {
  const auto member = members_.find(key);
  if (member == members_.end()) return std::nullopt;
  const Watched& watched = member->second;
  const Group& group = watched.group->second;
  const auto first =
      std::ranges::lower_bound(group.closed_ms, watched.closed_ms.value_or(0) - watched.timeout_ms);
  const auto gone = static_cast<std::size_t>(group.closed_ms.end() - first);
  // A member that is not watched may have lost its connection too, so it does not count.
  const bool is_outage = 2 * gone > group.member_count || gone > group.watched - group.closed;
  erase(member);
  Deadlines::Timer session{0, key.substr(sizeof timer_owner)};
  std::memcpy(&session.first, key.data(), sizeof session.first);
  // Without a lease, the member may be heard by another host.
  if (is_outage || !shard_.has_lease() ||
      shard_.deadlines.timer_remaining_ms(session.first, session.second) < 0) {
    return std::nullopt;
  }
  return session;
}

void Disconnects::forget(std::string_view group) {
  if (!group.empty() && !groups_.contains(group)) return;
  for (auto member = members_.begin(); member != members_.end();) {
    const bool is_its = group.empty() || member->second.group->first == group;
    member = is_its ? erase(member) : std::next(member);
  }
}

void Disconnects::clear() {
  forget({});
  reconnect_by_ms_.clear();
}

void Disconnects::on_changed(std::string_view timer) {
  const auto closed = reconnect_by_ms_.find(timer);
  if (closed != reconnect_by_ms_.end()) reconnect_by_ms_.erase(closed);
}

std::int64_t Disconnects::reconnect_remaining_ms(std::string_view timer) const {
  const auto closed = reconnect_by_ms_.find(timer);
  if (closed == reconnect_by_ms_.end()) return -1;
  return std::max<std::int64_t>(closed->second - shard_.space.clock->monotonic_ms(), 0);
}

}  // namespace muster::host
