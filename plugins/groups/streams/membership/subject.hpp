// Who a heartbeat comes from: an existing member, a new one, or a static one that takes a departed
// one's place. Reads only. [shard]
#pragma once

#include <expected>
#include <string>

#include "context.hpp"
#include "refusal.hpp"

namespace muster::streams {

struct Subject {
  std::string id;
  // Before the heartbeat. Of a new one: a default; of a replaced static one: its copy, at epoch 0.
  MemberMetadata metadata;
  CurrentAssignment current;
  TaskOffsets offsets;
  const std::string* replaces = nullptr;  // the departed member, perhaps of the same id
  bool is_new = false;
  bool is_retagged = false;  // It has other tags than the member that it replaces.

  // Call it once the member's new metadata is known. The assignor may deny a member with other tags
  // what its predecessor had, so that one inherits no tasks.
  void compare_tags(const Context& context, std::string_view group_id, const MemberMetadata& after);
  // Whose target it has, if anybody's.
  [[nodiscard]] std::string_view target_holder() const {
    if (is_retagged) return {};
    return replaces != nullptr ? std::string_view(*replaces) : std::string_view(id);
  }
};

// Kafka's checks of group size, member id, instance id and epoch, in Kafka's order.
std::expected<Subject, Refusal> find_subject(const Context& context, const Group& group,
                                             const HeartbeatRequest& heartbeat,
                                             std::string_view client_id);

// What the heartbeat makes of a member's metadata.
MemberMetadata updated(const MemberMetadata& before, const HeartbeatRequest& heartbeat,
                       const sdk::Request& request);

// Whether an assignment depends on what changed between the two. For a heartbeat in the name of an
// instance only on what is not the same each time that it starts.
bool wants_rebalance(const MemberMetadata& before, const MemberMetadata& after, bool by_instance);

}  // namespace muster::streams
