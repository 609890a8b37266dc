// Works out new offsets for a group without members, and stores them.
#pragma once

#include "admin/inspect/client.hpp"
#include "admin/inspect/descriptions.hpp"
#include "cli/reset_arguments.hpp"

namespace muster::host {

struct OffsetReset {
  // A timestamp is ListOffsets': a time, earliest_timestamp or latest_timestamp.
  enum class Kind { timestamp, offset, shift };

  std::string group_id;
  Kind kind = Kind::timestamp;
  std::int64_t value = 0;
  std::vector<TopicSelection> topics;  // empty: the partitions that the group has offsets for
  std::string create;                  // the group's type if it does not exist; empty: it must
};

struct ResetRow {
  OffsetRow old;
  std::int64_t start = 0;  // of the log
  std::int64_t end = 0;
  std::optional<std::int64_t> wanted;  // empty: no record is as new as the time
  std::string error = {};              // why the offset was not stored

  [[nodiscard]] std::int64_t offset() const {
    return std::min(std::max(wanted.value_or(end), start), end);
  }
  [[nodiscard]] bool clamped() const { return wanted != offset(); }
};

struct ResetPlan {
  GroupRow group;
  bool is_new = false;
  std::vector<ResetRow> rows;  // by topic and partition; never empty
};

// Changes nothing. Fails as a whole if the group has members or any offset cannot be determined.
[[nodiscard]] Outcome<ResetPlan> plan_reset(Client& client, const OffsetReset& reset);

// Fails if no offset was stored. If only some were, the other rows get their `error`.
[[nodiscard]] Outcome<void> apply_reset(Client& client, ResetPlan& plan);

}  // namespace muster::host
