// Works out new offsets for a group, and stores them or has its coordinator do so.
#pragma once

#include "admin/operations/client.hpp"
#include "admin/operations/descriptions.hpp"
#include "admin/operations/reset_arguments.hpp"

#include <muster/protocol/steering.hpp>

namespace muster::host {

// Makes the reset of one partition the skip of a record, or the undo of one in a share group.
struct RecordSkip {
  protocol::SkipKind kind = protocol::SkipKind::skip;
  std::int64_t offset = 0;
  std::int64_t from = -1;  // the lowest offset that may go with it
};

struct OffsetReset {
  // A timestamp is ListOffsets': a time, earliest_timestamp or latest_timestamp.
  enum class Kind { timestamp, offset, shift, undo };

  std::string group_id;
  Kind kind = Kind::timestamp;
  std::int64_t value = 0;
  std::vector<TopicSelection> topics;  // empty: the partitions that the group has offsets for
  std::string create;                  // the group's type if it does not exist; empty: it must
  // If set, the group may have members, which get this long to give up the partitions.
  std::optional<std::chrono::milliseconds> live = {};
  std::optional<RecordSkip> skip = {};
  bool dry_run = false;  // the plan is not applied, so it warns of what would be refused
};

struct ResetRow {
  OffsetRow old;
  std::int64_t start = 0;  // of the log
  std::int64_t end = 0;
  std::optional<std::int64_t> wanted;      // empty: no record is as new as the time
  std::string error = {};                  // why the offset was not stored
  std::optional<std::int64_t> exact = {};  // as an undo wants or a live reset stored it; -1 is none

  [[nodiscard]] std::int64_t offset() const {
    return exact.value_or(std::min(std::max(wanted.value_or(end), start), end));
  }
  [[nodiscard]] std::optional<std::int64_t> new_lag() const {
    return offset() < 0 ? std::nullopt : std::optional(end - offset());
  }
  [[nodiscard]] bool clamped() const {
    return !wanted || (!exact && wanted != offset()) || (*wanted >= 0 && *wanted < start);
  }
};

struct ResetPlan {
  GroupRow group;
  bool is_new = false;
  std::vector<ResetRow> rows;  // by topic and partition; never empty
  bool is_live = false;        // the group has members
  bool takes_over = false;     // it is a classic group, which is converted meanwhile
  std::string warning = {};
  std::optional<RecordSkip> skip = {};
};

// Changes nothing. Fails as a whole if any offset cannot be determined, or the group has members
// that rule it out.
[[nodiscard]] Outcome<ResetPlan> plan_reset(Client& client, const OffsetReset& reset);

// Fails if no offset was stored. If only some were, the other rows get their `error`.
[[nodiscard]] Outcome<void> apply_reset(Client& client, const OffsetReset& reset, ResetPlan& plan);

}  // namespace muster::host
