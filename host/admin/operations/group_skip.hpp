// Finds the record at which a group fails, and has its coordinator skip it. It serves the command
// and the admin API, and keeps no record's key or value. One thread.
#pragma once

#include "admin/operations/group_reset.hpp"

#include <muster/protocol/messages/steer_group_request.hpp>

#include <nlohmann/json_fwd.hpp>

namespace muster::host {

// A skip as it was typed.
struct SkipOrder {
  std::string topic;                            // NAME:PARTITION
  std::optional<std::string> offset = {};       // empty: the group's next record
  std::optional<std::int64_t> old_offset = {};  // refuse if the group has gone back from here
  std::string revoke_timeout = "1m";
  bool dry_run = false;
};

struct RecordFacts {
  std::int64_t offset = 0;
  std::int64_t timestamp_ms = -1;  // negative if it has none
  std::int64_t bytes = 0;          // of its key, value and headers, uncompressed
};

struct SkipReport {
  ResetPlan plan;  // has one row
  RecordFacts record;
  bool dry_run = false;
  // If other records go with it, they are those from this offset up to the record.
  std::optional<std::int64_t> others_from = {};
  std::vector<std::string> notes = {};
};

void to_json(nlohmann::ordered_json& json, const SkipReport& report);

// Checks what can be checked without a host. A failure is a usage error.
[[nodiscard]] Outcome<void> check_skip(const SkipOrder& order);
[[nodiscard]] Outcome<SkipReport> skip_record(Client& client, const GroupRow& group,
                                              const SkipOrder& order);

// A skip's part in plan_reset and apply_reset.

// If the reset is a skip, or undoes one in a share group, sets `plan.skip` and has the coordinator
// carry it out wherever it can.
[[nodiscard]] Outcome<void> plan_skip(Client& client, const OffsetReset& reset, ResetPlan& plan);
// Turns the request for the plan's reset, or for its note, into that for its skip.
void add_skip(const ResetPlan& plan, protocol::SteerGroupRequest& request);

}  // namespace muster::host
