// How far each group of a shard has got with its exchange with the upstream. It is not state: after
// a load, every group begins with a new round. [shard]
#pragma once

#include <muster/sdk/upstream.hpp>

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>

#include "call_tokens.hpp"
#include "upstream/calls.hpp"

namespace muster::share {

// A parked request that is answered when a round has ended.
struct CopyWaiter {
  enum class Goal : std::uint8_t {
    change,  // The upstream has the reset or deletion that the request has made here.
    move,    // The upstream's share group has all offsets, and no substitute.
    erase,   // The upstream has no copy of the group.
  };

  Goal goal = Goal::change;
  std::int16_t api_key = 0;
  protocol::Buffer response;  // for success
  std::int64_t deadline_ms = 0;
  bool is_in_round = false;  // The running round began after the request.
};

// Times are on the monotonic clock.
struct CopyRounds {
  std::optional<CopyCall> call;  // in flight
  std::uint64_t token = 0;
  std::int64_t called_ms = 0;
  std::optional<std::int64_t> ended_ms;  // of the last round

  bool is_wanted = false;  // Something has happened that the running round may have missed.
  bool is_read = false;    // since the load, and since the group last got its first member
  // Set from then until that read. The group delivers nothing before this time.
  std::optional<std::int64_t> arrival_ms;
  std::map<TopicPartition, protocol::Error> unreadable;  // in this round

  bool has_share_groups = true;
  std::optional<std::int64_t> id_taken_ms;  // since when another type of group has the id there

  int failures = 0;  // in a row
  std::int64_t failing_ms = 0;
  std::string problem;
  bool is_lasting = false;  // The problem has been logged, and is shown.

  std::map<std::uint64_t, CopyWaiter> waiters;  // by request id
};

struct CopyMemory {
  sdk::Upstream upstream;
  std::map<std::string, CopyRounds, std::less<>> groups = {};
  std::map<std::uint64_t, std::string> calls = {};  // their groups, by token
  std::uint64_t next_token = first_copy_call;
};

}  // namespace muster::share
