// The keys of timers and offloads. They are readable, and unambiguous for any group and member id.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace muster::groups {

enum class Timer : std::uint8_t {
  session,     // a member has sent no heartbeat
  rebalance,   // a member has not revoked
  join,        // a classic member was told to rejoin and has not
  sync,        // a classic member has not fetched its assignment
  convert,     // server-side assignment for classic members has work to do
  delay,       // the first assignment of a streams group waits for more members
  initialize,  // partitions of a share group wait for their state
  review,      // the Scheduler has background work for the group
  adopt,       // the stored target does not name its assignor
  settle,      // the members may all have reached the target
  steer,       // a drain, a live reset or a partition without an owner may need work
  topology,    // instances wait outside a streams group, which may have to switch its topology
  shadow,      // a period of the shadow assignor has passed
  behind,      // it runs while a member repeats an outdated epoch, and does nothing when it fires
  successor,   // a new member has waited for the partitions of one that leaves
};

// "session 8 my-group member", where the number is the size of the group id.
struct TimerKey {
  Timer timer;
  std::string_view group;
  std::string_view member;  // empty for a timer of the group
};

enum class Offload : std::uint8_t {
  assign,     // see Scheduler
  trial,      // see Scheduler
  shadow,     // the result is only measured
  rebalance,  // a RebalanceGroup request
  preview,    // its dry run
  regex,      // matching of regular expressions
};

// "assign my-group", or "assign7 my-group" with an id. Offloads with different keys can run at the
// same time.
struct OffloadKey {
  Offload offload;
  std::string_view group;
  std::uint64_t id = 0;
};

std::string to_text(const TimerKey& key);
std::string to_text(const OffloadKey& key);
// Both throw Failure(MUSTER_INVALID_ARGUMENT) for an unknown key.
TimerKey parse_timer_key(std::string_view key);
OffloadKey parse_offload_key(std::string_view key);

}  // namespace muster::groups
