#include <common/member_timing.hpp>

#include <common/settings_checks.hpp>

#include <algorithm>
#include <tuple>

namespace muster::groups {
namespace {

constexpr std::int64_t shortest_heartbeat_ms = 250;
constexpr std::int64_t shortest_assignment_ms = 100;
constexpr std::int64_t classic_reconnect_ms = 5000;

bool wants_adaptive(const sdk::Options& options) {
  return same_ignoring_case(sdk::StringOption(options, timing_option.name)(), "adaptive");
}

}  // namespace

MemberTiming::Interval::Interval(const sdk::Options& options, std::string_view type,
                                 std::string_view name)
    : value(options, sdk::text(type, '.', name)),
      least(options, sdk::text("group.", type, ".min.", name)),
      value_handle(options.find(sdk::text(type, '.', name))),
      least_handle(options.find(sdk::text("group.", type, ".min.", name))) {}

MemberTiming::MemberTiming(const sdk::Host& host, const sdk::Options& options,
                           std::string_view type)
    : sessions_(host),
      is_adaptive_(wants_adaptive(options)),
      follows_restarts_(type == "streams"),
      heartbeat_(options, type, "heartbeat.interval.ms"),
      assignment_(options, type, "assignment.interval.ms"),
      disconnect_timeout_(options, sdk::text(type, ".disconnect.timeout.ms")) {}

std::uint32_t MemberTiming::shortest_ms(const Interval& interval, std::int64_t wanted_ms) const {
  const std::int64_t least_ms = sessions_.is_default(interval.least_handle) ? 0 : interval.least();
  return static_cast<std::uint32_t>(std::max(wanted_ms, least_ms));
}

std::int32_t MemberTiming::heartbeat_interval_ms(std::string_view group,
                                                 std::uint64_t token) const {
  const auto longest_ms = static_cast<std::uint32_t>(heartbeat_.value(group));
  if (!adapts(heartbeat_, group)) return static_cast<std::int32_t>(longest_ms);
  return static_cast<std::int32_t>(
      sessions_.interval_ms(token, shortest_ms(heartbeat_, shortest_heartbeat_ms), longest_ms));
}

// A run costs more in a larger group, so each member adds a millisecond.
std::int64_t MemberTiming::assignment_interval_ms(std::string_view group,
                                                  std::size_t member_count) const {
  const std::int64_t longest_ms = assignment_.value(group);
  if (!adapts(assignment_, group)) return longest_ms;
  const auto wanted_ms = std::max(shortest_assignment_ms, static_cast<std::int64_t>(member_count));
  return std::min<std::int64_t>(shortest_ms(assignment_, wanted_ms), longest_ms);
}

void MemberTiming::heard(const Sender& sender) const {
  const std::int64_t timeout_ms = sender.is_static ? 0 : disconnect_timeout_(sender.group);
  if (timeout_ms == 0 && !follows_restarts(sender.is_static)) return;
  // The host adds the time by which it has lengthened the interval.
  const std::int64_t interval_ms = adapts(heartbeat_, sender.group)
                                       ? shortest_ms(heartbeat_, shortest_heartbeat_ms)
                                       : heartbeat_.value(sender.group);
  const auto least_ms = static_cast<std::uint32_t>(interval_ms + reconnect_ms);
  sdk::Session session{sender.group, sender.session_key, sender.member_count};
  if (timeout_ms != 0)
    session.disconnect_timeout_ms = std::max(static_cast<std::uint32_t>(timeout_ms), least_ms);
  if (follows_restarts(sender.is_static)) session.reconnect_ms = least_ms;
  sessions_.heard(session);
}

void MemberTiming::parked(std::string_view group) const {
  if (watches_connections(group)) std::ignore = heartbeat_interval_ms(group);
}

ClassicTiming::ClassicTiming(const sdk::Host& host, const sdk::Options& options)
    : sessions_(host),
      is_adaptive_(wants_adaptive(options)),
      disconnect_timeout_(options, classic_disconnect_option.name) {}

void ClassicTiming::heard(const Sender& sender, std::int32_t session_timeout_ms) const {
  sdk::Session session{sender.group, sender.session_key, sender.member_count};
  if (const std::int64_t ms = disconnect_timeout_(sender.group); ms != 0 && !sender.is_static) {
    session.disconnect_timeout_ms = static_cast<std::uint32_t>(std::max(ms, classic_reconnect_ms));
  }
  if (is_adaptive_) session.longest_hold_ms = static_cast<std::uint32_t>(session_timeout_ms / 3);
  sessions_.heard(session);
}

bool ClassicTiming::postpones_sync(std::string_view group, std::int32_t session_timeout_ms) const {
  const auto hold_ms = static_cast<std::uint32_t>(session_timeout_ms / 3);
  if (!is_settling() || hold_ms == 0) return false;
  sessions_.heard({.group = group, .timer = {}, .longest_hold_ms = hold_ms});
  return true;
}

}  // namespace muster::groups
