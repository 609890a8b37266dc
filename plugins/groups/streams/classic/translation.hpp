// Translates between what a classic Kafka Streams member sends and expects, and the members and
// tasks of a streams group. An error is a clause that says why the two do not fit. Pure, any
// thread.
#pragma once

#include <muster/protocol/types.hpp>

#include <cstdint>
#include <expected>
#include <string>
#include <string_view>

#include "membership/group.hpp"
#include "topology/configured_topology.hpp"

namespace muster::streams {

// The name of the only protocol that Kafka Streams offers in JoinGroup.
inline constexpr std::string_view stream_protocol = "stream";

// What the subscription in a JoinGroup says about its member.
struct Subscribed {
  MemberMetadata metadata;  // without the fields that only the enclosing request has
  Tasks owned;              // active tasks; the protocol does not report standbys
  std::int32_t owned_generation = -1;
  std::vector<TaskOffset> offsets;
  bool requests_shutdown = false;
};

// Precondition: the group has a topology. Fails unless the member runs that topology, as far as its
// subscription shows.
std::expected<Subscribed, std::string> read_subscribed(groups::ClassicMemberMetadata classic,
                                                       const Group& group);

// Reads an assignment that the leader of a classic group made; empty bytes assign nothing. Fails
// unless the leader mapped partitions to tasks as the group's topology does.
std::expected<TasksByRole, std::string> read_assigned(protocol::Bytes assignment,
                                                      const Group& group);

// Encodes assignments for SyncGroup. Warm-up tasks become standbys, and tasks that the configured
// topology lacks are left out. It borrows its arguments.
class AssignmentWriter {
 public:
  // A null topology leaves all tasks out.
  AssignmentWriter(const ConfiguredTopology* topology, PartitionCounts existing)
      : topology_(topology), existing_(std::move(existing)) {}

  // The host maps list the members of `hosts`, and are empty if that is null.
  [[nodiscard]] protocol::Buffer write(const HeldTasks& tasks, protocol::Bytes subscription,
                                       const Group* hosts) const;
  // The assignment that makes a member stop its instance.
  static protocol::Buffer write_shutdown(protocol::Bytes subscription);

 private:
  const ConfiguredTopology* topology_;
  PartitionCounts existing_;
};

}  // namespace muster::streams
