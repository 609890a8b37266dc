// Starts a group's move to Muster or to the upstream and waits for it, also across restarts of the
// group's host. One thread.
#pragma once

#include "admin/operations/descriptions.hpp"
#include "admin/operations/group_side.hpp"
#include "admin/operations/unread_partitions.hpp"

#include <nlohmann/json_fwd.hpp>

#include <chrono>
#include <cstdint>
#include <iosfwd>
#include <optional>
#include <string>
#include <vector>

namespace muster::host {

struct MoveOrder {
  std::string to;  // "muster" or "upstream"
  bool dry_run = false;
  bool force = false;
  AssumedReset assumed = AssumedReset::unknown;
  bool waits = false;  // for the whole move, instead of its first phase
  std::chrono::milliseconds watch_timeout{};
  std::chrono::milliseconds timeout{};  // of the wait; the move goes on after it
};

struct MoveReport {
  std::string id;
  MoveOrder order;
  SideReport side = {};
  bool changed = false;  // false if the group already was on that side
  std::int32_t member_count = 0;
  std::vector<std::string> notes = {};
  UnreadReport unread = {};
  std::vector<MemberRow> former_members = {};  // before the move, if the order waits
  std::optional<Failure> failure = {};         // It may have stopped the group all the same.
};

void to_json(nlohmann::ordered_json& json, const MoveReport& report);

// Fails unless the server can move groups.
[[nodiscard]] Outcome<void> require_sides(const Client& client, const std::string& id);
// Fails if the move is refused. If it fails later, or the wait times out or is interrupted, the
// report has a `failure`.
[[nodiscard]] Outcome<MoveReport> move_group(Client& client, const std::string& id,
                                             const MoveOrder& order);
// Moves every opted-in group that is on the other side, all at once. Before that, it keeps new
// groups upstream, or ends that.
[[nodiscard]] Outcome<std::vector<MoveReport>> move_all_groups(Client& client,
                                                               const MoveOrder& order,
                                                               std::ostream& progress_out);

}  // namespace muster::host
