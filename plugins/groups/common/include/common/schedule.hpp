// The part of a group's state that the Scheduler works on. Only replay changes it. Times in the
// schedule are monotonic, and 0 means never. [shard]
#pragma once

#include <common/keys.hpp>
#include <common/provenance.hpp>

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <tuple>
#include <vector>

namespace muster::groups {

// Why a group is rebalanced.
enum class Cause : std::uint8_t {
  other,
  join,
  leave,
  timeout,
  member_change,
  metadata,
  config,
  warmup,
  assignor_change,
  fallback,
  recovery,
  load,
  periodic,
  user_data,
  operator_request,
  disconnect,
  topology,
};

struct Trigger {
  Cause cause = Cause::other;
  std::string member;
  Timer expired = Timer::session;  // with Cause::timeout
  std::string client_id = {};      // of a member that has gone

  static auto fields(auto& self) {
    return std::tie(self.cause, self.member, self.expired, self.client_id);
  }
  friend bool operator==(const Trigger&, const Trigger&) = default;
};

struct FailedAssignor {
  Provenance assignor;
  std::string fault;
  bool splits_pairs = false;  // it ran, but the group's PairRule forbids its result

  static auto fields(auto& self) { return std::tie(self.assignor, self.fault, self.splits_pairs); }
  friend bool operator==(const FailedAssignor&, const FailedAssignor&) = default;
};

// What AssignorChoice remembers. It is reset when the wanted assignor changes or succeeds.
struct FallbackState {
  Provenance wanted;
  std::vector<FailedAssignor> failed;
  std::int64_t probe_at_ms = 0;
  std::int64_t probe_pause_ms = 0;
  bool follows_host = false;  // `wanted` is loaded, and the group's config does not name it

  [[nodiscard]] bool has_split_pairs() const {
    return std::ranges::any_of(failed, &FailedAssignor::splits_pairs);
  }

  static auto fields(auto& self) {
    return std::tie(self.wanted, self.failed, self.probe_at_ms, self.probe_pause_ms,
                    self.follows_host);
  }
  friend bool operator==(const FallbackState&, const FallbackState&) = default;
};

// The runs of one kind that are in flight.
struct RunInFlight {
  std::uint64_t id = 0;    // part of the offload key; incrementing it abandons the runs
  std::int32_t epoch = 0;  // the group epoch of the newest run, or 0 if there is none
  std::int64_t since_ms = 0;
  Trigger trigger;
  std::uint64_t member_tags = 0;   // the hash of the group's tags at its start
  std::uint32_t keeps_owners = 0;  // as in muster_run_settings

  static auto fields(auto& self) {
    return std::tie(self.id, self.epoch, self.since_ms, self.trigger, self.member_tags,
                    self.keeps_owners);
  }
  friend bool operator==(const RunInFlight&, const RunInFlight&) = default;
};

// Why the wanted assignor has changed since the shard was loaded. It is reset by the swap.
enum class WantedChange : std::uint8_t {
  none,  // or by a reload of the host's configuration
  unexplained,
  group_config,
};

// It is a note, so a load resets it.
struct Schedule {
  RunInFlight assignment;
  RunInFlight trial;
  FallbackState fallback;
  Trigger pending;                // of the newest change that no run has seen
  bool wants_recheck = false;     // that change did not bump the epoch
  std::int64_t failed_at_ms = 0;  // when a run last left the group without a usable result
  std::int64_t swap_at_ms = 0;    // reserved within the host's rate of reassignments
  std::int64_t period_start_ms = 0;
  WantedChange wanted_change = WantedChange::none;
  std::string new_user_data;              // the id of a member whose user data no run has seen
  std::int64_t user_data_at_ms = 0;       // the earliest time for that run
  Cause last_cause = Cause::other;        // of the target
  std::uint64_t leader_racks = 0;         // their hash in the last period
  std::int32_t periods_to_rest = 0;       // until a run follows them; 0 once it has started
  std::int64_t shadow_busy_until_ms = 0;  // no periodic run of the shadow starts earlier
  std::int64_t former_target_ms = 0;      // the wall time of the target before this one

  static auto fields(auto& self) {
    return std::tie(self.assignment, self.trial, self.fallback, self.pending, self.wants_recheck,
                    self.failed_at_ms, self.swap_at_ms, self.period_start_ms, self.wanted_change,
                    self.new_user_data, self.user_data_at_ms, self.last_cause, self.leader_racks,
                    self.periods_to_rest, self.shadow_busy_until_ms, self.former_target_ms);
  }
  friend bool operator==(const Schedule&, const Schedule&) = default;
};

struct AssignmentState {
  std::int32_t assignment_epoch = 1;
  std::int64_t assignment_timestamp_ms = 0;  // 0: the next assignment may be made at once
  std::optional<Provenance> made_by;  // nothing if it is unknown, or no assignor made the target
  Schedule schedule;
};

}  // namespace muster::groups
