// What the command line and the admin API know about groups of any type. Plain values.
#pragma once

#include "admin/operations/failure.hpp"
#include "runtime/lag.hpp"

#include <algorithm>
#include <cstdint>
#include <expected>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include <base/busiest.hpp>
#include <base/topic_balance.hpp>

namespace muster::host {

// A number, or the error that came instead, with its name as the text.
using Reading = Outcome<std::int64_t>;

// Where the value of a group's config comes from. Each source overrides those before it.
enum class ValueSource : std::uint8_t { standard, host, upstream, file, group };

struct ConfigRow {
  std::string name;
  std::optional<std::string> value;            // none: a secret, or null
  bool overridden = false;                     // set on the topic or group itself
  ValueSource source = ValueSource::standard;  // only for a group
  std::string table = {};  // FILE:LINE, if a [[group]] table sets it, even if that is overridden

  // Whether the value is for this group, and not the host's for all groups.
  [[nodiscard]] bool is_specific() const { return source > ValueSource::host; }
  // "default", "host", "upstream", "file" or "group"
  [[nodiscard]] std::string source_name() const;
};

struct GroupRow {
  std::string id;
  std::string type;           // "consumer", ...; empty if the server is too old to say
  std::string protocol_type;  // of the classic protocol
  std::string state;

  // The type whose assignors can run for it: that of a classic consumer group is "consumer".
  [[nodiscard]] std::string assignor_type() const {
    return type == "classic" && protocol_type == "consumer" ? protocol_type : type;
  }
};

using PartitionsByTopic = std::map<std::string, std::vector<std::int32_t>>;

// Of a member of a streams group, by sub-topology.
struct TaskRows {
  PartitionsByTopic active;
  PartitionsByTopic standby;
  PartitionsByTopic warmup;

  friend bool operator==(const TaskRows&, const TaskRows&) = default;
};

// How far a member has restored a task, as sums over the task's changelog partitions.
struct RestoreProgress {
  std::optional<std::int64_t> reached;
  std::optional<std::int64_t> end;
};

struct MemberRow {
  std::string id;
  std::optional<std::string> instance_id;
  std::optional<std::string> rack;
  std::string client_id;
  std::string client_host;
  std::optional<std::int32_t> epoch;
  std::vector<std::string> topics;   // it subscribes to
  std::optional<std::string> regex;  // the same
  PartitionsByTopic assigned;
  std::optional<PartitionsByTopic> target;
  std::optional<TaskRows> tasks;  // instead of partitions
  std::optional<TaskRows> target_tasks;
  std::optional<bool> classic =
      {};  // whether it uses the classic protocol in another type of group
  std::string process_id = {};
  std::map<std::pair<std::string, std::int32_t>, RestoreProgress> restoring = {};  // by task
  // Partitions or active tasks that it must give up but still has. Kafka's requests leave them out.
  PartitionsByTopic revoking = {};

  [[nodiscard]] bool has_regex() const { return regex && !regex->empty(); }
  // Its partitions or active tasks, without those that it is revoking.
  [[nodiscard]] const PartitionsByTopic& active() const { return tasks ? tasks->active : assigned; }
  // Null if the group's protocol does not report targets.
  [[nodiscard]] const PartitionsByTopic* active_target() const;
  // Its target, or else what it has: a member of a classic group has no target apart from that.
  [[nodiscard]] const PartitionsByTopic& final_active() const {
    return active_target() != nullptr ? *active_target() : active();
  }
};

struct SubtopologyRow {
  struct Processor {
    std::string name;
    std::vector<std::string> source_topics;
    std::optional<std::string> sink_topic;
    std::vector<std::string> stores;
    std::vector<std::string> successors;
  };

  std::vector<std::string> source_topics;
  std::vector<std::string> repartition_source_topics;
  std::vector<std::string> repartition_sink_topics;
  std::vector<std::string> changelog_topics;
  std::vector<Processor> processors;  // empty until a member has described them

