// What only a group's coordinator knows, read with Muster's InspectGroups request. One thread.
#pragma once

#include "admin/operations/descriptions.hpp"
#include "admin/operations/failure.hpp"
#include "admin/operations/group_verdict.hpp"

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace muster::host {

class Client;

// A string that is unknown or does not apply is empty.
struct PastRebalance {
  using Move = RebalanceReport::Move;

  std::int64_t at_ms = 0;
  std::optional<std::int64_t> settled_ms;
  std::string type;
  std::int32_t epoch = 0;
  std::string cause;
  std::string member;
  std::string detail;
  std::string assignor;
  std::string build;
  std::optional<std::int64_t> elapsed_us;
  std::int32_t member_count = 0;
  std::optional<std::int32_t> move_count;  // it can exceed the size of `moves`
  bool moves_tasks = false;
  std::vector<Move> moves;
  // The members besides `member` that joined or left with it, if the moves show them all.
  std::vector<std::string> also_joined, also_left;
};

struct PastAction {
  std::int64_t at_ms = 0;
  std::string kind, by, subject, from, to;
};

struct GroupHistory {
  std::int64_t since_ms = 0;
  std::int64_t dropped = 0;
  std::vector<PastRebalance> rebalances;  // the newest first
  std::vector<PastAction> actions = {};   // the same
  std::string note = {};                  // what it lacks
};

struct GroupInspection {
  std::string id;
  std::string plugin;
  std::string type;  // as ListGroups gives them
  std::string protocol_type;
  std::string state;
  std::int32_t shard = 0;
  std::string report;  // unchecked text of the plugin, meant to be a JSON object; may be empty
  GroupHistory history;
  std::optional<Assessment> assessment = {};  // empty if the group is not measured
};

// The parts that cost more, and are left empty unless they are asked for.
struct InspectOptions {
  bool report = false;
  bool history = false;
  bool assessment = false;  // It makes the host measure the group for a while.
};

// Waits for a shard that is loading. Failure::kafka_error is GROUP_ID_NOT_FOUND for an unknown
// group. A group that has only offsets is an empty classic group without a plugin. A group of
// the upstream has no plugin either.
[[nodiscard]] Outcome<GroupInspection> inspect_group(Client& client, std::string_view id,
                                                     InspectOptions options = {});

// Returns one result for each id, in the same order. It takes any number of ids, and reports a
// shard that is loading as a failure of its groups. A group that has only offsets is not found.
[[nodiscard]] std::vector<Outcome<GroupInspection>> inspect_groups(Client& client,
                                                                   std::span<const std::string> ids,
                                                                   InspectOptions options = {});

}  // namespace muster::host
