// All that falls due in a shard: the protocols' timers, tokens and the next reload. It keeps one
// wake-up in the executor for the earliest of them.
#pragma once

#include "runtime/decision.hpp"
#include "runtime/due_times.hpp"
#include "runtime/group_directory.hpp"
#include "runtime/shard/granted_repeats.hpp"
#include "runtime/shard/serial_queue.hpp"
#include "runtime/space.hpp"

#include <array>
#include <cstring>

namespace muster::host {

// Names a parked or held request, an outstanding call or a running offload.
struct ShardToken {
  enum class Kind : std::uint8_t { parked, call, offload, held, heartbeat };
  struct Hash {
    std::size_t operator()(const ShardToken& key) const {
      return (key.id * 0x9E3779B97F4A7C15u) ^ (key.plugin * 8 + static_cast<unsigned>(key.kind));
    }
  };
  bool operator==(const ShardToken&) const = default;

  Kind kind;
  std::uint32_t plugin;
  std::uint64_t id;
};

class Deadlines {
 public:
  using Timer = std::pair<std::uint32_t, std::string>;  // the plugin and its key

  Deadlines(const SpaceContext& space, Shard& shard, SerialQueue& queue)
      : space_(space), shard_(shard), queue_(queue) {}

  void set_timers(const Decision& decision) {
    const std::int64_t now = space_.clock->monotonic_ms();
    const std::int64_t delayed = std::max(now, timeouts_from_ms_);
    for (const Decision::Timer& timer : decision.timers) {
      const std::string_view key = key_of(timer.plugin, decision.text(timer.key));
      repeats_.end(timer.plugin, decision.text(timer.key));
      const bool may_expel = timer.after_ms >= space_.limits.shortest_timeout_ms;
      timer.cancel ? timers_.cancel(key)
                   : timers_.arm(key, (may_expel ? delayed : now) + timer.after_ms);
    }
  }
  // For the host's own timers that may expel a member. They pause as the protocols' timers do.
  void set_timeout(const Timer& timer, std::int64_t after_ms) {
    timers_.arm(key_of(timer.first, timer.second),
                std::max(space_.clock->monotonic_ms(), timeouts_from_ms_) + after_ms);
  }
  void cancel_timer(const Timer& timer) { timers_.cancel(key_of(timer.first, timer.second)); }
  // [any] Until then, an earlier owner may confirm heartbeats. If that time changes, the timers
  // that `set_timers` has delayed move with it. No other timer is as late as they are.
  void start_timeouts_from(std::int64_t at_ms) {
    if (announced_from_ms_.exchange(at_ms) == at_ms) return;
    queue_.push(SerialQueue::Lane::urgent, [this, at_ms] {
      end_repeats();
      const std::int64_t former_ms = std::exchange(timeouts_from_ms_, at_ms);
      const std::int64_t now = space_.clock->monotonic_ms();
      if (former_ms == INT64_MIN || std::max(former_ms, at_ms) <= now) return;
      timers_.shift(former_ms + space_.limits.shortest_timeout_ms,
                    std::max(at_ms, now) - former_ms);
      ask_for_wake();
    });
  }
  // As muster_shard::timer_remaining_ms.
  std::int64_t timer_remaining_ms(std::uint32_t plugin, std::string_view key) const {
    const std::int64_t at_ms =
        repeats_.deadline_of(plugin, key).value_or(timers_.deadline_of(key_of(plugin, key)));
    if (at_ms == no_deadline) return -1;
    return std::max<std::int64_t>(at_ms - space_.clock->monotonic_ms(), 0);
  }
  void postpone_timers(std::int64_t by_ms) {
    end_repeats();
    timers_.push_back(by_ms);
  }
  void clear_timers() {
    end_repeats();
    timers_.clear();
  }
  std::optional<Timer> pop_timer(std::int64_t now) {
    const auto due = timers_.pop_due(now, [this](std::string_view key, std::int64_t at_ms) {
      const auto [plugin, timer] = timer_of(key);
      return repeats_.end(plugin, timer).value_or(at_ms);
    });
    if (!due) return std::nullopt;
    return Timer(timer_of(*due));
  }

