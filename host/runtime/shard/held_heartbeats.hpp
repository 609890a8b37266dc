// The heartbeats whose responses are withheld, so that a change of their group can be told at once.
// A released one is decided again, because a late confirmation would let the client trust its
// session for longer than the coordinator does. A connection has at most one. A request
// of a client that is settling is held likewise, to tell it of a change later.
#pragma once

#include <map>
#include <set>
#include <unordered_set>

#include "runtime/shard/shard_core.hpp"

namespace muster::host {

class HeldHeartbeats {
 public:
  // `serve` gets the requests that are released, while the shard is active.
  HeldHeartbeats(ShardCore& shard, std::function<void(ShardRequest)> serve)
      : shard_(shard), serve_(std::move(serve)) {}

  // Takes the request if both its protocol and its client allow that.
  bool hold(ShardRequest& request, const SessionCalls::Heard& heard) {
    const auto hold_ms =
        std::min<std::uint32_t>(heard.longest_hold_ms, request.pending.to.timing.hold_ms);
    if (hold_ms == 0) return false;
    const std::uint64_t connection = request.pending.request->connection;
    const std::size_t member = TextHash{}(heard.timer);
    if (held_.contains(connection)) return false;
    if (impatient_.contains(member) && !request.pending.to.timing.is_settling) return false;
    const std::int64_t until_ms = shard_.space.clock->monotonic_ms() + hold_ms;
    request.pending.keep();
    held_.emplace(connection, Held{std::move(request), heard.group, member, until_ms});
    by_group_[heard.group].insert(connection);
    shard_.deadlines.arm(token_of(connection), until_ms);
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
  // The member's request timeout may be shorter than the hold, so it is not held again.
  void disconnected(std::uint64_t connection) {
    constexpr std::size_t impatient_max = 4096;
    const auto held = take(connection);
    if (!held) return;
    if (impatient_.size() == impatient_max) impatient_.clear();
    impatient_.insert(held->member);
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
    std::size_t member;  // the hash of its timer's key
    std::int64_t until_ms;
  };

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
    const std::int64_t left_ms = held->until_ms - shard_.space.clock->monotonic_ms();
    ReplyTiming& timing = held->request.pending.to.timing;
    timing.hold_ms = static_cast<std::uint16_t>(may_hold && left_ms > 0 ? left_ms : 0);
    if (left_ms <= 0) timing.is_settling = false;
    serve_(std::move(held->request));
  }

  ShardCore& shard_;
  const std::function<void(ShardRequest)> serve_;
  std::map<std::uint64_t, Held> held_;  // by connection
  std::map<std::string, std::set<std::uint64_t>> by_group_;
  std::unordered_set<std::size_t> impatient_;
};

}  // namespace muster::host
