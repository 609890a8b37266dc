// The last steps of a heartbeat: the member moves towards its target and is answered. Taken at
// once, or later if the heartbeat waited for an assignor. Reads only; what changes goes into the
// draft. [shard]
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "assignment/target.hpp"
#include "draft.hpp"
#include "membership/answer.hpp"

namespace muster::streams {

struct Advance {
  std::string_view member_id;
  const MemberMetadata& metadata;
  const CurrentAssignment& current;
  std::int32_t target_epoch;
  const TasksByRole& target;
  const TasksByRole* owned;  // NULL: not given
  groups::HeartbeatOrigin origin;
};

// Nothing in a streams heartbeat shows whether the client has read the previous response.
inline groups::HeartbeatOrigin origin_of(const WaitingHeartbeat& heartbeat) {
  return {heartbeat.connection, false, heartbeat.joins, heartbeat.is_behind};
}

// What the member holds from now on; nothing: it must be fenced.
std::optional<CurrentAssignment> advance(Draft& draft, const Advance& step);

// What an answer tells, besides what the group says.
struct Answering {
  std::string_view member_id;
  const MemberMetadata& metadata;
  const CurrentAssignment& next;
  const ConfiguredTopology& configured;
  std::int16_t version = 0;
  bool tells_tasks = false;
  bool makes_group = false;
  bool endpoints_changed = false;         // what members tell each other, by this heartbeat
  std::int32_t endpoint_epoch = 0;        // that the member knows
  const TasksByRole* owned = nullptr;     // what it said it owns; NULL: nothing
  const std::string* replaces = nullptr;  // the departed member that is still there
};

// The encoded list of everybody's, with the member's own as it is from now on.
protocol::Buffer endpoints_of(const Draft& draft, const Answering& of);

// Without statuses. Counts endpoint information on, and asks for the topology's description.
HeartbeatAnswer make_answer(Draft& draft, const Answering& of);

// What Kafka says last: to all, that the application is to shut down; to the member, which tags it
// should have. It also sets the heartbeat interval, which depends on all statuses.
// `token` is that of a parked heartbeat, or 0.
void finish_answer(const Draft& draft, const Answering& of, HeartbeatAnswer& answer,
                   std::uint64_t token = 0);

// Completes a parked heartbeat with the draft's target.
void answer_waiting(Draft& draft, std::uint64_t token);

}  // namespace muster::streams