  // Task N reads partition N of each of these topics.
  [[nodiscard]] std::vector<std::string> inputs() const;
};

struct OffsetRow {
  std::string topic;
  std::int32_t partition = 0;
  std::optional<std::int64_t> committed;
  std::string metadata;
  Reading end = std::unexpected(Failure{});
  std::string member;  // who has it, with commas between several; empty: nobody
  std::optional<std::int64_t> told_lag = {};  // where records behind the offset may be done with
  std::optional<std::int64_t> lag_ms = {};    // the age of the oldest unread record; 0 without one
  std::optional<std::int64_t> stuck_ms = {};  // if it is stuck, since how long
  // Without a commit: the log's end when the partition was created or first assigned.
  std::optional<std::int64_t> origin = {};
  std::int64_t start = 0;  // of the log; it is read only if the group is behind
  Backlog backlog = Backlog::unknown;
  bool reads_uncommitted = false;  // false if the isolation level is unknown
  bool has_restarts = false;       // of members, while the offset has stood still
  bool is_blocked = false;         // by an open transaction, for the stuck timeout or longer
  bool is_unwatched = false;       // it is shown, but counts in none of the group's figures
  bool is_unread = false;          // it has records, and the assignment gives it to no member

  [[nodiscard]] static OffsetRow of(const PartitionOffset& found);
  [[nodiscard]] std::optional<std::int64_t> position() const {
    return committed ? committed : origin;
  }
  // Without a commit it is never 0, because older records may be unread too.
  [[nodiscard]] std::optional<std::int64_t> lag() const;
  // The offsets that were deleted before the group got to them.
  [[nodiscard]] std::int64_t deleted() const;
  // Without a commit, any record in the log counts.
  [[nodiscard]] bool has_records() const {
    return committed ? lag() > 0 && backlog != Backlog::none : end && *end > start;
  }
  [[nodiscard]] bool is_untimed() const { return lag() > 0 && !lag_ms && !is_unwatched; }
  // What is known to explain the lag: each reason's name in JSON, and its text.
  [[nodiscard]] std::vector<std::pair<std::string_view, std::string>> reasons() const;
  [[nodiscard]] bool lacks_partition() const {
    return !end && end.error().kafka_error == code_of(Error::unknown_topic_or_partition);
  }
};

// The last run of a group's shadow assignor. The figures need an epoch and no fault.
struct ShadowResult {
  std::string name;
  std::optional<std::int32_t> epoch;  // none if it has not run
  std::string fault;
  std::int32_t moves = 0;
  std::int32_t spread = 0;
  std::int32_t unassigned = 0;
  std::int32_t standbys = 0;
  std::optional<std::int32_t> standbys_missing;  // none if the group has no tasks
  std::int32_t held_back = 0;
  std::int64_t elapsed_ms = 0;
  base::Busiest busiest = {};
  std::int32_t topic_count = -1;  // that `busiest` adds up; -1 if it is unknown
  std::string warning = {};
};

// A DescribeAssignor response. A field that is unknown or does not apply is empty.
struct AssignorStatus {
  std::string name;  // of the assignor that made the target
  std::string version;
  std::string options;
  std::string wanted;              // the assignor that the group is to use
  std::string fault;               // why `wanted` last failed
  std::string warning;             // about the target
  std::string wanted_plugin = {};  // if `wanted` was selected as PLUGIN/EXPORT
  std::optional<ShadowResult> shadow = {};
  std::vector<std::string> steered = {};  // any of "paused", "draining" and "resetting"
  std::string build = {};                 // PLUGIN/NAME@HASH of `name`, unless that is built in
  std::string wanted_build = {};