  // Lets the request's connection renew the decision's first timer, which has just been set. The
  // caller completes the repeat, unless it is null.
  Repeat* grant_repeat(const muster_request& request, const Decision& decision) {
    const Decision::Timer& timer = decision.timers.front();
    if (timer.cancel || !repeats_.is_quiet(timer.plugin)) return nullptr;
    const auto repeat = Repeats::add(request, decision.bytes(decision.body));
    if (!repeat) return nullptr;
    const std::int64_t now = space_.clock->monotonic_ms();
    if (now < timeouts_from_ms_) return nullptr;
    repeats_.add(timer.plugin, decision.text(timer.key), repeat);
    repeat->timeout_ms = timer.after_ms;
    repeat->heard_ms = now;
    return repeat.get();
  }
  void end_repeats(std::uint32_t plugin) {
    repeats_.end_all(plugin, [&](std::string_view key, std::int64_t at_ms) {
      timers_.arm(key_of(plugin, key), at_ms);
    });
  }
  void end_repeats() {
    for (std::uint32_t plugin = 0; plugin < repeats_.plugins(); ++plugin) end_repeats(plugin);
  }

  void arm(const ShardToken& token, std::int64_t at_ms) { tokens_.arm(key_of(token), at_ms); }
  void cancel(const ShardToken& token) { tokens_.cancel(key_of(token)); }
  bool armed(const ShardToken& token) const { return tokens_.armed(key_of(token)); }
  void clear_tokens() { tokens_.clear(); }
  std::optional<ShardToken> pop_token(std::int64_t now) {
    const auto key = tokens_.pop_due(now);
    if (!key) return std::nullopt;
    TokenKey parts{};
    key->copy(reinterpret_cast<char*>(parts.data()), sizeof parts);
    return ShardToken{static_cast<ShardToken::Kind>(parts[0] >> 32),
                      static_cast<std::uint32_t>(parts[0]), parts[1]};
  }

  void set_reload(std::int64_t at_ms) { reload_at_ = at_ms; }
  bool is_reload_due(std::int64_t now) const { return reload_at_ <= now; }

  // A new deadline has no effect until this is called.
  void ask_for_wake() {
    const std::int64_t next = std::min({timers_.next(), tokens_.next(), reload_at_});
    if (next >= wake_asked_) return;
    wake_asked_ = next;
    space_.executor->wake_at(shard_, next);
  }
  // Returns false for a wake-up that an earlier one has replaced. If that asked for the next one
  // too, there would be one more wake-up for ever after.
  bool accept_wake(std::int64_t now) {
    if (now < wake_asked_) return false;
    wake_asked_ = no_deadline;
    return true;
  }

 private:
  static std::pair<std::uint32_t, std::string_view> timer_of(std::string_view key) {
    std::uint32_t plugin = 0;
    key.copy(reinterpret_cast<char*>(&plugin), sizeof plugin);
    return {plugin, key.substr(sizeof plugin)};
  }

  using TokenKey = std::array<std::uint64_t, 2>;

  // A key is valid until the next one is made, so that renewing a timer allocates nothing.
  std::string_view key_of(std::uint32_t plugin, std::string_view timer) const {
    const std::size_t size = sizeof plugin + timer.size();
    if (key_.size() < size) key_.resize(size);
    std::memcpy(key_.data(), &plugin, sizeof plugin);
    timer.copy(key_.data() + sizeof plugin, timer.size());
    return {key_.data(), size};
  }
  std::string_view key_of(const ShardToken& token) const {
    const TokenKey parts{static_cast<std::uint64_t>(token.kind) << 32 | token.plugin, token.id};
    return key_.assign(reinterpret_cast<const char*>(parts.data()), sizeof parts);
  }

  const SpaceContext& space_;
  Shard& shard_;
  SerialQueue& queue_;
  DueTimes timers_;
  DueTimes tokens_;
  GrantedRepeats repeats_;
  mutable std::string key_;
  std::atomic<std::int64_t> announced_from_ms_{INT64_MIN};
  std::int64_t timeouts_from_ms_ = INT64_MIN;  // follows that in the shard's turn
  std::int64_t reload_at_ = no_deadline;
  std::int64_t wake_asked_ = no_deadline;
};

}  // namespace muster::host
