// What a shard remembers besides its records, gone after a reload: notes, and how they read and
// write. Owner: the shard's state; written by replay only. [shard]
#pragma once

#include <common/note_bytes.hpp>
#include <muster/protocol/types.hpp>

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "assignment/tasks.hpp"

namespace muster::streams {

// A member was asked for the description of the topology, and nobody else is before this time.
struct DescriptionAsked {
  std::int32_t topology_epoch = -1;  // -1: nobody was
  std::int64_t not_before_ms = 0;
  std::int64_t pause_ms = 0;

  friend bool operator==(const DescriptionAsked&, const DescriptionAsked&) = default;
};

// A task that is to move to another process and stays where it is until its state is there.
struct HeldBackTask : TaskId {
  std::string member_id;  // that shall run it
  std::int64_t since_ms = 0;

  friend bool operator==(const HeldBackTask&, const HeldBackTask&) = default;
};

// What decides which tasks warm up, besides who shall run them.
struct WarmupRules {
  std::int32_t most = 0;
  std::int64_t acceptable_lag = 0;

  friend bool operator==(const WarmupRules&, const WarmupRules&) = default;
};

// How many partitions the topics had that there were, of those that a topology requires.
using TopicCounts = std::map<std::string, std::int32_t, std::less<>>;

struct GroupNotes {
  // By topology epoch: the sub-topologies of those that were replaced, for who still runs them.
  using Subtopologies = std::map<std::int32_t, std::vector<std::string>>;

  bool refresh_wanted = true;    // the metadata hash may be out of date
  bool is_delayed = false;       // the first assignment waits for more members
  std::int32_t asked_epoch = 0;  // newest epoch an assignor was asked for; 0: none is running
  std::int64_t asked_at_ms = 0;
  std::int64_t assignor_failed_at_ms = 0;  // 0: the last one did not fail
  std::int32_t endpoint_epoch = 0;
  std::string shutdown_requested_by;  // empty: by nobody
  DescriptionAsked description_asked;
  Subtopologies former_topologies;
  bool knows_held_back = false;  // after a load only its target says what warms up
  std::vector<HeldBackTask> held_back;
  WarmupRules warmup_rules;  // by which they were held back

  friend bool operator==(const GroupNotes&, const GroupNotes&) = default;
};

// In place of a waiting heartbeat's member epoch: the member has sent another since. It must have
// lost the connection, so nobody reads this answer, and the other was answered by what held then.
inline constexpr std::int32_t overtaken_epoch = -1;

// A heartbeat whose answer waits for the assignor it asked for.
struct WaitingHeartbeat {
  std::string member_id;
  std::int32_t wanted_epoch = 0;  // of the assignment
  std::int32_t member_epoch = 0;  // when it was asked
  bool joins = false;
  bool makes_group = false;
  bool ends_shutdown = false;  // with its answer the request to shut down is forgotten
  bool endpoint_changed = false;
  std::int32_t endpoint_epoch = 0;  // that the member knows
  std::optional<TasksByRole> owned;
  std::int16_t version = 0;  // of the request

  friend bool operator==(const WaitingHeartbeat&, const WaitingHeartbeat&) = default;
};

// As the member reported it: the sum over the task's changelogs.
struct TaskOffset : TaskId {
  std::int64_t offset = 0;

  friend bool operator==(const TaskOffset&, const TaskOffset&) = default;
};
struct TaskOffsets {
  std::vector<TaskOffset> current;  // ascending
  std::vector<TaskOffset> end;
  std::int64_t reported_at_ms = 0;  // 0: never in this life

  friend bool operator==(const TaskOffsets&, const TaskOffsets&) = default;
};

// An internal topic that is being created, or could not be.
struct Creation {
  std::uint64_t token = 0;  // of the call; 0: it has been answered
  std::string error;
  std::int64_t expires_ms = 0;  // of the error: then it is tried again

  friend bool operator==(const Creation&, const Creation&) = default;
};

struct GroupNote {
  std::string_view group;
  GroupNotes notes;  // go with the group
};
struct WaitingNote {
  std::string_view group;
  std::uint64_t token = 0;
  std::optional<WaitingHeartbeat> waiting;  // nothing: answered
};
struct OffsetsNote {
  std::string_view group;
  std::string_view member;
  TaskOffsets offsets;  // go with the member
};
struct CreationNote {
  std::string_view group;
  std::string_view topic;
  std::optional<Creation> creation;  // nothing: done
};
struct ConfiguredNote {
  std::string_view group;
  TopicCounts counts;  // by which its topology was configured; go with the group
};

using Note = std::variant<GroupNote, WaitingNote, OffsetsNote, CreationNote, ConfiguredNote>;

groups::NoteBytes to_bytes(const GroupNote& note);
groups::NoteBytes to_bytes(const WaitingNote& note);
groups::NoteBytes to_bytes(const OffsetsNote& note);
groups::NoteBytes to_bytes(const CreationNote& note);
groups::NoteBytes to_bytes(const ConfiguredNote& note);

// Nothing: not a note of this plugin.
std::optional<Note> read_note(protocol::Bytes key, std::optional<protocol::Bytes> value);

}  // namespace muster::streams