  [[nodiscard]] bool uses_wanted() const {
    return name.empty() || (name == wanted && build == wanted_build);
  }
  [[nodiscard]] bool is_fallback() const { return !fault.empty() && !uses_wanted(); }
  // The build, if the name does not tell it from the assignor in use.
  [[nodiscard]] const std::string& wanted_text() const {
    return name == wanted && !uses_wanted() && !wanted_build.empty() ? wanted_build : wanted;
  }
};

// What the first matching pattern of lag.watched.topics says of a topic, if there is one.
[[nodiscard]] std::optional<bool> is_watched_by(std::span<const std::string> patterns,
                                                std::string_view topic);

struct GroupDescription {
  GroupRow group;
  std::optional<std::int32_t> epoch;
  std::optional<std::int32_t> assignment_epoch;
  std::string assignor;
  std::optional<AssignorStatus> assignor_status;
  std::vector<MemberRow> members;
  std::string members_unknown;     // why, if they cannot be told
  std::int16_t members_error = 0;  // the Kafka error behind that, if there was a response
  std::vector<OffsetRow> offsets;
  std::string offsets_unknown;    // the same
  std::string ends_unknown;       // why, if no end offset could be read
  std::string lag_times_unknown;  // why, if some lag in seconds could not be read
  std::optional<std::int32_t> topology_epoch;
  std::map<std::string, SubtopologyRow> subtopologies;  // of a streams group, by id
  // If a member has a regular expression: all subscribed topics, after read_matched_topics().
  std::vector<std::string> matched_topics;
  std::string waiting;             // why its members cannot join
  std::vector<ConfigRow> configs;  // the specific ones, if they were read

  // The name of a deployment, if this is Kafka's group and has only that one's placeholder member.
  [[nodiscard]] std::optional<std::string> placeholder_of() const;
  // Marks the rows of topics that the group only seems to read, given its lag.watched.topics.
  void find_unwatched(std::span<const std::string> patterns);
};

// The names of the run-time configs that override the host's file, by group id.
using FileOverrides = std::map<std::string, std::vector<std::string>>;

struct GroupConfigs {
  std::string id;
  std::vector<ConfigRow> configs;
};

// The effect of a rebalance on the target. In a streams group, it counts active tasks, and gives
// the final result even if some moves wait for warm-ups.
struct RebalanceReport {
  struct Member {
    std::string id;
    std::string client_id;
    std::int32_t before = 0;
    std::int32_t after = 0;
    std::int32_t standbys_before = 0;
    std::int32_t standbys_after = 0;
    std::int32_t first_step = 0;   // its active tasks while moves are held back
    std::string instance_id = {};  // or empty
    std::string client_host = {};
  };
  struct Move {
    std::string topic;  // or sub-topology
    std::int32_t partition = 0;
    std::string from;  // a member id, or empty
    std::string to;
    std::string reason = {};  // the assignor's, if it gave one and the user may read it
  };
  // What the assignor would do after a change to the resulting group.
  struct NextRun {
    std::string change;
    std::string fault;
    std::int32_t move_count = -1;  // without a result
    std::int32_t least = 0;
    std::int32_t most = 0;
    std::int32_t unassigned = 0;
  };

  GroupRow group;
  std::string assignor;
  std::string build;  // as in AssignorStatus
  std::vector<NextRun> outlook;
  bool dry_run = false;
  bool predicted = false;  // the rebalance took place, but the moves are those of its dry run
  std::string config_set;  // NAME=VALUE, if the command changed a group config
  std::vector<std::string> options;  // NAME=VALUE, of a dry run
  std::string warning;
  std::string obstacle;  // why a classic group cannot follow a server-side assignor
  std::int32_t epoch = 0;
  std::int64_t elapsed_us = 0;
  std::int32_t unassigned = 0;
  std::int32_t move_count = 0;  // can exceed the size of `moves`
  std::vector<Member> members;
  std::vector<Move> moves;
  std::optional<std::int32_t> standbys_missing;  // none if standbys are not counted
  std::int32_t held_back = 0;                    // moves that wait for warm-ups
  std::int32_t warmups = 0;                      // of the first step
  base::Busiest busiest;                         // of a measured dry run
  base::TopicBalances topics;                    // of a dry run

  [[nodiscard]] std::int32_t sum(std::int32_t Member::* count) const;
  [[nodiscard]] std::int32_t first_moves() const { return std::max(move_count - held_back, 0); }
  // The least and the most that a member has.
  [[nodiscard]] std::pair<std::int32_t, std::int32_t> range(std::int32_t Member::* count) const;
  // Takes the first step from the targets after a rebalance that this report predicted. Returns
  // false, and leaves no first step, if no move waits for a warm-up.
  bool observe_first_step(const GroupDescription& after);
  // Replaces the members and moves with the difference between two descriptions' targets.
  void compare(const GroupDescription& before, const GroupDescription& after);
};

}  // namespace muster::host
