// What a shard remembers besides its records, gone after a reload: notes, and how they read and
// write. Owner: the shard's state; written by replay only. [shard]
#pragma once

#include <common/group_core.hpp>
#include <common/revocation.hpp>
#include <muster/protocol/types.hpp>

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>
#include <variant>
#include <vector>

#include "assignment/tasks.hpp"

namespace muster::streams {

// A member was asked for the description of the topology, and nobody else is before this time.
struct DescriptionAsked {
  std::int32_t topology_epoch = -1;  // -1: nobody was
  std::int64_t not_before_ms = 0;
  std::int64_t pause_ms = 0;

  static auto fields(auto& self) {
    return std::tie(self.topology_epoch, self.not_before_ms, self.pause_ms);
  }
  friend bool operator==(const DescriptionAsked&, const DescriptionAsked&) = default;
};

// Sums over those changelogs of a task that have records.
struct Changelogs {
  std::int64_t end = 0;
  std::int64_t records = 0;  // at most; compaction leaves gaps
  // A client's position is its last record, which a transaction's marker may follow.
  std::int64_t unreachable = 0;

  static auto fields(auto& self) { return std::tie(self.end, self.records, self.unreachable); }
};

// What a member has left to restore, over all the tasks that it reports.
struct Backlog {
  std::int32_t unstarted = -1;  // tasks whose end it does not know yet; -1 before its first report
  std::uint64_t lag = 0;        // of the others, beyond the acceptable lag

  static auto fields(auto& self) { return std::tie(self.unstarted, self.lag); }
  friend auto operator<=>(const Backlog&, const Backlog&) = default;
};

// A task that is to move to another process and stays where it is until its state is there.
struct HeldBackTask : TaskId {
  std::string member_id;  // that shall run it
  std::int64_t since_ms = 0;
  std::int64_t progress_ms = 0;  // when its warm-up began, or its member last advanced
  std::int64_t least_lag = INT64_MAX;
  bool is_queued = false;  // it waits for another warm-up to end
  std::optional<Changelogs> changelogs = {};
  Backlog least_backlog = {};  // of its member, since that last got more tasks to restore

  static auto fields(auto& self) {
    return std::tie(self.subtopology, self.partition, self.member_id, self.since_ms,
                    self.progress_ms, self.least_lag, self.is_queued, self.changelogs,
                    self.least_backlog);
  }
};
using HeldBackTasks = std::vector<HeldBackTask>;  // ascending

// Where an instance of the application answers interactive queries.
struct UserEndpoint {
  std::string host;
  std::uint16_t port = 0;

  static auto fields(auto& self) { return std::tie(self.host, self.port); }
  friend auto operator<=>(const UserEndpoint&, const UserEndpoint&) = default;
};

// Instances of the same version agree on what each task id means.
struct TopologyVersion {
  std::int32_t epoch = 0;
  std::string fingerprint;

  static auto fields(auto& self) { return std::tie(self.epoch, self.fingerprint); }
  friend auto operator<=>(const TopologyVersion&, const TopologyVersion&) = default;
};

// A stream thread that waits outside the group until its topology is the group's.
struct WaitingInstance {
  TopologyVersion version;
  std::string process_id;
  std::string client_id;
  std::optional<UserEndpoint> endpoint;
  std::int64_t since_ms = 0;
  std::int64_t heard_ms = 0;
  std::uint64_t check_token = 0;  // of the call that validates its missing internal topics
  std::string obstacle = {};      // why they cannot be created

  static auto fields(auto& self) {
    return std::tie(self.version, self.process_id, self.client_id, self.endpoint, self.since_ms,
                    self.heard_ms, self.check_token, self.obstacle);
  }
};

// What decides which tasks warm up, besides who shall run them.
struct WarmupRules {
  std::int32_t most = 0;
  std::int64_t acceptable_lag = 0;

  static auto fields(auto& self) { return std::tie(self.most, self.acceptable_lag); }
  friend bool operator==(const WarmupRules&, const WarmupRules&) = default;
};

// An inquiry lasts longer than a client's pause between two attempts.
inline constexpr std::int64_t inquiry_ms = 10'000;

// What a group finds out while a newcomer retries its join. It has one of each kind at a time.
struct Inquiry {
  std::string subject;  // empty if there is none
  std::int64_t expires_ms = 0;
  std::optional<std::string> finding = {};

  static auto fields(auto& self) { return std::tie(self.subject, self.expires_ms, self.finding); }
  [[nodiscard]] bool is_open() const { return !subject.empty() && !finding; }
  friend bool operator==(const Inquiry&, const Inquiry&) = default;
};

// How many partitions the topics had that there were, of those that a topology requires.
using TopicCounts = std::map<std::string, std::int32_t, std::less<>>;

struct GroupNotes {
  // By topology epoch: the sub-topologies of those that were replaced, for who still runs them.
  using Subtopologies = std::map<std::int32_t, std::vector<std::string>>;

