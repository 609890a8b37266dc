// Who a heartbeat comes from: an existing member, a new one, or a static one that takes a departed
// one's place. Reads only. [shard]
#pragma once

#include <common/classic_requests.hpp>

#include <expected>
#include <optional>
#include <string>

#include "context.hpp"
#include "membership/validate.hpp"
#include "refusal.hpp"

namespace muster::consumer {

struct Subject {
  std::string id;
  Member member;  // before the heartbeat; of a replaced static member: its copy, at epoch 0
  const std::string* replaces = nullptr;  // the departed member, perhaps of the same id
  bool is_retagged = false;               // It has other tags than the member that it replaces.

  // Whose target it has, if anybody's.
  [[nodiscard]] std::string_view target_holder() const {
    if (is_retagged) return {};
    return replaces != nullptr ? *replaces : id;
  }
  // Call it once the member's new metadata is known. The assignor may deny a member with other tags
  // what its predecessor had, so that one inherits no partitions.
  void compare_tags(const Context& context, std::string_view group_id, const MemberMetadata& after);
  [[nodiscard]] bool is_new_to(const Group& group) const {
    return replaces == nullptr && group.find_member(id) == nullptr;
  }
};

// Kafka's checks of group size, member id, instance id and epoch, in Kafka's order.
std::expected<Subject, Refusal> find_subject(const Context& context, const Group& group,
                                             const HeartbeatRequest& heartbeat);

// The same for a classic member's JoinGroup. `id`: the request's, or a fresh one if `is_new`.
std::expected<Subject, Refusal> find_subject(const Group& group,
                                             const protocol::JoinGroupRequest& join, std::string id,
                                             bool is_new);
std::optional<Refusal> check_size(const Context& context, const Group& group,
                                  std::string_view member_id,
                                  std::optional<std::string_view> instance_id);

// The member that leaves.
std::expected<std::string, Refusal> find_leaving(const Group& group,
                                                 const HeartbeatRequest& heartbeat);

}  // namespace muster::consumer
