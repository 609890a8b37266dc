// Ends the session of a member early once its client has closed its connection, or lets its plugin
// ask for that. See docs/decisions/hand-over.md.
//
// A member is watched from a decision that names it until another connection's decision, or one
// without a request, sets or cancels its session timer.
#pragma once

#include <deque>
#include <map>
#include <set>

#include "runtime/shard/shard_core.hpp"

namespace muster::host {

class Disconnects {
 public:
  // Stands for a plugin in the timers of this class.
  static constexpr std::uint32_t timer_owner = UINT32_MAX;
  // Until then too few members are watched to tell a crash from an outage.
  static constexpr std::int64_t quiet_after_load_ms = 5000;

  explicit Disconnects(ShardCore& shard) : shard_(shard) {}

  void on_loaded() { loaded_ms_ = shard_.space.clock->monotonic_ms(); }
  // `connection` is that of the decision's request, or 0.
  void on_timers(const Decision& decision, std::uint64_t connection);
  void watch(std::uint32_t plugin, const SessionCalls::Heard& heard, std::uint64_t connection);
  void disconnected(std::uint64_t connection, ClosedBy closed_by);
  // Takes a timer of `timer_owner`. Returns the session timer that must fire now, if any.
  std::optional<Deadlines::Timer> on_due(std::string_view key);
  // Of all groups if `group` is empty.
  void forget(std::string_view group);
  // Also forgets whose connections are closed.
  void clear();
  // A plugin's timer was set or cancelled, or has fired.
  void on_changed(std::string_view timer);
  // As muster_sessions_v1::reconnect_remaining_ms.
  [[nodiscard]] std::int64_t reconnect_remaining_ms(std::string_view timer) const;

 private:
  struct Group {
    std::uint32_t member_count = 0;
    std::size_t watched = 0;
    std::size_t closed = 0;              // of those
    std::deque<std::int64_t> closed_ms;  // of the recent disconnects, ascending
  };
  using Groups = std::map<std::string, Group, std::less<>>;
  struct Watched {
    Groups::iterator group;
    std::uint64_t connection = 0;
    std::uint32_t timeout_ms = 0;
    std::uint32_t reconnect_ms = 0;
    std::optional<std::int64_t> closed_ms = std::nullopt;
  };
  using Members = std::map<std::string, Watched, std::less<>>;  // by key_of()

  const std::string& key_of(std::uint32_t plugin, std::string_view timer);
  Members::iterator erase(Members::iterator member);

  ShardCore& shard_;
  std::int64_t loaded_ms_ = 0;
  Groups groups_;
  Members members_;
  std::set<std::pair<std::uint64_t, std::string_view>> by_connection_;  // views of members_' keys
  std::map<std::string, std::int64_t, std::less<>> reconnect_by_ms_;    // by session timer
  std::string key_;  // reused, so that a steady heartbeat allocates nothing
};

}  // namespace muster::host
