// Heartbeat intervals, held heartbeats and disconnect timeouts. See docs/decisions/hand-over.md.
// [shard]
#pragma once

#include <muster/sdk/options.hpp>
#include <muster/sdk/sessions.hpp>

#include <cstdint>
#include <string_view>

namespace muster::groups {

inline constexpr muster_option timing_option =
    sdk::string_option("group.coordinator.timing")
        .by_default("adaptive")
        .one_of("adaptive,kafka")
        .doc(
            "Whether Muster shortens the heartbeat and assignment intervals that are not "
            "configured and holds classic heartbeats, or keeps Kafka's timing.")
        .since("0.1.0");

constexpr sdk::DeclaredOption disconnect_option(const char* name) {
  return sdk::int_option(name)
      .by_default("0")
      .range("0", "2147483647")
      .doc("Time after which a member that has closed its connection is removed; 0 disables this.")
      .since("0.1.0");
}
inline constexpr muster_option classic_disconnect_default =
    disconnect_option("group.classic.disconnect.timeout.ms");
inline constexpr muster_option classic_disconnect_option =
    disconnect_option("classic.disconnect.timeout.ms")
        .per_group()
        .default_of(classic_disconnect_default.name);

inline constexpr const char* disconnect_detail = "its connection closed";

// A live client reconnects only when its next heartbeat is due, and then needs some time.
inline constexpr std::int64_t reconnect_ms = 1750;

// The member that sent the request.
struct Sender {
  std::string_view group;
  std::string_view session_key;
  std::size_t member_count;  // of its group
  bool is_static;
};

// For members of consumer, share and streams groups, whose interval the coordinator chooses.
class MemberTiming {
 public:
  MemberTiming(const sdk::Host& host, const sdk::Options& options, std::string_view type);

  [[nodiscard]] const sdk::Sessions& sessions() const { return sessions_; }
  // For one response. `token` is that of a parked heartbeat, or 0.
  [[nodiscard]] std::int32_t heartbeat_interval_ms(std::string_view group,
                                                   std::uint64_t token = 0) const;
  [[nodiscard]] std::int64_t assignment_interval_ms(std::string_view group,
                                                    std::size_t member_count) const;
  [[nodiscard]] bool is_adaptive() const { return is_adaptive_; }
  // Call it in a decision that renews the sender's session.
  void heard(const Sender& sender) const;
  // Call it in a decision that parks a heartbeat, so that the sender's disconnect timeout covers
  // the interval that it will get.
  void parked(std::string_view group) const;
  // Whether a changed assignment would harm the sender now.
  [[nodiscard]] bool is_settling() const { return is_adaptive_ && sessions_.is_settling(); }
  [[nodiscard]] bool watches_connections(std::string_view group, bool is_static = false) const {
    return follows_restarts(is_static) || disconnect_timeout_(group) != 0;
  }

 private:
  // An option whose value gives way to a shorter one unless the operator has set it.
  struct Interval {
    Interval(const sdk::Options& options, std::string_view type, std::string_view name);

    sdk::Int64Option value;
    sdk::Int64Option least;
    std::int32_t value_handle;
    std::int32_t least_handle;
  };

  [[nodiscard]] bool follows_restarts(bool is_static) const {
    return follows_restarts_ || (is_static && is_adaptive_);
  }
  [[nodiscard]] bool adapts(const Interval& interval, std::string_view group) const {
    return is_adaptive_ && sessions_.is_default(interval.value_handle, group);
  }
  [[nodiscard]] std::uint32_t shortest_ms(const Interval& interval, std::int64_t wanted_ms) const;

  sdk::Sessions sessions_;
  bool is_adaptive_;
  bool follows_restarts_;  // its members have process ids
  Interval heartbeat_;
  Interval assignment_;
  sdk::Int64Option disconnect_timeout_;
};

// For classic members, which choose their own interval.
class ClassicTiming {
 public:
  ClassicTiming(const sdk::Host& host, const sdk::Options& options);

  [[nodiscard]] const sdk::Sessions& sessions() const { return sessions_; }
  // The longest time for which a new member's JoinGroup waits for its partitions. That suffices for
  // an owner that heartbeats every 3 s, the default of most clients, and takes as long to revoke.
  [[nodiscard]] std::uint32_t release_wait_ms() const { return is_adaptive_ ? 6000 : 0; }
  // Call it in a decision that renews the sender's session. Pass its session timeout only for a
  // heartbeat that has no news or whose sender is settling, which may then be held.
  void heard(const Sender& sender, std::int32_t session_timeout_ms = 0) const;
  // Whether a rebalance would harm the sender now.
  [[nodiscard]] bool is_settling() const { return is_adaptive_ && sessions_.is_settling(); }
  // If the sender is settling, the host discards the response and decides this SyncGroup later.
  [[nodiscard]] bool postpones_sync(std::string_view group, std::int32_t session_timeout_ms) const;

 private:
  sdk::Sessions sessions_;
  bool is_adaptive_;
  sdk::Int64Option disconnect_timeout_;
};

}  // namespace muster::groups
