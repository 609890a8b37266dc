// A reset of offsets as the command and the admin API take and report it. Pure.
#pragma once

#include "admin/operations/group_reset.hpp"

#include <nlohmann/json_fwd.hpp>

namespace muster::host {

// The flags as they were typed.
struct ResetFlags {
  bool to_earliest = false;
  bool to_latest = false;
  std::optional<std::string> to_offset;
  std::optional<std::string> to_datetime;
  std::optional<std::string> by_duration;
  std::optional<std::string> shift_by;
  std::vector<std::string> topics;
  std::string create;
  bool execute = false;
  bool undo = false;
  bool live = false;
  std::string revoke_timeout = "1m";
};

[[nodiscard]] Outcome<OffsetReset> read_reset_flags(const std::string& id, const ResetFlags& flags);
// Empty unless the reset is to a time.
[[nodiscard]] std::string reset_time(const OffsetReset& reset);
// The end of the log that a clamped offset was moved to, or empty.
[[nodiscard]] std::string clamped_to(const ResetRow& row);
[[nodiscard]] nlohmann::ordered_json reset_json(const OffsetReset& reset, const ResetPlan& plan,
                                                bool executed);

}  // namespace muster::host
