// The heartbeats whose responses are withheld, so that a change of their group can be told at once.
// A released one is decided again, because a late confirmation would let the client trust its
// session for longer than the coordinator does. A connection has at most one. A request
// of a client that is settling is held likewise, to tell it of a change later.
#pragma once

#include <map>
#include <set>

#include "runtime/shard/hold_limits.hpp"
#include "runtime/shard/shard_core.hpp"

namespace muster::host {

class HeldHeartbeats {
 public:
  // `serve` gets the requests that are released, while the shard is active.
  HeldHeartbeats(ShardCore& shard, std::function<void(ShardRequest)> serve)
      : shard_(shard), serve_(std::move(serve)) {}

  // Takes the request if both its protocol and its client allow that.
  bool hold(ShardRequest& request, const SessionCalls::Heard& heard) {
    const std::uint64_t connection = request.pending.request->connection;
    if (heard.longest_hold_ms == 0 || held_.contains(connection)) return false;
    const auto hold = limits_.begin(heard, request.pending.to.timing, now_ms());
    if (hold.length_ms == 0) return false;
    request.pending.keep();
    held_.emplace(connection, Held{std::move(request), heard.group, hold});
    by_group_[heard.group].insert(connection);
    shard_.deadlines.arm(token_of(connection), hold.since_ms + hold.length_ms);
    shard_.deadlines.ask_for_wake();
    return true;
  }
  void release(std::uint64_t connection) {
    if (!held_.empty()) serve(connection, false);
  }
  // Those that the change does not concern are held again, until their first deadline.
  void changed(const std::string& group) {
    const auto found = by_group_.find(group);
    if (found == by_group_.end()) return;
    shard_.queue.push(ShardCore::Lane::ordinary,
                      [this, connections = std::move(by_group_.extract(found).mapped())] {
                        for (const std::uint64_t connection : connections) serve(connection, true);
                      });
  }
  void disconnected(std::uint64_t connection) {
    const auto held = take(connection);
    if (!held) return;
    limits_.on_disconnected(held->hold, now_ms());
    shard_.refuse(held->request, Error::not_coordinator, "the connection is closing");
  }
  void refuse_all(Error error, std::string_view why) {
    by_group_.clear();
    for (const auto& [connection, held] : std::exchange(held_, {})) {
      shard_.refuse(held.request, error, why);
    }
  }
  void discard() { held_.clear(); }

 private:
  struct Held {
    ShardRequest request;
    std::string group;
    HoldLimits::Hold hold;
  };

  std::int64_t now_ms() const { return shard_.space.clock->monotonic_ms(); }
  static ShardToken token_of(std::uint64_t connection) {
    return {ShardToken::Kind::heartbeat, 0, connection};
  }
  std::optional<Held> take(std::uint64_t connection) {
    auto entry = held_.extract(connection);
    if (!entry) return std::nullopt;
    shard_.deadlines.cancel(token_of(connection));
    if (const auto group = by_group_.find(entry.mapped().group); group != by_group_.end()) {
      group->second.erase(connection);
      if (group->second.empty()) by_group_.erase(group);
    }
    return std::move(entry.mapped());
  }
  // Nothing is held while the shard is not active.
  void serve(std::uint64_t connection, bool may_hold) {
    auto held = take(connection);
    if (!held) return;
    limits_.on_released(held->hold, now_ms());
    const std::int64_t left_ms = held->hold.since_ms + held->hold.length_ms - now_ms();
    ReplyTiming& timing = held->request.pending.to.timing;
    timing.hold_ms = static_cast<std::uint16_t>(may_hold && left_ms > 0 ? left_ms : 0);
    if (left_ms <= 0) timing.is_settling = false;
    serve_(std::move(held->request));
  }

  ShardCore& shard_;
  const std::function<void(ShardRequest)> serve_;
  std::map<std::uint64_t, Held> held_;  // by connection
  std::map<std::string, std::set<std::uint64_t>> by_group_;
  HoldLimits limits_;
};

}  // namespace muster::host
