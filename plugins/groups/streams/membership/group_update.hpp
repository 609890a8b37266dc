// The first half of a heartbeat: the member, the group's topology and what becomes of it with the
// topics that there are, the group epoch. Kafka's steps in Kafka's order. Reads only; what changes
// goes into the draft. [shard]
#pragma once

#include <expected>
#include <memory>

#include "draft.hpp"
#include "membership/subject.hpp"
#include "refusal.hpp"

namespace muster::streams {

struct GroupUpdate {
  std::shared_ptr<const Topology> topology;
  const ConfiguredTopology* configured = nullptr;
  bool is_stale = false;  // the member's topology is behind the one the group had
};

struct MemberUpdate {
  const Subject& subject;
  const MemberMetadata& after;
  const HeartbeatRequest& heartbeat;
  bool replaces_topology = false;  // as admit() has decided
};

std::expected<GroupUpdate, Refusal> update_group(Draft& draft, const MemberUpdate& update);

// Whether the group has a topology that this member does not run all of.
bool runs_older_topology(const Group& group, const MemberMetadata& member);

}  // namespace muster::streams