  bool refresh_wanted = true;  // the metadata hash may be out of date
  bool is_delayed = false;     // the first assignment waits for more members
  std::int32_t endpoint_epoch = 0;
  std::string shutdown_requested_by;       // empty: by nobody
  std::vector<std::string> shutting_down;  // the members that the request concerns, ascending
  DescriptionAsked description_asked;
  Subtopologies former_topologies;
  bool knows_held_back = false;    // after a load only its target says what warms up
  WarmupRules warmup_rules;        // by which tasks were held back
  std::int64_t lookup_due_ms = 0;  // for their changelogs
  bool has_lookup_failed = false;
  std::optional<TopologyVersion> switches_to;
  Inquiry live_member;  // for a member id: the client id of a member that has been heard since
  Inquiry
      stale_changelog;  // for a fingerprint: a changelog that it adds and that has records, if any

  static auto fields(auto& self) {
    return std::tie(self.refresh_wanted, self.is_delayed, self.endpoint_epoch,
                    self.shutdown_requested_by, self.description_asked, self.former_topologies,
                    self.knows_held_back, self.warmup_rules, self.shutting_down, self.lookup_due_ms,
                    self.has_lookup_failed, self.switches_to, self.live_member,
                    self.stale_changelog);
  }
  friend bool operator==(const GroupNotes&, const GroupNotes&) = default;
};

// A heartbeat whose answer waits for the assignor it asked for.
struct WaitingHeartbeat : groups::ParkedHeartbeat {
  bool joins = false;
  bool makes_group = false;
  bool ends_shutdown = false;  // with its answer the request to shut down is forgotten
  bool endpoint_changed = false;
  std::int32_t endpoint_epoch = 0;  // that the member knows
  std::optional<TasksByRole> owned;
  std::uint64_t connection = 0;
  bool is_behind = false;  // as in groups::HeartbeatOrigin

  static auto fields(auto& self) {
    return std::tie(self.member_id, self.wanted_epoch, self.member_epoch, self.version, self.joins,
                    self.makes_group, self.ends_shutdown, self.endpoint_changed,
                    self.endpoint_epoch, self.owned, self.connection, self.is_behind);
  }
};

// As the member reported it: the sum over the task's changelogs.
struct TaskOffset : TaskId {
  std::int64_t offset = 0;

  static auto fields(auto& self) { return std::tie(self.subtopology, self.partition, self.offset); }
  friend bool operator==(const TaskOffset&, const TaskOffset&) = default;
};
// Whether a client reports offsets. One that does sends them when it joins and after an error, and
// otherwise only when they change.
enum class Reports : std::uint8_t { unknown, was_asked, offsets, nothing };

struct TaskOffsets {
  std::vector<TaskOffset> current;  // ascending
  std::vector<TaskOffset> end;
  std::int64_t reported_at_ms = 0;  // 0: never in this life
  Reports reports = Reports::unknown;

  static auto fields(auto& self) {
    return std::tie(self.current, self.end, self.reported_at_ms, self.reports);
  }
  friend bool operator==(const TaskOffsets&, const TaskOffsets&) = default;
};

// An internal topic that is being created, or could not be.
struct Creation {
  std::uint64_t token = 0;  // of the call; 0: it has been answered
  std::string error;
  std::int64_t expires_ms = 0;  // of the error: then it is tried again
  bool grows = false;           // the call is a CreatePartitions

  static auto fields(auto& self) {
    return std::tie(self.token, self.error, self.expires_ms, self.grows);
  }
  friend bool operator==(const Creation&, const Creation&) = default;
};

// What a classic member has been told.
struct ClassicProgress {
  bool is_asked_to_rejoin = false;   // and has not done so yet
  std::int32_t endpoint_epoch = -1;  // of the host maps in its last SyncGroup; -1 if unknown

  static auto fields(auto& self) { return std::tie(self.is_asked_to_rejoin, self.endpoint_epoch); }
  friend bool operator==(const ClassicProgress&, const ClassicProgress&) = default;
};

struct ProgressNote {
  std::string_view member;
  ClassicProgress progress;  // goes with the member
  static auto fields(auto& self) { return std::tie(self.member, self.progress); }
};
struct SilenceNote {
  std::string_view member;
  std::optional<std::int64_t> since_ms;  // as Member::silent_since_ms
  static auto fields(auto& self) { return std::tie(self.member, self.since_ms); }
};
struct RevocationNote {
  std::string_view member;
  groups::Revocation revocation;
  static auto fields(auto& self) { return std::tie(self.member, self.revocation); }
};
struct OffsetsNote {
  std::string_view member;
  TaskOffsets offsets;  // go with the member
  static auto fields(auto& self) { return std::tie(self.member, self.offsets); }
};
struct CreationNote {
  std::string_view topic;
  std::optional<Creation> creation;  // nothing: done
  static auto fields(auto& self) { return std::tie(self.topic, self.creation); }
};
struct ConfiguredNote {
  TopicCounts counts;  // by which its topology was configured; go with the group
  static auto fields(auto& self) { return std::tie(self.counts); }
};

struct HeldBackNote {
  HeldBackTasks tasks;

  static auto fields(auto& self) { return std::tie(self.tasks); }
};
struct InstanceNote {
  std::string_view member;
  std::optional<WaitingInstance> instance;  // nothing if it no longer waits

  static auto fields(auto& self) { return std::tie(self.member, self.instance); }
};

using Notes =
    groups::NoteCodec<std::variant<OffsetsNote, CreationNote, ConfiguredNote, ProgressNote,
                                   SilenceNote, RevocationNote, HeldBackNote, InstanceNote>,
                      groups::first_protocol_note>;

}  // namespace muster::streams
